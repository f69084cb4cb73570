//! The checker's record of each server, built from external observations.

use raftworks_core::{HardState, Index, Position, Role, ServerId, Term};

use super::hashed_log::Log;
use super::quorum::{Configurations, Deciding, Servers, bit};
use super::write_once_map::Firsts;

/// Publicly visible state of a server after an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Seen {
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

impl Default for Seen {
    fn default() -> Seen {
        Seen {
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
pub(crate) struct Followed {
    /// Id of the follower.
    pub(crate) id: ServerId,
    /// Highest index that the leader considers replicated on the follower.
    pub(crate) match_index: Index,
    /// Index of the next entry to send.
    pub(crate) next_index: Index,
    /// Whether the follower has lost entries that it had acknowledged, which voids those
    /// acknowledgements.
    pub(crate) regressed: bool,
}

/// Votes delivered to a candidate in its latest term.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Ballot {
    term: Term,
    votes: Servers,
}

impl Ballot {
    /// Records a delivered vote, ignoring those from older terms.
    pub(super) fn add(&mut self, term: Term, voter: ServerId) {
        if term > self.term {
            *self = Ballot { term, votes: 0 };
        }
        if term == self.term {
            self.votes |= bit(voter);
        }
    }

    /// Returns the votes received in `term`.
    pub(super) fn of(&self, term: Term) -> Servers {
        if term == self.term { self.votes } else { 0 }
    }
}

/// Acknowledgements sent to a leader during its term, used to validate its match indexes.
#[derive(Clone, Debug)]
pub(super) struct Leadership {
    pub(super) term: Term,
    /// State of each follower, indexed by server id minus one.
    followers: Vec<Acknowledged>,
    /// Number of the current pass over the followers. It starts at 1 so that a follower that was
    /// never seen does not count as seen in the previous pass.
    looks: u64,
}

/// Acknowledgement state of one follower.
#[derive(Clone, Copy, Debug, Default)]
struct Acknowledged {
    /// Highest index that the follower has truthfully acknowledged.
    index: Index,
    /// Match index at the last observation.
    matched: Index,
    /// Pass in which that observation was made.
    seen_in: u64,
}

/// Result of checking a leader's progress for one follower (I16).
#[derive(Clone, Copy, Debug)]
pub(super) struct Belief {
    pub(super) followed: Followed,
    pub(super) acknowledged: Index,
    /// Match index at the previous observation.
    pub(super) before: Index,
    /// Whether the follower has truthfully acknowledged at least the match index.
    pub(super) truthful: bool,
    /// Whether the match index did not decrease, or was allowed to.
    pub(super) monotonic: bool,
    /// Whether the next index is above the match index and at most one past the end of the log.
    pub(super) in_range: bool,
}

impl Leadership {
    fn new(servers: usize) -> Leadership {
        Leadership {
            term: Term(0),
            followers: vec![Acknowledged::default(); servers],
            looks: 1,
        }
    }

    /// Resets the state for a new term of leadership.
    pub(super) fn begin(&mut self, term: Term) {
        self.term = term;
        self.looks = 1;
        self.followers.fill(Acknowledged::default());
    }

    /// Records that a follower truthfully acknowledged the log up to `index`.
    pub(super) fn acknowledge(&mut self, follower: usize, index: Index) {
        let known = &mut self.followers[follower].index;
        *known = index.max(*known);
    }

    /// Starts a new pass over the followers.
    pub(super) fn begin_look(&mut self) {
        self.looks += 1;
    }

    /// Checks the leader's progress for one follower. Returns `None` if the id is not in the
    /// cluster.
    #[inline]
    pub(super) fn look_at(&mut self, followed: Followed, last: Index) -> Option<Belief> {
        let place = (followed.id.0 as usize).checked_sub(1)?;
        let known = self.followers.get_mut(place)?;
        // The match index may restart if the follower lost its disk, or was removed and added
        // again.
        let anew = followed.regressed || known.seen_in + 1 != self.looks;
        let before = std::mem::replace(&mut known.matched, followed.match_index);
        known.seen_in = self.looks;
        Some(Belief {
            followed,
            acknowledged: known.index,
            before,
            truthful: followed.match_index <= known.index,
            monotonic: anew || followed.match_index >= before,
            in_range: followed.next_index > followed.match_index
                && followed.next_index <= last.next(),
        })
    }
}

/// Everything that the checker tracks about one server.
#[derive(Clone, Debug)]
pub(super) struct ServerRecord {
    /// In-memory log.
    pub(super) memory: Log,
    pub(super) configurations: Configurations,
    /// Log on disk.
    pub(super) durable: Log,
    pub(super) durable_configurations: Configurations,
    /// Term and vote on disk.
    pub(super) hard_state: HardState,
    /// Initial configuration, which applies again if the disk is erased.
    pub(super) first: Deciding,
    /// Candidate that the server voted for in each term.
    pub(super) votes: Firsts<Term, ServerId>,
    pub(super) ballot: Ballot,
    /// Candidate, term and last log position of the vote request delivered in the current event.
    pub(super) asked: Option<(ServerId, Term, Position)>,
    pub(super) seen: Seen,
    /// Index of the last entry that the state machine applied or was restored to.
    pub(super) applied: Index,
    /// Whether the state machine is incomplete because the server is or was a witness.
    pub(super) forgetful: bool,
    pub(super) leadership: Leadership,
    /// Whether the configuration may have changed since it was last checked.
    pub(super) configuration_due: bool,
}

impl ServerRecord {
    pub(super) fn new(servers: usize, first: Deciding) -> ServerRecord {
        ServerRecord {
            memory: Log::default(),
            configurations: Configurations::new(first),
            durable: Log::default(),
            durable_configurations: Configurations::new(first),
            hard_state: HardState::default(),
            first,
            votes: Firsts::default(),
            ballot: Ballot::default(),
            asked: None,
            seen: Seen::default(),
            applied: Index::ZERO,
            forgetful: false,
            leadership: Leadership::new(servers),
            configuration_due: true,
        }
    }

    /// Erases the disk and resets the in-memory state.
    pub(super) fn wipe(&mut self) {
        self.durable = Log::default();
        self.durable_configurations = Configurations::new(self.first);
        self.hard_state = HardState::default();
        self.start();
    }

    /// Resets the in-memory state to the contents of the disk, as a restart does.
    pub(super) fn start(&mut self) {
        self.memory = self.durable.clone();
        self.configurations = self.durable_configurations.clone();
        self.ballot = Ballot::default();
        self.asked = None;
        self.applied = Index::ZERO;
        self.forgetful = false;
        self.configuration_due = true;
    }
}
