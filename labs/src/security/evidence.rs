//! Proof of equivocation: two conflicting messages signed with the same key.
//!
//! The evidence is self-contained. Anyone can verify it without access to the run or the cluster,
//! and without trusting its source.

use std::fmt;

use raftworks_sim::{Body, Index, Message, Payload, ServerId, Term};
use serde::{Deserialize, Serialize};

use super::sealing::is_signed;

/// Two conflicting messages signed by one server.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Evidence {
    /// ID of the accused server.
    pub server: u64,
    /// The server's hex-encoded Ed25519 public key.
    pub public_key: String,
    /// The two signed messages.
    pub statements: [Statement; 2],
}

/// A hex-encoded message and its signature.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Statement {
    /// The serialized message, exactly as it was sent.
    pub message: String,
    /// The Ed25519 signature of the message.
    pub signature: String,
}

/// An assertion that a server made in a signed message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Claim {
    /// A vote for a candidate.
    Vote {
        /// The term of the election.
        term: Term,
        /// The server that received the vote.
        candidate: ServerId,
    },
    /// The contents of a log entry.
    Entry {
        /// The entry's term.
        term: Term,
        /// The entry's index.
        index: Index,
        /// The entry's command, or `None` for other kinds of entry.
        command: Option<String>,
    },
}

/// Error returned when evidence does not prove equivocation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoEvidence {
    /// The key, a message or a signature is not valid hexadecimal, or the key has the wrong length.
    NotHexadecimal,
    /// A message could not be deserialized.
    Unreadable,
    /// The message with this number (1 or 2) has an invalid signature.
    NotSigned(usize),
    /// The messages are not two conflicting statements by the accused server.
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
    /// Serializes the evidence as pretty-printed JSON.
    pub fn to_json(&self) -> String {
        // Serializing strings and integers cannot fail.
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }

    /// Verifies both signatures and returns the two conflicting claims.
    ///
    /// This proves that the owner of `public_key` equivocated. It does not check that the key
    /// belongs to `server`.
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

/// Returns the conflicting claims, if any, in two messages with the same sender and term.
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
        // Witnesses receive entries without their payloads, which is not a conflict.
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

/// Returns the server that `message` votes for. A vote request implies a vote for its sender.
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
