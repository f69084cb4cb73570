//! Lets the user step through a trace (a recorded execution) that was imported from another Raft
//! implementation.
//!
//! A playhead moves over the lines of the trace. The viewer shows the known state of each server at
//! that line, the lines themselves, and the verdict for each invariant.

use std::rc::Rc;

use raftworks_sim::Role;
use raftworks_sim::trace::json::TraceFormat;
use raftworks_view::markup::number::tenths;
use raftworks_view::trace::Trace;
use raftworks_view::trace::viewer::{
    ObservationRow, TraceCell, TraceCellContent, TraceServerRow, TraceStateView, observation_rows,
    trace_state,
};
use raftworks_view::{describe, t, trace};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::dialog::invariant_list;
use crate::components::{button, button_if};
use crate::panels::events::event_row_px;
use crate::panels::virtual_list::{ListHandle, use_list, use_scroll_sync};
use crate::platform;

/// Number of log columns in the wide, single-column and phone layouts.
const LOG_COLUMNS: [u64; 3] = [13, 9, 5];
/// Number of lines that Page Up and Page Down move by.
const PAGE_LINES: usize = 20;
/// Height of the server table's header, in CSS pixels.
const HEADER_PX: f64 = 27.0;
/// Radius of a server icon, in CSS pixels.
const SERVER_RADIUS_PX: f64 = 15.0;

/// Properties of [`TraceViewer`].
#[derive(Properties, PartialEq)]
pub(crate) struct TraceViewerProps {
    pub trace: Rc<Trace>,
    /// Whether to list the invariants and their verdicts.
    #[prop_or(true)]
    pub shows_invariants: bool,
}

/// The trace viewer component.
#[component]
pub(crate) fn TraceViewer(props: &TraceViewerProps) -> Html {
    let trace = &props.trace;
    let position = use_state_eq(|| 0_usize);
    let first = use_state_eq(|| None::<u64>);
    let list = use_list(event_row_px());
    let total = trace.total() as u64;
    let rows = list.rows(total);
    let first_row = list
        .first
        .unwrap_or_else(|| rows.centre_on(*position as u64));
    let first_row = first_row.min(rows.max_first_row());
    use_scroll_sync(&list, total, first_row);
    let columns = match (platform::is_narrow(), platform::is_one_column()) {
        (true, _) => LOG_COLUMNS[2],
        (_, true) => LOG_COLUMNS[1],
        _ => LOG_COLUMNS[0],
    };
    let view = trace_state(trace, *position, *first, columns);
    let seek = {
        let (position, follow) = (position.setter(), list.first.setter());
        let last = trace.total().saturating_sub(1);
        Callback::from(move |to: usize| {
            position.set(to.min(last));
            follow.set(None);
        })
    };
    let to_line = {
        let trace = Rc::clone(trace);
        seek.reform(move |line: u64| trace.index_of_line(line))
    };
    let table = use_node_ref();
    {
        let table = table.clone();
        use_effect_with(view.index, move |_| {
            if let Some(table) = table.cast::<Element>() {
                keep_in_view(&table);
            }
        });
    }
    let end = first_row as usize + list.count as usize;
    let shown = observation_rows(
        trace,
        first_row as usize..end.min(trace.total()),
        view.index,
    );
    let kind = match trace.format {
        TraceFormat::Raftworks => t!("trace-of-raftworks"),
        TraceFormat::Etcd => t!("trace-of-etcd"),
        TraceFormat::Observations => t!("trace-of-another-program"),
    };
    html! {
        <section class="observed" data-part="observed" tabindex="-1" aria-label={t!("trace-view")} onkeydown={key_handler(trace, &view, &seek)}>
            <p class="quiet">{ t!("trace-other", kind, count = trace.total()) }{ ". " }{ t!("trace-keys") }</p>
            if trace.omitted > 0 { <p data-part="left-out">{ t!("trace-left-out", count = trace.total(), left_out = trace.omitted) }</p> }
            { step_controls(trace, &view, &seek) }
            { current_line(&view) }
            { server_table(&view, &first, &table) }
            <div class="observed-below">
                <div class="observed-lines">
                    <h3>{ t!("trace-lines") }</h3>
                    <div class="rows" ref={list.container.clone()} role="listbox" tabindex="0" aria-label={t!("trace-lines")}
                        aria-activedescendant={format!("told-{}", view.index)} onscroll={list.onscroll(total)}>
                        { line_list(&list, &shown, &seek) }
                    </div>
                </div>
                if props.shows_invariants { { invariant_list(&trace.results, &to_line) } }
            </div>
        </section>
    }
}

