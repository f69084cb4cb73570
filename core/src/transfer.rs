//! Leadership transfer (dissertation 3.10).
//!
//! A leader sometimes has to go, for example before its machine is rebooted. If it just stopped,
//! the cluster would be unavailable until a follower timed out, and any follower might win. A
//! transfer lets the leader choose its successor and skips the wait:
//!
//! 1. The leader stops accepting proposals, so that its log stops growing.
//! 2. It replicates its log to the target as usual, so that no voter's log is more up to date.
//! 3. It sends TimeoutNow, and the target starts an election immediately.
//! 4. The target's higher term makes the old leader step down.
//!
//! For example, S1's log ends at index 9 and S2 has acknowledged index 7. S1 waits until S2
//! acknowledges index 9, and then sends TimeoutNow. S2 requests votes before any other server has
//! timed out, so it almost always wins.
//!
//! The target must still win an election, as if its timer had run fast, so a transfer is just as
//! safe. That election bypasses PreVote and leader stickiness, so the leader gives up its lease.
//! If the target has not taken over within an election timeout, the leader aborts the transfer.

use core::fmt;

use crate::entry::Command;
use crate::message::Body;
use crate::note::{ElectionReason, Note, Observer, TransferEnd};
use crate::role::RoleState;
use crate::server::Server;
use crate::types::{ServerId, Time};

/// A leadership transfer in progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    pub(crate) target: ServerId,
    /// Time at which the transfer is aborted.
    pub(crate) deadline: Time,
    /// Whether TimeoutNow has been sent to the target.
    pub(crate) timeout_now_sent: bool,
}

impl<C: Command, O: Observer> Server<C, O> {
    /// Starts transferring leadership to `target`.
    ///
    /// The leader refuses proposals during the transfer. If the target has not taken over within
    /// the maximum election timeout, the transfer is aborted and the leader accepts proposals
    /// again.
    ///
    /// # Errors
    ///
    /// - [`TransferRefusal::NotLeader`] if this server is not the leader.
    /// - [`TransferRefusal::LeadsAlready`] if `target` is this server.
    /// - [`TransferRefusal::CannotLead`] if `target` is not a voter.
    pub fn transfer_leadership(
        &mut self,
        now: Time,
        target: ServerId,
    ) -> Result<(), TransferRefusal> {
        self.set_now(now);
        let leader = self.leader();
        let deadline = self.now.after_us(self.config.election_timeout_max_us);
        let is_voter = self.configuration().is_voter(target);

        let RoleState::Leader(state) = &mut self.role else {
            return Err(TransferRefusal::NotLeader { leader });
        };
        if target == self.config.id {
            return Err(TransferRefusal::LeadsAlready);
        }
        if !is_voter {
            return Err(TransferRefusal::CannotLead);
        }

        let old_target = state.transfer.map(|transfer| transfer.target);
        if old_target == Some(target) {
            // This transfer is already in progress. Keep its original deadline.
            return Ok(());
        }
        state.transfer = Some(Transfer {
            target,
            deadline,
            timeout_now_sent: false,
        });

        if let Some(old_target) = old_target {
            self.note(Note::TransferEnded {
                target: old_target,
                end: TransferEnd::Replaced,
            });
        }
        self.note(Note::TransferStarted { target });
        self.advance_transfer();
        Ok(())
    }

    /// Sends TimeoutNow to the transfer target once its log is up to date.
    pub(crate) fn advance_transfer(&mut self) {
        let last = self.log.last().index;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let Some(transfer) = &mut leader.transfer else {
            return;
        };

        // Voters would refuse a target whose log is behind theirs (§5.4.1).
        let target = transfer.target;
        let is_up_to_date = leader
            .followers
            .iter()
            .find(|follower| follower.id() == target)
            .is_some_and(|follower| follower.match_index() >= last);
        if !is_up_to_date || transfer.timeout_now_sent {
            self.replication_due = true;
            return;
        }

        transfer.timeout_now_sent = true;
        // The target's vote requests bypass leader stickiness, so the lease is no longer safe.
        leader.lease_lost = true;
        self.note(Note::TransferAsked { target });
        self.send(target, Body::TimeoutNow);
    }

    /// Aborts the transfer if its deadline has passed, so that the leader accepts proposals again.
    pub(crate) fn expire_transfer(&mut self) {
        let now = self.now;
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        if let Some(transfer) = leader.transfer.take_if(|transfer| transfer.deadline <= now) {
            self.note(Note::TransferEnded {
                target: transfer.target,
                end: TransferEnd::TimedOut,
            });
            // Resume any membership change that the transfer has held up.
            self.check_configuration_committed();
        }
    }

    /// Starts an election at the request of our leader. PreVote is skipped, because the other
    /// servers would refuse it while they still hear from that leader.
    #[inline(never)]
    pub(crate) fn on_timeout_now(&mut self, from: ServerId) {
        if self.leader() == Some(from) && self.may_campaign && !self.is_leader() {
            self.start_election(ElectionReason::Transfer { from });
        }
    }
}

impl<C, O> Server<C, O> {
    /// Returns the target of the leadership transfer in progress, if any.
    pub fn transfer_target(&self) -> Option<ServerId> {
        match &self.role {
            RoleState::Leader(leader) => leader.transfer.map(|transfer| transfer.target),
            _ => None,
        }
    }
}

/// The reason that a leadership transfer was refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum TransferRefusal {
    /// This server is not the leader.
    NotLeader {
        /// The current leader, if known. Retry there.
        leader: Option<ServerId>,
    },
    /// The target is already the leader.
    LeadsAlready,
    /// The target is not a voter.
    CannotLead,
}

impl fmt::Display for TransferRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TransferRefusal::NotLeader { leader: None } => {
                f.write_str("this server is not the leader, and the leader is unknown")
            }
            TransferRefusal::NotLeader {
                leader: Some(leader),
            } => write!(f, "this server is not the leader; the leader is S{leader}"),
            TransferRefusal::LeadsAlready => f.write_str("this server is already the leader"),
            TransferRefusal::CannotLead => f.write_str("the target is not a voter"),
        }
    }
}

impl core::error::Error for TransferRefusal {}
