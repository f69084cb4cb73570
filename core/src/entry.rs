//! The entries of the Raft log (§5.3).
//!
//! Most entries hold a command for the application's state machine, such as `x = 7`. The
//! application chooses the type, and implements [`Command`] for it. Raft adds entries of its own: a
//! no-op at the start of each leader's term (§8), and configurations for membership changes (§6).
//! All of them are replicated and committed in the same way.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::configuration::Configuration;
use crate::types::{Index, Position, Term};

/// A command for the application's state machine. Raft treats commands as opaque, apart from their
/// size.
pub trait Command: Clone {
    /// Returns the size in bytes, which counts toward the limits in [`Config`](crate::Config).
    fn size_bytes(&self) -> u64;
}

impl Command for Vec<u8> {
    fn size_bytes(&self) -> u64 {
        self.len() as u64
    }
}

impl Command for Arc<[u8]> {
    fn size_bytes(&self) -> u64 {
        self.len() as u64
    }
}

/// The contents of a log entry.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Payload<C> {
    /// A no-op, which a new leader appends so that it can commit an entry from its own term (§8;
    /// dissertation 6.4).
    Noop,
    /// A command for the state machine.
    Command(C),
    /// A new cluster configuration, which takes effect as soon as the entry is appended
    /// (dissertation 4.1).
    Configuration(Arc<Configuration>),
}

/// An entry in the replicated log.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry<C> {
    /// The entry's index in the log.
    pub index: Index,
    /// The term of the leader that created the entry.
    pub term: Term,
    /// The entry's contents.
    pub payload: Payload<C>,
}

impl<C> Entry<C> {
    /// Returns the entry's term and index.
    pub fn position(&self) -> Position {
        Position {
            term: self.term,
            index: self.index,
        }
    }

    /// Returns the command, if the entry holds one.
    pub fn command(&self) -> Option<&C> {
        match &self.payload {
            Payload::Command(command) => Some(command),
            _ => None,
        }
    }

    /// Returns the configuration, if the entry holds one.
    pub fn configuration(&self) -> Option<&Arc<Configuration>> {
        match &self.payload {
            Payload::Configuration(configuration) => Some(configuration),
            _ => None,
        }
    }
}

impl<C: Command> Entry<C> {
    pub(crate) fn size_bytes(&self) -> u64 {
        self.command().map_or(0, Command::size_bytes)
    }
}
