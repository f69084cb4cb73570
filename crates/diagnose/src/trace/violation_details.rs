//! Defines the details reported when logs are checked against Raft's invariants. A violation comes
//! with evidence, such as the two leaders of one term. An undecided check says which information
//! the logs lack.

use std::fmt;

use super::observation::ServerName;

/// The observed facts that show an invariant violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ViolationEvidence {
    /// Two servers were leaders in the same term.
    TwoLeaders {
        /// The term with two leaders.
        term: u64,
        /// The leader that was observed first.
        first: ServerName,
        /// The leader that was observed second.
        second: ServerName,
    },
    /// A server became leader without votes from a majority.
    NotElected {
        /// The leader.
        server: ServerName,
        /// The leader's term.
        term: u64,
        /// Voters known not to have voted for it.
        without: Vec<ServerName>,
        /// Total number of voters.
        voters: usize,
    },
    /// A server voted for two candidates in one term.
    TwoVotes {
        /// The voter.
        server: ServerName,
        /// The term of both votes.
        term: u64,
        /// The candidate that it voted for first.
        first: ServerName,
        /// The candidate that it voted for second.
        second: ServerName,
    },
    /// A server's term decreased.
    TermDecreased {
        /// The affected server.
        server: ServerName,
        /// The previous term.
        before: u64,
        /// The new, lower term.
        term: u64,
    },
    /// A leader removed an entry from its own log.
    LeaderRemovedEntry {
        /// The leader.
        server: ServerName,
        /// The leader's term.
        term: u64,
        /// Index of the first removed entry.
        index: u64,
    },
    /// A leader lacks a committed entry.
    LeaderMissingEntry {
        /// The leader.
        server: ServerName,
        /// The leader's term.
        term: u64,
        /// Index of the missing entry.
        index: u64,
        /// The earliest term in which the entry was reported as committed.
        in_term: u64,
    },
    /// Two servers committed different entries at the same index.
    CommitsDiffer {
        /// The server at which the conflict was observed.
        server: ServerName,
        /// The conflicting index.
        index: u64,
        /// Term of the entry on `server`.
        term: u64,
        /// The server that committed this index first.
        other: ServerName,
        /// Term of the entry on `other`.
        other_term: u64,
    },
    /// A server's commit index is beyond the end of its log.
    CommitBeyondLog {
        /// The affected server.
        server: ServerName,
        /// Its commit index.
        commit: u64,
        /// Its last log index.
        last: u64,
    },
    /// A server applied an entry beyond its commit index.
    AppliedNotCommitted {
        /// The affected server.
        server: ServerName,
        /// Its last applied index.
        applied: u64,
        /// Its commit index.
        commit: u64,
    },
}

/// Information that the logs would need to decide an inconclusive check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MissingData {
    /// The votes of some servers are unknown.
    Votes {
        /// The leader.
        server: ServerName,
        /// The leader's term.
        term: u64,
        /// The voters whose votes are unknown.
        voters: Vec<ServerName>,
    },
    /// The set of voters is unknown.
    Members,
    /// A server lost a term or vote in a crash. That is safe if it had not been persisted yet.
    Persistence {
        /// The server.
        server: ServerName,
        /// The lost term, or the term of the lost vote.
        term: u64,
    },
}

impl fmt::Display for MissingData {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MissingData::Votes {
                server,
                term,
                voters,
            } => {
                let voters = voters.join(", ");
                write!(
                    f,
                    "the logs do not show whether {voters} voted for {server} in term {term}"
                )
            }
            MissingData::Members => f.write_str("the logs do not list the voters"),
            MissingData::Persistence { server, term } => write!(
                f,
                "server {server} did not keep its term or vote of term {term}, which is safe if it \
                 crashed before persisting it"
            ),
        }
    }
}

impl fmt::Display for ViolationEvidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ViolationEvidence::TwoLeaders {
                term,
                first,
                second,
            } => {
                write!(
                    f,
                    "servers {first} and {second} are both leaders of term {term}"
                )
            }
            ViolationEvidence::NotElected {
                server,
                term,
                without,
                voters,
            } => write!(
                f,
                "server {server} became leader of term {term} without the votes of {} ({} of \
                 {voters} voters)",
                without.join(", "),
                without.len()
            ),
            ViolationEvidence::TwoVotes {
                server,
                term,
                first,
                second,
            } => write!(
                f,
                "server {server} voted for {second} in term {term} after voting for {first}"
            ),
            ViolationEvidence::TermDecreased {
                server,
                before,
                term,
            } => write!(
                f,
                "server {server}'s term decreased from {before} to {term}"
            ),
            ViolationEvidence::LeaderRemovedEntry {
                server,
                term,
                index,
            } => write!(
                f,
                "server {server}, leader of term {term}, removed its entry {index}"
            ),
            ViolationEvidence::LeaderMissingEntry {
                server,
                term,
                index,
                in_term,
            } => write!(
                f,
                "server {server}, leader of term {term}, lacks entry {index}, which was reported \
                 as committed in term {in_term}"
            ),
            ViolationEvidence::CommitsDiffer {
                server,
                index,
                term,
                other,
                other_term,
            } => write!(
                f,
                "server {server} committed entry {index} of term {term}, but server {other} \
                 committed an entry of term {other_term} at that index"
            ),
            ViolationEvidence::CommitBeyondLog {
                server,
                commit,
                last,
            } => write!(
                f,
                "server {server} has commit index {commit}, but its log ends at {last}"
            ),
            ViolationEvidence::AppliedNotCommitted {
                server,
                applied,
                commit,
            } => write!(
                f,
                "server {server} applied entry {applied}, but its commit index is {commit}"
            ),
        }
    }
}