/// Renders the playhead slider and the step buttons.
fn step_controls(trace: &Rc<Trace>, view: &TraceStateView, seek: &Callback<usize>) -> Html {
    let (position, last) = (view.index, view.total.saturating_sub(1));
    let oninput = seek.reform(move |event: InputEvent| {
        let input = event.target_dyn_into::<HtmlInputElement>();
        let value = input.and_then(|input| input.value().parse::<usize>().ok());
        value.unwrap_or(position)
    });
    let to = |destination: Option<usize>, sign: &str, name: &'static str, title: &'static str| {
        let target = destination.unwrap_or(position);
        button_if(
            destination.is_some(),
            sign,
            name,
            title,
            seek.reform(move |()| target),
        )
    };
    let (before, after) = (
        position.checked_sub(1),
        (position < last).then_some(position + 1),
    );
    html! {
        <div class="observed-steps">
            <div class="joined">
                { to(before.map(|_| 0), "|‹", "told-first", t!("trace-first")) }
                { to(trace.previous_violation(position), "‹ ✗", "breach-previous", t!("trace-previous-violation")) }
                { to(before, "‹", "told-previous", t!("trace-previous")) }
                { to(after, "›", "told-next", t!("trace-next")) }
                { to(trace.next_violation(position), "✗ ›", "breach-next", t!("trace-next-violation")) }
                { to(after.map(|_| last), "›|", "told-last", t!("trace-last")) }
            </div>
            <input type="range" data-part="told-playhead" min="0" max={last.to_string()} value={position.to_string()}
                aria-label={t!("trace-playhead")} aria-valuetext={t!("trace-here", line = view.line, position = position + 1, total = view.total)} {oninput} />
        </div>
    }
}

/// Renders the current line's position, summary and violations.
fn current_line(view: &TraceStateView) -> Html {
    let subject = view.servers.iter().find(|row| row.is_observed);
    html! {
        <div class="observed-here" data-part="told-here" aria-live="polite">
            <p class="quiet">
                { t!("trace-here", line = view.line, position = view.index + 1, total = view.total) }
                if let Some(time) = &view.time { { ", " }{ time } }
            </p>
            <p>{ for subject.map(|row| html! { <b>{ &row.name }{ " " }</b> }) }{ &view.summary }</p>
            { for view.evidence.iter().map(|(invariant, evidence)| html! {
                <p key={invariant.name()} class="broken">{ "✗ " }<span lang="en">{ invariant.name() }</span>{ ": " }{ trace::labels::evidence(evidence) }</p>
            }) }
        </div>
    }
}

/// Renders the known state of the servers, with their logs aligned by index.
fn server_table(
    view: &TraceStateView,
    first: &UseStateHandle<Option<u64>>,
    table: &NodeRef,
) -> Html {
    let columns = view.first..view.first + view.columns;
    html! {
        <section class="logs observed-servers" aria-label={t!("trace-servers")}>
            <div class="panel-head"><h3>{ t!("trace-servers") }</h3><div class="window">{ paging_buttons(view, first) }</div></div>
            <div class="log-scroll" ref={table.clone()} tabindex="0" role="group" aria-label={t!("trace-servers")}>
                <table>
                    <thead><tr>
                        <th key="who" class="row-name" scope="col"><span class="hidden">{ t!("trace-server") }</span></th>
                        { for columns.map(|index| html! { <th key={index} scope="col">{ index }</th> }) }
                    </tr></thead>
                    <tbody>{ for view.servers.iter().map(server_row) }</tbody>
                </table>
            </div>
            if view.omitted_servers > 0 { <p class="quiet">{ t!("trace-more", count = view.omitted_servers) }</p> }
        </section>
    }
}

