//! The charts of the performance lab, with the text and the data that are saved with them.

use super::load_test::LoadReport;
use crate::experiment::charts::{AxisUnit, PointFlag, SweepPoint, sweep_chart};
use crate::export::{ChartInput, Column, DataTable, LabChart, SlideText};
use crate::t;

/// The measurement for one value of a swept setting.
pub(super) struct SweepResult {
    /// All inputs, with that value among them.
    pub(super) inputs: Vec<ChartInput>,
    pub(super) point: SweepPoint,
    /// The completed requests per second.
    pub(super) throughput: f64,
}

/// Charts the latency against the load, and marks the user's `rate`.
pub(super) fn load_chart(
    cluster: &[ChartInput],
    rate: u64,
    report: LoadReport,
    result: &str,
) -> LabChart {
    let mut inputs = cluster.to_vec();
    inputs.push(ChartInput::count(t!("column-your-load"), rate));

    let points = report.points();
    let mut data = DataTable::default();
    for (level, point) in report.levels.iter().zip(&points) {
        let load = Column::new(t!("field-load"), level.rate as f64);
        data.row(&inputs, &[load], &statistics(point, level.throughput));
    }

    LabChart {
        text: SlideText {
            title: t!("performance-load-title").to_owned(),
            result: result.to_owned(),
            inputs,
            legend: legend(&points),
        },
        csv: data.finish(),
        draw: Box::new(move |size| report.chart(Some(rate), size)),
    }
}

/// Charts the latency against the setting that is named `label`.
pub(super) fn setting_chart(label: &'static str, results: Vec<SweepResult>) -> LabChart {
    let mut data = DataTable::default();
    let mut points = Vec::new();
    let mut shared_inputs = Vec::new();
    for result in results {
        data.row(
            &result.inputs,
            &[],
            &statistics(&result.point, result.throughput),
        );
        points.push(result.point);
        shared_inputs = result.inputs;
    }
    shared_inputs.retain(|input| input.label != label);

    LabChart {
        text: SlideText {
            title: t!("performance-sweep-title", setting = label),
            // The lab's headline is about the value in the setting's own field, which no point uses.
            result: String::new(),
            inputs: shared_inputs,
            legend: legend(&points),
        },
        csv: data.finish(),
        draw: Box::new(move |size| {
            let quantity = t!("experiment-measures-latency");
            let unit = AxisUnit::Milliseconds;
            sweep_chart(label.to_owned(), quantity, &points, None, unit, size)
        }),
    }
}

fn statistics(point: &SweepPoint, throughput: f64) -> [Column; 7] {
    let has_flag = |flag| f64::from(point.flag == Some(flag));
    let (low_ms, high_ms) = point.interval;
    [
        Column::new(t!("experiment-measures-throughput"), throughput),
        Column::new(t!("heading-p50"), point.value),
        Column::new(t!("heading-p99"), point.p99.unwrap_or(f64::NAN)),
        Column::new(t!("column-p50-low"), low_ms),
        Column::new(t!("column-p50-high"), high_ms),
        Column::new(t!("column-saturated"), has_flag(PointFlag::Saturated)),
        Column::new(t!("column-not-offered"), has_flag(PointFlag::NotOffered)),
    ]
}

/// Explains why the flagged ones among `points` have no latency.
pub(super) fn explain_flags(points: &[SweepPoint]) -> impl Iterator<Item = &'static str> {
    PointFlag::among(points).map(|flag| match flag {
        PointFlag::Saturated => t!("performance-legend-saturated"),
        PointFlag::NotOffered => t!("performance-legend-not-offered"),
    })
}

/// Explains the marks in the chart.
fn legend(points: &[SweepPoint]) -> Vec<&'static str> {
    let mut legend = vec![t!("performance-legend-median")];

    // A single interval spans no area.
    let intervals = points.iter().filter(|point| point.interval.0.is_finite());
    if intervals.count() > 1 {
        legend.push(t!("performance-legend-band"));
    }
    legend.extend(explain_flags(points));
    legend
}
