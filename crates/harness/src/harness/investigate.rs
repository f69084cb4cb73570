//! Turns a failing run into a finding: confirms it, shrinks it and saves it.

use std::fs::File;
use std::io::{self, ErrorKind, Write as _};
use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use raftworks_fuzz::external;
use raftworks_fuzz::external::FailureKind;
use raftworks_fuzz::shrink::{ShrinkTarget, Shrinker};
use raftworks_scenario::Scenario;
use raftworks_scenario::recording::Recording;
use raftworks_sim::external::{Capabilities, External, NodeErrorKind};

use super::{Harness, environment};
use crate::declared::Declared;
use crate::layout::shorten;
use crate::report::{Failure, Report};
use crate::sync::lock;
use crate::trial::Trial;
use crate::{Hang, determinism, watchdog};

/// The number of steps above which a search looks for a failure that shrinks further.
const SHORT_SCENARIO_STEPS: usize = 10;
/// The number of later seeds among which to look for a failure that shrinks further.
const EXTRA_SEEDS: u64 = 2_000;
/// The maximum number of failures from those seeds that are shrunk.
const EXTRA_FAILURES: usize = 3;
/// The default time limit of shrinking.
const SHRINK_TIME: Duration = Duration::from_secs(30);
/// The default time limit while shrinking makes progress.
const EXTENDED_SHRINK_TIME: Duration = Duration::from_secs(120);
/// The number of runs for which the removal of a step counts as progress.
const PROGRESS_RUNS: u64 = 100;
/// The real time between two lines about the progress of shrinking.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);
/// The number of seeds with which a scenario is tried over ordered connections.
const ORDERED_SEEDS: u64 = 20;
/// The maximum length of a file's name, without its number and extension.
const MAX_STEM_BYTES: usize = 120;

struct Smallest {
    scenario: Arc<Scenario>,
    /// False while the shrinker is running, and if it ran out of time or runs.
    is_minimal: bool,
}

struct Shrunk {
    /// The run of the smallest scenario.
    trial: Trial,
    original_seed: u64,
    original_steps: usize,
    is_minimal: bool,
}

