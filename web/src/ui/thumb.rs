//! What stands at the thumb where there is little room: the verbs of what is selected, or the
//! way to the panels. The style sheet shows it on phones only.

use raftworks_view::Selection;
use raftworks_view::command::verbs;
use raftworks_view::page::{Change, Panel, Room};
use raftworks_view::t;
use yew::prelude::*;

use super::cluster::{Reader, more};
use super::menu::item;
use super::{Ui, use_view};
use crate::player::Pace;

/// What stands at the thumb.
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
