//! Executes the commands that buttons, menus, keyboard shortcuts and the command palette emit.

use raftworks_view::app::commands::{BuildCommand, PlaybackCommand, UiCommand, client_buttons};
use raftworks_view::app::state::{AppState, Dialog, Tab, UiChange};
use raftworks_view::selection;
use raftworks_view::timeline::playback_rate::{PlaybackRate, next_speed};
use yew::prelude::*;

use super::StateStore;
use crate::platform;
use crate::player::Player;
use crate::tabs::{self, lazy, lazy_build, learn};

/// Executes a command.
pub(super) fn execute_command(
    player: &Player,
    state: &AppState,
    dispatcher: &UseReducerDispatcher<StateStore>,
    command: UiCommand,
) {
    let is_offered = command.is_available(player.shows_recording())
        && command.is_available_in(player.tab())
        && player.with(|run, _| command.is_supported(run.world()));
    if !is_offered {
        return;
    }
    match command {
        UiCommand::Act(actions) => {
            // Acting never resumes a paused simulation. The action that a chapter waits for is its
            // Next button, though.
            let continues_chapter = player.waits_for(&actions);
            player.act_all(actions);
            if continues_chapter {
                player.play();
            }
            dispatcher.dispatch(UiChange::ActionApplied);
        }
        UiCommand::Playback(PlaybackCommand::Forward | PlaybackCommand::NextStep)
            if state.tab == Tab::Learn =>
        {
            if !learn::next(player) {
                let recap = UiCommand::Ui(UiChange::OpenDialog(Dialog::Recap));
                execute_command(player, state, dispatcher, recap);
            }
        }
        UiCommand::Playback(command) => execute_playback_command(player, state, command),
        UiCommand::Ui(change) => {
            // A message would arrive before the user could read its fields.
            if matches!(change, UiChange::Select(selection::Selection::Message(_))) {
                player.pause();
            }
            let next = state.with_change(&change);
            if state.dialog.is_some() && next.dialog.is_none() {
                player.resume();
            }
            if next.tab != state.tab || matches!(change, UiChange::SwitchTab(_)) {
                tabs::enter(player, next.tab);
            }
            dispatcher.dispatch(change);
        }
        UiCommand::OpenScenario(key) => {
            learn::open(player, key);
            dispatcher.dispatch(UiChange::SwitchTab(player.tab()));
        }
        UiCommand::NewCluster(servers) => {
            tabs::enter(player, Tab::Explore);
            player.open_new_cluster(servers);
            player.set_playing(!platform::prefers_reduced_motion());
            dispatcher.dispatch(UiChange::SwitchTab(Tab::Explore));
            dispatcher.dispatch(UiChange::EndPartition);
            dispatcher.dispatch(UiChange::Select(selection::Selection::Nothing));
        }
        UiCommand::OpenInExplore => {
            let (handle, from) = (player.clone(), player.tab());
            let open = move |panels: lazy::Panels| {
                // The user may have switched tabs during the download.
                if handle.tab() == from {
                    (panels.open_in_explore)(&handle);
                    handle.set_playing(!platform::prefers_reduced_motion());
                }
            };
            lazy::when_loaded(player, open);
        }
        UiCommand::DisableRule(rule) => {
            tabs::enter(player, Tab::BreakIt);
            tabs::disable_rule(player, rule);
            dispatcher.dispatch(UiChange::SwitchTab(Tab::BreakIt));
        }
        UiCommand::Restart { new_seed } => {
            player.restart(new_seed.then(platform::random_seed));
            learn::start_playback(player);
        }
        UiCommand::SwitchBranch(id) => player.switch_branch(id),
        UiCommand::OpenDocs => platform::open_tab(platform::BOOK_URL),
        UiCommand::CycleTheme => platform::cycle_theme(),
        UiCommand::CloseRecording => {
            let tab = player.close_recording();
            tabs::enter(player, tab);
            dispatcher.dispatch(UiChange::ShowRecording(false));
            dispatcher.dispatch(UiChange::SwitchTab(tab));
        }
        UiCommand::Build(command) => {
            if state.tab != Tab::Build {
                tabs::enter(player, Tab::Build);
                dispatcher.dispatch(UiChange::SwitchTab(Tab::Build));
            }
            lazy_build::execute(player, command);
        }
        UiCommand::Write => {
            let button = player.with(|run, _| client_buttons(run.world()).remove(0));
            execute_command(player, state, dispatcher, button.write);
        }
    }
}

fn execute_playback_command(player: &Player, state: &AppState, command: PlaybackCommand) {
    let faster = |faster| {
        let speed = next_speed(player.playhead().speed, faster);
        player.set_playback_rate(PlaybackRate::Fixed(speed));
    };
    match command {
        PlaybackCommand::Toggle if player.is_waiting_for_reading() => player.skip_reading_time(),
        PlaybackCommand::Toggle => player.toggle(),
        PlaybackCommand::Forward => {
            if !(state.is_presenting && player.next_step()) {
                player.step_forward();
            }
        }
        PlaybackCommand::Back | PlaybackCommand::PreviousStep if state.tab == Tab::Learn => {
            learn::back(player);
        }
        PlaybackCommand::Back if state.is_presenting => player.previous_caption(),
        PlaybackCommand::Back => player.step_back(),
        PlaybackCommand::NextStep => next_step(player),
        PlaybackCommand::PreviousStep => {
            player.previous_step();
        }
        PlaybackCommand::NextChange => player.run_to_next_change(),
        PlaybackCommand::ReplayStep => player.replay_step(),
        PlaybackCommand::Next if state.tab == Tab::Build => {
            lazy_build::execute(player, BuildCommand::NextStep);
        }
        PlaybackCommand::Previous if state.tab == Tab::Build => {
            lazy_build::execute(player, BuildCommand::PreviousStep);
        }
        PlaybackCommand::Next => player.next_notable(),
        PlaybackCommand::Previous => player.previous_notable(),
        PlaybackCommand::First => player.seek_first(),
        PlaybackCommand::Latest => player.seek_latest(),
        PlaybackCommand::Undo => player.undo(),
        PlaybackCommand::Redo => player.redo(),
        PlaybackCommand::Faster => faster(true),
        PlaybackCommand::Slower => faster(false),
        PlaybackCommand::ReadingPace => player.set_playback_rate(PlaybackRate::Reading),
    }
}

/// Plays the next step outside the course. After the last one, the run plays on to its end.
fn next_step(player: &Player) {
    if player.next_step() {
        return;
    }
    if player.has_ended() {
        player.start_over();
    } else {
        player.skip_prompt();
    }
}