impl Shrunk {
    fn steps(&self) -> usize {
        self.trial.scenario.steps.len()
    }
}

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
        let Some(shrunk) = focused.shortest(trial, first, report) else {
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

    /// Makes `failure` that of `report`. Once its files are written, deletes the `superseded` ones.
    fn save_and_report(
        &self,
        mut failure: Failure,
        trial: &Trial,
        superseded: &[PathBuf],
        report: &mut Report,
    ) {
        if failure.kind != FailureKind::Unsupported {
            match self.save(&mut failure, trial.recording.as_ref(), "") {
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

    /// Saves `failure` in case the test is killed while it shrinks, and returns the files' paths.
    fn save_unshrunk(&self, mut failure: Failure, trial: &Trial) -> Vec<PathBuf> {
        // An error is left for the final write to report.
        _ = self.save(&mut failure, trial.recording.as_ref(), " unshrunk");
        failure
            .scenario_path
            .into_iter()
            .chain(failure.recording_path)
            .collect()
    }

    /// Returns whether a duplicated or reordered message has led to the failure of `trial`, and its
    /// scenario does not fail with `kind` over ordered connections.
    fn needs_disorder(&self, trial: &Trial, kind: &FailureKind) -> bool {
        // A race between threads disappears with any change of timing, so passing would prove nothing.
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

    /// Shrinks `trial`. Greedy shrinking can get stuck on a long scenario, so a search then tries
    /// the next failures of the same kind too.
    fn shortest(
        &self,
        trial: &Trial,
        failure: &external::Failure,
        report: &mut Report,
    ) -> Option<Shrunk> {
        let start = Instant::now();
        let seed = trial.result.seed;
        let mut best = self.shrunk(trial, failure, start)?;

        let mut seeds = seed.saturating_add(1)..seed.saturating_add(EXTRA_SEEDS);
        // A scenario that the user gave must not be replaced by a random one.
        let is_search = report.is_search();
        for _ in 0..EXTRA_FAILURES {
            // If shrinking ran out of time, it would do so for the next failure too.
            let is_stuck = best.is_minimal && best.steps() > SHORT_SCENARIO_STEPS;
            if !is_search || !is_stuck {
                break;
            }

            let Some(next) = self.next_failure(seeds.clone(), failure, start) else {
                break;
            };
            seeds.start = next.result.seed + 1;
            if let Some(shrunk) = self.shrunk(&next, failure, start)
                && shrunk.steps() < best.steps()
            {
                best = shrunk;
            }
        }

        if best.original_seed != seed {
            report.notes.push(format!(
                "The scenario comes from seed {}, which has the same kind of failure as seed {seed} \
                 and shrinks further.",
                best.original_seed
            ));
        }
        if !best.is_minimal {
            let note = "Shrinking stopped early, so the scenario may not be minimal.";
            report.notes.push(note.to_owned());
        }
        Some(best)
    }

    /// Returns the run of the lowest of `seeds` that has the same `failure`.
    fn next_failure(
        &self,
        seeds: Range<u64>,
        failure: &external::Failure,
        start: Instant,
    ) -> Option<Trial> {
        let harness = self.clone();
        let failure = failure.clone();
        let run = move |seed| {
            let outcome = harness.generate(seed);
            if !outcome.failure.as_ref()?.is_like(&failure) {
                return None;
            }
            Some(Trial::new(&outcome))
        };

        let mut found = None;
        // A hang only ends this extra search.
        _ = self.pool.run(seeds, run, |_, trial| {
            found = trial;
            if found.is_some() || self.must_stop_shrinking(start, SHRINK_TIME) {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        });
        found
    }

    /// Returns whether shrinking must end. `default_limit` applies unless the user has set a limit.
    fn must_stop_shrinking(&self, start: Instant, default_limit: Duration) -> bool {
        self.is_stopped() || start.elapsed() >= self.shrink_time_limit.unwrap_or(default_limit)
    }

    /// Shrinks `trial`, if its `failure` can be shrunk. The time limit counts from `start`.
    fn shrunk(&self, trial: &Trial, failure: &external::Failure, start: Instant) -> Option<Shrunk> {
        let smallest = self.minimize(&trial.scenario, failure.kind.shrink_target()?, start)?;

        // The shrinker keeps only the scenario, and a report needs its whole run.
        let shrunk = self.trial(&smallest.scenario).ok()?;
        if !shrunk.result.failure.as_ref()?.is_like(failure) {
            return None;
        }

        Some(Shrunk {
            trial: shrunk,
            original_seed: trial.result.seed,
            original_steps: trial.scenario.steps.len(),
            is_minimal: smallest.is_minimal,
        })
    }

    fn minimize(
        &self,
        scenario: &Arc<Scenario>,
        target: ShrinkTarget,
        start: Instant,
    ) -> Option<Smallest> {
        // The worker publishes its progress, so that a candidate that hangs loses nothing.
        let smallest = Arc::new(Mutex::new(None));
        let published = Arc::clone(&smallest);
        let harness = self.clone();
        let scenario = Arc::clone(scenario);
        _ = self
            .pool
            .run_one(move || harness.run_shrinker(&scenario, target, start, &published));
        lock(&smallest).take()
    }

    /// Shrinks `scenario` on the current thread, and updates `smallest` after each step.
    fn run_shrinker(
        &self,
        scenario: &Arc<Scenario>,
        target: ShrinkTarget,
        start: Instant,
        smallest: &Mutex<Option<Smallest>>,
    ) {
        let publish = |best: &Arc<Scenario>, is_minimal: bool| {
            *lock(smallest) = Some(Smallest {
                scenario: Arc::clone(best),
                is_minimal,
            });
        };

        let seed = scenario.seed;
        let Some(mut shrinker) = Shrinker::with_filter(scenario, seed, target, self.filter.clone())
        else {
            return;
        };
        publish(shrinker.best(), shrinker.is_done());

        let mut reported_at = start;
        let mut progress_until = 0;
        while !shrinker.is_done() && shrinker.runs() < self.shrink_runs {
            let has_progress = shrinker.runs() < progress_until;
            let default_limit = if has_progress {
                EXTENDED_SHRINK_TIME
            } else {
                SHRINK_TIME
            };
            if self.must_stop_shrinking(start, default_limit) {
                break;
            }

            let steps_before = shrinker.best().steps.len();
            let is_done = shrinker.step(1);
            let steps = shrinker.best().steps.len();
            let runs = shrinker.runs();
            if steps < steps_before {
                progress_until = runs + PROGRESS_RUNS;
            }
            publish(shrinker.best(), is_done);

            if reported_at.elapsed() >= PROGRESS_INTERVAL {
                reported_at = Instant::now();
                // Unlike `eprintln!`, this shows during a test, and survives a closed pipe.
                _ = writeln!(
                    io::stderr(),
                    "shrinking seed {seed}: {runs} runs so far, steps left: {steps}"
                );
            }
        }

        // An unfinished shrinker may leave steps after the failure, which no run reaches.
        if !shrinker.is_done() {
            shrinker.truncate();
            publish(shrinker.best(), false);
        }
    }

    /// Writes the scenario and the recording of `failure`, and stores their paths in it. Their names end
    /// with `suffix`.
    fn save(
        &self,
        failure: &mut Failure,
        recording: Option<&Recording>,
        suffix: &str,
    ) -> Result<(), String> {
        let directory = self
            .output_dir
            .clone()
            .unwrap_or_else(environment::default_output_dir);
        let name = self.implementation.name();
        // The scenario's own seed gives a replay the same name.
        let seed = failure.scenario.seed;
        let stem = file_stem(&format!("{name} {} {seed}{suffix}", failure.kind.name()));

        let summary = failure.detail.lines().next().unwrap_or_default();
        let comment =
            format!("{name}: {}: {summary}", failure.kind.name()).replace(char::is_control, " ");
        let text = format!("# {}\n{}", shorten(&comment), failure.scenario);
        let path = write_scenario(&directory, &stem, &text)
            .map_err(|error| write_error(&directory.join(format!("{stem}.raft")), &error))?;
        let recording_path = path.with_extension(Recording::EXTENSION);
        failure.scenario_path = Some(path);

        let Some(recording) = recording else {
            return Ok(());
        };
        let json = playable_json(recording).ok_or("The run is too long to be recorded.")?;
        std::fs::write(&recording_path, json)
            .map_err(|error| write_error(&recording_path, &error))?;
        failure.recording_path = Some(recording_path);
        Ok(())
    }
}

/// Returns `recording` as JSON, unless the playground would refuse to load it.
fn playable_json(recording: &Recording) -> Option<String> {
    if recording.events() > Recording::MAX_EVENTS {
        return None;
    }
    let json = recording.to_json();
    if json.len() > Recording::MAX_BYTES {
        return None;
    }
    Some(json)
}

/// Returns the words of `title` in lowercase, joined by hyphens. A program chooses its own name, so
/// nothing else may reach the path.
fn file_stem(title: &str) -> String {
    let words: Vec<&str> = title
        .split(|c: char| !c.is_ascii_alphanumeric() && c != '.')
        .map(|word| word.trim_matches('.'))
        .filter(|word| !word.is_empty())
        .collect();
    let stem = words.join("-").to_ascii_lowercase();

    // Keep the end, which has the seed.
    stem[stem.len().saturating_sub(MAX_STEM_BYTES)..].to_owned()
}

/// Writes `text` to the first of `stem.raft`, `stem_2.raft` and so on that is new or has the same
/// scenario. The first line is a comment, which may differ.
fn write_scenario(directory: &Path, stem: &str, text: &str) -> io::Result<PathBuf> {
    std::fs::create_dir_all(directory)?;
    let is_same = |old: String| old.lines().skip(1).eq(text.lines().skip(1));

    let mut path = directory.join(format!("{stem}.raft"));
    let mut number = 1_u64;
    loop {
        match File::create_new(&path) {
            Ok(mut file) => return file.write_all(text.as_bytes()).map(|()| path),
            Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
            Err(_) if std::fs::read_to_string(&path).is_ok_and(is_same) => {
                return std::fs::write(&path, text).map(|()| path);
            }
            Err(_) => number += 1,
        }
        path = directory.join(format!("{stem}_{number}.raft"));
    }
}

fn write_error(path: &Path, error: &io::Error) -> String {
    format!("Cannot write {}: {error}.", path.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_cannot_leave_the_output_directory() {
        assert_eq!(
            file_stem("raft-rs 0.7.0 Log Matching 3"),
            "raft-rs-0.7.0-log-matching-3"
        );
        assert_eq!(file_stem("../../etc/é Panic 3"), "etc-panic-3");
    }
}
