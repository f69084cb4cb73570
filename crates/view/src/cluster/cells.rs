//! Draws a log as a row of cells, for the cluster view, the exported log table and the legend.
//!
//! A cell has the colour and the number of its entry's term. It is filled if the server knows that
//! the entry is committed, and hollow otherwise. As in Figure 6 of the paper, the command can go
//! below the term.

use super::layout::{CELL_GAP, ClusterLayout};
use crate::markup::svg::{Anchor, Drawing, Point, text_width};
use crate::markup::term_colours::term_class;
use crate::panels::logs::{EntryKind, EntryView, LogWindow, SnapshotBlock};

/// Size and contents of log cells. Lengths are in CSS pixels.
#[derive(Clone, Copy, Debug)]
pub(super) struct CellStyle {
    pub(super) width: f64,
    pub(super) height: f64,
    /// Distance from the left edge of one cell to that of the next.
    pub(super) pitch: f64,
    /// Font size of commands and indexes. Terms are slightly larger.
    pub(super) font_size: f64,
    pub(super) shows_commands: bool,
}

impl CellStyle {
    /// Returns the style of the cells beside the servers.
    pub(super) fn of(layout: &ClusterLayout) -> CellStyle {
        CellStyle {
            width: layout.cell_width,
            height: layout.cell_height(),
            pitch: layout.cell_width + CELL_GAP,
            font_size: 11.0 * layout.scale.max(1.0),
            shows_commands: layout.shows_commands,
        }
    }

    /// Draws `log` with its top left corner at `from`.
    pub(super) fn draw_log(self, drawing: &mut Drawing, from: Point, log: &LogWindow) {
        let compacted = log.snapshot.map_or(0, |snapshot| snapshot.columns);
        if let Some(snapshot) = log.snapshot {
            self.draw_snapshot(drawing, from, snapshot);
        }
        for (column, cell) in (compacted..).zip(&log.cells) {
            let at = from.offset(column as f64 * self.pitch, 0.0);
            match &cell.entry {
                Some(entry) => self.draw_entry(drawing, at, entry),
                None => drawing.rectangle("cell gap", at, (self.width, self.height), self.radius()),
            }
        }
    }

    /// Draws the indexes of `columns` cells, on the baseline that starts at `from`. If they are too
    /// long to fit side by side, only every second or third one is drawn.
    pub(super) fn draw_indexes(self, drawing: &mut Drawing, from: Point, first: u64, columns: u64) {
        let widest = text_width(&(first + columns - 1).to_string(), self.font_size) + 4.0;
        let step = ((widest / self.pitch).ceil() as u64).max(1);
        for index in (first..first + columns).filter(|index| index.is_multiple_of(step)) {
            let at = from.offset((index - first) as f64 * self.pitch + self.width / 2.0, 0.0);
            drawing.text("index", at, self.font_size, Anchor::Middle, index);
        }
    }

    fn radius(self) -> f64 {
        self.font_size * 0.38
    }

    fn draw_snapshot(self, drawing: &mut Drawing, at: Point, snapshot: SnapshotBlock) {
        let width = (snapshot.columns - 1) as f64 * self.pitch + self.width;
        drawing.rectangle("cell snapshot", at, (width, self.height), self.radius());
        let middle = at.offset(width / 2.0, self.height / 2.0 + 0.33 * self.font_size);
        let label = snapshot.label(width, self.font_size);
        drawing.text(
            "cell-n snapshot",
            middle,
            self.font_size,
            Anchor::Middle,
            label,
        );
    }

    fn draw_entry(self, drawing: &mut Drawing, at: Point, entry: &EntryView) {
        let state = match (entry.committed, entry.durable) {
            (true, _) => "",
            (false, true) => " open",
            (false, false) => " open unsynced",
        };
        let (kind, radius) = match entry.kind {
            EntryKind::Command => ("", self.radius()),
            EntryKind::Noop if self.shows_commands => (" noop", 2.4 * self.radius()),
            EntryKind::Noop => (" noop", self.width / 2.0),
            EntryKind::Configuration => (" configuration", 0.0),
        };
        let term = term_class(entry.term);
        let class = |name: &str| [name, " ", &term, state, kind].concat();
        // Inset hollow cells, because an SVG stroke is centred on the outline.
        let inset = if entry.committed { 0.0 } else { 0.75 };
        let size = (self.width - 2.0 * inset, self.height - 2.0 * inset);
        drawing.rectangle(&class("cell"), at.offset(inset, inset), size, radius);
        let mut text = |name: &str, size: f64, lines_down: f64, text: &str| {
            let y = self.height / 2.0 + (0.35 + lines_down) * size;
            drawing.text(
                &class(name),
                at.offset(self.width / 2.0, y),
                size,
                Anchor::Middle,
                text,
            );
        };
        let term_size = (self.width.min(self.height) * 0.4).max(self.font_size * 1.05);
        if self.shows_commands {
            text("cell-n", self.font_size, -0.6, &entry.term.to_string());
            text("cell-n command", self.font_size, 0.48, &entry.command);
        } else if entry.kind == EntryKind::Configuration {
            text("cell-n", term_size, 0.0, &entry.command);
        } else {
            text("cell-n", term_size, 0.0, &entry.term.to_string());
        }
    }
}
