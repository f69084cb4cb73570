//! The calls that differ between releases of noraft.

use noraft::{Log, Message, Node, NodeId, Term};
use raftworks_harness::Setup;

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
