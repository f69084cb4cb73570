//! Wraps and draws the caption below an exported image.

use crate::cluster::Viewport;
use crate::markup::direction::direction;
use crate::markup::svg::{Drawing, Point};
use crate::markup::wrap::{columns, split_in_half, wrap};
use crate::timeline::{MAX_CAPTION_LINES, split_first_sentence};

/// Height reserved for the caption below the drawing, in CSS pixels.
const CAPTION_HEIGHT: f64 = 64.0;
/// Maximum font size of a caption's first sentence.
const MAX_FONT_SIZE: f64 = 22.0;
/// Font size and line height of the rest of a caption.
const SMALL_FONT_SIZE: f64 = 15.0;
const SMALL_LINE_HEIGHT: f64 = 21.0;
/// Line height of the first sentence, relative to its font size.
const HEADLINE_SPACING: f64 = 1.25;
/// Estimated width of a column, relative to the font size, in the first sentence and in the rest.
const HEADLINE_COLUMN_WIDTH: f64 = 0.54;
const SMALL_COLUMN_WIDTH: f64 = 0.5;
/// A less cautious estimate for the first sentence, by which a line counts as cut off.
const OVERFLOW_COLUMN_WIDTH: f64 = 0.52;
/// Sum of the left and the right margin, of the first sentence and of the rest.
const HEADLINE_MARGINS: f64 = 32.0;
const SMALL_MARGINS: f64 = 48.0;

/// Returns the height of a caption with this many `lines` of small print.
pub(super) fn height(lines: usize) -> f64 {
    CAPTION_HEIGHT + lines as f64 * SMALL_LINE_HEIGHT
}

/// Returns the number of lines of small print in a caption.
pub(super) fn small_lines(text: &str, viewport: Viewport) -> usize {
    wrap_small_print(split_headline(text, viewport).1, viewport).len()
}

/// Splits a caption into its first sentence and the rest. A first sentence that would need a
/// tiny font to fit on two lines is wrapped with the rest instead.
fn split_headline(text: &str, viewport: Viewport) -> (&str, &str) {
    let first = split_first_sentence(text.lines().next().unwrap_or_default()).0;
    let rest = text[first.len()..].trim_start();
    let per_line = (headline_capacity(viewport) / SMALL_FONT_SIZE) as usize;
    if longer_half(columns(first)) > per_line {
        return ("", text);
    }

    // A long word can make one line much longer than half of the sentence.
    let (lines, size) = wrap_headline(first, viewport);
    let width = |line: &str| columns(line) as f64 * size * OVERFLOW_COLUMN_WIDTH;
    if lines.iter().any(|line| width(line) > viewport.width) {
        return ("", text);
    }
    (first, rest)
}

/// Returns the product of font size and number of columns that fills a line of the first sentence.
fn headline_capacity(viewport: Viewport) -> f64 {
    (viewport.width - HEADLINE_MARGINS) / HEADLINE_COLUMN_WIDTH
}

/// Estimates the columns of the longer line when a text is split in half.
fn longer_half(text_columns: usize) -> usize {
    text_columns / 2 + 4
}

fn wrap_headline(text: &str, viewport: Viewport) -> (Vec<&str>, f64) {
    let fitting_size = |width: usize| headline_capacity(viewport) / width.max(1) as f64;
    let width = columns(text);
    let (lines, size) = match split_in_half(text) {
        Some((first, second)) if fitting_size(width) < MAX_FONT_SIZE => {
            (vec![first, second], fitting_size(longer_half(width)))
        }
        _ => (vec![text], fitting_size(width)),
    };
    (lines, size.clamp(SMALL_FONT_SIZE, MAX_FONT_SIZE))
}

/// Wraps the small print that follows a caption's first sentence.
fn wrap_small_print(text: &str, viewport: Viewport) -> Vec<String> {
    let per_line = (viewport.width - SMALL_MARGINS) / SMALL_COLUMN_WIDTH / SMALL_FONT_SIZE;
    // Only a file can have a caption with more lines, which would cover the cluster.
    let lines = text.splitn(MAX_CAPTION_LINES, '\n');
    lines
        .flat_map(|line| wrap(line, per_line as usize))
        .collect()
}

/// Renders a caption as SVG text elements: a headline on one or two lines, and the rest in small
/// print, for which the image has `reserved_lines` lines.
pub(super) fn draw(text: &str, viewport: Viewport, reserved_lines: usize) -> Vec<String> {
    let (headline, rest) = split_headline(text, viewport);
    let mut elements = Vec::new();
    let mut add = |class, y, size, line: &str| {
        let at = Point {
            x: viewport.width / 2.0,
            y,
        };
        let mut drawing = Drawing::default();
        drawing.paragraph_line(class, at, size, direction(text), line);
        elements.push(drawing.into_markup());
    };

    // The first sentence ends at the same height in every caption, and grows upward from there.
    let (lines, size) = wrap_headline(headline, viewport);
    let bottom = viewport.height - 24.0 - reserved_lines as f64 * SMALL_LINE_HEIGHT;
    let top = bottom - (lines.len() - 1) as f64 * size * HEADLINE_SPACING;
    for (index, line) in lines.into_iter().enumerate() {
        let y = top + index as f64 * size * HEADLINE_SPACING;
        add("caption", y, size, line);
    }

    for (index, line) in wrap_small_print(rest, viewport).iter().enumerate() {
        let y = bottom + 4.0 + (index + 1) as f64 * SMALL_LINE_HEIGHT;
        add("caption more", y, SMALL_FONT_SIZE, line);
    }
    elements
}
