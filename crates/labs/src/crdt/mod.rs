//! The CRDT lab: runs the same requests on a Raft cluster and on conflict-free replicated data
//! types, and compares the outcomes.

pub mod comparison;
pub mod labels;
pub mod types;
pub mod view;

use raftworks_view::app::state::Tab;

/// The tab that shows the CRDT lab.
pub const TAB: Tab = Tab::Lab("crdt");
