//! Heartbeat rounds, which let a leader confirm that it still has the support of a quorum.
//!
//! Every request carries the leader's current [`Round`], and every reply echoes it. When a quorum
//! has acknowledged a round, no other leader can have been elected before that round started.
//! ReadIndex and leases rely on this, and CheckQuorum uses the arrival times of the same replies.

use crate::entry::Command;
use crate::note::Observer;
use crate::progress::Heartbeat;
use crate::role::RoleState;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::Round;

impl<C: Command, O: Observer> Server<C, O> {
    /// Returns the latest time since which a commit quorum, counting this leader, has been heard
    /// from.
    pub(crate) fn last_quorum_contact(&self) -> crate::Time {
        let RoleState::Leader(leader) = &self.role else {
            return crate::Time(0);
        };
        let (me, now) = (self.config.id, self.now);
        crate::Time(self.configuration().quorum_value(|id| {
            if id == me {
                return now.0;
            }
            let follower = leader.followers.iter().find(|f| f.id() == id);
            follower.map_or(0, |follower| follower.last_heard().0)
        }))
    }

    /// Starts a new round and schedules a heartbeat to every follower.
    pub(crate) fn begin_round(&mut self, heartbeat: Heartbeat) {
        let now = self.now;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        leader.round = leader.round.next();
        leader.round_in_use = false;
        // Bound the queue. Dropping an old start time can only shorten the lease.
        if leader.round_starts.len() >= 64 {
            leader.round_starts.pop_front();
        }
        leader.round_starts.push_back((leader.round, now));
        for follower in &mut leader.followers {
            follower.schedule_heartbeat(heartbeat);
        }
        self.replication_due = true;
    }

    /// Advances the latest round that a quorum has acknowledged, which extends the lease and
    /// confirms waiting reads.
    pub(crate) fn confirm_round(&mut self) {
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let (me, own) = (self.config.id, leader.round);
        let followers = &leader.followers;
        let configuration = &self.configurations.latest().1;
        let ablated = (!self.config.rule_enabled(Rule::ReadMajority))
            .then(|| configuration.with_smaller_commit_quorum());
        let configuration = ablated.as_ref().unwrap_or(configuration);
        // Fast path: usually too few followers have acknowledged a newer round to form a quorum.
        let later = followers
            .iter()
            .filter(|f| f.acked_round() > leader.confirmed.0);
        if later.count().saturating_add(1) < configuration.min_commit_quorum() {
            return;
        }
        let round = Round(configuration.quorum_value(|id| {
            if id == me {
                return own.0;
            }
            let follower = followers.iter().find(|f| f.id() == id);
            follower.map_or(0, |follower| follower.acked_round().0)
        }));
        if round <= leader.confirmed.0 {
            return;
        }
        let mut started = None;
        while let Some(&(first, at)) = leader.round_starts.front() {
            if first > round {
                break;
            }
            started = Some(at);
            leader.round_starts.pop_front();
        }
        leader.confirmed = (round, started.or(leader.confirmed.1));
        if !self.reads.is_empty() {
            self.confirm_reads(round);
        }
    }
}
