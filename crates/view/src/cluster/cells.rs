//! Draws a log entry as a cell, in a log or in flight.
//!
//! A cell has the color of its entry's term. In full detail, it shows the term with the command
//! below it, as in Figure 6 of the paper. In a log, it is filled if the server knows that the entry
//! is committed, and hollow otherwise. If the state machine skipped its command, it is pale and
//! has a dark corner.

use raftworks_sim::Term;

use super::geometry::RoundedBox;
use super::layout::TWO_LINE_HEIGHT;
use super::text::{self, MIN_FONT, TextBox};
use super::{classes, translate};
use crate::describe::shorten_command;
use crate::markup::svg::{Drawing, Point, polyline};
use crate::markup::term_colors::term_class;
use crate::server_names::ServerNames;
use crate::t;

/// The paths of the marks for a leader's `matchIndex` (●) and `nextIndex` (▼).
pub(super) const MATCH_MARK: &str = "M-4 0a4 4 0 0 1 8 0a4 4 0 0 1-8 0";
pub(super) const NEXT_MARK: &str = "M-5-3H5L0 6z";

/// The gap between two cells of a log, as a share of their pitch.
pub(super) const CELL_GAP_SHARE: f64 = 0.1;
/// The width that a cell adds to its text.
pub(super) const TEXT_PADDING: f64 = 4.0;
/// Width below which a truncated command would say nothing.
const MIN_TRUNCATED_WIDTH: f64 = 32.0;
const MIN_TEXT_HEIGHT: f64 = MIN_FONT - 1.0;
/// Height of an overwritten entry, relative to its font size.
const OVERWRITTEN_HEIGHT_EMS: f64 = 1.25;
/// Height by which an overwritten entry overlaps the cell that replaced it.
const MIN_OVERLAP: f64 = 2.0;
/// Blank space above the letters of a lane's label.
const LABEL_PADDING: f64 = 3.0;

/// The state of an entry, as its server knows it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CellState {
    /// The entry is only in memory.
    Unsynced,
    /// The entry is not known to be committed.
    Open,
    Committed,
    /// The entry is committed, but the state machine did not execute its command.
    Skipped,
}

/// The contents of a cell.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Cell {
    pub(super) term: Term,
    /// The command, such as `x=1`. Empty if it is of no interest.
    pub(super) text: String,
    pub(super) is_noop: bool,
    pub(super) state: CellState,
}

/// The facts that cells show. A cell that is too small for both shows the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CellDetails {
    Command,
    CommandAndTerm,
    TermAndCommand,
}

/// The size of cells, and the details that they show.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct CellStyle {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) details: CellDetails,
    /// The width of the widest command in ems, if the cells were widened for it. All commands then
    /// have its font size.
    pub(super) command_ems: Option<f64>,
    /// Whether a term that stands alone is as large as possible.
    pub(super) has_large_terms: bool,
}

impl CellStyle {
    /// Returns the text of a cell, with short forms of the `names` that do not fit.
    pub(super) fn fit(self, names: &ServerNames, text: &str) -> String {
        let line = TextBox::centered(Point::default(), MIN_FONT, self.width - TEXT_PADDING);
        names.fit(text, &|text| line.fits(text))
    }

    pub(super) fn area(self, at: Point) -> RoundedBox {
        RoundedBox::new(
            at,
            self.width,
            self.height,
            (0.16 * self.height.min(self.width)).min(6.0),
        )
    }

    /// Returns the outline of `cell`. That of a no-op entry is rounder.
    pub(super) fn outline(self, at: Point, cell: &Cell) -> RoundedBox {
        let mut area = self.area(at);
        if cell.is_noop {
            area.radius = 0.32 * self.height.min(self.width);
        }
        area
    }

    pub(super) fn draw(self, drawing: &mut Drawing, at: Point, cell: &Cell) {
        let color = term_class(cell.term);
        let is_skipped = cell.state == CellState::Skipped;
        let states = [
            (
                matches!(cell.state, CellState::Unsynced | CellState::Open),
                "open",
            ),
            (is_skipped, "skipped"),
            (cell.state == CellState::Unsynced, "unsynced"),
        ];
        let class = |name| classes(&[name, &color], &states);
        self.outline(at, cell).draw(drawing, &class("cell"));
        if is_skipped {
            self.draw_corner(drawing, at);
        }
        if self.height < MIN_TEXT_HEIGHT {
            return;
        }

        let line = |dy: f64, size| {
            TextBox::centered(
                at.offset(0.0, dy * self.height),
                size,
                self.width - TEXT_PADDING,
            )
        };
        let max_size = self
            .command_ems
            .map_or(f64::MAX, |ems| (self.width - TEXT_PADDING) / ems);
        let size = (0.33 * self.height).min(0.28 * self.width);
        let is_legible = self.width >= MIN_TRUNCATED_WIDTH || line(0.0, size).fits(&cell.text);
        // Among large terms, the shape of a no-op says enough.
        let is_left_out =
            cell.is_noop && self.has_large_terms && self.details == CellDetails::TermAndCommand;
        let has_command = !cell.text.is_empty() && is_legible && !is_left_out;
        let has_term = self.details != CellDetails::Command;
        let term = cell.term.to_string();

        if has_command && has_term && self.height >= TWO_LINE_HEIGHT {
            // The color still shows the term.
            let upper = line(-0.21, if is_skipped { 0.8 * size } else { size });
            let word = t!("drawing-skipped");
            let heading = if is_skipped && upper.fits(word) {
                word
            } else {
                &term
            };
            upper.draw(drawing, &class("cell-n"), heading);
            let lower = line(0.19, size.min(max_size));
            draw_command(drawing, lower, &class("cell-n command"), &cell.text);
        } else if has_command && self.details != CellDetails::TermAndCommand {
            let size = (0.58 * self.height).min(0.31 * self.width).min(max_size);
            draw_command(drawing, line(0.0, size), &class("cell-n"), &cell.text);
        } else if has_term && self.has_large_terms {
            let size = (0.7 * self.height).min(0.76 * self.width);
            line(0.0, size)
                .shrunk_to_fit(&term)
                .draw(drawing, &class("cell-n"), &term);
        } else if has_term {
            let size = (0.44 * self.height).min(0.48 * self.width);
            line(0.0, size).draw(drawing, &class("cell-n"), &term);
        }
    }

