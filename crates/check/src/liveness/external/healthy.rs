//! Finds the servers that must make progress, and their leader.

use raftworks_core::{Index, ServerId};
use raftworks_sim::{Host, World};

use super::{ExternalLiveness, user};
use crate::liveness::guarantee::has_healthy_disk;

/// Returns the largest group of `healed` servers that have no fault, are fully connected
/// and receive from no other server. It is empty if there is no such group.
pub(super) fn healthy_group(world: &World, healed: &[ServerId]) -> Vec<ServerId> {
    let running = || world.hosts().iter().filter(|host| host.is_running());
    let senders_to = |to: ServerId| -> Vec<ServerId> {
        let can_send = |&from: &ServerId| world.link(from, to).is_none_or(|link| !link.cut);
        running().map(Host::id).filter(can_send).collect()
    };
    let has_no_fault = |host: &Host| has_healthy_disk(host) && !host.is_apply_paused();
    let is_healthy = |id| healed.contains(&id) && world.host(id).is_some_and(has_no_fault);

    // If every member hears from exactly the group, it is both fully connected and closed.
    let qualifies = |group: &Vec<ServerId>| {
        group
            .iter()
            .all(|&id| is_healthy(id) && senders_to(id) == *group)
    };
    running()
        .map(|host| senders_to(host.id()))
        .filter(qualifies)
        .max_by_key(Vec::len)
        .unwrap_or_default()
}

impl ExternalLiveness {
    /// Returns whether the healthy servers suffice for progress.
    pub(super) fn has_quorum(&self, world: &World) -> bool {
        self.healthy.len() == world.hosts().len() || self.is_agreed_quorum(world)
    }

    /// Returns whether the healthy servers all use one configuration, and are a quorum of it.
    fn is_agreed_quorum(&self, world: &World) -> bool {
        // A server that is still joining has no configuration to disagree with.
        let mut joined = self
            .hosts(world)
            .map(|host| host.node().configuration())
            .filter(|configuration| configuration.members().is_some());
        let Some(first) = joined.next() else {
            return false;
        };

        // With a declared `commit_quorum`, either kind of quorum can be the larger one.
        let is_healthy = |id| self.healthy.contains(&id);
        let is_quorum = first.missing(is_healthy).is_empty() && first.is_quorum(is_healthy);
        is_quorum && joined.all(|other| other == first)
    }

    /// Returns the only healthy leader of a term that a quorum of healthy servers shares.
    pub(super) fn leader<'a>(&self, world: &'a World) -> Option<&'a Host> {
        let leaders = self
            .healthy
            .iter()
            .filter_map(|&id| world.host(id))
            .filter(|host| host.is_leader());
        let leader = leaders.clone().max_by_key(|host| host.node().term())?;

        let claimants = leaders.filter(|host| host.node().term() == leader.node().term());
        let follows = |id| {
            self.hosts(world)
                .any(|host| host.id() == id && host.node().term() == leader.node().term())
        };
        let is_followed_by_quorum = leader.node().configuration().missing(follows).is_empty();
        if claimants.count() > 1 || !is_followed_by_quorum {
            return None;
        }
        Some(leader)
    }

    /// Returns the server that has applied the most, once the user's write has completed.
    pub(super) fn presumed_leader<'a>(&self, world: &'a World) -> Option<&'a Host> {
        if user(world).completed() < self.user_target? {
            return None;
        }
        self.healthy
            .iter()
            .filter_map(|&id| world.host(id))
            .max_by_key(|host| host.node().last_applied())
    }

    /// Returns the healthy members of the leader's configuration that have not applied `index`.
    pub(super) fn laggards<'a>(
        &'a self,
        world: &'a World,
        leader: &'a Host,
        index: Index,
    ) -> impl Iterator<Item = &'a Host> {
        self.hosts(world).filter(move |host| {
            leader.node().configuration().contains(host.id()) && host.node().last_applied() < index
        })
    }
}
