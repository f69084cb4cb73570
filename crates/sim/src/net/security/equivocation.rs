//! Detects equivocation: two contradictory messages signed by the same server.
//!
//! Only behavior that is impossible for an honest server counts as proof. Even across crashes, an
//! honest server votes once per term, and as leader it creates only one entry per index in its
//! term. Acknowledging an entry and later voting for a candidate that lacks it proves nothing,
//! because another leader may have removed the entry in between.

use std::collections::BTreeMap;
use std::fmt;

use raftworks_core::{Body, Entry, Index, Message, ServerId, Term, Time};

use crate::hash::payload_hash;
use crate::kv::Command;

/// Maximum number of votes, and of entries, to retain. Those from the oldest terms are evicted
/// first.
const MAX_RETAINED_STATEMENTS: usize = 1_000;

/// Evidence that a server signed two contradictory messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EquivocationProof {
    /// Server that signed both messages.
    pub culprit: ServerId,
    /// Term of both messages.
    pub term: Term,
    /// Contradiction between the messages.
    pub equivocation: Equivocation,
    /// Index of the event that delivered the second message.
    pub event: u64,
    /// Virtual time of that event.
    pub time: Time,
}

/// A contradiction between two signed messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Equivocation {
    /// The server voted for both of these candidates.
    Votes(ServerId, ServerId),
    /// The server sent two different entries for this index.
    Entries(Index),
}

impl fmt::Display for EquivocationProof {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let EquivocationProof { culprit, term, .. } = self;
        write!(
            f,
            "server {culprit} signed conflicting messages in term {term}: "
        )?;
        match self.equivocation {
            Equivocation::Votes(one, other) => {
                write!(f, "votes for both server {one} and server {other}")
            }
            Equivocation::Entries(index) => write!(f, "two different values for entry {index}"),
        }
    }
}

/// Tracks signed votes and entries, and collects proofs of equivocation.
#[derive(Clone, Debug, Default)]
pub(crate) struct EquivocationDetector {
    votes: BTreeMap<(Term, ServerId), ServerId>,
    entries: BTreeMap<(Term, ServerId, Index), u64>,
    proofs: Vec<EquivocationProof>,
}

impl EquivocationDetector {
    pub(crate) fn proofs(&self) -> &[EquivocationProof] {
        &self.proofs
    }

    /// Records a delivered message whose signature is valid.
    pub(crate) fn on_signed_message(&mut self, message: &Message<Command>, event: u64, time: Time) {
        let (culprit, term) = (message.from, message.term);
        let equivocation = match &message.body {
            Body::RequestVoteReply { granted: true } => self.record_vote(term, culprit, message.to),
            // A `RequestVote` request implies that the candidate voted for itself.
            Body::RequestVote { .. } => self.record_vote(term, culprit, culprit),
            Body::AppendEntries { entries, .. } => {
                // Record every entry that this leader created, but report only the first conflict.
                let mut first_conflict = None;
                for entry in entries.iter().filter(|entry| entry.term == term) {
                    if let Some(conflict) = self.record_entry(culprit, entry) {
                        first_conflict.get_or_insert(conflict);
                    }
                }
                first_conflict
            }
            _ => None,
        };
        let is_duplicate =
            |proof: &EquivocationProof| proof.culprit == culprit && proof.term == term;
        if let Some(equivocation) = equivocation
            && !self.proofs.iter().any(is_duplicate)
        {
            self.proofs.push(EquivocationProof {
                culprit,
                term,
                equivocation,
                event,
                time,
            });
        }
    }

    fn record_vote(
        &mut self,
        term: Term,
        voter: ServerId,
        candidate: ServerId,
    ) -> Option<Equivocation> {
        let first = *self.votes.entry((term, voter)).or_insert(candidate);
        if self.votes.len() > MAX_RETAINED_STATEMENTS {
            self.votes.pop_first();
        }
        (first != candidate).then_some(Equivocation::Votes(first, candidate))
    }

    fn record_entry(&mut self, leader: ServerId, entry: &Entry<Command>) -> Option<Equivocation> {
        let hash = payload_hash(&entry.payload);
        let key = (entry.term, leader, entry.index);
        let first = *self.entries.entry(key).or_insert(hash);
        if self.entries.len() > MAX_RETAINED_STATEMENTS {
            self.entries.pop_first();
        }
        (first != hash).then_some(Equivocation::Entries(entry.index))
    }
}
