//! Imports a trace (a recorded execution of a Raft cluster) from JSON, one line at a time.
//!
//! The format is detected from the first non-blank line. Every trace is checked against the
//! invariants as far as its data allows. A Raftworks trace is also replayed and compared line by
//! line.
//!
//! ```
//! use raftworks_sim::trace::json::TraceImporter;
//!
//! let mut importer = TraceImporter::new();
//! importer.line(br#"{"server": 1, "role": "leader", "term": 2}"#).unwrap();
//! importer.line(br#"{"server": 2, "role": "leader", "term": 2}"#).unwrap();
//!
//! // Two leaders in one term violate Election Safety.
//! assert!(!importer.finish().unwrap().passed());
//! ```

use std::collections::BTreeSet;

use serde_json::Value;

use super::error::{TraceError, TraceErrorKind};
use super::lines::decode;
use super::replay::{ReplayResult, Replayer};
use super::unknown_fields::{UnknownField, UnknownFields};
use super::{etcd, observation};
use crate::replay::run::Run;
use crate::trace::{InvariantResult, InvariantStatus, Observation, ServerName, TraceChecker};

/// The format of a trace.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TraceFormat {
    /// A trace exported by Raftworks.
    Raftworks,
    /// Output of etcd/raft's TLA+ trace logger.
    Etcd,
    /// The implementation-neutral format, with one observation per line.
    Observations,
}

impl TraceFormat {
    /// Detects the format from the first line.
    fn detect(line: &Value) -> TraceFormat {
        if line.get("trace").is_some() {
            TraceFormat::Raftworks
        } else if etcd::event_of(line).is_some() {
            TraceFormat::Etcd
        } else {
            TraceFormat::Observations
        }
    }

    /// Returns the name of the format, such as `etcd-tla`.
    pub fn name(self) -> &'static str {
        match self {
            TraceFormat::Raftworks => "raftworks",
            TraceFormat::Etcd => "etcd-tla",
            TraceFormat::Observations => "observations",
        }
    }
}

/// An observation parsed from a trace, with its source line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ImportedObservation {
    /// Line number, starting at 1.
    pub line: u64,
    /// The observed server state.
    pub observation: Observation,
    /// Summary of the etcd/raft event, if this is an etcd trace.
    pub event: Option<String>,
}

/// An incremental trace reader. Pass it each line in order, then call [`finish`](Self::finish).
#[derive(Debug, Default)]
pub struct TraceImporter {
    line: u64,
    blank_lines: Vec<u64>,
    with_index: bool,
    state: Option<FormatState>,
    checker: TraceChecker,
    /// Observations from external traces, with their line numbers. They are buffered and sorted by
    /// time because lines may be out of order.
    buffered: Vec<(u64, Observation)>,
    unknown: UnknownFields,
    observations: u64,
}

#[derive(Debug)]
enum FormatState {
    Native(Box<Replayer>),
    Etcd,
    Observations,
}

/// The result of importing a trace.
#[derive(Debug)]
pub struct ImportResult {
    /// The detected format.
    pub format: TraceFormat,
    /// Number of observations in the trace.
    pub observations: u64,
    /// The result for each invariant.
    pub results: Vec<InvariantResult>,
    /// Unrecognized field names, which were ignored.
    pub unknown_fields: Vec<UnknownField>,
    /// The result of the replay, for a Raftworks trace.
    pub replay: Option<ReplayResult>,
    /// The replayed run, up to its end or the first mismatch, and its scenario text. Present only
    /// for a Raftworks trace.
    pub run: Option<(Run, String)>,
}

impl ImportResult {
    /// Returns whether the trace was replayed or at least one invariant could be checked.
    pub fn is_checked(&self) -> bool {
        let checked = |r: &InvariantResult| r.verdict != InvariantStatus::NotChecked;
        self.replay.is_some() || self.results.iter().any(checked)
    }

    /// Returns whether no invariant was violated and the replay, if any, matched. A trace in which
    /// nothing could be checked does not pass.
    pub fn passed(&self) -> bool {
        let violated = |r: &InvariantResult| matches!(r.verdict, InvariantStatus::Violated { .. });
        let same = self.replay.as_ref().is_none_or(ReplayResult::is_match);
        same && self.is_checked() && !self.results.iter().any(violated)
    }
}

impl TraceImporter {
    /// Creates an importer that has read no lines.
    pub fn new() -> TraceImporter {
        TraceImporter::default()
    }

    /// Enables the event index on the run that replays a Raftworks trace.
    #[must_use]
    pub fn with_event_index(mut self) -> TraceImporter {
        self.with_index = true;
        self
    }

