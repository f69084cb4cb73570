//! The parts of `raftworks run` that apply only to a program after `--`: known failures, the second
//! run that confirms a failure, and the recording.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use raftworks_check::PROPERTIES;
use raftworks_fuzz::InconclusiveReason;
use raftworks_fuzz::external::{FailureKind, Filter, Monitor, Outcome};
use raftworks_harness::{Failure, Harness, Report, Trial};
use raftworks_scenario::recording::Recording;
use raftworks_scenario::{ExpectationResult, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;
use raftworks_view::i18n::time;
use serde_json::{Value, json};

use crate::STANDARD_INPUT;
use crate::program;
use crate::recording_file::{playable, write_recording};

/// Watches a program's run for failures, except the *known* ones that `--ignore` or `--set-aside`
/// matches.
pub(super) struct ProgramMonitor<'a> {
    harness: &'a Harness,
    /// Stops at the first failure, even if that is only a broken rule.
    first: Watch<'a>,
    /// Continues past broken rules, to find out whether a guarantee is violated as well.
    past_rules: Watch<'a>,
}

/// Watches a run for the first failure that a filter reports.
struct Watch<'a> {
    monitor: Monitor<'a>,
    /// The cluster at that failure. The run itself continues, as it does with the core.
    at_failure: Option<ScenarioWorld>,
}

pub(crate) struct ProgramResult {
    report: Report,
    inconclusive: Option<InconclusiveReason>,
    /// Whether the library has acknowledged a command that no server has applied.
    awaits_acknowledged_command: bool,
    recording: Option<Recording>,
    /// Set by [`ProgramResult::save`], which must precede `text` and `to_json` for them to name
    /// the file.
    recording_path: Option<PathBuf>,
}

impl<'a> Watch<'a> {
    fn new(filter: &'a Filter) -> Watch<'a> {
        Watch {
            monitor: Monitor::new(filter, u64::MAX),
            at_failure: None,
        }
    }

    fn observe(&mut self, world: &ScenarioWorld) {
        if self.at_failure.is_none() {
            self.monitor.observe(world);
            self.at_failure = self.monitor.is_over().then(|| world.clone());
        }
    }

    fn finish(self, world: &ScenarioWorld, expectations: &[ExpectationResult]) -> Outcome {
        let last = self.at_failure.unwrap_or_else(|| world.clone());
        self.monitor.finish(last, expectations.to_vec())
    }
}

impl<'a> ProgramMonitor<'a> {
    /// `past_rules` is the filter of `harness`, [past the rules](Filter::past_rules).
    pub(super) fn new(
        harness: &'a Harness,
        past_rules: &'a Filter,
        world: &ScenarioWorld,
    ) -> ProgramMonitor<'a> {
        let mut monitor = ProgramMonitor {
            harness,
            first: Watch::new(harness.filter()),
            past_rules: Watch::new(past_rules),
        };
        monitor.observe(world);
        monitor
    }

    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        self.first.observe(world);
        self.past_rules.observe(world);
    }

    /// Confirms the failure, if there is one. Fails if the program broke the protocol.
    pub(super) fn finish(
        self,
        world: &ScenarioWorld,
        expectations: &[ExpectationResult],
        is_recovering: bool,
    ) -> Result<ProgramResult, String> {
        let mut outcome = self.first.finish(world, expectations);
        if let Some(failure) = &outcome.failure
            && !self.harness.stops_at(&failure.kind)
        {
            outcome = outcome.or_harm(self.past_rules.finish(world, expectations));
        }
        check_protocol(&outcome, world)?;

        let trial = Trial::new(&outcome);
        let nondeterminism = match &outcome.failure {
            // `--until` ended this run during its liveness check. A second run would continue to
            // the end of that check, so its expectations would not be comparable.
            Some(failure) if is_recovering && failure.kind == FailureKind::Expectation => None,
            Some(_) => self.harness.nondeterminism(&trial),
            None => None,
        };
        let recording = Recording::from_world(&outcome.world);

        // The outcome may end at a failure, but the report covers the whole run.
        outcome.world = world.clone();
        outcome.evaluations = PROPERTIES.map(|property| world.evaluations(property));
        let mut report = self.harness.empty_report();
        report.add(&Trial::new(&outcome).result);
        if let Some(mut failure) = Failure::of_trial(&trial) {
            failure.nondeterminism = nondeterminism;
            report.set_failure(failure);
        }

        Ok(ProgramResult {
            report,
            inconclusive: outcome.inconclusive,
            awaits_acknowledged_command: world.awaits_acknowledged_command(),
            recording,
            recording_path: None,
        })
    }
}

