//! Commands for the replicated key-value store: set, compare-and-set and read. A read command is
//! appended to the Raft log just like a write.
//!
//! ```
//! use raftworks_sim::{ClientId, Command};
//!
//! let command = Command::new(ClientId(1), 1, "x", "5");
//! assert_eq!(command.key(), "x");
//! assert_eq!(command.to_string(), "x=5");
//! ```

use std::fmt;
use std::sync::Arc;

use crate::digest::Digest;
use crate::kv::{ClientId, hash_of_value};

/// The size of a command without its key and values.
const HEADER_BYTES: u64 = 16;

/// The size of a write with a one-byte key and a one-byte value.
pub const MIN_WRITE_BYTES: u64 = HEADER_BYTES + 2;

/// Maximum length of a key or value, in bytes.
pub const MAX_TEXT_BYTES: usize = 64;

// Tags that distinguish the kinds of command in their hashes. A plain write has none.
const TAG_COMPARE_AND_SET: u64 = 1;
const TAG_GET: u64 = 2;

/// A client command for the key-value store. It is reference-counted, so clones are cheap.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Command(Arc<CommandData>);

#[derive(PartialEq, Eq, Debug)]
struct CommandData {
    client: ClientId,
    sequence: u64,
    first_pending: u64,
    key: Arc<str>,
    kind: CommandKind,
    // Computed once here, rather than by each server that handles the command.
    hash: u64,
    hash_of_value: u64,
}

/// The operation that a command performs on its key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CommandKind {
    /// Sets the key unconditionally.
    Set {
        /// New value.
        value: Arc<str>,
    },
    /// Sets the key only if its current value equals `expected`.
    CompareAndSet {
        /// Required current value, or `None` if the key must be unset.
        expected: Option<Arc<str>>,
        /// New value.
        value: Arc<str>,
    },
    /// Reads the key as of this command's log index.
    Get,
}

/// The result of applying a command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CommandResult {
    /// The value was written.
    Done,
    /// A compare-and-set found an unexpected value and changed nothing.
    Mismatch {
        /// Current value, or `None` if the key is unset.
        current: Option<Arc<str>>,
    },
    /// The key was read.
    Value {
        /// Current value, or `None` if the key is unset.
        value: Option<Arc<str>>,
    },
    /// The command is a duplicate whose cached result was discarded, because the client no longer
    /// needs it.
    Expired,
}

impl Command {
    /// Creates a command that sets `key`, for a client with no earlier commands pending.
    ///
    /// Sequence numbers start at 1. A command with sequence number 0 belongs to no session and is
    /// never deduplicated.
    pub fn new(client: ClientId, sequence: u64, key: &str, value: &str) -> Command {
        let value = value.into();
        Command::with_kind(
            client,
            sequence,
            sequence,
            key.into(),
            CommandKind::Set { value },
        )
    }

    /// Creates a command of any kind.
    ///
    /// `first_pending` is the lowest sequence number for which the client has not received a
    /// response (dissertation §6.3).
    pub fn with_kind(
        client: ClientId,
        sequence: u64,
        first_pending: u64,
        key: Arc<str>,
        kind: CommandKind,
    ) -> Command {
        let mut digest = Digest::new();
        digest.add_all(&[u64::from(client.0), sequence]);
        digest.add_text(&key);
        match &kind {
            CommandKind::Set { value } => digest.add_text(value),
            CommandKind::CompareAndSet { expected, value } => {
                digest.add_all(&[TAG_COMPARE_AND_SET, u64::from(expected.is_some())]);
                digest.add_text(expected.as_deref().unwrap_or_default());
                digest.add_text(value);
            }
            CommandKind::Get => digest.add(TAG_GET),
        }
        if first_pending != sequence {
            digest.add(first_pending);
        }

        let hash_of_value = match &kind {
            CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => {
                hash_of_value(&key, value)
            }
            CommandKind::Get => 0,
        };

        Command(Arc::new(CommandData {
            client,
            sequence,
            first_pending,
            key,
            kind,
            hash: digest.value(),
            hash_of_value,
        }))
    }

    /// Returns the client that sent the command.
    pub fn client(&self) -> ClientId {
        self.0.client
    }

    /// Returns the command's sequence number within its client's session.
    pub fn sequence(&self) -> u64 {
        self.0.sequence
    }

    /// Returns the lowest sequence number for which the client was still awaiting a response.
    /// Servers may discard the cached results of earlier commands.
    pub fn first_pending(&self) -> u64 {
        self.0.first_pending
    }

    /// Returns the key that the command accesses.
    pub fn key(&self) -> &str {
        &self.0.key
    }

    /// Returns the key in a form that can be cloned without allocating.
    pub fn shared_key(&self) -> &Arc<str> {
        &self.0.key
    }

    /// Returns the operation to perform on the key.
    pub fn kind(&self) -> &CommandKind {
        &self.0.kind
    }

    /// Returns a hash of the entire command.
    pub(crate) fn hash(&self) -> u64 {
        self.0.hash
    }

    /// Returns the contribution of the written key-value pair to the state machine's hash, or 0 for
    /// a read.
    pub(crate) fn hash_of_value(&self) -> u64 {
        self.0.hash_of_value
    }
}

impl raftworks_core::Command for Command {
    fn size_bytes(&self) -> u64 {
        let data = &*self.0;
        let values = match &data.kind {
            CommandKind::Set { value } => value.len(),
            CommandKind::CompareAndSet { expected, value } => {
                value.len() + expected.as_ref().map_or(0, |expected| expected.len())
            }
            CommandKind::Get => 0,
        };
        (data.key.len() + values) as u64 + HEADER_BYTES
    }
}

/// Serializes the command as its `Display` text.
impl serde::Serialize for Command {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Formats the command compactly, as in `x=5`, `x: 4→5` or `x?`.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = self.key();
        match self.kind() {
            CommandKind::Set { value } => write!(f, "{key}={value}"),
            CommandKind::CompareAndSet { expected, value } => {
                let expected = expected.as_deref().unwrap_or("\u{2205}");
                write!(f, "{key}: {expected}\u{2192}{value}")
            }
            CommandKind::Get => write!(f, "{key}?"),
        }
    }
}