    /// Returns the format of the trace, or `None` before the first non-blank line.
    pub fn format(&self) -> Option<TraceFormat> {
        self.state.as_ref().map(|state| match state {
            FormatState::Native(_) => TraceFormat::Raftworks,
            FormatState::Etcd => TraceFormat::Etcd,
            FormatState::Observations => TraceFormat::Observations,
        })
    }

    /// Returns the number of lines read so far.
    pub fn lines(&self) -> u64 {
        self.line
    }

    /// Reads the next line, with or without its terminator, and returns its observations.
    ///
    /// # Errors
    ///
    /// Returns an error if the line is malformed or exceeds a size limit.
    pub fn line(&mut self, bytes: &[u8]) -> Result<Vec<ImportedObservation>, TraceError> {
        self.line += 1;
        let line = self.line;
        let imported = decode(bytes, line).and_then(|value| {
            if let Some(value) = value {
                return self.read_value(&value);
            }
            self.blank_lines.push(line);
            Ok(Vec::new())
        });
        imported.map_err(|kind| kind.at(line))
    }

    /// Ends the input and completes the checks.
    ///
    /// # Errors
    ///
    /// Returns an error if the trace has no non-blank lines.
    pub fn finish(mut self) -> Result<ImportResult, TraceError> {
        let Some(format) = self.format() else {
            return Err(TraceErrorKind::Empty.at(self.line));
        };
        if format == TraceFormat::Observations {
            self.checker = self.checker.with_voters(server_names(&self.buffered));
        }
        for (line, observation) in sorted_by_time(self.buffered) {
            self.checker.observe(line, &observation);
        }
        let replayed = match self.state {
            Some(FormatState::Native(replayer)) => {
                Some(replayer.finish(self.line, self.blank_lines))
            }
            _ => None,
        };
        let (replay, run) = replayed.unzip();
        Ok(ImportResult {
            format,
            observations: self.observations,
            results: self.checker.finish(),
            unknown_fields: self.unknown.finish(),
            replay,
            run,
        })
    }

    fn read_value(&mut self, value: &Value) -> Result<Vec<ImportedObservation>, TraceErrorKind> {
        let is_first = self.state.is_none();
        if is_first {
            self.state = Some(match TraceFormat::detect(value) {
                TraceFormat::Raftworks => {
                    FormatState::Native(Box::new(Replayer::new(value, self.with_index)?))
                }
                TraceFormat::Etcd => FormatState::Etcd,
                TraceFormat::Observations => FormatState::Observations,
            });
        }
        let mut all = Vec::new();
        match &mut self.state {
            Some(FormatState::Native(replayer)) => {
                for observation in native_observations(value) {
                    all.push((observation?, None));
                }
                if !is_first {
                    replayer.line(self.line, value)?;
                }
            }
            Some(FormatState::Etcd) => {
                let observation = etcd::observation(value)?;
                all.extend(observation.map(|observation| (observation, etcd::describe(value))));
            }
            _ => {
                all.push((observation::from_json(value)?, None));
                self.unknown.record(self.line, value);
            }
        }
        let is_native = matches!(self.state, Some(FormatState::Native(_)));
        let imported = all.into_iter().map(|(observation, event)| {
            self.observations += 1;
            if is_native {
                self.checker.observe(self.line, &observation);
            } else {
                self.buffered.push((self.line, observation.clone()));
            }
            ImportedObservation {
                line: self.line,
                observation,
                event,
            }
        });
        Ok(imported.collect())
    }
}

/// Returns every server that was observed or received a vote.
fn server_names(all: &[(u64, Observation)]) -> Vec<ServerName> {
    let names = all.iter().flat_map(|(_, observation)| {
        let candidate = observation.voted_for.as_ref().and_then(Option::as_ref);
        [Some(&observation.server), candidate]
    });
    let names: BTreeSet<&ServerName> = names.flatten().collect();
    names.into_iter().cloned().collect()
}

/// Sorts observations by time, keeping line order for ties. An observation without a timestamp
/// inherits that of the preceding line.
fn sorted_by_time(mut all: Vec<(u64, Observation)>) -> Vec<(u64, Observation)> {
    let mut latest = None;
    for (_, observation) in &mut all {
        observation.time_us = observation.time_us.or(latest);
        latest = observation.time_us;
    }
    if !all.is_sorted_by_key(|(_, observation)| observation.time_us) {
        all.sort_by_key(|(_, observation)| observation.time_us);
    }
    all
}

/// Parses the `observed` array of a line in a Raftworks trace.
fn native_observations(line: &Value) -> impl Iterator<Item = Result<Observation, TraceErrorKind>> {
    let all = line.get("observed").and_then(Value::as_array);
    all.into_iter().flatten().map(observation::from_json)
}
