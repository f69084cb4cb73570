//! The log table, with one row per server and one column per log index.
//!
//! Only the visible rows and columns are rendered. Hovering over an entry shows when each server
//! received it and when it was committed.

use raftworks_view::markup::term_colours::term_class;
use raftworks_view::panels::entry_replication::{
    EntryReplica, EntryReplicationView, entry_replication,
};
use raftworks_view::panels::logs;
use raftworks_view::panels::logs::{
    EntryKind, EntryView, LogCell, LogRow, LogsView, NUMBER_HEADINGS, number_label,
};
use raftworks_view::selection::hover::HoverTarget;
use raftworks_view::selection::{Selection, lane_of};
use raftworks_view::{panels, t};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::components::{button, button_if, use_size, use_view_model};
use crate::platform;
use crate::player::{Player, UpdateRate};

/// Minimum height of a row in CSS pixels, as in the style sheet.
const ROW_PX: f64 = 35.0;
/// Number of rows rendered from the first visible one.
const RENDERED_ROWS: usize = 25;
/// Wheel delta that scrolls by one column.
const WHEEL_DELTA_PER_COLUMN: f64 = 40.0;

/// Minimum width of a column including its spacing, in CSS pixels.
const COLUMN_PX: f64 = 42.0;
/// Widths that the server names and the numbers take, in CSS pixels, as in the style sheet.
const NAMES_PX: f64 = 78.0;
const NUMBERS_PX: f64 = 111.0;
/// Minimum number of columns, and the number to which a short log is filled with empty ones.
const MIN_COLUMNS: u64 = 3;
const PREFERRED_COLUMNS: u64 = 6;
/// Font size of a snapshot's label, in CSS pixels.
const SNAPSHOT_FONT_PX: f64 = 11.5;

/// Properties of [`Logs`].
#[derive(Properties, PartialEq)]
pub(crate) struct LogsProps {
    pub player: Player,
    pub selection: Selection,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
    /// Whether there are columns for `commitIndex`, `matchIndex` and `nextIndex`.
    pub has_numbers: bool,
}

/// The division of the table's width.
#[derive(Clone, Copy)]
struct TableLayout {
    /// Whether there are columns for `commitIndex`, `matchIndex` and `nextIndex`.
    has_numbers: bool,
    /// Width that is left for the logs, in CSS pixels.
    logs_px: f64,
    max_columns: u64,
}

impl TableLayout {
    fn new(width_px: f64, has_numbers: bool) -> TableLayout {
        let logs_px = width_px - NAMES_PX - if has_numbers { NUMBERS_PX } else { 0.0 };
        let max_columns = ((logs_px / COLUMN_PX) as u64).max(MIN_COLUMNS);
        TableLayout {
            has_numbers,
            logs_px,
            max_columns,
        }
    }
}

/// Position of a cell: row number and log index.
type CellPosition = (usize, u64);

