//! Defines the evidence that a server equivocated, that is, signed two messages that contradict
//! each other. An example is voting for two candidates in the same term.
//!
//! The evidence is self-contained. Anyone can verify it without access to the run or the cluster,
//! and without trusting its source.

use std::fmt;

use raftworks_sim::{Body, Index, Message, Payload, ServerId, Term};
use serde::{Deserialize, Serialize};

use super::cryptography::verify_signature;

/// Two conflicting messages signed by one server.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Evidence {
    /// ID of the accused server.
    pub server: u64,
    /// The server's hex-encoded Ed25519 public key.
    pub public_key: String,
    /// The two signed messages.
    pub statements: [SignedMessage; 2],
}

/// A hex-encoded message and its signature.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SignedMessage {
    /// The serialized message, exactly as it was sent.
    pub message: String,
    /// The Ed25519 signature of the message.
    pub signature: String,
}

/// An assertion that a server made in a signed message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SignedClaim {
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
pub enum EvidenceError {
    /// The key, a message or a signature is not valid hexadecimal, or the key has the wrong length.
    NotHexadecimal,
    /// A message could not be deserialized.
    Undecodable,
    /// The message with this number (1 or 2) has an invalid signature.
    InvalidSignature(usize),
    /// The messages are not two conflicting statements by the accused server.
    NoContradiction,
}

impl fmt::Display for EvidenceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            EvidenceError::NotHexadecimal => {
                f.write_str("the key, the messages and the signatures must be hexadecimal")
            }
            EvidenceError::Undecodable => f.write_str("one of the messages cannot be decoded"),
            EvidenceError::InvalidSignature(number) => {
                write!(f, "message {number} has an invalid signature")
            }
            EvidenceError::NoContradiction => {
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
    pub fn verify(&self) -> Result<[SignedClaim; 2], EvidenceError> {
        let key = decode_hex(&self.public_key)?;
        let key = key.try_into().map_err(|_| EvidenceError::NotHexadecimal)?;
        let mut messages = Vec::new();
        for (index, statement) in self.statements.iter().enumerate() {
            let message = decode_hex(&statement.message)?;
            if !verify_signature(&key, &message, &decode_hex(&statement.signature)?) {
                return Err(EvidenceError::InvalidSignature(index + 1));
            }
            let decoded = postcard::from_bytes::<Message<String>>(&message);
            messages.push(decoded.map_err(|_| EvidenceError::Undecodable)?);
        }
        let [first, second] = &messages[..] else {
            return Err(EvidenceError::NoContradiction);
        };
        let both = [first, second].map(|message| (message.from, message.term));
        if both != [(ServerId(self.server), first.term); 2] {
            return Err(EvidenceError::NoContradiction);
        }
        find_contradiction(first, second).ok_or(EvidenceError::NoContradiction)
    }
}

/// Returns the conflicting claims, if any, in two messages with the same sender and term.
fn find_contradiction(
    first: &Message<String>,
    second: &Message<String>,
) -> Option<[SignedClaim; 2]> {
    let term = first.term;
    if let (Some(one), Some(other)) = (voted_for(first), voted_for(second)) {
        let vote = |candidate| SignedClaim::Vote { term, candidate };
        return (one != other).then(|| [vote(one), vote(other)]);
    }
    let (one, other) = (entries(first)?, entries(second)?);
    let current_term_entries = one.iter().filter(|entry| entry.term == term);
    current_term_entries.into_iter().find_map(|entry| {
        let mut others = other.iter();
        let same = others.find(|other| (other.index, other.term) == (entry.index, term))?;
        let to_claim = |payload: &Payload<String>| SignedClaim::Entry {
            term,
            index: entry.index,
            command: match payload {
                Payload::Command(command) => Some(command.clone()),
                _ => None,
            },
        };
        let differ = entry.payload != same.payload;
        differ.then(|| [to_claim(&entry.payload), to_claim(&same.payload)])
    })
}

/// Returns the server that `message` votes for. A vote request implies a vote for its sender.
fn voted_for(message: &Message<String>) -> Option<ServerId> {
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

fn decode_hex(digits: &str) -> Result<Vec<u8>, EvidenceError> {
    hex::decode(digits).map_err(|_| EvidenceError::NotHexadecimal)
}
