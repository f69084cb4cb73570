//! Contents of the top-level tabs: Learn, Explore, "Break it" and the labs.

pub mod break_it;
pub(crate) mod challenge;
pub(crate) mod counterexample;
pub(crate) mod experiment;
mod explore;
pub(crate) mod introduction;
pub(crate) mod lazy;
pub(crate) mod lazy_build;
pub mod learn;
pub(crate) mod lesson;

use raftworks_sim::Rule;
use raftworks_view::app::state::Tab;

use crate::player::{Playback, Player};

/// Switches the player to a tab's run. On the first visit, Learn shows the first screen, Build
/// waits for its tests, and Explore and "Break it" start their cluster, unless Explore has a run
/// from an earlier page.
pub fn enter(player: &Player, tab: Tab) {
    player.switch_tab(tab);
    player.update(|playback| {
        playback.prompts.is_interactive = tab == Tab::Learn;
        playback.prompts.shows_description = tab == Tab::BreakIt;
    });
    player.resume_replay();

    let is_first_visit = player.update(Playback::mark_visited);
    if !is_first_visit {
        return;
    }
    if tab == Tab::Learn {
        learn::open_introduction(player);
    } else if matches!(tab, Tab::Explore | Tab::BreakIt) {
        player.autoplay();
    }
}

/// Plays the counterexample of `rule` in "Break it", once that tab has been downloaded.
pub(crate) fn disable_rule(player: &Player, rule: Rule) {
    let handle = player.clone();
    let disable = move |failures: lazy::Failures| {
        // The user may have switched tabs during the download.
        if handle.tab() == Tab::BreakIt {
            (failures.disable_rule)(&handle, rule);
        }
    };
    lazy::when_loaded(player, disable);
}
