//! Draws each server's log as a row of cells.

mod header;

use raftworks_core::Entry;
use raftworks_sim::{Command, CommandKind, DiskState, Host, Index, Payload, ServerId, Term};

pub(super) use self::header::{follow_button, heading, marked_columns, slider};
use super::cells::{CELL_GAP_SHARE, Cell, CellState, CellStyle, MATCH_MARK, NEXT_MARK};
use super::context::{Context, match_and_next};
use super::geometry::{RoundedBox, point};
use super::layout::Layout;
use super::text::{MIN_FONT, TextBox};
use super::window::LogWindow;
use super::{SvgPart, classes};
use crate::describe::{cell_text, is_filler};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::markup::term_colors::term_class;
use crate::t;

/// The least gap between two cells, in pixels.
const MIN_CELL_GAP: f64 = 3.0;
/// The gap between a cell and its outline, as a share of its height, and its greatest width.
const OUTLINE_GAP_SHARE: f64 = 0.08;
const MAX_OUTLINE_GAP: f64 = 3.0;
/// The indent of the words that stand in for a log.
const EARLY_END_INDENT: f64 = 5.0;

// The edges that hint at cells out of view. Each is shorter than the last by a share of a cell.
const EDGE_PITCH: f64 = 3.4;
const EDGE_WIDTH: f64 = 1.8;
const EDGE_CORNER: f64 = 1.0;
const EDGE_SHRINK: f64 = 0.16;

/// The horizontal positions of the cells.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Columns {
    left: f64,
    pitch: f64,
    cell: CellStyle,
}

impl Columns {
    fn new(cx: &Context<'_>, window: LogWindow) -> Columns {
        let pitch = cx.layout.logs_width() / window.columns as f64;
        let cell = CellStyle {
            width: pitch - (CELL_GAP_SHARE * pitch).max(MIN_CELL_GAP),
            height: cx.layout.cell_height,
            details: cx.cell_details(),
            command_ems: cx.layout.material.long_write_ems,
            has_large_terms: cx.layout.has_large_terms,
        };
        Columns {
            left: cx.layout.logs_left,
            pitch,
            cell,
        }
    }

    fn center(self, column: usize, y: f64) -> Point {
        point(
            self.left + column as f64 * self.pitch + self.cell.width / 2.0,
            y,
        )
    }
}

/// One index of one server's log.
#[derive(Clone, PartialEq, Debug)]
struct Slot {
    index: u64,
    entry: Option<Cell>,
    overwritten: Option<Cell>,
    /// Whether a decision has compared or counted the entry.
    is_outlined: bool,
    /// The symbol for the selected leader's `matchIndex` or `nextIndex`, if either is here.
    mark: Option<&'static str>,
}

/// The visible part of one server's log.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct LogView {
    id: ServerId,
    is_down: bool,
    columns: Columns,
    slots: Vec<Slot>,
    /// The preferred font size of overwritten entries.
    overwritten_font: f64,
    /// The last index that has been discarded.
    base_index: u64,
    /// The last index that the snapshot covers. A server may keep some of the entries in its
    /// snapshot.
    snapshot_index: u64,
    last_index: u64,
    /// The terms of the nearest entries that are out of view, on the left and on the right.
    hidden: [Option<Term>; 2],
    /// The words that stand in for a log that ends before the window.
    early_end: Option<String>,
}

impl LogView {
    pub(super) fn new(cx: &Context<'_>, window: LogWindow, host: &Host) -> LogView {
        let node = host.node();
        let base_index = node.log().base().index.0;
        let last_index = node.log().last().index.0;

        let columns = Columns::new(cx, window);
        let mut slots = visible_slots(cx, window, host);
        for cell in slots.iter_mut().filter_map(|slot| slot.entry.as_mut()) {
            cell.text = columns.cell.fit(&cx.layout.material.names, &cell.text);
        }
        let hidden = hidden_terms(window, host, &slots);
        LogView {
            id: host.id(),
            is_down: !host.is_up(),
            columns,
            slots,
            overwritten_font: if cx.options.is_presentation {
                cx.layout.font
            } else {
                MIN_FONT
            },
            base_index,
            snapshot_index: node
                .snapshot()
                .map_or(base_index, |snapshot| snapshot.last.index.0),
            last_index,
            hidden,
            early_end: early_end(window, last_index),
        }
    }

