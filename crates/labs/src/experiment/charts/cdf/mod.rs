//! Draws an experiment's measurements, such as failover times, as cumulative distribution functions
//! (CDFs). Each set of measurements becomes one curve in the chart.

mod labels;

use raftworks_view::markup::svg::{Anchor, Drawing, Point, polyline};

use super::scale::tick_label;
use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LABEL_FONT, LINE_HEIGHT,
    TICK_FONT, TICK_LABEL_OFFSET, TITLE_POSITION, TOP_MARGIN, draw_grid_line, text_width,
};
use crate::experiment::labels::metric_labels;
use crate::experiment::metric::Metric;
use crate::experiment::statistics::{Sample, Statistic};
use crate::t;

const MAX_POINTS_PER_CURVE: usize = 100;
/// The number of colors for curves. Further curves repeat them with dashes.
const COLORS: usize = 5;

// The lengths below are in CSS pixels.

const LEFT_MARGIN: f64 = 56.0;
const RIGHT_MARGIN: f64 = 28.0;
/// The horizontal distance between a curve and its label.
const LABEL_GAP: f64 = 12.0;
/// The space per tick above which every tick has a label.
const MIN_TICK_SPACING: f64 = 48.0;
/// The chart width above which there is space for the legend.
const LEGEND_MIN_WIDTH: f64 = 560.0;

/// The length of a line in the key.
const SWATCH_WIDTH: f64 = 24.0;
/// The offset from the end of that line to the start of the name's baseline.
const KEY_NAME_OFFSET: Point = Point { x: 6.0, y: 4.5 };
/// The width of an entry of the key, apart from its line and its name.
const KEY_ENTRY_PADDING: f64 = 20.0;

const PUBLISHED_DOT_RADIUS: f64 = 5.0;
const PERCENTILE_DOT_RADIUS: f64 = 5.5;
/// The distance from a percentile's dot down to the baseline of its label.
const PERCENTILE_LABEL_DROP: f64 = 24.0;
/// Replaces [`LABEL_GAP`] if a percentile's label is to the left of its dot.
const PERCENTILE_LEFT_GAP: f64 = 8.0;

/// The data of one curve.
pub struct CdfCurve<'a> {
    /// The label. If the only curve of a chart has an empty one, its percentiles are marked
    /// instead.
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

    fn needs_label(&self) -> bool {
        !self.name.is_empty() && !self.sample.values().is_empty()
    }
}

/// Draws distributions of a metric, on an axis that fits them.
pub fn distribution_chart(metric: Metric, curves: &[CdfCurve<'_>], size: ChartSize) -> Chart {
    let values = curves.iter().flat_map(|curve| curve.sample.values());
    let scale = AxisScale::fitting(values, AxisUnit::of(metric));
    let (name, share) = metric_labels(metric);
    let mut titles = AxisTitles {
        x: scale.title(name),
        y: share.to_owned(),
    };
    if curves
        .iter()
        .any(|curve| curve.sample.withholds(Statistic::Mean))
    {
        titles.x = t!("experiment-withheld-axis", title = titles.x);
    }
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
        let key = KeyLayout::new(curves, plot.right);
        plot.top += LINE_HEIGHT * key.rows as f64;
        plot.draw_with_key(&mut drawing, curves, &key);
    } else {
        plot.draw_with_labels(&mut drawing, curves);
    }

    if let [only] = curves
        && only.name.is_empty()
    {
        plot.draw_percentiles(&mut drawing, only.sample);
    }

    let (width, _) = size;
    if has_published && width > LEGEND_MIN_WIDTH {
        let at = Point {
            x: plot.right,
            y: TITLE_POSITION.y,
        };
        let text = format!("\u{25cb} {legend}");
        drawing.text("axis", at, LABEL_FONT, Anchor::End, text);
    }

    Chart::new(&titles.name(), drawing, size)
}

/// Returns the points through which a sample's curve is drawn, each as a value and a cumulative
/// fraction. Each value is the [quantile](Sample::quantile) of its fraction.
pub(crate) fn cdf_points(sample: &Sample) -> impl Iterator<Item = (f64, f64)> {
    let values = sample.values();
    let step = values.len().div_ceil(MAX_POINTS_PER_CURVE).max(1);
    (0..values.len())
        .step_by(step)
        .map(|count| {
            (
                values[count.saturating_sub(1)],
                count as f64 / values.len() as f64,
            )
        })
        .chain(values.last().map(|&last| (last, 1.0)))
        .take_while(|(value, _)| value.is_finite())
        .take_while(|&(_, fraction)| !sample.withholds(Statistic::Quantile(fraction)))
}

