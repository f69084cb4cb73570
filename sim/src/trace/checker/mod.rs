//! Checks that a trace (a recording of a run of any Raft implementation) satisfies Raft's safety
//! invariants. A trace is a sequence of observations. Each observation records part of one server's
//! state, such as its term and role.
//!
//! The checker assumes nothing beyond what the trace states. A commit index, for example, is only
//! one server's report and may contradict another's. Each result includes the number of checks
//! made, and an invariant for which the trace has too little data is reported as not checked.
//!
//! ```
//! use raftworks_sim::trace::{Invariant, InvariantStatus, Observation, ObservedRole, TraceChecker};
//!
//! let mut checker = TraceChecker::new();
//! for (line, server) in [(1, "a"), (2, "b")] {
//!     let observation = Observation {
//!         server: server.into(),
//!         role: Some(ObservedRole::Leader),
//!         term: Some(3),
//!         ..Observation::default()
//!     };
//!     checker.observe(line, &observation);
//! }
//! let result = &checker.finish()[0];
//! assert_eq!(result.invariant, Invariant::ElectionSafety);
//! assert!(matches!(result.verdict, InvariantStatus::Violated { .. }));
//! ```

mod elections;
mod pending;
mod quorum;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::elections::Vote;
use self::quorum::QuorumCheck;
use super::invariant::{
    INVARIANTS, Inconclusive, Invariant, InvariantResult, InvariantStatus, TraceViolation,
};
use super::observation::{LogSuffix, Observation, ObservedVoters, ServerName};
use super::observed_server::ObservedServer;
use super::violation_details::ViolationEvidence;

/// Budget for comparing committed entries with new leaders' logs, the only check whose cost is
/// quadratic.
const MAX_COMPARISONS: u64 = 50_000_000;
/// Maximum number of violations reported per invariant.
const MAX_VIOLATIONS: usize = 10;

/// An incremental invariant checker for a stream of observations.
#[derive(Clone, Debug, Default)]
pub struct TraceChecker {
    servers: BTreeMap<ServerName, ObservedServer>,
    /// The first observed leader of each term, and its line.
    leaders: BTreeMap<u64, (ServerName, u64)>,
    /// The first observed vote of each server in each term, and its line.
    votes: BTreeMap<(ServerName, u64), (ServerName, u64)>,
    /// Votes that a crash may have undone. They are checked after all others.
    tentative_votes: Vec<Vote>,
    /// Maps an entry's `(index, term)` to the term of the preceding entry.
    previous_terms: BTreeMap<(u64, u64), u64>,
    committed: BTreeMap<u64, ReportedCommit>,
    applied: BTreeMap<u64, (Arc<str>, ServerName)>,
    checks: BTreeMap<Invariant, u64>,
    violations: BTreeMap<Invariant, Vec<TraceViolation>>,
    inconclusive: BTreeMap<Invariant, Inconclusive>,
    /// Quorum checks that later observations may still satisfy.
    pending: Vec<QuorumCheck>,
    /// The most recently reported voters, from any server.
    members: Option<Arc<[ObservedVoters]>>,
    /// Whether the trace reports votes at all.
    reports_votes: bool,
    /// Whether the order of the observations is meaningful only within each server.
    has_separate_clocks: bool,
    now_us: Option<u64>,
    compared: u64,
    line: u64,
}

/// An entry that some server reported as committed.
#[derive(Clone, Debug)]
struct ReportedCommit {
    term: u64,
    /// The first server to report it.
    by: ServerName,
    /// The lowest term in which it was reported.
    in_term: u64,
}

impl TraceChecker {
    /// Creates a checker with no observations.
    pub fn new() -> TraceChecker {
        TraceChecker::default()
    }

    /// Makes the checker ignore timestamps, and draw no conclusion from the order of different
    /// servers' observations. Pass them in order of term, so that the most can be checked.
    #[must_use]
    pub fn with_separate_clocks(mut self) -> TraceChecker {
        self.has_separate_clocks = true;
        self
    }

    /// Forgets the state of a server, because some of its observations may be missing.
    pub fn skip_gap(&mut self, server: &ServerName) {
        self.servers.remove(server);
    }

