//! The replicated application: a key-value store with client sessions.
//!
//! - `command`: the commands in the Raft log, and their results.
//! - `store`: the state machine that applies them.
//! - `protocol`: the requests that clients send, and the responses.

mod command;
mod protocol;
mod store;

pub use command::{Command, CommandKind, CommandResult, MAX_TEXT_BYTES, MIN_WRITE_BYTES};
pub use protocol::{Invocation, ReadMode, Request, Response, ResponseBody};
pub use store::{ApplyResult, Store, hash_of_outcome, hash_of_value};

/// Identifier of a client. Client 0 is the interactive user, and the scenario's clients are
/// numbered from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, serde::Serialize)]
pub struct ClientId(pub u32);

impl ClientId {
    /// The client controlled by the interactive user.
    pub const USER: ClientId = ClientId(0);
}
