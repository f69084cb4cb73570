//! Connects the tab's [`State`] to the saved file, the test runner, the player and the URL.
//!
//! The state lives as long as the page, so a test continues while another tab is open.

use std::cell::{Cell, RefCell};

use raftworks_stages::{Stage, Trial, t};
use yew::prelude::*;

use super::file::{self, FILE_NAME, SavedFile, use_saved_file};
use super::runner::{TestEvent, TestRun};
use super::share::{SharedCode, linked_stage};
use super::state::{Code, Outcome, Pane, ReadOnly, State};
use super::tested_run::open_idle_cluster;
use crate::platform::Timeout;
use crate::player::Player;

/// The time after which a test shows its progress. Most failures are found sooner.
const PROGRESS_DELAY_MS: u32 = 300;

thread_local! {
    static STATE: RefCell<State> = RefCell::new(State::new(SavedFile::get().stage()));
    /// The work behind the state's running test, and the timer that shows its progress.
    static TEST: RefCell<Option<(TestRun, Timeout)>> = const { RefCell::new(None) };
    /// Renders the tab again.
    static ON_CHANGE: RefCell<Callback<()>> = RefCell::default();
    /// The run in the player, once [`open_run`] has put one there.
    static OPEN_RUN: Cell<Option<RunId>> = const { Cell::new(None) };
}

/// Returns the state, and re-renders the component when it or the file changes.
#[hook]
pub(super) fn use_build_state() -> State {
    use_saved_file();
    let update = use_force_update();
    use_effect_with((), move |()| {
        ON_CHANGE.set(Callback::from(move |()| update.force_update()));
        || drop(ON_CHANGE.take())
    });
    state()
}

/// Returns a copy of the state, after bringing it up to date with the saved file (see [`access`]).
pub(super) fn state() -> State {
    access(|state| state.clone())
}

pub(super) fn change<R>(act: impl FnOnce(&mut State) -> R) -> R {
    let result = access(act);
    ON_CHANGE.with_borrow(Clone::clone).emit(());
    result
}

/// Runs `act` on the state. All access goes through here, which maintains two invariants: the state
/// has the stage of the saved file, and `TEST` is empty unless the state has a running test.
fn access<R>(act: impl FnOnce(&mut State) -> R) -> R {
    let (result, is_testing) = STATE.with_borrow_mut(|state| {
        // Another browser tab or a restored backup may have changed the stage.
        state.set_own_stage(SavedFile::get().stage());
        (act(state), state.test().is_some())
    });
    if !is_testing {
        TEST.take();
    }
    result
}

/// Returns the code in the editor.
pub(super) fn code(state: &State) -> Code {
    if let Some(read_only) = state.read_only() {
        return read_only.code();
    }

    let file = SavedFile::get();
    Code {
        stage: file.stage(),
        source: file.source(),
    }
}

/// Downloads the code in the editor.
pub(super) fn download() {
    let state = state();
    file::download(file_name(&state), &code(&state).source);
}

/// Returns the label of a button that calls [`download`].
pub(super) fn download_label() -> String {
    t!("tab-download", name = file_name(&state()))
}

/// Names the code in the editor. Only the user's own gets the name of their file.
fn file_name(state: &State) -> &'static str {
    match state.read_only() {
        None => FILE_NAME,
        Some(ReadOnly::Solution(_)) => "solution.js",
        Some(ReadOnly::Shared(_)) => "shared.js",
    }
}

/// Tests the code in the editor.
pub(super) fn run_tests(player: &Player) {
    player.pause();
    player.dismiss_notice();

    let state = state();
    let last_failure = match state.read_only() {
        Some(_) => known_failure(&state),
        None => SavedFile::get().last_failure(),
    };
    let code = code(&state);

    // Drop the old test first, so that its idle workers can serve the new one.
    TEST.take();

    let id = change(|state| state.start_test(code.clone()));
    let on_event = Callback::from(move |event| on_event(id, event));
    let run = TestRun::start(&code.source, code.stage, last_failure, on_event);
    let show_progress = move || change(|state| state.show_progress(id));
    TEST.set(Some((run, Timeout::new(PROGRESS_DELAY_MS, show_progress))));
}