/// The log table panel.
#[component]
pub(crate) fn Logs(props: &LogsProps) -> Html {
    // First visible log index. `None` follows the end of the log.
    let first = use_state_eq(|| None::<u64>);
    let top = use_state_eq(|| 0_usize);
    let hovered = use_state_eq(|| None::<CellPosition>);
    let cursor = use_state_eq(|| None::<CellPosition>);
    // The section's height depends on its width, so observing the section itself would resize it
    // from within the observer. An empty child has the same width and no height.
    let ruler = use_node_ref();
    let (width, _) = use_size(&ruler);
    let layout = TableLayout::new(width, props.has_numbers);
    let view = use_view_model(
        &props.player,
        UpdateRate::Throttled,
        (*first, layout.max_columns, *top, props.selection),
        |(first, max_columns, top, selection), run, _| {
            let needed = logs::columns_needed(run.world());
            // A challenge's cells spell out their term, so they are wider.
            let columns = if run.scenario().is_challenge() {
                needed.max(MIN_COLUMNS)
            } else {
                needed.max(PREFERRED_COLUMNS)
            };
            let shown = top.saturating_sub(2)..top + RENDERED_ROWS;
            logs::logs(
                run.world(),
                *selection,
                *first,
                columns.min(*max_columns),
                &shown,
            )
        },
    );
    let replication = use_view_model(
        &props.player,
        UpdateRate::Throttled,
        hovered.or(*cursor),
        |position, run, _| {
            let (row, index) = (*position)?;
            let id = run.world().hosts().get(row)?.id();
            entry_replication(run, id, index)
        },
    );
    let onscroll = {
        let top = top.clone();
        Callback::from(move |event: Event| {
            if let Some(container) = event.target_dyn_into::<Element>() {
                top.set((f64::from(container.scroll_top()) / ROW_PX) as usize);
            }
        })
    };
    // Use event delegation. Per-cell listeners would be replaced by the hundred several times a
    // second.
    let to_cell = |state: &UseStateHandle<Option<CellPosition>>, cells: &'static str| {
        let state = state.setter();
        Callback::from(move |event: MouseEvent| {
            if let Some(position) = cell_at(&event, cells) {
                state.set(Some(position));
            }
        })
    };
    let (onmouseover, onclick) = (to_cell(&hovered, "td"), to_cell(&cursor, "td.entry"));
    let clear_hover = Callback::from(move |()| hovered.set(None));
    let onkeydown = key_handler(&view, &first, &cursor, clear_hover.clone());
    let onmouseleave = clear_hover.reform(|_: MouseEvent| ());
    let row = |(number, row)| draw_row(props, (layout, &view), number, row, *cursor);
    html! {
        <section class="logs" data-part="logs" aria-label={t!("cluster-logs")}>
            <div class="panel-head">
                <h2>{ t!("cluster-logs") }</h2>
                <div class="window">{ paging_buttons(&view, &first) }</div>
            </div>
            <div
                class="log-scroll"
                tabindex="0"
                role="group"
                aria-label={t!("log-grid")}
                {onscroll}
                onwheel={wheel_handler(&view, &first)}
                {onkeydown}
                {onmouseleave}
            >
                <table>
                    <thead>{ header_row(&view, layout) }</thead>
                    <tbody {onmouseover} {onclick}>{ for view.rows.iter().enumerate().map(row) }</tbody>
                </table>
            </div>
            if layout.has_numbers {
                <p class="log-note" data-part="log-note">{ &view.note }</p>
            }
            { replication_history(&props.player, replication.as_ref().as_ref()) }
            <div ref={ruler} />
        </section>
    }
}

/// Returns the position of the event's target, if it is inside a cell that matches the selector
/// `cells`.
fn cell_at(event: &MouseEvent, cells: &str) -> Option<CellPosition> {
    let cell = event.target_dyn_into::<Element>()?.closest(cells).ok()??;
    let row = cell.parent_element()?.get_attribute("data-row")?;
    Some((
        row.parse().ok()?,
        cell.get_attribute("data-index")?.parse().ok()?,
    ))
}

/// Renders the buttons that page through the log indexes.
fn paging_buttons(view: &LogsView, first: &UseStateHandle<Option<u64>>) -> Html {
    if view.longest < view.columns {
        return Html::default();
    }
    let go = |to: Option<u64>| {
        let first = first.clone();
        Callback::from(move |()| first.set(to))
    };
    let page = view.columns.saturating_sub(2).max(1);
    let before = view.first.saturating_sub(page).max(1);
    html! {
        <>
            { button("‹‹", "log-first", t!("cluster-first-entries"), go(Some(1))) }
            { button("‹", "log-earlier", t!("cluster-earlier-entries"), go(Some(before))) }
            { range_input(view, go(None), first.setter()) }
            { button("›", "log-later", t!("cluster-later-entries"), go(Some(view.first + page))) }
            { button_if(!first.is_none(), "››", "log-end", t!("cluster-latest-entries"), go(None)) }
        </>
    }
}

/// Returns a handler that scrolls through the indexes on horizontal or Shift+wheel input.
fn wheel_handler(view: &LogsView, first: &UseStateHandle<Option<u64>>) -> Callback<WheelEvent> {
    let (first, at, max_first) = (first.clone(), view.first, max_first_index(view));
    Callback::from(move |event: WheelEvent| {
        let (dx, dy) = (event.delta_x(), event.delta_y());
        let sideways = if event.shift_key() && dx == 0.0 {
            dy
        } else {
            dx
        };
        if event.shift_key() || dx.abs() > dy.abs() {
            event.prevent_default();
            let by = (sideways / WHEEL_DELTA_PER_COLUMN).round() as i64;
            first.set(Some(at.saturating_add_signed(by).clamp(1, max_first)));
        }
    })
}

/// Returns the highest index that can be in the first column.
fn max_first_index(view: &LogsView) -> u64 {
    (view.longest + 2).saturating_sub(view.columns).max(1)
}

