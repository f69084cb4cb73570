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
        if self.external.is_some() {
            return self.on_external_configuration(leader, term, index, configuration);
        }
        let record = self.record(leader);
        let next = QuorumConfig::new(index, configuration);
        let before = *record.configurations.at(index.previous());
        let committed = self.committed.log();
        let previous_committed = committed.agrees_with(&record.memory, before.index);
        let own_term_committed = self.elections.find(term).map(|election| {
            let first = Index(election.log.len()).next();
            committed.agrees_with(&record.memory, first)
        });
        let violated_rule = if before.is_joint() && !previous_committed {
            Some(ConfigurationRule::JointCommitted)
        } else if !previous_committed {
            Some(ConfigurationRule::OneAtATime)
        } else if own_term_committed == Some(false) {
            Some(ConfigurationRule::OwnTermFirst)
        } else if !next.may_follow(&before) {
            Some(ConfigurationRule::OneVoter)
        } else {
            None
        };
        self.results.check(
            Property::ConfigurationRules,
            violated_rule.is_none(),
            || ViolationDetail::ConfigurationBreaksRule {
                server: leader,
                index,
                rule: violated_rule.unwrap_or(ConfigurationRule::OneAtATime),
            },
        );
        self.check_overlap(leader, &next);
        self.recheck_commitment(leader, term, index);
    }

    /// Warns if the quorums of `next` need not overlap with those of another configuration in use.
    ///
    /// A server's latest configuration is in use unless it is committed and a later committed one
    /// has superseded it.
    pub(super) fn check_overlap(&mut self, leader: ServerId, next: &QuorumConfig) {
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
                && self
                    .committed
                    .log()
                    .agrees_with(&record.memory, theirs.index);
            if superseded || theirs.hash == next.hash {
                continue;
            }
            let hazard = theirs.has_overlap_hazard(next);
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
        let mut uncommitted = uncommitted.rev().map(Index);
        let commit_index = uncommitted.find(|&index| {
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