fn on_event(id: u64, event: TestEvent) {
    // Only the results of the user's own file count as their progress.
    let own_result = change(|state| {
        let result = state.on_event(id, event);
        result.filter(|_| state.read_only().is_none())
    });
    let Some(result) = own_result else { return };

    if let Some(trial) = result.outcome.failed_trial() {
        SavedFile::get().record_failure(trial);
    } else if let Outcome::Passed(..) = *result.outcome {
        SavedFile::get().record_pass(result.code.stage);
    }
}

/// Returns the trial that the code in the editor has failed, according to its result or its link.
pub(super) fn known_failure(state: &State) -> Option<Trial> {
    match state.result() {
        Some(result) if result.code == code(state) => result.outcome.failed_trial(),
        _ => state.shared()?.trial.clone(),
    }
}

/// Returns to the user's file, and switches it to `stage`.
pub(super) fn open_stage(stage: Stage) {
    if SavedFile::get().stage() != stage {
        SavedFile::get().select_stage(stage);
    }
    change(|state| {
        state.show(None);
        state.offered_stage = None;
        state.pane = Pane::Cluster;
    });
}

/// Shows the solution of the stage on display.
pub(super) fn show_solution() {
    let stage = code(&state()).stage;
    let source = stage.solution().into();
    change(|state| state.show(Some(ReadOnly::Solution(Code { stage, source }))));
}

/// Replaces the user's file with the stage's starting file.
pub(super) fn reset_file() {
    SavedFile::get().reset();
    show_new_file();
}

/// Shows the user's file after it has been replaced, without the result of the old code.
pub(super) fn show_new_file() {
    change(|state| {
        state.discard_own_result();
        state.pane = Pane::Code;
    });
}

/// Opens the code or the stage that a link names, or explains why it is invalid.
pub(super) fn open_link(player: &Player, fragment: &str) {
    player.dismiss_notice();

    let linked = match SharedCode::decode(fragment) {
        Ok(Some(shared)) => return change(|state| state.show(Some(ReadOnly::Shared(shared)))),
        Ok(None) => linked_stage(fragment),
        Err(error) => Err(error),
    };

    let file = SavedFile::get();
    let stage = match linked {
        Ok(Some(stage)) => stage,
        Ok(None) => file.stage(),
        Err(error) => {
            // Opening a run clears the notice, so the user's own run has to be back first.
            open_stage(file.stage());
            open_run(player);
            return player.notify(error.notice());
        }
    };
    if stage == file.stage() || !file.has_own_code() {
        return open_stage(stage);
    }

    // Another stage can add stubs to the user's code, which a link must not do without asking.
    change(|state| {
        state.show(None);
        state.offered_stage = Some(stage);
        state.pane = Pane::Code;
    });
}

/// Identifies a run that the tab can show in the player.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RunId {
    /// The cluster in which nothing happens, which is shown while there is no tested run.
    IdleCluster,
    /// The run of the test with this ID.
    Test(u64),
}

pub(super) fn run_id(state: &State) -> RunId {
    match state.result() {
        Some(result) if result.outcome.run().is_some() => RunId::Test(result.id),
        _ => RunId::IdleCluster,
    }
}

/// Returns whether the player has the run of `state`.
pub(super) fn is_run_open(state: &State) -> bool {
    OPEN_RUN.get() == Some(run_id(state))
}

/// Puts the run of the current result into the player, unless it is there already.
pub(super) fn open_run(player: &Player) {
    let state = state();
    if is_run_open(&state) {
        return;
    }

    match state.result().and_then(|result| result.outcome.run()) {
        Some(run) => run.open(player),
        None => open_idle_cluster(player),
    }

    // The view reads `OPEN_RUN`, so it must render again although the state is the same.
    change(|_| OPEN_RUN.set(Some(run_id(&state))));
}

#[derive(Clone, Copy)]
pub(super) enum Direction {
    Forward,
    Backward,
}

/// Seeks to the next or previous numbered step of a failed run.
pub(super) fn seek_step(player: &Player, direction: Direction) {
    let state = state();
    let run = state.result().and_then(|result| result.outcome.run());
    let Some(explanation) = run.and_then(|run| run.explanation()) else {
        return;
    };

    let now = player.with(|run, _| run.moment());
    let mut moments = explanation.steps.iter().map(|step| step.moment);
    let target = match direction {
        Direction::Forward => moments.find(|&moment| moment > now),
        Direction::Backward => moments.rfind(|&moment| moment < now),
    };
    if let Some(moment) = target {
        player.pause_at(moment);
    }
}
