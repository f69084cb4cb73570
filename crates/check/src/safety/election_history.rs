//! Records which server won each term's election, and what its log contained at that moment. The
//! invariant checker uses these records to check, for example, that no term has two leaders.

use std::sync::Arc;

use raftworks_core::{Index, ServerId, Term};

use super::hashed_log::{HashedEntry, HashedLog};
use super::write_once_map::WriteOnceMap;

/// Maximum number of elections whose logs are retained. More are needed only if a server stays
/// isolated for that many elections.
const MAX_RETAINED_ELECTIONS: usize = 256;

/// A successful election, with the winner's log at that time.
#[derive(Clone, Debug)]
pub(super) struct WonElection {
    pub(super) term: Term,
    pub(super) leader: ServerId,
    pub(super) log: Arc<HashedLog>,
}

impl WonElection {
    /// Returns whether this term's leader has, or once had, the log prefix that ends with this
    /// entry. It either held the entry when elected, or created it afterward.
    pub(super) fn leader_had(&self, index: Index, entry: HashedEntry) -> bool {
        if index.0 <= self.log.len() {
            self.log.get(index) == Some(entry)
        } else {
            // By Log Matching, an entry of this term determines the entire log before it.
            entry.term == self.term
        }
    }
}

/// The leaders of all terms, plus the elections whose logs may still be needed.
#[derive(Clone, Debug, Default)]
pub(super) struct ElectionHistory {
    /// First leader elected in each term.
    leaders: WriteOnceMap<Term, ServerId>,
    /// Sorted by term. Several elections in one term are in the order in which they were won.
    recent: Vec<WonElection>,
}

impl ElectionHistory {
    /// Returns the first leader elected in `term`.
    pub(super) fn leader(&self, term: Term) -> Option<ServerId> {
        self.leaders.get(term)
    }

    /// Returns the latest election in `term`, if it is still retained.
    #[inline]
    pub(super) fn find(&self, term: Term) -> Option<&WonElection> {
        match self.recent.last() {
            Some(last) if last.term == term => Some(last),
            _ => self
                .up_to(term)
                .last()
                .filter(|election| election.term == term),
        }
    }

    /// Returns the election that `leader` won in `term`, or else the latest one in that term. The
    /// two differ only if the term had several leaders.
    pub(super) fn won_by(&self, term: Term, leader: ServerId) -> Option<&WonElection> {
        let latest = self.find(term)?;
        if latest.leader == leader {
            return Some(latest);
        }

        let own = self
            .up_to(term)
            .iter()
            .rev()
            .take_while(|election| election.term == term)
            .find(|election| election.leader == leader);
        Some(own.unwrap_or(latest))
    }

    fn up_to(&self, term: Term) -> &[WonElection] {
        let offset = self.recent.partition_point(|other| other.term <= term);
        &self.recent[..offset]
    }

    /// Returns the retained elections of terms after `term`.
    pub(super) fn after(&self, term: Term) -> &[WonElection] {
        match self.recent.last() {
            Some(last) if last.term > term => &self.recent[self.up_to(term).len()..],
            _ => &[],
        }
    }

    /// Records an election and returns the first leader of its term. Evicts the elections of terms
    /// before `oldest`.
    pub(super) fn add(&mut self, election: WonElection, oldest: Term) -> ServerId {
        self.recent.retain(|other| other.term >= oldest);
        if self.recent.len() >= MAX_RETAINED_ELECTIONS {
            self.recent.remove(0);
        }

        let first = self.leaders.get_or_insert(election.term, election.leader);
        let offset = self.up_to(election.term).len();
        self.recent.insert(offset, election);
        first
    }
}