fn check_protocol(outcome: &Outcome, world: &ScenarioWorld) -> Result<(), String> {
    if let Some(failure) = &outcome.failure
        && program::is_error(&failure.kind)
    {
        return Err(format!("at {}: {}", time(failure.time.0), failure.detail));
    }

    // The monitor stops at a failure that `--set-aside` matches, so it misses a later error.
    if outcome.failure.is_none()
        && let Some(error) = world.node_error()
        && error.kind != NodeErrorKind::Panic
    {
        return Err(format!("at {}: {error}", time(world.now().0)));
    }
    Ok(())
}

impl ProgramResult {
    /// Returns what the run left unchecked. As in a search, ending at a known failure is no pass.
    pub(super) fn inconclusive_reason(&self) -> Option<String> {
        match self.inconclusive {
            Some(reason) => Some(reason.to_string()),
            None if self.report.tally().set_aside > 0 => {
                Some("the run ended at a known failure".to_owned())
            }
            None => self.report.tally().nothing_checked(),
        }
    }

    /// Writes the recording to `directory`, under the name of the `scenario` file and the seed.
    pub(super) fn save(&mut self, directory: &Path, scenario: &Path) -> Result<(), String> {
        let Some((seed, json)) = self
            .recording
            .as_ref()
            .and_then(|recording| Some((recording.seed(), playable(recording)?)))
        else {
            crate::output::warning("the run is too long to be recorded");
            return Ok(());
        };

        let name = match scenario.file_stem() {
            Some(stem) if stem != STANDARD_INPUT => stem.to_string_lossy(),
            _ => "stdin".into(),
        };
        let stem = format!("{name}-{seed}");
        self.recording_path = Some(write_recording(directory, &stem, &json)?);

        if let Some(mut failure) = self.failure().cloned() {
            failure.recording_path.clone_from(&self.recording_path);
            self.report.set_failure(failure);
        }
        Ok(())
    }

    pub(super) fn failure(&self) -> Option<&Failure> {
        self.report.failure()
    }

    /// Returns the text of the verdict line of a failed run.
    pub(super) fn summary(&self) -> String {
        self.report.summary()
    }

    /// Returns whether the run had a failure that `--ignore` or `--set-aside` matches.
    pub(super) fn has_known_failures(&self) -> bool {
        !self.report.ignored_counts().is_empty()
    }

    /// Formats the failure or else the checked properties, and the path of the recording.
    pub(super) fn text(&self) -> String {
        let mut out = self.report.body();
        if let Some(cause) = self.failure().and_then(|failure| failure.cause) {
            let _ = writeln!(out, "Key:       {cause}");
        }
        if self.awaits_acknowledged_command && self.failure().is_none() {
            out += "\nThe run ended before an acknowledged command was applied. It may be lost.\n";
        }
        if let Some(path) = &self.recording_path
            && self.failure().is_none()
        {
            let _ = writeln!(out, "\nRecording: {}", path.display());
        }
        out + "\n" + self.report.tally().replies_note(self.report.verdict())
    }

    pub(super) fn to_json(&self) -> Value {
        let failures = self
            .failure()
            .into_iter()
            .map(program::failure_json)
            .collect();
        let mut value = program::report_json(&self.report, failures);
        value["recording"] = json!(
            self.recording_path
                .as_ref()
                .map(|path| path.to_string_lossy())
        );
        value
    }
}