    /// Checks one observation. Observations must be passed in chronological order. `line` is used
    /// only to report results.
    pub fn observe(&mut self, line: u64, observation: &Observation) {
        self.advance_to(observation);
        self.line = line;
        let mut state = self.servers.remove(&observation.server).unwrap_or_default();
        let members = state.members.clone();
        self.check_restart(&state, observation);
        state.invalidate(observation);
        let (previous_leader_term, committed) = (state.leader_term, state.commit_index);
        self.check_term(&mut state, observation);
        self.check_votes(&state, observation);
        self.check_role(&mut state, observation);
        self.check_log(&mut state, previous_leader_term, observation);
        self.check_leader_completeness(&state, previous_leader_term, observation);
        self.check_commit(&mut state, observation);
        self.check_applied(&mut state, observation);
        let elected = state
            .leader_term
            .filter(|_| state.leader_term != previous_leader_term && !observation.tentative);
        let commits = state
            .commits_since(committed)
            .filter(|_| !observation.started);
        let quorum_check = |term: u64, entry: Option<(u64, Option<u64>)>| QuorumCheck {
            line,
            server: Arc::clone(&observation.server),
            term,
            entry,
            members: self.applicable_configurations(&state, members.clone()),
        };
        let elected = elected.map(|term| quorum_check(term, None));
        let commits = commits.zip(state.leader_term);
        let commits =
            commits.map(|(index, term)| quorum_check(term, Some((index, state.term_at(index)))));
        self.servers.insert(Arc::clone(&observation.server), state);
        elected
            .into_iter()
            .chain(commits)
            .for_each(|q| self.require_quorum(q));
    }

    /// Returns the result for each invariant, in the order of [`INVARIANTS`].
    pub fn finish(mut self) -> Vec<InvariantResult> {
        self.check_tentative_votes();
        self.resolve_pending();
        let result_of = |invariant: Invariant| {
            let violations = self.violations.remove(&invariant);
            let checks = self.checks.get(&invariant).copied().unwrap_or(0);
            let verdict = match violations {
                Some(violations) => InvariantStatus::Violated { violations },
                None if checks > 0 => InvariantStatus::Held { checks },
                None => InvariantStatus::NotChecked,
            };
            InvariantResult {
                invariant,
                verdict,
                inconclusive: self.inconclusive.remove(&invariant),
            }
        };
        INVARIANTS.map(result_of).into()
    }

    fn check_log(
        &mut self,
        state: &mut ObservedServer,
        previous_leader_term: Option<u64>,
        observation: &Observation,
    ) {
        if let Some(snapshot) = observation.snapshot {
            state.restore(snapshot);
        }
        let is_comparable = !state.is_sampled() || state.last_index().is_some();
        let mut removed = None;
        if let Some(suffix) = &observation.log {
            removed = state.replace_suffix(suffix);
            self.check_log_matching(state, suffix, observation);
        }
        if let Some(last) = observation.last_index {
            removed = removed.or(state.set_last_index(last));
        }
        state.update_max_last_index();
        let same_leader_term = state
            .leader_term
            .filter(|_| state.leader_term == previous_leader_term && is_comparable);
        if let (Some(term), true) = (
            same_leader_term,
            observation.log.is_some() || observation.last_index.is_some(),
        ) {
            self.record_check(Invariant::LeaderAppendOnly, removed.is_none(), || {
                let (server, index) = (Arc::clone(&observation.server), removed.unwrap_or(0));
                ViolationEvidence::LeaderRemovedEntry {
                    server,
                    term,
                    index,
                }
            });
        }
    }

    /// Checks Log Matching: entries with the same index and term must have predecessors with the
    /// same term.
    fn check_log_matching(
        &mut self,
        state: &ObservedServer,
        suffix: &LogSuffix,
        observation: &Observation,
    ) {
        let from = suffix.from.max(1);
        let mut previous = state.term_at(from - 1);
        for (&term, index) in suffix.terms.iter().zip(from..) {
            if let Some(previous) = previous {
                let expected = *self.previous_terms.entry((index, term)).or_insert(previous);
                self.record_check(Invariant::LogMatching, expected == previous, || {
                    ViolationEvidence::LogsDiffer {
                        server: Arc::clone(&observation.server),
                        index,
                        term,
                        before: previous,
                        elsewhere: expected,
                    }
                });
            }
            previous = Some(term);
        }
    }

