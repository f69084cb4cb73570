//! Verifies a trace file that Raftworks exported by simulating the run again. The file's header
//! holds the scenario, the seed and the user's actions, so every later line can be regenerated and
//! compared with the file.

use std::fmt;
use std::sync::Arc;

use raftworks_core::Time;
use serde_json::Value;

use super::error::TraceErrorKind;
use super::writer::{TraceWriter, VERSION};
use crate::replay::run::{Run, RunAction};
use crate::scenario::{Scenario, parse_run_action};
use crate::trace::engine_digest;

/// Maximum number of user actions in a header.
pub const MAX_ACTIONS: usize = 1_000;
/// A field that was added without a version change. Older traces omit it, which is not a mismatch.
const OPTIONAL_FIELD: &str = "members";
/// Maximum number of characters of a value to show in a mismatch.
const MAX_SHOWN_CHARS: usize = 80;

/// The result of replaying a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReplayResult {
    /// Title of the scenario.
    pub title: String,
    /// Seed of the run.
    pub seed: u64,
    /// Number of events that matched.
    pub events: u64,
    /// Whether the trace was written by a simulator with the same engine digest as this one.
    pub same_engine: bool,
    /// The first line that did not match, if any.
    pub mismatch: Option<ReplayMismatch>,
    /// Numbers of the blank lines, in ascending order.
    pub blank_lines: Vec<u64>,
}

/// The first mismatch between a trace and its replay.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReplayMismatch {
    /// Line number, starting at 1.
    pub line: u64,
    /// The kind of mismatch.
    pub kind: MismatchKind,
}

/// The way in which a trace line differs from the replay.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MismatchKind {
    /// The trace ends without a footer.
    Truncated,
    /// The replay has ended, but the trace has another event.
    ReplayEnded,
    /// The trace has reached its footer, but the replay has another event.
    TraceEnded,
    /// A field has a different value.
    Value {
        /// Path of the field, such as `to.server`.
        path: String,
        /// The value in the trace, if present.
        found: Option<String>,
        /// The value in the replay, if present.
        expected: Option<String>,
    },
}

impl fmt::Display for MismatchKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MismatchKind::Truncated => f.write_str("the trace is truncated"),
            MismatchKind::ReplayEnded => {
                f.write_str("the replay ends here, but the trace continues")
            }
            MismatchKind::TraceEnded => {
                f.write_str("the trace ends here, but the replay continues")
            }
            MismatchKind::Value {
                path,
                found,
                expected,
            } => {
                let or_nothing = |value: &Option<String>| {
                    let text = value.as_deref().unwrap_or("nothing");
                    text.to_owned()
                };
                let (found, expected) = (or_nothing(found), or_nothing(expected));
                write!(f, "{path} is {found}, expected {expected}")
            }
        }
    }
}

impl ReplayResult {
    /// Returns whether every line matched.
    pub fn is_match(&self) -> bool {
        self.mismatch.is_none()
    }

    /// Returns the number of events up to and including the one on `line`. Every non-blank line
    /// after the header is one event.
    pub fn moment_of(&self, line: u64) -> u64 {
        let blank = self.blank_lines.partition_point(|&blank| blank < line);
        line.saturating_sub(1 + blank as u64)
    }
}

impl fmt::Display for ReplayResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ReplayResult {
            title,
            seed,
            events,
            ..
        } = self;
        writeln!(f, "{title}, seed {seed}")?;
        match &self.mismatch {
            None => writeln!(f, "replay: all {events} events match"),
            Some(ReplayMismatch { line, kind }) => {
                writeln!(
                    f,
                    "replay: line {line} differs after {events} matching events: {kind}"
                )?;
                if self.same_engine {
                    return Ok(());
                }
                writeln!(
                    f,
                    "the trace was written by a different simulator version, so it can be \
                     checked but not replayed"
                )
            }
        }
    }
}

/// The inputs of a run, parsed from the first line of its trace.
struct Header {
    text: String,
    scenario: Arc<Scenario>,
    seed: u64,
    until: Time,
    actions: Vec<RunAction>,
    same_engine: bool,
}

/// A replay in progress.
#[derive(Debug)]
pub(super) struct Replayer {
    writer: TraceWriter,
    text: String,
    replay: ReplayResult,
    ended: bool,
}

impl Replayer {
    /// Starts a replay from the header line.
    pub(super) fn new(first: &Value, with_index: bool) -> Result<Replayer, TraceErrorKind> {
        let header = header(first)?;
        let title = header.scenario.title.clone();
        let run = Run::replay(header.scenario, header.seed, header.actions);
        let run = if with_index {
            run.with_event_index()
        } else {
            run
        };
        Ok(Replayer {
            writer: TraceWriter::new(run, header.until),
            text: header.text,
            replay: ReplayResult {
                title,
                seed: header.seed,
                events: 0,
                same_engine: header.same_engine,
                mismatch: None,
                blank_lines: Vec::new(),
            },
            ended: false,
        })
    }

