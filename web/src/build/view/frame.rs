//! The [`Frame`]: the state of the tab and of the player, as one rendering sees it.

use raftworks_scenario::Run;
use raftworks_stages::Stage;
use raftworks_stages::explain::{Step, event_caption};
use raftworks_view::selection::Selection;
use raftworks_view::timeline::Playhead;

use crate::build::state::{Code, Outcome, State};
use crate::build::tested_run::{ShownCall, TestedRun};
use crate::build::{controller, play};
use crate::components::UiContext;
use crate::player::{Playback, Player};

/// The inputs of one rendering, which all parts of the tab share.
pub(in crate::build) struct Frame<'a> {
    pub(in crate::build) ui: &'a UiContext,
    pub(in crate::build) state: &'a State,
    /// The code in the editor.
    pub(in crate::build) code: Code,
    /// Whether that differs from the code that was last tested.
    pub(in crate::build) is_edited: bool,
    /// The number of events before the playhead, once the player has the result's run.
    pub(in crate::build) moment: Option<u64>,
    /// The description of the last of those events.
    pub(in crate::build) event: &'a str,
    /// The player's notice.
    pub(in crate::build) notice: Option<&'a str>,
    pub(super) position: &'a Position,
}

/// The state of the player.
#[derive(PartialEq)]
pub(super) struct Position {
    /// The number of events before the playhead.
    pub(super) moment: u64,
    /// The number of events simulated so far, including those after the playhead.
    pub(super) events: u64,
    /// The description of the last event before the playhead. Empty at the start.
    event: String,
    pub(super) is_playing: bool,
    has_ended: bool,
    notice: Option<String>,
}

impl Position {
    pub(super) fn new(player: &Player, run: &Run, playhead: Playhead) -> Position {
        Position {
            moment: run.moment(),
            events: run.frontier(),
            event: run.world().last_event().map_or_default(event_caption),
            is_playing: playhead.playing,
            has_ended: player.read(Playback::has_ended),
            notice: player.notice(),
        }
    }
}

impl<'a> Frame<'a> {
    pub(super) fn new(ui: &'a UiContext, state: &'a State, position: &'a Position) -> Frame<'a> {
        let code = controller::code(state);
        Frame {
            ui,
            state,
            is_edited: state.result().is_some_and(|result| result.code != code),
            code,
            moment: controller::is_run_open(state).then_some(position.moment),
            event: &position.event,
            notice: position.notice.as_deref(),
            position,
        }
    }

    /// Returns the stage to offer after the user's own file has passed.
    pub(in crate::build) fn next_stage(&self) -> Option<Stage> {
        let result = self.state.result()?;
        let has_passed = matches!(*result.outcome, Outcome::Passed(..));
        if !has_passed || self.state.read_only().is_some() {
            return None;
        }
        result.code.stage.next()
    }

    /// Returns the action that opens Explore on the code in the editor.
    pub(in crate::build) fn play(&self) -> impl Fn() + use<> {
        let ui = self.ui.clone();
        move || {
            let code = controller::code(&controller::state());
            play::open(&ui, &code.source, code.stage);
        }
    }

    pub(super) fn run(&self) -> Option<&'a TestedRun> {
        self.state.result()?.outcome.run()
    }

    /// Returns the run if the call panel follows it, as it always does for a run with an
    /// explanation. Any other run leaves the editor alone until the user pauses it.
    pub(super) fn inspected_run(&self) -> Option<&'a TestedRun> {
        let run = self.run()?;
        (run.explanation().is_some() || self.is_paused_by_user()).then_some(run)
    }

    fn is_paused_by_user(&self) -> bool {
        let is_covered = self.ui.state.dialog.is_some() || self.state.test().is_some();
        if is_covered || self.moment.is_none() || self.position.is_playing {
            return false;
        }

        // Playback stops at the end on its own, so there only a selection shows interest.
        !self.position.has_ended || self.ui.state.selection != Selection::Nothing
    }

    pub(super) fn paused_step(&self) -> Option<&'a Step> {
        if self.position.is_playing {
            return None;
        }
        let explanation = self.run()?.explanation()?;
        explanation.steps.get(explanation.step_at(self.moment?)?)
    }

    pub(super) fn call(&self) -> Option<ShownCall> {
        let server = match self.ui.state.selection {
            Selection::Server(id) => Some(id),
            _ => None,
        };
        self.inspected_run()?.call(self.moment?, server)
    }
}