/// The grid above the plot that shows the color and the name of each curve.
struct KeyLayout {
    entry_width: f64,
    columns: usize,
    rows: usize,
}

impl KeyLayout {
    fn new(curves: &[CdfCurve<'_>], right: f64) -> KeyLayout {
        let name_width = curves
            .iter()
            .map(|curve| text_width(&curve.name, TICK_FONT))
            .fold(0.0, f64::max);
        let entry_width = SWATCH_WIDTH + KEY_ENTRY_PADDING + name_width;
        let columns = (((right - TITLE_POSITION.x) / entry_width) as usize).max(1);

        KeyLayout {
            entry_width,
            columns,
            rows: curves.len().div_ceil(columns),
        }
    }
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
    fn new(scale: &'a AxisScale, (width, height): ChartSize) -> CdfPlot<'a> {
        CdfPlot {
            scale,
            left: LEFT_MARGIN,
            right: width - RIGHT_MARGIN,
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

        // The highlighted curve is drawn last, so that it lies on top.
        for (index, curve) in curves.iter().enumerate().rev() {
            let class = if index == 0 {
                "curve is-yours"
            } else {
                "curve"
            };
            self.draw_curve(drawing, curve, class);
        }
        self.draw_labels(drawing, curves);
    }

    fn draw_with_key(&self, drawing: &mut Drawing, curves: &[CdfCurve<'_>], key: &KeyLayout) {
        self.draw_axes(drawing);

        for (index, curve) in curves.iter().enumerate() {
            let column = (index % key.columns) as f64;
            let row = (index / key.columns + 1) as f64;
            let swatch_at = TITLE_POSITION.offset(key.entry_width * column, LINE_HEIGHT * row);
            let name_at = swatch_at.offset(SWATCH_WIDTH + KEY_NAME_OFFSET.x, KEY_NAME_OFFSET.y);

            let dashes = if index < COLORS { "" } else { " is-dashed" };
            let class = format!("series color-{}{dashes}", index % COLORS);
            drawing.group(&class, |drawing| {
                self.draw_curve(drawing, curve, "curve");
                drawing.line("swatch", swatch_at, swatch_at.offset(SWATCH_WIDTH, 0.0));
                drawing.text("name", name_at, TICK_FONT, Anchor::Start, &curve.name);
            });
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
            let end = self.point(max, fraction);
            draw_grid_line(drawing, start, end, percent.to_string());
        }

        // A narrow chart labels every second tick.
        let spacing = (self.right - self.left) / ticks.len() as f64;
        let step = if spacing > MIN_TICK_SPACING { 1 } else { 2 };
        for &tick in ticks.iter().step_by(step) {
            let at = self.point(tick, 0.0).offset(0.0, TICK_LABEL_OFFSET);
            drawing.text("axis", at, TICK_FONT, Anchor::Middle, tick_label(tick));
        }
    }

    /// Returns the vertices of a sample's curve, up to the end of the axis.
    fn vertices(&self, sample: &Sample) -> Vec<Point> {
        cdf_points(sample)
            .take_while(|(value, _)| !self.scale.is_beyond(*value))
            .map(|(value, fraction)| self.point(value, fraction))
            .collect()
    }

    fn draw_area(&self, drawing: &mut Drawing, sample: &Sample) {
        let mut outline = self.vertices(sample);
        if let Some(&last) = outline.last() {
            // A curve that ends early stays level, unless the rest of it is withheld.
            let is_withheld = sample.withholds(Statistic::Quantile(1.0));
            let x = if is_withheld { last.x } else { self.right };
            outline.extend([last.y, self.bottom].map(|y| Point { x, y }));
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
            drawing.circle("dot is-yours", at, PERCENTILE_DOT_RADIUS, None);

            let label = format!("{name}: {}", self.scale.unit.format(value));
            let fits_right = at.x + LABEL_GAP + text_width(&label, LABEL_FONT) < self.right;
            let (anchor, dx) = if fits_right {
                (Anchor::Start, LABEL_GAP)
            } else {
                (Anchor::End, -PERCENTILE_LEFT_GAP)
            };
            let label_at = at.offset(dx, PERCENTILE_LABEL_DROP);
            drawing.text("name is-yours", label_at, LABEL_FONT, anchor, label);
        }
    }

    fn draw_curve(&self, drawing: &mut Drawing, curve: &CdfCurve<'_>, class: &str) {
        let points = self.vertices(curve.sample);
        drawing.path(class, &polyline(points, false), None);
        for &(value, fraction) in &curve.published {
            drawing.circle(
                "dot",
                self.point(value, fraction),
                PUBLISHED_DOT_RADIUS,
                None,
            );
        }
    }
}
