//! Checks when a leader may change the configuration, and when it must (§6).

use raftworks_core::{ChangeRefusal, Members, Quorums};
use raftworks_sim::AdminRefusal;
use raftworks_sim::host::NodeReply;

use crate::safety::Promise;
use crate::safety::monitor::input::{Input, locked_out};
use crate::safety::monitor::{Monitor, Step};
use crate::safety::quorum::{ServerSet, server_bit};

impl Monitor {
    /// Returns whether the leader must append the configuration that ends joint consensus (§6).
    pub(super) fn must_leave_joint(&self, step: &Step<'_>) -> bool {
        let (before, after) = (&step.before, &step.after);
        if !before.leaves_joint || after.transfer.is_some() {
            return false;
        }

        // Stepping down also ends a transfer, but too late to append anything.
        let expires =
            matches!(step.input, Input::Timer) && self.leadership.transfer_deadline <= self.now;
        if before.transfer.is_some() && !expires {
            return false;
        }

        before.configuration.max(self.leadership.first_index) <= after.commit
    }

    /// Checks that the leader accepts a membership change only if it is safe, and that the reason
    /// for a refusal is true.
    pub(super) fn check_change(&mut self, step: &Step<'_>, locked_out_before: ServerSet) {
        let before = &step.before;
        // Changes happen one at a time (dissertation §4.1). Until the leader has committed an entry
        // of its own term, it may be unaware of a change that an earlier leader started.
        let is_free = before.configuration.max(self.leadership.first_index) <= before.commit
            && before.transfer.is_none();
        let ready = self.leader_and_followers(|follower| {
            let timeout_us = self.config.election_timeout_max_us;
            follower.is_ready_to_vote(self.now, timeout_us) || !self.config.require_catch_up
        });

        let holds = match step.reply {
            NodeReply::Accepted => {
                let added = self.quorums.voters() & !step.quorums_before.voters();
                let added_are_ready = added & !ready == 0 || !self.config.require_catch_up;
                is_free
                    && added_are_ready
                    && !step.quorums_before.has_overlap_hazard(&self.quorums)
                    && locked_out_before == locked_out(step.node)
            }
            NodeReply::Refused(AdminRefusal::Change(refusal)) => match refusal {
                ChangeRefusal::NothingCommittedYet { .. }
                | ChangeRefusal::AnotherUnderWay { .. }
                | ChangeRefusal::TransferUnderWay => !is_free,
                ChangeRefusal::NotCaughtUp { server, .. } => ready & server_bit(*server) == 0,
                // The monitor does not verify the other reasons for a refusal here.
                _ => true,
            },
            _ => true,
        };
        self.check(Promise::Membership, holds);
    }

    /// Checks that a change of learners neither alters `quorums` nor is refused for their sake.
    pub(super) fn check_quorums_kept(&mut self, step: &Step<'_>, quorums: Quorums) {
        let members = step.node.configuration().members();
        let is_refused = matches!(
            step.reply,
            NodeReply::Refused(AdminRefusal::Change(ChangeRefusal::Disjoint(_)))
        );
        let holds = !is_refused && members.map(Members::quorums) == Some(quorums);
        self.check(Promise::Membership, holds);
    }
}
