//! Checks the answers of the failover lab against a formula, the paper and their own charts.

use super::form;
use crate::chart_reader::{SIZE, curves, time_at};
use crate::experiment::charts::AxisUnit;
use crate::form::Inputs;
use crate::run_of;

#[test]
fn etcd_fails_over_when_the_first_of_two_followers_times_out() {
    let form = form();
    let inputs = Inputs::from_query(&form, &Vec::new()).with(form.preset.values);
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

    let curve = curves(&answer.chart.unwrap()(SIZE).drawing).remove(0);
    assert!((time_at(&curve, 50.0) / p50 - 1.0).abs() < 0.01);

    let [p50, p99] = [p50, p99].map(|ms| AxisUnit::Milliseconds.format(ms));
    assert_eq!(
        answer.headline,
        format!("Half of the failovers complete within {p50}, and 99% within {p99}.")
    );
}

#[test]
fn failovers_that_do_not_complete_are_counted() {
    let question = form().question("loss=100%25").unwrap();
    let mut series = question.series().remove(0);
    series.seeds = 0..5;
    assert_eq!(
        question.answer(&[series.run()]).headline,
        "A failover completed in 0 of 5 runs."
    );
}

#[test]
fn every_median_of_figure_16_is_within_15_percent() {
    let answer = form().answer("experiment=figure-16");
    let curves = curves(&answer.chart.unwrap()(SIZE).drawing);
    let rows = &answer.tables[0].rows;
    assert_eq!((rows.len(), curves.len()), (10, 10));

    let stated = answer.headline.trim_matches(|c: char| !c.is_ascii_digit());
    let stated = stated.parse::<f64>().unwrap() / 100.0;
    assert!(stated <= 0.15, "{rows:?}");

    for (row, curve) in rows.iter().zip(curves) {
        let (simulated, published) = row[1].trim_end_matches(')').split_once(" (").unwrap();
        let [simulated, published] = [simulated, published].map(|ms| ms.parse::<f64>().unwrap());
        assert!(
            (simulated - published).abs() <= stated * published + 0.5,
            "{row:?}"
        );
        assert!(
            (time_at(&curve, 50.0) / simulated - 1.0).abs() < 0.1,
            "{row:?}"
        );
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
