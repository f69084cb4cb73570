//! Checks that a quorum supported each election win and each commit in a trace (a recorded
//! execution of a Raft cluster).
//!
//! The votes or entries that justify a leader's action may appear in later lines, either with the
//! same timestamp or because they were logged late. A check that does not pass immediately is
//! therefore kept until time advances or the trace ends.

use std::collections::btree_map::Entry;
use std::sync::Arc;

use super::TraceChecker;
use super::quorum::{QuorumCheck, QuorumResult, VoterStatus};
use crate::trace::invariant::{Inconclusive, Invariant};
use crate::trace::observation::{Observation, ObservedVoters, ServerName};
use crate::trace::observed_server::ObservedServer;
use crate::trace::violation_details::MissingData;

impl TraceChecker {
    /// Sets the voters to assume until the trace reports a configuration.
    #[must_use]
    pub fn with_voters(mut self, names: Vec<ServerName>) -> TraceChecker {
        self.members = (!names.is_empty()).then(|| [ObservedVoters::majority(names)].into());
        self
    }

    /// Advances to the time of `observation`. Earlier times are then complete, so their pending
    /// checks are resolved.
    pub(super) fn advance_to(&mut self, observation: &Observation) {
        self.reports_votes |= observation.voted_for.is_some();
        if self.has_separate_clocks {
            return;
        }
        if observation.time_us > self.now_us {
            self.resolve_pending();
            self.now_us = observation.time_us;
        }
        self.members = observation.members.clone().or(self.members.take());
    }

    /// Returns the configurations that may apply to the server's action: its current one and, if
    /// that just changed, the previous one.
    pub(super) fn applicable_configurations(
        &self,
        state: &ObservedServer,
        before: Option<Arc<[ObservedVoters]>>,
    ) -> Vec<Arc<[ObservedVoters]>> {
        let own = state.members.clone().or_else(|| self.members.clone());
        let changed = before.filter(|before| own.as_ref() != Some(before));
        own.into_iter().chain(changed).collect()
    }

    pub(super) fn require_quorum(&mut self, check: QuorumCheck) {
        match check.evaluate(|voter| self.voter_status(voter, &check)) {
            QuorumResult::Confirmed => *self.checks.entry(check.invariant()).or_default() += 1,
            _ => self.pending.push(check),
        }
    }

    /// Resolves all pending checks. Call this once no further observation can affect them.
    pub(super) fn resolve_pending(&mut self) {
        for check in std::mem::take(&mut self.pending) {
            let invariant = check.invariant();
            let result = check.evaluate(|voter| self.voter_status(voter, &check));
            self.line = check.line;
            match result {
                QuorumResult::Confirmed if self.now_us.is_none() && !self.has_separate_clocks => {
                    self.record_inconclusive(invariant, MissingData::Order);
                }
                QuorumResult::Confirmed => *self.checks.entry(invariant).or_default() += 1,
                QuorumResult::Impossible(evidence) => {
                    self.record_check(invariant, false, || evidence);
                }
                QuorumResult::Unknown(MissingData::Entry { .. }) if self.has_separate_clocks => {
                    self.record_inconclusive(invariant, MissingData::CommonClock);
                }
                QuorumResult::Unknown(missing) => self.record_inconclusive(invariant, missing),
            }
        }
    }

    pub(super) fn record_inconclusive(&mut self, invariant: Invariant, missing: MissingData) {
        match self.inconclusive.entry(invariant) {
            Entry::Occupied(mut inconclusive) => inconclusive.get_mut().count += 1,
            Entry::Vacant(slot) => {
                slot.insert(Inconclusive {
                    count: 1,
                    line: self.line,
                    missing,
                });
            }
        }
    }

    fn voter_status(&self, voter: &ServerName, check: &QuorumCheck) -> VoterStatus {
        if *voter == check.server {
            return VoterStatus::Contributed;
        }
        match check.entry {
            None => self.vote_status(voter, check),
            Some(_) if self.has_separate_clocks => VoterStatus::Unknown,
            Some((index, term)) => self.entry_status(voter, (index, term), check.term),
        }
    }

    fn vote_status(&self, voter: &ServerName, check: &QuorumCheck) -> VoterStatus {
        let term = check.term;
        if let Some((candidate, _)) = self.votes.get(&(Arc::clone(voter), term)) {
            let for_leader = *candidate == check.server;
            return if for_leader {
                VoterStatus::Contributed
            } else {
                VoterStatus::NotContributed
            };
        }
        let state = self.servers.get(voter);
        let votes_covered = state.is_some_and(|state| state.completeness.covers_votes_in(term));
        // Without a common clock, the voter's file may end before the election does.
        let is_over = !self.has_separate_clocks || state.and_then(|it| it.term) > Some(term);
        if votes_covered && is_over && self.reports_votes {
            VoterStatus::NotContributed
        } else {
            VoterStatus::Unknown
        }
    }

    /// Returns the status of `voter` for a committed entry. A voter that may have stored the entry
    /// and since lost it counts as unknown.
    fn entry_status(
        &self,
        voter: &ServerName,
        (index, term): (u64, Option<u64>),
        leader_term: u64,
    ) -> VoterStatus {
        let Some(state) = self.servers.get(voter) else {
            return VoterStatus::Unknown;
        };
        let Some(last) = state.last_index() else {
            return VoterStatus::Unknown;
        };
        let conflicts = match state.term_at(index).zip(term) {
            Some((own, term)) => own != term,
            // A voter that is still in an earlier term has accepted nothing from this leader.
            None => state.term.is_some_and(|own| own < leader_term),
        };
        match index <= last {
            true if !conflicts => VoterStatus::Contributed,
            _ if !state.completeness.is_complete() => VoterStatus::Unknown,
            true => VoterStatus::NotContributed,
            false if index > state.completeness.max_last_index => VoterStatus::NotContributed,
            false => VoterStatus::Unknown,
        }
    }
}
