//! Renders the panel that compares the servers' state machines. Its tables have one row per server,
//! and show that server's key-value data and client sessions.

use raftworks_view::panels::logs::{LogsView, NUMBER_HEADINGS, logs, number_label};
use raftworks_view::panels::state::{ServerHeading, StateCell, StateRow, state};
use raftworks_view::selection::hover::HoverTarget;
use raftworks_view::selection::{Selection, lane_of};
use raftworks_view::{describe, panels, t};
use yew::prelude::*;

use super::upcoming::SelectablePanelProps;
use crate::components::use_view_model;
use crate::player::UpdateRate;

/// Compares the state machines of all servers.
#[component]
pub(crate) fn StateMachinePanel(props: &SelectablePanelProps) -> Html {
    let view = use_view_model(&props.player, UpdateRate::Throttled, (), |(), run, _| {
        state(run)
    });
    let logs = use_view_model(
        &props.player,
        UpdateRate::Throttled,
        props.selection,
        |selection, run, _| logs(run.world(), *selection, None, 1, &(0..0)),
    );
    let more = [
        (t!("panel-sessions"), &view.sessions),
        (t!("panel-followers"), &view.followers),
        (t!("panel-detection"), &view.failure_detection),
    ];
    html! {
        <section class="panel state-panel" data-part="state" aria-label={t!("panel-state")}>
            if view.keys.is_empty() {
                <p class="quiet">{ t!("panel-no-keys") }</p>
            } else {
                { table(props, &view.servers, &view.keys) }
                if view.omitted_keys > 0 { <p class="quiet">{ t!("panel-more-keys", count = view.omitted_keys) }</p> }
                <p class="panel-foot quiet">{ t!("panel-state-hint") }</p>
            }
            { indexes(props, &view.servers, &logs) }
            { for more.into_iter().filter(|(_, columns)| !columns.is_empty()).map(|(title, columns)| html! {
                <details key={title} class="folded">
                    <summary>{ title }</summary>
                    { table(props, &view.servers, columns) }
                </details>
            }) }
        </section>
    }
}

/// Renders each server's `commitIndex`, and the leader's `matchIndex` and `nextIndex` for it.
fn indexes(props: &SelectablePanelProps, servers: &[ServerHeading], logs: &LogsView) -> Html {
    html! {
        <div data-part="indexes">
            <table class="state-table">
                <thead>
                    <tr>
                        <td></td>
                        { for NUMBER_HEADINGS.map(|parts| html! { <th scope="col">{ parts.concat() }</th> }) }
                    </tr>
                </thead>
                <tbody>
                    { for servers.iter().zip(&logs.rows).map(|(server, row)| html! {
                        <tr key={server.id.0.to_string()}>
                            { server_header(props, server) }
                            { for row.numbers.map(|number| html! { <td class="number">{ number_label(number) }</td> }) }
                        </tr>
                    }) }
                </tbody>
            </table>
            <p class="log-note" data-part="log-note">{ &logs.note }</p>
        </div>
    }
}

/// Renders a table with one row per server and one column per key or client.
fn table(props: &SelectablePanelProps, servers: &[ServerHeading], columns: &[StateRow]) -> Html {
    html! {
        <div class="table-scroll" tabindex="0" role="group" aria-label={t!("panel-state")}>
            <table class="state-table">
                <thead>
                    <tr>
                        <td></td>
                        { for columns.iter().map(|column| html! {
                            <th key={column.name.clone()} scope="col">{ &column.name }</th>
                        }) }
                    </tr>
                </thead>
                <tbody>
                    { for servers.iter().enumerate().map(|(index, server)| html! {
                        <tr key={server.id.0.to_string()}>
                            { server_header(props, server) }
                            { for columns.iter().filter_map(|column| column.cells.get(index)).map(cell) }
                        </tr>
                    }) }
                </tbody>
            </table>
        </div>
    }
}

fn server_header(props: &SelectablePanelProps, server: &ServerHeading) -> Html {
    let selection = Selection::Server(server.id);
    let is_selected = props.selection == selection;
    let onclick = props.select.reform(move |_: MouseEvent| selection);
    let class = classes!(
        (!server.up).then_some("down"),
        is_selected.then_some("selected")
    );
    html! {
        <th scope="row" data-of={HoverTarget::server(lane_of(server.id)).to_string()} {class}>
            <button type="button" class="bare" aria-pressed={is_selected.to_string()} {onclick}>
                <b>{ format!("S{}", server.id) }</b>{ " " }<small>{ server.role }</small>
            </button>
        </th>
    }
}

fn cell(cell: &StateCell) -> Html {
    let class = classes!("state-cell", cell.differs.then_some("differs"));
    let title = cell.differs.then_some(t!("panel-differs"));
    html! {
        <td {class} {title}>
            <span>{ cell.value.as_deref().unwrap_or(describe::NO_VALUE) }</span>
            if cell.differs { <span class="hidden">{ t!("panel-differs") }</span> }
            if let Some(pending) = &cell.pending {
                <span
                    class={classes!("pending", pending.committed.then_some("sure"))}
                    title={panels::state::pending_title(pending.index, pending.committed)}
                >
                    { "→ " }{ &pending.text }
                </span>
            }
        </td>
    }
}
