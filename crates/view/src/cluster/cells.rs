//! Draws a log as a row of cells, for the cluster view and the legend.
//!
//! A cell has the colour and the number of its entry's term. It is filled if the server knows that
//! the entry is committed, and hollow otherwise. As in Figure 6 of the paper, the command can go
//! below the term. An overwritten entry hangs below its successor, dashed and struck through.

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::{Host, Index, Payload};

use super::layout::ClusterLayout;
use crate::markup::svg::{Anchor, Drawing, Point, text_width};
use crate::markup::term_colours::term_class;
use crate::panels::logs::{EntryKind, EntryView, LogWindow, SnapshotBlock, overwritten};
use crate::t;

/// The text in a cell.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CellLabel {
    /// The term's number, such as `2`.
    Term,
    /// The term in words, such as `term 2`.
    SpelledOutTerm,
    /// The command, such as `x=8`.
    Command,
    /// The term's number above the command.
    TermAndCommand,
    /// No text.
    Nothing,
}

impl CellLabel {
    /// Returns the label for a picture with these `details`, in cells of this `width`.
    pub(super) fn new(details: Details, width: f64) -> CellLabel {
        let has = |detail| details.contains(detail);
        match (has(Details::TERMS), has(Details::COMMANDS)) {
            (true, true) => CellLabel::TermAndCommand,
            (true, false) if width >= 52.0 => CellLabel::SpelledOutTerm,
            (true, false) => CellLabel::Term,
            (false, true) => CellLabel::Command,
            (false, false) => CellLabel::Nothing,
        }
    }
}

/// Size and contents of log cells. Lengths are in CSS pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct CellStyle {
    pub(super) width: f64,
    pub(super) height: f64,
    /// Distance from the left edge of one cell to that of the next.
    pub(super) pitch: f64,
    /// Font size of commands and indexes. Terms are slightly larger.
    pub(super) font_size: f64,
    pub(super) label: CellLabel,
}

