//! Runs a Raft implementation in any language as a child process.
//!
//! The protocol is specified in `docs/protocol.md`. The program is untrusted: whatever it does,
//! each call returns in bounded time and memory.
//!
//! - `command`: the command line and the reply timeout.
//! - `program`: the nodes of a cluster, spread over processes.
//! - `wire`: encodes inputs and decodes replies.
//! - `connection`: exchanges lines with one process, and explains its failures.
//! - `handlers`: a process with the handler API of `raftworks test`.
//! - `tree`: ends a process together with its descendants.
//! - `stderr`: keeps the end of a process's standard error.

mod command;
mod connection;
mod handlers;
mod program;
mod stderr;
mod tree;
mod wire;

pub use self::command::{ProgramCommand, StartError};
pub use self::handlers::HandlerProcess;
pub use self::program::Program;
pub(crate) use self::wire::message_name;
