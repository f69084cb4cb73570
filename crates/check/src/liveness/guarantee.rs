//! Decides whether a cluster's options guarantee progress under the faults that currently exist.
//!
//! After `settle all`, every link is either fast or cut, and every server is either fast, stopped
//! or has a faulty disk. Progress is guaranteed in two cases:
//!
//! - **Clean partition.** A group of running servers is fully connected, no other server can send
//!   to it, and its members with healthy disks form a quorum. Any other member must be a follower
//!   with a stuck disk, which can never become leader because it cannot persist its vote.
//! - **Partial connectivity.** Some quorum is fully connected, and every running server has a
//!   healthy disk, PreVote and CheckQuorum. The other links are arbitrary (dissertation §6.2 and
//!   §9.6).
//!
//! For example, if only the link between servers 1 and 3 of three is cut, servers 1 and 2 are a
//! fully connected quorum. Server 3 can still send to server 2, so the second case applies.

use raftworks_core::{Members, Role, ServerId};
use raftworks_sim::{DiskState, HealedQuorum, Host, ResourceLimit, World};

/// Number of servers whose subsets are searched for a fully connected quorum. Further servers are
/// always included.
const MAX_SEARCHED_SERVERS: usize = 10;

/// The servers that must make progress, and the faults that they must tolerate.
#[derive(Clone, Debug)]
pub(super) struct Guarantee {
    /// The servers without a fault of their own. Some links between them may be cut.
    pub(super) healthy: HealedQuorum,
    /// The followers that are connected to the healthy servers but have a stuck disk.
    pub(super) stuck_disks: Vec<ServerId>,
    /// Whether no fault can legitimately depose an established leader.
    pub(super) keeps_leader: bool,
}

impl Guarantee {
    /// Returns the guarantee in the recovery phase that `healed` started, or `None` if there is
    /// none.
    pub(super) fn of(world: &World, healed: &HealedQuorum) -> Option<Guarantee> {
        let running: Vec<ServerId> = world
            .hosts()
            .iter()
            .filter(|host| host.is_running())
            .map(Host::id)
            .collect();
        let (servers, stuck_disks) = if healed.whole_cluster {
            let active = world.active_configurations();
            match clean_partition(world, &running, &active) {
                Some(group) => group,
                None if tolerates_partial_connectivity(world, &running, &active) => {
                    (running.clone(), Vec::new())
                }
                None => return None,
            }
        } else {
            (healed.servers.clone(), Vec::new())
        };

        // A server that was not healed may send a higher term arbitrarily late, and a rate limit
        // may drop heartbeats.
        let rate_limit = world
            .settings()
            .limit_override(ResourceLimit::MessagesPerSecond);
        let is_shielded = healed.whole_cluster || is_closed(world, &servers, &running);
        Some(Guarantee {
            keeps_leader: is_shielded && rate_limit.is_none(),
            healthy: HealedQuorum {
                since: world.now(),
                servers,
                ..*healed
            },
            stuck_disks,
        })
    }

    /// Returns the healthy members of `leader`'s configuration that are connected to it, including
    /// the leader itself.
    pub(super) fn followers<'a>(
        &'a self,
        world: &'a World,
        leader: &'a Host,
    ) -> impl Iterator<Item = &'a Host> + Clone {
        self.healthy
            .servers
            .iter()
            .copied()
            .filter(|&id| is_connected_member(world, leader, id))
            .filter_map(|id| world.host(id))
    }

    /// Returns whether `leader` is healthy, and all of its [followers](Guarantee::followers), which
    /// must form a quorum, follow it.
    pub(super) fn acknowledges(&self, world: &World, leader: &Host) -> bool {
        if !leader.is_leader() || !self.healthy.servers.contains(&leader.id()) {
            return false;
        }

        let is_follower =
            |id| self.healthy.servers.contains(&id) && is_connected_member(world, leader, id);
        let mut followers = self.followers(world, leader);
        followers.all(|host| is_following(host, leader)) && can_commit_with(leader, is_follower)
    }
}

/// Returns whether the servers that satisfy `counts` are a commit quorum for `leader`.
pub(super) fn can_commit_with(leader: &Host, counts: impl Fn(ServerId) -> bool) -> bool {
    let configuration = leader.node().configuration();
    configuration.members().is_some() && configuration.missing(counts).is_empty()
}

