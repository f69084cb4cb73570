//! Leadership transfer (dissertation 3.10).
//!
//! The leader stops accepting proposals, brings the target's log up to date, and sends it
//! TimeoutNow so that it starts an election immediately.

use core::fmt;

use crate::entry::Command;
use crate::message::Body;
use crate::note::{ElectionReason, Note, Observer, TransferEnd};
use crate::progress::Progress;
use crate::role::RoleState;
use crate::server::Server;
use crate::types::{ServerId, Time};

/// A leadership transfer in progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    pub(crate) target: ServerId,
    pub(crate) deadline: Time,
    /// Whether TimeoutNow has been sent to the target.
    pub(crate) timeout_now_sent: bool,
}

impl<C: Command, O: Observer> Server<C, O> {
    /// Starts transferring leadership to `target`.
    ///
    /// The leader refuses proposals during the transfer. If the target has not taken over within
    /// the maximum election timeout, the transfer is aborted and the leader resumes normal
    /// operation.
    ///
    /// # Errors
    ///
    /// Returns a [`TransferRefusal`] if this server is not the leader, or if `target` is this
    /// server or is not eligible to lead.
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
        let before = state.transfer.map(|transfer| transfer.target);
        if before == Some(target) {
            // This transfer is already in progress. Keep its original deadline.
            return Ok(());
        }
        state.transfer = Some(Transfer {
            target,
            deadline,
            timeout_now_sent: false,
        });
        if let Some(before) = before {
            self.note(Note::TransferEnded {
                target: before,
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
        let target = transfer.target;
        let followers = &leader.followers;
        let matched = followers.iter().find(|f| f.id() == target);
        let complete = matched.is_some_and(|f| f.match_index() >= last);
        if !complete || transfer.timeout_now_sent {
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
            self.check_configuration_committed();
        }
    }

    #[inline(never)]
    pub(crate) fn on_timeout_now(&mut self, from: ServerId) {
        if self.leader() == Some(from) && self.may_campaign && !self.is_leader() {
            self.start_election(ElectionReason::Transfer { from });
        }
    }

    pub(crate) fn progress_of(&self, id: ServerId) -> Option<&Progress> {
        self.followers().iter().find(|follower| follower.id() == id)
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
