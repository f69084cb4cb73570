//! Saves a run of an external implementation to a file, and plays it without the implementation.
//!
//! A recording holds the scenario, the seed and the [`Tape`](raftworks_sim::external::Tape) of each
//! node. Playing it runs the scenario again, and each node returns its recorded results. The file
//! contains no verdict on the properties: the checkers run again too. The digest confirms that the
//! playback has the events of the original run. It does not cover everything that the checkers
//! read.
//!
//! - `file`: the JSON format, which `docs/recordings.md` describes.
//! - `cost` and `text`: the limits on the work and on the strings in an untrusted file.
//! - `playback`: the implementation that returns the recorded results.
//! - `reported`: the failure that a test found with checks of its own.

mod cost;
mod file;
mod playback;
mod reported;
mod text;

use std::fmt;
use std::sync::Arc;

use file::{File, Header};
use playback::Playback;
use raftworks_check::liveness::RecoveryMonitor;
use raftworks_sim::external::{Capabilities, External, Opaque};
pub use reported::ReportedFailure;

use crate::{ParseError, Scenario, ScenarioWorld};

/// A recorded run of an external implementation. Clones share the data.
#[derive(Clone)]
pub struct Recording(Arc<Contents>);

#[derive(Clone)]
struct Contents {
    file: File,
    scenario: Scenario,
    /// The text of each message in the file, created once and shared by all playbacks. A node that
    /// is started again after a seek thus sends the same values that the other nodes have received.
    payloads: Vec<Opaque>,
}

impl Recording {
    /// The extension of a recording's file name, without the dot.
    pub const EXTENSION: &str = "raftrec";

    /// The size of the largest recording that [`Recording::parse`] accepts.
    pub const MAX_BYTES: usize = 32 * 1024 * 1024;

    /// The number of bytes to pass to [`Recording::is_recording`] if a file is not read in full.
    /// They include the format even if a tool has sorted and indented the keys.
    pub const PREFIX_BYTES: usize = 4096;

    /// The number of events in the longest recording that [`Recording::parse`] accepts.
    pub const MAX_EVENTS: u64 = 1_000_000;

    /// Records the run of `world` up to its current event. Returns `None` if it runs the core.
    ///
    /// The scenario must contain every action: those passed to [`ScenarioWorld::act`] are not
    /// recorded.
    pub fn from_world(world: &ScenarioWorld) -> Option<Recording> {
        let name = world.scenario().implementation.as_deref()?.name();
        let scenario = Scenario {
            seed: world.seed(),
            implementation: None,
            ..world.extended_scenario().clone()
        };

        let file = File::new(name, world.capabilities()?, &scenario, world);
        Some(Recording::new(file, scenario))
    }

    /// Adds a failure that the checks of `raftworks-check` may not see.
    #[must_use]
    pub fn with_reported_failure(mut self, failure: ReportedFailure) -> Recording {
        Arc::make_mut(&mut self.0).file.reported_failure = Some(failure);
        self
    }

    /// Returns whether `text`, which is a file or its beginning, is a JSON object that names the
    /// format of recordings. It may still be invalid.
    pub fn is_recording(text: &str) -> bool {
        let text = text.trim_start_matches('\u{feff}').trim_start();
        let value = format!("\"{}\"", file::FORMAT);
        let follows_key = |(at, _): (usize, &str)| {
            let key = text[..at].trim_end().strip_suffix(':');
            key.is_some_and(|key| key.trim_end().ends_with("\"format\""))
        };

        text.starts_with('{') && text.match_indices(&value).any(follows_key)
    }

    /// Reads a recording, which is untrusted. This does not play it; see [`Recording::verify`].
    pub fn parse(text: &str) -> Result<Recording, RecordingError> {
        if text.len() > Recording::MAX_BYTES {
            return Err(RecordingError::TooLarge);
        }
        let text = text.trim_start_matches('\u{feff}');
        if !Recording::is_recording(text) {
            return Err(RecordingError::NotARecording);
        }

        // Read the version alone first, because the rest of another version may not parse.
        let Header { version } = serde_json::from_str(text)?;
        if version != file::VERSION {
            return Err(RecordingError::UnsupportedVersion(version));
        }

        let file: File = serde_json::from_str(text)?;
        if file.events > Recording::MAX_EVENTS || cost::is_too_expensive(&file.tapes) {
            return Err(RecordingError::TooLong);
        }

        let scenario = Scenario::parse(&file.scenario).map_err(RecordingError::Scenario)?;
        let scenario = Scenario {
            seed: file.seed,
            ..scenario
        };
        Ok(Recording::new(file, scenario))
    }

    fn new(file: File, scenario: Scenario) -> Recording {
        let payloads = file
            .messages
            .iter()
            .map(|message| Opaque::new(message.text.clone()))
            .collect();
        Recording(Arc::new(Contents {
            file,
            scenario,
            payloads,
        }))
    }

