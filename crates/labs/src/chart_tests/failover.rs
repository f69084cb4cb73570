//! Checks the sentences of the failover, timeout tuning and Figure 16 sections.

use std::rc::Rc;

use super::{
    assert_states, attribute, attribute_text, content, durations_ms, elements, example, numbers,
};
use crate::experiment::charts::ChartSize;
use crate::experiment::{ExperimentReport, MeasuringLab, Runner, report_of};
use crate::failover::elections::{ElectionLab, ElectionParameters, TimingSlider};
use crate::failover::reproduction::{Figure16Parameters, ReproductionLab, ReproductionReport};
use crate::failover::timeout_advice::TimeoutAdvice;
use crate::failover::timeout_lab::{TimeoutLab, TimeoutParameters};
use crate::{LabParameters, run_of, t};

const SIZE: ChartSize = (800.0, 600.0);
const PHONE: ChartSize = (340.0, 360.0);

/// The coordinate and the value of an axis's first and last tick.
struct Axis {
    ends: [(f64, f64); 2],
    is_logarithmic: bool,
}

impl Axis {
    fn horizontal(drawing: &str) -> Axis {
        let labels = elements(drawing, "text class=\"axis\"").into_iter();
        let labels = labels.filter(|label| attribute_text(label, "text-anchor") == "middle");
        let ticks: Vec<_> = labels
            .map(|label| (attribute(label, "x"), tick_value(label)))
            .collect();
        Axis {
            ends: [ticks[0], ticks[ticks.len() - 1]],
            is_logarithmic: drawing.contains("(ms), log scale<"),
        }
    }

    fn vertical(drawing: &str) -> Axis {
        // The label of each grid line comes before those of the other axis.
        let lines = elements(drawing, "line class=\"grid\"").into_iter();
        let labeled = lines.zip(elements(drawing, "text class=\"axis\""));
        let ticks: Vec<_> = labeled
            .map(|(line, label)| (attribute(line, "y1"), tick_value(label)))
            .collect();
        Axis {
            ends: [ticks[0], ticks[ticks.len() - 1]],
            is_logarithmic: drawing.contains("per year, log scale<"),
        }
    }

    fn value(&self, coordinate: f64) -> f64 {
        let [(start, low), (end, high)] = self.ends;
        let position = (coordinate - start) / (end - start);
        if self.is_logarithmic {
            low * (high / low).powf(position)
        } else {
            low + (high - low) * position
        }
    }
}

/// Parses a tick label such as "0.1" or "10⁴".
fn tick_value(label: &str) -> f64 {
    let superscript = |c| "⁰¹²³⁴⁵⁶⁷⁸⁹".chars().position(|digit| digit == c);
    let digits = content(label).chars().filter_map(superscript);
    match digits.reduce(|exponent, digit| 10 * exponent + digit) {
        Some(exponent) => 10_f64.powf(exponent as f64),
        None => content(label).parse().unwrap(),
    }
}

/// Returns the vertices of each curve in the units of the axes, in the order of drawing.
fn curves(drawing: &str) -> Vec<Vec<(f64, f64)>> {
    let (x_axis, y_axis) = (Axis::horizontal(drawing), Axis::vertical(drawing));
    let vertex = |pair: &str| {
        let (x, y) = pair.split_once(' ').unwrap();
        (
            x_axis.value(x.parse().unwrap()),
            y_axis.value(y.parse().unwrap()),
        )
    };
    let vertices = |path| {
        attribute_text(path, "d")
            .split(['M', 'L'])
            .skip(1)
            .map(vertex)
            .collect()
    };
    elements(drawing, "path class=\"curve")
        .into_iter()
        .map(vertices)
        .collect()
}

/// Returns the time at which a CDF reaches `percent`.
fn time_at(curve: &[(f64, f64)], percent: f64) -> f64 {
    curve
        .iter()
        .find(|vertex| vertex.1 > percent - 0.1)
        .unwrap()
        .0
}

