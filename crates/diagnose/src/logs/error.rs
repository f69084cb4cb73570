//! Errors from reading logs.

use std::fmt;

use crate::observation::{MAX_MEMBERS, System};

/// An input that cannot be read.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogError {
    /// The name of the file, or of all files if the problem concerns them together.
    pub file: String,
    /// The line number, if the problem is in one line.
    pub line: Option<u64>,
    pub(super) problem: Problem,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Problem {
    Empty,
    Unrecognized,
    /// The log of the named system, for which there is no reader.
    Unsupported(&'static str),
    Recording,
    Compressed,
    Utf16,
    Gzip(String),
    SeveralSystems(System, System),
    SeveralGroups(String, String),
    TooManyMembers,
    /// There are too many messages to keep, and no timestamps by which to select some.
    TooLong,
    OutsideRange,
}

impl LogError {
    /// Returns advice on what to do about the error.
    pub fn help(&self) -> &'static str {
        match self.problem {
            Problem::Empty | Problem::Unrecognized | Problem::Unsupported(_) => {
                "supported are the logs of etcd, of hashicorp/raft (Consul, Vault, Nomad) and of \
                 raft-rs, at the info level"
            }
            Problem::Recording => "open it in the playground, or draw it with `raftworks render`",
            Problem::Compressed => "decompress it first; only gzip is read directly",
            Problem::Utf16 => "convert it to UTF-8",
            Problem::Gzip(_) => "copy the file again, or recover what you can with `zcat`",
            Problem::SeveralSystems(..) | Problem::TooManyMembers => {
                "pass only the lines of one cluster"
            }
            Problem::SeveralGroups(..) => "select the lines of one group with grep",
            Problem::TooLong => "pass a shorter part of the logs",
            Problem::OutsideRange => "timestamps that state a time zone are converted to UTC",
        }
    }
}

impl fmt::Display for LogError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "{}:{line}: {}", self.file, self.problem),
            None => write!(f, "{}: {}", self.file, self.problem),
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Problem::Empty => f.write_str("the log is empty"),
            Problem::Unrecognized => f.write_str("no line is from a supported Raft implementation"),
            Problem::Unsupported(name) => {
                write!(f, "this looks like a log of {name}, which is not supported")
            }
            Problem::Recording => f.write_str("this is a recording, not a log"),
            Problem::Compressed => f.write_str("the file is compressed or an archive"),
            Problem::Utf16 => f.write_str("the file is encoded in UTF-16"),
            Problem::Gzip(reason) => write!(f, "the gzip data is damaged: {reason}"),
            Problem::SeveralSystems(first, second) => {
                let (first, second) = (first.name(), second.name());
                write!(f, "the logs have messages of both {first} and {second}")
            }
            Problem::SeveralGroups(first, second) => write!(
                f,
                "the logs have messages of several Raft groups, such as {first} and {second}"
            ),
            Problem::TooManyMembers => write!(f, "the logs name more than {MAX_MEMBERS} members"),
            Problem::TooLong => f.write_str("the logs have too many messages about Raft"),
            Problem::OutsideRange => f.write_str("no line is in the time range"),
        }
    }
}

impl std::error::Error for LogError {}
