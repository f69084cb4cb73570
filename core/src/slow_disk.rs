//! Keeps one server's slow disk from preventing elections or deposing a leader.
//!
//! Raft assumes that a disk write is much shorter than an election timeout (§5.6). Two rules cover
//! a server for which that is not true:
//!
//! 1. **An election timeout does not expire while the server's vote is being written.** Vote
//!    requests and replies are held until then. Otherwise a candidate could give up each election
//!    just as its requests go out. It would never win, but the votes that it collects would keep
//!    resetting the timers of the servers that could.
//! 2. **With CheckQuorum, a follower with a slow write also acknowledges what is already durable.**
//!    Otherwise its held replies would depose a leader that it can reach.
//!
//! For example, suppose that election timeouts are 150 to 300 ms and that one server's writes take
//! 400 ms. As a candidate, it waits 400 ms for its own vote to become durable, and only then starts
//! its timeout. If the voters' disks are that slow too, their votes arrive too late and no
//! candidate wins. Raise the election timeout in that case.
//!
//! A leader does not watch its own disk. If that disk hangs, the leader cannot apply entries, but
//! its heartbeats still prevent an election. The application must then stop the server or
//! [transfer leadership](Server::transfer_leadership).

use crate::entry::Command;
use crate::message::Body;
use crate::note::{Observer, TimerReason};
use crate::server::Server;
use crate::types::{Index, Round, ServerId};

/// Number of maximum election timeouts after which a disk counts as stuck rather than slow.
const MAX_STALL_TIMEOUTS: u64 = 8;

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

    /// Acknowledges the durable part of the log up to `verified`, if a slow write is holding back
    /// the full acknowledgment. Stops once the disk is stuck, so that CheckQuorum can depose a
    /// leader that cannot commit without this follower.
    pub(crate) fn send_interim_ack(&mut self, leader: ServerId, verified: Index, round: Round) {
        let config = &self.config;
        let stuck_us = config
            .election_timeout_max_us
            .saturating_mul(MAX_STALL_TIMEOUTS);
        let is_slow = self.durability.oldest_pending_time().is_some_and(|since| {
            let slow_from = since.after_us(config.election_timeout_min_us);
            let stuck_from = since.after_us(stuck_us);
            (slow_from..stuck_from).contains(&self.now)
        });

        if is_slow {
            let body = Body::AppendEntriesAccepted {
                match_index: verified.min(self.durability.stable()),
                round,
            };
            self.send(leader, body);
        }
    }
}
