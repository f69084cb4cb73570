//! A run from the tests, ready for the player, and the idle cluster that precedes the first one.

use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::recording::Recording;
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::{ClusterSettings, ServerId};
use raftworks_stages::api::Cluster;
use raftworks_stages::explain::{
    CallPanel, Explanation, RunLabel, SourceLanguage, call_panel, handler_lines, server_panel,
};
use raftworks_stages::program::Invocation;
use raftworks_stages::{Program, ProgramError, Replay, ReplayError, Stage, Transcript, Trial};
use raftworks_view::timeline::track_svg::StepMarker;

use super::editor::Mark;
use super::file::FILE_NAME;
use crate::player::Player;

/// The language of all code in the playground.
pub(super) const LANGUAGE: SourceLanguage = SourceLanguage::JavaScript;

/// A finished run of the user's code.
pub(super) struct TestedRun {
    pub(super) replay: Replay,
    source: Rc<str>,
    /// The run, at its last event.
    run: Run,
    explanation: OnceCell<Option<Explanation>>,
}

/// A call as the editor and the call panel show it.
pub(super) struct ShownCall {
    pub(super) panel: CallPanel,
    /// The number of the call's step, if it is one.
    pub(super) step: Option<usize>,
    /// Whether that is the failing step.
    pub(super) is_failure: bool,
}

impl TestedRun {
    /// Replays the `transcript` that `source` has produced.
    pub(super) fn new(
        trial: Trial,
        transcript: Transcript,
        source: Rc<str>,
    ) -> Result<TestedRun, ReplayError> {
        let replay = Replay::new(trial, transcript, FILE_NAME)?;
        Ok(TestedRun {
            run: play_to_end(&replay.recording),
            replay,
            source,
            explanation: OnceCell::new(),
        })
    }

    /// Returns the explanation of the run's failure, if it has one, even a tolerated one.
    pub(super) fn explanation(&self) -> Option<&Explanation> {
        let explain = || Explanation::new(&self.replay, Some(&self.source), LANGUAGE);
        self.explanation.get_or_init(explain).as_ref()
    }

    /// Returns the name of the run.
    pub(super) fn label(&self) -> RunLabel {
        match self.explanation() {
            Some(explanation) => explanation.label.clone(),
            None => RunLabel::new(&self.replay),
        }
    }

    /// Opens the run in `player`. A failure pauses at its failing step, and most other runs play.
    pub(super) fn open(&self, player: &Player) {
        let last_us = self.run.frontier_time().0;
        if let Some(failure) = &self.replay.failure
            && let Some(explanation) = self.explanation()
        {
            player.update(|playback| {
                playback.load_finished(self.run.fork(), last_us.max(failure.time.0));
            });
            return player.seek(explanation.moment());
        }

        // The extra microsecond distinguishes playing to the end from stepping to the last event.
        player.update(|playback| playback.load_finished(self.run.fork(), last_us + 1));
        player.seek_time(last_us + 1);

        // A run of the first stage ends with the learner's first leader, which is the thing to see.
        if self.replay.trial.stage != Stage::Election {
            player.autoplay();
        }
    }

    /// Returns the call of the event that ends at `moment`, or else the last call of `server` up to
    /// there.
    pub(super) fn call(&self, moment: u64, server: Option<ServerId>) -> Option<ShownCall> {
        let explanation = self.explanation();
        let current = match explanation {
            Some(explanation) => explanation.call_panel(&self.replay, moment),
            None => call_panel(&self.replay, moment, LANGUAGE),
        };
        let panel = match server {
            Some(server) if current.as_ref().is_none_or(|panel| panel.server != server) => {
                server_panel(&self.replay, server, moment, LANGUAGE)?
            }
            _ => current?,
        };

        let steps = explanation.map_or(&[][..], |explanation| &explanation.steps);
        let step = steps
            .iter()
            .rposition(|step| step.call == Some(panel.position))
            .map(|index| index + 1);
        Some(ShownCall {
            panel,
            step,
            is_failure: step == Some(steps.len()),
        })
    }

    /// Returns the lines to mark for `call`: the line at fault if that is known, or else the
    /// handler, if it ran.
    pub(super) fn mark(&self, call: &ShownCall) -> Option<Mark> {
        let failing = self.explanation().filter(|_| call.is_failure);
        let line = failing.and_then(|explanation| explanation.mark.as_ref()?.line);
        let lines = match line {
            Some(line) => line..=line,
            None if self.replay.calls.get(call.panel.position)?.is_top_level => return None,
            None => handler_lines(&self.source, &call.panel.handler)?,
        };
        Some(Mark {
            lines,
            step: call.step,
            is_failure: call.is_failure,
        })
    }

    /// Returns the numbered steps for the timeline.
    pub(super) fn step_markers(&self) -> Vec<StepMarker> {
        let steps = self
            .explanation()
            .map_or(&[][..], |explanation| &explanation.steps);
        steps
            .iter()
            .zip(1..)
            .map(|(step, number)| StepMarker {
                time_us: step.time.0,
                breaks_rule: number == steps.len(),
            })
            .collect()
    }
}

