//! Draws a message: as words on a plate, as the entries that it carries, or as a dot.
//!
//! A request is a filled pill, an agreement a hollow one, and a refusal a black rectangle.

use raftworks_sim::Term;

use super::cells::{Cell, CellStyle};
use super::context::tone_class;
use super::geometry::{ORIGIN, RoundedBox, point};
use super::text::{self, MIN_FONT, TextBox};
use crate::describe::Tone;
use crate::markup::svg::{Drawing, polyline};
use crate::markup::term_colors::term_class;

/// Distance between two cells of a message, and between the sheets of a stack.
const CELL_GAP: f64 = 3.0;

/// The visible content of a message.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Contents {
    Words(String),
    /// Entries, with a stack and a count if there are `more`.
    Cells {
        cells: Vec<Cell>,
        style: CellStyle,
        more: u64,
    },
    Dot,
    /// A routine reply, or generated load.
    SmallDot,
}

/// The appearance of a message.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct MessageShape {
    pub(super) contents: Contents,
    pub(super) tone: Tone,
    pub(super) color: Term,
    pub(super) font: f64,
}

impl MessageShape {
    pub(super) fn has_words(&self) -> bool {
        matches!(self.contents, Contents::Words(_) | Contents::Cells { .. })
    }

    pub(super) fn class(&self) -> String {
        let size = if self.has_words() { "worded" } else { "dot" };
        [
            "message",
            &term_class(self.color),
            size,
            tone_class(self.tone),
        ]
        .join(" ")
    }

    /// Returns the outline of the message, around the origin.
    pub(super) fn body(&self) -> RoundedBox {
        let font = self.font;
        let radius = if self.tone == Tone::Refusal {
            0.15 * font
        } else {
            font
        };

        match &self.contents {
            Contents::Words(words) => RoundedBox::new(
                ORIGIN,
                (text::width(words, font) + font).max(2.3 * font),
                1.65 * font,
                radius,
            ),
            Contents::Cells { cells, style, .. } => RoundedBox {
                width: cells.len() as f64 * (style.width + CELL_GAP) - CELL_GAP,
                ..style.area(ORIGIN)
            },
            Contents::Dot => RoundedBox::new(ORIGIN, 0.7 * font, 0.7 * font, radius),
            Contents::SmallDot => RoundedBox::new(ORIGIN, 0.42 * font, 0.42 * font, radius),
        }
    }

    pub(super) fn draw(&self, drawing: &mut Drawing) {
        let body = self.body();
        body.grown(4.0).draw(drawing, "mark");

        match &self.contents {
            Contents::Words(words) => {
                body.draw(drawing, "plate");
                TextBox::centered(ORIGIN, self.font, body.width - 0.5 * self.font)
                    .draw(drawing, "words", words);
            }
            Contents::Cells { cells, style, more } => {
                self.draw_cells(drawing, body, cells, *style, *more);
            }
            Contents::Dot | Contents::SmallDot => body.draw(drawing, "plate"),
        }
    }

    fn draw_cells(
        &self,
        drawing: &mut Drawing,
        body: RoundedBox,
        cells: &[Cell],
        style: CellStyle,
        more: u64,
    ) {
        let mut at = point((style.width - body.width) / 2.0, 0.0);
        if more > 0 {
            let sheet = style.area(at.offset(-CELL_GAP, -CELL_GAP));
            sheet.draw(drawing, "cell open");
        }

        for cell in cells {
            style.draw(drawing, at, cell);
            at.x += style.width + CELL_GAP;
        }

        if more > 0 {
            let corner = point(body.width / 2.0, 2.0 - body.height / 2.0);
            let line = TextBox::centered(corner, 0.8 * self.font, f64::MAX);
            line.draw(drawing, "remark", &format!("+{more}"));
        }
    }

    /// Draws a remark above the message.
    pub(super) fn draw_note(&self, drawing: &mut Drawing, note: &str) {
        let size = (0.8 * self.font).max(MIN_FONT);
        let at = point(0.0, -self.body().height / 2.0 - 0.75 * size);
        TextBox::centered(at, size, f64::MAX).draw(drawing, "remark", note);
    }

    /// Draws the cross over a message that is lost.
    pub(super) fn draw_cross(&self, drawing: &mut Drawing) {
        let reach = self.font * if self.has_words() { 0.55 } else { 0.3 };
        let path = [reach, -reach]
            .map(|x| polyline([point(x, -reach), point(-x, reach)], false))
            .concat();
        drawing.path("cross halo", &path, Some(0.75 * reach));
        drawing.path("cross", &path, Some(0.33 * reach));
    }
}
