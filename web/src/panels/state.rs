//! The state machine panel: key-value data and client sessions, with one row per server as in the
//! log table.

use yew::prelude::*;

use super::next::SelectingProps;
use crate::player::Pace;
use crate::ui::use_view;
use raftworks_view::Selection;
use raftworks_view::diagram::lane_of;
use raftworks_view::pointed::Pointed;
use raftworks_view::state::{CellView, RowView, ServerView, state};
use raftworks_view::t;
use raftworks_view::words;

/// Compares the state machines of all servers.
#[component]
pub(crate) fn State(props: &SelectingProps) -> Html {
    let view = use_view(&props.player, Pace::Calm, (), |(), run, _| state(run));
    let more = [
        (t!("panel-sessions"), &view.sessions),
        (t!("panel-followers"), &view.followers),
        (t!("panel-detection"), &view.detection),
    ];
    html! {
        <section class="panel state-panel" data-part="state" aria-label={t!("panel-state")}>
            if view.keys.is_empty() {
                <p class="quiet">{ t!("panel-no-keys") }</p>
            } else {
                { table(props, &view.servers, &view.keys) }
                if view.more > 0 { <p class="quiet">{ t!("panel-more-keys", count = view.more) }</p> }
                <p class="panel-foot quiet">{ t!("panel-state-hint") }</p>
            }
            { for more.into_iter().filter(|(_, columns)| !columns.is_empty()).map(|(title, columns)| html! {
                <details key={title} class="folded">
                    <summary>{ title }</summary>
                    { table(props, &view.servers, columns) }
                </details>
            }) }
        </section>
    }
}

/// Renders a table with one row per server and one column per key or client.
fn table(props: &SelectingProps, servers: &[ServerView], columns: &[RowView]) -> Html {
    html! {
        <div class="table-scroll" tabindex="0" role="group" aria-label={t!("panel-state")}>
            <table class="state-table">
                <thead>
                    <tr><td></td>{ for columns.iter().map(|column| html! { <th key={column.name.clone()} scope="col">{ &column.name }</th> }) }</tr>
                </thead>
                <tbody>
                    { for servers.iter().enumerate().map(|(place, server)| html! {
                        <tr key={server.id.0.to_string()}>
                            { head(props, server) }
                            { for columns.iter().filter_map(|column| column.cells.get(place)).map(cell) }
                        </tr>
                    }) }
                </tbody>
            </table>
        </div>
    }
}

fn head(props: &SelectingProps, server: &ServerView) -> Html {
    let selection = Selection::Server(server.id);
    let chosen = props.selection == selection;
    let onclick = props.select.reform(move |_: MouseEvent| selection);
    let class = classes!((!server.up).then_some("down"), chosen.then_some("selected"));
    html! {
        <th scope="row" data-of={Pointed::lane(lane_of(server.id)).to_string()} {class}>
            <button type="button" class="bare" aria-pressed={chosen.to_string()} {onclick}>
                <b>{ format!("S{}", server.id) }</b>{ " " }<small>{ server.role }</small>
            </button>
        </th>
    }
}

fn cell(cell: &CellView) -> Html {
    let class = classes!("state-cell", cell.differs.then_some("differs"));
    let title = cell.differs.then_some(t!("panel-differs"));
    html! {
        <td {class} {title}>
            <span>{ cell.value.as_deref().unwrap_or(words::NO_VALUE) }</span>
            if cell.differs { <span class="hidden">{ t!("panel-differs") }</span> }
            if let Some(pending) = &cell.pending {
                <span class={classes!("pending", pending.committed.then_some("sure"))} title={words::pending_title(pending.index, pending.committed)}>
                    { "→ " }{ &pending.text }
                </span>
            }
        </td>
    }
}
