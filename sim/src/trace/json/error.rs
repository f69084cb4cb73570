//! Errors from parsing a JSON trace.

use std::fmt;

use super::lines::MAX_LINES;
use super::replay::MAX_ACTIONS;
use super::writer::VERSION;
use crate::scenario::ParseError;

/// An error in a trace, with its line number.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceError {
    /// Line number, starting at 1, or 0 if the trace has no lines.
    pub line: u64,
    /// The kind of error.
    pub problem: Problem,
}

/// The reason that a trace could not be parsed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Problem {
    /// The trace has no non-blank lines.
    Empty,
    /// The line is longer than 1 MiB.
    LineTooLong,
    /// The trace has too many lines.
    TooManyLines,
    /// Objects or arrays are nested too deeply.
    TooDeep,
    /// The line is not valid JSON.
    NotJson {
        /// Column of the syntax error.
        column: usize,
        /// The JSON parser's error message, in English.
        said: String,
    },
    /// The line is valid JSON but not an object.
    NoObject,
    /// The named field is required but missing.
    Lacks(&'static str),
    /// A field has an invalid type or value.
    Odd {
        /// Name of the field.
        name: &'static str,
        /// The beginning of the invalid value.
        found: String,
    },
    /// The role is not recognized.
    NoRole(String),
    /// A line after the header is neither an event nor the footer.
    NeitherEventNorEnd,
    /// A line follows the footer.
    AfterEnd,
    /// The header names a format other than Raftworks.
    OtherProgram,
    /// The header has an unsupported format version.
    OtherVersion(String),
    /// The scenario in the header is invalid.
    Scenario(ParseError),
    /// The header has too many actions.
    TooManyActions,
    /// An action in the header is not a string.
    ActionsNoText,
    /// An action in the header is invalid.
    Action(ParseError),
    /// The seed is not a string of digits.
    SeedNoDigits,
}

impl Problem {
    /// Attaches a line number to the error.
    pub(super) fn at(self, line: u64) -> TraceError {
        TraceError {
            line,
            problem: self,
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Problem::Empty => f.write_str("the trace is empty"),
            Problem::LineTooLong => f.write_str("the line is longer than 1 MiB"),
            Problem::TooManyLines => write!(f, "the trace has more than {MAX_LINES} lines"),
            Problem::TooDeep => f.write_str("the JSON is nested too deeply"),
            Problem::NotJson { said, .. } => write!(f, "invalid JSON: {said}"),
            Problem::NoObject => f.write_str("expected a JSON object"),
            Problem::Lacks(name) => write!(f, "missing field \u{201c}{name}\u{201d}"),
            Problem::Odd { name, found } => {
                let expected = expected(name);
                write!(
                    f,
                    "expected {expected} for \u{201c}{name}\u{201d}, found {found}"
                )
            }
            Problem::NoRole(role) => write!(
                f,
                "\u{201c}{role}\u{201d} is not a role: expected StateFollower, StatePreCandidate, \
                 StateCandidate or StateLeader"
            ),
            Problem::NeitherEventNorEnd => {
                f.write_str("expected an \u{201c}event\u{201d} or the \u{201c}end\u{201d}")
            }
            Problem::AfterEnd => f.write_str("unexpected line after the end of the trace"),
            Problem::OtherProgram => f.write_str("the header names a format other than raftworks"),
            Problem::OtherVersion(version) => write!(
                f,
                "unsupported trace version {version} (expected {VERSION})"
            ),
            Problem::Scenario(error) => write!(f, "invalid scenario in the trace header: {error}"),
            Problem::TooManyActions => write!(f, "the trace has more than {MAX_ACTIONS} actions"),
            Problem::ActionsNoText => {
                f.write_str("expected an array of strings for \u{201c}actions\u{201d}")
            }
            Problem::Action(error) => write!(f, "invalid action in the trace header: {error}"),
            Problem::SeedNoDigits => {
                f.write_str("expected a string of digits for \u{201c}seed\u{201d}")
            }
        }
    }
}

impl fmt::Display for TraceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.problem)
    }
}

/// Describes the valid values of the observation field `name`.
fn expected(name: &str) -> &'static str {
    match name {
        "server" => "a number, or a name of at most 64 bytes,",
        "started" | "wiped" | "sampled" => "true or false",
        "role" => "\"follower\", \"candidate\" or \"leader\"",
        "voted_for" => "a server or null",
        "members" => "[{\"voters\": [server, \u{2026}]}], or two such groups while they change,",
        "snapshot" => "{\"index\": number, \"term\": number}",
        "log" => "{\"from\": index, \"terms\": [term, \u{2026}]}",
        "has" => "[[index, term], \u{2026}]",
        "applied" => "[{\"index\": number, \"value\": text}, \u{2026}]",
        _ => "a whole number from 0 to 2^62",
    }
}
