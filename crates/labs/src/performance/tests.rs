//! Tests of the performance lab as the playground uses it.

use super::*;
use crate::chart_tests::{assert_states, attribute, durations_ms, example};
use crate::experiment::Runner;
use crate::parameters::LabParameters;
use crate::run_of;

const CLUSTER: &str = "servers 3\nuntil 2s\n";
const LATENCY: PerformanceGoal = PerformanceGoal::Metric(Metric::Latency);
const SIZE: ChartSize = (800.0, 500.0);

fn lab(text: &str, goal: PerformanceGoal, overrides: &str) -> PerformanceLab {
    let overrides = overrides.to_owned();
    PerformanceLab::new(&PerformanceParameters { goal, overrides }, &run_of(text, 0))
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
    let without_client = lab(CLUSTER, LATENCY, "");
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
    assert_eq!(lab(&with_client, LATENCY, "").additions, "");
    let (_, summary) = run(&lab(CLUSTER, PerformanceGoal::Metric(Metric::Failover), ""));
    assert!(summary.headline.contains("median failover time"));
}

#[test]
fn an_experiment_that_measures_nothing_says_why() {
    let failover = PerformanceGoal::Metric(Metric::Failover);
    let fixed = "servers 3\nuntil 3s\nelection-timeout 1s\nlatency 150us\n";
    for (text, goal, reason) in [
        (fixed, failover, "such as 1s..2s"),
        (fixed, PerformanceGoal::MaxLoad, "No leader was elected"),
        ("servers 3\nuntil 1s\n", failover, "took effect"),
        ("servers 2\nuntil 2s\n", failover, "lasted until the end"),
        ("until 1s\nat 900ms crash follower\n", failover, "disrupted"),
    ] {
        let (_, summary) = run(&lab(text, goal, ""));
        assert_eq!(summary.headline, t!("performance-nothing"), "{text}");
        assert!(summary.details.contains(reason), "{summary:?}");
    }
}

#[test]
fn overrides_are_compared_with_the_baseline() {
    let lab = lab(CLUSTER, LATENCY, "latency 30ms");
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
    let (report, summary) = run(&lab(CLUSTER, goal, "loss 0%,100%"));
    assert!(
        summary.details.contains("for 0% message loss"),
        "{summary:?}"
    );
    assert!(summary.details.contains("One setting is excluded"));
    assert!(report.chart(SIZE).is_some());
    let (_, summary) = run(&lab(CLUSTER, goal, "loss 99%,100%"));
    assert_eq!(summary.headline, "No setting can be recommended.");
}

