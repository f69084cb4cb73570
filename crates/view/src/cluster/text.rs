//! Fits text into cells and pills without measuring it in a browser.
//!
//! Widths are estimated for the page's first font. Where a wider font could overflow, the text gets
//! a `textLength`, so that the browser draws it exactly as wide as the estimate.

use crate::markup::shorten;
use crate::markup::svg::{Anchor, Drawing, Point};

/// The smallest font size, in CSS pixels.
pub(super) const MIN_FONT: f64 = 11.0;

/// The factor by which the widest common font exceeds the estimate.
const WIDEST_FONT: f64 = 1.25;
/// The factor by which text is condensed at most, before it is truncated instead.
pub(super) const MAX_CONDENSING: f64 = 1.18;
/// Distance from the middle of a line to its baseline, relative to the font size.
const BASELINE: f64 = 0.36;
/// More characters than fit on any line of the picture.
const MAX_CHARS: usize = 80;

/// Estimates the width of `text` in a semibold font of this `size`.
pub(super) fn width(text: &str, size: f64) -> f64 {
    let advance = |letter| match letter {
        'i' | 'j' | 'l' | 'I' | ' ' | ':' | ',' | '.' | '’' | '\'' => 0.26,
        'f' | 'r' | 't' | '-' | '(' | ')' => 0.38,
        '1' => 0.48,
        'm' | 'w' | '%' | '…' => 0.86,
        'M' | 'W' | '@' | '\u{2000}'.. => 1.0,
        'a'..='z' | '?' => 0.58,
        _ => 0.65,
    };
    text.chars().map(advance).sum::<f64>() * size
}

/// The place for one line of text.
#[derive(Clone, Copy, Debug)]
pub(super) struct TextBox {
    /// The anchor point, halfway up the line.
    pub(super) at: Point,
    pub(super) anchor: Anchor,
    pub(super) size: f64,
    pub(super) max_width: f64,
}

impl TextBox {
    pub(super) fn new(anchor: Anchor, at: Point, size: f64, max_width: f64) -> TextBox {
        TextBox {
            at,
            anchor,
            size: size.max(MIN_FONT),
            max_width,
        }
    }

    pub(super) fn centered(at: Point, size: f64, max_width: f64) -> TextBox {
        TextBox::new(Anchor::Middle, at, size, max_width)
    }

    /// Returns whether `text` can be drawn in full.
    pub(super) fn fits(self, text: &str) -> bool {
        width(text, self.size) <= self.max_width * MAX_CONDENSING
    }

    /// Returns a line with a smaller font, if `text` needs one.
    pub(super) fn shrunk_to_fit(self, text: &str) -> TextBox {
        if self.fits(text) {
            return self;
        }
        TextBox::new(
            self.anchor,
            self.at,
            self.max_width / width(text, 1.0),
            self.max_width,
        )
    }

    /// Draws as much of `text` as fits.
    pub(super) fn draw(self, drawing: &mut Drawing, class: &str, text: &str) {
        let mut text = shorten(text, MAX_CHARS);
        while !text.is_empty() && !self.fits(&text) {
            text = shorten(&text, text.chars().count() - 1);
        }
        if text.is_empty() {
            return;
        }

        let natural = width(&text, self.size);
        let is_tight = natural * WIDEST_FONT > self.max_width;
        let length = is_tight.then_some(natural.min(self.max_width));
        let baseline = self.at.offset(0.0, BASELINE * self.size);
        drawing.fitted_text(class, baseline, self.size, self.anchor, &text, length);
    }

    /// Draws the first of `choices` that fits in full, if any does.
    pub(super) fn draw_first(self, drawing: &mut Drawing, class: &str, choices: &[&str]) {
        if let Some(text) = choices.iter().find(|text| self.fits(text)) {
            self.draw(drawing, class, text);
        }
    }
}
