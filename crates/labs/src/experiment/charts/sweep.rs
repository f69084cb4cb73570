//! Draws a line chart of how a measurement changes as one parameter varies, such as commit latency
//! against cluster size. A band around the line shows the 95% confidence interval.
//!
//! Lines and bands have a gap at a point without a value, and a [`PointFlag`] above the plot says why.

use raftworks_view::markup::svg::{Anchor, Drawing, Point, polyline};

use super::scale::tick_label;
use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LABEL_FONT, LINE_HEIGHT,
    TICK_FONT, TICK_LABEL_OFFSET, TOP_MARGIN, draw_grid_line, ellipsize, text_width,
};
use crate::experiment::metric::Metric;
use crate::experiment::statistics::Sample;
use crate::t;

/// The width beyond which a label on the horizontal axis is truncated, in CSS pixels.
const MAX_LABEL_WIDTH: f64 = 140.0;
/// The space for the tick labels of the vertical axis, in CSS pixels.
const LEFT_MARGIN: f64 = 64.0;
/// The space for the labels at the ends of the lines, in CSS pixels.
const RIGHT_MARGIN: f64 = 36.0;
/// The space between a mark and its label, in CSS pixels.
const MARK_GAP: f64 = 6.0;

/// The result for one value of the parameter.
#[derive(Clone, PartialEq, Debug)]
pub struct SweepPoint {
    /// The parameter's value.
    pub label: String,
    /// The position on the horizontal axis, in any unit. Points must be in ascending order.
    pub x: f64,
    /// The measured statistic: a median or a mean.
    pub value: f64,
    /// The 95% confidence interval of `value`.
    pub interval: (f64, f64),
    /// The 99th percentile, for durations of which there are enough.
    pub p99: Option<f64>,
    /// The reason why statistics of this point are withheld, if they are.
    pub flag: Option<PointFlag>,
}

/// A reason to withhold statistics of a point.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PointFlag {
    /// Requests arrive faster than they complete.
    Saturated,
    /// The clients skipped requests.
    NotOffered,
}

impl PointFlag {
    /// Returns the flags that occur among `points`, each once.
    pub(crate) fn among(points: &[SweepPoint]) -> impl Iterator<Item = PointFlag> {
        [PointFlag::Saturated, PointFlag::NotOffered]
            .into_iter()
            .filter(|&flag| points.iter().any(|point| point.flag == Some(flag)))
    }

    /// Returns the name in a chart's key and in a table.
    pub(crate) fn label(self) -> &'static str {
        match self {
            PointFlag::Saturated => t!("experiment-saturated"),
            PointFlag::NotOffered => t!("experiment-not-offered"),
        }
    }

    fn symbol(self) -> &'static str {
        match self {
            PointFlag::Saturated => "\u{d7}",
            PointFlag::NotOffered => "?",
        }
    }
}

impl SweepPoint {
    /// Summarizes the values of a metric.
    pub fn new(label: String, x: f64, metric: Metric, sample: &Sample) -> SweepPoint {
        SweepPoint {
            label,
            x,
            value: sample.get(metric.statistic()),
            interval: sample.confidence_interval(metric.statistic()),
            p99: if metric.is_duration() {
                sample.p99()
            } else {
                None
            },
            flag: None,
        }
    }
}

/// Draws `quantity` for each point, with a second line for the 99th percentile.
///
/// `mark` is a position on the horizontal axis and its label. It is drawn if it lies among the points.
pub fn sweep_chart(
    x_title: String,
    quantity: &str,
    points: &[SweepPoint],
    mark: Option<(f64, String)>,
    unit: AxisUnit,
    size: ChartSize,
) -> Chart {
    let mark = mark.filter(|&(position, _)| is_among(points, position));
    let mut plot = SweepPlot::new(points, unit, size);
    if mark.is_some() {
        plot.bottom -= LINE_HEIGHT;
    }
    let titles = AxisTitles {
        x: x_title,
        y: plot.scale.title(quantity),
    };

    let mut drawing = titles.draw(size);
    plot.draw_axes(&mut drawing);
    plot.draw_infinite_values(&mut drawing);
    plot.draw_flags(&mut drawing);
    plot.draw_confidence_band(&mut drawing);
    plot.draw_lines(&mut drawing);
    if let Some((position, label)) = mark {
        plot.draw_mark(&mut drawing, position, &label);
    }
    Chart::new(&titles.name(), drawing, size)
}

