//! A replicated key-value store built directly on `raftworks-core`.
//!
//! Suggested reading order:
//!
//! 1. [`machine`]: the state machine, with client sessions that deduplicate retried writes.
//! 2. [`server`]: the event loop that drives the Raft server.
//! 3. [`disk`]: the write-ahead journal and snapshot files.
//! 4. [`network`]: newline-delimited JSON over TCP.
//! 5. [`client`]: leader discovery and retries.
//!
//! There is no authentication. Anyone who can reach a server can read, write and change the
//! membership.

pub mod client;
pub mod disk;
pub mod machine;
pub mod network;
pub mod server;
