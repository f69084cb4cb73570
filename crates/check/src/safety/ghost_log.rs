//! The invariant checker's own record of which log entries are committed. It is called the *ghost
//! log* because it exists only for checking, and no server can see it.
//!
//! An entry is committed once a quorum has persisted it, or a later entry, while their current term
//! was that entry's term (§5.4.2). The core's commit indexes play no part in this, since a buggy
//! server may be wrong about them. For external nodes, the ghost log follows their reports instead.

use std::sync::Arc;

use raftworks_core::{Index, Term};
use raftworks_sim::chunked_vec::ChunkedVec;

use super::hashed_log::HashedLog;
use super::quorum::QuorumConfig;

/// The committed log, with the term in which each entry was committed.
#[derive(Clone, Debug)]
pub(super) struct GhostLog {
    log: HashedLog,
    /// Lowest term in which each entry is known to have been committed. The terms never decrease
    /// along the log, because committing an entry also commits all earlier ones.
    terms: ChunkedVec<Term>,
    /// Committed configurations in log order, starting with the cluster's initial one.
    configurations: Arc<Vec<QuorumConfig>>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct ExtendResult {
    /// Whether an entry is newly committed, or was committed in a lower term than previously known.
    pub(super) changed: bool,
    /// Index at which the new log disagrees with the committed log, if it does.
    pub(super) conflict: Option<Index>,
}

impl GhostLog {
    pub(super) fn new(first: QuorumConfig) -> GhostLog {
        GhostLog {
            log: HashedLog::default(),
            terms: ChunkedVec::default(),
            configurations: Arc::new(vec![first]),
        }
    }

    pub(super) fn log(&self) -> &HashedLog {
        &self.log
    }

    /// Returns the index of the last committed entry.
    pub(super) fn last(&self) -> Index {
        Index(self.log.len())
    }

    /// Returns the lowest term in which the entry at `index` is known to have been committed.
    pub(super) fn commit_term_at(&self, index: Index) -> Option<Term> {
        let offset = (index.0 as usize).checked_sub(1)?;
        self.terms.get(offset).copied()
    }

    /// Returns the term in which the last entry was committed.
    pub(super) fn latest_term(&self) -> Term {
        self.terms.last().copied().unwrap_or_default()
    }

    /// Returns the configuration in effect at `index`.
    pub(super) fn configuration_at(&self, index: Index) -> &QuorumConfig {
        self.configurations
            .iter()
            .rfind(|config| config.index <= index)
            .unwrap_or(&self.configurations[0])
    }

    pub(super) fn latest_configuration(&self) -> &QuorumConfig {
        self.configurations
            .last()
            .unwrap_or(&self.configurations[0])
    }

    pub(super) fn push_configuration(&mut self, quorum_config: QuorumConfig) {
        if quorum_config.index > self.latest_configuration().index {
            Arc::make_mut(&mut self.configurations).push(quorum_config);
        }
    }

    /// Records that `log` was committed up to `index` in `term`.
    pub(super) fn extend(&mut self, log: &HashedLog, index: Index, term: Term) -> ExtendResult {
        let known = self.log.len();
        let last_known = Index(known.min(index.0));
        if !self.log.agrees_with(log, last_known) {
            return ExtendResult {
                changed: false,
                conflict: Some(last_known),
            };
        }

        let mut changed = false;
        for index in known + 1..=index.0 {
            if let Some(record) = log.get(Index(index)) {
                self.log.push(record);
                self.terms.push(term);
                changed = true;
            }
        }

        // A commit in an older term can be discovered late.
        changed |= self.lower_commit_terms(last_known, term);

        debug_assert_eq!(self.terms.len() as u64, self.log.len());
        ExtendResult {
            changed,
            conflict: None,
        }
    }

    /// Lowers the commit terms of the entries up to `last` to at most `term`. Returns whether any
    /// changed.
    #[inline]
    fn lower_commit_terms(&mut self, last: Index, term: Term) -> bool {
        let mut changed = false;
        for offset in (0..last.0 as usize).rev() {
            // The terms are sorted, so all earlier ones are low enough too.
            if self.terms.get(offset).is_none_or(|known| *known <= term) {
                break;
            }
            if let Some(known) = self.terms.get_mut(offset) {
                *known = term;
                changed = true;
            }
        }
        changed
    }

    /// Discards all entries after `kept`, as if they had never been committed.
    pub(super) fn discard_after(&mut self, kept: Index) {
        self.log.truncate_from(kept.next());
        self.terms.truncate(kept.0 as usize);
        Arc::make_mut(&mut self.configurations).retain(|config| config.index <= kept);
    }

    /// Returns the index and commit term of the first entry that was committed before `term` and is
    /// missing from `log`.
    pub(super) fn first_missing(&self, log: &HashedLog, term: Term) -> Option<(Index, Term)> {
        // Commit terms are sorted, so the entries that were committed before `term` form a prefix.
        let required = self
            .terms
            .partition_point(|&committed_in| committed_in < term);
        if self.log.agrees_with(log, Index(required as u64)) {
            return None;
        }

        let first = self.log.last_common_index(log).next();
        Some((first, self.commit_term_at(first)?))
    }
}
