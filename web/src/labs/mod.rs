//! The pages of the labs. All of this is in the lazily loaded module.

pub(crate) mod crdt;
mod elections;
mod experiment;
mod figure16;
mod performance;
mod proof;
pub(crate) mod quorum;
mod save;
mod security;
mod timeouts;

use raftworks_labs::failover;
use raftworks_labs::recall;
use raftworks_sim::Action;
use raftworks_view::command::Command;
use raftworks_view::page::{Change, Room};
use raftworks_view::words;
use yew::prelude::*;

use crate::player::Pace;
use crate::ui::icons::{Icon, icon};
use crate::ui::menu::menu;
use crate::ui::words::notices;
use crate::ui::{Ui, use_view};

/// Renders the open lab, which must be one that replaces the cluster view.
pub(crate) fn page(ui: &Ui) -> Html {
    match ui.page.room.key() {
        "speed" => performance::room(ui),
        "timeouts" => timeouts::room(ui),
        "figure-16" => figure16::room(ui),
        "worlds" => crdt::room(ui),
        "threats" => security::room(ui),
        _ => elections::room(ui),
    }
}

/// The question that is answered, and the others behind it.
fn questions(ui: &Ui, question: &'static str) -> Html {
    let all = ui.player.with(|run, _| raftworks_labs::menu(run.world()));
    let summary = html! { <><b>{ question }</b>{ icon(Icon::Down) }</> };
    menu(ui, "questions", question, summary, &all)
}

/// Lets the reader's cluster wait as it was measured, and says so.
fn adopt_timeouts(ui: &Ui, actions: Vec<Action>) {
    ui.run.emit(Command::Page(Change::Room(Room::Explore)));
    ui.run.emit(Command::Act(actions));
    ui.player
        .notify(|| failover::words::elections().in_use.to_owned());
}

/// What the reader should be told: a link that was refused, or an action. What a link asks that
/// they followed is asked here.
#[component]
fn Notice(ui: &Ui) -> Html {
    let player = &ui.player;
    let key = (ui.page.followed.clone(), player.clone(), ui.run.clone());
    use_effect_with(key, |(followed, player, run)| {
        let Some(link) = followed else { return };
        let asks = player.with(|run, _| recall(link, run.world()));
        let asks = asks.unwrap_or_else(|refused| {
            player.notify(move || words::link_refused(&refused));
            Change::Follow(None)
        });
        run.emit(Command::Page(asks));
    });
    let told = use_view(player, Pace::Calm, player.clone(), |player, _, _| {
        player.notice()
    });
    notices(player, told.as_deref(), None)
}
