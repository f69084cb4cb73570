//! Runs noraft 0.4.0 in the Raftworks simulator, with the current release's adapter.

#[path = "../../../noraft/src/node.rs"]
mod node;
mod release;
#[path = "../../../noraft/src/report.rs"]
mod report;
#[path = "../../../noraft/src/storage.rs"]
mod storage;

pub use node::NoRaft;