    /// Compares the next trace line with the replay.
    pub(super) fn line(&mut self, number: u64, line: &Value) -> Result<(), TraceErrorKind> {
        if self.ended {
            return Err(TraceErrorKind::AfterEnd);
        }
        self.ended = line.get("end").is_some();
        if !self.ended && line.get("event").is_none() {
            return Err(TraceErrorKind::NeitherEventNorEnd);
        }
        if self.replay.mismatch.is_some() {
            return Ok(());
        }
        let kind = if self.ended {
            let expected = self.writer.footer();
            expected.map_or(Some(MismatchKind::TraceEnded), |it| mismatch(line, &it))
        } else {
            let expected = self.writer.next_line();
            expected.map_or(Some(MismatchKind::ReplayEnded), |it| mismatch(line, &it))
        };
        self.replay.events += u64::from(!self.ended && kind.is_none());
        self.replay.mismatch = kind.map(|kind| ReplayMismatch { line: number, kind });
        Ok(())
    }

    /// Ends the replay after `lines` lines in total. Returns the result, the run and its scenario
    /// text.
    pub(super) fn finish(
        mut self,
        lines: u64,
        blank_lines: Vec<u64>,
    ) -> (ReplayResult, (Run, String)) {
        self.replay.blank_lines = blank_lines;
        if !self.ended && self.replay.mismatch.is_none() {
            self.replay.mismatch = Some(ReplayMismatch {
                line: lines + 1,
                kind: MismatchKind::Truncated,
            });
        }
        (self.replay, (self.writer.into_run(), self.text))
    }
}

fn header(line: &Value) -> Result<Header, TraceErrorKind> {
    if line["trace"] != "raftworks" {
        return Err(TraceErrorKind::UnknownFormat);
    }
    let version = line["version"].as_u64();
    if version != Some(VERSION) {
        let version = line["version"].to_string();
        return Err(TraceErrorKind::UnsupportedVersion(
            version.chars().take(40).collect(),
        ));
    }
    let text = line["scenario"].as_str();
    let text = text.ok_or(TraceErrorKind::MissingField("scenario"))?;
    let scenario = Scenario::parse(text).map_err(TraceErrorKind::Scenario)?;
    let seed = line["seed"].as_str().and_then(|seed| seed.parse().ok());
    let actions = line["actions"].as_array().map_or(&[][..], Vec::as_slice);
    if actions.len() > MAX_ACTIONS {
        return Err(TraceErrorKind::TooManyActions);
    }
    let actions = actions.iter().map(|action| {
        let action = action.as_str().ok_or(TraceErrorKind::ActionNotString)?;
        parse_run_action(action).map_err(TraceErrorKind::Action)
    });
    Ok(Header {
        text: text.to_owned(),
        scenario: Arc::new(scenario),
        seed: seed.ok_or(TraceErrorKind::InvalidSeed)?,
        until: line["until_us"]
            .as_u64()
            .map(Time)
            .ok_or(TraceErrorKind::MissingField("until_us"))?,
        actions: actions.collect::<Result<_, TraceErrorKind>>()?,
        same_engine: line["engine"] == engine_digest().to_string(),
    })
}

/// Returns the first mismatch between a trace line and its replayed counterpart.
fn mismatch(found: &Value, expected: &Value) -> Option<MismatchKind> {
    let (path, found, expected) = first_difference(String::new(), found, expected)?;
    Some(MismatchKind::Value {
        path,
        found: abbreviate(found),
        expected: abbreviate(expected),
    })
}

/// Returns the path of the first difference between two JSON values, and the value at that path in
/// each.
fn first_difference<'a>(
    path: String,
    found: &'a Value,
    expected: &'a Value,
) -> Option<(String, &'a Value, &'a Value)> {
    if found == expected {
        return None;
    }
    let child_path = |name: &str| {
        let dot = if path.is_empty() { "" } else { "." };
        format!("{path}{dot}{name}")
    };
    match (found, expected) {
        (Value::Object(a), Value::Object(b)) => {
            // Compare `digest` last. It covers the whole event, so any other field gives a more
            // specific message.
            let is_compared = |name: &&String| {
                *name != "digest" && (*name != OPTIONAL_FIELD || a.contains_key(OPTIONAL_FIELD))
            };
            // The wording of a note may change without any change in behavior.
            let is_wording = |name: &str| name == "text" && path.starts_with("notes[");
            let names = b.keys().chain(a.keys()).filter(is_compared);
            let names = names.filter(|name| !is_wording(name));
            let mut all = names.map(String::as_str).chain(["digest"]);
            all.find_map(|name| {
                let a = a.get(name).unwrap_or(&Value::Null);
                let b = b.get(name).unwrap_or(&Value::Null);
                first_difference(child_path(name), a, b)
            })
        }
        (Value::Array(a), Value::Array(b)) if a.len() == b.len() => {
            let mut pairs = a.iter().zip(b).enumerate();
            pairs.find_map(|(index, (a, b))| first_difference(format!("{path}[{index}]"), a, b))
        }
        _ => Some((path, found, expected)),
    }
}

/// Formats `value` for a message, truncating it if necessary. Returns `None` for `null`.
fn abbreviate(value: &Value) -> Option<String> {
    let text = match value {
        Value::Null => return None,
        other => other.to_string(),
    };
    if text.chars().count() <= MAX_SHOWN_CHARS {
        return Some(text);
    }
    let start: String = text.chars().take(MAX_SHOWN_CHARS).collect();
    Some(format!("{start}\u{2026}"))
}
