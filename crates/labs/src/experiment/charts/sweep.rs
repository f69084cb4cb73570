//! Draws a line chart of how a measurement changes as one parameter varies, such as commit latency
//! against cluster size. A band around the line shows the 95% confidence interval.

use raftworks_view::markup::svg::{Anchor, Drawing, Point, polyline};

use super::scale::tick_label;
use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LABEL_FONT, TICK_FONT,
    TOP_MARGIN, ellipsize, text_width,
};
use crate::t;

/// The result for one value of the parameter.
#[derive(Clone, PartialEq, Debug)]
pub struct SweepPoint {
    /// The parameter's value.
    pub label: String,
    /// The measured statistic: a median or a mean.
    pub value: f64,
    /// The 95% confidence interval of `value`.
    pub interval: (f64, f64),
    /// The 99th percentile, for durations.
    pub p99: Option<f64>,
}

/// Draws the points at equal distances, with a second line for the 99th percentile.
pub fn sweep_chart(
    titles: &AxisTitles,
    points: &[SweepPoint],
    unit: AxisUnit,
    size: ChartSize,
) -> Chart {
    let plot = SweepPlot::new(points, unit, size);
    let mut drawing = titles.draw(size);
    plot.draw_axes(&mut drawing);
    for (index, point) in points
        .iter()
        .enumerate()
        .filter(|(_, point)| point.value.is_infinite())
    {
        let at = plot.point(index, point.value).offset(0.0, -6.0);
        drawing.text(
            "name is-yours",
            at,
            LABEL_FONT,
            Anchor::Middle,
            unit.format(point.value),
        );
    }
    let lower = plot.line(|point| point.interval.0).into_iter();
    let upper = plot.line(|point| point.interval.1).into_iter();
    drawing.path("doubt", &polyline(lower.chain(upper.rev()), true), None);
    let lines = [
        (
            "curve",
            "name",
            plot.line(|point| point.p99.unwrap_or(f64::NAN)),
            t!("experiment-p99"),
        ),
        (
            "curve is-yours",
            "name is-yours",
            plot.line(|point| point.value),
            t!("experiment-p50"),
        ),
    ];
    let needs_labels = points.iter().any(|point| point.p99.is_some());
    for (line_class, label_class, line, label) in lines {
        drawing.path(line_class, &polyline(line.iter().copied(), false), None);
        for point in &line {
            drawing.circle("dot", *point, 4.0, None);
        }
        if let Some(first) = line.first().filter(|_| needs_labels) {
            drawing.text(
                label_class,
                first.offset(-8.0, -12.0),
                LABEL_FONT,
                Anchor::Start,
                label,
            );
        }
    }
    Chart::new(&titles.name(), drawing, size)
}

/// The plot area of a sweep chart.
struct SweepPlot<'a> {
    points: &'a [SweepPoint],
    scale: AxisScale,
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl<'a> SweepPlot<'a> {
    fn new(points: &'a [SweepPoint], unit: AxisUnit, (width, height): ChartSize) -> SweepPlot<'a> {
        let values = points.iter().flat_map(|point| {
            let (low, high) = point.interval;
            [point.value, low, high, point.p99.unwrap_or(point.value)]
        });
        SweepPlot {
            points,
            scale: AxisScale::from_zero(&values.collect::<Vec<f64>>(), unit),
            left: 64.0,
            right: width - 36.0,
            top: TOP_MARGIN,
            bottom: height - BOTTOM_MARGIN,
        }
    }

    fn column_width(&self) -> f64 {
        (self.right - self.left) / self.points.len().max(1) as f64
    }

    fn point(&self, index: usize, value: f64) -> Point {
        Point {
            x: self.left + self.column_width() * (index as f64 + 0.5),
            y: self.bottom - (self.bottom - self.top) * self.scale.position(value),
        }
    }

    /// Returns the vertices of a line, skipping values that are not finite.
    fn line(&self, value_of: fn(&SweepPoint) -> f64) -> Vec<Point> {
        let values = self.points.iter().map(value_of).enumerate();
        let finite = values.filter(|(_, value)| value.is_finite());
        finite
            .map(|(index, value)| self.point(index, value))
            .collect()
    }

    fn draw_axes(&self, drawing: &mut Drawing) {
        for &tick in &self.scale.ticks {
            let y = self.point(0, tick).y;
            let [start, end] = [self.left, self.right].map(|x| Point { x, y });
            drawing.line("grid", start, end);
            let label = tick_label(tick);
            drawing.text(
                "axis",
                start.offset(-10.0, 4.5),
                TICK_FONT,
                Anchor::End,
                label,
            );
        }
        // Labels are skipped so that they do not overlap.
        let widths = self
            .points
            .iter()
            .map(|point| text_width(&point.label, TICK_FONT));
        let max_width = widths.fold(0.0, f64::max).min(140.0);
        let step = (max_width / self.column_width()).ceil().max(1.0) as usize;
        for (index, point) in self.points.iter().enumerate().step_by(step) {
            let at = Point {
                x: self.point(index, 0.0).x,
                y: self.bottom + 20.0,
            };
            let label = ellipsize(&point.label, TICK_FONT, self.column_width() * step as f64);
            drawing.text("axis", at, TICK_FONT, Anchor::Middle, label);
        }
    }
}
