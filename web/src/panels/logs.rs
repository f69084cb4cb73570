//! The log table, with one row per server and one column per log index.
//!
//! Only the visible rows and columns are rendered. Hovering over an entry shows when each server
//! received it and when it was committed.

use raftworks_view::panels::entry_replication::{
    EntryReplica, EntryReplicationView, entry_replication,
};
use raftworks_view::panels::logs;
use raftworks_view::panels::logs::{LogCell, LogRow, LogsView};
use raftworks_view::selection::hover::HoverTarget;
use raftworks_view::selection::{Selection, lane_of};
use raftworks_view::{panels, t};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::inspector::legend_entries;
use crate::components::{button, button_if, use_size, use_view_model};
use crate::platform;
use crate::player::{Player, UpdateRate};

/// Row height in CSS pixels, which must match the style sheet.
const ROW_PX: f64 = 30.0;
/// Number of rows rendered from the first visible one.
const RENDERED_ROWS: usize = 14;
/// Wheel delta that scrolls by one column.
const WHEEL_DELTA_PER_COLUMN: f64 = 40.0;

/// Width of the narrowest readable column, including its spacing, in CSS pixels.
const MIN_COLUMN_PX: f64 = 19.0;
/// Width that the server names take, in CSS pixels.
const NAMES_PX: f64 = 84.0;

/// CSS class of the legend entry for the `nextIndex` marker, which is explained below the table.
const NEXT_INDEX_LEGEND: &str = "legend-next";

/// Properties of [`Logs`].
#[derive(Properties, PartialEq)]
pub(crate) struct LogsProps {
    pub player: Player,
    pub selection: Selection,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
    /// Number of columns that fit at normal width.
    pub columns: u64,
    /// Whether to add narrower columns before hiding old entries.
    pub compresses: bool,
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
    let section = use_node_ref();
    let (width, _) = use_size(&section);
    let max_columns = if props.compresses {
        props
            .columns
            .max(((width - NAMES_PX) / MIN_COLUMN_PX) as u64)
    } else {
        props.columns
    };
    let view = use_view_model(
        &props.player,
        UpdateRate::Throttled,
        (*first, (props.columns, max_columns), *top),
        |(first, (min, max), top), run, _| {
            let columns = logs::columns_needed(run.world()).clamp(*min, *max);
            let shown = top.saturating_sub(2)..top + RENDERED_ROWS;
            logs::logs(run.world(), *first, columns, &shown)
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
    html! {
        <section ref={section} class="logs" data-part="logs" aria-label={t!("cluster-logs")}>
            <div class="panel-head">
                <h2>{ t!("cluster-logs") }</h2>
                <div class="window">{ paging_buttons(&view, &first) }</div>
            </div>
            <div class="log-scroll" tabindex="0" role="group" aria-label={t!("log-grid")} {onscroll} onwheel={wheel_handler(&view, &first)}
                {onkeydown} {onmouseleave}>
                <table>
                    <thead>{ header_row(&view) }</thead>
                    <tbody {onmouseover} {onclick}>{ for view.rows.iter().enumerate().map(|(number, row)| draw_row(props, number, row, *cursor)) }</tbody>
                </table>
            </div>
            { legend_entries(|class| class == NEXT_INDEX_LEGEND) }
            { replication_history(&props.player, replication.as_ref().as_ref()) }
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
            <input type="text" inputmode="numeric" data-part="log-from" id="log-from" aria-label={t!("log-first-shown")} value={platform::value_unless_focused("log-from", &view.first.to_string())} {onchange} />
            { t!("cluster-range", first = "", last = last_shown, total = view.longest) }
        </span>
    }
}

fn header_row(view: &LogsView) -> Html {
    let columns = view.first..view.first + view.columns;
    html! {
        <tr>
            <th key="who" class="row-name" scope="col"><span class="hidden">{ t!("cluster-server-head") }</span></th>
            { for columns.map(|index| html! { <th key={index} scope="col" data-of={HoverTarget::index(index).to_string()}>{ index }</th> }) }
        </tr>
    }
}

fn draw_row(
    props: &LogsProps,
    row_number: usize,
    row: &LogRow,
    cursor: Option<CellPosition>,
) -> Html {
    let selection = Selection::Server(row.id);
    let target = HoverTarget::lane(lane_of(row.id));
    let onclick = props.select.reform(move |_: MouseEvent| selection);
    let class = classes!(
        (!row.up).then_some("down"),
        (props.selection == selection).then_some("selected")
    );
    let draw = |it: &LogCell| cell(it, target, cursor == Some((row_number, it.index)));
    html! {
        <tr key={row.id.0.to_string()} {class} data-row={row_number.to_string()}>
            <th key="who" class="row-name" scope="row" data-of={target.to_string()}>
                <button type="button" class="bare" title={row.title.clone()} {onclick}>
                    <b>{ format!("S{}", row.id) }</b>{ " " }<span>{ row.role }</span><span class="hidden">{ &row.title }</span>
                </button>
            </th>
            { for row.cells.iter().map(draw) }
        </tr>
    }
}

fn cell(cell: &LogCell, row: HoverTarget, chosen: bool) -> Html {
    let marks = classes!(
        cell.is_match.then_some("match"),
        cell.is_next.then_some("next"),
        cell.is_commit.then_some("commit-index"),
        cell.is_applied.then_some("last-applied"),
        chosen.then_some("chosen"),
    );
    let Some(entry) = &cell.entry else {
        let (class, title) = if cell.in_snapshot {
            ("compacted", t!("cluster-in-snapshot"))
        } else {
            ("gap", "")
        };
        return html! { <td key={cell.index} class={classes!(class, marks)} {title} data-index={cell.index.to_string()}><span></span></td> };
    };
    let class = classes!(
        "entry",
        entry.term_class.clone(),
        if entry.committed {
            "committed"
        } else {
            "uncommitted"
        },
        entry.applied.then_some("applied"),
        (!entry.durable).then_some("unsynced"),
        entry.kind,
        marks
    );
    let target = row.with_entries(cell.index, cell.index).to_string();
    html! {
        <td key={cell.index} {class} title={entry.title.clone()} data-index={cell.index.to_string()} data-of={target}><span>{ entry.term }</span></td>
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
                { replica.since.as_ref().map_or_else(|| html! { { panels::entry_replication::status_label(replica.status) } }, seek_button) }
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
