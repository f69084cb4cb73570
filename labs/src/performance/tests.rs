//! Tests of the performance lab as the playground uses it.

use super::*;
use crate::experiment::Runner;
use crate::run_of;

const CLUSTER: &str = "servers 3\nuntil 2s\n";
const LATENCY: PerformanceGoal = PerformanceGoal::Metric(Metric::Latency);
const SIZE: ChartSize = (800.0, 500.0);

fn lab(text: &str, goal: PerformanceGoal, overrides: &str, tunes: bool) -> PerformanceLab {
    let overrides = overrides.to_owned();
    PerformanceLab::new(
        &PerformanceParameters {
            goal,
            overrides,
            tunes,
        },
        &run_of(text, 0),
    )
}

fn run(lab: &PerformanceLab) -> (PerformanceReport, LabSummary) {
    let mut runner = Runner::new(lab.clone().into());
    assert!(!lab.status(None, runner.progress()).is_finished);
    let report = runner.run_to_completion().report.clone().unwrap();
    assert!(lab.status(Some(&report), runner.progress()).is_finished);
    let summary = lab.summary(Some(&report));
    (report, summary)
}

#[test]
fn a_client_or_a_crash_is_added_if_the_metric_needs_one() {
    let without_client = lab(CLUSTER, LATENCY, "", false);
    assert!(without_client.additions.contains("client"));
    let (_, summary) = run(&without_client);
    assert!(summary.headline.starts_with("The median latency is"));
    assert!(
        summary
            .details
            .contains("between clients and servers account for"),
        "{summary:?}"
    );
    let with_client = [CLUSTER, "client pause 30ms\n"].concat();
    assert_eq!(lab(&with_client, LATENCY, "", false).additions, "");
    let (_, summary) = run(&lab(
        CLUSTER,
        PerformanceGoal::Metric(Metric::Failover),
        "",
        false,
    ));
    assert!(summary.headline.contains("median failover time"));
}

#[test]
fn an_experiment_that_measures_nothing_says_why() {
    let failover = PerformanceGoal::Metric(Metric::Failover);
    let fixed = "servers 3\nuntil 3s\nelection-timeout 1s\nlatency 150us\n";
    for (text, goal, tunes, reason) in [
        (fixed, failover, false, "such as 1s..2s"),
        (fixed, failover, true, "No leader was elected"),
        (
            fixed,
            PerformanceGoal::MaxLoad,
            false,
            "No leader was elected",
        ),
        ("servers 3\nuntil 1s\n", failover, false, "took effect"),
        (
            "servers 2\nuntil 2s\n",
            failover,
            false,
            "lasted until the end",
        ),
        (
            "until 1s\nat 900ms crash follower\n",
            failover,
            false,
            "disrupted",
        ),
    ] {
        let overrides = if tunes { "disk 1ms,2ms" } else { "" };
        let (_, summary) = run(&lab(text, goal, overrides, tunes));
        assert_eq!(summary.headline, t!("performance-nothing"), "{text}");
        assert!(summary.details.contains(reason), "{summary:?}");
    }
}

#[test]
fn the_default_search_suits_the_clusters_timers() {
    let text = "heartbeat 400ms\nelection-timeout 500ms..1s\n";
    let tuned = lab(text, LATENCY, "", false).tuned.unwrap();
    assert_eq!(lab(text, LATENCY, &tuned.overrides, true).error(), None);
}

#[test]
fn overrides_are_compared_with_the_baseline() {
    let lab = lab(CLUSTER, LATENCY, "latency 30ms", false);
    let runner = Runner::new(lab.clone().into());
    assert_eq!(lab.status(None, runner.progress()).text, "0 of 200 runs");
    let (report, summary) = run(&lab);
    assert_eq!(
        lab.status(Some(&report), runner.progress()).text,
        "200 of 200 runs"
    );
    assert!(
        summary.details.contains("% higher than the baseline"),
        "{summary:?}"
    );
    assert_eq!(report.to_csv().lines().count(), 3);
}

#[test]
fn setting_that_never_elects_is_not_the_best() {
    let goal = PerformanceGoal::Metric(Metric::Messages);
    let (report, summary) = run(&lab(CLUSTER, goal, "loss 0%,100%", false));
    assert!(summary.details.contains("for loss 0%"), "{summary:?}");
    assert!(summary.details.contains("One setting is excluded"));
    assert!(report.chart(SIZE).is_some());
    let (_, summary) = run(&lab(CLUSTER, goal, "loss 99%,100%", false));
    assert_eq!(summary.headline, "No setting can be recommended.");
}

