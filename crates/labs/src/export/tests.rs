//! Reads the saved files of each lab back, and compares them with the chart and the table on its
//! page.

use std::sync::Arc;

use raftworks_scenario::Run;
use raftworks_sim::Time;

use super::LabChart;
use crate::chart_reader::{SIZE, curves, plotted_lines, rows_of};
use crate::crdt::CrdtParameters;
use crate::crdt::comparison::{APPS, CrdtComparison, compare};
use crate::crdt::view::{lab_chart, view};
use crate::experiment::charts::text_width;
use crate::experiment::labels::number;
use crate::experiment::run_all;
use crate::form::{Answer, Form};
use crate::{failover, performance};

/// A parsed CSV file. An empty field is NaN.
pub(crate) struct Csv {
    headings: Vec<String>,
    rows: Vec<Vec<f64>>,
}

impl Csv {
    /// Parses the file, and asserts that it is a rectangle of plain numbers with distinct headings.
    pub(crate) fn of(chart: &LabChart) -> Csv {
        let mut lines = chart.csv().lines();
        let headings: Vec<String> = lines.next().unwrap().split(',').map(Into::into).collect();
        let rows: Vec<Vec<f64>> = lines
            .map(|line| line.split(',').map(plain_number).collect())
            .collect();

        assert!(!rows.is_empty());
        assert!(rows.iter().all(|row| row.len() == headings.len()));
        for (index, heading) in headings.iter().enumerate() {
            assert!(!headings[..index].contains(heading), "{heading}");
        }
        Csv { headings, rows }
    }

    pub(crate) fn column(&self, heading: &str) -> Vec<f64> {
        let index = self.headings.iter().position(|other| other == heading);
        let index = index.unwrap_or_else(|| panic!("no {heading} in {:?}", self.headings));
        self.rows.iter().map(|row| row[index]).collect()
    }

    fn assert_constant(&self, expected: &[(&str, f64)]) {
        for &(heading, value) in expected {
            assert_eq!(
                self.column(heading),
                vec![value; self.rows.len()],
                "{heading}"
            );
        }
    }

    /// Asserts that two columns hold the vertices of a drawn CDF.
    fn assert_cdf(&self, [time, share]: [&str; 2], drawn: &[(f64, f64)]) {
        let (times_ms, percents): (Vec<f64>, Vec<f64>) = drawn.iter().copied().unzip();
        assert_close(&self.column(time), &times_ms, 0.0);
        assert_close(&self.column(share), &percents, 0.05);
    }
}

fn plain_number(field: &str) -> f64 {
    if field.is_empty() {
        return f64::NAN;
    }
    assert!(field.chars().all(|c| "0123456789.-".contains(c)), "{field}");
    field.parse().unwrap()
}

/// Compares with values that were read off a chart, whose coordinates are rounded.
fn assert_close(saved: &[f64], drawn: &[f64], slack: f64) {
    assert_eq!(saved.len(), drawn.len(), "{saved:?} and {drawn:?}");
    for (saved, drawn) in saved.iter().zip(drawn) {
        assert!(
            (saved - drawn).abs() <= 0.002 * saved + slack,
            "{saved} and {drawn}"
        );
    }
}

/// Answers a question with at most `runs` runs of each series.
fn answer(form: &Form, query: &str, runs: u64) -> Answer {
    let question = form.question(query).unwrap();
    let mut series = question.series();
    for series in &mut series {
        series.seeds.end = series.seeds.end.min(runs);
    }
    question.answer(&run_all(&series))
}

/// Returns the visible text of the slide, and asserts that the lines at its margin fit.
fn slide_text(chart: &LabChart) -> String {
    let svg = chart.to_svg("light");
    let mut lines = Vec::new();
    for element in svg.split("<text ").skip(1) {
        let (tag, rest) = element.split_once('>').unwrap();
        let (text, _) = rest.split_once('<').unwrap();
        if tag.contains(" x=\"24\"") {
            let (_, size) = tag.split_once("font-size=\"").unwrap();
            let size = size.split('"').next().unwrap().parse().unwrap();
            assert!(text_width(text, size) <= 912.0, "{text}");
        }
        lines.push(text);
    }
    lines.join(" ")
}

fn assert_states(chart: &LabChart, expected: &[&str]) {
    let text = slide_text(chart);
    for part in expected {
        assert!(text.contains(part), "{part} is not in {text}");
    }
}

