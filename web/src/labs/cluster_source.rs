//! Loads the cluster that a lab analyzes: its example, or a copy of Explore's run.
//!
//! The source is never stored. It is found by comparing runs, so it stays true after a link has
//! been followed or either run has changed.

use raftworks_labs::gallery::{self, EXAMPLE_TIME_US};
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Action;
use raftworks_view::app::state::Tab;
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;
use yew::prelude::*;

use crate::components::{UiContext, use_view_model};
use crate::player::{Player, UpdateRate};

const EXAMPLE_TITLE: &str = "Lab example";

/// The origin of the cluster that a lab shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ClusterSource {
    /// The section's example.
    Example,
    /// Explore's run.
    Explore,
    /// Any other run, such as one from a link.
    Other,
}

/// Returns the example of a section, or a placeholder if the section brings its own runs. The title
/// sets it apart from a user's scenario with the same settings.
fn example(tab: Tab) -> Option<Scenario> {
    let text = gallery::find(tab).and_then(|(_, section)| section.example);
    Scenario::parse(&format!(
        "title \"{}\"\n{}",
        EXAMPLE_TITLE,
        text.unwrap_or_default()
    ))
    .ok()
}

/// Loads a copy of Explore's run or the example of the section `tab`.
pub(super) fn load(player: &Player, tab: Tab, uses_my_cluster: bool) {
    match tab {
        Tab::LAB_REPLAY => return,
        _ if uses_my_cluster => player.open_copy_of_explore(),
        _ => {
            player.pause();
            player.open_in_current_tab(example(tab).unwrap_or_default());
            player.seek_time(EXAMPLE_TIME_US);
        }
    }
    player.set_speed(DEFAULT_SPEED);
}

/// Returns the source of the cluster that the open lab shows.
#[hook]
pub(super) fn use_cluster_source(ui: &UiContext) -> ClusterSource {
    *use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        (ui.player.clone(), ui.state.tab),
        |(player, tab), run, _| source(player, *tab, run),
    )
}

fn source(player: &Player, tab: Tab, run: &Run) -> ClusterSource {
    let is_copy = |own: &Run, _| {
        own.scenario() == run.scenario()
            && own.seed() == run.seed()
            && own.actions() == run.actions()
    };
    if player.with_explore_run(is_copy) {
        ClusterSource::Explore
    } else if example(tab).is_some_and(|scenario| scenario.to_string() == player.scenario_text()) {
        ClusterSource::Example
    } else {
        ClusterSource::Other
    }
}

/// Performs actions on Explore's run at the lab's playhead, where they can be undone, and shows a
/// copy of the result in the lab. A paused lab stays paused.
pub(super) fn apply_to_explore(player: &Player, actions: Vec<Action>) {
    let playhead = player.playhead();
    player.in_explore(|explore| {
        explore.seek_time(playhead.time_us);
        explore.act_all(actions);
    });
    player.open_copy_of_explore();
    player.set_playing(playhead.playing);
    player.notify(raftworks_labs::t!("labs-applied").to_owned());
}
