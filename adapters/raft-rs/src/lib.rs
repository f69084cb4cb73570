//! Runs [raft-rs](https://github.com/tikv/raft-rs) in the Raftworks simulator.
//!
//! The adapter plays the part of an application such as TiKV. It passes each input to a `RawNode`,
//! and then handles `Ready`s until there are none left.
//!
//! - `node`: the inputs, the `Ready` loop and the workarounds. Start here.
//! - `store`: the log, and the records that make it durable.
//! - `ticks`: the configuration, and the conversion of time into ticks.
//! - `describe`: translates state and messages for the checkers.

mod describe;
mod node;
mod store;
mod ticks;

pub use node::{RaftRs, Workaround};
