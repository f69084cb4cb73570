//! Draws a rate that spans many orders of magnitude against a setting, with a limit that the rate
//! should stay below. Bands mark ranges of the setting, each at the height of its own rate.

use raftworks_view::markup::svg::{Anchor, Drawing, Point, polyline};

use super::scale::tick_label;
use super::{
    AxisScale, AxisTitles, AxisUnit, BOTTOM_MARGIN, Chart, ChartSize, LINE_HEIGHT, TICK_FONT,
    TITLE_POSITION, TOP_MARGIN, text_width,
};

/// The powers of ten that the rate axis can show, with their labels.
const RATE_TICKS: [(f64, &str); 15] = [
    (0.01, "0.01"),
    (0.1, "0.1"),
    (1.0, "1"),
    (10.0, "10"),
    (100.0, "100"),
    (1e3, "10³"),
    (1e4, "10⁴"),
    (1e5, "10⁵"),
    (1e6, "10⁶"),
    (1e7, "10⁷"),
    (1e8, "10⁸"),
    (1e9, "10⁹"),
    (1e10, "10¹⁰"),
    (1e11, "10¹¹"),
    (1e12, "10¹²"),
];
/// The length of a bar in the key, in CSS pixels.
const SWATCH_WIDTH: f64 = 16.0;
/// The thickness of a band's bar, in CSS pixels.
const BAR_HEIGHT: f64 = 5.0;
/// The number of values at which the rate is evaluated.
const SAMPLES: u32 = 120;

/// A labeled range of the setting.
pub struct Band {
    /// The label in the key.
    pub label: String,
    /// The lowest and the highest value.
    pub range: (f64, f64),
    /// The rate of the range as a whole.
    pub rate: f64,
}

/// Draws `rate` for the settings on `scale`, and a labeled line at `limit`. The first band is
/// highlighted. The rate axis covers only the bands, so the curve may leave the plot.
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
    let mut drawing = titles.draw(size);
    let key_height = draw_key(&mut drawing, bands, size.0);
    let plot = ThresholdPlot::new(scale, bands, key_height, size);
    plot.draw_axes(&mut drawing);
    let [start, end] = plot.level(limit);
    drawing.line("guide", start, end);
    let curve = plot.visible_part(&points).iter();
    let curve = curve.map(|&(value, rate)| plot.point(value, rate));
    drawing.path("curve is-yours", &polyline(curve, false), None);
    for (index, band) in bands.iter().enumerate() {
        plot.draw_band(&mut drawing, band, index);
    }
    // The falling curve leaves two corners free. The label takes the wider one.
    let crosses_early = rate(scale.value_at(0.5)).is_some_and(|rate| rate <= limit);
    let (at, anchor) = if crosses_early {
        (end.offset(-4.0, -6.0), Anchor::End)
    } else {
        (start.offset(4.0, 15.0), Anchor::Start)
    };
    drawing.text("name", at, TICK_FONT, anchor, limit_label);
    Chart::new(&titles.name(), drawing, size)
}

/// Lists the bands below the title, where no label can hit the curve. Returns the height used.
fn draw_key(drawing: &mut Drawing, bands: &[Band], width: f64) -> f64 {
    let mut at = TITLE_POSITION.offset(0.0, LINE_HEIGHT);
    for (index, band) in bands.iter().enumerate() {
        // The first entry is bold.
        let weight = if index == 0 { 1.18 } else { 1.0 };
        let entry_width = SWATCH_WIDTH + 6.0 + weight * text_width(&band.label, TICK_FONT);
        if index > 0 && at.x + entry_width > width {
            at = Point {
                x: TITLE_POSITION.x,
                y: at.y + LINE_HEIGHT,
            };
        }
        draw_bar(drawing, at.offset(0.0, -4.5), SWATCH_WIDTH, index);
        let class = if index == 0 { "name is-yours" } else { "name" };
        drawing.text(
            class,
            at.offset(SWATCH_WIDTH + 6.0, 0.0),
            TICK_FONT,
            Anchor::Start,
            &band.label,
        );
        at.x += entry_width + 20.0;
    }
    at.y - TITLE_POSITION.y
}

/// Draws the bar of the band with this index, from the middle of its left end.
fn draw_bar(drawing: &mut Drawing, start: Point, width: f64, index: usize) {
    let class = if index == 0 {
        "column is-yours"
    } else {
        "column"
    };
    let corner = start.offset(0.0, -BAR_HEIGHT / 2.0);
    drawing.rectangle(class, corner, (width, BAR_HEIGHT), BAR_HEIGHT / 2.0);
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
    fn new(
        scale: &'a AxisScale,
        bands: &[Band],
        key_height: f64,
        (width, height): ChartSize,
    ) -> Self {
        let highest = bands.iter().map(|band| band.rate).fold(100.0, f64::max);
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
            top: TOP_MARGIN + key_height,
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

    /// Returns the points of a falling curve from where it enters the plot to where it leaves.
    fn visible_part<'p>(&self, points: &'p [(f64, f64)]) -> &'p [(f64, f64)] {
        let last_above = points
            .iter()
            .rposition(|point| self.rates.is_beyond(point.1));
        let points = &points[last_above.unwrap_or(0)..];
        let first_below = points.iter().position(|point| point.1 < RATE_TICKS[0].0);
        first_below.map_or(points, |index| &points[..=index])
    }

    fn draw_axes(&self, drawing: &mut Drawing) {
        // A low chart labels only some powers of ten.
        let count = self.rates.ticks.len();
        let spacing = (self.bottom - self.top) / (count - 1) as f64;
        let step = (LINE_HEIGHT / spacing).ceil().max(1.0) as usize;
        for (rate, label) in RATE_TICKS.into_iter().take(count).step_by(step) {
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

    fn draw_band(&self, drawing: &mut Drawing, band: &Band, index: usize) {
        let [start, end] = [band.range.0, band.range.1].map(|value| self.point(value, band.rate));
        let width = (end.x - start.x).max(2.0);
        let height = (self.bottom - start.y).max(0.0);
        drawing.rectangle("area", start, (width, height), 0.0);
        draw_bar(drawing, start, width, index);
    }
}
