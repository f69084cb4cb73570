//! Tests for exporting an interactive run as an equivalent scenario.

use std::sync::Arc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{Run, RunAction, Scenario, format, parse_action};
use raftworks_sim::Time;

const TEXT: &str = "\
title \"Saved \\\"runs\\\"\"
servers 3
seed  9  # 9 is lucky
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

fn open(text: &str) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed)
}

fn act_at(run: &mut Run, time_us: u64, action: &str) {
    run.seek_time(Time(time_us));
    run.act(Time(time_us), parse_action(action).expect("an action"));
}

/// Asserts that the export of `run` replays it for another second, and returns the text.
pub(crate) fn assert_replays(source: &str, run: &Run) -> String {
    let text = as_scenario(source, run);
    let end = run.frontier_time().after_us(1_000_000);
    let digests = [run.fork(), open(&text)].map(|mut run| {
        run.seek_time(end);
        run.world().digest()
    });
    assert_eq!(digests[0], digests[1], "{text}");
    text
}

#[test]
fn the_source_stays_as_written_except_for_its_seed() {
    let mut run = Run::new(Arc::clone(open(TEXT).scenario()), 12);
    act_at(&mut run, 700_000, "cut 1 -> 2");
    act_at(&mut run, 900_123, "write \"a key\"=7");
    act_at(&mut run, 900_123, "heal");
    let [cut, write, heal] = [0, 1, 2].map(|index| run.actions()[index].number);

    let text = assert_replays(TEXT, &run);
    assert!(
        text.starts_with(&TEXT.replace("seed  9", "seed  12")),
        "{text}"
    );
    let actions = format!(
        "at 700ms event {cut} cut 1 -> 2\n\
         at 900123us event {write} write \"a key\"=7\n\
         then at 900123us event {heal} heal\n"
    );
    assert!(text.ends_with(&actions), "{text}");
    assert_eq!(format(&actions).as_ref(), Ok(&actions));
}

#[test]
fn a_run_without_actions_only_gains_its_seed() {
    assert_eq!(as_scenario(TEXT, &open(TEXT)), TEXT);

    let source = "servers 3  # seed 4";
    let run = Run::new(Arc::clone(open(source).scenario()), 7);
    assert_eq!(as_scenario(source, &run), "servers 3  # seed 4\nseed 7\n");
}

#[test]
fn an_action_on_a_paused_event_comes_after_that_event() {
    let mut run = open(TEXT);
    run.seek(300);
    run.act(
        run.world().now(),
        parse_action("crash 2").expect("an action"),
    );
    assert_replays(TEXT, &run);
}

#[test]
fn a_saved_action_keeps_its_time_whatever_its_event() {
    for event in [0, 50, 1_000_000] {
        let mut run = open(&format!("at 1s event {event} crash 2\nthen say \"Down\""));
        run.seek_time(Time(999_999));
        assert!(run.world().hosts()[1].is_up());

        run.seek_time(Time(1_000_000));
        assert!(!run.world().hosts()[1].is_up());
        assert!(run.world().caption().is_some() && !run.world().has_script());
    }
}

#[test]
fn a_saved_answer_to_an_invitation_is_not_asked_for_again() {
    let source = "at 1s invite crash all\nthen say \"Done\"\n";
    let mut run = open(source);
    run.seek_time(Time(999_999));
    assert!(run.world().invitation().is_some());
    run.act(Time(1_000_000), parse_action("crash 4").expect("an action"));

    let mut saved = open(&assert_replays(source, &run));
    saved.seek_time(Time(999_999));
    assert_eq!(saved.world().invitation(), None);
}

#[test]
fn a_scenario_lasts_until_its_last_saved_action_unless_a_step_repeats() {
    let until = |text: &str| open(text).scenario().until;
    assert_eq!(until("until 2s\nat 1s event 9 heal"), Time(2_000_000));
    assert_eq!(until("until 2s\nat 3s event 9 heal"), Time(3_000_000));
    assert_eq!(until("at 90min event 9 heal"), Time(3_600_000_000));

    let source = "until 1s\nat 0s every 300ms write x=1\n";
    let mut run = open(source);
    act_at(&mut run, 3_000_000, "crash 1");
    assert_eq!(until(&assert_replays(source, &run)), Time(1_000_000));
}

#[test]
fn ten_thousand_actions_open_again() {
    let source = "servers 3\nat 1s heal\n";
    let actions = (0..10_000).map(|number| RunAction {
        number,
        time: Time(number),
        action: parse_action("cut 1 -> 2 drop-in-flight").expect("an action"),
    });
    let run = Run::replay(Arc::clone(open(source).scenario()), 1, actions.collect());

    let text = assert_replays(source, &run);
    assert_eq!(
        open(&(text + "at 2s heal\n")).scenario().steps.len(),
        10_002
    );
}

#[test]
fn a_saved_action_is_one_action_within_the_size_limit() {
    let error = |text: &str| Scenario::parse(text).expect_err(text).to_string();
    assert!(error("at 1s event 5 say \"Hi\"").starts_with("line 1, column 15"));
    assert!(error("at 1s event crash 2").starts_with("line 1, column 13"));
    assert!(error("at 1s event 5 cut 1 <-> 2").starts_with("line 1, column 21"));
    assert!(error(&"at 1s event 5 heal\n".repeat(60_000)).contains("at most 1048576 bytes"));
}