/// Opens a cluster of three followers in which nothing ever happens.
pub(super) fn open_idle_cluster(player: &Player) {
    let is_traced = false;
    let cluster = Cluster::new(Rc::new(Idle), FILE_NAME, Stage::Election, is_traced);
    let scenario = Scenario {
        cluster: ClusterSettings {
            servers: 3,
            ..ClusterSettings::default()
        },
        implementation: Some(cluster.implementation()),
        ..Scenario::default()
    };

    if let Some(recording) = Recording::from_world(&ScenarioWorld::new(Arc::new(scenario), 0)) {
        player.update(|playback| playback.load_finished(play_to_end(&recording), 0));
    }
}

fn play_to_end(recording: &Recording) -> Run {
    let scenario = recording.scenario();
    let seed = scenario.seed;
    let mut run = Run::new(scenario, seed).with_event_index();
    while run.step_forward().is_some() {}
    run
}

/// A server whose handlers do nothing.
struct Idle;

impl Program for Idle {
    fn call(&self, _: &Invocation<'_>) -> Result<String, ProgramError> {
        let reply = r#"{"result": null, "effects": [], "state": {"role": "follower",
            "currentTerm": 0, "votedFor": null, "log": [{"term": 0}], "commitIndex": 0}}"#;
        Ok(reply.to_owned())
    }

    fn drop_node(&self, _: u64) {}
}

#[cfg(test)]
pub(super) mod tests {
    use raftworks_stages::{Counterexample, Report, Session};
    use raftworks_view::app::state::Tab;

    use super::*;
    use crate::player::Playback;

    const SOURCE: &str = "function onStart() {\n}\nfunction onElectionTimeout() {\n  oops();\n}\n";

    /// The behavior of [`SOURCE`], if it also set a timer.
    struct Throwing;

    impl Program for Throwing {
        fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
            let timer = r#"[{"call": "setTimer", "args": ["election", 200]}]"#;
            let failure = r#"{"effects": [], "failure":
                {"type": "exception", "name": "ReferenceError", "message": "", "line": 4}}"#;
            Ok(match invocation.handler {
                "onStart" => Idle.call(invocation)?.replace("[]", timer),
                _ => failure.to_owned(),
            })
        }

        fn drop_node(&self, _: u64) {}
    }

    fn failure_of(program: Rc<dyn Program>) -> Counterexample {
        match Session::new(Stage::Election, 0..0, None).run(|_| Ok(Rc::clone(&program))) {
            Report::Failed(failure) => failure,
            report => panic!("{report:?}"),
        }
    }

    /// Returns the failure of a cluster that never elects a leader.
    pub(in crate::build) fn idle_failure() -> Counterexample {
        failure_of(Rc::new(Idle))
    }

    fn open(failure: Counterexample) -> (TestedRun, Player) {
        let run = TestedRun::new(failure.trial, failure.transcript, SOURCE.into()).unwrap();
        let player = Player::new();
        player.switch_tab(Tab::Build);
        run.open(&player);
        (run, player)
    }

    #[test]
    fn a_failure_opens_paused_with_its_line_marked() {
        let (run, player) = open(failure_of(Rc::new(Throwing)));
        let (moment, playing) = player.with(|run, playhead| (run.moment(), playhead.playing));
        assert!(moment > 0 && !playing);
        let mark = run.mark(&run.call(moment, None).unwrap()).unwrap();
        assert_eq!((mark.lines, mark.is_failure), (4..=4, true));
        assert_eq!(mark.step, Some(run.step_markers().len()));
    }

    #[test]
    fn a_selected_server_shows_its_last_call() {
        let (run, player) = open(failure_of(Rc::new(Throwing)));
        let moment = player.with(|run, _| run.moment());
        let failing = run.call(moment, None).unwrap().panel.server;
        assert!(run.call(moment, Some(failing)).unwrap().is_failure);

        // The next of the servers 1 to 3.
        let other = ServerId(failing.0 % 3 + 1);
        let call = run.call(moment, Some(other)).unwrap();
        let mark = run.mark(&call).unwrap();
        assert_eq!(call.panel.server, other);
        assert_eq!((mark.lines, mark.is_failure), (1..=2, false));
    }

    #[test]
    fn the_timeline_of_a_stuck_cluster_reaches_the_deadline() {
        let (_, player) = open(idle_failure());
        assert!(
            player.read(Playback::clip).end_us()
                >= Some(raftworks_stages::check::RECOVERY_LIMIT_US)
        );
    }

    #[test]
    fn the_idle_cluster_cannot_be_played() {
        let player = Player::new();
        player.switch_tab(Tab::Build);
        open_idle_cluster(&player);
        player.play();
        player.update(|playback| playback.step_by(1));
        player.update(Playback::toggle);
        player.with(|run, playhead| {
            let world = run.world();
            assert_eq!((world.hosts().len(), world.node_error()), (3, None));
            assert_eq!((run.moment(), playhead.playing), (0, false));
        });
    }
}
