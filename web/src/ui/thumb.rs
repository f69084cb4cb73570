//! Action bar for phones. The style sheet hides it on larger screens.

use raftworks_view::Selection;
use raftworks_view::command::verbs;
use raftworks_view::page::{Change, Panel, Room};
use raftworks_view::t;
use yew::prelude::*;

use super::cluster::{Reader, more};
use super::menu::item;
use super::{Ui, use_view};
use crate::player::Pace;

/// Shows the main commands for the selection, or else the write button and a button that opens the
/// panels.
#[component]
pub fn Thumb(ui: &Ui) -> Html {
    let page = &ui.page;
    let verbs = use_view(
        &ui.player,
        Pace::Calm,
        page.selection,
        |selection, run, _| verbs(run.world(), *selection),
    );
    if page.is_lecture || page.room != Room::Explore {
        return Html::default();
    }
    if page.selection == Selection::Nothing || verbs.is_empty() {
        return html! {
            <div class="thumb">
                <Reader ..ui.clone() />
                <button type="button" data-does="panels" onclick={ui.change(Change::Panel(Panel::Logs))}>{ t!("player-logs") }</button>
            </div>
        };
    }
    html! {
        <div class="thumb" role="group" aria-label={t!("player-verbs")}>
            { for verbs.iter().take(3).map(|offer| item(ui, offer)) }
            { item(ui, &more(page.selection)) }
        </div>
    }
}
