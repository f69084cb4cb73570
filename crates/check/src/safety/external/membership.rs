//! Checks an external node's membership changes, if they take effect on append.

use raftworks_core::{Index, ServerId, Term};
use raftworks_sim::external::MembershipModel;
use raftworks_sim::host::ExternalNode;

use super::AppendedChange;
use crate::safety::Checker;
use crate::safety::quorum::QuorumConfig;
use crate::safety::violation::ConfigurationRule;

impl Checker {
    /// Records a change that `leader` has just appended, to check it at the end of the step.
    pub(in crate::safety) fn on_external_configuration(
        &mut self,
        leader: ServerId,
        term: Term,
        next: QuorumConfig,
    ) {
        let before = self
            .record(leader)
            .configurations
            .voter_change_at(next.index.previous())
            .declared_by(self.external.as_ref());
        // A change to the learners is always safe, and the first voters have no predecessors.
        if !self.appends_configurations() || next.has_same_voters(&before) || before.voters() == 0 {
            return;
        }

        let change = AppendedChange { term, before, next };
        self.record_mut(leader).external.appended.push(change);
    }

    /// Checks the configurations that a node has appended in this step, now that its commit index
    /// is known, and that it uses the latest one.
    pub(super) fn check_external_configuration(&mut self, node: &ExternalNode) {
        if !self.appends_configurations() {
            return;
        }

        let server = node.config.id;
        let appended = std::mem::take(&mut self.record_mut(server).external.appended);
        for AppendedChange { term, before, next } in appended {
            let broken = self.broken_external_change_rule(server, term, &before, &next);
            self.check_change(server, &next, broken);
        }

        let record = self.record(server);
        // A node that installs a snapshot in the background adopts its members with its state.
        if let Some(in_use) = record.external.reported_quorums
            && node.reported_applied() >= node.log.base().index
            && record.configurations.latest().index > Index::ZERO
        {
            self.check_uses_latest_configuration(server, |latest| in_use.has_same_voters(latest));
        }
    }

    /// Exempts joint consensus from the rules that it does not need, and applies the others.
    fn broken_external_change_rule(
        &self,
        leader: ServerId,
        term: Term,
        before: &QuorumConfig,
        next: &QuorumConfig,
    ) -> Option<ConfigurationRule> {
        // A joint configuration needs a quorum of its predecessor, so it need not wait for that.
        if next.is_joint() && next.may_follow(before) {
            return None;
        }

        // Joint consensus is safe without an entry from the leader's term, if the quorums overlap.
        if (before.is_joint() || next.is_joint()) && self.is_committed_up_to(leader, before.index) {
            if next.has_overlap_hazard(before) {
                return Some(ConfigurationRule::OneVoter);
            }
            return None;
        }

        self.broken_change_rule(leader, term, before, next)
    }

    pub(super) fn appends_configurations(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.membership == MembershipModel::OnAppend)
    }
}