    /// Draws the log, with the middle of its row at height 0.
    pub(super) fn draw(&self, layout: &Layout) -> SvgPart {
        let style = self.columns.cell;
        let (status_y, y) = layout.row_lines();
        let mut drawing = Drawing::default();
        self.draw_hidden_entries(&mut drawing, layout, y);

        let compacted = self
            .slots
            .partition_point(|slot| slot.index <= self.base_index);
        if compacted > 0 {
            let [first, last] = [0, compacted - 1].map(|column| self.columns.center(column, y));
            style.draw_snapshot(&mut drawing, first, last, self.snapshot_index);
        }

        let room_below = layout.pitch + status_y - y - layout.label_height().midpoint(style.height);
        for (column, slot) in self.slots.iter().enumerate().skip(compacted) {
            let at = self.columns.center(column, y);
            self.draw_slot(&mut drawing, at, slot);
            if let Some(overwritten) = &slot.overwritten {
                style.draw_overwritten(
                    &mut drawing,
                    at,
                    room_below,
                    self.overwritten_font,
                    overwritten,
                );
            }
        }

        if layout.has_row_text() {
            self.draw_annotations(&mut drawing, layout, y);
        }

        let class = classes(&["log"], &[(self.is_down, "is-down")]);
        let mut part = SvgPart::decorative(format!("log-{}", self.id), class, drawing);
        part.accessible_name = self.accessible_name();
        part
    }

    fn draw_annotations(&self, drawing: &mut Drawing, layout: &Layout, y: f64) {
        for (column, slot) in self.slots.iter().enumerate() {
            if let Some(mark) = slot.mark {
                let at = self.columns.center(column, y);
                self.columns.cell.draw_mark(drawing, at, mark);
            }
        }

        if let Some(words) = &self.early_end {
            let at = point(layout.logs_left + EARLY_END_INDENT, y);
            let line = TextBox::new(
                Anchor::Start,
                at,
                layout.font,
                layout.logs_width() - EARLY_END_INDENT,
            );
            line.draw(drawing, "value", words);
        }
    }

    fn draw_slot(&self, drawing: &mut Drawing, at: Point, slot: &Slot) {
        let style = self.columns.cell;
        let mut outline = style.area(at);
        if let Some(cell) = &slot.entry {
            // The page lets an entry that has just arrived settle into its place.
            let is_new = slot.index == self.last_index
                && matches!(cell.state, CellState::Unsynced | CellState::Open);
            let class = if is_new && !cell.text.is_empty() && !slot.is_outlined {
                "slot is-new"
            } else {
                "slot"
            };
            drawing.group(class, |drawing| style.draw(drawing, at, cell));
            outline = style.outline(at, cell);
        } else {
            outline.draw(drawing, "cell gap");
        }

        if slot.is_outlined {
            outline
                .grown((OUTLINE_GAP_SHARE * style.height).min(MAX_OUTLINE_GAP))
                .draw(drawing, "compared");
        }
    }

    /// Draws the edges of further cells on each side where the log continues.
    fn draw_hidden_entries(&self, drawing: &mut Drawing, layout: &Layout, y: f64) {
        let right = layout.logs_right() - self.columns.pitch + self.columns.cell.width;
        let edges = [(layout.logs_left, -EDGE_PITCH), (right, EDGE_PITCH)];
        for (term, (edge, step)) in self.hidden.into_iter().zip(edges) {
            let Some(term) = term else { continue };
            for depth in [1.0, 2.0] {
                let height = layout.cell_height * (1.0 - EDGE_SHRINK * depth);
                RoundedBox::new(
                    point(edge + step * depth, y),
                    EDGE_WIDTH,
                    height,
                    EDGE_CORNER,
                )
                .draw(drawing, &classes(&["more-cells", &term_class(term)], &[]));
            }
        }
    }

    fn accessible_name(&self) -> String {
        let mut name = t!("cluster-log", server = self.id);
        if let Some(words) = &self.early_end {
            name.extend([", ", words]);
        }

        for slot in &self.slots {
            let Some(cell) = &slot.entry else { continue };
            let state = match cell.state {
                CellState::Committed => t!("cluster-committed"),
                CellState::Skipped => t!("cluster-skipped"),
                CellState::Open => t!("cluster-uncommitted"),
                CellState::Unsynced => t!("cluster-unsynced"),
            };
            name += &t!(
                "cluster-cell",
                index = slot.index,
                term = cell.term,
                command = cell.text,
                state
            );
        }
        name
    }
}