    /// Marks the lower right corner of the cell at `at`. This fits where no word does.
    fn draw_corner(self, drawing: &mut Drawing, at: Point) {
        let side = 0.3 * self.height.min(self.width);
        let corner = at.offset(self.width / 2.0, self.height / 2.0);
        let points = [corner, corner.offset(-side, 0.0), corner.offset(0.0, -side)];
        drawing.path("corner", &polyline(points, true), None);
    }

    /// Draws the path `mark` on the upper edge of the cell at `at`, beside its term.
    pub(super) fn draw_mark(self, drawing: &mut Drawing, at: Point, mark: &str) {
        let at = at.offset(-0.28 * self.width, 2.0 - self.height / 2.0);
        drawing.transformed_path("remark", mark, &translate(at));
    }

    /// Draws an entry that has been overwritten, struck out, in the `room` below the cell at `at`.
    /// Its text grows to the size `font`, as far as there is room.
    pub(super) fn draw_overwritten(
        self,
        drawing: &mut Drawing,
        at: Point,
        room: f64,
        font: f64,
        cell: &Cell,
    ) {
        let color = term_class(cell.term);
        let class = |name| classes(&[name, &color, "open overwritten"], &[]);
        let for_height = (room + LABEL_PADDING + MIN_OVERLAP) / OVERWRITTEN_HEIGHT_EMS;
        let for_width = self.width / (text::width(&cell.text, 1.0) + 1.0);
        let grown = font.min(for_height).min(for_width);
        let size = (0.28 * self.height).max(MIN_FONT).max(grown);
        let has_text = room >= 0.6 * size;
        let height = if has_text {
            OVERWRITTEN_HEIGHT_EMS * size
        } else {
            5.0
        };

        // Between tight lanes, it covers more of its own cell to keep off the next lane's words.
        let overlap = (height - room - LABEL_PADDING).max(MIN_OVERLAP);
        let at = at.offset(0.0, self.height.midpoint(height) - overlap);

        let line = TextBox::centered(at, size, self.width - 4.0);
        let term = cell.term.to_string();
        let words = if cell.text.is_empty() || !line.fits(&cell.text) {
            &term
        } else {
            &cell.text
        };

        let width = (text::width(words, size) + size)
            .max(2.0 * size)
            .min(self.width);
        RoundedBox::new(at, width, height, 4.0).draw(drawing, &class("cell"));
        if has_text {
            TextBox::centered(at, size, width - 3.0).draw(drawing, &class("cell-n"), words);
        }

        let reach = width / 2.0 + 2.0;
        drawing.line(
            &class("strike"),
            at.offset(-reach, 0.25 * height),
            at.offset(reach, -0.25 * height),
        );
    }

    /// Draws a snapshot of the entries up to `index`, in place of the cells from `first` to `last`.
    pub(super) fn draw_snapshot(
        self,
        drawing: &mut Drawing,
        first: Point,
        last: Point,
        index: u64,
    ) {
        let mut area = self.area(first.lerp(last, 0.5));
        area.width += last.x - first.x;
        area.draw(drawing, "cell snapshot");

        if self.height >= MIN_TEXT_HEIGHT {
            let choices: [&str; 3] = [
                &t!("drawing-snapshot-to", index),
                t!("drawing-snapshot"),
                &format!("≤{index}"),
            ];
            let line = TextBox::centered(area.center, 0.32 * self.height, area.width - 6.0);
            line.draw_first(drawing, "cell-n snapshot", &choices);
        }
    }
}

/// Draws a command whole if a smaller font allows it, and otherwise as much of it as fits.
fn draw_command(drawing: &mut Drawing, line: TextBox, class: &str, text: &str) {
    let smaller = line.shrunk_to_fit(text);
    let mut shortened = (0..=text.chars().count())
        .rev()
        .map(|chars| shorten_command(text, chars));
    let fitting = shortened.find(|short| smaller.fits(short));
    smaller.draw(drawing, class, &fitting.unwrap_or_default());
}
