//! Proofs that a server lied: two messages that it signed, of which one must be false.
//!
//! Only what no honest server ever says is a proof. It votes once in a term, and as a
//! leader it gives an index of its term to one entry, whatever it crashes into. That it
//! acknowledged an entry and votes later for somebody without it proves nothing: another
//! leader may have removed the entry in the meantime.

use std::collections::BTreeMap;
use std::fmt;

use raftworks_core::{Body, Entry, Index, Message, Payload, ServerId, Term, Time};

use crate::command::Command;
use crate::world::hash_of;

/// How many statements are remembered: with more, the oldest terms are forgotten.
const REMEMBERED: usize = 1_000;

/// Two things that a server signed, and that cannot both be true.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Proof {
    /// The server.
    pub culprit: ServerId,
    /// The term in which it said both.
    pub term: Term,
    /// What it said.
    pub said: Said,
    /// The event in which the second one arrived.
    pub event: u64,
    /// When that was.
    pub time: Time,
}

/// What a server said twice, differently.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Said {
    /// That it votes for these two.
    Votes(ServerId, ServerId),
    /// What stands at this index.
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

/// What servers have signed so far.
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

    /// A signed message arrived, and its signature is right.
    pub(crate) fn hear(&mut self, message: &Message<Command>, event: u64, time: Time) {
        let (culprit, term) = (message.from, message.term);
        let said = match &message.body {
            Body::RequestVoteReply { granted: true } => self.voted(term, culprit, message.to),
            // Whoever asks for votes has voted for itself.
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
            // A witness is told less, and nothing else.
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