fn visible_slots(cx: &Context<'_>, window: LogWindow, host: &Host) -> Vec<Slot> {
    let log = host.node().log();
    let mut slots: Vec<Slot> = window
        .indexes(host)
        .map(|index| slot_at(cx, host, Index(index)))
        .collect();

    for removed in cx.world.overwritten_entries() {
        let entry = &removed.entry;
        // With a rule disabled, a follower removes entries and appends them again.
        if removed.server == host.id()
            && log.get(entry.index) != Some(entry)
            && let Some(slot) = slots.iter_mut().find(|slot| slot.index == entry.index.0)
        {
            slot.overwritten = Some(entry_cell(cx, entry, CellState::Open));
        }
    }
    slots
}

fn hidden_terms(window: LogWindow, host: &Host, slots: &[Slot]) -> [Option<Term>; 2] {
    let log = host.node().log();
    let last_index = log.last().index.0;
    let before = (window.first - 1).min(last_index);

    // A no-op without a column must not look like a write beyond the edge.
    let mut after = slots.last().map_or(0, |slot| slot.index + 1);
    while !window.has_column(host, after) {
        after += 1;
    }

    // An entry whose term was lost to compaction is drawn in the gray of term 0.
    let term_at = |index| {
        (1..=last_index)
            .contains(&index)
            .then(|| log.term_at(Index(index)).unwrap_or_default())
    };
    [term_at(before), term_at(after)]
}

/// Returns whether marking an entry until it is on disk would only be a flash without consequence.
fn is_write_fleeting(cx: &Context<'_>, host: &Host) -> bool {
    // A paused picture does not flash.
    if !cx.viewport.is_playing {
        return false;
    }

    // With a faulty disk or a disabled rule, the outcome may depend on what has been stored.
    let disk = host.disk();
    if disk.state() != DiskState::default() || !cx.world.ever_disabled_rules().is_empty() {
        return false;
    }

    let settings = cx.world.settings();
    let slowest_write_us = disk.latency().unwrap_or(settings.disk).max_us;
    let fastest_message_us = settings.link.latency.min_us;
    slowest_write_us < fastest_message_us / 2
}

fn slot_at(cx: &Context<'_>, host: &Host, index: Index) -> Slot {
    // The others may commit an entry that this server's disk has yet to store.
    let is_pending = host.disk().pending().next().is_some() && index > host.node().stable_index();
    let entry = host.node().log().get(index);
    let state = if is_pending && !is_write_fleeting(cx, host) {
        CellState::Unsynced
    } else if entry.is_some_and(|entry| host.has_skipped(entry.position())) {
        CellState::Skipped
    } else if index <= host.committed() {
        CellState::Committed
    } else {
        CellState::Open
    };

    let is_outlined = cx
        .pacer
        .labels()
        .filter(|shown| shown.is_prominent)
        .any(|shown| shown.label.outlined.contains(&(host.id(), index)));
    Slot {
        index: index.0,
        entry: entry.map(|entry| entry_cell(cx, entry, state)),
        overwritten: None,
        mark: progress_mark(cx, host.id(), index),
        is_outlined,
    }
}

fn progress_mark(cx: &Context<'_>, id: ServerId, index: Index) -> Option<&'static str> {
    let (matched, next) = match_and_next(cx.selected_leader()?, id)?;
    if index == next {
        return Some(NEXT_MARK);
    }
    (index == matched).then_some(MATCH_MARK)
}

/// Says where a log ends if that is before the window, in which it would look empty.
fn early_end(window: LogWindow, last_index: u64) -> Option<String> {
    if !(1..window.first).contains(&last_index) {
        return None;
    }
    if !window.has_indexes {
        return Some(t!("drawing-log-ends-earlier").to_owned());
    }
    Some(t!("drawing-log-ends", index = last_index))
}

fn entry_cell(cx: &Context<'_>, entry: &Entry<Command>, state: CellState) -> Cell {
    let mut text = cell_text(cx.world, entry);

    // Even a generated value matters once the servers disagree about it. The entries of initial
    // logs differ in their terms, and no client wrote their values.
    if text.is_empty()
        && cx.disputed_index() == Some(entry.index.0)
        && let Some(command) = entry.command()
        && !is_filler(entry, command)
        && let CommandKind::Set { value } = command.kind()
    {
        text = [command.key(), "=", value].concat();
    }

    Cell {
        term: entry.term,
        text,
        is_noop: matches!(entry.payload, Payload::Noop),
        state,
    }
}
