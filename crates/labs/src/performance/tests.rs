//! Checks the measurements against latencies and limits that can be calculated by hand.

use raftworks_scenario::Scenario;

use super::benchmark::{Benchmark, BenchmarkReport};
use super::bottleneck::halved_costs;
use super::form;
use super::load_test::LoadTest;
use crate::chart_reader::{SIZE, plotted_medians};
use crate::experiment::metric::Metric;
use crate::experiment::run_all;
use crate::experiment::variant::ScenarioVariant;
use crate::form::Answer;

fn measure(metric: Metric, lines: &str) -> BenchmarkReport {
    let benchmark = Benchmark {
        metric,
        variants: vec![ScenarioVariant::new("", lines).unwrap()],
        swept: None,
        seeds: 0..3,
    };
    benchmark.report(&run_all(&benchmark.series()))
}

fn column(answer: &Answer, index: usize) -> Vec<f64> {
    answer.tables[0]
        .rows
        .iter()
        .map(|row| row[index].parse().unwrap())
        .collect()
}

#[track_caller]
fn assert_close(measured: &[f64], expected: &[f64]) {
    let mut ratios = measured.iter().zip(expected).map(|(a, b)| a / b);
    assert_eq!(measured.len(), expected.len());
    assert!(
        ratios.all(|ratio| (0.93..1.07).contains(&ratio)),
        "{measured:?}, not {expected:?}"
    );
}

#[test]
fn a_slow_disk_is_the_bottleneck_even_if_applying_takes_time() {
    let lines = "servers 3; until 3s; latency 1ms; disk 1ms; option apply 10us; client pause 20ms; \
                 at 0s disk 1 latency 50ms; server 2 campaign off; server 3 campaign off";
    let speedups = measure(Metric::Latency, lines).speedups;
    assert_eq!(
        speedups
            .iter()
            .map(|speedup| speedup.describe(Metric::Latency))
            .collect::<Vec<_>>(),
        [
            "With disks twice as fast, the median falls from 52 to 27 ms.",
            "With a network twice as fast, the median falls from 52 to 51 ms.",
            "With a state machine twice as fast, the median stays at 52 ms.",
        ]
    );

    // One request every 20 + 52 ms, and then every 20 + 27 ms.
    assert_eq!(
        measure(Metric::Throughput, lines).speedups[0].describe(Metric::Throughput),
        "With disks twice as fast, throughput rises from 14 to 21 requests/s."
    );
}

#[test]
fn each_cost_is_halved_wherever_it_is_set() {
    let text = "latency 10ms\nlink 1 -> 2 latency 10ms jitter 10ms\nat 1s set 2 -> 3 latency 10ms\n\
                disk 20ms\nat 1s disk 2 latency 20ms\n\
                option apply 30ms\nserver 2 apply 30ms\nat 1s switch apply 30ms\n\
                option poll-delay 40ms\nat 1s slow 3 40ms\n";
    let expected = [
        ("10ms", "5ms"),
        ("20ms", "10ms"),
        ("30ms", "15ms"),
        ("40ms", "20ms"),
    ]
    .map(|(whole, half)| Scenario::parse(&text.replace(whole, half)).unwrap());

    let halved = halved_costs(&Scenario::parse(text).unwrap());
    assert_eq!(
        halved
            .into_iter()
            .map(|(_, scenario)| scenario)
            .collect::<Vec<_>>(),
        expected
    );
}

#[test]
fn an_experiment_that_measures_nothing_says_why() {
    for (lines, reason) in [
        (
            "until 3s; election-timeout 1s; latency 150us",
            "such as 1s..2s",
        ),
        ("until 1s; at 2s crash leader", "took effect"),
        (
            "servers 2; until 2s; at 1s crash leader",
            "lasted until the end",
        ),
        ("until 1s; at 900ms crash follower", "disrupted"),
    ] {
        let text = measure(Metric::Failover, lines).failures[0]
            .unwrap()
            .describe();
        assert!(text.contains(reason), "{text}");
    }
}

#[test]
fn the_knee_lies_where_the_state_machine_is_always_busy() {
    let answer = form().answer("");
    assert_eq!(
        answer.details.last().unwrap(),
        "The cluster sustains 1000 requests/s, but not 2000."
    );
    assert_close(&column(&answer, 1)[7..], &[1e6 / 700.0; 3]);

    // An idle cluster needs two round trips, a disk write and the time to apply the entry.
    let medians_ms = column(&answer, 2);
    assert_close(&medians_ms[..1], &[2.0 * 2.0 + 5.0 + 0.7]);
    assert!(answer.headline.starts_with(&format!(
        "At 200 requests/s, the median latency is {}",
        medians_ms[4]
    )));
    assert!(
        answer.details[0].starts_with("With disks"),
        "{:?}",
        answer.details
    );

    assert_eq!(answer.tables[0].to_csv().lines().count(), 11);
    assert_close(&plotted_medians(&answer.chart.unwrap()(SIZE)), &medians_ms);
}

#[test]
fn a_sweep_charts_each_value() {
    let answer = form().answer("disk=10us&apply=0s&load=50&vary=round-trip&round-trips=2ms,10ms");
    assert_close(&column(&answer, 2), &[4.0, 20.0]);
    assert_close(&plotted_medians(&answer.chart.unwrap()(SIZE)), &[4.0, 20.0]);
}

#[test]
fn an_overloaded_cluster_is_described_by_its_throughput() {
    let answer = form().answer("apply=20ms&vary=servers&sizes=1");
    assert_eq!(answer.headline, "Of 200 requests/s, only 50 complete.");
}

#[test]
fn the_limit_of_the_client_is_not_blamed_on_the_cluster() {
    // With 600 ms per request, 2,000 requests per second would need 1,200 in flight.
    let text = "servers 1\nuntil 2s\nlatency 300ms\nclient timeout 5s\n";
    let test = LoadTest {
        scenario: Scenario::parse(text).unwrap().into(),
        seeds: 0..1,
    };
    assert_eq!(
        test.report(&run_all(&test.series())).describe(),
        "The cluster sustains 1000 requests/s, the highest load that this test can offer."
    );
}
