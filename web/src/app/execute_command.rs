//! Executes the commands that buttons, menus, keyboard shortcuts and the command palette emit.

use std::cell::Cell;
use std::rc::Rc;

use raftworks_labs::crdt;
use raftworks_view::app::commands::{ImageFormat, PlaybackCommand, UiCommand};
use raftworks_view::app::state::{AppState, MainView, Tab, UiChange};
use raftworks_view::cluster::animated_svg::ImageSubject;
use raftworks_view::explain::confirmation::preflight;
use raftworks_view::timeline::playback_rate::{PlaybackRate, next_speed};
use raftworks_view::{i18n, selection};
use yew::prelude::*;

use super::{StateStore, language};
use crate::platform;
use crate::player::Player;
use crate::tabs::lazy::LazyModule;
use crate::tabs::{lazy, learn};

/// Executes a command. `active_tab` always holds the current tab, for commands that complete
/// asynchronously.
pub(super) fn execute_command(
    player: &Player,
    state: &AppState,
    active_tab: &Rc<Cell<Tab>>,
    dispatcher: &UseReducerDispatcher<StateStore>,
    command: UiCommand,
) {
    if state.confirmation.is_some() && !matches!(command, UiCommand::Ui(_)) {
        // A pending preflight warning only applies to the state in which it was raised.
        dispatcher.dispatch(UiChange::SetConfirmation(None));
    }
    match command {
        UiCommand::Act(actions) => {
            let is_sandbox = matches!(state.tab, Tab::Explore | Tab::Labs);
            let needs_preflight = is_sandbox && !state.is_presenting && !state.is_embed();
            let warning = needs_preflight
                .then(|| player.with(|run, _| preflight(run, &actions)))
                .flatten();
            if let Some(warning) = warning {
                // Pause until the user confirms or cancels.
                player.pause();
                dispatcher.dispatch(UiChange::SetMainView(MainView::Ring));
                return dispatcher.dispatch(UiChange::SetConfirmation(Some(Rc::new(warning))));
            }
            // Resume playback if a chapter was waiting for this action.
            let was_invited = player.with(|run, _| run.world().invitation().is_some());
            player.act_all(actions);
            // Also resume in the labs, where the next step waits for this one to complete.
            if was_invited || state.tab.belongs_to(Tab::Labs) {
                player.play();
            }
            dispatcher.dispatch(UiChange::ActionApplied);
        }
        UiCommand::ForceAct(actions) => {
            player.act_all(actions);
            player.play();
            dispatcher.dispatch(UiChange::ActionApplied);
        }
        UiCommand::Playback(command) => execute_playback_command(player, state, command),
        UiCommand::Ui(change) => {
            if let UiChange::SwitchTab(tab) = change {
                if state.tab == crdt::TAB && tab != state.tab {
                    // Return to the user's own cluster.
                    player.leave_application();
                    player.set_playback_rate(PlaybackRate::Reading);
                }
                if state.tab == Tab::Learn && tab.belongs_to(Tab::Labs) {
                    // Keep the chapter's script from crashing servers while a lab analyzes the
                    // cluster.
                    player.pause();
                }
                learn::enter_tab(player, tab);
            }
            dispatcher.dispatch(change);
        }
        UiCommand::OpenScenario(key) => {
            learn::open(player, key);
            let is_chapter = raftworks_view::scenarios::chapter(key).is_some();
            let tab = if is_chapter { Tab::Learn } else { Tab::Explore };
            dispatcher.dispatch(UiChange::SwitchTab(tab));
        }
        UiCommand::DisableRule(rule) => {
            let (handle, active_tab) = (player.clone(), Rc::clone(active_tab));
            active_tab.set(Tab::BreakIt);
            let disable_rule = move |lazy: LazyModule| {
                // The user may have switched tabs during the download.
                if active_tab.get() == Tab::BreakIt {
                    (lazy.disable_rule)(&handle, rule);
                }
            };
            lazy::when_loaded(player, disable_rule, Callback::noop());
            dispatcher.dispatch(UiChange::SwitchTab(Tab::BreakIt));
        }
        UiCommand::Restart { new_seed } => {
            player.restart(new_seed.then(platform::random_seed));
            learn::start_playback(player);
        }
        UiCommand::SwitchBranch(id) => player.switch_branch(id),
        UiCommand::OpenDocs => platform::open_tab(platform::BOOK_URL),
        UiCommand::CycleTheme => platform::cycle_theme(),
        UiCommand::CycleLanguage => language::select(player, i18n::language().next()),
        UiCommand::SaveImage(subject, format) => save_image(player, subject, format),
        UiCommand::OpenWriteForm => {
            dispatcher.dispatch(UiChange::ShowControls(selection::Selection::Client(0)));
        }
    }
}

fn execute_playback_command(player: &Player, state: &AppState, command: PlaybackCommand) {
    // In narrated views, stepping moves by caption instead of by event.
    let is_narrated = matches!(state.tab, Tab::Learn | crdt::TAB) || state.is_presenting;
    let faster = |faster| {
        let speed = next_speed(player.playhead().speed, faster);
        player.set_playback_rate(PlaybackRate::Fixed(speed));
    };
    match command {
        PlaybackCommand::Toggle if player.is_waiting_for_reading() => player.skip_reading_time(),
        PlaybackCommand::Toggle => player.toggle(),
        PlaybackCommand::Forward if is_narrated => learn::advance(player),
        PlaybackCommand::Forward => player.step_forward(),
        PlaybackCommand::Back if is_narrated => player.previous_caption(),
        PlaybackCommand::Back => player.step_back(),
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

/// Exports the current state as an image file.
fn save_image(player: &Player, subject: ImageSubject, format: ImageFormat) {
    let handle = player.clone();
    let export = move |lazy: LazyModule| (lazy.export_image)(&handle, subject, format);
    lazy::when_loaded(player, export, Callback::noop());
}
