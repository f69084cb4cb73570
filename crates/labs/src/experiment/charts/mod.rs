//! SVG charts of measurements. The same markup is shown in the playground and saved to files.

mod cdf;
mod scale;
mod sweep;

pub(crate) use cdf::cdf_points;
pub use cdf::{CdfCurve, cdf_chart, distribution_chart};
use raftworks_view::cluster::export_style;
use raftworks_view::markup::escape;
use raftworks_view::markup::svg::{Anchor, Drawing, Point};
pub use scale::{AxisScale, AxisUnit};
pub use sweep::{PointFlag, SweepPoint, sweep_chart};

use crate::t;

/// The font size of tick labels, axis titles and the key, in CSS pixels.
const TICK_FONT: f64 = 13.0;
/// The font size of all other text, in CSS pixels.
const LABEL_FONT: f64 = 14.0;
/// The distance between two lines of labels, in CSS pixels.
const LINE_HEIGHT: f64 = 18.0;
/// The average width of a character, relative to the font size.
const CHAR_WIDTH: f64 = 0.54;
const TITLE_POSITION: Point = Point { x: 24.0, y: 22.0 };
/// The space above a plot, in CSS pixels.
const TOP_MARGIN: f64 = 44.0;
/// The space below a plot, for the ticks and the axis title, in CSS pixels.
const BOTTOM_MARGIN: f64 = 56.0;
/// The distance from the bottom of a plot to the baseline of its tick labels, in CSS pixels.
const TICK_LABEL_OFFSET: f64 = 20.0;

/// The width and height of a chart, in CSS pixels.
pub type ChartSize = (f64, f64);

/// The titles of a chart's axes, each with its quantity and unit.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AxisTitles {
    /// The title of the horizontal axis.
    pub x: String,
    /// The title of the vertical axis.
    pub y: String,
}

impl AxisTitles {
    /// Starts a drawing with the vertical axis's title above the plot and the other one below it.
    fn draw(&self, (width, height): ChartSize) -> Drawing {
        let fit = |title| ellipsize(title, TICK_FONT, width - 16.0);
        let below = Point {
            x: width / 2.0,
            y: height - 12.0,
        };

        let mut drawing = Drawing::default();
        drawing.text(
            "title",
            TITLE_POSITION,
            TICK_FONT,
            Anchor::Start,
            fit(&self.y),
        );
        drawing.text("title", below, TICK_FONT, Anchor::Middle, fit(&self.x));
        drawing
    }

    /// Returns the accessible name of the chart.
    fn name(&self) -> String {
        t!("experiment-by", y = self.y, x = self.x)
    }
}

/// A rendered chart.
#[derive(Clone, PartialEq, Debug)]
pub struct Chart {
    /// The accessible name.
    pub name: String,
    /// The content of the `<svg>` element.
    pub drawing: String,
    size: ChartSize,
}

impl Chart {
    pub(crate) fn new(name: &str, drawing: Drawing, size: ChartSize) -> Chart {
        Chart {
            name: name.to_owned(),
            drawing: drawing.into_markup(),
            size,
        }
    }

    /// Returns a standalone SVG document with styles for the light and dark color schemes.
    pub fn to_svg(&self, description: &str) -> String {
        let (width, height) = self.size;
        let svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
             width=\"{width}\" height=\"{height}\" class=\"chart\" role=\"img\">\
             <title>{}</title><desc>{}</desc>\
             <rect class=\"behind\" width=\"{width}\" height=\"{height}\" rx=\"20\"/>{}</svg>\n",
            escape::xml(&self.name),
            escape::xml(description),
            self.drawing
        );
        export_style::apply(&svg, &export_style::chart_css(), "")
    }
}

fn draw_grid_line(drawing: &mut Drawing, start: Point, end: Point, label: String) {
    drawing.line("grid", start, end);
    let at = start.offset(-10.0, 4.5);
    drawing.text("axis", at, TICK_FONT, Anchor::End, label);
}

pub(crate) fn text_width(text: &str, font_size: f64) -> f64 {
    text.chars().count() as f64 * font_size * CHAR_WIDTH
}