/// Renders the visible index range, with an editable first index.
fn range_input(view: &LogsView, end: Callback<()>, first: UseStateSetter<Option<u64>>) -> Html {
    let last_shown = (view.first + view.columns - 1).min(view.longest);
    let onchange = Callback::from(move |event: Event| {
        let field = event.target_dyn_into::<HtmlInputElement>();
        match field.and_then(|field| field.value().trim().parse::<u64>().ok()) {
            Some(index) => first.set(Some(index.max(1))),
            None => end.emit(()),
        }
    });
    html! {
        <span class="range">
            <input
                type="text"
                inputmode="numeric"
                data-part="log-from"
                id="log-from"
                aria-label={t!("log-first-shown")}
                value={platform::value_unless_focused("log-from", &view.first.to_string())}
                {onchange}
            />
            { t!("cluster-range", first = "", last = last_shown, total = view.longest) }
        </span>
    }
}

fn header_row(view: &LogsView, layout: TableLayout) -> Html {
    let headings = NUMBER_HEADINGS.iter().filter(|_| layout.has_numbers);
    let columns = view.first..view.first + view.columns;
    html! {
        <tr>
            <th key="who" class="row-name" scope="col">{ t!("log-index") }</th>
            { for columns.map(|index| html! {
                <th key={index} scope="col" class={classes!(view.named.contains(&index).then_some("named"))} data-of={HoverTarget::index(index).to_string()}>
                    { index }
                </th>
            }) }
            { for headings.map(|[name, suffix]| html! {
                <th key={*name} scope="col" class={classes!("number", *name)}>
                    { *name }
                    <wbr />
                    { *suffix }
                </th>
            }) }
        </tr>
    }
}

fn draw_row(
    props: &LogsProps,
    (layout, view): (TableLayout, &LogsView),
    row_number: usize,
    row: &LogRow,
    cursor: Option<CellPosition>,
) -> Html {
    let selection = Selection::Server(row.id);
    let target = HoverTarget::server(lane_of(row.id));
    let onclick = props.select.reform(move |_: MouseEvent| selection);
    let class = classes!(
        (!row.up).then_some("down"),
        row.ends_side.then_some("ends-side"),
        (props.selection == selection).then_some("selected")
    );
    let draw = |log_cell: &LogCell| {
        let mut overwritten = row.overwritten.iter();
        let overwritten = overwritten.find(|(index, _)| *index == log_cell.index);
        let class = classes!(
            (cursor == Some((row_number, log_cell.index))).then_some("chosen"),
            view.named.contains(&log_cell.index).then_some("named"),
        );
        let label = |entry: &EntryView| entry_label(entry, view, layout);
        let overwritten = overwritten.map(|(_, entry)| overwritten_entry(entry, view));
        cell(log_cell, target, class, label, overwritten)
    };
    let snapshot = row.log.snapshot.map(|block| {
        let width_px = layout.logs_px * block.columns as f64 / view.columns as f64 - 3.0;
        let (label, title) = (
            block.label(width_px, SNAPSHOT_FONT_PX),
            t!("log-snapshot-to", index = block.last),
        );
        html! {
            <td key="snapshot" class="compacted" colspan={block.columns.to_string()} {title}>
                <span>{ label }</span>
            </td>
        }
    });
    let is_rendered = snapshot.is_some() || !row.log.cells.is_empty();
    let numbers = NUMBER_HEADINGS
        .iter()
        .zip(row.numbers)
        .filter(|_| layout.has_numbers && is_rendered);
    let numbers = numbers.map(|([name, _], number)| {
        html! { <td key={*name} class={classes!("number", *name)}>{ number_label(number) }</td> }
    });
    html! {
        <tr key={row.id.0.to_string()} {class} data-row={row_number.to_string()}>
            <th key="who" class="row-name" scope="row" data-of={target.to_string()}>
                <button type="button" class="bare" title={row.title.clone()} {onclick}>
                    <b>{ format!("S{}", row.id) }</b>
                    { " " }
                    <span>{ row.role }</span>
                    <span class="hidden">{ &row.title }</span>
                </button>
            </th>
            { for snapshot.into_iter().chain(row.log.cells.iter().map(draw)).chain(numbers) }
        </tr>
    }
}

