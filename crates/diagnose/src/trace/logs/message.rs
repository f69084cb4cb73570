//! The log messages that reveal a server's state, independent of their wording.

use std::sync::Arc;

use crate::trace::{Observation, ObservedRole, ServerName};

/// The meaning of a log message. `term` is the server's current term.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Message {
    /// The server has loaded its state from the disk.
    Started {
        term: u64,
        commit: u64,
        applied: u64,
        last_index: u64,
        last_term: u64,
    },
    /// The server has changed its role or term.
    Became { role: ObservedRole, term: u64 },
    /// The server has applied a configuration.
    Configured {
        voters: Vec<ServerName>,
        outgoing: Vec<ServerName>,
    },
    /// The candidate has requested a vote.
    RequestedVote { term: u64, last_index: u64 },
    /// The server has handled a request for a vote or pre-vote.
    HandledVoteRequest {
        term: u64,
        last_index: u64,
        /// The server's vote before the request.
        earlier_vote: Option<ServerName>,
        /// The candidate, if the server granted a real vote.
        granted_to: Option<ServerName>,
    },
    /// The candidate has received a vote.
    ReceivedVote { term: u64, voter: ServerName },
    /// The server has learned who leads its term.
    RecognizedLeader { term: u64, leader: ServerName },
    /// The server has installed a snapshot.
    RestoredSnapshot { last_index: u64, last_term: u64 },
}

impl Message {
    /// Parses the role in a message such as `became pre-candidate at term 3`.
    pub(super) fn became(role: &str, term: u64) -> Option<Message> {
        let role = match role {
            "follower" => ObservedRole::Follower,
            "pre-candidate" => ObservedRole::PreCandidate,
            "candidate" => ObservedRole::Candidate,
            "leader" => ObservedRole::Leader,
            _ => return None,
        };
        Some(Message::Became { role, term })
    }

    /// Returns what the message says about `server`.
    pub(super) fn into_observations(self, server: &ServerName) -> Vec<Observation> {
        let sample = Observation {
            server: Arc::clone(server),
            ..Observation::default()
        };
        let state = |role: ObservedRole, term: u64| Observation {
            role: Some(role),
            term: Some(term),
            voted_for: (role == ObservedRole::Candidate).then(|| Some(Arc::clone(server))),
            ..sample.clone()
        };
        vec![match self {
            Message::Started {
                term,
                commit,
                applied,
                last_index,
                last_term,
            } => Observation {
                started: true,
                members: Some(Arc::default()),
                commit_index: Some(commit),
                last_applied: Some(applied),
                last_index: Some(last_index),
                entry: entry(last_index, last_term),
                ..state(ObservedRole::Follower, term)
            },
            Message::Became { role, term } => state(role, term),
            Message::Configured { voters, outgoing } => {
                let sets = [voters, outgoing].into_iter();
                Observation {
                    members: Some(sets.filter(|set| !set.is_empty()).collect()),
                    ..sample
                }
            }
            Message::RequestedVote { term, last_index } => Observation {
                last_index: Some(last_index),
                ..state(ObservedRole::Candidate, term)
            },
            Message::HandledVoteRequest {
                term,
                last_index,
                earlier_vote,
                granted_to,
            } => {
                let mut votes = vec![earlier_vote.clone().or(granted_to.clone())];
                votes.extend(earlier_vote.and(granted_to).map(Some));
                votes.dedup();
                let with_vote = |vote: Option<ServerName>| Observation {
                    term: Some(term),
                    last_index: Some(last_index),
                    voted_for: Some(vote),
                    ..sample.clone()
                };
                return votes.into_iter().map(with_vote).collect();
            }
            Message::ReceivedVote { term, voter } => Observation {
                vote_from: Some(voter).filter(|voter| voter != server),
                ..state(ObservedRole::Candidate, term)
            },
            Message::RecognizedLeader { term, leader } if leader == *server => {
                state(ObservedRole::Leader, term)
            }
            Message::RecognizedLeader { term, leader } => Observation {
                leader: Some(leader),
                ..state(ObservedRole::Follower, term)
            },
            Message::RestoredSnapshot {
                last_index,
                last_term,
            } => Observation {
                commit_index: Some(last_index),
                entry: entry(last_index, last_term),
                ..sample
            },
        }]
    }
}

/// Returns the entry with this index and term. Zero stands for an empty log or an unknown term.
fn entry(index: u64, term: u64) -> Option<(u64, u64)> {
    let exists = index > 0 && term > 0;
    exists.then_some((index, term))
}
