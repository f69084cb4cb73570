//! Draws each server's log as a row of cells, and the heading that the logs share.

use raftworks_core::Entry;
use raftworks_sim::{Command, CommandKind, DiskState, Host, Index, Payload, ServerId, Term};

use super::cells::{Cell, CellState, CellStyle, MATCH_MARK, NEXT_MARK};
use super::context::{Context, match_and_next};
use super::geometry::{RoundedBox, point};
use super::layout::Layout;
use super::text::{self, TextBox};
use super::window::LogWindow;
use super::{Control, SvgPart, classes};
use crate::describe::{cell_text, is_filler};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::markup::term_colors::term_class;
use crate::t;

/// The least height of a pointer target, in CSS pixels.
const MIN_TARGET: f64 = 24.0;
/// The least width of the scroll bar's thumb, relative to its track.
const MIN_THUMB_SHARE: f64 = 0.15;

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
            width: pitch - (0.1 * pitch).max(3.0),
            height: cx.layout.cell_height,
            details: cx.cell_details(),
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
    /// The last index that has been discarded.
    base_index: u64,
    /// The last index that the snapshot covers. A server may keep some of the entries in its snapshot.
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

        let slots = slots(cx, window, host);
        let hidden = hidden_terms(window, host, &slots);
        LogView {
            id: host.id(),
            is_down: !host.is_up(),
            columns: Columns::new(cx, window),
            slots,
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
                style.draw_overwritten(&mut drawing, at, room_below, overwritten);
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
            let at = point(layout.logs_left + 5.0, y);
            let line = TextBox::new(Anchor::Start, at, layout.font, layout.logs_width() - 5.0);
            line.draw(drawing, "value", words);
        }
    }

    fn draw_slot(&self, drawing: &mut Drawing, at: Point, slot: &Slot) {
        let style = self.columns.cell;
        let mut outline = style.area(at);
        if let Some(cell) = &slot.entry {
            // The page lets an entry that has just arrived settle into its place.
            let is_new = slot.index == self.last_index && cell.state != CellState::Committed;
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
                .grown((0.08 * style.height).min(3.0))
                .draw(drawing, "compared");
        }
    }

    /// Draws the edges of further cells on each side where the log continues.
    fn draw_hidden_entries(&self, drawing: &mut Drawing, layout: &Layout, y: f64) {
        let right = layout.logs_right() - self.columns.pitch + self.columns.cell.width;
        let edges = [(layout.logs_left, -3.4), (right, 3.4)];
        for (term, (edge, step)) in self.hidden.into_iter().zip(edges) {
            let Some(term) = term else { continue };
            for depth in [1.0, 2.0] {
                let height = layout.cell_height * (1.0 - 0.16 * depth);
                RoundedBox::new(point(edge + step * depth, y), 1.8, height, 1.0)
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

fn slots(cx: &Context<'_>, window: LogWindow, host: &Host) -> Vec<Slot> {
    let log = host.node().log();
    let mut slots: Vec<Slot> = window
        .indexes(host)
        .map(|index| slot(cx, host, Index(index)))
        .collect();

    for removed in cx.world.overwritten_entries() {
        let entry = &removed.entry;
        // With a rule disabled, a follower removes entries and appends them again.
        if removed.server == host.id()
            && log.get(entry.index) != Some(entry)
            && let Some(slot) = slots.iter_mut().find(|slot| slot.index == entry.index.0)
        {
            slot.overwritten = Some(cell(cx, entry, CellState::Open));
        }
    }
    slots
}

/// Returns the terms of the nearest entries to the left and to the right of `slots`.
fn hidden_terms(window: LogWindow, host: &Host, slots: &[Slot]) -> [Option<Term>; 2] {
    let log = host.node().log();
    let last_index = log.last().index.0;
    let before = (window.first - 1).min(last_index);

    // A no-op without a column must not look like a write beyond the edge.
    let mut after = slots.last().map_or(0, |slot| slot.index + 1);
    while !window.has_column(host, after) {
        after += 1;
    }

    // The term of a compacted entry is unknown. It is drawn in the gray of term 0.
    let term_at = |index| {
        (1..=last_index)
            .contains(&index)
            .then(|| log.term_at(Index(index)).unwrap_or_default())
    };
    [term_at(before), term_at(after)]
}

/// Returns whether marking an entry until it is on disk would only be a flash without consequence.
fn is_write_fleeting(cx: &Context<'_>, host: &Host) -> bool {
    let disk = host.disk();
    let settings = cx.world.settings();
    let write_us = disk.latency().unwrap_or(settings.disk).max_us;
    cx.viewport.is_playing
        && disk.state() == DiskState::default()
        && write_us < settings.link.latency.min_us / 2
        && cx.world.ever_disabled_rules().is_empty()
}

fn slot(cx: &Context<'_>, host: &Host, index: Index) -> Slot {
    // The others may commit an entry that this server's disk has yet to store.
    let is_pending = host.disk().pending().next().is_some() && index > host.node().stable_index();
    let state = if is_pending && !is_write_fleeting(cx, host) {
        CellState::Unsynced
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
        entry: host
            .node()
            .log()
            .get(index)
            .map(|entry| cell(cx, entry, state)),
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

fn cell(cx: &Context<'_>, entry: &Entry<Command>, state: CellState) -> Cell {
    let mut text = cell_text(cx.world, entry);

    // Even a generated value matters once the servers disagree about it. The entries of initial logs
    // differ in their terms, and no client wrote their values.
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

/// Draws a band behind each index that the caption names, and a red one where the logs disagree.
pub(super) fn marked_columns(cx: &Context<'_>, window: LogWindow) -> SvgPart {
    let columns = Columns::new(cx, window);
    let top = cx.layout.heading_y() - 0.75 * cx.layout.small_font();
    let bottom = cx.layout.lanes_extent().1;
    let has_text = cx.world.caption().is_some() || cx.world.scenario().is_challenge();

    let mut drawing = Drawing::default();
    for (column, index) in heading_indexes(cx, window).enumerate() {
        let band = RoundedBox::new(
            columns.center(column, top.midpoint(bottom)),
            columns.pitch,
            bottom - top,
            7.0,
        );
        if cx.disputed_index() == Some(index) {
            band.draw(&mut drawing, "disputed");
        } else if has_text && window.has_indexes && cx.mentions.indexes.contains(&index) {
            band.draw(&mut drawing, "named");
        }
    }
    SvgPart::decorative("columns", "marked-columns", drawing)
}

/// Returns the index of each column, as it is in the first server's log.
fn heading_indexes(cx: &Context<'_>, window: LogWindow) -> impl Iterator<Item = u64> {
    cx.world
        .hosts()
        .iter()
        .take(1)
        .flat_map(move |host| window.indexes(host))
}

/// Draws the heading of the logs. It is a slider if they do not fit.
pub(super) fn heading(cx: &Context<'_>, window: LogWindow) -> SvgPart {
    let layout = cx.layout;
    let mut drawing = Drawing::default();
    if window.has_indexes {
        draw_indexes(&mut drawing, cx, window);
    } else {
        draw_writes_heading(&mut drawing, cx, window);
    }

    if window.max_first == 1 {
        return SvgPart::decorative("log-head", "log-head", drawing);
    }

    draw_scroll_bar(&mut drawing, layout, window);
    if window.is_pinned {
        let button = follow_button(layout);
        button.draw(&mut drawing, "plate");
        let line = TextBox::centered(button.center, layout.small_font(), button.width - 8.0);
        line.draw(&mut drawing, "words", t!("drawing-follow"));
    }

    SvgPart {
        accessible_name: t!("cluster-log-slider").to_owned(),
        control: Some(Control::LogSlider {
            first: window.first,
            max: window.max_first,
        }),
        ..SvgPart::decorative("log-head", "log-head", drawing)
    }
}

/// Returns the area of the heading.
pub(super) fn slider(layout: &Layout) -> RoundedBox {
    let center = point(
        layout.logs_left.midpoint(layout.logs_right()),
        layout.heading_y() + 1.0,
    );
    RoundedBox::new(center, layout.logs_width(), MIN_TARGET, 6.0)
}

/// Returns the area of the button that lets the window follow the run again.
pub(super) fn follow_button(layout: &Layout) -> RoundedBox {
    let size = layout.small_font();
    let width = text::width(t!("drawing-follow"), size) + 1.4 * size;
    RoundedBox::new(
        point(layout.logs_left - width / 2.0 - 4.0, layout.heading_y()),
        width,
        1.55 * size,
        size,
    )
}

fn draw_indexes(drawing: &mut Drawing, cx: &Context<'_>, window: LogWindow) {
    let columns = Columns::new(cx, window);
    let y = cx.layout.heading_y();
    let size = cx.layout.small_font();

    // While the window is pinned, the follow button takes the place of this word.
    if !window.is_pinned {
        let line = TextBox::new(Anchor::End, point(columns.left - 3.0, y), size, f64::MAX);
        line.draw(drawing, "note", t!("drawing-index"));
    }

    // If the numbers are too long to stand side by side, only every second or third is drawn.
    let end = window.first.saturating_add(window.columns);
    let widest = text::width(&end.to_string(), size) + 3.0;
    let step = (widest / columns.pitch).ceil();
    for (column, index) in heading_indexes(cx, window).enumerate() {
        if index.is_multiple_of(step as u64) {
            let line = TextBox::centered(columns.center(column, y), size, step * columns.pitch);
            line.draw(drawing, "index", &index.to_string());
        }
    }
}

/// Says what logs without indexes are, or divides them at the time of a crash.
fn draw_writes_heading(drawing: &mut Drawing, cx: &Context<'_>, window: LogWindow) {
    let layout = cx.layout;
    let columns = Columns::new(cx, window);
    let line = |anchor, x, width| {
        TextBox::new(
            anchor,
            point(x, layout.heading_y()),
            layout.small_font(),
            width,
        )
    };

    // The first entry of the log is a no-op, and every later one before the crash is a write.
    let first_after = cx.options.writes_before_crash.map(|writes| writes + 2);
    let Some(column) = heading_indexes(cx, window).position(|index| Some(index) == first_after)
    else {
        let heading = line(Anchor::Start, columns.left, layout.logs_width());
        heading.draw(drawing, "index", t!("drawing-writes"));
        return;
    };

    let x = columns.center(column, 0.0).x - columns.pitch / 2.0;
    let before = line(Anchor::End, x - 7.0, x);
    let after = line(Anchor::Start, x + 7.0, layout.width - x - 9.0);
    before.draw(drawing, "index", t!("drawing-before-crash"));
    after.draw(drawing, "index", t!("drawing-after"));
    draw_divider(drawing, cx, x);
}

/// Draws a vertical line through the heading and the logs. It is interrupted, so that it crosses no
/// label.
fn draw_divider(drawing: &mut Drawing, cx: &Context<'_>, x: f64) {
    let layout = cx.layout;
    let (_, cells_y) = layout.row_lines();
    let mut stroke =
        |y: f64, reach: f64| drawing.line("divider", point(x, y - reach), point(x, y + reach));

    stroke(layout.heading_y(), 0.6 * layout.small_font());
    for row in 0..cx.world.hosts().len() {
        stroke(layout.row_y(row) + cells_y, layout.cell_height / 2.0 + 3.0);
    }
}

fn draw_scroll_bar(drawing: &mut Drawing, layout: &Layout, window: LogWindow) {
    let area = slider(layout);
    area.draw(drawing, "mark");

    let track = RoundedBox::new(
        point(area.center.x, layout.lanes_extent().0 - 2.5),
        area.width,
        2.0,
        1.0,
    );
    track.draw(drawing, "scroll-track");

    let hidden = (window.max_first - 1) as f64;
    let visible_share = window.columns as f64 / (hidden + window.columns as f64);
    let width = track.width * visible_share.max(MIN_THUMB_SHARE);
    let shift = (track.width - width) * ((window.first - 1) as f64 / hidden - 0.5);
    let thumb = RoundedBox {
        width,
        ..track.at(track.center.offset(shift, 0.0))
    };
    thumb.draw(drawing, "scroll-thumb");
}