    /// Checks Leader Completeness: a new leader must have every entry committed in earlier terms.
    fn check_leader_completeness(
        &mut self,
        state: &ObservedServer,
        previous_leader_term: Option<u64>,
        observation: &Observation,
    ) {
        let Some(term) = state
            .leader_term
            .filter(|_| state.leader_term != previous_leader_term)
        else {
            return;
        };
        let Some(last) = state.last_index() else {
            return;
        };
        let mut missing = None;
        let mut checked = false;
        for (&index, commit) in self.committed.range(state.base() + 1..) {
            self.compared += 1;
            if self.compared > MAX_COMPARISONS {
                return;
            }
            // If the term is unknown, an entry is provably missing only beyond the end of the log.
            let has_entry = match state.term_at(index) {
                Some(own) => own == commit.term,
                None if index > last => false,
                None => continue,
            };
            if commit.in_term < term {
                checked = true;
                if !has_entry {
                    missing = Some((index, commit.in_term));
                    break;
                }
            }
        }
        if checked {
            self.record_check(Invariant::LeaderCompleteness, missing.is_none(), || {
                let (index, in_term) = missing.unwrap_or_default();
                ViolationEvidence::LeaderMissingEntry {
                    server: Arc::clone(&observation.server),
                    term,
                    index,
                    in_term,
                }
            });
        }
    }

    fn check_commit(&mut self, state: &mut ObservedServer, observation: &Observation) {
        let before = state.commit_index;
        let server = &observation.server;
        if let Some(commit) = observation.commit_index {
            if let Some(before) = before {
                self.record_check(Invariant::CommitIndexMonotonic, before <= commit, || {
                    ViolationEvidence::CommitDecreased {
                        server: Arc::clone(server),
                        before,
                        commit,
                    }
                });
            }
            if let Some(last) = state.last_index() {
                self.record_check(Invariant::IndicesInOrder, commit <= last, || {
                    ViolationEvidence::CommitBeyondLog {
                        server: Arc::clone(server),
                        commit,
                        last,
                    }
                });
            }
            state.commit_index = Some(commit);
        }
        let Some(commit) = state.commit_index else {
            return;
        };
        let in_term = state.term.unwrap_or(u64::MAX);
        let first = before.unwrap_or(0).max(state.base()) + 1;
        let last = commit.min(state.last_index().unwrap_or(0));
        for index in first..=last {
            // The known terms are contiguous, so all later ones are unknown too.
            let Some(term) = state.term_at(index) else {
                break;
            };
            self.record_commit(index, term, in_term, observation);
        }
        for &(index, term) in observation.has.iter().filter(|(index, _)| *index <= commit) {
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

    fn check_applied(&mut self, state: &mut ObservedServer, observation: &Observation) {
        let server = &observation.server;
        for applied in &observation.applied {
            let index = applied.index;
            let own = || (Arc::clone(&applied.value), Arc::clone(server));
            let (value, by) = self.applied.entry(index).or_insert_with(own).clone();
            if by == *server && value == applied.value {
                continue;
            }
            self.record_check(
                Invariant::StateMachineSafety,
                value == applied.value,
                || ViolationEvidence::AppliedDiffer {
                    server: Arc::clone(server),
                    index,
                    other: by,
                },
            );
        }
        let Some(last) = observation.last_applied else {
            return;
        };
        let is_known = observation.commit_index.is_some() || !state.is_sampled();
        if let Some(commit) = state.commit_index.filter(|_| is_known) {
            self.record_check(Invariant::IndicesInOrder, last <= commit, || {
                ViolationEvidence::AppliedNotCommitted {
                    server: Arc::clone(server),
                    applied: last,
                    commit,
                }
            });
        }
        if let Some(before) = state.last_applied {
            self.record_check(Invariant::IndicesInOrder, before <= last, || {
                ViolationEvidence::AppliedDecreased {
                    server: Arc::clone(server),
                    before,
                    applied: last,
                }
            });
        }
        state.last_applied = Some(last);
    }

    fn record_check(
        &mut self,
        invariant: Invariant,
        holds: bool,
        detail: impl FnOnce() -> ViolationEvidence,
    ) {
        if holds {
            *self.checks.entry(invariant).or_default() += 1;
        } else {
            self.record_violation(invariant, detail(), None);
        }
    }

    fn record_violation(
        &mut self,
        invariant: Invariant,
        detail: ViolationEvidence,
        conflicting_line: Option<u64>,
    ) {
        let violations = self.violations.entry(invariant).or_default();
        // Many lines can repeat the same two leaders or votes.
        let is_repeated =
            conflicting_line.is_some() && violations.iter().any(|it| it.detail == detail);
        if violations.len() < MAX_VIOLATIONS && !is_repeated {
            violations.push(TraceViolation {
                line: self.line,
                conflicting_line,
                detail,
            });
        }
    }
}
