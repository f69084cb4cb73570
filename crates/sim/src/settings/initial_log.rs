//! The log, term and vote with which a server starts.
//!
//! Textbooks print logs, but rarely current terms and never votes. Yet an entry proves that its
//! term had a leader, and servers that have forgotten that election can elect a second one. For
//! example, if only S1 has an entry of term 2, then S2 and S3 must not be free to elect S2 in term
//! 2. The defaults therefore complete the logs with the terms and votes that rule this out.

use std::cmp::Reverse;

use raftworks_core::{HardState, ServerId, Term};

use super::ClusterSettings;

/// The key that the entries of initial logs write.
pub const INITIAL_KEY: &str = "x";

/// The log that a server has on disk at time zero.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InitialLog {
    /// The server.
    pub server: ServerId,
    /// The term of each entry, starting at index 1. Terms never decrease.
    pub terms: Vec<Term>,
    /// The server's current term, or `None` for the highest term of any initial entry.
    pub term: Option<Term>,
}

impl InitialLog {
    fn last_term(&self) -> Term {
        self.terms.last().copied().unwrap_or_default()
    }
}

impl ClusterSettings {
    /// Returns the initial log of server `id`, if the settings give one.
    pub fn initial_log(&self, id: ServerId) -> Option<&InitialLog> {
        self.logs.iter().find(|log| log.server == id)
    }

    /// Returns the term of server `id` at time zero. It is never below that of its last entry.
    pub fn initial_term(&self, id: ServerId) -> Term {
        if let Some(log) = self.initial_log(id)
            && let Some(term) = log.term
        {
            return term.max(log.last_term());
        }

        let last_terms = self.logs.iter().map(InitialLog::last_term);
        last_terms.max().unwrap_or_default()
    }

    /// Returns the term and the vote of server `id` at time zero. If an initial entry has that
    /// term, the server has already voted in it (§5.2).
    pub fn initial_hard_state(&self, id: ServerId) -> HardState {
        let term = self.initial_term(id);
        HardState {
            term,
            voted_for: self.presumed_leader(term),
        }
    }

    /// Returns the server with the most initial entries of `term`, if it has any. The lowest ID
    /// breaks a tie. That server has reached `term`, so it can never again be a candidate in it.
    fn presumed_leader(&self, term: Term) -> Option<ServerId> {
        let entries = |log: &InitialLog| log.terms.iter().filter(|&&other| other == term).count();
        self.logs
            .iter()
            .filter(|log| entries(log) > 0)
            .max_by_key(|log| (entries(log), Reverse(log.server)))
            .map(|log| log.server)
    }
}
