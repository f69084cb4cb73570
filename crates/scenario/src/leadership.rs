//! Finds the acting leader and the servers that are available to it. The status and the health
//! check both count with these functions, so that they agree.

use raftworks_core::{Mode, ServerId};
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Host, World};

/// Returns the running leader. Of several, this is one with a quorum, and then the one with the
/// highest term.
pub fn acting_leader(world: &World) -> Option<&Host> {
    let analysis = QuorumAnalysis::new(world);
    world
        .hosts()
        .iter()
        .filter(|host| host.is_running() && host.is_leader())
        .max_by_key(|host| (analysis.can_commit(host), host.node().term()))
}

/// Returns whether the voters that are [available](is_available) to `leader` are a commit quorum.
pub fn has_quorum(world: &World, leader: &Host) -> bool {
    let configuration = leader.node().configuration();
    configuration
        .missing(|id| is_available(world, leader, id))
        .is_empty()
}

/// Returns whether server `id` can store and acknowledge the entries of `leader`.
pub fn is_available(world: &World, leader: &Host, id: ServerId) -> bool {
    QuorumAnalysis::new(world).can_contribute(leader.id(), id, Contribution::Store)
        && can_follow(world, leader, id)
}

/// Returns whether the term and the log of server `id` allow `leader` to count it.
pub(crate) fn can_follow(world: &World, leader: &Host, id: ServerId) -> bool {
    let Some(node) = world.host(id).map(Host::node) else {
        return false;
    };
    // A server in a later term rejects the leader's entries (§5.1).
    if node.term() > leader.node().term() {
        return false;
    }
    // The leader notices a loss of entries only at the follower's next reply.
    leader.node().follower(id).is_none_or(|progress| {
        progress.mode != Mode::Regressed && progress.match_index <= node.log().last().index
    })
}
