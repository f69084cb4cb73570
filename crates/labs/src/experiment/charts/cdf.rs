//! Draws an experiment's measurements, such as failover times, as cumulative distribution functions
//! (CDFs). Each set of measurements becomes one curve in the chart.

use raftworks_view::markup::svg::{Anchor, Drawing, Point, polyline};

use super::scale::tick_label;
use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LABEL_FONT, LINE_HEIGHT,
    TICK_FONT, TITLE_POSITION, TOP_MARGIN, ellipsize, text_width,
};
use crate::experiment::labels::metric_labels;
use crate::experiment::metric::Metric;
use crate::experiment::statistics::Sample;

const MAX_POINTS_PER_CURVE: usize = 100;
/// The quantiles at which a curve's label may be placed.
const LABEL_QUANTILES: [f64; 6] = [0.78, 0.3, 0.6, 0.9, 0.44, 0.16];
/// The part of the right margin that a label may use, in CSS pixels.
const LABEL_OVERHANG: f64 = 4.0;
/// The chart width above which there is space for the legend, in CSS pixels.
const LEGEND_MIN_WIDTH: f64 = 560.0;

/// The length of a line in the key, in CSS pixels.
const SWATCH_WIDTH: f64 = 24.0;
/// The number of colors for curves. Further curves repeat them with dashes.
const COLORS: usize = 5;

/// The data of one curve.
pub struct CdfCurve<'a> {
    /// The label, which may be empty.
    pub name: String,
    /// The measured values.
    pub sample: &'a Sample,
    /// Published quantiles to draw as circles, each as a value and a fraction.
    pub published: Vec<(f64, f64)>,
}

