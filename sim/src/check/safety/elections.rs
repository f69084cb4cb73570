//! History of elections: the leader of each term, and its log at the time it won.

use std::sync::Arc;

use raftworks_core::{Index, ServerId, Term};

use super::hashed_log::{Log, Record};
use super::write_once_map::Firsts;

/// Maximum number of elections whose logs are retained. More are needed only if a server stays
/// isolated for that many elections.
const MAX_REMEMBERED: usize = 256;

/// A successful election, with the winner's log at that time.
#[derive(Clone, Debug)]
pub(super) struct Election {
    pub(super) term: Term,
    pub(super) leader: ServerId,
    pub(super) log: Arc<Log>,
}

impl Election {
    /// Returns whether this term's leader has, or once had, the log prefix that ends with this
    /// entry. It either held the entry when elected, or created it afterwards.
    pub(super) fn has(&self, index: Index, record: Record) -> bool {
        if index.0 <= self.log.len() {
            self.log.get(index) == Some(record)
        } else {
            // By Log Matching, an entry of this term determines the entire log before it.
            record.term == self.term
        }
    }
}

/// The leaders of all terms, plus the elections whose logs may still be needed.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    /// First leader elected in each term.
    leaders: Firsts<Term, ServerId>,
    recent: Vec<Election>,
}

impl Elections {
    /// Returns the first leader elected in `term`.
    pub(super) fn leader(&self, term: Term) -> Option<ServerId> {
        self.leaders.get(term)
    }

    /// Returns the latest election in `term`, if it is still retained.
    #[inline]
    pub(super) fn find(&self, term: Term) -> Option<&Election> {
        match self.recent.last() {
            Some(last) if last.term == term => Some(last),
            _ => self.up_to(term).last().filter(|e| e.term == term),
        }
    }

    /// Returns the election that `leader` won in `term`, or else the latest one in that term. The
    /// two differ only if the term had several leaders.
    pub(super) fn won_by(&self, term: Term, leader: ServerId) -> Option<&Election> {
        let latest = self.find(term)?;
        if latest.leader == leader {
            return Some(latest);
        }
        let same = self.up_to(term).iter().rev().take_while(|e| e.term == term);
        let mut others = same.filter(|election| election.leader == leader);
        Some(others.next().unwrap_or(latest))
    }

    fn up_to(&self, term: Term) -> &[Election] {
        let place = self.recent.partition_point(|known| known.term <= term);
        &self.recent[..place]
    }

    /// Returns the retained elections of terms after `term`.
    pub(super) fn after(&self, term: Term) -> &[Election] {
        match self.recent.last() {
            Some(last) if last.term > term => &self.recent[self.up_to(term).len()..],
            _ => &[],
        }
    }

    /// Records an election and returns the first leader of its term. Evicts the elections of terms
    /// before `oldest`.
    pub(super) fn add(&mut self, election: Election, oldest: Term) -> ServerId {
        self.recent.retain(|known| known.term >= oldest);
        if self.recent.len() >= MAX_REMEMBERED {
            self.recent.remove(0);
        }
        let first = self.leaders.first(election.term, election.leader);
        let place = self.up_to(election.term).len();
        self.recent.insert(place, election);
        first
    }
}
