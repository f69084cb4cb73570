//! Wraps and draws the caption below an exported image.

use crate::cluster::Viewport;
use crate::markup::svg::{Anchor, Drawing, Point, split_in_half};
use crate::timeline::split_first_sentence;

/// Height reserved for the caption below the drawing, in CSS pixels.
const CAPTION_HEIGHT: f64 = 64.0;
/// Maximum font size of a caption's first sentence.
const MAX_FONT_SIZE: f64 = 22.0;
/// Font size and line height of the rest of a caption.
const SMALL_FONT_SIZE: f64 = 15.0;
const SMALL_LINE_HEIGHT: f64 = 21.0;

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
    let (first, rest) = split_first_sentence(text);
    let per_line = ((viewport.width - 32.0) / 0.54 / SMALL_FONT_SIZE) as usize;
    if first.chars().count() / 2 + 4 > per_line {
        return ("", text);
    }
    (first, rest)
}

/// Word-wraps the small print that follows a caption's first sentence.
fn wrap_small_print(text: &str, viewport: Viewport) -> Vec<String> {
    let chars = ((viewport.width - 48.0) / 0.5 / SMALL_FONT_SIZE) as usize;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= chars => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Renders a caption as SVG text elements: the first sentence on one or two lines, and the rest in
/// small print.
pub(super) fn draw(text: &str, viewport: Viewport, lines: usize) -> Vec<String> {
    let (text, rest) = split_headline(text, viewport);
    // A character is about half as wide as the font size.
    let fits = |chars: usize| (viewport.width - 32.0) / 0.54 / chars.max(1) as f64;
    let chars = text.chars().count();
    let (large, size) = match split_in_half(text).filter(|_| fits(chars) < MAX_FONT_SIZE) {
        Some((one, other)) => (vec![one, other], fits(chars / 2 + 4)),
        None => (vec![text], fits(chars)),
    };
    let size = size.clamp(SMALL_FONT_SIZE, MAX_FONT_SIZE);
    let bottom = viewport.height - 24.0 - lines as f64 * SMALL_LINE_HEIGHT;
    let first = bottom - (large.len() - 1) as f64 * size * 1.25;
    let at = |y| Point {
        x: viewport.width / 2.0,
        y,
    };
    let draw = |class, y, size, line: &str| {
        let mut drawing = Drawing::default();
        drawing.text(class, at(y), size, Anchor::Middle, line);
        drawing.into_markup()
    };
    let large = large.into_iter().enumerate();
    let large =
        large.map(|(index, line)| draw("caption", first + index as f64 * size * 1.25, size, line));
    let small = wrap_small_print(rest, viewport).into_iter().enumerate();
    let small = small.map(|(index, line)| {
        let y = bottom + 4.0 + (index + 1) as f64 * SMALL_LINE_HEIGHT;
        draw("caption more", y, SMALL_FONT_SIZE, &line)
    });
    large.chain(small).collect()
}
