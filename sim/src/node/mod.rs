//! A simulated server: the Raft node and the machine that it runs on.
//!
//! - [`host`]: the machine, which owns a node, a disk, a clock and a state machine.
//! - [`state`]: the read-only interface to the node, whichever implementation it runs.
//! - `raft`: the node that runs the core's `Server`.
//! - [`disk`] and [`clock`]: durable storage with pending writes, and local time.
//! - [`kv_store`] and [`command`]: the replicated state machine and its commands.
//! - `driver`: passes inputs to a node and performs the I/O that it requests.
//! - `caller`: varies how the driver calls the node, within what the core's API allows.
//! - `contract`: checks the results of the core's API.
//! - `request_handler`: serves client requests.

pub(crate) mod caller;
pub mod clock;
pub mod command;
mod contract;
pub mod disk;
mod driver;
pub mod host;
pub mod kv_store;
pub(crate) mod raft;
mod request_handler;
pub mod state;