#[test]
fn the_chart_shows_where_the_time_goes() {
    let (report, summary) = run(&lab(
        "until 1s\nlatency 1ms\ndisk 16ms\n",
        LATENCY,
        "",
        false,
    ));
    let drawing = report.chart(SIZE).unwrap().drawing;
    let percent = summary
        .details
        .split("Disk writes account for ")
        .nth(1)
        .unwrap();
    let percent = percent.split_once(' ').unwrap().0;
    for text in [
        "Disk writes",
        percent,
        "Client network",
        "Requests completed (%)",
    ] {
        assert!(
            drawing.contains(&format!(">{text}<")),
            "{text} in {drawing}"
        );
    }
    // Four messages and one disk write take 20 ms.
    let reading = report.reading().unwrap();
    assert!(
        reading.starts_with("Half of the requests complete within 20 ms"),
        "{reading}"
    );
}

#[test]
fn lists_are_swept() {
    let lab = lab(CLUSTER, LATENCY, "latency 30ms,2ms; disk 1ms,9ms", false);
    let (report, summary) = run(&lab);
    assert!(
        summary
            .details
            .contains("latency 2ms; disk 1ms, the best of 4"),
        "{summary:?}"
    );
    let drawing = report.chart(SIZE).unwrap().drawing;
    let reading = report.reading().unwrap();
    assert!(reading.contains("(latency 2ms; disk 1ms) to"), "{reading}");
    assert!(reading.ends_with("(latency 30ms; disk 9ms)."), "{reading}");
    assert_eq!(drawing.matches("<rect").count(), 4, "{drawing}");
    assert!(
        lab.command()
            .ends_with("--sweep 'latency 30ms,2ms' --sweep 'disk 1ms,9ms'")
    );
}

#[test]
fn lists_are_tuned() {
    let (report, summary) = run(&lab(
        CLUSTER,
        LATENCY,
        "latency 30ms,2ms; disk 1ms,9ms",
        true,
    ));
    assert!(summary.headline.contains("% better"), "{summary:?}");
    let PerformanceReport::Tuning(report) = report else {
        panic!("{report:?}");
    };
    assert_eq!(report.best_overrides().unwrap(), "latency 2ms");
    assert_eq!(report.attempts[0].line, "latency 30ms");
    assert!(report.describe(&report.attempts[0]).ends_with("worse"));
}

#[test]
fn a_load_test_finds_the_limit_of_a_slow_state_machine() {
    let text = "servers 3\nuntil 1s\ndisk 2ms\noption apply 5ms\n";
    let (report, summary) = run(&lab(text, PerformanceGoal::MaxLoad, "", false));
    assert!(summary.details.contains("state machine"), "{summary:?}");
    // At 5 ms per request, the state machine handles at most 200 per second.
    let rate = summary
        .headline
        .split(' ')
        .find_map(|word| word.parse::<u64>().ok());
    assert!((80..=200).contains(&rate.unwrap()), "{summary:?}");
    assert!(report.chart(SIZE).is_some());
}

#[test]
fn invalid_overrides_are_reported_and_nothing_is_measured() {
    let too_many = ["latency 1ms", &",1ms".repeat(100)].concat();
    let overflowing = "latency 1ms,2ms;".repeat(70);
    for (overrides, tunes, reason) in [
        ("latncy 5ms", false, "latncy 5ms: "),
        ("latency 1ms,5", false, "latency 5: expected"),
        ("latency 1ms,5ms; disk 1ms", false, "a list of values"),
        ("seed 5", false, "own seed"),
        ("disk 1ms", true, "a list of values"),
        (
            "disk 1ms,2ms; loss 1%,2%; servers 3,5",
            false,
            "at most two settings",
        ),
        (&too_many, false, "10100 runs"),
        (&overflowing, false, "the limit is 10000"),
    ] {
        let lab = lab(CLUSTER, LATENCY, overrides, tunes);
        let error = lab.error().unwrap();
        assert!(error.contains(reason), "{error}");
        assert_eq!(Runner::new(lab.into()).next_batch(1), None);
    }
}

#[test]
fn the_command_quotes_overrides_for_the_shell() {
    let lab = lab(CLUSTER, LATENCY, "title \"it's\"", false);
    assert!(lab.command().ends_with("--compare 'title \"it'\\''s\"'"));
}
