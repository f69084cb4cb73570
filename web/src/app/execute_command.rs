//! Executes the commands that buttons, menus, keyboard shortcuts and the command palette emit.

use raftworks_sim::Action;
use raftworks_view::app::commands::{PlaybackCommand, UiCommand, client_buttons};
use raftworks_view::app::state::{AppState, Dialog, Tab, UiChange};
use raftworks_view::selection::Selection;
use yew::prelude::*;

use super::StateStore;
use crate::components::action_bar::partition;
use crate::components::{is_sandbox, presents_lesson};
use crate::platform;
use crate::player::{Playback, Player, Position};
use crate::tabs::experiment::is_experimenting;
use crate::tabs::{self, lazy, lazy_build, learn};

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

    // The playground follows a new run in the next frame, which must not undo this command.
    if !state.is_embed() {
        dispatcher.dispatch(player.show_run());
    }

    match command {
        UiCommand::Act(actions) => act(player, state, dispatcher, actions),
        UiCommand::Playback(PlaybackCommand::Forward | PlaybackCommand::NextStep)
            if state.tab == Tab::Learn =>
        {
            let has_advanced = learn::next(player);
            if !has_advanced {
                let recap = UiCommand::Ui(UiChange::OpenDialog(Dialog::Recap));
                execute_command(player, state, dispatcher, recap);
            }
        }
        UiCommand::Playback(PlaybackCommand::Back | PlaybackCommand::PreviousStep)
            if state.tab == Tab::Learn =>
        {
            learn::back(player);
        }
        UiCommand::Playback(command @ (PlaybackCommand::Forward | PlaybackCommand::Back))
            if presents_lesson(player, state) =>
        {
            player.update(|playback| step_through_lesson(playback, state, command));
        }
        UiCommand::Playback(command) => {
            player.update(|playback| execute_playback_command(playback, state, command));
        }
        UiCommand::Ui(change) => change_ui(player, state, dispatcher, change),
        UiCommand::OpenScenario(key) => {
            learn::open(player, key);
            dispatcher.dispatch(UiChange::SwitchTab(player.tab()));
        }
        UiCommand::ResumeScenario(key) => {
            execute_command(player, state, dispatcher, UiCommand::OpenScenario(key));
            learn::resume_chapter(player);
        }
        UiCommand::NewCluster(servers) => {
            tabs::enter(player, Tab::Explore);
            player.open_new_cluster(servers);
            player.autoplay();
            dispatcher.dispatch(UiChange::SwitchTab(Tab::Explore));
        }
        UiCommand::OpenInExplore => open_in_explore(player),
        UiCommand::DisableRule(rule) => {
            tabs::enter(player, Tab::BreakIt);
            tabs::disable_rule(player, rule);
            dispatcher.dispatch(UiChange::SwitchTab(Tab::BreakIt));
        }
        UiCommand::Replay => {
            player.update(Playback::replay);
            dispatcher.dispatch(UiChange::ActionApplied);
        }
        UiCommand::Restart { new_seed } => {
            player.restart(new_seed.then(platform::random_seed));
            learn::start_playback(player);
        }
        UiCommand::OpenDocs => platform::open_tab(platform::BOOK_URL),
        // `static/boot.js` loads the dialog.
        UiCommand::UseOffline => platform::dispatch_event("raftworks:offline"),
        UiCommand::CycleTheme => {
            platform::cycle_theme();
            // A canvas does not follow the style sheet.
            player.request_redraw();
        }
        UiCommand::CloseRecording => {
            let tab = player.close_recording();
            tabs::enter(player, tab);
            dispatcher.dispatch(UiChange::SwitchTab(tab));
        }
        UiCommand::Build(command) => {
            if state.tab != Tab::Build {
                tabs::enter(player, Tab::Build);
                dispatcher.dispatch(UiChange::SwitchTab(Tab::Build));
            }
            lazy_build::execute(player, command);
        }
        UiCommand::ApplyPartition => {
            let side = state.partition_side.as_deref().unwrap_or_default();
            if let Some(action) = player.with(|run, _| partition(run, side)) {
                dispatcher.dispatch(UiChange::EndPartition);
                execute_command(player, state, dispatcher, UiCommand::Act(vec![action]));
            }
        }
        UiCommand::Write => {
            let button = player.with(|run, _| client_buttons(run.world()).remove(0));
            execute_command(player, state, dispatcher, button.write);
        }
    }
}

