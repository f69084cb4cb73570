//! The calls that differ between releases of noraft, as 0.7.1 needs them.
//!
//! The counterpart for 0.4.0 is `adapters/old/noraft-0.4.0/src/release.rs`. The two
//! adapters share `node`, `report` and `storage`, so both files must define the same items.

use noraft::{Log, Message, Node, NodeId, Term};
use raftworks_harness::Setup;

/// This release exposes `matchIndex`, which 0.4.0 keeps private.
pub(crate) const REPORTS_PROGRESS: bool = true;

pub(crate) fn restart(setup: &Setup, term: Term, voted_for: Option<NodeId>, log: Log) -> Node {
    Node::restart(setup.id.into(), term, voted_for, log)
}

pub(crate) fn handle_message(node: &mut Node, message: &Message) {
    let result = node.handle_message(message);
    result.expect("noraft returns no error in a valid execution");
}

pub(crate) fn match_index(node: &Node, follower: NodeId) -> Option<u64> {
    node.follower_match_index(follower).map(u64::from)
}
