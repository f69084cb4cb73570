//! What was seen where a claim did not hold.

use std::fmt;

use super::observation::Name;

/// What was seen where a claim did not hold.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Evidence {
    /// Two leaders of one term.
    TwoLeaders {
        /// The term.
        term: u64,
        /// Who led it first.
        first: Name,
        /// Who leads it, too.
        second: Name,
    },
    /// A leader for whom no majority voted.
    NotElected {
        /// The server.
        server: Name,
        /// The term that it leads.
        term: u64,
        /// Voters that did not vote for it.
        without: Vec<Name>,
        /// How many voters there are.
        voters: usize,
    },
    /// A leader committed what no majority has.
    NotOnMajority {
        /// The server.
        server: Name,
        /// The entry.
        index: u64,
        /// Voters that do not have it.
        without: Vec<Name>,
        /// How many voters there are.
        voters: usize,
    },
    /// Two votes in one term.
    TwoVotes {
        /// The server.
        server: Name,
        /// The term.
        term: u64,
        /// For whom it voted.
        first: Name,
        /// For whom it votes now.
        second: Name,
    },
    /// A term that is older than the one before.
    OlderTerm {
        /// The server.
        server: Name,
        /// The term before.
        before: u64,
        /// The term now.
        term: u64,
    },
    /// A leader removed an entry of its own.
    LeaderRemoved {
        /// The server.
        server: Name,
        /// The term that it leads.
        term: u64,
        /// The first entry that is gone.
        index: u64,
    },
    /// The same entry follows different ones.
    LogsDiffer {
        /// The server.
        server: Name,
        /// The entry.
        index: u64,
        /// Its term.
        term: u64,
        /// The term of the entry before, here.
        before: u64,
        /// The term of the entry before, at another server.
        elsewhere: u64,
    },
    /// A leader lacks what was committed.
    LeaderLacks {
        /// The server.
        server: Name,
        /// The term that it leads.
        term: u64,
        /// The entry.
        index: u64,
        /// The term in which it was called committed.
        in_term: u64,
    },
    /// Two servers call different entries committed.
    CommitsDiffer {
        /// The server.
        server: Name,
        /// The entry.
        index: u64,
        /// The term of its entry.
        term: u64,
        /// Another server.
        other: Name,
        /// The term of the entry of that one.
        other_term: u64,
    },
    /// A commit index that is lower than the one before.
    CommitFell {
        /// The server.
        server: Name,
        /// The commit index before.
        before: u64,
        /// The commit index now.
        commit: u64,
    },
    /// Something is called committed that is not there.
    CommittedNotThere {
        /// The server.
        server: Name,
        /// What it calls committed.
        commit: u64,
        /// Where its log ends.
        last: u64,
    },
    /// Something is applied that is not committed.
    AppliedNotCommitted {
        /// The server.
        server: Name,
        /// What it applied.
        applied: u64,
        /// What it calls committed.
        commit: u64,
    },
    /// Something is applied again.
    AppliedFell {
        /// The server.
        server: Name,
        /// What it had applied.
        before: u64,
        /// What it applied after that.
        applied: u64,
    },
    /// Two servers applied different entries.
    AppliedDiffer {
        /// The server.
        server: Name,
        /// The index.
        index: u64,
        /// Another server.
        other: Name,
    },
}

/// What a trace would have to say for a claim to be judged at some moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Missing {
    /// For whom these servers voted.
    Votes {
        /// The leader.
        server: Name,
        /// The term that it leads.
        term: u64,
        /// Of whom it is not known whether they voted for it.
        of: Vec<Name>,
    },
    /// Whether these servers have an entry.
    Entry {
        /// The entry.
        index: u64,
        /// Of whom it is not known.
        of: Vec<Name>,
    },
    /// Which came first: what makes it true stands further on, and lines without a time
    /// may have arrived late.
    Order,
    /// Who votes.
    Members,
}

impl fmt::Display for Missing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Missing::Votes { server, term, of } => {
                let of = of.join(", ");
                write!(
                    f,
                    "the trace does not show whether {of} voted for {server} in term {term}"
                )
            }
            Missing::Entry { index, of } => {
                let of = of.join(", ");
                write!(f, "the trace does not show whether {of} had entry {index}")
            }
            Missing::Order => f.write_str(
                "the majority only appears in later lines, and without timestamps the order is \
                 unknown",
            ),
            Missing::Members => f.write_str("the trace does not list the voters"),
        }
    }
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Evidence::TwoLeaders {
                term,
                first,
                second,
            } => {
                write!(f, "servers {first} and {second} both lead term {term}")
            }
            Evidence::NotElected {
                server,
                term,
                without,
                voters,
            } => write!(
                f,
                "server {server} leads term {term} without the votes of {} ({} of {voters} voters)",
                without.join(", "),
                without.len()
            ),
            Evidence::NotOnMajority {
                server,
                index,
                without,
                voters,
            } => write!(
                f,
                "server {server} commits entry {index}, which is missing on {} ({} of {voters} \
                 voters)",
                without.join(", "),
                without.len()
            ),
            Evidence::TwoVotes {
                server,
                term,
                first,
                second,
            } => write!(
                f,
                "server {server} votes for {second} in term {term} after voting for {first}"
            ),
            Evidence::OlderTerm {
                server,
                before,
                term,
            } => write!(f, "server {server} goes from term {before} to term {term}"),
            Evidence::LeaderRemoved {
                server,
                term,
                index,
            } => write!(
                f,
                "server {server}, leader of term {term}, removed its entry {index}"
            ),
            Evidence::LogsDiffer {
                server,
                index,
                term,
                before,
                elsewhere,
            } => write!(
                f,
                "server {server} has entry {index} of term {term} after an entry {} of term \
                 {before}, and another server after one of term {elsewhere}",
                index.saturating_sub(1)
            ),
            Evidence::LeaderLacks {
                server,
                term,
                index,
                in_term,
            } => write!(
                f,
                "server {server}, leader of term {term}, lacks entry {index}, which was reported \
                 as committed in term {in_term}"
            ),
            Evidence::CommitsDiffer {
                server,
                index,
                term,
                other,
                other_term,
            } => write!(
                f,
                "server {server} commits entry {index} of term {term}, but server {other} \
                 committed one of term {other_term}"
            ),
            Evidence::CommitFell {
                server,
                before,
                commit,
            } => write!(
                f,
                "server {server} goes back from commit index {before} to {commit}"
            ),
            Evidence::CommittedNotThere {
                server,
                commit,
                last,
            } => write!(
                f,
                "server {server} has commit index {commit}, but its log ends at {last}"
            ),
            Evidence::AppliedNotCommitted {
                server,
                applied,
                commit,
            } => write!(
                f,
                "server {server} applied entry {applied}, but its commit index is {commit}"
            ),
            Evidence::AppliedFell {
                server,
                before,
                applied,
            } => write!(
                f,
                "server {server} applied entry {before} and then entry {applied}"
            ),
            Evidence::AppliedDiffer {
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
