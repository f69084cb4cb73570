//! Detects equivocation: two contradictory messages signed by the same server.
//!
//! Only behavior that is impossible for an honest server counts as proof. Even across crashes, an
//! honest server votes once per term, and as leader it creates only one entry per index in its
//! term. Acknowledging an entry and later voting for a candidate that lacks it proves nothing,
//! because another leader may have removed the entry in between.

use std::collections::BTreeMap;
use std::fmt;

use raftworks_core::{Body, Entry, Index, Message, Payload, ServerId, Term, Time};

use crate::node::command::Command;
use crate::replay::event_hash::hash_of;

/// Maximum number of votes, and of entries, to retain. Those from the oldest terms are evicted
/// first.
const REMEMBERED: usize = 1_000;

/// Evidence that a server signed two contradictory messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Proof {
    /// Server that signed both messages.
    pub culprit: ServerId,
    /// Term of both messages.
    pub term: Term,
    /// Contradiction between the messages.
    pub said: Said,
    /// Index of the event that delivered the second message.
    pub event: u64,
    /// Virtual time of that event.
    pub time: Time,
}

/// A contradiction between two signed messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Said {
    /// The server voted for both of these candidates.
    Votes(ServerId, ServerId),
    /// The server sent two different entries for this index.
    Entries(Index),
}

impl fmt::Display for Proof {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Proof { culprit, term, .. } = self;
        write!(f, "server {culprit} signed that in term {term} ")?;
        match self.said {
            Said::Votes(one, other) => {
                write!(f, "it votes for server {one} and for server {other}")
            }
            Said::Entries(index) => write!(f, "entry {index} has two different values"),
        }
    }
}

/// Tracks signed votes and entries, and collects proofs of equivocation.
#[derive(Clone, Debug, Default)]
pub(crate) struct Statements {
    votes: BTreeMap<(Term, ServerId), ServerId>,
    entries: BTreeMap<(Term, ServerId, Index), u64>,
    proofs: Vec<Proof>,
}

impl Statements {
    pub(crate) fn proofs(&self) -> &[Proof] {
        &self.proofs
    }

    /// Records a delivered message whose signature is valid.
    pub(crate) fn hear(&mut self, message: &Message<Command>, event: u64, time: Time) {
        let (culprit, term) = (message.from, message.term);
        let said = match &message.body {
            Body::RequestVoteReply { granted: true } => self.voted(term, culprit, message.to),
            // A `RequestVote` request implies that the candidate voted for itself.
            Body::RequestVote { .. } => self.voted(term, culprit, culprit),
            Body::AppendEntries { entries, .. } => {
                let own = entries.iter().filter(|entry| entry.term == term);
                own.fold(None, |said, entry| said.or(self.sent(culprit, entry)))
            }
            _ => None,
        };
        let known = |proof: &Proof| proof.culprit == culprit && proof.term == term;
        if let Some(said) = said
            && !self.proofs.iter().any(known)
        {
            self.proofs.push(Proof {
                culprit,
                term,
                said,
                event,
                time,
            });
        }
    }

    fn voted(&mut self, term: Term, voter: ServerId, candidate: ServerId) -> Option<Said> {
        let first = *self.votes.entry((term, voter)).or_insert(candidate);
        if self.votes.len() > REMEMBERED {
            self.votes.pop_first();
        }
        (first != candidate).then_some(Said::Votes(first, candidate))
    }

    fn sent(&mut self, leader: ServerId, entry: &Entry<Command>) -> Option<Said> {
        if entry.payload == Payload::Omitted {
            // Omitting the payload for a witness does not contradict the full entry.
            return None;
        }
        let hash = hash_of(&entry.payload);
        let place = (entry.term, leader, entry.index);
        let first = *self.entries.entry(place).or_insert(hash);
        if self.entries.len() > REMEMBERED {
            self.entries.pop_first();
        }
        (first != hash).then_some(Said::Entries(entry.index))
    }
}
