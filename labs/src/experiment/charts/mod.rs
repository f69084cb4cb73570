//! Charts of what was measured: the same drawing for the page and for a file, which brings
//! its colours along.

mod cdf;
mod heatmap;
mod measured;
mod scale;
mod sweep;

use std::fmt::Write as _;

pub use cdf::{Curve, Field, shares};
pub use heatmap::heat;
pub use measured::measured;
pub use scale::{Scale, Unit};
pub use sweep::{Point as SweepPoint, sweep};

use raftworks_view::escape;
use raftworks_view::picture::Point;
use raftworks_view::picture::svg::{Anchor, Drawing};

/// How large letters on the axes are, and all others.
const SMALL: f64 = 13.0;
const LETTERS: f64 = 14.0;
/// How wide a letter is, as a part of its height, on average.
const LETTER_WIDTH: f64 = 0.54;
/// Where what a chart shows is written.
const HEAD_Y: f64 = 34.0;
const LEFT: f64 = 24.0;

/// A chart.
#[derive(Clone, PartialEq, Debug)]
pub struct Chart {
    /// What it shows, for those who cannot see it.
    pub name: String,
    /// The inside of an SVG element.
    pub drawing: String,
    size: (f64, f64),
}

impl Chart {
    pub(crate) fn new(name: &str, drawing: Drawing, size: (f64, f64)) -> Chart {
        Chart {
            name: name.to_owned(),
            drawing: drawing.into_text(),
            size,
        }
    }

    /// As a file of its own, light or dark as its reader prefers; `note` says where it is from.
    pub fn to_svg(&self, note: &str) -> String {
        let ((width, height), mut text) = (self.size, String::new());
        let _ = write!(
            text,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" class=\"chart\" role=\"img\"><title>"
        );
        text.push_str(&escape::xml(&self.name));
        text.push_str("</title><desc>");
        text.push_str(&escape::xml(note));
        let _ = writeln!(
            text,
            "</desc><style>{}</style><rect class=\"behind\" width=\"{width}\" height=\"{height}\" rx=\"20\"/>{}</svg>",
            raftworks_view::picture::style::of_charts(),
            self.drawing
        );
        text
    }
}

/// What a chart shows, above it.
fn head(drawing: &mut Drawing, text: &str) {
    let at = Point { x: LEFT, y: HEAD_Y };
    drawing.text("axis", at, LETTERS, Anchor::Start, text);
}

/// How wide a text is, about.
fn width_of(text: &str, letters: f64) -> f64 {
    text.chars().count() as f64 * letters * LETTER_WIDTH
}

/// A text that is no wider than this; what is left out is marked.
fn shortened(text: &str, letters: f64, width: f64) -> String {
    // A text that needs all the room has it, whichever way that was rounded.
    if width_of(text, letters) < width + 0.5 {
        return text.to_owned();
    }
    let most = (width / letters / LETTER_WIDTH) as usize;
    let mut short: String = text.chars().take(most.saturating_sub(1)).collect();
    short.push('\u{2026}');
    short
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::statistics::Sample;

    fn is_sound(chart: &Chart) {
        let svg = chart.to_svg("raftworks bench --compare \"a < b\"");
        for wrong in ["NaN", "inf", "a < b"] {
            assert!(!svg.contains(wrong), "{wrong} in {svg}");
        }
        assert!(svg.contains("prefers-color-scheme: dark") && svg.contains("a &lt; b"));
        // Neither the rules for pictures of clusters nor comments are needed.
        assert!(!svg.contains(".server") && !svg.contains("/*"));
    }

    #[test]
    fn each_chart_is_a_file() {
        let values = (0..200).map(|n| {
            if n < 190 {
                100.0 + f64::from(n)
            } else {
                f64::INFINITY
            }
        });
        let sample = Sample::new(values.collect());
        let scale = Scale::of(sample.values(), Unit::Ms);
        let curve = |name: &str| Curve {
            name: name.to_owned(),
            sample: &sample,
            published: Vec::new(),
        };
        let one = shares("over after", "others", &[curve("")], &scale, (800.0, 500.0));
        assert!(one.drawing.matches("class=\"share\"").count() > 10);
        is_sound(&one);
        let two = [curve("one"), curve("the other, which has a long name")];
        let two = shares("over after", "others", &two, &scale, (300.0, 300.0));
        assert!(!two.drawing.contains("class=\"share\""));
        is_sound(&two);
        let point = |label: &str, value: f64| SweepPoint {
            label: label.to_owned(),
            value,
            between: (value * 0.9, value * 1.1),
            slow: Some(value * 3.0),
        };
        let points = [
            point("1ms", 100.0),
            point("5ms", f64::INFINITY),
            point("9ms", 130.0),
        ];
        is_sound(&sweep("by latency", &points, Unit::Ms, (800.0, 500.0)));
        let labels = ["5ms", "100ms"].map(str::to_owned);
        let cells = [1.0, f64::INFINITY, 3.0, f64::NAN];
        let drawn = heat(
            "by both",
            [&labels, &labels],
            &cells,
            Unit::Count,
            (800.0, 500.0),
        );
        assert_eq!(drawn.drawing.matches("<rect class=\"heat\"").count(), 4);
        // Each value stands below its column and beside its row, in full.
        assert_eq!(drawn.drawing.matches(">100ms<").count(), 2);
        is_sound(&drawn);
    }
}