/// Renders the text of a cell: the term above the command, or else the term alone.
fn entry_label(entry: &EntryView, view: &LogsView, layout: TableLayout) -> Html {
    /// Width of a column from which there is room for the word "term", in CSS pixels.
    const WIDE_COLUMN_PX: f64 = 58.0;
    if view.shows_commands {
        html! { <>{ entry.term.0 }<small>{ &entry.command }</small></> }
    } else if layout.logs_px / view.columns as f64 >= WIDE_COLUMN_PX {
        html! { { t!("drawing-term", term = entry.term) } }
    } else {
        html! { { entry.term.0 } }
    }
}

/// Renders an entry that has been overwritten, to hang below its successor.
fn overwritten_entry(entry: &EntryView, view: &LogsView) -> Html {
    let text = if view.shows_commands {
        entry.command.clone()
    } else {
        t!("drawing-term", term = entry.term)
    };
    html! {
        <del class={term_class(entry.term)} title={t!("drawing-overwritten")}>
            <span class="hidden">{ t!("drawing-overwritten") }{ " " }</span>{ text }
        </del>
    }
}

fn cell(
    cell: &LogCell,
    row: HoverTarget,
    chosen: Classes,
    label: impl Fn(&EntryView) -> Html,
    overwritten: Option<Html>,
) -> Html {
    let index = cell.index.to_string();
    let Some(entry) = &cell.entry else {
        return html! {
            <td key={cell.index} class={classes!("gap", chosen)} data-index={index}><span></span>{ overwritten }</td>
        };
    };
    let kind = match entry.kind {
        EntryKind::Command => None,
        EntryKind::Noop => Some("noop"),
        EntryKind::Configuration => Some("configuration"),
    };
    let state = if entry.committed {
        "committed"
    } else {
        "uncommitted"
    };
    let unsynced = (!entry.durable).then_some("unsynced");
    let class = classes!(
        "entry",
        term_class(entry.term),
        state,
        unsynced,
        kind,
        chosen
    );
    let target = row.with_entries(cell.index, cell.index).to_string();
    html! {
        <td key={cell.index} {class} title={cell.title.clone()} data-index={index} data-of={target}>
            <span>{ label(entry) }</span>{ overwritten }
        </td>
    }
}

/// Returns a handler that moves the cursor with the arrow keys, clears the hover and keeps the
/// cursor in view.
fn key_handler(
    view: &LogsView,
    first: &UseStateHandle<Option<u64>>,
    cursor: &UseStateHandle<Option<CellPosition>>,
    clear_hover: Callback<()>,
) -> Callback<KeyboardEvent> {
    let (first, cursor) = (first.clone(), cursor.clone());
    let (at, columns, longest, max_first) = (
        view.first,
        view.columns,
        view.longest,
        max_first_index(view),
    );
    let rows = view.rows.len();
    Callback::from(move |event: KeyboardEvent| {
        let (row, index) = cursor.unwrap_or((0, (at + columns).min(longest + 1)));
        let next = match event.key().as_str() {
            "ArrowLeft" => (row, index.saturating_sub(1).max(1)),
            "ArrowRight" => (row, (index + 1).min(longest)),
            "ArrowUp" => (row.saturating_sub(1), index),
            "ArrowDown" => ((row + 1).min(rows.saturating_sub(1)), index),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        cursor.set(Some(next));
        clear_hover.emit(());
        if next.1 < at {
            first.set(Some(next.1));
        } else if next.1 >= at + columns {
            first.set(Some(
                (next.1 + 1).saturating_sub(columns).clamp(1, max_first),
            ));
        }
    })
}

/// Renders the replication history of an entry. Each time is a button that seeks to that event.
fn replication_history(player: &Player, view: Option<&EntryReplicationView>) -> Html {
    let seek_button = |since: &(u64, String)| {
        let (player, number) = (player.clone(), since.0);
        let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(number));
        html! { <button type="button" class="moment" {onclick}>{ &since.1 }</button> }
    };
    let replica = |replica: &EntryReplica| {
        html! {
            <span key={replica.id.0.to_string()} class="journey-stop"><b>{ format!("S{} ", replica.id) }</b>
                { replica.since.as_ref().map_or_else(|| html! {
                    { panels::entry_replication::status_label(replica.status) }
                }, seek_button) }
            </span>
        }
    };
    html! {
        <p class="journey" data-part="journey">
            if let Some(view) = view {
                <span>{ &view.title }</span>
                { for view.replicas.iter().map(replica) }
                if let Some(committed) = &view.committed {
                    <span class="journey-stop">{ t!("log-committed") }{ " " }{ seek_button(committed) }</span>
                }
            } else {
                <span class="quiet">{ t!("log-replication-hint") }</span>
            }
        </p>
    }
}
