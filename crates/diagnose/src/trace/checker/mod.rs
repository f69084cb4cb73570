//! Checks a sequence of observations against Raft's safety invariants.
//!
//! The checker assumes nothing beyond what the logs state. A log omits most changes, so a missing
//! line is never evidence. Clocks may be skewed, so servers are compared only by term. Each result
//! includes the number of checks made, and an invariant for which the logs have too little data is
//! reported as not checked.
//!
//! - `elections`: terms, votes and leaders.
//! - `quorum`: the majority behind each leader.
//! - `indexes`: the few log indexes that servers report.

mod elections;
mod indexes;
mod quorum;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::elections::Vote;
use self::indexes::ReportedCommit;
use self::quorum::Election;
use super::invariant::{
    INVARIANTS, Inconclusive, Invariant, InvariantResult, InvariantStatus, TraceViolation,
};
use super::observation::{Observation, ObservedRole, ServerName, VoterSets};
use super::violation_details::{MissingData, ViolationEvidence};

/// Maximum number of violations reported per invariant.
const MAX_VIOLATIONS: usize = 10;

/// An incremental invariant checker for a stream of observations.
#[derive(Debug, Default)]
pub(super) struct TraceChecker {
    servers: BTreeMap<ServerName, ObservedServer>,
    /// The first observed leader of each term, and its line.
    leaders: BTreeMap<u64, (ServerName, u64)>,
    /// The first observed vote of each server in each term, and its line.
    votes: BTreeMap<(ServerName, u64), (ServerName, u64)>,
    /// Votes that a crash may have undone. They are checked after all others.
    tentative_votes: Vec<Vote>,
    /// The elections that were won. They are checked once all votes are known.
    elections: Vec<Election>,
    committed: BTreeMap<u64, ReportedCommit>,
    /// The number of committed entries that were compared with new leaders' logs.
    compared: u64,
    checks: BTreeMap<Invariant, u64>,
    violations: BTreeMap<Invariant, Vec<TraceViolation>>,
    inconclusive: BTreeMap<Invariant, Inconclusive>,
    /// The line that is being checked.
    line: u64,
}

/// The accumulated knowledge of one server's state. A field is `None` if its value is unknown.
#[derive(Debug, Default)]
struct ObservedServer {
    role: Option<ObservedRole>,
    term: Option<u64>,
    /// The current term, if the server is its leader.
    leader_term: Option<u64>,
    /// The last log index, if the server's latest observation reported it.
    last_index: Option<u64>,
    /// The voters in the server's configuration. Empty if they are unknown.
    members: VoterSets,
}

impl TraceChecker {
    /// Forgets the state of a server, because some of its observations may be missing.
    pub(super) fn skip_gap(&mut self, server: &ServerName) {
        self.servers.remove(server);
    }

    /// Checks one observation. Pass each server's observations in their order, and those of
    /// different servers in order of term. `line` is used only to report results.
    pub(super) fn observe(&mut self, line: u64, observation: &Observation) {
        self.line = line;
        let mut state = self.servers.remove(&observation.server).unwrap_or_default();
        self.check_restart(&state, observation);
        if observation.started {
            // Even the term may be lost, if it had not been persisted yet.
            state = ObservedServer::default();
        }
        if let Some(members) = &observation.members {
            state.members = Arc::clone(members);
        }
        let previous_leader_term = state.leader_term;
        self.check_term(&mut state, observation);
        self.check_votes(&state, observation);
        self.check_role(&mut state, observation);
        match state.leader_term {
            Some(term) if previous_leader_term == Some(term) => {
                self.check_append_only(&state, term, observation);
            }
            Some(term) => {
                self.check_leader_completeness(term, observation);
                self.record_election(&state, term, observation);
            }
            None => {}
        }
        self.check_commit(&state, observation);
        state.last_index = observation.last_index;
        self.servers.insert(Arc::clone(&observation.server), state);
    }

    /// Returns the result for each invariant, in the order of [`INVARIANTS`].
    pub(super) fn finish(mut self) -> Vec<InvariantResult> {
        self.check_tentative_votes();
        self.check_majorities();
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
        let is_repeated = conflicting_line.is_some()
            && violations
                .iter()
                .any(|violation| violation.detail == detail);
        if violations.len() < MAX_VIOLATIONS && !is_repeated {
            violations.push(TraceViolation {
                line: self.line,
                conflicting_line,
                detail,
            });
        }
    }

    fn record_inconclusive(&mut self, invariant: Invariant, missing: MissingData) {
        let first = Inconclusive {
            count: 0,
            line: self.line,
            missing,
        };
        self.inconclusive.entry(invariant).or_insert(first).count += 1;
    }
}