fn is_connected_member(world: &World, leader: &Host, id: ServerId) -> bool {
    leader.node().configuration().contains(id) && are_connected(world, leader.id(), id)
}

pub(super) fn is_following(host: &Host, leader: &Host) -> bool {
    host.node().term() == leader.node().term() && host.node().leader() == Some(leader.id())
}

pub(super) fn can_send(world: &World, from: ServerId, to: ServerId) -> bool {
    world
        .link(from, to)
        .is_none_or(|link| !link.is_cut(world.now()))
}

fn are_connected(world: &World, a: ServerId, b: ServerId) -> bool {
    can_send(world, a, b) && can_send(world, b, a)
}

pub(super) fn is_fully_connected(world: &World, group: &[ServerId]) -> bool {
    let reaches_all = |&from: &ServerId| group.iter().all(|&to| can_send(world, from, to));
    group.iter().all(reaches_all)
}

/// Returns whether no running server outside `group` can send to it.
fn is_closed(world: &World, group: &[ServerId], running: &[ServerId]) -> bool {
    running
        .iter()
        .filter(|id| !group.contains(id))
        .all(|&from| group.iter().all(|&to| !can_send(world, from, to)))
}

/// Finds a group that is cleanly partitioned from the rest and can make progress. Returns its
/// members with healthy disks and those with stuck ones.
fn clean_partition(
    world: &World,
    running: &[ServerId],
    active: &[Members],
) -> Option<(Vec<ServerId>, Vec<ServerId>)> {
    for &member in running {
        // The only closed and fully connected group around a server is the set of its senders.
        let mut group = running.to_vec();
        group.retain(|&id| can_send(world, id, member));
        if !is_fully_connected(world, &group) || !is_closed(world, &group, running) {
            continue;
        }

        let (healthy, faulty): (Vec<ServerId>, Vec<ServerId>) = group
            .iter()
            .partition(|&&id| world.host(id).is_some_and(has_healthy_disk));
        let only_stuck_followers = faulty
            .iter()
            .filter_map(|&id| world.host(id))
            .all(is_stuck_follower);
        if only_stuck_followers && world.can_make_progress(&healthy, active) {
            return Some((healthy, faulty));
        }
    }
    None
}

pub(super) fn has_healthy_disk(host: &Host) -> bool {
    host.disk().state() == DiskState::Healthy && host.disk().latency().is_none()
}

/// Returns whether `host` has a faulty disk that also keeps it from becoming leader. With any other
/// faulty disk, a server can lead without completing a client's write.
fn is_stuck_follower(host: &Host) -> bool {
    host.disk().state() == DiskState::Stuck && host.node().role() == Role::Follower
}

fn tolerates_partial_connectivity(world: &World, running: &[ServerId], active: &[Members]) -> bool {
    // PreVote keeps a poorly connected server from deposing the leader, and CheckQuorum makes a
    // poorly connected leader give way.
    let is_protected = running.iter().filter_map(|&id| world.host(id)).all(|host| {
        let config = host.node().config();
        config.pre_vote && config.check_quorum && has_healthy_disk(host)
    });
    if !is_protected {
        return false;
    }

    // If the commit quorum is the larger one, a server could keep winning elections without ever
    // reaching it.
    let winners_commit = active.iter().all(|members| {
        let quorums = members.quorums();
        quorums.commit <= quorums.election
    });
    winners_commit && has_connected_quorum(world, running, active)
}

/// Searches the subsets of `running` for one that is fully connected and can make progress.
fn has_connected_quorum(world: &World, running: &[ServerId], active: &[Members]) -> bool {
    let searched = running.len().min(MAX_SEARCHED_SERVERS);
    // Bit `i` of `excluded` leaves out `running[i]`.
    for excluded in 0..1_u32 << searched {
        let mut group = Vec::new();
        for (i, &id) in running.iter().enumerate() {
            if i >= searched || excluded & (1 << i) == 0 {
                group.push(id);
            }
        }
        if is_fully_connected(world, &group) && world.can_make_progress(&group, active) {
            return true;
        }
    }
    false
}
