//! Tests a Raft implementation in the Raftworks simulator.
//!
//! Implement [`RaftNode`] for a thin wrapper around your library, called an *adapter*.

mod adapter;
mod io;
mod node;
mod panics;
mod process;

pub use adapter::Adapter;
pub use io::Io;
pub use node::RaftNode;
pub use process::{Program, ProgramCommand};
pub use raftworks_sim::external::{
    Capabilities, Change, EntryInfo, EntryKind, Input, Membership, MembershipModel, MessageInfo,
    NodeRole, Progress, Setup, Status,
};