#[test]
fn the_chart_shows_where_the_time_goes() {
    let (report, summary) = run(&lab("until 1s\nlatency 1ms\ndisk 16ms\n", LATENCY, ""));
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
fn a_list_is_swept() {
    let lab = lab(CLUSTER, LATENCY, "latency 30ms,2ms,9ms");
    let (report, summary) = run(&lab);
    assert!(
        summary
            .details
            .contains("for 2 ms network latency, the best of 3"),
        "{summary:?}"
    );
    assert_eq!(
        lab.summarized_scenario(&report)
            .unwrap()
            .cluster
            .link
            .latency
            .max_us,
        2_000
    );
    assert!(report.chart(SIZE).unwrap().name.ends_with("by latency"));
    let reading = report.reading().unwrap();
    assert!(reading.contains("(2 ms network latency) to"), "{reading}");
    assert!(reading.ends_with("(30 ms network latency)."), "{reading}");
    assert!(lab.command().ends_with("--sweep 'latency 30ms,2ms,9ms'"));
}

#[test]
fn settings_are_named_in_prose() {
    for (overrides, name) in [
        ("servers 3", "3 servers"),
        (
            "election-timeout 100ms..1500ms",
            "100 ms to 1.5 s election timeouts",
        ),
        (
            "disk 250us; loss 1%",
            "0.25 ms disk latency, 1% message loss",
        ),
        ("disk 4ms~20ms", "“disk 4ms~20ms”"),
        ("option pre-vote on", "“option pre-vote on”"),
    ] {
        assert_eq!(labels::settings(overrides), name);
    }
}

#[test]
fn a_load_test_finds_the_limit_of_a_slow_state_machine() {
    let text = "servers 3\nuntil 1s\ndisk 2ms\noption apply 5ms\n";
    let lab = lab(text, PerformanceGoal::MaxLoad, "");
    let (report, summary) = run(&lab);
    assert!(summary.details.contains("state machine"), "{summary:?}");
    // At 5 ms per request, the state machine handles at most 200 per second.
    let rate = summary
        .headline
        .split(' ')
        .find_map(|word| word.parse::<u64>().ok());
    assert!((80..=200).contains(&rate.unwrap()), "{summary:?}");
    assert!(report.chart(SIZE).is_some());
    assert_eq!(
        lab.summarized_scenario(&report)
            .unwrap()
            .cluster
            .clients
            .len(),
        1
    );
    assert_eq!(
        lab.command(),
        "raftworks bench performance.raft --metric load --seeds 0..3"
    );
}

#[test]
fn invalid_overrides_are_reported_and_nothing_is_measured() {
    let too_many = ["latency 1ms", &",1ms".repeat(100)].concat();
    for (overrides, reason) in [
        ("latncy 5ms", "latncy 5ms: "),
        ("latency 1ms,5", "latency 5: expected"),
        ("latency 1ms,5ms; disk 1ms", "other settings"),
        ("seed 5", "own seed"),
        ("disk 1ms,2ms; loss 1%,2%", "other settings"),
        (&too_many, "10100 runs"),
    ] {
        let lab = lab(CLUSTER, LATENCY, overrides);
        let error = lab.error().unwrap();
        assert!(error.contains(reason), "{error}");
        assert_eq!(Runner::new(lab.into()).next_batch(1), None);
    }
}

#[test]
fn the_command_quotes_overrides_for_the_shell() {
    let lab = lab(CLUSTER, LATENCY, "title \"it's\"");
    assert!(lab.command().ends_with("--compare 'title \"it'\\''s\"'"));
}

/// Reads the medians off a sweep chart as a person would, from the curve and the axis labels.
fn plotted_medians(chart: &Chart) -> Vec<f64> {
    let elements: Vec<&str> = chart.drawing.split('<').collect();
    let is_logarithmic = chart.name.contains("log scale by");
    // Each grid line is followed by its label.
    let grid = elements
        .windows(2)
        .filter(|pair| pair[0].contains("class=\"grid\""));
    let ticks: Vec<(f64, f64)> = grid
        .map(|pair| {
            let label = pair[1].split_once('>').unwrap().1.replace(',', "");
            (attribute(pair[0], "y1"), label.parse().unwrap())
        })
        .collect();
    let ((bottom, low), (top, high)) = (ticks[0], ticks[ticks.len() - 1]);
    let curve = elements
        .iter()
        .skip_while(|element| !element.contains("curve is-yours"));
    let dots = curve.filter(|element| element.starts_with("circle"));
    dots.map(|dot| (attribute(dot, "cy") - bottom) / (top - bottom))
        .map(|height| {
            if is_logarithmic {
                low * (high / low).powf(height)
            } else {
                low + (high - low) * height
            }
        })
        .collect()
}

fn extremes(values: &[f64]) -> [f64; 2] {
    [f64::min, f64::max].map(|pick| values.iter().copied().reduce(pick).unwrap())
}

#[test]
fn the_reading_of_a_distribution_agrees_with_its_chart() {
    let (report, _) = run(&lab(example(PerformanceParameters::TAB), LATENCY, ""));
    let (drawing, reading) = (
        report.chart(SIZE).unwrap().drawing,
        report.reading().unwrap(),
    );
    let marked = |name: &str| {
        let label = drawing.split(name).nth(1).unwrap();
        durations_ms(label.split('<').next().unwrap())[0]
    };
    let (p50, p99) = (marked(">p50: "), marked(">p99: "));
    assert_states(&reading, &[p50, p99]);
    // A request that waited for an election would take at least 150 ms.
    assert!(p99 < 75.0, "{reading}");
}

#[test]
fn the_sentences_about_a_sweep_agree_with_its_chart() {
    for overrides in ["latency 9ms,2ms,30ms", "disk 100us,1ms,100ms"] {
        let (report, summary) = run(&lab(
            "servers 3\nuntil 1s\nlatency 200us\n",
            LATENCY,
            overrides,
        ));
        let [lowest, highest] = extremes(&plotted_medians(&report.chart(SIZE).unwrap()));
        assert_states(&report.reading().unwrap(), &[lowest, highest]);
        assert_states(&summary.headline, &[lowest]);
    }
}

#[test]
fn the_load_test_of_the_example_shows_a_knee_and_describes_its_chart() {
    let (report, summary) = run(&lab(
        example(PerformanceParameters::TAB),
        PerformanceGoal::MaxLoad,
        "",
    ));
    let plotted = plotted_medians(&report.chart(SIZE).unwrap());
    assert_states(&report.reading().unwrap(), &extremes(&plotted));
    let PerformanceReport::Load(report) = report else {
        panic!("not a load test");
    };
    assert!(
        report
            .levels
            .iter()
            .all(|level| level.latency_ms.p99().is_some())
    );
    let knee = report
        .levels
        .iter()
        .position(|level| !level.is_sustained())
        .unwrap();
    assert_states(&summary.details, &[plotted[knee], plotted[0]]);
    assert!(plotted[knee] > 3.0 * plotted[0] && plotted[knee - 1] <= 3.0 * plotted[0]);
    // Beyond the knee, the latency rises much faster than the load.
    let highest = plotted[plotted.len() - 1];
    assert!(highest > 3.0 * plotted[knee - 1], "{plotted:?}");
}