/// Asserts that a CDF reaches `percent` at `stated_ms`, to within one of its 100 steps.
#[track_caller]
fn assert_reaches(curve: &[(f64, f64)], percent: f64, stated_ms: f64) {
    let (low, high) = (time_at(curve, percent - 1.0), time_at(curve, percent));
    assert!(
        (0.995 * low - 0.5..1.005 * high + 0.5).contains(&stated_ms),
        "p{percent} is stated as {stated_ms} ms, but drawn at {low} to {high} ms"
    );
}

#[test]
fn failover_sentences_agree_with_the_curves() {
    let narrow = example(ElectionParameters::TAB);
    for (text, moved) in [
        (narrow, None),
        (narrow, Some((TimingSlider::TimeoutSpread, 150_000))),
        ("servers 3\n", Some((TimingSlider::MinTimeout, 1_000_000))),
        ("servers 3\n", Some((TimingSlider::MinTimeout, 50_000))),
    ] {
        let run = run_of(text, 0);
        let own = ElectionLab::new(&ElectionParameters::default(), &run).timing;
        let parameters = ElectionParameters {
            timing: moved.map(|(slider, us)| slider.set(own, us)),
            baseline: moved.map(|_| own),
        };
        let lab = ElectionLab::new(&parameters, &run);
        let report = report_of::<ElectionLab>(lab.clone()).unwrap();
        let (summary, drawing) = (
            lab.summary(Some(&report)),
            report.chart(SIZE).unwrap().drawing,
        );
        // The selected curve is drawn last, on top.
        let curves = curves(&drawing);
        let selected = curves.last().unwrap();
        let stated = durations_ms(&report.reading().unwrap());
        assert_reaches(selected, 50.0, stated[0]);
        assert_reaches(selected, 99.0, stated[1]);
        assert_eq!(durations_ms(&summary.headline), stated[..1]);
        for (marker, percent) in report.markers(SIZE).iter().zip([50.0, 100.0]) {
            assert_states(&marker.label, &[time_at(selected, percent)]);
            assert_states(
                &marker.label,
                &[Axis::horizontal(&drawing).value(marker.at.x)],
            );
        }
        if moved.is_some() {
            let change = 100.0 * (time_at(selected, 50.0) / time_at(&curves[0], 50.0) - 1.0);
            let direction = if change < 0.0 {
                "% shorter"
            } else {
                "% longer"
            };
            let error = (numbers(&summary.details)[0] - change.abs()).abs();
            assert!(
                summary.details.contains(direction) && error < 1.0 + 0.01 * change.abs(),
                "{summary:?}, but the chart shows {change}%"
            );
        }
    }
}

#[test]
fn incomplete_failovers_are_those_that_the_curve_lacks() {
    let text = "servers 2\n";
    let lab = ElectionLab::new(&ElectionParameters::default(), &run_of(text, 0));
    let report = report_of::<ElectionLab>(lab.clone()).unwrap();
    assert_eq!(curves(&report.chart(SIZE).unwrap().drawing), [[]]);
    assert_eq!(
        report.reading().unwrap(),
        "Only 0% of the failovers complete."
    );
    assert_eq!(
        lab.summary(Some(&report)).headline,
        t!("elections-mostly-incomplete")
    );
}

/// A timeout range as the tuning chart shows it.
#[derive(Debug)]
struct DrawnRange {
    range_ms: [f64; 2],
    spurious_per_year: f64,
    /// The length of its bar in the chart of failover times, in pixels.
    bar_length: f64,
}