/// Scrolls the server table, but not its ancestors, to the server that the current line is about.
fn keep_in_view(table: &Element) {
    let Some(row) = table.query_selector("tr.selected").ok().flatten() else {
        return;
    };
    let (row, bounds) = (
        row.get_bounding_client_rect(),
        table.get_bounding_client_rect(),
    );
    let (above, below) = (
        bounds.top() + HEADER_PX - row.top(),
        row.bottom() - bounds.bottom(),
    );
    let by = if above > 0.0 { -above } else { below.max(0.0) };
    table.set_scroll_top(table.scroll_top() + by as i32);
}

/// Renders the buttons that page through the log indexes.
fn paging_buttons(view: &TraceStateView, first: &UseStateHandle<Option<u64>>) -> Html {
    if view.longest < view.columns {
        return Html::default();
    }
    let to = |to: Option<u64>| {
        let first = first.clone();
        Callback::from(move |()| first.set(to))
    };
    let page = view.columns.saturating_sub(2).max(1);
    let at_end = view.first + view.columns > view.longest;
    html! {
        <>
            { button_if(view.first > 1, "‹", "told-earlier", t!("trace-earlier"), to(Some(view.first.saturating_sub(page).max(1)))) }
            { button_if(!at_end, "›", "told-later", t!("trace-later"), to(Some(view.first + page))) }
            { button("››", "told-ends", t!("trace-ends"), to(None)) }
        </>
    }
}

fn server_row(row: &TraceServerRow) -> Html {
    let role = row.role.map(|role| trace::labels::observed_role(role).0);
    let name = role.map_or(t!("trace-unknown-role"), describe::role_name);
    let mut details = vec![name.to_owned()];
    details.extend(row.vote.as_ref().map(|vote| {
        let vote = vote.as_deref().unwrap_or(t!("trace-none"));
        t!("trace-vote", vote)
    }));
    details.extend(row.commit.map(|commit| t!("trace-commit", commit)));
    details.extend(row.applied.map(|applied| t!("trace-applied", applied)));
    let term = row
        .term
        .map_or_else(|| "?".to_owned(), |term| term.to_string());
    let title = [
        &*row.name,
        ": ",
        &t!("trace-term", term),
        ", ",
        &details.join(", "),
    ]
    .concat();
    html! {
        <tr key={row.name.to_string()} class={row.is_observed.then_some("selected")} data-trace-event={row.name.to_string()}>
            <th key="who" class="row-name" scope="row" {title}>
                <div class="observed-server">
                    { server_icon(row, role, &term) }
                    <div><b>{ &row.name }</b><span class="hidden">{ t!("trace-term", term) }</span><span>{ details.join(" · ") }</span></div>
                </div>
            </th>
            { for row.cells.iter().map(cell) }
        </tr>
    }
}

/// Renders a server icon as in the cluster view: color and number show the term, shape and letter
/// the role.
fn server_icon(row: &TraceServerRow, role: Option<Role>, term: &str) -> Html {
    let is_known = role.is_some() && row.term.is_some();
    let class = classes!(
        "server",
        row.term_class.clone(),
        (!is_known).then_some("outside")
    );
    html! {
        <svg viewBox="-18 -18 36 36" width="36" height="36" aria-hidden="true">
            <g {class}>
                { role_shape(role.unwrap_or(Role::Follower), SERVER_RADIUS_PX) }
                <text class="term" y="3">{ term }</text>
                <text class="role-letter" y="11.5">{ role.map_or("?", describe::role_letter) }</text>
            </g>
        </svg>
    }
}

