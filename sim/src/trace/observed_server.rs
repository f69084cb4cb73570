//! Reconstructs a server's state, especially its log, from partial observations.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::observation::{LogPart, Name, Observation, ObservedRole, SnapshotEnd, Voters};

/// The accumulated knowledge of one server's state. A field is `None` if its value is unknown.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Known {
    /// Current role.
    pub role: Option<ObservedRole>,
    /// Current term.
    pub term: Option<u64>,
    /// Vote in the current term. `Some(None)` means that the server is known not to have voted.
    pub voted_for: Option<Option<Name>>,
    /// The current term, if the server is its leader.
    pub(super) leads: Option<u64>,
    /// Commit index.
    pub commit_index: Option<u64>,
    /// Highest index applied to the state machine.
    pub last_applied: Option<u64>,
    log: KnownLog,
    /// Terms of individual entries known to be in the log, by index.
    has: BTreeMap<u64, u64>,
    /// The voters in the server's configuration.
    pub(super) members: Option<Arc<[Voters]>>,
    pub(super) watched: Watched,
}

/// The completeness of the trace for one server. Unlike the server's state, this survives restarts.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Watched {
    /// Whether the trace includes a start of the server, and thus everything that it did
    /// afterwards.
    since_start: bool,
    /// Whether the server is only sampled periodically.
    sampled: bool,
    /// The first term for which all of the server's votes are known.
    votes_from: u64,
    /// The highest last index that the server's log has ever had.
    pub(super) most: u64,
}

impl Watched {
    /// Updates the completeness from `observation`.
    pub(super) fn learn(&mut self, seen: &Observation) {
        self.sampled |= seen.sampled;
        if seen.started && !self.since_start {
            self.since_start = true;
            // An earlier vote in this term is known only if the start observation reports the
            // persisted vote.
            let unsaid = u64::from(seen.voted_for.is_none());
            self.votes_from = seen.term.map_or(0, |term| term.saturating_add(unsaid));
        }
    }

    /// Returns whether the trace records everything that the server does.
    pub(super) fn is_whole(self) -> bool {
        self.since_start && !self.sampled
    }

    /// Returns whether a vote in `term` would appear in the trace.
    pub(super) fn tells_votes_of(self, term: u64) -> bool {
        self.is_whole() && self.votes_from <= term
    }
}

/// A partially known log. Entries up to `base` are unknown. For the rest, we know their terms, only
/// the last index, or nothing.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct KnownLog {
    base: u64,
    base_term: Option<u64>,
    terms: Option<Vec<u64>>,
    last_index: Option<u64>,
}

impl Known {
    /// Merges a whole observation into the state, for display. The checker instead applies and
    /// checks one field at a time.
    pub fn learn(&mut self, seen: &Observation) {
        self.begin(seen);
        if seen.term.is_some() && seen.term != self.term {
            self.term = seen.term;
            self.voted_for = None;
        }
        self.role = seen.role.or(self.role);
        if let Some(vote) = &seen.voted_for {
            self.voted_for = Some(vote.clone());
        }
        if let Some(end) = seen.snapshot {
            self.restore(end);
        }
        if let Some(part) = &seen.log {
            self.replace(part);
            self.has.retain(|&index, _| index < part.from);
        }
        if let Some(last) = seen.last_index {
            self.end_at(last);
            self.has.retain(|&index, _| index <= last);
        }
        self.has.extend(seen.has.iter().copied());
        self.commit_index = seen.commit_index.or(self.commit_index);
        self.last_applied = seen.last_applied.or(self.last_applied);
    }

    /// Returns the term of the log entry at `index`, if it is known.
    pub fn entry(&self, index: u64) -> Option<u64> {
        let single = || self.has.get(&index).copied();
        self.term_at(index)
            .filter(|_| index > self.base())
            .or_else(single)
    }

    /// Returns whether the entry at `index` has been replaced by a snapshot.
    pub fn in_snapshot(&self, index: u64) -> bool {
        self.log.base_term.is_some() && (1..=self.log.base).contains(&index)
    }

    /// Discards the state that `observation` invalidates.
    ///
    /// A restart loses all volatile state. That includes the term, which may not have been
    /// persisted or sent to any peer yet. A wipe also loses the log.
    pub(super) fn begin(&mut self, seen: &Observation) {
        let keeps_disk = seen.started && !seen.wiped;
        if seen.wiped || seen.started {
            let before = std::mem::take(self);
            self.watched = before.watched;
            if keeps_disk {
                self.log = before.log;
                self.has = before.has;
                self.members = before.members;
            }
        }
        if self.watched.sampled {
            self.doubt(seen);
        }
        self.watched.learn(seen);
        self.members = seen.members.clone().or(self.members.take());
    }

