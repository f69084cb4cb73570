//! Turns a failing run into a finding: confirms it, shrinks it and saves it.

use std::path::PathBuf;
use std::sync::Arc;

use raftworks_fuzz::external;
use raftworks_fuzz::external::FailureKind;
use raftworks_scenario::Scenario;
use raftworks_sim::external::{Capabilities, External, NodeErrorKind};

use super::Harness;
use super::save::save_recording;
use crate::declared::Declared;
use crate::report::{Failure, Report};
use crate::trial::Trial;
use crate::{Hang, determinism, watchdog};

/// The number of seeds with which a scenario is tried over ordered connections.
const ORDERED_SEEDS: u64 = 20;

impl Harness {
    /// Runs `scenario` on a thread of its own. A hang becomes the run's failure.
    pub(crate) fn trial(&self, scenario: &Arc<Scenario>) -> Result<Trial, String> {
        let seed = scenario.seed;
        let scenario = Arc::clone(scenario);
        let harness = self.clone();
        let run = move || Trial::new(&harness.pursue(|filter| external::run(&scenario, filter)));

        match self.pool.run_one(run.clone()) {
            Ok(trial) => Ok(trial),
            Err(hang) => self.replay_hang(hang.map_job(|()| seed), run),
        }
    }

    /// Repeats the run of a seed that hung, up to the call that did not return.
    pub(super) fn replay_hang(
        &self,
        hang: Hang<u64>,
        run: impl Fn() -> Trial + Send + Sync + 'static,
    ) -> Result<Trial, String> {
        let error = format!("with seed {}, {hang}", hang.job);
        let replay = self.pool.run_one(move || {
            watchdog::interrupt_at(&hang);
            let trial = run();
            watchdog::is_interrupted().then_some(trial)
        });

        // A nondeterministic library may end before that call, or hang in another one.
        let Ok(Some(mut trial)) = replay else {
            return Err(error);
        };

        // The adapter refuses the interrupted call with a process error.
        match &mut trial.result.failure {
            Some(failure) if failure.kind == FailureKind::Error(NodeErrorKind::Process) => {
                failure.kind = FailureKind::Hang;
                Ok(trial)
            }
            _ => Err(error),
        }
    }

    /// Runs the scenario of `trial` again, and explains the difference if there is one.
    pub fn nondeterminism(&self, trial: &Trial) -> Option<String> {
        let mut scenario = Arc::clone(&trial.scenario);
        if let Some(isolated) = self.implementation.isolated() {
            Arc::make_mut(&mut scenario).implementation = Some(isolated);
        }
        let harness = match &trial.result.failure {
            Some(failure) => &self.focused_on(&failure.kind),
            None => self,
        };

        match harness.trial(&scenario) {
            Ok(second) => determinism::difference(trial, &second),
            Err(error) => Some(format!("A second run with the same seed differs: {error}.")),
        }
    }

    /// Adds the failure of `trial` to `report`, if it has one.
    pub(crate) fn investigate(&self, trial: &Trial, report: &mut Report) {
        let Some(first) = &trial.result.failure else {
            return;
        };

        let mut failure = Failure::new(trial, first);
        failure.nondeterminism = match first.kind {
            // A hang has been repeated already, a broken process would only time out again, and an
            // unsupported scenario has not run.
            FailureKind::Hang
            | FailureKind::Error(NodeErrorKind::Process)
            | FailureKind::Unsupported => None,
            _ => self.nondeterminism(trial),
        };

        // Ctrl-C can also end a process of the second run, which then differs for that reason.
        if self.is_stopped() {
            failure.nondeterminism = None;
        }

        // Shrinking relies on each candidate failing the same way whenever it runs.
        let can_shrink = failure.nondeterminism.is_none()
            && self.shrink_runs > 0
            && first.kind.shrink_target().is_some();
        if !can_shrink {
            self.save_and_report(failure, trial, &[], report);
            return;
        }

        let unshrunk_files = self.save_unshrunk(failure.clone(), trial);
        let focused = self.focused_on(&first.kind);
        let Some(shrunk) = focused.find_shortest(trial, first, report) else {
            self.save_and_report(failure, trial, &unshrunk_files, report);
            return;
        };

        let shown = &shrunk.trial;
        let shrunk_failure = Failure {
            seed: trial.result.seed,
            original_steps: Some(shrunk.original_steps),
            needs_disorder: focused.needs_disorder(shown, &first.kind),
            ..Failure::new(shown, shown.result.failure.as_ref().unwrap_or(first))
        };
        self.save_and_report(shrunk_failure, shown, &unshrunk_files, report);
    }

    /// Stores `failure` in `report`. Once its files are written, deletes the `superseded` ones.
    fn save_and_report(
        &self,
        mut failure: Failure,
        trial: &Trial,
        superseded: &[PathBuf],
        report: &mut Report,
    ) {
        if failure.kind != FailureKind::Unsupported {
            let saved = self.save_scenario(&mut failure, "");
            match saved.and_then(|_| save_recording(&mut failure, trial.recording.as_ref())) {
                Ok(()) => {
                    for path in superseded {
                        _ = std::fs::remove_file(path);
                    }
                }
                // The finding matters more than its files, so a failed write is only a note.
                Err(note) => report.notes.push(note),
            }
        }
        report.failure = Some(failure);
    }

    /// Saves `failure` in case the test is killed while it shrinks, and returns the paths of the
    /// files to delete afterwards.
    fn save_unshrunk(&self, mut failure: Failure, trial: &Trial) -> Vec<PathBuf> {
        // An error is left for the final write to report.
        let is_new = self.save_scenario(&mut failure, " unshrunk");
        _ = save_recording(&mut failure, trial.recording.as_ref());

        // The user may be shrinking the very file that a killed test has left.
        if is_new == Ok(false) {
            return Vec::new();
        }
        failure
            .scenario_path
            .into_iter()
            .chain(failure.recording_path)
            .collect()
    }

    /// Returns whether a duplicated or reordered message has led to the failure of `trial`, and its
    /// scenario does not fail with `kind` over ordered connections.
    fn needs_disorder(&self, trial: &Trial, kind: &FailureKind) -> bool {
        // Ordered connections also change the timing, which can hide a race between threads. With
        // `stalls`, passing would therefore prove nothing.
        if !trial.follows_disorder || self.implementation.capabilities().stalls {
            return false;
        }

        let ordered = External::new(Declared {
            inner: self.implementation.clone(),
            capabilities: Capabilities {
                ordered_connections: true,
                ..self.implementation.capabilities()
            },
        });

        (0..ORDERED_SEEDS).all(|offset| {
            let scenario = Scenario {
                seed: trial.scenario.seed.wrapping_add(offset),
                implementation: Some(ordered.clone()),
                ..Scenario::clone(&trial.scenario)
            };
            self.trial(&Arc::new(scenario)).is_ok_and(|again| {
                again
                    .result
                    .failure
                    .is_none_or(|failure| failure.kind != *kind)
            })
        })
    }
}
