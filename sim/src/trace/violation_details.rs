//! Defines the details reported when a trace (a recorded execution) is checked against Raft's
//! invariants. A violation comes with evidence, such as the two leaders of one term. An undecided
//! check says which information the trace lacks.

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
    /// A leader committed an entry that is not stored on a majority.
    NotOnMajority {
        /// The leader.
        server: ServerName,
        /// Index of the entry.
        index: u64,
        /// Voters known to lack the entry.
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
    /// Two logs contain an entry with the same index and term, but disagree on the preceding entry.
    LogsDiffer {
        /// The server at which the mismatch was observed.
        server: ServerName,
        /// Index of the shared entry.
        index: u64,
        /// Term of the shared entry.
        term: u64,
        /// Term of the preceding entry on `server`.
        before: u64,
        /// Term of the preceding entry in the other log.
        elsewhere: u64,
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
    /// A server's commit index decreased.
    CommitDecreased {
        /// The affected server.
        server: ServerName,
        /// The previous commit index.
        before: u64,
        /// The new, lower commit index.
        commit: u64,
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
    /// A server's last applied index decreased.
    AppliedDecreased {
        /// The affected server.
        server: ServerName,
        /// The previous last applied index.
        before: u64,
        /// The new, lower last applied index.
        applied: u64,
    },
    /// Two servers applied different entries at the same index.
    AppliedDiffer {
        /// The server at which the conflict was observed.
        server: ServerName,
        /// The conflicting index.
        index: u64,
        /// The server that applied this index first.
        other: ServerName,
    },
}

/// Information that a trace would need to decide an inconclusive check.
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
    /// It is unknown whether some servers store an entry.
    Entry {
        /// Index of the entry.
        index: u64,
        /// The voters whose logs are unknown.
        voters: Vec<ServerName>,
    },
    /// The order of events is unknown. The majority appears only in later lines, which have no
    /// timestamps and may have been logged late.
    Order,
    /// The set of voters is unknown.
    Members,
    /// The files have no common clock, so it is unknown what the voters had stored at the time of a
    /// commit.
    CommonClock,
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
                    "the trace does not show whether {voters} voted for {server} in term {term}"
                )
            }
            MissingData::Entry { index, voters } => {
                let voters = voters.join(", ");
                write!(
                    f,
                    "the trace does not show whether {voters} had entry {index}"
                )
            }
            MissingData::Order => f.write_str(
                "the majority only appears in later lines, and without timestamps the order is \
                 unknown",
            ),
            MissingData::Members => f.write_str("the trace does not list the voters"),
            MissingData::CommonClock => f.write_str(
                "separate files do not show what the voters had stored at the time of the commit",
            ),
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
            ViolationEvidence::NotOnMajority {
                server,
                index,
                without,
                voters,
            } => write!(
                f,
                "server {server} committed entry {index}, which is missing on {} ({} of {voters} \
                 voters)",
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
            ViolationEvidence::LogsDiffer {
                server,
                index,
                term,
                before,
                elsewhere,
            } => write!(
                f,
                "server {server} has entry {index} of term {term} preceded by entry {} of term \
                 {before}, but on another server the preceding entry has term {elsewhere}",
                index.saturating_sub(1)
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
            ViolationEvidence::CommitDecreased {
                server,
                before,
                commit,
            } => write!(
                f,
                "the commit index of server {server} decreased from {before} to {commit}"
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
            ViolationEvidence::AppliedDecreased {
                server,
                before,
                applied,
            } => write!(
                f,
                "server {server} applied entry {applied} after entry {before}"
            ),
            ViolationEvidence::AppliedDiffer {
                server,
                index,
                other,
            } => write!(
                f,
                "server {server} applied a different entry at index {index} than server {other}"
            ),
        }
    }
}
