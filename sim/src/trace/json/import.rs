//! Streaming trace import.
//!
//! The format is detected from the first non-blank line. Every trace is checked against the
//! invariants as far as its data allows. A Raftworks trace is also replayed and compared line by
//! line.
//!
//! ```
//! use raftworks_sim::trace::json::Import;
//!
//! let mut importer = Import::new();
//! importer.line(br#"{"server": 1, "role": "leader", "term": 2}"#).unwrap();
//! importer.line(br#"{"server": 2, "role": "leader", "term": 2}"#).unwrap();
//!
//! // Two leaders in one term violate Election Safety.
//! assert!(!importer.finish().unwrap().is_good());
//! ```

use std::collections::BTreeSet;

use serde_json::Value;

use super::error::{Problem, TraceError};
use super::lines::decode;
use super::replay::{Replay, Replaying};
use super::unknown_fields::{Unknown, UnknownName};
use super::{etcd, observation};
use crate::replay::run::Run;
use crate::trace::{Judgement, Name, Observation, Review, Verdict};

/// The format of a trace.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    /// A trace exported by Raftworks.
    Raftworks,
    /// Output of etcd/raft's TLA+ trace logger.
    Etcd,
    /// The implementation-neutral format, with one observation per line.
    Observations,
}

impl Kind {
    /// Detects the format from the first line.
    fn of(line: &Value) -> Kind {
        if line.get("trace").is_some() {
            Kind::Raftworks
        } else if etcd::event_of(line).is_some() {
            Kind::Etcd
        } else {
            Kind::Observations
        }
    }

    /// Returns the name of the format, such as `etcd-tla`.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Raftworks => "raftworks",
            Kind::Etcd => "etcd-tla",
            Kind::Observations => "observations",
        }
    }
}

/// An observation parsed from a trace, with its source line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Told {
    /// Line number, starting at 1.
    pub line: u64,
    /// The observed server state.
    pub seen: Observation,
    /// Summary of the etcd/raft event, if this is an etcd trace.
    pub event: Option<String>,
}

/// An incremental trace reader. Pass it each line in order, then call [`finish`](Self::finish).
#[derive(Debug, Default)]
pub struct Import {
    line: u64,
    blank_lines: Vec<u64>,
    outlined: bool,
    reading: Option<Reading>,
    review: Review,
    /// Observations from external traces, with their line numbers. They are buffered and sorted by
    /// time because lines may be out of order.
    waiting: Vec<(u64, Observation)>,
    unknown: Unknown,
    observations: u64,
}

#[derive(Debug)]
enum Reading {
    Own(Box<Replaying>),
    Etcd,
    Observations,
}

/// The result of importing a trace.
#[derive(Debug)]
pub struct Imported {
    /// The detected format.
    pub kind: Kind,
    /// Number of observations in the trace.
    pub observations: u64,
    /// The result for each invariant.
    pub judgements: Vec<Judgement>,
    /// Unrecognized field names, which were ignored.
    pub unknown_names: Vec<UnknownName>,
    /// The result of the replay, for a Raftworks trace.
    pub replay: Option<Replay>,
    /// The replayed run, up to its end or the first mismatch, and its scenario text. Present only
    /// for a Raftworks trace.
    pub run: Option<(Run, String)>,
}

impl Imported {
    /// Returns whether the trace was replayed or at least one invariant could be checked.
    pub fn is_judged(&self) -> bool {
        let judged = |j: &Judgement| j.verdict != Verdict::NotJudged;
        self.replay.is_some() || self.judgements.iter().any(judged)
    }

    /// Returns whether no invariant was violated and the replay, if any, matched. A trace in which
    /// nothing could be checked does not pass.
    pub fn is_good(&self) -> bool {
        let violated = |j: &Judgement| matches!(j.verdict, Verdict::Violated { .. });
        let same = self.replay.as_ref().is_none_or(Replay::is_same);
        same && self.is_judged() && !self.judgements.iter().any(violated)
    }
}

impl Import {
    /// Creates an importer that has read no lines.
    pub fn new() -> Import {
        Import::default()
    }

    /// Enables the event index on the run that replays a Raftworks trace.
    #[must_use]
    pub fn with_outline(mut self) -> Import {
        self.outlined = true;
        self
    }

