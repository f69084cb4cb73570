//! Heartbeat rounds, which let a leader confirm that it still has the support of a quorum.
//!
//! A leader is not told when it is replaced. If it is isolated, the others can elect a new leader
//! while it still believes that it leads. That is harmless for writes, which it cannot commit, but
//! it could serve stale reads (§8).
//!
//! Replies prove leadership only if the leader knows how old they are, because the network can
//! delay them. AppendEntries and InstallSnapshot therefore carry the leader's current [`Round`],
//! and their replies echo it. A server that acknowledges a round was still in the leader's term
//! after that round started. Any election needs a member of every commit quorum, so once such a
//! quorum has acknowledged a round, no later leader can have been elected before the round started.
//!
//! For example, S1 leads three servers and starts round 8 at 100 ms. A delayed reply to round 7
//! says nothing about that time. At 110 ms, S2 acknowledges round 8, and forms a quorum with S1. S1
//! now knows that it was still the leader at 100 ms, though not that it is at 110 ms.
//!
//! ReadIndex (dissertation 6.4) and leases (dissertation 6.4.1) rely on this. CheckQuorum
//! (dissertation 6.2) uses the arrival times of the same replies.

use crate::entry::Command;
use crate::note::Observer;
use crate::progress::Heartbeat;
use crate::role::RoleState;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Round, Time};

/// Bounds `Leader::round_starts`, which would grow for as long as no quorum replies.
const MAX_ROUND_STARTS: usize = 64;

impl<C: Command, O: Observer> Server<C, O> {
    /// Returns the latest time since which a commit quorum, counting this leader if it votes, has
    /// been heard from, or zero if this server is not the leader.
    pub(crate) fn last_quorum_contact(&self) -> Time {
        let RoleState::Leader(leader) = &self.role else {
            return Time(0);
        };
        Time(self.configuration().quorum_value(|id| {
            if id == self.config.id {
                return self.now.0;
            }
            leader
                .follower(id)
                .map_or(0, |follower| follower.last_heard().0)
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

        // Dropping an old start time can only shorten the lease.
        if leader.round_starts.len() >= MAX_ROUND_STARTS {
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
        let me = self.config.id;
        let confirmed = leader.confirmed_round;
        let (_, configuration) = self.configurations.latest();
        // If the rule is disabled, one server fewer counts as a quorum.
        let ablated = (!self.config.rule_enabled(Rule::ReadMajority))
            .then(|| configuration.with_smaller_commit_quorum());
        let configuration = ablated.as_ref().unwrap_or(configuration);

        // Fast path: usually too few followers have acknowledged a newer round to form a quorum,
        // even with the leader.
        let followers_ahead = leader
            .followers
            .iter()
            .filter(|follower| follower.acked_round() > confirmed)
            .count();
        if followers_ahead.saturating_add(1) < configuration.min_commit_quorum() {
            return;
        }

        let round = Round(configuration.quorum_value(|id| {
            if id == me {
                return leader.round.0;
            }
            leader
                .follower(id)
                .map_or(0, |follower| follower.acked_round().0)
        }));
        if round <= confirmed {
            return;
        }

        // The lease runs from the start of the round (dissertation 6.4.1), not from the replies: a
        // follower's promise not to vote began when it got the request, which can be that early.
        let mut started = None;
        while let Some(&(oldest, start)) = leader.round_starts.front() {
            if oldest > round {
                break;
            }
            started = Some(start);
            leader.round_starts.pop_front();
        }
        leader.lease_start = started.or(leader.lease_start);
        leader.confirmed_round = round;

        if !self.reads.is_empty() {
            self.confirm_reads(round);
        }
    }
}
