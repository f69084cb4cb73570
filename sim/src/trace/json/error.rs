//! Why a trace cannot be read, and where.

use std::fmt;

use super::lines::MAX_LINES;
use super::own::VERSION;
use super::replay::MAX_ACTIONS;
use crate::scenario::ParseError;

/// Why a trace cannot be read, and where.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceError {
    /// The line, from 1 on; 0 when there is none.
    pub line: u64,
    /// What is wrong with it.
    pub problem: Problem,
}

/// What is wrong with a line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Problem {
    /// There is no line.
    Empty,
    /// The line has more than a mebibyte.
    LineTooLong,
    /// There are too many lines.
    TooManyLines,
    /// Objects and lists stand too deep in each other.
    TooDeep,
    /// It is not JSON.
    NotJson {
        /// The column at which that is clear.
        column: usize,
        /// What the reader of JSON says, in English.
        said: String,
    },
    /// It is JSON, and no object.
    NoObject,
    /// An object lacks this name.
    Lacks(&'static str),
    /// What has this name is not what it should be.
    Odd {
        /// The name.
        name: &'static str,
        /// The start of what is there.
        found: String,
    },
    /// No role is called so.
    NoRole(String),
    /// Neither an event nor the end.
    NeitherEventNorEnd,
    /// Something follows the end.
    AfterEnd,
    /// Another program wrote it.
    OtherProgram,
    /// It has another version of the format.
    OtherVersion(String),
    /// Its scenario cannot be read.
    Scenario(ParseError),
    /// It has too many actions.
    TooManyActions,
    /// An action that is not text.
    ActionsNoText,
    /// An action cannot be read.
    Action(ParseError),
    /// Its seed is not a number in digits.
    SeedNoDigits,
}

impl Problem {
    /// The same, with its line.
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

/// What may stand under a name of an observation.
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