    /// Discards the state that may have changed between two samples. The server may have replaced
    /// entries or restarted, unless it is still the leader of the same term.
    fn doubt(&mut self, seen: &Observation) {
        let same_term = seen.term.is_none_or(|term| self.term == Some(term));
        let is_leader = seen.role.is_none_or(|role| role == ObservedRole::Leader);
        let still_leads = self.leads.is_some() && same_term && is_leader;
        if !still_leads {
            (self.commit_index, self.last_applied) = (None, None);
        }
        if seen.log.is_none() {
            let last_index = self
                .last()
                .filter(|_| still_leads && seen.last_index.is_some());
            self.log = KnownLog {
                last_index,
                ..KnownLog::default()
            };
            self.has.clear();
        }
    }

    /// Returns whether the server is only sampled periodically.
    pub(super) fn is_sampled(&self) -> bool {
        self.watched.sampled
    }

    /// Returns a leader's commit index if it has advanced beyond `before`.
    ///
    /// If `before` is unknown and the trace is incomplete, returns `None`, because the commit may
    /// predate this leader.
    pub(super) fn commits_since(&self, before: Option<u64>) -> Option<u64> {
        self.leads?;
        let before = before.or_else(|| self.watched.is_whole().then_some(0))?;
        self.commit_index.filter(|&commit| commit > before)
    }

    /// Updates the high-water mark of the last log index.
    pub(super) fn remember_end(&mut self) {
        self.watched.most = self.watched.most.max(self.last().unwrap_or(0));
    }

    /// Returns the index up to which the entries are unknown.
    pub(super) fn base(&self) -> u64 {
        self.log.base
    }

    /// Returns the last log index, if it is known.
    pub fn last(&self) -> Option<u64> {
        let log = &self.log;
        let terms = log.terms.as_ref();
        terms
            .map(|terms| log.base.saturating_add(terms.len() as u64))
            .or(log.last_index)
    }

    /// Returns the term at `index` in the contiguous known part of the log, including its base.
    pub(super) fn term_at(&self, index: u64) -> Option<u64> {
        let log = &self.log;
        if index == 0 {
            return Some(0);
        }
        if index == log.base {
            return log.base_term;
        }
        let place = usize::try_from(index.checked_sub(log.base)?.checked_sub(1)?).ok()?;
        log.terms.as_ref()?.get(place).copied()
    }

    /// Replaces the end of the log with `suffix`. Returns the index of the first known entry that
    /// this removes or overwrites.
    pub(super) fn replace(&mut self, part: &LogPart) -> Option<u64> {
        let from = part.from.max(1);
        let known_to = self.last();
        let log = &mut self.log;
        log.last_index = None;
        let starts_here = log.terms.is_none() || from <= log.base;
        if starts_here || known_to.is_none_or(|last| from > last.saturating_add(1)) {
            // The suffix does not extend the known entries, so start over from it.
            log.base_term = if from - 1 == log.base {
                log.base_term
            } else {
                None
            };
            log.base = from - 1;
            log.terms = Some(part.terms.clone());
            return None;
        }
        let terms = log.terms.get_or_insert_default();
        let keep = usize::try_from(from - 1 - log.base).unwrap_or(usize::MAX);
        let old = terms.split_off(keep.min(terms.len()));
        terms.extend(&part.terms);
        let differs = old.iter().zip(&part.terms).position(|(a, b)| a != b);
        let same = differs.unwrap_or(old.len().min(part.terms.len()));
        (same < old.len()).then_some(from + same as u64)
    }

    /// Sets the last log index when no terms are given. Returns the index of the first entry that
    /// this removes.
    pub(super) fn end_at(&mut self, last: u64) -> Option<u64> {
        let before = self.last();
        let log = &mut self.log;
        if let Some(terms) = &mut log.terms {
            let count = last.saturating_sub(log.base);
            if count > terms.len() as u64 {
                // The terms of the new entries are unknown.
                log.base = 0;
                log.base_term = None;
                log.terms = None;
            } else {
                terms.truncate(usize::try_from(count).unwrap_or(usize::MAX));
            }
        }
        log.last_index = Some(last);
        before
            .filter(|&before| before > last)
            .map(|_| last.saturating_add(1))
    }

    /// Resets the log to the snapshot that ends at `end`, unless the log already contains that
    /// entry.
    pub(super) fn restore(&mut self, end: SnapshotEnd) {
        if self.log.terms.is_some() && self.term_at(end.index) == Some(end.term) {
            return;
        }
        self.log = KnownLog {
            base: end.index,
            base_term: Some(end.term),
            terms: Some(Vec::new()),
            last_index: None,
        };
    }
}
