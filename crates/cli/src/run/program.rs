//! The parts of `raftworks run` that apply only to a program after `--`: known failures, the second
//! run that confirms a failure, and the recording.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use raftworks_fuzz::InconclusiveReason;
use raftworks_fuzz::external::{Failure, Monitor};
use raftworks_harness::{Harness, Report, Trial};
use raftworks_scenario::recording::Recording;
use raftworks_scenario::{ExpectationResult, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;
use raftworks_view::i18n::time;
use serde_json::{Value, json};

use crate::program;
use crate::recording_file::{playable, write_recording};

/// Watches a program's run for its first failure that is not a known one.
pub(super) struct ProgramMonitor<'a> {
    harness: &'a Harness,
    monitor: Monitor<'a>,
    /// The cluster at that failure. The run itself continues, as it does with the core.
    at_failure: Option<ScenarioWorld>,
}

/// The result of a program's run.
pub(crate) struct ProgramResult {
    report: Report,
    pub(super) failure: Option<Failure>,
    pub(super) inconclusive: Option<InconclusiveReason>,
    /// See [`Trial::circumstances`].
    circumstances: Vec<String>,
    nondeterminism: Option<String>,
    recording: Option<Recording>,
    recording_path: Option<PathBuf>,
}

impl<'a> ProgramMonitor<'a> {
    pub(super) fn new(harness: &'a Harness, world: &ScenarioWorld) -> ProgramMonitor<'a> {
        let mut monitor = ProgramMonitor {
            harness,
            monitor: Monitor::new(harness.filter(), u64::MAX),
            at_failure: None,
        };
        monitor.observe(world);
        monitor
    }

    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        if self.at_failure.is_none() {
            self.monitor.observe(world);
            self.at_failure = self.monitor.is_over().then(|| world.clone());
        }
    }

    /// Confirms the failure, if there is one. Fails if the program broke the protocol.
    pub(super) fn finish(
        self,
        world: &ScenarioWorld,
        expectations: &[ExpectationResult],
    ) -> Result<ProgramResult, String> {
        let last = self.at_failure.unwrap_or_else(|| world.clone());
        let mut outcome = self.monitor.finish(last, expectations.to_vec());
        let failure = outcome.failure.clone();
        if let Some(failure) = failure
            .as_ref()
            .filter(|failure| program::is_error(&failure.kind))
        {
            return Err(format!("at {}: {}", time(failure.time.0), failure.detail));
        }
        // The monitor has not seen what followed a failure that was set aside.
        let error = world.node_error().filter(|_| failure.is_none());
        if let Some(error) = error.filter(|error| error.kind != NodeErrorKind::Panic) {
            return Err(format!("at {}: {error}", time(world.now().0)));
        }
        let trial = Trial::new(&outcome);
        let confirm = |_| self.harness.nondeterminism(&trial);
        let nondeterminism = failure.as_ref().and_then(confirm);
        let recording = Recording::from_world(&outcome.world);
        outcome.world = world.clone();
        let mut report = self.harness.empty_report();
        report.add(&Trial::new(&outcome).result);
        Ok(ProgramResult {
            report,
            failure,
            inconclusive: outcome.inconclusive,
            circumstances: trial.circumstances().to_vec(),
            nondeterminism,
            recording,
            recording_path: None,
        })
    }
}

impl ProgramResult {
    /// Writes the recording to `directory`, under the name of the `scenario` file and the seed.
    pub(super) fn save(&mut self, directory: &Path, scenario: &Path) -> Result<(), String> {
        let Some((recording, json)) = self
            .recording
            .as_ref()
            .and_then(|recording| Some((recording, playable(recording)?)))
        else {
            crate::output::warning("the run is too long to be recorded");
            return Ok(());
        };
        let stem = scenario.file_stem().filter(|stem| *stem != "-");
        let stem = stem.map_or("stdin".into(), |stem| stem.to_string_lossy());
        let stem = format!("{stem}-{}", recording.seed());
        self.recording_path = Some(write_recording(directory, &stem, &json)?);
        Ok(())
    }

    /// Returns whether the run had a failure that `--ignore` or `--set-aside` matches.
    pub(super) fn has_known_failures(&self) -> bool {
        !self.report.ignored_counts().is_empty()
    }

    /// Formats the circumstances of a failure, the checked properties, any nondeterminism and the
    /// path of the recording.
    pub(super) fn text(&self) -> String {
        let mut out = String::new();
        if let Some(failure) = &self.failure
            && !self.circumstances.is_empty()
        {
            let _ = writeln!(out, "\nAbout the failure at {}:", time(failure.time.0));
            for sentence in &self.circumstances {
                let _ = writeln!(out, "  {sentence}");
            }
        }
        out += &self.report.properties_text();
        if let Some(difference) = &self.nondeterminism {
            let _ = writeln!(out, "\n{difference}");
        }
        if let Some(path) = &self.recording_path {
            let _ = writeln!(out, "\nRecording: {}", path.display());
        }
        out + "\n"
    }

    pub(super) fn to_json(&self, seed: u64) -> Value {
        let failure = self.failure.iter().map(|failure| {
            json!({
                "seed": seed,
                "property": failure.kind.name(),
                "detail": failure.detail,
                "nondeterminism": self.nondeterminism,
            })
        });
        let mut value = program::report_json(&self.report, failure.collect());
        value["recording"] = json!(
            self.recording_path
                .as_ref()
                .map(|path| path.to_string_lossy())
        );
        value
    }
}
