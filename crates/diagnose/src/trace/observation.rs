//! Defines `Observation`, the part of a server's state (term, role and so on) that one log message
//! reveals.

use std::sync::Arc;

/// A server's ID, as its log writes it.
pub type ServerName = Arc<str>;

/// The voters of a configuration: one set, or two during joint consensus. No set is empty.
pub(super) type VoterSets = Arc<[Vec<ServerName>]>;

/// A partial record of one server's state at one point in time. `None` means that a value was not
/// reported.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Observation {
    /// The observed server.
    pub server: ServerName,
    /// Timestamp in microseconds, relative to any epoch.
    pub time_us: Option<u64>,
    /// Whether the server has just started, and so has lost its volatile state.
    pub started: bool,
    /// The voters in the server's configuration.
    pub members: Option<VoterSets>,
    /// Current role.
    pub role: Option<ObservedRole>,
    /// Current term.
    pub term: Option<u64>,
    /// Persisted vote in the current term. `Some(None)` means that the server has not voted.
    pub voted_for: Option<Option<ServerName>>,
    /// Index of the last log entry.
    pub last_index: Option<u64>,
    /// Index and term of an entry that is known to be in the log.
    pub entry: Option<(u64, u64)>,
    /// Commit index.
    pub commit_index: Option<u64>,
    /// Highest index applied to the state machine.
    pub last_applied: Option<u64>,
    /// Another server that this one knows to be the leader of its term.
    pub leader: Option<ServerName>,
    /// Another server whose vote this candidate has just received.
    pub vote_from: Option<ServerName>,
    /// Whether a crash may have undone the vote or the leadership before any other server learned
    /// of it.
    pub tentative: bool,
    /// For a restart, a term that the server is known to have persisted before.
    pub persisted_term: Option<u64>,
}

/// A server's role.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ObservedRole {
    /// A follower.
    Follower,
    /// A server that is requesting pre-votes.
    PreCandidate,
    /// A candidate in an election.
    Candidate,
    /// The leader of the current term.
    Leader,
}