#[test]
fn the_rows_of_a_distribution_agree_with_its_percentile_columns() {
    let csv = Csv::of(&answer(&failover::form(), "", 200).chart.unwrap());
    let [times_ms, percents] = FAILOVER_AXES.map(|heading| csv.column(heading));
    for (percent, heading) in [(50.0, "p50 (ms)"), (90.0, "p90 (ms)"), (99.0, "p99 (ms)")] {
        let row = percents.iter().position(|row| (row - percent).abs() < 0.01);
        let row = row.expect(heading);
        assert_eq!(
            times_ms[row].to_string(),
            csv.column(heading)[row].to_string()
        );
    }
}

const FAILOVER_AXES: [&str; 2] = ["Failover time (ms)", "Failovers completed (%)"];

#[test]
fn the_failover_files_have_the_inputs_the_curve_and_the_percentiles() {
    let query = "servers=5&round-trip=1500us&disk=0.004s&election-timeout=1s..2s\
                 &heartbeat=100+ms&loss=0.25%25&pre-vote=on";
    let answer = answer(&failover::form(), query, 250);
    let chart = answer.chart.unwrap();

    let csv = Csv::of(&chart);
    csv.assert_constant(&[
        ("Servers", 5.0),
        ("Round-trip time (ms)", 1.5),
        ("Disk write (ms)", 4.0),
        ("Min election timeout (ms)", 1_000.0),
        ("Max election timeout (ms)", 2_000.0),
        ("Heartbeat interval (ms)", 100.0),
        ("Message loss (%)", 0.25),
        ("PreVote (1 = on)", 1.0),
    ]);
    csv.assert_cdf(FAILOVER_AXES, &curves(&chart.draw(SIZE).drawing)[0]);

    let table = &answer.tables[0];
    for (heading, cell) in table.headings.iter().zip(&table.rows[0]) {
        assert_eq!(&number(csv.column(heading)[0]), cell, "{heading}");
    }

    assert_states(&chart, &FAILOVER_AXES);
    assert_states(
        &chart,
        &[
            &answer.headline,
            "Servers: 5",
            "Round-trip time: 1.5 ms",
            "Disk write: 4 ms",
            "Election timeout: 1000–2000 ms",
            "Heartbeat interval: 100 ms",
            "Message loss: 0.25%",
            "PreVote: On",
            "Runs: 250",
            "Other implementations differ.",
        ],
    );
}

#[test]
fn failovers_that_never_complete_end_the_curve_and_leave_the_maximum_empty() {
    let answer = answer(&failover::form(), "loss=75%25", 60);
    assert!(answer.headline.starts_with("A failover completed in"));
    let chart = answer.chart.unwrap();

    let csv = Csv::of(&chart);
    csv.assert_cdf(FAILOVER_AXES, &curves(&chart.draw(SIZE).drawing)[0]);
    assert!(csv.column("Max (ms)")[0].is_nan());
    assert_states(&chart, &[&answer.headline]);
}

#[test]
fn the_figure_16_files_have_each_curve_with_its_timeouts_and_published_values() {
    let answer = answer(&failover::form(), "experiment=figure-16", 20);
    let chart = answer.chart.unwrap();
    let drawn = curves(&chart.draw(SIZE).drawing);
    let mut all = Csv::of(&chart);

    for (curve, row) in drawn.iter().zip(&answer.tables[0].rows) {
        let csv = Csv {
            headings: all.headings.clone(),
            rows: all.rows.drain(..curve.len()).collect(),
        };
        let axes = [
            "Time until a new leader is elected (ms)",
            "Elections completed (%)",
        ];
        csv.assert_cdf(axes, curve);

        let first = |heading: &str| csv.column(heading)[0];
        let (min, max) = (
            first("Min election timeout (ms)"),
            first("Max election timeout (ms)"),
        );
        assert_eq!(format!("{min}–{max} ms"), row[0]);
        csv.assert_constant(&[
            ("Servers", 5.0),
            ("Heartbeat interval (ms)", min / 2.0),
            ("Timer jitter (ms)", if max > min { 0.0 } else { 0.06 }),
        ]);
        assert_states(&chart, &[&row[0]]);

        for (heading, cell) in answer.tables[0].headings.iter().zip(row).skip(1) {
            let mut figures = cell.trim_end_matches(')').split(" (");
            for column in [heading.to_string(), format!("Published {heading}")] {
                let saved = first(&column);
                match figures.next().and_then(|figure| figure.parse().ok()) {
                    Some(shown) => assert_close(&[saved], &[shown], 0.5),
                    None => assert!(saved.is_nan(), "{column}: {saved}"),
                }
            }
        }
    }
    assert_eq!((drawn.len(), all.rows.len()), (10, 0));
    assert_states(
        &chart,
        &["Figure 16", "as published", "Disk write: 2.78 ms"],
    );
}

