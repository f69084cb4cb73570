//! The state that the invariant checker tracks for each server. It is built only from what is
//! visible outside the server, such as its term, role and commit index.

use raftworks_core::{HardState, Index, Position, Role, ServerId, Term};

use super::external::ExternalRecord;
use super::hashed_log::HashedLog;
use super::leader_record::LeaderRecord;
use super::quorum::{ConfigurationHistory, QuorumConfig, ServerSet, server_bit};
use super::write_once_map::WriteOnceMap;

/// Publicly visible state of a server after an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ObservedState {
    /// Current term.
    pub(crate) term: Term,
    /// Candidate that the server voted for in the current term.
    pub(crate) voted_for: Option<ServerId>,
    /// Current role.
    pub(crate) role: Role,
    /// Commit index.
    pub(crate) commit: Index,
    /// Index of the last applied entry.
    pub(crate) applied: Index,
    /// Index of the last log entry.
    pub(crate) last: Index,
    /// Log index of the configuration in use.
    pub(crate) configuration: Index,
}

impl Default for ObservedState {
    fn default() -> ObservedState {
        ObservedState {
            term: Term(0),
            voted_for: None,
            role: Role::Follower,
            commit: Index::ZERO,
            applied: Index::ZERO,
            last: Index::ZERO,
            configuration: Index::ZERO,
        }
    }
}

/// A `RequestVote` message to the core, kept until the end of the event reveals the vote.
#[derive(Clone, Copy, Debug)]
pub(super) struct DeliveredRequest {
    pub(super) candidate: ServerId,
    pub(super) term: Term,
    /// The end of the candidate's log.
    pub(super) last: Position,
}

/// A vote request, as the voter received it.
#[derive(Clone, Copy, Debug)]
pub(super) struct VoteRequest {
    pub(super) candidate: ServerId,
    pub(super) term: Term,
    /// The end of the candidate's log.
    pub(super) theirs: Position,
    /// The end of the voter's log.
    pub(super) own: Position,
}

impl VoteRequest {
    /// Returns whether the candidate's log is at least as up to date as the voter's (§5.4.1).
    pub(super) fn is_up_to_date(&self) -> bool {
        (self.theirs.term, self.theirs.index) >= (self.own.term, self.own.index)
    }
}

/// Votes delivered to a candidate in its latest term.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ReceivedVotes {
    term: Term,
    votes: ServerSet,
}

impl ReceivedVotes {
    /// Records a delivered vote, ignoring those from older terms.
    pub(super) fn add(&mut self, term: Term, voter: ServerId) {
        if term > self.term {
            *self = ReceivedVotes { term, votes: 0 };
        }
        if term == self.term {
            self.votes |= server_bit(voter);
        }
    }

    /// Returns whether the votes of a later term have replaced those of `term`.
    pub(super) fn has_forgotten(&self, term: Term) -> bool {
        self.term > term
    }

    /// Returns the votes received in `term`.
    pub(super) fn in_term(&self, term: Term) -> ServerSet {
        if term == self.term { self.votes } else { 0 }
    }
}

/// Everything that the checker tracks about one server.
#[derive(Clone, Debug)]
pub(super) struct ServerRecord {
    /// In-memory log.
    pub(super) memory: HashedLog,
    /// The configurations in `memory`.
    pub(super) configurations: ConfigurationHistory,
    /// Log on disk.
    pub(super) durable: HashedLog,
    pub(super) durable_configurations: ConfigurationHistory,
    /// Term and vote on disk.
    pub(super) hard_state: HardState,
    /// Initial configuration, which applies again if the disk is erased.
    pub(super) initial_configuration: QuorumConfig,
    /// Candidate that the server voted for in each term.
    pub(super) votes: WriteOnceMap<Term, ServerId>,
    pub(super) received_votes: ReceivedVotes,
    /// The vote request that was delivered in the current event.
    pub(super) vote_request: Option<DeliveredRequest>,
    /// The state that the server showed last. `reset_to_disk` keeps it.
    pub(super) observed: ObservedState,
    /// Index of the last entry that the state machine applied or was restored to.
    pub(super) applied: Index,
    pub(super) leadership: LeaderRecord,
    /// Whether the configuration may have changed since it was last checked.
    pub(super) configuration_dirty: bool,
    pub(super) external: Box<ExternalRecord>,
}

impl ServerRecord {
    pub(super) fn new(servers: usize, initial_configuration: QuorumConfig) -> ServerRecord {
        ServerRecord {
            memory: HashedLog::default(),
            configurations: ConfigurationHistory::new(initial_configuration),
            durable: HashedLog::default(),
            durable_configurations: ConfigurationHistory::new(initial_configuration),
            hard_state: HardState::default(),
            initial_configuration,
            votes: WriteOnceMap::default(),
            received_votes: ReceivedVotes::default(),
            vote_request: None,
            observed: ObservedState::default(),
            applied: Index::ZERO,
            leadership: LeaderRecord::new(servers),
            configuration_dirty: true,
            external: Box::default(),
        }
    }

    /// Returns whether the disk holds a vote for `candidate` in `term`.
    pub(super) fn has_durable_vote(&self, term: Term, candidate: ServerId) -> bool {
        self.hard_state.term == term && self.hard_state.voted_for == Some(candidate)
    }

    /// Replaces the in-memory log with the prefix that a snapshot covers.
    pub(super) fn replace_log(&mut self, prefix: HashedLog, configuration: QuorumConfig) {
        self.memory = prefix;
        self.configurations.reset(configuration);
        self.configuration_dirty = true;
    }

    /// Erases the disk and resets the in-memory state.
    pub(super) fn wipe(&mut self) {
        self.durable = HashedLog::default();
        self.durable_configurations = ConfigurationHistory::new(self.initial_configuration);
        self.hard_state = HardState::default();
        self.reset_to_disk();
    }

    /// Discards the volatile state, as a crash does.
    pub(super) fn reset_to_disk(&mut self) {
        self.memory = self.durable.clone();
        self.configurations = self.durable_configurations.clone();
        self.received_votes = ReceivedVotes::default();
        self.vote_request = None;
        self.applied = Index::ZERO;
        self.configuration_dirty = true;
    }
}
