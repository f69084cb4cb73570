//! Errors from parsing a JSON trace.

use std::fmt;

use super::lines::MAX_LINES;
use super::replay::MAX_ACTIONS;
use super::writer::VERSION;
use crate::scenario::ParseError;
use crate::trace::TraceFormat;

/// An error in a trace, with its line number.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceError {
    /// Line number within the current file, starting at 1, or 0 if the error is in no one line.
    pub line: u64,
    /// The kind of error.
    pub kind: TraceErrorKind,
}

/// The reason that a trace could not be parsed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceErrorKind {
    /// The trace has no non-blank lines.
    Empty,
    /// The file is in none of the [formats](TraceFormat::ALL). Holds what it looks like.
    Unrecognized(Option<OtherFormat>),
    /// The file cannot be combined with the preceding ones.
    MixedFormats {
        /// The format of the preceding files.
        first: TraceFormat,
        /// The format of this file.
        second: TraceFormat,
    },
    /// The logs have messages of these two Raft groups, whose terms are unrelated.
    SeveralGroups(u64, u64),
    /// The trace has more observations than this limit.
    TooManyObservations(usize),
    /// The line is longer than 1 MiB.
    LineTooLong,
    /// The trace has too many lines.
    TooManyLines,
    /// Objects or arrays are nested too deeply.
    TooDeep,
    /// The line is not valid JSON.
    InvalidJson {
        /// Column of the syntax error.
        column: usize,
        /// The JSON parser's error message, in English.
        message: String,
    },
    /// The line is valid JSON but not an object.
    NotAnObject,
    /// The named field is required but missing.
    MissingField(&'static str),
    /// A field has an invalid type or value.
    InvalidField {
        /// Name of the field.
        name: &'static str,
        /// The beginning of the invalid value.
        found: String,
    },
    /// The role is not recognized.
    UnknownRole(String),
    /// A line after the header is neither an event nor the footer.
    NeitherEventNorEnd,
    /// A line follows the footer.
    AfterEnd,
    /// The header names a format other than Raftworks.
    UnknownFormat,
    /// The header has an unsupported format version.
    UnsupportedVersion(String),
    /// The scenario in the header is invalid.
    Scenario(ParseError),
    /// The header has too many actions.
    TooManyActions,
    /// An action in the header is not a string.
    ActionNotString,
    /// An action in the header is invalid.
    Action(ParseError),
    /// The seed is not a string of digits.
    InvalidSeed,
}

/// A kind of file that is easily mistaken for a trace.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OtherFormat {
    /// A [`Recording`](crate::external::Recording).
    Recording,
    /// A Jepsen history.
    History,
    /// A compressed file.
    Compressed,
    /// A log without any message of etcd/raft or raft-rs.
    OtherLog,
}

impl TraceErrorKind {
    /// Attaches a line number to the error.
    pub(super) fn at(self, line: u64) -> TraceError {
        TraceError { line, kind: self }
    }
}

impl fmt::Display for TraceErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TraceErrorKind::Empty => f.write_str("the trace is empty"),
            TraceErrorKind::Unrecognized(_) => f.write_str("unknown file format"),
            TraceErrorKind::MixedFormats {
                first: TraceFormat::Raftworks,
                second: TraceFormat::Raftworks,
            } => f.write_str("a Raftworks trace must be checked on its own"),
            TraceErrorKind::MixedFormats { first, second } => write!(
                f,
                "the format is {}, but that of the preceding files is {}",
                second.name(),
                first.name()
            ),
            TraceErrorKind::SeveralGroups(first, second) => write!(
                f,
                "the logs have messages of several Raft groups, such as {first} and {second}"
            ),
            TraceErrorKind::TooManyObservations(limit) => {
                write!(f, "the trace has more than {limit} observations")
            }
            TraceErrorKind::LineTooLong => f.write_str("the line is longer than 1 MiB"),
            TraceErrorKind::TooManyLines => write!(f, "the trace has more than {MAX_LINES} lines"),
            TraceErrorKind::TooDeep => f.write_str("the JSON is nested too deeply"),
            TraceErrorKind::InvalidJson { message, .. } => write!(f, "invalid JSON: {message}"),
            TraceErrorKind::NotAnObject => f.write_str("expected a JSON object"),
            TraceErrorKind::MissingField(name) => write!(f, "missing field \u{201c}{name}\u{201d}"),
            TraceErrorKind::InvalidField { name, found } => {
                let expected = expected(name);
                write!(
                    f,
                    "expected {expected} for \u{201c}{name}\u{201d}, found {found}"
                )
            }
            TraceErrorKind::UnknownRole(role) => write!(
                f,
                "\u{201c}{role}\u{201d} is not a role: expected StateFollower, StatePreCandidate, \
                 StateCandidate or StateLeader"
            ),
            TraceErrorKind::NeitherEventNorEnd => {
                f.write_str("expected an \u{201c}event\u{201d} or the \u{201c}end\u{201d}")
            }
            TraceErrorKind::AfterEnd => f.write_str("unexpected line after the end of the trace"),
            TraceErrorKind::UnknownFormat => {
                f.write_str("the header names a format other than raftworks")
            }
            TraceErrorKind::UnsupportedVersion(version) => write!(
                f,
                "unsupported trace version {version} (expected {VERSION})"
            ),
            TraceErrorKind::Scenario(error) => {
                write!(f, "invalid scenario in the trace header: {error}")
            }
            TraceErrorKind::TooManyActions => {
                write!(f, "the trace has more than {MAX_ACTIONS} actions")
            }
            TraceErrorKind::ActionNotString => {
                f.write_str("expected an array of strings for \u{201c}actions\u{201d}")
            }
            TraceErrorKind::Action(error) => {
                write!(f, "invalid action in the trace header: {error}")
            }
            TraceErrorKind::InvalidSeed => {
                f.write_str("expected a string of digits for \u{201c}seed\u{201d}")
            }
        }
    }
}

impl fmt::Display for TraceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.kind)
    }
}

/// Describes the valid values of the observation field `name`.
fn expected(name: &str) -> &'static str {
    match name {
        "server" => "a number, or a name of at most 64 bytes,",
        "started" | "wiped" | "sampled" => "true or false",
        "role" => "\"follower\", \"candidate\" or \"leader\"",
        "voted_for" => "a server or null",
        "members" => {
            "[{\"voters\": [server, \u{2026}]}], or two such groups during joint consensus,"
        }
        "snapshot" => "{\"index\": number, \"term\": number}",
        "log" => "{\"from\": index, \"terms\": [term, \u{2026}]}",
        "has" => "[[index, term], \u{2026}]",
        "applied" => "[{\"index\": number, \"value\": text}, \u{2026}]",
        _ => "a whole number from 0 to 2^62",
    }
}
