//! Draws a rate that spans many orders of magnitude against a setting, with a limit that the rate
//! should stay below. Bands mark ranges of the setting, each at the height of its own rate.

use raftworks_view::markup::svg::{Anchor, Drawing, Point, polyline};

use super::scale::tick_label;
use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LINE_HEIGHT, TICK_FONT,
    TOP_MARGIN, text_width,
};

/// The ticks of the rate axis, with their labels.
const RATE_TICKS: [(f64, &str); 6] = [
    (1e-3, "10⁻³"),
    (1.0, "1"),
    (1e3, "10³"),
    (1e6, "10⁶"),
    (1e9, "10⁹"),
    (1e12, "10¹²"),
];
/// The number of values at which the rate is evaluated.
const SAMPLES: u32 = 120;

/// A labeled range of the setting.
pub struct Band {
    /// The label above the band.
    pub label: String,
    /// The lowest and the highest value.
    pub range: (f64, f64),
    /// The rate of the range as a whole.
    pub rate: f64,
}

/// Draws `rate` for the settings on `scale`, and a labeled line at `limit`. The first band is
/// highlighted.
pub fn threshold_chart(
    titles: &AxisTitles,
    scale: &AxisScale,
    rate: impl Fn(f64) -> Option<f64>,
    (limit, limit_label): (f64, &str),
    bands: &[Band],
    size: ChartSize,
) -> Chart {
    let positions = (0..=SAMPLES).map(|step| f64::from(step) / f64::from(SAMPLES));
    let values = positions.map(|position| scale.value_at(position));
    let points: Vec<(f64, f64)> = values
        .filter_map(|value| Some((value, rate(value)?)))
        .collect();
    let plot = ThresholdPlot::new(scale, &points, size);
    let mut drawing = titles.draw(size);
    plot.draw_axes(&mut drawing);
    let [start, end] = plot.level(limit);
    drawing.line("guide", start, end);
    let curve = points.iter().map(|&(value, rate)| plot.point(value, rate));
    drawing.path("curve is-yours", &polyline(curve, false), None);
    let mut previous_y = None;
    for band in bands {
        previous_y = Some(plot.draw_band(&mut drawing, band, previous_y));
    }
    drawing.text(
        "name",
        start.offset(4.0, 16.0),
        TICK_FONT,
        Anchor::Start,
        limit_label,
    );
    Chart::new(&titles.name(), drawing, size)
}

/// The plot area of a threshold chart.
struct ThresholdPlot<'a> {
    scale: &'a AxisScale,
    rates: AxisScale,
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
}

impl<'a> ThresholdPlot<'a> {
    fn new(scale: &'a AxisScale, points: &[(f64, f64)], (width, height): ChartSize) -> Self {
        let highest = points.iter().map(|point| point.1).fold(1e3, f64::max);
        let below = RATE_TICKS.iter().filter(|tick| tick.0 < highest).count();
        let ticks: Vec<f64> = RATE_TICKS
            .iter()
            .take(below + 1)
            .map(|tick| tick.0)
            .collect();
        ThresholdPlot {
            scale,
            rates: AxisScale::logarithmic(&ticks, AxisUnit::Count),
            left: 60.0,
            right: width - 28.0,
            top: TOP_MARGIN,
            bottom: height - BOTTOM_MARGIN,
        }
    }

    fn point(&self, value: f64, rate: f64) -> Point {
        Point {
            x: self.left + (self.right - self.left) * self.scale.position(value),
            y: self.bottom - (self.bottom - self.top) * self.rates.position(rate),
        }
    }

    /// Returns the ends of the horizontal line at `rate`.
    fn level(&self, rate: f64) -> [Point; 2] {
        [0.0, f64::INFINITY].map(|value| self.point(value, rate))
    }

    fn draw_axes(&self, drawing: &mut Drawing) {
        for (rate, label) in RATE_TICKS.into_iter().take(self.rates.ticks.len()) {
            let [start, end] = self.level(rate);
            drawing.line("grid", start, end);
            drawing.text(
                "axis",
                start.offset(-10.0, 4.5),
                TICK_FONT,
                Anchor::End,
                label,
            );
        }
        for &tick in &self.scale.ticks {
            let at = self.point(tick, 0.0).offset(0.0, 20.0);
            drawing.text("axis", at, TICK_FONT, Anchor::Middle, tick_label(tick));
        }
    }

    /// Draws a band with a label that avoids the previous band's. Returns the label's y coordinate.
    fn draw_band(&self, drawing: &mut Drawing, band: &Band, previous_y: Option<f64>) -> f64 {
        let highlight = previous_y.map_or(" is-yours", |_| "");
        let [start, end] = [band.range.0, band.range.1].map(|value| self.point(value, band.rate));
        let width = (end.x - start.x).max(2.0);
        drawing.rectangle(
            "area",
            start,
            (width, (self.bottom - start.y).max(0.0)),
            0.0,
        );
        let corner = start.offset(0.0, -2.5);
        drawing.rectangle(&format!("column{highlight}"), corner, (width, 5.0), 2.5);
        let y = end.y - 9.0;
        let taken_y = previous_y.filter(|other| (other - y).abs() < LINE_HEIGHT);
        let at = Point {
            x: end.x.max(self.left + text_width(&band.label, TICK_FONT)),
            y: taken_y.map_or(y, |other| other - LINE_HEIGHT),
        };
        drawing.text(
            &format!("name{highlight}"),
            at,
            TICK_FONT,
            Anchor::End,
            &band.label,
        );
        at.y
    }
}
