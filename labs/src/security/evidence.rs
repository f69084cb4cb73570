//! Evidence that a server lied: two messages with its signature, of which one must be false.
//! Whoever has it can check it without the run, the cluster, or trust in anybody.

use std::fmt;

use raftworks_sim::{Body, Index, Message, Payload, ServerId, Term};
use serde::{Deserialize, Serialize};

use super::sealing::is_signed;

/// Two messages that contradict each other, signed by one server.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Evidence {
    /// The server.
    pub server: u64,
    /// Its public key, in hexadecimal digits.
    pub public_key: String,
    /// What it said.
    pub statements: [Statement; 2],
}

/// A message and the signature under it, in hexadecimal digits.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Statement {
    /// The message, as it was sent.
    pub message: String,
    /// The signature.
    pub signature: String,
}

/// What a server said.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Claim {
    /// For whom it votes.
    Vote {
        /// In this term.
        term: Term,
        /// For this server.
        candidate: ServerId,
    },
    /// What stands at an index.
    Entry {
        /// Since this term.
        term: Term,
        /// There.
        index: Index,
        /// The command, if it is one.
        command: Option<String>,
    },
}

/// What is wrong with evidence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoEvidence {
    /// A key, a message or a signature is no even number of hexadecimal digits.
    NotHexadecimal,
    /// A message cannot be read.
    Unreadable,
    /// This message, the first or the second, does not bear the server's signature.
    NotSigned(usize),
    /// An honest server may say both.
    NoContradiction,
}

impl fmt::Display for NoEvidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NoEvidence::NotHexadecimal => {
                f.write_str("the key, the messages and the signatures must be hexadecimal")
            }
            NoEvidence::Unreadable => f.write_str("one of the messages cannot be decoded"),
            NoEvidence::NotSigned(place) => {
                write!(f, "message {place} has an invalid signature")
            }
            NoEvidence::NoContradiction => {
                f.write_str("the two messages do not contradict each other")
            }
        }
    }
}

impl Evidence {
    /// As JSON, for everybody to check.
    pub fn to_json(&self) -> String {
        // Text and numbers can always be written.
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }

    /// Checks it. Returns the two things that the server said.
    pub fn check(&self) -> Result<[Claim; 2], NoEvidence> {
        let key = bytes(&self.public_key)?;
        let key = key.try_into().map_err(|_| NoEvidence::NotHexadecimal)?;
        let mut messages = Vec::new();
        for (place, statement) in self.statements.iter().enumerate() {
            let message = bytes(&statement.message)?;
            if !is_signed(&key, &message, &bytes(&statement.signature)?) {
                return Err(NoEvidence::NotSigned(place + 1));
            }
            let read = postcard::from_bytes::<Message<String>>(&message);
            messages.push(read.map_err(|_| NoEvidence::Unreadable)?);
        }
        let [first, second] = &messages[..] else {
            return Err(NoEvidence::NoContradiction);
        };
        let both = [first, second].map(|message| (message.from, message.term));
        if both != [(ServerId(self.server), first.term); 2] {
            return Err(NoEvidence::NoContradiction);
        }
        contradiction(first, second).ok_or(NoEvidence::NoContradiction)
    }
}

/// What one server says in both messages of one term, where only one can be true.
fn contradiction(first: &Message<String>, second: &Message<String>) -> Option<[Claim; 2]> {
    let term = first.term;
    if let (Some(one), Some(other)) = (voted(first), voted(second)) {
        let vote = |candidate| Claim::Vote { term, candidate };
        return (one != other).then(|| [vote(one), vote(other)]);
    }
    let (one, other) = (entries(first)?, entries(second)?);
    let own = one.iter().filter(|entry| entry.term == term);
    own.into_iter().find_map(|entry| {
        let mut others = other.iter();
        let same = others.find(|other| (other.index, other.term) == (entry.index, term))?;
        // A witness is told less, and nothing else.
        let omitted = [&entry.payload, &same.payload].contains(&&Payload::Omitted);
        let says = |payload: &Payload<String>| Claim::Entry {
            term,
            index: entry.index,
            command: match payload {
                Payload::Command(command) => Some(command.clone()),
                _ => None,
            },
        };
        let differ = entry.payload != same.payload && !omitted;
        differ.then(|| [says(&entry.payload), says(&same.payload)])
    })
}

/// For whom a message gives a vote. Whoever asks for votes has voted for itself.
fn voted(message: &Message<String>) -> Option<ServerId> {
    match message.body {
        Body::RequestVoteReply { granted: true } => Some(message.to),
        Body::RequestVote { .. } => Some(message.from),
        _ => None,
    }
}

fn entries(message: &Message<String>) -> Option<&[raftworks_sim::Entry<String>]> {
    match &message.body {
        Body::AppendEntries { entries, .. } => Some(entries),
        _ => None,
    }
}

fn bytes(digits: &str) -> Result<Vec<u8>, NoEvidence> {
    hex::decode(digits).map_err(|_| NoEvidence::NotHexadecimal)
}