/// Truncates a text with an ellipsis so that it fits into `width`.
fn ellipsize(text: &str, font_size: f64, width: f64) -> String {
    // The tolerance keeps a text whole if `width` was computed from it and then rounded.
    if text_width(text, font_size) < width + 0.5 {
        return text.to_owned();
    }

    let max_chars = (width / font_size / CHAR_WIDTH) as usize;
    text.chars()
        .take(max_chars.saturating_sub(1))
        .chain(['\u{2026}'])
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::metric::Metric;
    use crate::experiment::statistics::Sample;

    const SIZE: ChartSize = (800.0, 500.0);

    fn titles() -> AxisTitles {
        AxisTitles {
            x: "x title".to_owned(),
            y: "y title".to_owned(),
        }
    }

    fn assert_standalone(chart: &Chart) {
        assert!(chart.drawing.contains(">x title<") && chart.drawing.contains(">y title<"));
        let svg = chart.to_svg("raftworks bench --compare \"a < b\"");
        for invalid in ["NaN", "inf", "a < b"] {
            assert!(!svg.contains(invalid), "{invalid} in {svg}");
        }
        assert!(svg.contains("prefers-color-scheme: dark") && svg.contains("a &lt; b"));
        // The styles of the cluster view and CSS comments are left out.
        assert!(!svg.contains(".server") && !svg.contains("/*"));
    }

    #[test]
    fn a_cdf_marks_percentiles_only_for_a_single_unnamed_curve() {
        let finite = (100..290).map(f64::from);
        let sample = Sample::new(finite.chain([f64::INFINITY; 10]));
        let scale = AxisScale::fitting(sample.values(), AxisUnit::Milliseconds);
        let curve = |name: &str| CdfCurve::new(name.to_owned(), &sample);

        let one = cdf_chart(&titles(), "others", &[curve("")], &scale, SIZE);
        // The 99th percentile is infinite, so it has no place on the axis.
        assert!(one.drawing.contains(">p50: 19") && !one.drawing.contains(">p99"));
        assert_standalone(&one);

        let two = [curve("one"), curve("the other, which has a long name")];
        let two = cdf_chart(&titles(), "others", &two, &scale, (300.0, 300.0));
        assert!(!two.drawing.contains(">p50"));
        assert_standalone(&two);
    }

    #[test]
    fn no_line_or_band_crosses_a_withheld_point() {
        let measured = Sample::new((0..500).map(f64::from));
        let withheld = measured.clone().withhold_all();
        let chart = |samples: &[&Sample]| {
            let mut points = Vec::new();
            for (x, sample) in (0..).zip(samples) {
                let point = SweepPoint::new(String::new(), x.into(), Metric::Latency, sample);
                let flag = point.value.is_nan().then_some(PointFlag::Saturated);
                points.push(SweepPoint { flag, ..point });
            }
            let AxisTitles { x, y } = titles();
            sweep_chart(x, &y, &points, None, AxisUnit::Count, SIZE)
        };

        let gap = chart(&[&measured, &withheld, &measured]);
        assert_standalone(&gap);
        assert_eq!(gap.drawing.matches("<circle").count(), 4);
        assert_eq!(gap.drawing.matches(">\u{d7}<").count(), 1);
        assert_eq!(gap.drawing.matches('Z').count(), 2, "{}", gap.drawing);
        let (_, median) = gap.drawing.split_once("curve is-yours").unwrap();
        assert!(!median.contains('L'), "{median}");

        // Without a value, the vertical axis has no scale.
        let empty = chart(&[&withheld, &withheld]);
        assert_standalone(&empty);
        assert!(!empty.drawing.contains("grid") && empty.drawing.contains("\u{d7} saturated<"));
    }

    #[test]
    fn a_sweep_chart_tolerates_infinite_values() {
        let points = [(1.0, 100.0), (5.0, f64::INFINITY), (9.0, 130.0)];
        let points = points.map(|(x, value)| SweepPoint {
            label: format!("{x}ms"),
            x,
            value,
            interval: (value * 0.9, value * 1.1),
            p99: Some(value * 3.0),
            flag: None,
        });
        assert_standalone(&sweep_chart(
            titles().x,
            &titles().y,
            &points,
            None,
            AxisUnit::Count,
            SIZE,
        ));
    }
}