/// Asserts that the CSV has both lines of a latency chart, and the figures of its table.
fn assert_latencies(answer: &Answer) -> Csv {
    let chart = answer.chart.as_ref().unwrap();
    let csv = Csv::of(chart);

    let drawn = plotted_lines(&chart.draw(SIZE));
    for (heading, line) in ["p99 (ms)", "p50 (ms)"].into_iter().zip(drawn) {
        let mut saved = csv.column(heading);
        saved.retain(|ms| !ms.is_nan());
        assert_close(&saved, &line, 0.05);
    }

    let table = &answer.tables[0];
    for (index, heading) in table.headings.iter().enumerate().skip(1) {
        let saved: Vec<String> = csv.column(heading).into_iter().map(number).collect();
        let shown: Vec<String> = table
            .rows
            .iter()
            .map(|row| match &*row[index] {
                "∞" | "saturated" | "not offered" => "–".to_owned(),
                cell => cell.to_owned(),
            })
            .collect();
        assert_eq!(saved, shown, "{heading}");
    }
    csv
}

#[test]
fn the_label_of_the_users_load_shares_its_row_with_nothing() {
    for query in ["round-trip=40ms&load=300", "round-trip=40ms&load=3000"] {
        let chart = answer(&performance::form(), query, 1).chart.unwrap();
        for size in [SIZE, (340.0, 300.0)] {
            let (labels, others) = rows_of(&chart.draw(size), "your load");
            assert_eq!(labels.len(), 1, "{query}");
            let is_clear = |y: &f64| (y - labels[0]).abs() >= 14.0;
            assert!(
                others.iter().all(is_clear),
                "{query}: {labels:?} in {others:?}"
            );
        }
    }
}

#[test]
fn the_load_files_have_every_rate_and_the_confidence_band() {
    let answer = answer(&performance::form(), "load=300&apply=250us", 12);
    let csv = assert_latencies(&answer);
    csv.assert_constant(&[
        ("Servers", 3.0),
        ("Applying an entry (ms)", 0.25),
        ("Your load (requests/s)", 300.0),
    ]);
    assert_eq!(
        csv.column("Load (requests/s)")[3..7],
        [100.0, 200.0, 300.0, 500.0]
    );

    let [low, median, high] =
        ["p50 CI low (ms)", "p50 (ms)", "p50 CI high (ms)"].map(|heading| csv.column(heading)[0]);
    assert!(low < median && median < high);

    let chart = answer.chart.unwrap();
    assert_states(
        &chart,
        &["Write latency by load", &answer.headline, "The band"],
    );
}

/// Asserts that exactly the `flagged` points have no latency, and are marked everywhere.
fn assert_flagged(query: &str, [label, column, symbol]: [&str; 3], flagged: &[bool]) -> Csv {
    let answer = answer(&performance::form(), query, 3);
    let csv = assert_latencies(&answer);
    let chart = answer.chart.as_ref().unwrap();

    let ones: Vec<f64> = flagged.iter().copied().map(f64::from).collect();
    assert_eq!(csv.column(column), ones, "{query}");
    for (index, &is_flagged) in flagged.iter().enumerate() {
        let row = &answer.tables[0].rows[index];
        assert_eq!(row[2..] == [label, "–"], is_flagged, "{row:?}");
        assert_eq!(csv.column("p50 (ms)")[index].is_nan(), is_flagged);
        for heading in ["p99 (ms)", "p50 CI low (ms)", "p50 CI high (ms)"] {
            assert!(!is_flagged || csv.column(heading)[index].is_nan());
        }
    }

    let count = flagged.iter().filter(|is_flagged| **is_flagged).count();
    for svg in [chart.draw(SIZE).drawing, chart.to_svg("light")] {
        assert_eq!(svg.matches(&format!(">{symbol}<")).count(), count, "{svg}");
    }
    let mut details = answer.details.iter();
    let reason = details.find(|sentence| sentence.contains("has no latency"));
    assert_states(chart, &[&format!("{symbol} {label}"), reason.unwrap()]);
    csv
}

#[test]
fn saturated_points_are_marked_and_have_no_latency() {
    let saturated = ["saturated", "Saturated (1 = yes)", "\u{d7}"];

    // The capacity is 50 entries per second.
    let flagged =
        [10, 20, 30, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000].map(|rate| rate >= 50);
    let csv = assert_flagged("apply=20ms&load=30", saturated, &flagged);
    let throughput = csv.column("Throughput (requests/s)");
    assert!(
        throughput[4..]
            .iter()
            .all(|rate| (45.0..=50.0).contains(rate)),
        "{throughput:?}"
    );

    assert_flagged("vary=apply&load=500", saturated, &[false, false, true]);
    let unordered = "vary=apply&load=500&applies=1ms,4ms,100us";
    assert_flagged(unordered, saturated, &[false, true, false]);
}

