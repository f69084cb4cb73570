//! Carries the state of Explore that the URL does not describe across a reload, in session storage.

use raftworks_view::app::state::Tab;

use crate::platform::{self, BRANCHES_KEY, EXPLORE_KEY, REDO_KEY};
use crate::player::{Origin, Player};

/// Saves what a reload would lose: Explore's branches and redo stack, and its run while the URL
/// describes another tab, a recording or a live cluster.
pub(super) fn save_session(player: &Player) {
    let is_hidden =
        player.tab() != Tab::Explore || player.shows_recording() || player.live().is_some();
    player.in_explore(|explore| {
        let needs_saving = is_hidden && explore.origin != Origin::Unused;
        // Two lines: the fragment at which the page is unloaded, and that of Explore's run.
        let run = needs_saving.then(|| [platform::fragment(), explore.fragment()].join("\n"));
        platform::store_for_session(EXPLORE_KEY, run.as_deref());
        platform::store_for_session(BRANCHES_KEY, explore.save_branches().as_deref());
        platform::store_for_session(REDO_KEY, explore.save_redo_stack().as_deref());
    });
}

/// Restores Explore's run if another tab was open when the page was reloaded, or was unloaded at
/// `fragment`.
pub(crate) fn restore_explore_run(player: &Player, fragment: &str) {
    let saved = platform::load_for_session(EXPLORE_KEY).unwrap_or_default();
    // The old page keeps updating its URL until the reloaded one arrives, so the two may differ.
    if let Some((unloaded_at, run)) = saved.split_once('\n')
        && (unloaded_at == fragment || platform::is_reload())
    {
        player.in_explore(|explore| explore.restore_run(run));
    }
}

/// Restores Explore's branches and redo stack, if they belong to its run.
pub(crate) fn restore_explore_history(player: &Player) {
    player.in_explore(|explore| {
        if explore.origin == Origin::Unused {
            return;
        }
        if let Some(branches) = platform::load_for_session(BRANCHES_KEY) {
            explore.restore_branches(&branches);
        }
        if let Some(redo_stack) = platform::load_for_session(REDO_KEY) {
            explore.restore_redo_stack(&redo_stack);
        }
    });
}