fn act(
    player: &Player,
    state: &AppState,
    dispatcher: &UseReducerDispatcher<StateStore>,
    actions: Vec<Action>,
) {
    let drops_selection =
        matches!(actions[..], [Action::Drop(id)] if state.selection == Selection::Message(id));

    // If a chapter has invited this action, performing it also counts as pressing Next.
    let continues_chapter = player.read(|playback| playback.waits_for(&actions));
    let was_experimenting = is_experimenting(player, state);
    player.act_all(actions);

    // The chapter was waiting at its caption, which is no reason for the experiment to wait.
    let is_experiment = is_experimenting(player, state);
    if is_experiment && !was_experimenting {
        player.update(Playback::idle);
    }

    if continues_chapter && !is_experiment {
        player.play();
    } else if is_experiment || (is_sandbox(player, state) && player.live().is_none()) {
        let reduced_motion = platform::prefers_reduced_motion();
        player.update(|playback| playback.resume_after_action(reduced_motion));
    }
    dispatcher.dispatch(UiChange::ActionApplied);

    // Deselect the dropped message. It still exists if a challenge has refused the move.
    let is_dropped =
        drops_selection && !player.with(|run, _| state.selection.exists_in(run.world()));
    if is_dropped || is_about_to_arrive(player, state.selection) {
        change_ui(
            player,
            state,
            dispatcher,
            UiChange::Select(Selection::Nothing),
        );
    }
}

/// Returns whether `selection` is a message that is moving again. Its panel would soon be empty.
fn is_about_to_arrive(player: &Player, selection: Selection) -> bool {
    let Selection::Message(id) = selection else {
        return false;
    };
    player.with(|run, playhead| {
        let message = run.world().in_flight_message(id);
        playhead.playing && message.is_some_and(|message| message.held_at.is_none())
    })
}

fn change_ui(
    player: &Player,
    state: &AppState,
    dispatcher: &UseReducerDispatcher<StateStore>,
    change: UiChange,
) {
    // Without a pause, the selected message would arrive before the user could read its fields.
    if let UiChange::Select(Selection::Message(_)) | UiChange::ShowControls(Selection::Message(_)) =
        change
    {
        player.update(Playback::pause_for_selection);
    }

    let next = state.with_change(&change);
    // The dialog is about the moment of the press, however long its code takes to download.
    if matches!(change, UiChange::OpenDialog(_)) {
        player.update(Playback::interrupt);
    }
    if matches!(change, UiChange::OpenDialog(Dialog::Share)) {
        platform::reserve_clipboard();
    }
    if state.dialog.is_some() && next.dialog.is_none() {
        player.update(Playback::resume);
    }
    if next.selection != state.selection && !matches!(next.selection, Selection::Message(_)) {
        player.update(Playback::resume_after_selection);
    }
    if next.tab != state.tab || matches!(change, UiChange::SwitchTab(_)) {
        tabs::enter(player, next.tab);
    }

    dispatcher.dispatch(change);
}

fn open_in_explore(player: &Player) {
    let handle = player.clone();
    let from = player.tab();
    lazy::when_loaded(player, move |panels: lazy::Panels| {
        // The user may have switched tabs during the download.
        if handle.tab() == from {
            (panels.open_in_explore)(&handle);
            handle.autoplay();
        }
    });
}

/// Executes Forward or Back in a presented lesson. Either ends an experiment.
fn step_through_lesson(playback: &mut Playback, state: &AppState, command: PlaybackCommand) {
    if playback.is_improvising() {
        return playback.resume_lesson();
    }

    // The presenter has rewound to before an experiment, which must not play again.
    playback.set_experiment_aside();
    execute_playback_command(playback, state, command);
}

/// Executes a playback command. Forward and Back take larger steps in a presentation.
fn execute_playback_command(playback: &mut Playback, state: &AppState, command: PlaybackCommand) {
    if matches!(command, PlaybackCommand::First | PlaybackCommand::Latest) {
        playback.stay_paused();
    }

    match command {
        PlaybackCommand::Toggle => playback.toggle(),
        PlaybackCommand::Forward
            if state.is_presenting && playback.run().scenario().is_challenge() =>
        {
            playback.run_to_next_change();
        }
        PlaybackCommand::Forward if state.is_presenting => {
            let has_advanced = playback.next_step();
            if !has_advanced {
                playback.present_next_change();
            }
        }
        PlaybackCommand::Forward => playback.step_by(1),
        PlaybackCommand::Back if !state.is_presenting => playback.step_by(-1),
        PlaybackCommand::Back if playback.step_position().number == 0 => {
            playback.return_to_previous_change();
        }
        PlaybackCommand::Back | PlaybackCommand::PreviousStep => {
            playback.previous_step();
        }
        PlaybackCommand::NextStep => next_step(playback),
        PlaybackCommand::NextChange => playback.run_to_next_change(),
        PlaybackCommand::ReplayStep => playback.replay_step(),
        PlaybackCommand::First => playback.seek(Position::after(0)),
        PlaybackCommand::Latest => playback.seek(Position::after(playback.run().frontier())),
        PlaybackCommand::Undo => playback.undo(),
        PlaybackCommand::Redo => playback.redo(),
        PlaybackCommand::Faster => playback.speed = playback.speed.faster(),
        PlaybackCommand::Slower => playback.speed = playback.speed.slower(),
    }
}

/// Plays the next step outside the course. After the last one, the run plays on to its end.
fn next_step(playback: &mut Playback) {
    let has_advanced = playback.next_step();
    if has_advanced {
        return;
    }

    if playback.has_ended() {
        playback.start_over();
    } else {
        playback.skip_prompt();
    }
}