impl<'a> CdfCurve<'a> {
    /// Creates a curve without published values.
    pub fn new(name: String, sample: &'a Sample) -> CdfCurve<'a> {
        CdfCurve {
            name,
            sample,
            published: Vec::new(),
        }
    }
}

/// Draws distributions of a metric, on an axis that fits them.
pub fn distribution_chart(metric: Metric, curves: &[CdfCurve<'_>], size: ChartSize) -> Chart {
    let values = curves.iter().flat_map(|curve| curve.sample.values());
    let scale = AxisScale::fitting(values, AxisUnit::of(metric));
    let (name, share) = metric_labels(metric);
    let titles = AxisTitles {
        x: scale.title(name),
        y: share.to_owned(),
    };
    cdf_chart(&titles, "", curves, &scale, size)
}

/// Draws the curves and highlights the first. A single unnamed curve has its percentiles marked.
///
/// Curves with published values lie too close together for labels, so they get colors and a key
/// instead. `legend` names the source of those values.
pub fn cdf_chart(
    titles: &AxisTitles,
    legend: &str,
    curves: &[CdfCurve<'_>],
    scale: &AxisScale,
    size: ChartSize,
) -> Chart {
    let mut plot = CdfPlot::new(scale, size);
    let mut drawing = titles.draw(size);
    let has_published = curves.iter().any(|curve| !curve.published.is_empty());
    if has_published {
        plot.draw_with_key(&mut drawing, curves);
    } else {
        plot.draw_with_labels(&mut drawing, curves);
    }
    if let [only] = curves
        && only.name.is_empty()
    {
        plot.draw_percentiles(&mut drawing, only.sample);
    }
    if has_published && size.0 > LEGEND_MIN_WIDTH {
        let at = Point {
            x: plot.right,
            y: TITLE_POSITION.y,
        };
        drawing.text(
            "axis",
            at,
            LABEL_FONT,
            Anchor::End,
            format!("\u{25cb} {legend}"),
        );
    }
    Chart::new(&titles.name(), drawing, size)
}

/// The plot area of a CDF chart, which converts data to pixel coordinates.
struct CdfPlot<'a> {
    scale: &'a AxisScale,
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl<'a> CdfPlot<'a> {
    /// Lays out the plot area of a chart.
    fn new(scale: &'a AxisScale, (width, height): ChartSize) -> CdfPlot<'a> {
        CdfPlot {
            scale,
            left: 56.0,
            right: width - 28.0,
            top: TOP_MARGIN,
            bottom: height - BOTTOM_MARGIN,
        }
    }

    /// Returns the point for a value and a cumulative fraction.
    fn point(&self, value: f64, fraction: f64) -> Point {
        Point {
            x: self.left + (self.right - self.left) * self.scale.position(value),
            y: self.bottom - (self.bottom - self.top) * fraction,
        }
    }

    fn draw_with_labels(&self, drawing: &mut Drawing, curves: &[CdfCurve<'_>]) {
        self.draw_axes(drawing);
        if let [first] | [first, _] = curves {
            self.draw_area(drawing, first.sample);
        }
        for (index, curve) in curves.iter().enumerate().rev() {
            self.draw_curve(drawing, curve, index == 0);
        }
        self.draw_labels(drawing, curves);
    }

    /// Draws each curve in its own style, and shrinks the plot to fit a key above it.
    fn draw_with_key(&mut self, drawing: &mut Drawing, curves: &[CdfCurve<'_>]) {
        let widths = curves
            .iter()
            .map(|curve| text_width(&curve.name, TICK_FONT));
        let entry_width = SWATCH_WIDTH + 20.0 + widths.fold(0.0, f64::max);
        let columns = (((self.right - TITLE_POSITION.x) / entry_width) as usize).max(1);
        self.top += LINE_HEIGHT * curves.len().div_ceil(columns) as f64;
        self.draw_axes(drawing);
        for (index, curve) in curves.iter().enumerate() {
            let (column, row) = ((index % columns) as f64, (index / columns + 1) as f64);
            let at = TITLE_POSITION.offset(entry_width * column, LINE_HEIGHT * row);
            let dashes = if index < COLORS { "" } else { " is-dashed" };
            drawing.group(
                &format!("series color-{}{dashes}", index % COLORS),
                |drawing| {
                    self.draw_curve(drawing, curve, false);
                    drawing.line("swatch", at, at.offset(SWATCH_WIDTH, 0.0));
                    let at = at.offset(SWATCH_WIDTH + 6.0, 4.5);
                    drawing.text("name", at, TICK_FONT, Anchor::Start, &curve.name);
                },
            );
        }
    }

    fn draw_axes(&self, drawing: &mut Drawing) {
        let ticks = &self.scale.ticks;
        let (Some(&min), Some(&max)) = (ticks.first(), ticks.last()) else {
            return;
        };
        for percent in [0, 25, 50, 75, 100] {
            let fraction = f64::from(percent) / 100.0;
            let start = self.point(min, fraction);
            drawing.line("grid", start, self.point(max, fraction));
            let label = percent.to_string();
            drawing.text(
                "axis",
                start.offset(-10.0, 4.5),
                TICK_FONT,
                Anchor::End,
                label,
            );
        }
        // A narrow chart labels every second tick.
        let spacing = (self.right - self.left) / ticks.len() as f64;
        for &tick in ticks.iter().step_by(if spacing > 48.0 { 1 } else { 2 }) {
            let at = self.point(tick, 0.0).offset(0.0, 20.0);
            drawing.text("axis", at, TICK_FONT, Anchor::Middle, tick_label(tick));
        }
    }

    /// Returns the vertices of a sample's curve, up to the end of the axis.
    fn vertices(&self, sample: &Sample) -> Vec<Point> {
        let values = sample.values();
        let step = values.len().div_ceil(MAX_POINTS_PER_CURVE).max(1);
        let ranked = values.iter().enumerate().step_by(step);
        ranked
            .map(|(rank, &value)| (value, rank as f64 / values.len() as f64))
            .chain(values.last().map(|&last| (last, 1.0)))
            .take_while(|(value, _)| !self.scale.is_beyond(*value))
            .map(|(value, fraction)| self.point(value, fraction))
            .collect()
    }

    /// Shades the area below a sample's curve.
    fn draw_area(&self, drawing: &mut Drawing, sample: &Sample) {
        let mut outline = self.vertices(sample);
        if let Some(&last) = outline.last() {
            outline.extend([last.y, self.bottom].map(|y| Point { x: self.right, y }));
            drawing.path("area", &polyline(outline, true), None);
        }
    }

    /// Marks the median and the 99th percentile, and connects them to the horizontal axis.
    fn draw_percentiles(&self, drawing: &mut Drawing, sample: &Sample) {
        let percentiles = [
            ("p50", 0.5, Some(sample.quantile(0.5))),
            ("p99", 0.99, sample.p99()),
        ];
        for (name, fraction, value) in percentiles {
            let Some(value) = value.filter(|value| value.is_finite()) else {
                continue;
            };
            let at = self.point(value, fraction);
            drawing.line("guide", at, self.point(value, 0.0));
            drawing.circle("dot is-yours", at, 5.5, None);
            let label = format!("{name}: {}", self.scale.unit.format(value));
            let (anchor, dx) = if at.x + 12.0 + text_width(&label, LABEL_FONT) < self.right {
                (Anchor::Start, 12.0)
            } else {
                (Anchor::End, -8.0)
            };
            drawing.text(
                "name is-yours",
                at.offset(dx, 24.0),
                LABEL_FONT,
                anchor,
                label,
            );
        }
    }

    fn draw_curve(&self, drawing: &mut Drawing, curve: &CdfCurve<'_>, is_highlighted: bool) {
        let points = self.vertices(curve.sample);
        let class = if is_highlighted {
            "curve is-yours"
        } else {
            "curve"
        };
        drawing.path(class, &polyline(points, false), None);
        for &(value, fraction) in &curve.published {
            drawing.circle("dot", self.point(value, fraction), 5.0, None);
        }
    }

    /// Places labels greedily. A label never overlaps another, and if possible is not truncated
    /// and crosses no other curve. A curve for which there is no space gets no label.
    fn draw_labels(&self, drawing: &mut Drawing, curves: &[CdfCurve<'_>]) {
        let mut placed: Vec<CurveLabel> = Vec::new();
        let labeled = curves.iter().enumerate();
        let labeled = labeled
            .filter(|(_, curve)| !curve.name.is_empty() && !curve.sample.values().is_empty());
        for (index, curve) in labeled.clone() {
            let quantiles = LABEL_QUANTILES
                .iter()
                .cycle()
                .skip(index % LABEL_QUANTILES.len());
            let mut candidates = quantiles
                .take(LABEL_QUANTILES.len())
                .flat_map(|&quantile| [true, false].map(|right| self.label(curve, quantile, right)))
                .filter(|label| !placed.iter().any(|other| label.overlaps(other)));
            let others = labeled.clone().filter(|(other, _)| *other != index);
            let is_ideal = |label: &CurveLabel| {
                label.text == curve.name
                    && !others.clone().any(|(_, other)| self.crosses(other, label))
            };
            let Some(first) = candidates.next() else {
                continue;
            };
            let label = if is_ideal(&first) {
                first
            } else {
                candidates.find(is_ideal).unwrap_or(first)
            };
            let class = if index == 0 { "name is-yours" } else { "name" };
            drawing.text(class, label.at, LABEL_FONT, label.anchor, &*label.text);
            placed.push(label);
        }
    }

    /// Lays out a label to the right or to the left of a curve.
    fn label(&self, curve: &CdfCurve<'_>, quantile: f64, is_right: bool) -> CurveLabel {
        let on_curve = self.point(curve.sample.quantile(quantile), quantile);
        let (anchor, offset, space) = if is_right {
            (
                Anchor::Start,
                12.0,
                self.right + LABEL_OVERHANG - on_curve.x,
            )
        } else {
            (Anchor::End, -12.0, on_curve.x - self.left)
        };
        let text = ellipsize(&curve.name, LABEL_FONT, space - 12.0);
        let (at, width) = (on_curve.offset(offset, 5.0), text_width(&text, LABEL_FONT));
        let left = if is_right { at.x } else { at.x - width };
        CurveLabel {
            text,
            at,
            anchor,
            quantile,
            left,
            right: left + width,
        }
    }

    fn crosses(&self, curve: &CdfCurve<'_>, label: &CurveLabel) -> bool {
        let half_height = 0.7 * LABEL_FONT / (self.bottom - self.top);
        let x = |fraction: f64| {
            self.point(curve.sample.quantile(fraction.clamp(0.0, 1.0)), 0.0)
                .x
        };
        x(label.quantile - half_height) < label.right
            && label.left < x(label.quantile + half_height)
    }
}

/// A candidate position for the name of a curve.
struct CurveLabel {
    text: String,
    at: Point,
    anchor: Anchor,
    quantile: f64,
    left: f64,
    right: f64,
}

impl CurveLabel {
    fn overlaps(&self, other: &CurveLabel) -> bool {
        let is_beside = self.right < other.left || other.right < self.left;
        (self.at.y - other.at.y).abs() <= LABEL_FONT && !is_beside
    }
}
