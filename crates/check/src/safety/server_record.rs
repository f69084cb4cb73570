//! The state that the invariant checker tracks for each server. It is built only from what is
//! visible outside the server, such as its term, role and commit index.

use raftworks_core::{HardState, Index, Mode, Position, Role, ServerId, Term};
use raftworks_sim::FollowerProgress;

use super::external::ExternalRecord;
use super::hashed_log::HashedLog;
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

/// A leader's replication progress for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ObservedProgress {
    /// Id of the follower.
    pub(crate) id: ServerId,
    /// Highest index that the leader considers replicated on the follower.
    pub(crate) match_index: Index,
    /// Index of the next entry to send.
    pub(crate) next_index: Index,
    /// Whether the follower has lost entries that it had acknowledged, which voids those
    /// acknowledgments.
    pub(crate) regressed: bool,
}

impl From<&FollowerProgress> for ObservedProgress {
    #[inline]
    fn from(progress: &FollowerProgress) -> ObservedProgress {
        ObservedProgress {
            id: progress.id,
            match_index: progress.match_index,
            next_index: progress.next_index,
            regressed: progress.mode == Mode::Regressed,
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

/// Acknowledgments sent to a leader during its term, used to validate its match indexes.
///
/// The followers are observed in *passes*: `begin_pass`, then `observe_progress` for each follower
/// that the leader tracks. A follower that misses a pass counts as removed.
#[derive(Clone, Debug)]
pub(super) struct LeaderRecord {
    pub(super) term: Term,
    /// State of each follower, indexed by server id minus one.
    followers: Vec<FollowerRecord>,
    /// Number of the current pass over the followers. It starts at 1 so that a follower that was
    /// never seen does not count as seen in the previous pass.
    pass: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct FollowerRecord {
    /// Highest index that the follower has truthfully acknowledged.
    acknowledged: Index,
    /// Match index at the last observation.
    matched: Index,
    /// Pass in which that observation was made.
    last_pass: u64,
}

/// Result of checking a leader's progress for one follower (I16).
#[derive(Clone, Copy, Debug)]
pub(super) struct ProgressCheck {
    pub(super) progress: ObservedProgress,
    pub(super) acknowledged: Index,
    /// Match index at the previous observation, or 0 if it was allowed to restart.
    pub(super) previous_match_index: Index,
    /// Whether the follower has truthfully acknowledged at least the match index.
    pub(super) truthful: bool,
    /// Whether the match index did not decrease, or was allowed to.
    pub(super) monotonic: bool,
    /// Whether the next index is above the match index and at most the given maximum.
    pub(super) in_range: bool,
}

impl LeaderRecord {
    fn new(servers: usize) -> LeaderRecord {
        LeaderRecord {
            term: Term(0),
            followers: vec![FollowerRecord::default(); servers],
            pass: 1,
        }
    }

    pub(super) fn add_follower(&mut self) {
        self.followers.push(FollowerRecord::default());
    }

    /// Resets the state for a new term of leadership.
    pub(super) fn begin(&mut self, term: Term) {
        self.term = term;
        self.pass = 1;
        self.followers.fill(FollowerRecord::default());
    }

    /// Records that a follower truthfully acknowledged the log up to `index`.
    pub(super) fn acknowledge(&mut self, follower: usize, index: Index) {
        let acknowledged = &mut self.followers[follower].acknowledged;
        *acknowledged = index.max(*acknowledged);
    }

    pub(super) fn begin_pass(&mut self) {
        self.pass += 1;
    }

    /// Records the leader's progress for one follower, and compares it with the previous pass.
    /// Returns `None` if the id is not in the cluster.
    #[inline]
    pub(super) fn observe_progress(
        &mut self,
        progress: ObservedProgress,
        max_next_index: Index,
    ) -> Option<ProgressCheck> {
        let slot = (progress.id.0 as usize).checked_sub(1)?;
        let follower = self.followers.get_mut(slot)?;

        // The match index may restart if the follower lost its disk, or was removed and added
        // again.
        let restarted = progress.regressed || follower.last_pass + 1 != self.pass;
        let before = if restarted {
            Index::ZERO
        } else {
            follower.matched
        };
        follower.matched = progress.match_index;
        follower.last_pass = self.pass;

        Some(ProgressCheck {
            progress,
            acknowledged: follower.acknowledged,
            previous_match_index: before,
            truthful: progress.match_index <= follower.acknowledged,
            monotonic: progress.match_index >= before,
            in_range: progress.next_index > progress.match_index
                && progress.next_index <= max_next_index,
        })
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
    pub(super) fn new(servers: usize, first: QuorumConfig) -> ServerRecord {
        ServerRecord {
            memory: HashedLog::default(),
            configurations: ConfigurationHistory::new(first),
            durable: HashedLog::default(),
            durable_configurations: ConfigurationHistory::new(first),
            hard_state: HardState::default(),
            initial_configuration: first,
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
