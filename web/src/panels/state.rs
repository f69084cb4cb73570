//! Renders the panel that compares the servers' state machines. Its tables have one row per server,
//! and show that server's key-value data and indexes.

use raftworks_view::panels::state::{ServerHeading, StateCell, StateColumn, state};
use raftworks_view::selection::Selection;
use raftworks_view::server_names::server_name;
use raftworks_view::{describe, t};
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::{UiContext, use_view_model};
use crate::platform::label_id;
use crate::player::UpdateRate;

/// Compares the state machines of all servers.
#[component]
pub(crate) fn StateMachinePanel(ui: &UiContext) -> Html {
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        ui.state.selection,
        |selection, run, _| state(run, *selection),
    );
    html! {
        <section class="panel state-panel" data-part="state" aria-labelledby={label_id(t!("panel-state"))}>
            if view.keys.is_empty() {
                <p class="quiet">{ t!("panel-no-keys") }</p>
            } else {
                { table(ui, t!("panel-state"), &view.servers, &view.keys) }
                if view.omitted_keys > 0 {
                    <p class="quiet">{ t!("panel-more-keys", count = view.omitted_keys) }</p>
                }
                <p class="panel-foot quiet">{ t!("panel-state-hint") }</p>
            }
            <div data-part="indexes">
                { table(ui, t!("panel-indexes"), &view.servers, &view.indexes) }
                <p class="panel-foot quiet" data-part="log-note">{ with_identifiers(&view.leader_note) }</p>
            </div>
            if !view.failure_detection.is_empty() {
                <details class="folded">
                    <summary>{ t!("panel-detection") }</summary>
                    { table(ui, t!("panel-detection"), &view.servers, &view.failure_detection) }
                </details>
            }
        </section>
    }
}

/// Renders a table with one row per server.
fn table(
    ui: &UiContext,
    label: &'static str,
    servers: &[ServerHeading],
    columns: &[StateColumn],
) -> Html {
    html! {
        <div class="table-scroll" tabindex="0" role="group" aria-labelledby={label_id(label)}>
            <table class="state-table">
                <thead>
                    <tr>
                        <td></td>
                        { for columns.iter().map(|column| html! {
                            <th key={column.name.clone()} scope="col" translate="no">{ &column.name }</th>
                        }) }
                    </tr>
                </thead>
                <tbody>
                    { for servers.iter().enumerate().map(|(index, server)| html! {
                        <tr key={server.id.0.to_string()}>
                            { server_header(ui, server) }
                            { for columns.iter().filter_map(|column| column.cells.get(index)).map(cell) }
                        </tr>
                    }) }
                </tbody>
            </table>
        </div>
    }
}

fn server_header(ui: &UiContext, server: &ServerHeading) -> Html {
    let selection = Selection::Server(server.id);
    let is_selected = ui.state.selection == selection;
    let onclick = ui.select_callback().reform(move |_: MouseEvent| selection);
    let class = classes!(
        (!server.up).then_some("down"),
        is_selected.then_some("selected")
    );
    html! {
        <th scope="row" {class}>
            <button type="button" class="bare" aria-pressed={is_selected.to_string()} {onclick}>
                <b translate="no">{ server_name(server.id) }</b>{ " " }<small>{ server.role }</small>
            </button>
        </th>
    }
}

fn cell(cell: &StateCell) -> Html {
    let class = classes!("state-cell", cell.differs.then_some("differs"));
    let title = cell.differs.then_some(t!("panel-differs"));
    html! {
        // Google's translator looks only once into an element with a title.
        <td key={cell.differs.to_string()} {class} {title}>
            <span translate="no">{ cell.value.as_deref().unwrap_or(describe::NO_VALUE) }</span>
            if cell.differs { <span class="hidden">{ t!("panel-differs") }</span> }
        </td>
    }
}
