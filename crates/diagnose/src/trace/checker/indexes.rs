//! Checks the few log indexes that servers report when they start, vote or install a snapshot.

use std::ops::Bound;
use std::sync::Arc;

use super::{ObservedServer, TraceChecker};
use crate::trace::{Invariant, Observation, ServerName, ViolationEvidence};

/// Budget for comparing committed entries with new leaders' logs, the only check whose cost is
/// quadratic.
const MAX_COMPARISONS: u64 = 50_000_000;

/// An entry that some server reported as committed.
#[derive(Debug)]
pub(super) struct ReportedCommit {
    term: u64,
    /// The first server to report it.
    by: ServerName,
    /// The lowest term in which it was reported.
    in_term: u64,
}

impl TraceChecker {
    /// Checks that the log of a server that still leads `term` has not become shorter (§5.3).
    pub(super) fn check_append_only(
        &mut self,
        state: &ObservedServer,
        term: u64,
        observation: &Observation,
    ) {
        let (Some(before), Some(last)) = (state.last_index, observation.last_index) else {
            return;
        };
        self.record_check(Invariant::LeaderAppendOnly, before <= last, || {
            ViolationEvidence::LeaderRemovedEntry {
                server: Arc::clone(&observation.server),
                term,
                index: last + 1,
            }
        });
    }

    /// Checks that the new leader of `term` has every entry committed in earlier terms (§5.4).
    ///
    /// The terms of its entries are unknown, so an entry is provably missing only beyond the end of
    /// its log, and the check can never be counted as passed.
    pub(super) fn check_leader_completeness(&mut self, term: u64, observation: &Observation) {
        let Some(last) = observation.last_index else {
            return;
        };
        let beyond_the_log = (Bound::Excluded(last), Bound::Unbounded);
        for (&index, commit) in self.committed.range(beyond_the_log) {
            self.compared += 1;
            if self.compared > MAX_COMPARISONS {
                return;
            }
            if commit.in_term < term {
                let evidence = ViolationEvidence::LeaderMissingEntry {
                    server: Arc::clone(&observation.server),
                    term,
                    index,
                    in_term: commit.in_term,
                };
                self.record_violation(Invariant::LeaderCompleteness, evidence, None);
                return;
            }
        }
    }

    /// Checks a reported commit index against the server's other indexes, and against the entries
    /// that other servers have committed.
    pub(super) fn check_commit(&mut self, state: &ObservedServer, observation: &Observation) {
        let Some(commit) = observation.commit_index else {
            return;
        };
        let server = &observation.server;
        if let Some(last) = observation.last_index {
            self.record_check(Invariant::IndicesInOrder, commit <= last, || {
                ViolationEvidence::CommitBeyondLog {
                    server: Arc::clone(server),
                    commit,
                    last,
                }
            });
        }
        if let Some(applied) = observation.last_applied {
            self.record_check(Invariant::IndicesInOrder, applied <= commit, || {
                ViolationEvidence::AppliedNotCommitted {
                    server: Arc::clone(server),
                    applied,
                    commit,
                }
            });
        }
        if let Some((index, term)) = observation.entry
            && index <= commit
        {
            let in_term = state.term.unwrap_or(u64::MAX);
            self.record_commit(index, term, in_term, observation);
        }
    }

    fn record_commit(&mut self, index: u64, term: u64, in_term: u64, observation: &Observation) {
        let commit = self
            .committed
            .entry(index)
            .or_insert_with(|| ReportedCommit {
                term,
                by: Arc::clone(&observation.server),
                in_term,
            });
        commit.in_term = commit.in_term.min(in_term);
        let (other, by) = (commit.term, Arc::clone(&commit.by));
        if by == observation.server && other == term {
            return;
        }
        self.record_check(Invariant::CommitsAgree, other == term, || {
            ViolationEvidence::CommitsDiffer {
                server: Arc::clone(&observation.server),
                index,
                term,
                other: by,
                other_term: other,
            }
        });
    }
}
