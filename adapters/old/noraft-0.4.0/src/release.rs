//! The calls that differ between releases of noraft, as 0.4.0 needs them.
//!
//! The counterpart for the current release is `adapters/noraft/src/release.rs`. The two adapters
//! share `node`, `report` and `storage`, so both files must define the same items.

use noraft::{Log, Message, Node, NodeId, Term};
use raftworks_harness::Setup;

/// This release keeps `matchIndex` private.
pub(crate) const REPORTS_PROGRESS: bool = false;

pub(crate) fn restart(setup: &Setup, term: Term, voted_for: Option<NodeId>, log: Log) -> Node {
    let generation = u64::from(setup.incarnation).into();
    Node::restart(setup.id.into(), generation, term, voted_for, log)
}

pub(crate) fn handle_message(node: &mut Node, message: &Message) {
    node.handle_message(message);
}

pub(crate) fn match_index(_: &Node, _: NodeId) -> Option<u64> {
    None
}