impl CellStyle {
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
        let size = self.font_size.min(16.0);
        let widest = text_width(&(first + columns - 1).to_string(), size) + 4.0;
        let step = ((widest / self.pitch).ceil() as u64).max(1);
        for index in (first..first + columns).filter(|index| index.is_multiple_of(step)) {
            let at = from.offset((index - first) as f64 * self.pitch + self.width / 2.0, 0.0);
            let spelled_out = t!("drawing-index", index);
            if text_width(&spelled_out, size) + 6.0 <= self.width {
                drawing.text("index", at, size, Anchor::Middle, spelled_out);
            } else {
                drawing.text("index", at, size, Anchor::Middle, index);
            }
        }
    }

    /// Draws an entry that has been overwritten, in a cell of this `height` with its top left corner
    /// at `at`.
    pub(super) fn draw_overwritten(
        self,
        drawing: &mut Drawing,
        at: Point,
        height: f64,
        entry: &EntryView,
    ) {
        let term = term_class(entry.term);
        let class = |name: &str| [name, " ", &term, " overwritten"].concat();
        drawing.rectangle(&class("cell"), at, (self.width, height), self.radius());
        let (from, to) = (
            at.offset(2.0, height - 2.0),
            at.offset(self.width - 2.0, 2.0),
        );
        drawing.line(&class("strike"), from, to);
        let size = self.font_size.min(height - 4.0).max(11.0);
        let middle = at.offset(self.width / 2.0, height / 2.0 + 0.35 * size);
        let text = self.single_line(entry);
        drawing.text(&class("cell-n"), middle, size, Anchor::Middle, text);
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

    /// Returns the text of a cell that has room for one line.
    fn single_line(self, entry: &EntryView) -> String {
        match self.label {
            _ if entry.kind == EntryKind::Configuration => entry.command.clone(),
            CellLabel::Term => entry.term.to_string(),
            CellLabel::SpelledOutTerm => t!("drawing-term", term = entry.term),
            CellLabel::Command | CellLabel::TermAndCommand => entry.command.clone(),
            CellLabel::Nothing => String::new(),
        }
    }

    fn draw_entry(self, drawing: &mut Drawing, at: Point, entry: &EntryView) {
        let state = match (entry.committed, entry.durable) {
            (true, _) => "",
            (false, true) => " open",
            (false, false) => " open unsynced",
        };
        let (kind, radius) = match entry.kind {
            EntryKind::Command => ("", self.radius()),
            EntryKind::Noop if self.label == CellLabel::TermAndCommand => {
                (" noop", 2.4 * self.radius())
            }
            EntryKind::Noop => (" noop", self.width.min(self.height) / 2.0),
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
        match self.label {
            CellLabel::TermAndCommand => {
                text("cell-n", self.font_size, -0.6, &entry.term.to_string());
                text("cell-n command", self.font_size, 0.48, &entry.command);
            }
            CellLabel::Term => {
                let size = (self.width.min(self.height) * 0.4).max(self.font_size * 1.05);
                text("cell-n", size, 0.0, &self.single_line(entry));
            }
            _ => text("cell-n", self.font_size, 0.0, &self.single_line(entry)),
        }
    }
}

/// The part of the logs that a picture shows, which is the same for every server.
#[derive(Clone, Copy, Debug)]
pub(super) struct VisibleColumns {
    /// The lowest index that is shown.
    pub(super) first: u64,
    pub(super) count: u64,
    /// Whether each index has a column. If not, no-op entries are skipped.
    pub(super) has_indexes: bool,
}

impl VisibleColumns {
    /// Chooses the columns so that the end of the longest log is visible.
    pub(super) fn new(world: &ScenarioWorld, layout: &ClusterLayout) -> VisibleColumns {
        let has_indexes = layout.details.contains(Details::INDEXES);
        let first_of = |host: &Host| {
            let indexes = (1..=host.node().log().last().index.0).rev();
            let mut shown = indexes.filter(|&index| has_indexes || !is_noop(host, index));
            let hidden = shown.nth(layout.columns as usize);
            hidden.map_or(1, |index| index + 1)
        };
        VisibleColumns {
            first: world.hosts().iter().map(first_of).max().unwrap_or(1),
            count: layout.columns,
            has_indexes,
        }
    }

    /// Returns the visible part of the log of `host`.
    pub(super) fn log(self, host: &Host) -> LogWindow {
        let indexes = self.first..=host.node().log().last().index.0;
        let is_skipped = |index: &u64| !self.has_indexes && is_noop(host, *index);
        let skipped = indexes.filter(is_skipped).count() as u64;
        let mut log = LogWindow::new(host, self.first, self.count + skipped);
        log.cells.retain(|cell| !is_skipped(&cell.index));
        log
    }

    /// Returns the column that shows `index` in the log of `host`, if it is visible.
    pub(super) fn column_of(self, host: &Host, index: u64) -> Option<u64> {
        let mut column = index.checked_sub(self.first)?;
        if !self.has_indexes {
            let stored = self.first..index.min(host.node().log().last().index.0 + 1);
            column -= stored.filter(|&before| is_noop(host, before)).count() as u64;
        }
        (column < self.count).then_some(column)
    }

    /// Returns the visible entries that `host` has overwritten, each with its column.
    pub(super) fn overwritten(self, world: &ScenarioWorld, host: &Host) -> Vec<(u64, EntryView)> {
        let mut entries = overwritten(world, host.id());
        entries.retain(|(_, entry)| self.has_indexes || entry.kind != EntryKind::Noop);
        let in_column = |(index, entry)| Some((self.column_of(host, index)?, entry));
        entries.into_iter().filter_map(in_column).collect()
    }
}

fn is_noop(host: &Host, index: u64) -> bool {
    let entry = host.node().log().get(Index(index));
    entry.is_some_and(|entry| matches!(entry.payload, Payload::Noop))
}