/// Returns the ranges in the order of the key.
fn drawn_ranges(drawing: &str) -> Vec<DrawnRange> {
    let (upper, lower) = drawing.split_once(t!("timeouts-failover-chart")).unwrap();
    let (x_axis, y_axis) = (Axis::horizontal(upper), Axis::vertical(upper));
    let areas = elements(upper, "rect class=\"area\"").into_iter();
    let range = |(area, bar)| {
        let left = attribute(area, "x");
        DrawnRange {
            range_ms: [left, left + attribute(area, "width")].map(|x| x_axis.value(x)),
            spurious_per_year: y_axis.value(attribute(area, "y")),
            bar_length: attribute(bar, "width"),
        }
    };
    areas
        .zip(elements(lower, "rect class=\"column"))
        .map(range)
        .collect()
}

/// Asserts that no two texts overlap, and that none leaves the chart.
fn assert_legible(drawing: &str, (width, _): ChartSize) {
    let bounds = |text: &str| {
        let length = content(text).chars().count() as f64 * 0.54 * attribute(text, "font-size");
        let left = attribute(text, "x")
            - match attribute_text(text, "text-anchor") {
                "start" => 0.0,
                "middle" => length / 2.0,
                _ => length,
            };
        (left, left + length, attribute(text, "y"))
    };
    let texts = elements(drawing, "text ");
    for (index, text) in texts.iter().enumerate() {
        let (left, right, y) = bounds(text);
        assert!(left >= 0.0 && right <= width, "{text}");
        for other in &texts[..index] {
            let (other_left, other_right, other_y) = bounds(other);
            let is_apart = right < other_left || other_right < left || (y - other_y).abs() >= 13.0;
            assert!(is_apart, "{text} overlaps {other}");
        }
    }
}

#[test]
fn tuning_sentences_agree_with_the_ranges_and_bars() {
    for (text, advice) in [
        (
            example(TimeoutParameters::TAB),
            TimeoutAdvice::FewerSpuriousTimeouts,
        ),
        (
            "servers 3\nloss 5%\nelection-timeout 80ms..120ms\n",
            TimeoutAdvice::FewerSpuriousTimeouts,
        ),
        (
            "servers 3\nelection-timeout 1s..2s\n",
            TimeoutAdvice::FasterFailover,
        ),
        ("servers 5\n", TimeoutAdvice::Keep),
    ] {
        let lab = TimeoutLab::new(&TimeoutParameters::default(), &run_of(text, 0));
        let report = report_of::<TimeoutLab>(lab.clone()).unwrap();
        let (summary, reading) = (lab.summary(Some(&report)), report.reading().unwrap());
        let drawing = report.chart(SIZE).unwrap().drawing;
        assert_legible(&drawing, SIZE);
        assert_legible(&report.chart(PHONE).unwrap().drawing, PHONE);
        let [chosen, other] = &drawn_ranges(&drawing)[..] else {
            panic!("{drawing}");
        };
        assert_states(&summary.headline, &chosen.range_ms);

        // The axis starts at 0.01, where a rate of zero is drawn, and ends just above the rates.
        let [(_, bottom), (_, top)] = Axis::vertical(&drawing).ends;
        assert!(top <= (10.0 * other.spurious_per_year).max(100.0), "{top}");
        let assert_rate = |sentence: &str, before: &str, range: &DrawnRange| {
            let stated = numbers(sentence.split_once(before).unwrap().1)[0].max(bottom);
            assert!(
                (stated / range.spurious_per_year - 1.0).abs() < 0.02,
                "{sentence}: {range:?}"
            );
        };
        assert_rate(&reading, "at most", chosen);
        let labels = elements(&drawing, "text class=\"name")
            .into_iter()
            .map(content);
        let key: Vec<&str> = labels.clone().take(2).collect();
        assert_rate(key[0], "at most", chosen);
        assert_rate(key[1], "at most", other);

        let medians: Vec<f64> = labels.flat_map(durations_ms).collect();
        let bar_ratio = chosen.bar_length / other.bar_length;
        assert!(
            (medians[0] / medians[1] / bar_ratio - 1.0).abs() < 0.01,
            "{medians:?}"
        );
        assert_eq!(
            durations_ms(&summary.details)[2..3],
            medians[..1],
            "{summary:?}"
        );
        if advice == TimeoutAdvice::Keep {
            assert_states(
                &reading,
                &[chosen.range_ms[0], chosen.range_ms[1], medians[0]],
            );
        } else {
            assert_states(&reading, &medians);
            assert_rate(&reading, "up to", other);
        }

        // Each reason compares the two ranges with each other or with the target line.
        let [guide] = elements(&drawing, "line class=\"guide\"")[..] else {
            panic!("{drawing}");
        };
        let target = Axis::vertical(&drawing).value(attribute(guide, "y1"));
        assert!((target - 1.0).abs() < 0.02 && chosen.spurious_per_year <= 1.02);
        assert!(summary.details.starts_with(advice.reason()), "{summary:?}");
        let is_true = match advice {
            TimeoutAdvice::FewerSpuriousTimeouts => other.spurious_per_year > target,
            TimeoutAdvice::FasterFailover => bar_ratio < 1.0,
            _ => 1.0 / bar_ratio > 0.9,
        };
        assert!(is_true, "{summary:?}: {chosen:?}, {other:?}");
    }
}

