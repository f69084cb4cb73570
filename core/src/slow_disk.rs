//! Keeps a slow or stalled disk from leaving the cluster without a useful leader.
//!
//! Raft assumes that a disk write is much shorter than an election timeout (§5.6). Four rules cover
//! a server for which that is not true:
//!
//! 1. **An election timeout does not expire while the server's vote is being written.** Vote requests
//!    and replies are held until then. Otherwise a candidate could give up each election just as its
//!    requests go out. It would never win, but the votes that it collects would keep resetting the
//!    timers of the servers that could.
//! 2. **With [`check_disk`](crate::Config::check_disk), a stalled leader steps down promptly only if
//!    the others can do better.** If their disks are just as slow, or if they need its vote, they may
//!    be unable to elect a successor, and a slow leader is better than none.
//! 3. **A leader that makes way for faster servers delays its next election,** or it could win again
//!    before they time out. It does not abstain, because it may be the only server that can win.
//! 4. **With CheckQuorum, a follower with a slow write also acknowledges what is already durable.**
//!    Otherwise its held replies would depose a leader that it can reach.
//!
//! For example, suppose that election timeouts are 150 to 300 ms and that the leader's writes start
//! to take 400 ms. Its followers acknowledge an entry within 20 ms, so it steps down after 300 ms and
//! waits at least 1.2 s before it campaigns. If every disk takes 400 ms, it remains the leader.

use crate::entry::Command;
use crate::message::Body;
use crate::note::{Observer, StepDownReason, TimerReason};
use crate::progress::Progress;
use crate::server::Server;
use crate::types::{Index, Round, ServerId};

/// Number of maximum election timeouts after which a disk counts as stuck rather than slow. A leader
/// then steps down even if it knows of no faster servers, which may exist beyond its reach.
const MAX_STALL_TIMEOUTS: u64 = 8;

/// Factors by which a leader that made way for faster servers multiplies its next election timeout:
/// the first time, and at most. The factor doubles until another server has become leader.
const MIN_DELAY_FACTOR: u64 = 8;
const MAX_DELAY_FACTOR: u64 = 64;

impl<C: Command, O: Observer> Server<C, O> {
    /// Records that the vote in the current term is durable, if it is. Restarts the election timer
    /// if the write used up half of the timeout, because the election is only now starting.
    pub(crate) fn check_vote_written(&mut self) {
        let Some(cast_at) = self.unwritten_vote else {
            return;
        };
        if self.durability.hard_state_barrier() > self.durability.durable() {
            return;
        }
        self.unwritten_vote = None;
        let was_slow = cast_at.after_us(self.election_timeout_us / 2) < self.now;
        if was_slow && !self.is_leader() {
            self.reset_election_timer(TimerReason::SlowVote);
        }
    }

    /// Acknowledges the durable part of the log up to `verified`, if a slow write is holding back the
    /// full acknowledgement. A stuck follower stays silent, because its leader may need replacing.
    pub(crate) fn send_interim_ack(&mut self, leader: ServerId, verified: Index, round: Round) {
        let config = &self.config;
        let stuck_us = config
            .election_timeout_max_us
            .saturating_mul(MAX_STALL_TIMEOUTS);
        let is_slow = self.durability.oldest_pending_time().is_some_and(|since| {
            let slow = since.after_us(config.election_timeout_min_us)..since.after_us(stuck_us);
            slow.contains(&self.now)
        });
        if is_slow {
            let body = Body::AppendEntriesAccepted {
                match_index: verified.min(self.durability.stable()),
                round,
                lacks_commands: self.lacks_commands,
            };
            self.send(leader, body);
        }
    }

    /// Returns whether a follower that has just acknowledged `index` did so before this leader's own
    /// write completed, and quickly enough to take part in an election.
    pub(crate) fn outpaces_own_disk(&self, index: Index) -> bool {
        let timeout_us = self.config.election_timeout_min_us;
        // An entry without a write is waiting for room in the queue of pending writes.
        let issued_at = self.durability.issue_time_of(index);
        index > self.durability.stable()
            && issued_at.is_none_or(|issued_at| self.now < issued_at.after_us(timeout_us))
    }

    /// Returns whether this leader must step down because of its disk.
    pub(crate) fn disk_has_stalled(&self) -> bool {
        let oldest_write = self.durability.oldest_pending_time();
        let Some(since) = oldest_write.filter(|_| self.config.check_disk) else {
            return false;
        };
        let timeout_us = self.config.election_timeout_max_us;
        let has_waited = |timeouts| since.after_us(timeout_us.saturating_mul(timeouts)) <= self.now;
        has_waited(MAX_STALL_TIMEOUTS) || (has_waited(1) && self.has_faster_quorum())
    }

    /// Steps down, and delays the next election if faster servers can take over.
    pub(crate) fn step_down_for_disk(&mut self) {
        let is_replaceable = self.has_faster_quorum();
        self.become_follower(None, StepDownReason::DiskStalled);
        // Do not refuse the successor because of its priority.
        self.has_campaigned = true;
        if is_replaceable {
            let doubled = self.disk_delay_factor.saturating_mul(2);
            self.disk_delay_factor = doubled.clamp(MIN_DELAY_FACTOR, MAX_DELAY_FACTOR);
            self.start_election_timer(self.disk_delay_factor, TimerReason::DiskStalled);
        }
    }

    /// Returns whether responsive followers with faster disks could elect a leader and commit
    /// without this server.
    fn has_faster_quorum(&self) -> bool {
        let configuration = self.configuration();
        let timeout_us = self.config.election_timeout_max_us;
        let is_faster = |follower: &Progress| {
            follower.outpaces_leader() && follower.match_index() > self.durability.stable()
        };
        // A witness receives only entries that are durable here, so it cannot be ahead.
        let counts = |id: ServerId| {
            self.progress_of(id).is_some_and(|follower| {
                let is_responsive = self.now < follower.last_heard().after_us(timeout_us);
                is_responsive && (is_faster(follower) || configuration.is_witness(id))
            })
        };
        let can_lead = |&id: &ServerId| !configuration.is_witness(id) && counts(id);
        configuration.voters().iter().any(can_lead)
            && configuration.is_quorum(counts)
            && configuration.quorum_value(|id| counts(id).into()) > 0
    }
}
