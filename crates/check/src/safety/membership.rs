//! Checks each membership change that a leader appends to its log. It must follow Raft's rules,
//! such as one change at a time (property I18). The checker warns if an old and a new quorum could
//! be disjoint (I19), and records any earlier entries that the change commits.

use raftworks_core::{Configuration, Index, ServerId, Term};

use super::property::Property;
use super::quorum::QuorumConfig;
use super::violation::{ConfigurationRule, ViolationDetail};
use super::{Checker, server_slot};

impl Checker {
    /// Checks a configuration entry that `leader` has just appended to its log.
    pub(super) fn on_configuration_appended(
        &mut self,
        leader: ServerId,
        term: Term,
        index: Index,
        configuration: &Configuration,
    ) {
        let next = QuorumConfig::new(index, configuration).declared_by(self.external.as_ref());
        if self.external.is_some() {
            return self.on_external_configuration(leader, term, next);
        }

        let before = *self.record(leader).configurations.at(index.previous());
        let broken = self.broken_change_rule(leader, term, &before, &next);
        self.check_change(leader, &next, broken);
        self.recheck_commitment(leader, term, index);
    }

    /// Returns the first rule that `leader` breaks by changing from `before` to `next`.
    pub(super) fn broken_change_rule(
        &self,
        leader: ServerId,
        term: Term,
        before: &QuorumConfig,
        next: &QuorumConfig,
    ) -> Option<ConfigurationRule> {
        // A change must wait until the previous one is committed (dissertation §4.1, §4.3).
        if !self.is_committed_up_to(leader, before.index) {
            if before.is_joint() {
                return Some(ConfigurationRule::JointCommitted);
            }
            return Some(ConfigurationRule::OneAtATime);
        }

        // Until the leader commits an entry of its term, an earlier leader's change may still win.
        if let Some(election) = self.elections.find(term) {
            // An external cluster can start with entries of its first leader's term. They count as
            // that leader's own.
            let last = election.log.last();
            let inherits_own = self.external.is_some() && last.term == term;
            let own_entry = if inherits_own {
                last.index
            } else {
                last.index.next()
            };
            if !self.is_committed_up_to(leader, own_entry) {
                return Some(ConfigurationRule::OwnTermFirst);
            }
        }

        if !next.may_follow(before) {
            return Some(ConfigurationRule::OneVoter);
        }
        None
    }

    /// Reports the rule that the change to `next` has `broken`, if any, and checks its quorums.
    pub(super) fn check_change(
        &mut self,
        leader: ServerId,
        next: &QuorumConfig,
        broken: Option<ConfigurationRule>,
    ) {
        let violation = broken.map(|rule| ViolationDetail::ConfigurationBreaksRule {
            server: leader,
            index: next.index,
            rule,
        });
        self.results.record(Property::ConfigurationRules, violation);
        self.check_overlap(leader, next);
    }

    /// Warns if the quorums of `next` need not overlap with those of another configuration in use.
    ///
    /// A server's latest configuration is in use unless it is committed and a later committed one
    /// has superseded it.
    fn check_overlap(&mut self, leader: ServerId, next: &QuorumConfig) {
        let latest_committed = *self.committed.latest_configuration();
        for other in (1..=self.servers.len() as u64).map(ServerId) {
            let record = &self.servers[server_slot(other)];
            let theirs = if other == leader {
                // For the leader, compare with its previous configuration.
                *record.configurations.at(next.index.previous())
            } else {
                *record.configurations.latest()
            };
            let superseded = theirs.index < latest_committed.index
                && self.is_committed_up_to(other, theirs.index);
            if superseded || theirs.is_identical(next) {
                continue;
            }

            let hazard = theirs
                .declared_by(self.external.as_ref())
                .has_overlap_hazard(next);
            self.results.check(Property::OverlapHazard, !hazard, || {
                ViolationDetail::DisjointQuorums {
                    server: leader,
                    index: next.index,
                    other,
                    other_index: theirs.index,
                }
            });
        }
    }

    /// Re-evaluates uncommitted entries before `index`, since the new configuration may commit
    /// them.
    fn recheck_commitment(&mut self, leader: ServerId, term: Term, index: Index) {
        let record = self.record(leader);
        let latest = record.configurations.latest();
        let uncommitted = self.committed.last().next().0..index.0;
        let commit_index = uncommitted.rev().map(Index).find(|&index| {
            record.memory.get(index).is_some_and(|entry| {
                entry.term == term
                    && latest.is_commit_quorum(self.ghost_entries.holders(index, entry))
            })
        });

        if let Some(index) = commit_index {
            self.commit(leader, index, term);
        }
    }
}
