//! Reconstructs a server's state, especially its log, from a trace (a recorded execution of a Raft
//! cluster). Each line of a trace reveals only part of that state, so some values may remain
//! unknown.

use std::sync::Arc;

use super::observation::{LogSuffix, Observation, ObservedRole, ObservedVoters, SnapshotEnd};

/// The accumulated knowledge of one server's state. A field is `None` if its value is unknown.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct ObservedServer {
    /// Current role.
    pub role: Option<ObservedRole>,
    /// Current term.
    pub term: Option<u64>,
    /// The current term, if the server is its leader.
    pub(super) leader_term: Option<u64>,
    /// Commit index.
    pub commit_index: Option<u64>,
    /// Highest index applied to the state machine.
    pub last_applied: Option<u64>,
    log: PartialLog,
    /// The voters in the server's configuration.
    pub(super) members: Option<Arc<[ObservedVoters]>>,
    pub(super) completeness: TraceCompleteness,
}

/// The completeness of the trace for one server. Unlike the server's state, this survives restarts.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct TraceCompleteness {
    /// Whether the trace includes a start of the server, and thus everything that it did
    /// afterwards.
    since_start: bool,
    /// Whether the server is only sampled periodically.
    sampled: bool,
    /// The first term for which all of the server's votes are known.
    votes_from: u64,
    /// The highest last index that the server's log has ever had.
    pub(super) max_last_index: u64,
}

impl TraceCompleteness {
    /// Updates the completeness from `observation`.
    pub(super) fn update(&mut self, observation: &Observation) {
        self.sampled |= observation.sampled;
        if observation.started && !self.since_start {
            self.since_start = true;
            // An earlier vote in this term is known only if the start observation reports the
            // persisted vote.
            let vote_unknown = u64::from(observation.voted_for.is_none());
            self.votes_from = observation
                .term
                .map_or(0, |term| term.saturating_add(vote_unknown));
        }
    }

    /// Returns whether the trace records everything that the server does.
    pub(super) fn is_complete(self) -> bool {
        self.since_start && !self.sampled
    }

    /// Returns whether a vote in `term` would appear in the trace.
    pub(super) fn covers_votes_in(self, term: u64) -> bool {
        self.is_complete() && self.votes_from <= term
    }
}

/// A partially known log. Entries up to `base` are unknown. For the rest, we know their terms, only
/// the last index, or nothing.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct PartialLog {
    base: u64,
    base_term: Option<u64>,
    terms: Option<Vec<u64>>,
    last_index: Option<u64>,
}

impl ObservedServer {
    /// Discards the state that `observation` invalidates.
    ///
    /// A restart loses all volatile state. That includes the term, which may not have been
    /// persisted or sent to any peer yet. A wipe also loses the log.
    pub(super) fn invalidate(&mut self, observation: &Observation) {
        let keeps_disk = observation.started && !observation.wiped;
        if observation.wiped || observation.started {
            let before = std::mem::take(self);
            self.completeness = before.completeness;
            if keeps_disk {
                self.log = before.log;
                self.members = before.members;
            }
        }
        if self.completeness.sampled {
            self.invalidate_sampled(observation);
        }
        self.completeness.update(observation);
        self.members = observation.members.clone().or(self.members.take());
    }

    /// Discards the state that may have changed between two samples. The server may have replaced
    /// entries or restarted, unless it is still the leader of the same term.
    fn invalidate_sampled(&mut self, observation: &Observation) {
        let same_term = observation.term.is_none_or(|term| self.term == Some(term));
        let is_leader = observation
            .role
            .is_none_or(|role| role == ObservedRole::Leader);
        let still_leads = self.leader_term.is_some() && same_term && is_leader;
        if !still_leads {
            (self.commit_index, self.last_applied) = (None, None);
        }
        if observation.log.is_none() {
            let last_index = self
                .last_index()
                .filter(|_| still_leads && observation.last_index.is_some());
            self.log = PartialLog {
                last_index,
                ..PartialLog::default()
            };
        }
    }

    /// Returns whether the server is only sampled periodically.
    pub(super) fn is_sampled(&self) -> bool {
        self.completeness.sampled
    }

    /// Returns a leader's commit index if it has advanced beyond `before`.
    ///
    /// If `before` is unknown and the trace is incomplete, returns `None`, because the commit may
    /// predate this leader.
    pub(super) fn commits_since(&self, before: Option<u64>) -> Option<u64> {
        self.leader_term?;
        let before = before.or_else(|| self.completeness.is_complete().then_some(0))?;
        self.commit_index.filter(|&commit| commit > before)
    }

    /// Updates the high-water mark of the last log index.
    pub(super) fn update_max_last_index(&mut self) {
        self.completeness.max_last_index = self
            .completeness
            .max_last_index
            .max(self.last_index().unwrap_or(0));
    }

    /// Returns the index up to which the entries are unknown.
    pub(super) fn base(&self) -> u64 {
        self.log.base
    }

    /// Returns the last log index, if it is known.
    pub(super) fn last_index(&self) -> Option<u64> {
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
        let offset = usize::try_from(index.checked_sub(log.base)?.checked_sub(1)?).ok()?;
        log.terms.as_ref()?.get(offset).copied()
    }

    /// Replaces the end of the log with `suffix`. Returns the index of the first known entry that
    /// this removes or overwrites.
    pub(super) fn replace_suffix(&mut self, suffix: &LogSuffix) -> Option<u64> {
        let from = suffix.from.max(1);
        let known_to = self.last_index();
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
            log.terms = Some(suffix.terms.clone());
            return None;
        }
        let terms = log.terms.get_or_insert_default();
        let keep = usize::try_from(from - 1 - log.base).unwrap_or(usize::MAX);
        let old = terms.split_off(keep.min(terms.len()));
        terms.extend(&suffix.terms);
        let differs = old.iter().zip(&suffix.terms).position(|(a, b)| a != b);
        let same = differs.unwrap_or(old.len().min(suffix.terms.len()));
        (same < old.len()).then_some(from + same as u64)
    }

    /// Sets the last log index when no terms are given. Returns the index of the first entry that
    /// this removes.
    pub(super) fn set_last_index(&mut self, last: u64) -> Option<u64> {
        let before = self.last_index();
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
        self.log = PartialLog {
            base: end.index,
            base_term: Some(end.term),
            terms: Some(Vec::new()),
            last_index: None,
        };
    }
}
