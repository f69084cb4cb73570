//! Runs [noraft](https://docs.rs/noraft) in the Raftworks simulator.
//!
//! noraft decides what to store and send, and leaves the rest to the application. Its log entries
//! hold no commands, it does not transfer snapshots, and it only describes how to serve reads. The
//! adapter therefore does what the library's documentation asks of an application:
//!
//! - `node` passes inputs to the library and performs its actions. Start reading there.
//! - `storage` defines the disk records and recovers from them.
//! - `report` describes the library's state and messages to the checkers.
//! - `release` holds the few calls that differ in 0.4.0, whose adapter shares the other files.

mod node;
mod release;
mod report;
mod storage;

pub use node::NoRaft;
