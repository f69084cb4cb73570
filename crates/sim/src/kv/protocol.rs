//! The requests that clients send to servers, and the responses that they receive.

use std::sync::Arc;

use raftworks_core::{Index, ServerId};

use super::ClientId;
use crate::kv::{Command, CommandResult};

/// Protocol used to serve a read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ReadMode {
    /// `ReadIndex`: the leader confirms its leadership with a quorum (dissertation §6.4). A
    /// follower gets the read index from the leader.
    Index,
    /// Lease read: the leader relies on its lease instead of contacting a quorum (dissertation
    /// §6.4.1).
    Lease,
    /// Stale read: any server responds from its local state.
    Stale,
    /// The read is appended to the log and returns the value at its index (dissertation §6.4).
    Log,
}

/// An operation that a client requests.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Invocation {
    /// A command that goes through the log: a write, a compare-and-set or a log read.
    Command(Command),
    /// A read that bypasses the log.
    Read {
        /// Sequence number. A client's reads and commands share one counter.
        sequence: u64,
        /// Key to read.
        key: Arc<str>,
        /// Protocol used to serve the read.
        mode: ReadMode,
    },
}

impl Invocation {
    /// Returns the client's sequence number for this operation.
    pub fn sequence(&self) -> u64 {
        match self {
            Invocation::Command(command) => command.sequence(),
            Invocation::Read { sequence, .. } => *sequence,
        }
    }

    /// Returns the key that the operation accesses.
    pub fn key(&self) -> &str {
        match self {
            Invocation::Command(command) => command.key(),
            Invocation::Read { key, .. } => key,
        }
    }
}

/// Formats the operation compactly, as in `x=5` or `x?`.
impl std::fmt::Display for Invocation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Invocation::Command(command) => command.fmt(f),
            Invocation::Read { key, .. } => write!(f, "{key}?"),
        }
    }
}

/// A request from a client to a server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Request {
    /// Client that sent the request.
    pub client: ClientId,
    /// Requested operation.
    pub invocation: Invocation,
}

/// A response from a server to a client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Response {
    /// Sequence number of the request.
    pub sequence: u64,
    /// Result of the request.
    pub body: ResponseBody,
}

/// The result of a client request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ResponseBody {
    /// The command was committed and applied.
    Done {
        /// Log index of the command.
        index: Index,
        /// Result of applying the command.
        outcome: CommandResult,
    },
    /// The read succeeded.
    Value {
        /// Value of the key, or `None` if it is unset.
        value: Option<Arc<str>>,
        /// Last index that the server had applied when it served the read.
        applied: Index,
    },
    /// The server is not the leader.
    NotLeader {
        /// Current leader, if the server knows it.
        leader: Option<ServerId>,
    },
    /// Another leader overwrote the command's entry, so this attempt had no effect.
    Overwritten,
    /// The server cannot handle the request now. The client should retry.
    Busy,
    /// The command failed definitively.
    ///
    /// A correct server cannot know this about an entry in its log, so this is sent only when a
    /// rule is disabled.
    Failed,
}

impl ResponseBody {
    /// Returns the response to a command that was applied at `index`.
    pub(crate) fn from_result(index: Index, result: CommandResult) -> ResponseBody {
        match result {
            CommandResult::Value { value } => ResponseBody::Value {
                value,
                applied: index,
            },
            outcome => ResponseBody::Done { index, outcome },
        }
    }
}
