//! Checks a cluster that has not recovered by the deadline: whether it has an excuse, and otherwise
//! which requirement it has missed.

use raftworks_core::{ServerId, Time};
use raftworks_sim::{Host, World};

use super::time_limit::election_rounds;
use super::{ExternalLiveness, Written, reports_status};
use crate::liveness::{Excuse, LivenessFailure, LivenessRequirement, Operation};

impl ExternalLiveness {
    /// Decides whether a cluster that has not recovered in time has failed.
    pub(super) fn on_deadline(&mut self, world: &World) {
        if self.is_recent(self.disrupted_at) {
            return self.excuse(Excuse::RemovedServer);
        }
        // A membership change may have ended the guarantee since the check began.
        if !self.has_quorum(world) {
            return self.excuse(Excuse::NoQuorum);
        }

        // The user's write may be queued behind a read, which need not complete unless it is owed.
        let shows_no_leader =
            !reports_status(world) && self.written.is_none() && self.owed_read(world).is_none();
        if shows_no_leader && !self.has_pending_write(world) {
            return self.decide_unobservable();
        }

        let has_fixed_timeout = |host: &Host| election_rounds(host.node().config()).is_none();
        if self.hosts(world).any(has_fixed_timeout) {
            // The time that the elections took does not count against their winner.
            if self.leader(world).is_some() && self.led_us < self.limit_us {
                return;
            }
            let may_be_campaigning = shows_no_leader || self.is_recent(self.new_term_at);
            let was_mostly_leaderless = self.led_us < self.limit_us / 2;
            if may_be_campaigning && was_mostly_leaderless {
                return self.excuse(Excuse::SlowElection);
            }
        }

        let (requirement, failure) = self.missed_requirement(world);
        self.fail(requirement, failure);
    }

    /// Returns the earliest stage of recovery that has failed, because the later ones depend on it.
    fn missed_requirement(&self, world: &World) -> (LivenessRequirement, LivenessFailure) {
        let owed_read = self.owed_read(world);
        if reports_status(world) && !self.is_recent(self.led_at) && owed_read.is_none() {
            let role = |host: &Host| (host.id(), host.node().role(), host.node().term());
            let failure = LivenessFailure::Leader {
                within_us: world.now().0 - self.led_at.unwrap_or(self.since).0,
                returns: None,
                roles: self.hosts(world).map(role).collect(),
                removed_voter: self.removed_voter(world),
            };
            return (LivenessRequirement::Leader, failure);
        }

        if let Some(read) = owed_read
            && !self.has_pending_write(world)
        {
            let server = self.leader(world).map_or(read.target, Host::id);
            let failure = LivenessFailure::Operation(Operation::Read(server));
            return (LivenessRequirement::Responses, failure);
        }

        let Some(Written { index: last, .. }) = self.written else {
            let failure = LivenessFailure::Responses {
                since: self.since,
                within_us: self.limit_us,
            };
            return (LivenessRequirement::Responses, failure);
        };

        if let Some(leader) = self.leader(world)
            && self.laggards(world, leader, last).next().is_none()
            && let Some(operation) = self.unanswered(leader)
        {
            return (
                LivenessRequirement::Responses,
                LivenessFailure::Operation(operation),
            );
        }

        let applied = self
            .hosts(world)
            .map(|host| (host.id(), host.node().last_applied()))
            .collect();
        let failure = LivenessFailure::Convergence { last, applied };
        (LivenessRequirement::Convergence, failure)
    }

    /// Returns a server that has left its configuration, and one that is behind and still counts
    /// it as a voter. If the first does not campaign, neither may be able to win (dissertation
    /// §4.2.2).
    fn removed_voter(&self, world: &World) -> Option<(ServerId, ServerId)> {
        let reports_log = world.capabilities()?.reports_log;
        let commit = |host: &Host| host.node().commit_index();
        let is_older = |host: &Host, other: &Host| {
            if reports_log {
                return host.node().log().last() < other.node().log().last();
            }
            let last = |host: &Host| host.node().external().map(|node| node.status.last_index);
            (commit(host), last(host)) < (commit(other), last(other))
        };

        let pairs = self
            .hosts(world)
            .filter(|host| !host.node().configuration().is_voter(host.id()))
            .filter_map(|removed| {
                let behind = self.hosts(world).filter(|other| {
                    other.node().configuration().is_voter(removed.id()) && is_older(other, removed)
                });
                Some((removed, behind.max_by_key(|host| commit(host))?))
            });

        // Servers that were removed long ago also qualify, so prefer the best informed.
        let (removed, behind) = pairs.max_by_key(|(removed, _)| commit(removed))?;
        Some((removed.id(), behind.id()))
    }

    /// Returns whether `time` is in the second half of the time limit.
    fn is_recent(&self, time: Option<Time>) -> bool {
        time > Some(self.since.after_us(self.limit_us / 2))
    }
}