    /// Returns the contents of the recording's file.
    pub fn to_json(&self) -> String {
        self.0.file.to_json()
    }

    /// Returns the name of the recorded implementation, such as `raft-rs 0.7.0`.
    pub fn name(&self) -> &str {
        self.0.file.name.as_str()
    }

    /// Returns what the recorded implementation could do and report.
    pub fn capabilities(&self) -> Capabilities {
        self.0.file.capabilities
    }

    /// Returns the seed of the run.
    pub fn seed(&self) -> u64 {
        self.0.file.seed
    }

    /// Returns the number of events in the run.
    pub fn events(&self) -> u64 {
        self.0.file.events
    }

    /// Returns the scenario, with the run's seed and an implementation that plays the recording.
    pub fn scenario(&self) -> Arc<Scenario> {
        Arc::new(Scenario {
            implementation: Some(External::new(Playback(self.clone()))),
            ..self.0.scenario.clone()
        })
    }

    /// Checks that `world`, which has played the recording to its end, had the recorded events.
    ///
    /// A recording from another version of Raftworks is accepted if its digest matches.
    pub fn verify(&self, world: &ScenarioWorld) -> Result<(), RecordingError> {
        let file = &self.0.file;
        let is_complete = world.events() == file.events && !playback::has_diverged(world);
        if is_complete && world.digest().to_string() == file.digest.as_str() {
            return Ok(());
        }

        let simulator = file.simulator.as_str();
        Err(RecordingError::Diverged {
            event: world.events(),
            simulator: (simulator != file::SIMULATOR).then(|| simulator.to_owned()),
        })
    }

    /// Plays the whole recording and [verifies](Recording::verify) it. Returns the final state,
    /// and the monitor that holds the liveness verdict.
    pub fn play(&self) -> Result<(ScenarioWorld, RecoveryMonitor), RecordingError> {
        let mut world = ScenarioWorld::new(self.scenario(), self.seed());
        let mut recovery = RecoveryMonitor::default();
        while world.step().is_some() {
            recovery.observe(&world);
        }

        self.verify(&world)?;
        Ok((world, recovery))
    }
}

impl fmt::Debug for Recording {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Recording")
            .field("name", &self.name())
            .field("seed", &self.seed())
            .field("events", &self.events())
            .finish_non_exhaustive()
    }
}

/// The reason why a recording cannot be played.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RecordingError {
    /// The text does not name the format of recordings.
    NotARecording,
    /// The file is larger than [`Recording::MAX_BYTES`].
    TooLarge,
    /// The run has more than [`Recording::MAX_EVENTS`] events, or would take as long to play.
    TooLong,
    /// The file has this version of the format, which this crate cannot read.
    UnsupportedVersion(u64),
    /// The file is not valid JSON, or a value has the wrong type.
    Syntax {
        /// The line number, starting at 1.
        line: usize,
        /// The column in bytes, starting at 1.
        column: usize,
        /// A description of what was found and what was expected.
        message: String,
    },
    /// The scenario in the file is invalid. The position is within the scenario's text.
    Scenario(ParseError),
    /// The playback differs from the original run.
    Diverged {
        /// The number of events after which the difference was detected.
        event: u64,
        /// The version of Raftworks that made the recording, unless it is this one.
        simulator: Option<String>,
    },
}

impl From<serde_json::Error> for RecordingError {
    fn from(error: serde_json::Error) -> RecordingError {
        let (line, column) = (error.line(), error.column());

        // The position is reported separately, so remove it from the message.
        let text = error.to_string();
        let position = format!(" at line {line} column {column}");
        let message = text.strip_suffix(&position).unwrap_or(&text);

        RecordingError::Syntax {
            line,
            column: column.max(1),
            message: text::Text::<300>::new(&message).as_str().to_owned(),
        }
    }
}

impl fmt::Display for RecordingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RecordingError::NotARecording => f.write_str("the file is not a Raftworks recording"),
            RecordingError::TooLarge => {
                let mebibytes = Recording::MAX_BYTES >> 20;
                write!(f, "the recording is larger than {mebibytes} MiB")
            }
            RecordingError::TooLong => f.write_str("the recorded run is too long to play"),
            RecordingError::UnsupportedVersion(version) => write!(
                f,
                "the recording has format version {version}, but only version {} is supported",
                file::VERSION
            ),
            RecordingError::Syntax {
                line,
                column,
                message,
            } => write!(f, "line {line}, column {column}: {message}"),
            RecordingError::Scenario(error) => write!(f, "in the recorded scenario, {error}"),
            RecordingError::Diverged { event, simulator } => {
                write!(
                    f,
                    "the playback differs from the recorded run by event {event}; "
                )?;
                match simulator {
                    Some(version) => write!(f, "it was recorded with Raftworks {version}"),
                    None => f.write_str("the file may be damaged"),
                }
            }
        }
    }
}

impl std::error::Error for RecordingError {}
