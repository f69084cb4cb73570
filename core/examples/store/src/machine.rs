//! The key-value state machine. It is deterministic, so servers that apply the same log reach the
//! same state.

use std::collections::BTreeMap;

use raftworks_core::{Command, Index};
use serde::{Deserialize, Serialize};

/// Maximum number of client sessions. The least recently used session is evicted first.
const MAX_CLIENTS: usize = 1000;

/// A command in the replicated log.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StoreCommand {
    /// Opens a client session. The index of this entry becomes the session's unique ID.
    Begin,
    /// Performs a write. Client retries can put the same write in the log more than once, so each
    /// write carries a sequence number for deduplication.
    Write {
        /// The client's session ID.
        client: Index,
        /// Sequence number within the session, starting at 1.
        number: u64,
        /// The write to perform.
        write: Write,
    },
}

/// An update to a single key.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Write {
    /// Sets the key to the value, or deletes the key if the value is `None`.
    Set(String, Option<String>),
    /// Compare-and-swap: sets the key to the second value if it currently has the first.
    Swap(String, Option<String>, Option<String>),
}

/// A response to a client.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StoreResponse {
    /// A session was opened with this ID.
    Begun(Index),
    /// The value of the key. For a write, this is the previous value.
    Found(Option<String>),
    /// The requested membership change is in effect.
    Changed,
    /// The client should retry on another server: at the leader's address, if it is known.
    Elsewhere(Option<String>),
    /// The request failed temporarily for the given reason and should be retried.
    Later(String),
    /// The request failed permanently for the given reason.
    Refused(String),
}

impl Command for StoreCommand {
    fn size_bytes(&self) -> u64 {
        let length = |value: &Option<String>| value.as_ref().map_or(0, String::len);
        let size = match self {
            StoreCommand::Begin => 0,
            StoreCommand::Write { write, .. } => match write {
                Write::Set(key, value) => key.len() + length(value),
                Write::Swap(key, old, new) => key.len() + length(old) + length(new),
            },
        };
        size as u64
    }
}

/// The replicated state: key-value pairs and client sessions.
#[derive(Default, Debug, Serialize, Deserialize)]
pub struct StateMachine {
    values: BTreeMap<String, String>,
    clients: BTreeMap<Index, Session>,
}

#[derive(Default, Debug, Serialize, Deserialize)]
struct Session {
    /// Highest sequence number that has been applied, or zero before the first write.
    number: u64,
    /// The result of that write, which is returned again if the client retries it.
    found: Option<String>,
    /// Log index of the session's latest command.
    at: Index,
}

impl StateMachine {
    /// Returns the value of `key`.
    pub fn get(&self, key: &str) -> Option<String> {
        self.values.get(key).cloned()
    }

    /// Applies the command at log index `at` and returns the response for the client.
    pub fn apply(&mut self, at: Index, command: &StoreCommand) -> StoreResponse {
        match command {
            StoreCommand::Begin => self.open_session(at),
            StoreCommand::Write {
                client,
                number,
                write,
            } => {
                let Some(session) = self.clients.get_mut(client) else {
                    return StoreResponse::Refused(
                        "the client session has expired; start a new session".to_owned(),
                    );
                };
                session.at = at;

                // A retry of the latest write gets the cached result (dissertation 6.3). An older
                // write is skipped too, and its client is no longer waiting for the result.
                if *number > session.number {
                    session.number = *number;
                    session.found = write.apply(&mut self.values);
                }
                StoreResponse::Found(session.found.clone())
            }
        }
    }

    fn open_session(&mut self, at: Index) -> StoreResponse {
        // Age is measured in log indexes, not time, so that all servers evict the same session.
        if self.clients.len() >= MAX_CLIENTS
            && let Some((&oldest, _)) = self.clients.iter().min_by_key(|(_, session)| session.at)
        {
            self.clients.remove(&oldest);
        }

        let session = Session {
            at,
            ..Session::default()
        };
        self.clients.insert(at, session);
        StoreResponse::Begun(at)
    }
}

impl Write {
    /// Applies the write and returns the key's previous value.
    fn apply(&self, values: &mut BTreeMap<String, String>) -> Option<String> {
        let (key, value) = match self {
            Write::Set(key, value) => (key, value),
            Write::Swap(key, expected, value) if values.get(key) == expected.as_ref() => {
                (key, value)
            }
            // The key does not have the expected value, so it stays unchanged.
            Write::Swap(key, ..) => return values.get(key).cloned(),
        };
        match value {
            Some(value) => values.insert(key.clone(), value.clone()),
            None => values.remove(key),
        }
    }
}
