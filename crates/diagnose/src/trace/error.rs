//! Errors from reading logs.

use std::fmt;

use super::TraceFormat;
use super::import::MAX_MESSAGES;

/// The reason that the files cannot be checked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TraceError {
    /// No file has a line that is not blank.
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
    /// The logs have too many Raft messages to keep in memory.
    TooManyMessages,
}

/// A kind of file that is easily mistaken for a supported log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OtherFormat {
    /// A [`Recording`](raftworks_scenario::recording::Recording).
    Recording,
    /// A compressed file.
    Compressed,
    /// A log without any message of etcd/raft or raft-rs.
    OtherLog,
}

impl fmt::Display for TraceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TraceError::Empty => f.write_str("the log is empty"),
            TraceError::Unrecognized(_) => f.write_str("unknown file format"),
            TraceError::MixedFormats { first, second } => write!(
                f,
                "the format is {}, but that of the preceding files is {}",
                second.name(),
                first.name()
            ),
            TraceError::SeveralGroups(first, second) => write!(
                f,
                "the logs have messages of several Raft groups, such as {first} and {second}"
            ),
            TraceError::TooManyMessages => {
                write!(f, "the logs have more than {MAX_MESSAGES} Raft messages")
            }
        }
    }
}
