//! Deferred quorum checks.
//!
//! The votes or entries that justify a leader's action may appear in later lines, either with the
//! same timestamp or because they were logged late. A check that does not pass immediately is
//! therefore kept until time advances or the trace ends.

use std::collections::btree_map::Entry;
use std::sync::Arc;

use super::Review;
use super::quorum::{Answer, Part, Question};
use crate::trace::evidence::Missing;
use crate::trace::invariant::{Claim, Untold};
use crate::trace::observation::{Name, Observation, Voters};
use crate::trace::observed_server::Known;

impl Review {
    /// Sets the voters to assume until the trace reports a configuration.
    #[must_use]
    pub fn with_voters(mut self, names: Vec<Name>) -> Review {
        self.members = (!names.is_empty()).then(|| [Voters::majority(names)].into());
        self
    }

    /// Advances to the time of `observation`. Earlier times are then complete, so their pending
    /// checks are resolved.
    pub(super) fn go_on_to(&mut self, seen: &Observation) {
        if seen.time_us > self.now_us {
            self.settle();
            self.now_us = seen.time_us;
        }
        self.tells_votes |= seen.voted_for.is_some();
        self.members = seen.members.clone().or(self.members.take());
    }

    /// Returns the configurations that may apply to the server's action: its current one and, if
    /// that just changed, the previous one.
    pub(super) fn members_of(
        &self,
        known: &Known,
        before: Option<Arc<[Voters]>>,
    ) -> Vec<Arc<[Voters]>> {
        let own = known.members.clone().or_else(|| self.members.clone());
        let changed = before.filter(|before| own.as_ref() != Some(before));
        own.into_iter().chain(changed).collect()
    }

    pub(super) fn require_majority(&mut self, question: Question) {
        match question.answer(|voter| self.part_of(voter, &question)) {
            Answer::Yes => *self.looks.entry(question.claim()).or_default() += 1,
            _ => self.open.push(question),
        }
    }

    /// Resolves all pending checks. Call this once no further observation can affect them.
    pub(super) fn settle(&mut self) {
        for question in std::mem::take(&mut self.open) {
            let claim = question.claim();
            let answer = question.answer(|voter| self.part_of(voter, &question));
            self.line = question.line;
            match answer {
                Answer::Yes if self.now_us.is_none() => self.leave_untold(claim, Missing::Order),
                Answer::Yes => *self.looks.entry(claim).or_default() += 1,
                Answer::No(evidence) => self.look(claim, false, || evidence),
                Answer::Unknown(missing) => self.leave_untold(claim, missing),
            }
        }
    }

    fn leave_untold(&mut self, claim: Claim, missing: Missing) {
        match self.untold.entry(claim) {
            Entry::Occupied(mut untold) => untold.get_mut().times += 1,
            Entry::Vacant(place) => {
                place.insert(Untold {
                    times: 1,
                    line: self.line,
                    missing,
                });
            }
        }
    }

    fn part_of(&self, voter: &Name, question: &Question) -> Part {
        if *voter == question.server {
            return Part::Done;
        }
        match question.entry {
            None => self.vote_of(voter, question),
            Some((index, term)) => self.entry_of(voter, (index, term), question.term),
        }
    }

    fn vote_of(&self, voter: &Name, question: &Question) -> Part {
        let term = question.term;
        if let Some(candidate) = self.votes.get(&(Arc::clone(voter), term)) {
            let is_for_it = *candidate == question.server;
            return if is_for_it { Part::Done } else { Part::NotDone };
        }
        let known = self.servers.get(voter);
        let are_told = known.is_some_and(|known| known.watched.tells_votes_of(term));
        if are_told && self.tells_votes {
            Part::NotDone
        } else {
            Part::Unknown
        }
    }

    /// Returns whether `voter` stored the entry. A voter that may have had it and lost it since
    /// counts as unknown.
    fn entry_of(&self, voter: &Name, (index, term): (u64, Option<u64>), led: u64) -> Part {
        let Some(known) = self.servers.get(voter) else {
            return Part::Unknown;
        };
        let Some(last) = known.last() else {
            return Part::Unknown;
        };
        let is_other = match known.term_at(index).zip(term) {
            Some((own, term)) => own != term,
            // A voter that is still in an earlier term has accepted nothing from this leader.
            None => known.term.is_some_and(|own| own < led),
        };
        match index <= last {
            true if !is_other => Part::Done,
            _ if !known.watched.is_whole() => Part::Unknown,
            true => Part::NotDone,
            false if index > known.watched.most => Part::NotDone,
            false => Part::Unknown,
        }
    }
}