fn is_among(points: &[SweepPoint], position: f64) -> bool {
    let (Some(first), Some(last)) = (points.first(), points.last()) else {
        return false;
    };
    (first.x..=last.x).contains(&position)
}

struct SweepLine {
    /// The vertices between one gap and the next.
    segments: Vec<Vec<Point>>,
    class: &'static str,
    label: &'static str,
    label_class: &'static str,
    /// The vertical offset of the label from the last vertex, in CSS pixels.
    label_dy: f64,
}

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
        let values: Vec<f64> = points
            .iter()
            .flat_map(|point| {
                let (low, high) = point.interval;
                [point.value, low, high, point.p99.unwrap_or(point.value)]
            })
            .collect();

        // On a linear scale, a few large values would flatten the others against the axis.
        let mut scale = AxisScale::fitting(&values, unit);
        if !scale.is_logarithmic {
            scale = AxisScale::from_zero(&values, unit);
        }

        if values.iter().all(|value| value.is_nan()) {
            scale.ticks.clear();
        }

        let has_key = PointFlag::among(points).next().is_some();
        SweepPlot {
            points,
            scale,
            left: LEFT_MARGIN,
            right: width - RIGHT_MARGIN,
            top: TOP_MARGIN + if has_key { LINE_HEIGHT } else { 0.0 },
            bottom: height - BOTTOM_MARGIN,
        }
    }

    /// Returns the x coordinate of a point. Evenly spaced points are centered in equal columns.
    fn x(&self, index: usize) -> f64 {
        self.x_at(self.points[index].x)
    }

    fn x_at(&self, position: f64) -> f64 {
        let (Some(first), Some(last)) = (self.points.first(), self.points.last()) else {
            return self.left;
        };

        let range = last.x - first.x;
        let fraction = if range > 0.0 {
            (position - first.x) / range
        } else {
            0.5
        };

        let padding = (self.right - self.left) / self.points.len() as f64 / 2.0;
        self.left + padding + (self.right - self.left - 2.0 * padding) * fraction
    }

    fn y(&self, value: f64) -> f64 {
        self.bottom - (self.bottom - self.top) * self.scale.position(value)
    }

    fn point(&self, index: usize, value: f64) -> Point {
        Point {
            x: self.x(index),
            y: self.y(value),
        }
    }

    /// Returns the segments of a line. It skips infinite values, and has a gap at a flagged point
    /// without a value.
    fn line(&self, value_of: fn(&SweepPoint) -> f64) -> Vec<Vec<Point>> {
        let mut segments = Vec::new();
        let mut segment = Vec::new();
        for (index, point) in self.points.iter().enumerate() {
            let value = value_of(point);
            if value.is_finite() {
                segment.push(self.point(index, value));
            } else if point.flag.is_some() {
                segments.push(std::mem::take(&mut segment));
            }
        }
        segments.push(segment);
        segments
    }

    fn draw_axes(&self, drawing: &mut Drawing) {
        for &tick in &self.scale.ticks {
            let y = self.y(tick);
            let [start, end] = [self.left, self.right].map(|x| Point { x, y });
            draw_grid_line(drawing, start, end, tick_label(tick));
        }

        // A label that would touch the previous one is skipped.
        let mut free_from = f64::NEG_INFINITY;
        for (index, point) in self.points.iter().enumerate() {
            let label = ellipsize(&point.label, TICK_FONT, MAX_LABEL_WIDTH);
            let half_width = text_width(&label, TICK_FONT) / 2.0;
            let at = Point {
                x: self.x(index),
                y: self.bottom + TICK_LABEL_OFFSET,
            };
            if at.x - half_width >= free_from {
                free_from = at.x + half_width + TICK_FONT / 2.0;
                drawing.text("axis", at, TICK_FONT, Anchor::Middle, label);
            }
        }
    }

    /// Marks each infinite `SweepPoint::value` at the top of the plot, because its line skips it.
    fn draw_infinite_values(&self, drawing: &mut Drawing) {
        for (index, point) in self.points.iter().enumerate() {
            if point.value.is_infinite() {
                let at = self.point(index, point.value).offset(0.0, -6.0);
                let label = self.scale.unit.format(point.value);
                drawing.text("name is-yours", at, LABEL_FONT, Anchor::Middle, label);
            }
        }
    }

    /// Draws the symbol of each flag above its point, and a key above those.
    fn draw_flags(&self, drawing: &mut Drawing) {
        let y = self.top - MARK_GAP;
        for (index, point) in self.points.iter().enumerate() {
            // An infinite value has a mark in the same place.
            if let Some(flag) = point.flag
                && !point.value.is_infinite()
            {
                let x = self.x(index);
                let at = Point { x, y };
                drawing.text(
                    "name is-yours",
                    at,
                    LABEL_FONT,
                    Anchor::Middle,
                    flag.symbol(),
                );
            }
        }

        let mut at = Point {
            x: self.right,
            y: y - LINE_HEIGHT + 2.0,
        };
        for flag in PointFlag::among(self.points) {
            let entry = format!("{} {}", flag.symbol(), flag.label());
            drawing.text("name", at, TICK_FONT, Anchor::End, &entry);
            at.x -= text_width(&entry, TICK_FONT) + 2.0 * MARK_GAP;
        }
    }

    /// Draws a vertical line. Its label has a row of its own below the ticks, because the curves
    /// can pass through any part of the plot.
    fn draw_mark(&self, drawing: &mut Drawing, position: f64, label: &str) {
        let x = self.x_at(position);
        let [top, bottom] = [self.top, self.bottom].map(|y| Point { x, y });
        drawing.line("guide", top, bottom);

        let half_width = text_width(label, LABEL_FONT) / 2.0;
        let at = Point {
            x: x.min(self.right + RIGHT_MARGIN - MARK_GAP - half_width),
            y: self.bottom + TICK_LABEL_OFFSET + LINE_HEIGHT,
        };
        drawing.text("name is-yours", at, LABEL_FONT, Anchor::Middle, label);
    }

    fn draw_confidence_band(&self, drawing: &mut Drawing) {
        let lower = self.line(|point| point.interval.0);
        let upper = self.line(|point| point.interval.1);
        for (lower, upper) in lower.into_iter().zip(upper) {
            let band: Vec<Point> = lower.into_iter().chain(upper.into_iter().rev()).collect();

            // Too few runs have no confidence interval, and an empty closed path is invalid.
            if !band.is_empty() {
                drawing.path("doubt", &polyline(band, true), None);
            }
        }
    }

    fn draw_lines(&self, drawing: &mut Drawing) {
        // The lines may coincide, so one is labeled slightly above its end and the other below.
        let p99 = SweepLine {
            segments: self.line(|point| point.p99.unwrap_or(f64::NAN)),
            class: "curve",
            label: t!("experiment-p99"),
            label_class: "name",
            label_dy: -4.0,
        };
        let typical = SweepLine {
            segments: self.line(|point| point.value),
            class: "curve is-yours",
            label: t!("experiment-p50"),
            label_class: "name is-yours",
            label_dy: 12.0,
        };
        let needs_labels = self.points.iter().any(|point| point.p99.is_some());

        for line in [p99, typical] {
            let segments = line.segments.iter();
            let path: String = segments
                .map(|segment| polyline(segment.iter().copied(), false))
                .collect();
            let vertices = line.segments.concat();
            drawing.path(line.class, &path, None);
            for &vertex in &vertices {
                drawing.circle("dot", vertex, 4.0, None);
            }

            if needs_labels && let Some(last) = vertices.last() {
                let at = last.offset(9.0, line.label_dy);
                drawing.text(line.label_class, at, LABEL_FONT, Anchor::Start, line.label);
            }
        }
    }
}
