//! Tests for exporting an interactive run as an equivalent scenario.

use std::sync::Arc;

use raftworks_scenario::replay::export;
use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::Time;

const TEXT: &str = "\
title \"Saved \\\"runs\\\"\"
servers 3
seed 9
until 3s
reorder on
client pause 20ms..60ms timeout 250ms
when leader say \"Somebody leads.\"
at 1s crash leader
then after 400ms restart down
expect leader by 1s
expect always leader from 1s to 2s
expect converged at 3s
";

fn run() -> Run {
    let scenario = Arc::new(Scenario::parse(TEXT).expect("a scenario"));
    let mut run = Run::new(scenario, 12);
    for (time_us, action) in [
        (700_000, "cut 1 -> 2"),
        (900_123, "write \"a key\"=7"),
        (1_500_001, "timeout 2"),
        (2_100_000, "heal"),
    ] {
        run.seek_time(Time(time_us));
        run.act(Time(time_us), parse_action(action).expect("an action"));
    }
    run
}

/// Runs the scenario `text` to its end and returns the digest.
fn digest_of(text: &str) -> String {
    let scenario = Arc::new(Scenario::parse(text).expect("what is saved is read"));
    let seed = scenario.seed;
    let until = scenario.until;
    let mut run = Run::new(scenario, seed);
    run.seek_time(until);
    run.world().digest().to_string()
}

#[test]
fn exported_scenario_reproduces_the_run() {
    let mut run = run();
    let saved = export::as_scenario(&run);
    assert_eq!(saved.diverges_at, None, "{}", saved.text);

    run.seek_time(Time(3_000_000));
    assert_eq!(
        digest_of(&saved.text),
        run.world().digest().to_string(),
        "{}",
        saved.text
    );

    for line in [
        "seed 12\n",
        "reorder on\n",
        "at 900123us write \"a key\"=7\n",
        "at 1500001us timeout 2\n",
        "\nexpect leader by 1s\n",
        "# Failed expectation: expect always leader from 1s to 2s\n",
    ] {
        assert!(
            saved.text.contains(line),
            "{line} is not in\n{}",
            saved.text
        );
    }
    assert!(!saved.text.contains("\nexpect always"), "{}", saved.text);
}

/// If the language cannot express the order of events, the exported text names the event at which
/// it diverges.
#[test]
fn export_reports_where_it_diverges() {
    let scenario = Arc::new(Scenario::parse(TEXT).expect("a scenario"));
    let mut run = Run::new(scenario, 12);

    // Act just after an event, at the same instant. A scenario step at that time would run before
    // the event.
    run.seek(300);
    let now = run.world().now();
    run.act(now, parse_action("crash 2").expect("an action"));

    let saved = export::as_scenario(&run);
    let event = saved.diverges_at.expect("it is another run");
    assert!(event <= 300 && event > 280, "{event}");
    assert!(saved.text.contains(&format!(
        "# From event {event} on, this differs from the original run"
    )));
    Scenario::parse(&saved.text).expect("it is a scenario all the same");
}
