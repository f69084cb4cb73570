//! Checks the terms, votes and leaders in a trace. These checks compare servers only by term, so
//! they need no common clock.

use std::sync::Arc;

use super::{ObservedServer, TraceChecker};
use crate::trace::invariant::Invariant;
use crate::trace::observation::{Observation, ObservedRole, ServerName};
use crate::trace::violation_details::{MissingData, ViolationEvidence};

/// A vote, as the voter or the candidate reported it.
#[derive(Clone, Debug)]
pub(super) struct Vote {
    line: u64,
    voter: ServerName,
    term: u64,
    candidate: ServerName,
}

impl TraceChecker {
    /// Checks that a restarted server has kept its persisted term. `state` is from before the crash.
    pub(super) fn check_restart(&mut self, state: &ObservedServer, observation: &Observation) {
        let (Some(persisted), Some(term)) = (observation.persisted_term, observation.term) else {
            return;
        };
        match state.term {
            Some(lost) if (persisted..lost).contains(&term) => {
                let server = Arc::clone(&observation.server);
                let missing = MissingData::Persistence { server, term: lost };
                self.record_inconclusive(Invariant::TermMonotonic, missing);
            }
            _ => self.compare_terms(&observation.server, persisted, term),
        }
    }

    pub(super) fn check_term(&mut self, state: &mut ObservedServer, observation: &Observation) {
        let Some(term) = observation.term else { return };
        if let Some(before) = state.term {
            self.compare_terms(&observation.server, before, term);
        }
        if state.term != Some(term) {
            state.leader_term = None;
        }
        state.term = Some(term);
    }

    fn compare_terms(&mut self, server: &ServerName, before: u64, term: u64) {
        self.record_check(Invariant::TermMonotonic, before <= term, || {
            ViolationEvidence::TermDecreased {
                server: Arc::clone(server),
                before,
                term,
            }
        });
    }

    pub(super) fn check_votes(&mut self, state: &ObservedServer, observation: &Observation) {
        let (Some(term), line) = (state.term, self.line) else {
            return;
        };
        let vote = |voter: &ServerName, candidate: &ServerName| Vote {
            line,
            voter: Arc::clone(voter),
            term,
            candidate: Arc::clone(candidate),
        };
        if let Some(Some(candidate)) = &observation.voted_for {
            let own = vote(&observation.server, candidate);
            if observation.tentative {
                self.tentative_votes.push(own);
            } else {
                self.check_vote(own);
            }
        }
        if let Some(voter) = &observation.vote_from {
            self.check_vote(vote(voter, &observation.server));
        }
    }

    pub(super) fn check_tentative_votes(&mut self) {
        // Of two tentative votes, the later one is more likely to have counted.
        for vote in std::mem::take(&mut self.tentative_votes).into_iter().rev() {
            self.line = vote.line;
            let other = self.votes.get(&(Arc::clone(&vote.voter), vote.term));
            if other.is_some_and(|(candidate, _)| *candidate != vote.candidate) {
                let (server, term) = (vote.voter, vote.term);
                let missing = MissingData::Persistence { server, term };
                self.record_inconclusive(Invariant::OneVote, missing);
            } else {
                self.check_vote(vote);
            }
        }
    }

    fn check_vote(&mut self, vote: Vote) {
        let first = self.votes.entry((Arc::clone(&vote.voter), vote.term));
        let own = || (Arc::clone(&vote.candidate), vote.line);
        let (first, line) = first.or_insert_with(own).clone();
        if first == vote.candidate {
            *self.checks.entry(Invariant::OneVote).or_default() += 1;
            return;
        }
        let evidence = ViolationEvidence::TwoVotes {
            server: vote.voter,
            term: vote.term,
            first,
            second: vote.candidate,
        };
        self.record_violation(Invariant::OneVote, evidence, Some(line));
    }

    pub(super) fn check_role(&mut self, state: &mut ObservedServer, observation: &Observation) {
        state.role = observation.role.or(state.role);
        let is_leader = state.role == Some(ObservedRole::Leader);
        let led_term = state.term.filter(|_| is_leader);
        let before = std::mem::replace(&mut state.leader_term, led_term);
        if let Some(term) = led_term.filter(|_| led_term != before && !observation.tentative) {
            self.check_leader(&observation.server, term);
        }
        if let (Some(leader), Some(term)) = (&observation.leader, state.term) {
            self.check_leader(leader, term);
        }
    }

    fn check_leader(&mut self, leader: &ServerName, term: u64) {
        let own = (Arc::clone(leader), self.line);
        let (first, line) = self.leaders.entry(term).or_insert(own).clone();
        if first == *leader {
            *self.checks.entry(Invariant::ElectionSafety).or_default() += 1;
            return;
        }
        let second = Arc::clone(leader);
        let evidence = ViolationEvidence::TwoLeaders {
            term,
            first,
            second,
        };
        self.record_violation(Invariant::ElectionSafety, evidence, Some(line));
    }
}
