//! Downloads the code for saved runs once the playground needs it.

use raftworks_view::app::state::Tab;
use yew::prelude::*;

use crate::components::{UiContext, use_player};
use crate::platform;
use crate::player::Player;
use crate::tabs::lazy::{Panels, Saving, use_lazy};

/// Has the player keep its runs as soon as the user may make one.
#[hook]
pub(super) fn use_saving(ui: &UiContext, panels: Option<Panels>) {
    // A challenge does without the panels, which bring this code along.
    let has_moved = use_player(&ui.player, |_, run, _| {
        run.scenario().is_challenge() && !run.actions().is_empty()
    });
    let is_needed = *has_moved || matches!(ui.state.tab, Tab::BreakIt | Tab::Build);
    let own = use_lazy::<Saving>(ui, is_needed && panels.is_none());

    let saving = own.or(panels.map(|panels| panels.saving));
    let player = ui.player.clone();
    use_effect_with(saving.is_some(), move |_| {
        if let Some(saving) = saving {
            (saving.keep_runs)(&player);
        }
    });
}

/// Returns whether there is an alert, or the user has opened a menu that lists saved runs.
#[hook]
pub(super) fn use_shows_saved_runs(ui: &UiContext) -> bool {
    let has_alert = use_player(&ui.player, |player, _, _| {
        player.has_alert() || player.read(|playback| playback.work.tree.last_removed().is_some())
    });

    let was_opened = use_state_eq(|| false);
    let set_opened = was_opened.setter();
    use_effect_with(ui.player.clone(), |player| {
        let player = player.clone();
        platform::capture_events("toggle", move |_| {
            if platform::query_selector(".explore [data-menu=title][open]").is_some() {
                player.refresh_saved_runs();
                set_opened.set(Player::has_saved_runs() || player.has_unsaved_runs());
            }
        });
    });
    *has_alert || *was_opened
}
