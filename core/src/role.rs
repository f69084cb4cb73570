//! Server roles (§5.1, Figure 4), and the volatile state that belongs to each.
//!
//! ```text
//!              times out              wins a quorum
//! Follower ----------------> Candidate ------------> Leader
//!    ^                           |                     |
//!    +---------------------------+---------------------+
//!        hears from a leader, or sees a higher term
//! ```
//!
//! Every server starts as a follower. Roles are not persisted, so even a leader restarts as a
//! follower. A candidate that times out starts another election. With PreVote, a server whose timer
//! expires is a pre-candidate before it becomes a candidate (dissertation 9.6).

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::progress::Progress;
use crate::transfer::Transfer;
use crate::types::{Index, Round, ServerId, Time};

/// The role of a server (§5.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Role {
    /// Responds to requests from leaders and candidates.
    Follower,
    /// Requests votes in order to become leader.
    Candidate,
    /// Handles client requests and replicates its log.
    Leader,
    /// Runs a PreVote round to find out whether it could win an election (dissertation 9.6).
    PreCandidate,
}

/// A role together with its volatile state, which is discarded when the role changes.
#[derive(Clone, Debug)]
// Use an explicit tag: the role is checked constantly, and a niche-encoded tag is slower to decode.
#[repr(u8)]
pub(crate) enum RoleState {
    Follower { leader: Option<ServerId> },
    PreCandidate { votes: Vec<VoteReply> },
    Candidate { votes: Vec<VoteReply> },
    Leader(Leader),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct VoteReply {
    pub(crate) voter: ServerId,
    pub(crate) granted: bool,
}

/// Volatile state on a leader, which starts afresh after each election (Figure 2).
#[derive(Clone, Debug)]
pub(crate) struct Leader {
    /// The other members of the active configurations, including learners but not locked-out
    /// servers, sorted by ID.
    pub(crate) followers: Vec<Progress>,
    /// Index of the first entry in this term. Committing it also commits all earlier entries.
    pub(crate) first_index: Index,
    /// The round that new requests carry.
    pub(crate) round: Round,
    /// Whether new reads can no longer join `round`, normally because one of its messages has been
    /// sent.
    pub(crate) round_in_use: bool,
    /// The first round since a follower was last removed, or zero if none has been.
    pub(crate) round_after_removal: Round,
    /// Start times of the rounds that a quorum has not acknowledged yet.
    pub(crate) round_starts: VecDeque<(Round, Time)>,
    /// The latest round that a quorum has acknowledged.
    pub(crate) confirmed_round: Round,
    /// Start time of the acknowledged round from which the lease runs, if any.
    pub(crate) lease_start: Option<Time>,
    pub(crate) transfer: Option<Transfer>,
    /// Whether TimeoutNow has been sent. The recipient can bypass leader stickiness, so the lease
    /// is unsafe for the rest of this term.
    pub(crate) lease_lost: bool,
    /// Total size of the commands after the commit index.
    pub(crate) uncommitted_bytes: u64,
    /// Highest index reported in `Note::CommitWithheld`, to avoid duplicate notes.
    pub(crate) withheld_index: Index,
}

impl Leader {
    pub(crate) fn new(
        followers: Vec<Progress>,
        first_index: Index,
        uncommitted_bytes: u64,
    ) -> Leader {
        Leader {
            followers,
            first_index,
            round: Round(0),
            round_in_use: false,
            round_after_removal: Round(0),
            round_starts: VecDeque::new(),
            confirmed_round: Round(0),
            lease_start: None,
            transfer: None,
            lease_lost: false,
            uncommitted_bytes,
            withheld_index: Index::ZERO,
        }
    }

    #[inline]
    pub(crate) fn follower(&self, id: ServerId) -> Option<&Progress> {
        self.followers.iter().find(|follower| follower.id() == id)
    }

    /// Increments the round without scheduling heartbeats, so that later requests can be told from
    /// earlier ones.
    pub(crate) fn increment_round(&mut self) {
        self.round = self.round.next();
        // No heartbeats are scheduled for this round, so a new read must start its own.
        self.round_in_use = true;
    }
}
