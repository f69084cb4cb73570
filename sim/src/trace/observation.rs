//! Defines `Observation`, a record of one server's state (term, role, log and so on) in a trace
//! from any Raft implementation. Only the server's name is required, because implementations differ
//! in what they report.

use std::sync::Arc;

/// A server's name. It is a string because other implementations may not use numeric IDs.
pub type ServerName = Arc<str>;

/// A partial record of one server's state at one point in time. `None` means that a value was not
/// reported.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct Observation {
    /// The observed server.
    pub server: ServerName,
    /// Timestamp in microseconds, relative to any epoch.
    pub time_us: Option<u64>,
    /// Whether the server has just started, and so has lost its volatile state.
    pub started: bool,
    /// Whether the server has lost its disk, which invalidates everything known about it.
    pub wiped: bool,
    /// Whether the server is only sampled from now on, so that changes may go unreported.
    pub sampled: bool,
    /// The voters in the server's configuration: one set, or two during joint consensus.
    pub members: Option<Arc<[ObservedVoters]>>,
    /// Current role.
    pub role: Option<ObservedRole>,
    /// Current term.
    pub term: Option<u64>,
    /// Persisted vote in the current term. `Some(None)` means that the server has not voted.
    pub voted_for: Option<Option<ServerName>>,
    /// Last entry of the snapshot that replaces the start of the log.
    pub snapshot: Option<SnapshotEnd>,
    /// The log from some index to its end.
    pub log: Option<LogSuffix>,
    /// Index of the last log entry.
    pub last_index: Option<u64>,
    /// `(index, term)` pairs of individual entries known to be in the log.
    pub has: Vec<(u64, u64)>,
    /// Commit index.
    pub commit_index: Option<u64>,
    /// Highest index applied to the state machine.
    pub last_applied: Option<u64>,
    /// Entries applied since the previous observation.
    pub applied: Vec<AppliedCommand>,
    /// The learners in the configuration of `members`.
    pub learners: Vec<ServerName>,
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

/// A set of voters and its quorum sizes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ObservedVoters {
    /// Names of the voters.
    pub names: Vec<ServerName>,
    /// Number of votes needed to elect a leader.
    pub election: usize,
    /// Number of voters that must store an entry to commit it.
    pub commit: usize,
}

impl ObservedVoters {
    /// Creates a voter set with simple majority quorums.
    pub fn majority(names: Vec<ServerName>) -> ObservedVoters {
        let majority = names.len() / 2 + 1;
        ObservedVoters {
            names,
            election: majority,
            commit: majority,
        }
    }
}

/// A server's role.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ObservedRole {
    /// A follower, or a pre-candidate in a format that does not distinguish them.
    Follower,
    /// A server that is requesting pre-votes.
    PreCandidate,
    /// A candidate in an election.
    Candidate,
    /// The leader of the current term.
    Leader,
}

impl ObservedRole {
    /// Returns the name of the role as it appears in JSON.
    pub fn name(self) -> &'static str {
        match self {
            ObservedRole::Follower | ObservedRole::PreCandidate => "follower",
            ObservedRole::Candidate => "candidate",
            ObservedRole::Leader => "leader",
        }
    }
}

/// The terms of all entries from some index to the end of a log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogSuffix {
    /// Index of the first entry.
    pub from: u64,
    /// Term of each entry, up to the end of the log.
    pub terms: Vec<u64>,
}

/// The last entry that a snapshot covers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SnapshotEnd {
    /// Index of that entry.
    pub index: u64,
    /// Term of that entry.
    pub term: u64,
}

/// An entry that a state machine applied.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AppliedCommand {
    /// Log index of the entry.
    pub index: u64,
    /// A fingerprint of the command, such as a hash. It must be equal exactly when the commands are
    /// equal.
    pub value: Arc<str>,
}
