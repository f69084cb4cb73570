//! Checks the answers of the failover lab against a formula, the paper and their own charts.

use std::sync::Arc;

use raftworks_scenario::Scenario;

use super::cluster::Cluster;
use super::form;
use crate::chart_reader::{SIZE, curves, time_at};
use crate::experiment::charts::AxisUnit;
use crate::form::{Answer, Inputs};
use crate::run_of;

/// Asserts that a CDF reaches `percent` at `stated_ms`, to within one of its 100 steps.
#[track_caller]
fn assert_reaches(curve: &[(f64, f64)], percent: f64, stated_ms: f64) {
    let (low, high) = (time_at(curve, percent - 1.0), time_at(curve, percent));
    // The slack allows for the rounding of coordinates (0.5%) and of the stated time (0.5 ms).
    assert!(
        (0.995 * low - 0.5..1.005 * high + 0.5).contains(&stated_ms),
        "p{percent} is stated as {stated_ms} ms, but drawn at {low} to {high} ms"
    );
}

#[test]
fn a_cluster_keeps_its_distances_until_its_round_trip_is_set() {
    let of = |text: &str| Cluster::at_start(Arc::new(Scenario::parse(text).unwrap()));
    let mut cluster = of("servers 3\nlatency 1ms\nlink 1 <-> 3 distance 40ms");
    assert_eq!(cluster.round_trip_us(), 82_000);
    assert_eq!(of(&cluster.scenario().to_string()).round_trip_us(), 82_000);

    cluster.set_round_trip(10_000, Some(10_000));
    assert_eq!(cluster.round_trip_us(), 10_000);
}

#[test]
fn failover_sentences_agree_with_the_curves() {
    for query in [
        "",
        "election-timeout=150ms..170ms",
        "election-timeout=60ms..120ms",
    ] {
        let answer = form().answer(query);
        let curve = curves(&answer.chart.unwrap().draw(SIZE).drawing).remove(0);
        let times: Vec<&str> = answer.headline.split("within ").skip(1).collect();
        assert_eq!(times.len(), 2);

        for (time, percent) in times.into_iter().zip([50.0, 99.0]) {
            let (value, unit) = time.split_once(char::is_whitespace).unwrap();
            let unit_ms = if unit.starts_with("ms") { 1.0 } else { 1e3 };
            assert_reaches(&curve, percent, value.parse::<f64>().unwrap() * unit_ms);
        }
    }
}

#[test]
fn etcd_fails_over_when_the_first_of_two_followers_times_out() {
    let form = form();
    let inputs = Inputs::from_query(&form, &Vec::new()).with(form.presets[0].values);
    let question = (form.ask)(&inputs).unwrap();
    let answer = question.answer(&crate::experiment::run_all(&question.series()));
    let [p50, p90, p99] =
        [1, 2, 3].map(|column| answer.tables[0].rows[0][column].parse::<f64>().unwrap());

    // The earlier of two timeouts from 1 to 2 s, less half of a heartbeat interval, plus two round
    // trips and three disk writes.
    for (measured_ms, fraction) in [(p50, 0.5_f64), (p90, 0.9)] {
        let expected_ms = 2_000.0 - 1_000.0 * (1.0 - fraction).sqrt() - 50.0 + 19.0;
        assert!(
            (measured_ms / expected_ms - 1.0).abs() < 0.04,
            "{measured_ms}"
        );
    }

    let curve = curves(&answer.chart.unwrap().draw(SIZE).drawing).remove(0);
    assert!((time_at(&curve, 50.0) / p50 - 1.0).abs() < 0.01);

    let [p50, p99] = [p50, p99].map(|ms| AxisUnit::Milliseconds.format(ms));
    assert_eq!(
        answer.headline,
        format!("Half of the failovers complete within {p50}, and 99% within {p99}.")
    );
}

fn answer_after_runs(query: &str, runs: u64) -> Answer {
    let question = form().question(query).unwrap();
    let mut series = question.series().remove(0);
    series.seeds = 0..runs;
    question.answer(&[series.run()])
}

#[test]
fn failovers_that_do_not_complete_are_counted() {
    assert_eq!(
        answer_after_runs("loss=100%25", 5).headline,
        "A failover completed in 0 of 5 runs."
    );
}

#[test]
fn incomplete_failovers_have_a_reason_whose_remedy_works() {
    for (cluster, fault, reason, remedy) in [
        (
            "servers=5&round-trip=200ms",
            "election-timeout=150ms..300ms",
            "A vote takes about 210 ms",
            "election-timeout=600ms..1200ms",
        ),
        (
            "disk=200ms",
            "election-timeout=150ms..300ms",
            "A vote takes about 402 ms",
            "election-timeout=1s..2s",
        ),
        (
            "servers=5&round-trip=60ms",
            "election-timeout=150ms..151ms",
            "A candidate needs about 35 ms",
            "election-timeout=150ms..300ms",
        ),
        (
            "servers=3",
            "loss=80%25",
            "fewer than half of all requests",
            "loss=0%25",
        ),
    ] {
        let broken = answer_after_runs(&format!("{cluster}&{fault}"), 30);
        let details = broken.details.concat().replace('\u{a0}', " ");
        assert!(broken.headline.starts_with("A failover completed in"));
        assert_eq!(broken.details.len(), 1, "{details}");
        assert!(details.contains(reason), "{details}");

        let fixed = answer_after_runs(&format!("{cluster}&{remedy}"), 30);
        assert!(fixed.headline.starts_with("Half of"), "{}", fixed.headline);
        assert!(fixed.details.is_empty());
    }
}

#[test]
fn the_scenario_for_explore_replaces_a_crashed_leader() {
    for query in [
        "",
        "election-timeout=1s..2s&pre-vote=on",
        "experiment=figure-16",
    ] {
        let text = form()
            .question(query)
            .unwrap()
            .scenario()
            .unwrap()
            .to_string();
        let run = run_of(&text, 5_000_000);
        assert!(
            !run.world().hosts()[0].is_up() && run.world().leader().is_some(),
            "{text}"
        );
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn figure_16_is_within_15_percent_and_agrees_with_its_curves_and_table() {
        let answer = form().answer("experiment=figure-16");
        let curves = curves(&answer.chart.unwrap().draw(SIZE).drawing);
        let rows = &answer.tables[0].rows;
        assert_eq!((rows.len(), curves.len()), (10, 10));

        let stated = answer.headline.trim_matches(|c: char| !c.is_ascii_digit());
        let stated = stated.parse::<f64>().unwrap() / 100.0;
        assert!(stated <= 0.15, "{rows:?}");

        for (row, curve) in rows.iter().zip(curves) {
            let (simulated, published) = row[1].trim_end_matches(')').split_once(" (").unwrap();
            let [simulated, published] =
                [simulated, published].map(|ms| ms.parse::<f64>().unwrap());
            assert!(
                (simulated - published).abs() <= stated * published + 0.5,
                "{row:?}"
            );

            for (cell, percent) in row[1..].iter().zip([50.0, 90.0, 99.0]) {
                match cell.split(' ').next().unwrap().parse() {
                    Ok(stated_ms) => assert_reaches(&curve, percent, stated_ms),
                    // A case may have too few runs for a p99.
                    Err(_) => assert!(percent > 90.0, "{row:?}"),
                }
            }
        }
    }
}