    /// Returns the format of the trace, or `None` before the first non-blank line.
    pub fn kind(&self) -> Option<Kind> {
        self.reading.as_ref().map(|reading| match reading {
            Reading::Own(_) => Kind::Raftworks,
            Reading::Etcd => Kind::Etcd,
            Reading::Observations => Kind::Observations,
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
    pub fn line(&mut self, bytes: &[u8]) -> Result<Vec<Told>, TraceError> {
        self.line += 1;
        let line = self.line;
        let told = decode(bytes, line).and_then(|value| {
            if let Some(value) = value {
                return self.value(&value);
            }
            self.blank_lines.push(line);
            Ok(Vec::new())
        });
        told.map_err(|problem| problem.at(line))
    }

    /// Ends the input and completes the checks.
    ///
    /// # Errors
    ///
    /// Returns an error if the trace has no non-blank lines.
    pub fn finish(mut self) -> Result<Imported, TraceError> {
        let Some(kind) = self.kind() else {
            return Err(Problem::Empty.at(self.line));
        };
        if kind == Kind::Observations {
            self.review = self.review.with_voters(names_in(&self.waiting));
        }
        for (line, seen) in in_order_of_time(self.waiting) {
            self.review.observe(line, &seen);
        }
        let replayed = match self.reading {
            Some(Reading::Own(replaying)) => Some(replaying.finish(self.line, self.blank_lines)),
            _ => None,
        };
        let (replay, run) = replayed.unzip();
        Ok(Imported {
            kind,
            observations: self.observations,
            judgements: self.review.finish(),
            unknown_names: self.unknown.finish(),
            replay,
            run,
        })
    }

    fn value(&mut self, value: &Value) -> Result<Vec<Told>, Problem> {
        let is_first = self.reading.is_none();
        if is_first {
            self.reading = Some(match Kind::of(value) {
                Kind::Raftworks => Reading::Own(Box::new(Replaying::new(value, self.outlined)?)),
                Kind::Etcd => Reading::Etcd,
                Kind::Observations => Reading::Observations,
            });
        }
        let mut all = Vec::new();
        match &mut self.reading {
            Some(Reading::Own(replaying)) => {
                for seen in own_observations(value) {
                    all.push((seen?, None));
                }
                if !is_first {
                    replaying.line(self.line, value)?;
                }
            }
            Some(Reading::Etcd) => {
                let seen = etcd::observation(value)?;
                all.extend(seen.map(|seen| (seen, etcd::words(value))));
            }
            _ => {
                all.push((observation::from_json(value)?, None));
                self.unknown.look_at(self.line, value);
            }
        }
        let is_own = matches!(self.reading, Some(Reading::Own(_)));
        let told = all.into_iter().map(|(seen, event)| {
            self.observations += 1;
            if is_own {
                self.review.observe(self.line, &seen);
            } else {
                self.waiting.push((self.line, seen.clone()));
            }
            Told {
                line: self.line,
                seen,
                event,
            }
        });
        Ok(told.collect())
    }
}

/// Returns every server that was observed or received a vote.
fn names_in(all: &[(u64, Observation)]) -> Vec<Name> {
    let names = all.iter().flat_map(|(_, seen)| {
        let candidate = seen.voted_for.as_ref().and_then(Option::as_ref);
        [Some(&seen.server), candidate]
    });
    let names: BTreeSet<&Name> = names.flatten().collect();
    names.into_iter().cloned().collect()
}

/// Sorts observations by time, keeping line order for ties. An observation without a timestamp
/// inherits that of the preceding line.
fn in_order_of_time(mut all: Vec<(u64, Observation)>) -> Vec<(u64, Observation)> {
    let mut latest = None;
    for (_, seen) in &mut all {
        seen.time_us = seen.time_us.or(latest);
        latest = seen.time_us;
    }
    if !all.is_sorted_by_key(|(_, seen)| seen.time_us) {
        all.sort_by_key(|(_, seen)| seen.time_us);
    }
    all
}

/// Parses the `observed` array of a line in a Raftworks trace.
fn own_observations(line: &Value) -> impl Iterator<Item = Result<Observation, Problem>> {
    let all = line.get("observed").and_then(Value::as_array);
    all.into_iter().flatten().map(observation::from_json)
}