/// Checks the table and the reading against the curves that are drawn so far.
fn assert_figure_16_agrees(report: &ReproductionReport) {
    let drawing = report.chart(SIZE).unwrap().drawing;
    let names = elements(&drawing, "text class=\"name\"")
        .into_iter()
        .map(content);
    let named: Vec<_> = names.zip(curves(&drawing)).collect();
    let curve = |name: &str| &named.iter().find(|curve| curve.0 == name).unwrap().1;
    let rows = report
        .figure_16_halves()
        .into_iter()
        .flat_map(|half| half.1);
    for row in rows.filter(|row| row.verdict.is_some()) {
        for ((simulated, _), percent) in row.quantiles.iter().zip([50.0, 90.0, 99.0]) {
            // The 100 runs with a fixed timeout are too few for a p99.
            if percent > 90.0 && row.name == "150–150 ms" {
                assert_eq!(simulated, "");
            } else {
                assert_reaches(curve(&row.name), percent, durations_ms(simulated)[0]);
            }
        }
    }
    let mut by_median: Vec<_> = named.iter().collect();
    by_median.sort_by(|a, b| time_at(&a.1, 50.0).total_cmp(&time_at(&b.1, 50.0)));
    let extremes = [by_median[0], by_median[by_median.len() - 1]];
    let reading = report.reading().unwrap();
    let stated_names: Vec<&str> = reading.split(['(', ')']).skip(1).step_by(2).collect();
    assert_eq!(stated_names, extremes.map(|curve| curve.0));
    for (stated_ms, (_, curve)) in durations_ms(&reading).into_iter().zip(extremes) {
        assert_reaches(curve, 50.0, stated_ms);
    }
}

#[test]
fn figure_16_sentences_agree_with_the_curves_and_the_table() {
    let lab = Rc::new(ReproductionLab::new(&Figure16Parameters, &run_of("", 0)));
    let mut runner = Runner::new(Rc::clone(&lab));
    // The page shows the chart while it is still being measured.
    while runner.progress().finished < 2_100 {
        let batch = runner.next_batch(100).unwrap();
        runner.record(batch.run());
    }
    assert_figure_16_agrees(runner.evaluation().report.as_ref().unwrap());
    let report = runner.run_to_completion().report.clone().unwrap();
    assert_figure_16_agrees(&report);
    let rows = report
        .figure_16_halves()
        .into_iter()
        .flat_map(|half| half.1);
    let symbols: String = rows.map(|row| row.verdict.unwrap().0).collect();
    assert_eq!(symbols, "✓".repeat(11));
    assert_eq!(
        lab.summary(Some(&report)).headline,
        "All 11 results are within tolerance of the published values."
    );
}