fn cell(cell: &TraceCell) -> Html {
    let (content_class, text, title) = match &cell.content {
        TraceCellContent::Entry(term, class) => {
            let state = if cell.committed {
                "committed"
            } else {
                "uncommitted"
            };
            (
                classes!("entry", state, class.clone()),
                term.to_string(),
                t!("trace-entry", index = cell.index, term),
            )
        }
        TraceCellContent::Unknown => {
            let title = t!("trace-unknown", index = cell.index);
            (classes!("gap", "unknown"), "?".to_owned(), title)
        }
        TraceCellContent::InSnapshot => {
            let title = t!("trace-in-snapshot", index = cell.index);
            (classes!("compacted"), String::new(), title)
        }
        TraceCellContent::Empty => (classes!("gap"), String::new(), String::new()),
    };
    let class = classes!(
        content_class,
        cell.is_commit.then_some("commit-index"),
        cell.is_applied.then_some("last-applied")
    );
    html! { <td key={cell.index} {class} {title}><span>{ text }</span></td> }
}

fn line_list(list: &ListHandle, shown: &[ObservationRow], seek: &Callback<usize>) -> Html {
    let draw = |row: &ObservationRow| {
        let position = row.index;
        let onclick = seek.reform(move |_: MouseEvent| position);
        let class = classes!(
            "event-row",
            "trace-row",
            row.is_current.then_some("now"),
            row.is_future.then_some("later")
        );
        html! {
            <div key={position} id={format!("told-{position}")} {class} role="option" aria-selected={row.is_current.to_string()} data-line={row.line.to_string()} {onclick}>
                <span class="event-number">{ row.line }</span>
                <span class="event-lane">{ &row.server }</span>
                <span class="event-text">
                    if row.is_violation { <b class="broken">{ "✗ " }</b> }
                    { &row.summary }
                </span>
            </div>
        }
    };
    list.wrap_rows(shown.iter().map(draw).collect())
}

/// Returns the key handler. Arrows move by one line, or with Shift to the adjacent violation. Page
/// Up, Page Down, Home and End jump further.
fn key_handler(
    trace: &Rc<Trace>,
    view: &TraceStateView,
    seek: &Callback<usize>,
) -> Callback<KeyboardEvent> {
    let (trace, seek) = (Rc::clone(trace), seek.clone());
    let (position, last) = (view.index, view.total.saturating_sub(1));
    Callback::from(move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let to = match (event.key().as_str(), event.shift_key()) {
            ("ArrowLeft" | "ArrowUp", false) => Some(position.saturating_sub(1)),
            ("ArrowRight" | "ArrowDown", false) => Some(position + 1),
            ("ArrowLeft" | "ArrowUp", true) => trace.previous_violation(position),
            ("ArrowRight" | "ArrowDown", true) => trace.next_violation(position),
            ("PageUp", _) => Some(position.saturating_sub(PAGE_LINES)),
            ("PageDown", _) => Some(position + PAGE_LINES),
            ("Home", _) => Some(0),
            ("End", _) => Some(last),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        if let Some(to) = to {
            seek.emit(to);
        }
    })
}

/// Renders the outline for a role: a hexagon for a leader, and otherwise a circle.
fn role_shape(role: Role, r: f64) -> Html {
    if role == Role::Leader {
        let corners = [
            (0.0, -1.0),
            (0.866, -0.5),
            (0.866, 0.5),
            (0.0, 1.0),
            (-0.866, 0.5),
            (-0.866, -0.5),
        ];
        let corner =
            |(x, y): (f64, f64)| format!("{},{}", tenths(r * 1.08 * x), tenths(r * 1.08 * y));
        let points: Vec<String> = corners.into_iter().map(corner).collect();
        return html! { <polygon class="body" points={points.join(" ")} /> };
    }
    let class = classes!(
        "body",
        matches!(role, Role::Candidate | Role::PreCandidate).then_some("candidate")
    );
    html! { <circle {class} r={tenths(r).to_string()} /> }
}