#[test]
fn a_load_that_was_not_offered_is_marked_and_has_no_figures() {
    let query = "apply=10us&load=4000&vary=round-trip&round-trips=2ms,150ms";
    let not_offered = ["not offered", "Not offered (1 = yes)", "?"];
    let csv = assert_flagged(query, not_offered, &[false, true]);
    assert!(csv.column("Throughput (requests/s)")[1].is_nan());
}

#[test]
fn a_sweep_has_each_value_as_a_number_and_not_the_unused_one_of_its_field() {
    for (query, heading, label, values) in [
        ("servers&sizes=5,%2B1", "Servers", "Servers:", [5.0, 1.0]),
        (
            "round-trip&round-trips=1.5+ms,0.01s",
            "Round-trip time (ms)",
            "time:",
            [1.5, 10.0],
        ),
        (
            "disk&disks=20ms,500us",
            "Disk write (ms)",
            "Disk write:",
            [20.0, 0.5],
        ),
        (
            "apply&applies=0s,1ms",
            "Applying an entry (ms)",
            "entry:",
            [0.0, 1.0],
        ),
    ] {
        let answer = answer(&performance::form(), &format!("vary={query}"), 3);
        let csv = assert_latencies(&answer);
        assert_eq!(csv.column(heading), values);
        csv.assert_constant(&[("Load (requests/s)", 200.0)]);

        let text = slide_text(&answer.chart.unwrap());
        assert!(text.contains("Load (requests/s): 200"), "{text}");
        for absent in [label, &answer.headline, "The band"] {
            assert!(!text.contains(absent), "{absent} is in {text}");
        }
    }
}

fn run_crdt_lab(parameters: &CrdtParameters) -> CrdtComparison {
    let scenario = parameters.scenario().unwrap();
    let seed = scenario.seed;
    compare(parameters.app, Run::new(Arc::new(scenario), seed))
}

#[test]
fn the_crdt_csv_gives_the_drawn_value_of_every_server_at_any_time() {
    for (app, sides) in APPS
        .into_iter()
        .zip(CrdtParameters::SIDES.into_iter().rev())
    {
        let parameters = CrdtParameters {
            app,
            sides,
            ..CrdtParameters::default()
        };
        let comparison = run_crdt_lab(&parameters);
        let csv = Csv::of(&lab_chart(&parameters, &comparison, Time(0)));
        csv.assert_constant(&[
            ("Network latency (ms)", 10.0),
            ("Partition start (ms)", 2_000.0),
            ("Partition length (ms)", 3_000.0),
        ]);
        assert_eq!(
            csv.headings[3..6],
            ["Time (ms)", "Server", "Side of the partition"]
        );

        for ms in (0..6_000_u32).step_by(250) {
            let shown = view(&comparison, Time(u64::from(ms) * 1_000));
            for (system, drawn) in shown.systems.iter().enumerate() {
                for (side, servers) in (1..).zip(&drawn.sides) {
                    for (id, cell) in servers {
                        let is_earlier =
                            |row: &&Vec<f64>| row[3] <= ms.into() && row[4] as u64 == id.0;
                        let row = csv.rows.iter().rfind(is_earlier).unwrap();
                        let value = cell.text.replace('\u{2212}', "-").replace("\u{a0}€", "");
                        assert_eq!(
                            (row[5], row[6 + system]),
                            (side.into(), plain_number(&value))
                        );
                    }
                }
            }
        }
    }
}

#[test]
fn the_crdt_picture_shows_one_moment_and_says_which() {
    let parameters = CrdtParameters::default();
    let comparison = run_crdt_lab(&parameters);
    let at = |ms: u64| lab_chart(&parameters, &comparison, Time(ms * 1_000));

    assert_states(
        &at(3_000),
        &["Bank account", "1 2 | 3 4 5", "Time: 3", "is partitioned"],
    );
    assert_states(
        &at(6_000),
        &["With Raft", "Time: 6", "overdrawn", "\u{2212}60"],
    );
}

#[test]
fn a_slide_has_the_colors_of_its_theme_as_attributes_and_square_corners() {
    let chart = answer(&failover::form(), "", 20).chart.unwrap();
    for (theme, background) in [("light", "#f5f4f0"), ("dark", "#191b1f")] {
        let svg = chart.to_svg(theme);
        let rectangle =
            format!("<rect class=\"behind\" width=\"960\" height=\"540\" fill=\"{background}\"/>");
        assert!(svg.contains(&rectangle), "{svg}");
        assert!(svg.contains("viewBox=\"0 0 960 540\""));
    }
}
