//! Checks the measurements against latencies and limits that can be calculated by hand.

use std::collections::BTreeSet;

use raftworks_scenario::Scenario;

use super::benchmark::{Benchmark, BenchmarkReport};
use super::bottleneck::{Cost, Speedup, halved_costs};
use super::form;
use super::load_test::{LoadTest, RATES};
use crate::chart_reader::{SIZE, marked_median, plotted_medians};
use crate::experiment::charts::AxisUnit;
use crate::experiment::labels::number;
use crate::experiment::metric::Metric;
use crate::experiment::statistics::Sample;
use crate::experiment::variant::ScenarioVariant;
use crate::experiment::{Trial, run_all};
use crate::export::tests::Csv;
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

/// Returns the numbers in a column of the table, without the cells that have none.
fn column(answer: &Answer, index: usize) -> Vec<f64> {
    answer.tables[0]
        .rows
        .iter()
        .filter_map(|row| row[index].parse().ok())
        .collect()
}

#[track_caller]
fn assert_close(measured: &[f64], expected: &[f64]) {
    let is_close = |(value, target): (&f64, &f64)| (0.93..1.07).contains(&(value / target));
    assert_eq!(measured.len(), expected.len());
    assert!(
        measured.iter().zip(expected).all(is_close),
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
    let best = measure(Metric::Throughput, lines).speedups[0];
    assert_eq!(best.cost, Cost::Disk);
    assert_close(&[best.before, best.after], &[1e3 / 72.0, 1e3 / 47.0]);
}

#[test]
fn a_speedup_is_as_precise_as_the_table_above_it() {
    let speedup = Speedup {
        cost: Cost::Disk,
        before: 99.46,
        after: 99.8,
    };
    assert_eq!(
        speedup.describe(Metric::Throughput),
        "With disks twice as fast, throughput rises from 99.5 to 99.8 requests/s."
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
        ("until 1s; at 900ms crash follower", "led to a failover"),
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

    // Applying an entry takes 700 µs, so the knee lies between these two rates and table rows.
    let row = &answer.tables[0].rows[6];
    assert!(answer.details.contains(&format!(
        "At 1000 requests/s, throughput is {}/s and the median is {} ms. At 2000 requests/s, \
         the state machine is saturated: it can apply at most 1429 entries/s.",
        row[1], row[2]
    )));
    assert_close(&column(&answer, 1)[7..], &[1e6 / 700.0; 3]);

    // An idle cluster needs two round trips, a disk write and the time to apply the entry.
    let medians_ms = column(&answer, 2);
    assert_close(&medians_ms[..1], &[2.0 * 2.0 + 5.0 + 0.7]);

    let median = answer
        .headline
        .strip_prefix("At 200 requests/s, the median latency is ")
        .unwrap();
    assert_close(
        &[median.trim_end_matches("ms.").trim().parse().unwrap()],
        &medians_ms[4..5],
    );
    assert!(
        answer.details[0].starts_with("With disks"),
        "{:?}",
        answer.details
    );

    assert_eq!(answer.tables[0].rows.len(), 10);
    assert_close(
        &plotted_medians(&answer.chart.unwrap().draw(SIZE)),
        &medians_ms,
    );
}

#[test]
fn the_chart_marks_the_users_load_where_the_axis_has_it() {
    let test = LoadTest {
        scenario: Scenario::parse("servers 3").unwrap().into(),
        seeds: 0..1,
    };
    let report = test.report(&[10, 20, 50].map(completing));
    let drawing = |rate| report.chart(Some(rate), SIZE).drawing;

    let at_20 = drawing(20);
    let (before_tick, _) = at_20.rsplit_once(">20</text>").unwrap();
    let x = before_tick
        .rsplit(" x=")
        .next()
        .unwrap()
        .split(' ')
        .next()
        .unwrap();
    assert!(
        at_20.contains(&format!("class=\"guide\" x1={x}")),
        "{at_20}"
    );
    assert!(at_20.contains("your load: 20"));
    assert!(!drawing(60).contains("your load"));
}

/// Asserts that every part of `answer` that states the median at `load` agrees with `median_ms`,
/// or that none states it.
fn assert_charted(answer: &Answer, load: u64, median_ms: f64) {
    let table = &answer.tables[0];
    let index = table
        .rows
        .iter()
        .position(|row| row[0] == load.to_string())
        .unwrap();
    let csv = Csv::of(answer.chart.as_ref().unwrap());
    assert_eq!(csv.column("Load (requests/s)")[index] as u64, load);
    let chart = answer.chart.as_ref().unwrap().draw(SIZE);
    assert!(chart.drawing.contains(&format!("your load: {load}<")));

    let Some((_, median)) = answer.headline.split_once("the median latency is ") else {
        assert!(["saturated", "not offered"].contains(&&*table.rows[index][2]));
        assert!(csv.column("p50 (ms)")[index].is_nan());
        return;
    };
    assert_eq!(median, AxisUnit::Milliseconds.format(median_ms) + ".");
    assert_eq!(table.rows[index][2], number(median_ms));
    assert_eq!(number(csv.column("p50 (ms)")[index]), number(median_ms));
    assert_close(&[marked_median(&chart)], &[median_ms]);
}

#[test]
fn a_sweep_charts_each_value() {
    let answer = form().answer("disk=10us&apply=0s&load=50&vary=round-trip&round-trips=2ms,10ms");
    assert_close(&column(&answer, 2), &[4.0, 20.0]);
    assert_close(
        &plotted_medians(&answer.chart.unwrap().draw(SIZE)),
        &[4.0, 20.0],
    );
}

#[test]
fn an_overload_is_attributed_to_the_state_machine_or_the_client() {
    for (query, headline) in [
        (
            "round-trip=30ms&disk=2ms&apply=200us&load=5300",
            "At 5300 requests/s, the state machine is saturated: it can apply at most 5000 entries/s.",
        ),
        (
            "round-trip=150ms&apply=10us&load=5000",
            "This test cannot offer 5000 requests/s: at the measured latency, its client would need more than 1000 in flight.",
        ),
    ] {
        let question = form().question(query).unwrap();
        let series = question.series();

        // Only the first series, which has the user's settings, decides the headline.
        let answer = question.answer(&vec![series[0].run(); series.len()]);
        assert_eq!(answer.headline, headline);
        assert!(!answer.details.concat().contains("twice as fast"));
    }
}

/// Returns a trial in which `count` requests complete in one second, each at once.
fn completing(count: usize) -> Vec<Trial> {
    let mut trial = Trial::default();
    trial.values = vec![0.001; count];
    trial.seconds = 1.0;
    vec![trial]
}

#[test]
fn low_latency_does_not_hide_shed_requests() {
    let test = LoadTest {
        scenario: Scenario::default().into(),
        seeds: 0..1,
    };
    // The first three rates are 10, 20 and 50 requests per second.
    let report = test.report(&[10, 20, 20].map(completing));
    assert_eq!(report.last_below_knee().unwrap().rate, 20);
    assert_eq!(test.report(&[completing(5)]).last_below_knee(), None);

    let question = form().question("").unwrap();
    let answer = question.answer(&vec![completing(50); question.series().len()]);
    assert_eq!(answer.headline, "Of 200 requests/s, only 50 complete.");
    assert_eq!(answer.tables[0].rows[4], ["200", "50", "saturated", "–"]);
}

#[test]
fn saturation_is_claimed_only_if_the_writes_exceed_a_fixed_capacity() {
    for (lines, is_saturated) in [
        ("", true),
        ("client reads 40%", true),
        ("client reads 60%", false),
        ("server 1 apply 1ms", false),
        ("at 1s switch apply 1ms", false),
    ] {
        let text = format!("option apply 100ms\n{lines}");
        let test = LoadTest {
            scenario: Scenario::parse(&text).unwrap().into(),
            seeds: 0..1,
        };
        let at_20 = &test.report(&[10, 20].map(completing)).levels[1];
        assert_eq!(at_20.describe_withheld().is_some(), is_saturated, "{lines}");
    }
}

#[test]
fn short_runs_do_not_hide_a_growing_backlog() {
    for apply_ms in [200, 150, 90, 50, 21, 20] {
        let text = format!("servers 3\nuntil 2s\noption apply {apply_ms}ms\n");
        let test = LoadTest {
            scenario: Scenario::parse(&text).unwrap().into(),
            seeds: 0..1,
        };
        let report = test.report(&run_all(&test.series()[..4]));
        let capacity = 1e3 / f64::from(apply_ms);

        let quoted = report
            .last_below_knee()
            .map_or(0.0, |level| level.throughput);
        assert!(quoted <= capacity, "{quoted} with {text}");
        assert!(
            capacity < 20.0 || quoted >= capacity / 3.0,
            "{quoted} with {text}"
        );
        assert!(
            capacity >= 10.0 || report.last_below_knee().is_none(),
            "{text}"
        );
    }
}

#[test]
fn the_limit_of_the_client_is_not_blamed_on_the_cluster() {
    // With 600 ms per request, 2,000 requests per second would need 1,200 in flight.
    let text = "servers 1\nuntil 2s\nlatency 300ms\nclient timeout 5s\n";
    let test = LoadTest {
        scenario: Scenario::parse(text).unwrap().into(),
        seeds: 0..1,
    };
    let text = test.report(&run_all(&test.series())).describe();
    assert!(text.starts_with("At 1000 requests/s"), "{text}");
    assert!(text.ends_with("no knee up to that load."), "{text}");
}

#[test]
fn a_slow_cluster_is_measured_without_entering_its_timers() {
    for costs in ["round-trip=1s", "disk=1s"] {
        let query = format!("{costs}&load=10&vary=servers&sizes=3");
        let headline = super::form().answer(&query).headline;
        assert!(
            headline.contains("the median latency is"),
            "{costs}: {headline}"
        );
    }
}

#[test]
fn slow_disks_and_links_never_saturate_and_the_answer_says_so() {
    // One write at a time, these disks would allow 20 requests/s.
    let answer =
        form().answer("disk=50ms&round-trip=20ms&apply=10us&load=2000&vary=disk&disks=50ms");
    assert_close(&column(&answer, 1), &[2_000.0]);
    assert!(answer.details.concat().contains("never saturate"));
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_users_load_is_a_point_of_the_chart_the_table_and_the_csv() {
        let slow = "round-trip=30ms";
        // With this round trip, the client cannot offer the fixed rates above 2,000 requests/s.
        let far = "round-trip=150ms&apply=10us";
        for (settings, loads) in [
            ("", &[10, 11, 200, 750, 1_300, 10_000][..]),
            (slow, &[1_400]),
            (far, &[2_500, 5_000, 9_999]),
        ] {
            // The series of the fixed rates come last, and do not depend on the load.
            let series = form().question(settings).unwrap().series();
            let fixed = run_all(&series[series.len() - RATES.len()..]);

            for &load in loads {
                let question = form().question(&format!("{settings}&load={load}")).unwrap();
                let series = question.series();
                let measured = series[0].run();
                let median_ms = Sample::of(&measured).quantile(0.5);

                // The series with halved costs are not charted.
                let mut results = vec![measured; series.len() - RATES.len()];
                results.extend(fixed.iter().cloned());
                let answer = question.answer(&results);

                let mut rates: BTreeSet<u64> = RATES.into();
                rates.insert(load);
                let listed: Vec<u64> = column(&answer, 0).iter().map(|rate| *rate as u64).collect();
                assert_eq!(listed, Vec::from_iter(rates), "{settings}");
                assert_charted(&answer, load, median_ms);
            }
        }
    }
}
