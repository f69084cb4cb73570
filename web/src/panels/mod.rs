//! Lazily loaded panels and dialogs.
//!
//! To add a panel, create its module and add a match arm to [`panel`]. Dialogs are registered in
//! the `Dialogs` component in the same way.

mod branches;
mod canvas;
mod compare;
mod contents;
mod controls;
mod diagram;
mod dialogs;
mod editor;
mod events;
mod find;
mod inspector;
mod logs;
mod members;
mod metrics;
mod next;
mod observed;
mod operations;
mod properties;
mod rows;
mod save;
mod settings;
mod state;
mod traces;
mod tracing;
mod verdicts;
mod write;

use std::rc::Rc;

use raftworks_sim::analysis::causes::Question;
use raftworks_view::page::{Panel, Projection};
use raftworks_view::tree::Tree;
use raftworks_view::why::{AnswerView, answer};
use yew::prelude::*;

use crate::player::Player;
use crate::ui::Ui;
use compare::Compare;
use diagram::Diagram;
use events::Events;
use inspector::Inspector;
use logs::Logs;
use members::MembersForm;
use metrics::Metrics;
use next::Next;
use operations::Operations;
pub(crate) use save::save_picture;
use settings::SettingsForm;
use state::State;

/// Number of log columns that fit next to the cluster view.
const COLUMNS: u64 = 9;

/// Renders the open panel.
pub(crate) fn panel(ui: &Ui) -> Html {
    let (player, selection, select) = (ui.player.clone(), ui.page.selection, ui.select());
    match ui.page.panel {
        Panel::Logs => {
            html! { <Logs {player} {selection} {select} columns={COLUMNS} compresses={ui.page.is_embed()} /> }
        }
        Panel::Events => html! { <Events {player} {selection} {select} /> },
        Panel::Values => html! { <State {player} {selection} {select} /> },
        Panel::Requests => html! { <Operations {player} {selection} {select} /> },
        Panel::Next => html! { <Next {player} {selection} {select} /> },
        Panel::Metrics => html! { <Metrics {player} /> },
        Panel::Controls => {
            html! { <><write::Write ..ui.clone() /><Inspector ..ui.clone() /></> }
        }
        Panel::Members => html! { <MembersForm {player} /> },
        Panel::Options => html! { <SettingsForm ..ui.clone() /> },
        Panel::Properties => html! { <properties::Properties ..ui.clone() /> },
    }
}

/// Renders an alternative to the ring layout: the sequence diagram or the branch comparison.
pub(crate) fn projection(ui: &Ui) -> Html {
    let (player, selection, select) = (ui.player.clone(), ui.page.selection, ui.select());
    let inside = match ui.page.projection {
        Projection::Compare => html! { <Compare {player} {selection} {select} /> },
        Projection::Ring | Projection::Sequence => {
            html! { <Diagram {player} {selection} {select} /> }
        }
    };
    html! {
        <section class="picture drawn" data-part="picture">
            { inside }
            { crate::ui::cluster::projections(ui) }
        </section>
    }
}

/// Renders the branch menu, if there are at least two branches.
pub(crate) fn branch_menu(ui: &Ui) -> Html {
    html! { <branches::Branches ..ui.clone() /> }
}

/// Renders the open dialog, if any.
pub(crate) fn dialog(ui: &Ui, dropped: Option<web_sys::File>) -> Html {
    html! { <dialogs::Dialogs ui={ui.clone()} {dropped} /> }
}

/// Pauses playback and answers a "why" question about the current state.
pub(crate) fn answer_now(player: &Player, question: Question) -> Rc<AnswerView> {
    player.pause();
    let branch = player.with_tree(Tree::current);
    Rc::new(player.with(|run, _| answer(run, question, branch)))
}
