//! The simulator can explain why something happened, such as why an election started. This module
//! defines the facts that such an explanation lists, for example that a message was lost or a vote
//! was refused.

use raftworks_core::{Index, ServerId, Term, Time};

use super::Obstacle;
use crate::analysis::diagnosis::Problem;
use crate::client::ClientId;
use crate::world::event::Event;

/// One step of an explanation: a fact and the event that established it.
#[derive(Clone, Debug)]
pub struct ExplanationStep {
    /// Index of the related event, if there is one.
    pub event: Option<u64>,
    /// The fact that this step states.
    pub fact: CausalFact,
}

/// A statement about a run's state or history.
#[derive(Clone, Debug)]
pub enum CausalFact {
    /// An event occurred.
    Happened(Box<Event>),
    /// A server did not hear from a leader for an election timeout (§5.2).
    TimedOut {
        /// The server that timed out.
        server: ServerId,
        /// Time at which its election timer was last reset.
        since: Time,
    },
    /// The progress toward a quorum.
    Quorum {
        /// The purpose of the quorum.
        need: QuorumPurpose,
        /// Voters that already count toward it.
        have: Vec<ServerId>,
        /// Voters that do not.
        missing: Vec<ServerId>,
        /// The quorum size.
        needed: usize,
    },
    /// A server does not count toward a quorum.
    Missing {
        /// The missing server.
        server: ServerId,
        /// The reason that it does not count.
        obstacle: Obstacle,
    },
    /// A majority stores the entry, but it is from an earlier term and cannot be committed by
    /// counting replicas (§5.4.2).
    OldTerm {
        /// Index of the entry.
        index: Index,
        /// Term of the entry.
        term: Term,
        /// Index of the first entry of the leader's own term. Committing it also commits this
        /// entry.
        waits_for: Index,
    },
    /// The entry is committed.
    Committed {
        /// Index of the entry.
        index: Index,
    },
    /// The leader's log does not contain the entry.
    NoSuchEntry {
        /// Index of the entry.
        index: Index,
    },
    /// The cluster has a leader that reaches a quorum.
    Available {
        /// The leader.
        leader: ServerId,
    },
    /// A fault or setting that stalls the cluster. Repairing all that an answer lists ends the stall.
    Cause(Problem),
    /// A trial write did not complete, and no repair helped.
    UnexplainedStall,
    /// The leader reaches a quorum, but is transferring leadership, has been superseded by a later
    /// term, or is waiting for room in its log.
    NotAccepting {
        /// The leader.
        leader: ServerId,
    },
    /// There is no leader.
    NoLeader,
    /// No server could win an election.
    NoElectableServer,
    /// This server is the best placed to win, but is not allowed to start elections.
    MayNotLead(ServerId),
    /// A server that could win an election is about to time out.
    ElectionPending {
        /// The first such server to time out.
        server: ServerId,
        /// Its election deadline.
        at: Time,
    },
    /// A voter's log is more up to date than the candidate's (§5.4.1).
    LogBehind {
        /// The candidate.
        candidate: ServerId,
        /// The voter that would refuse.
        voter: ServerId,
    },
    /// A client has a pending request.
    RequestPending {
        /// The waiting client.
        client: ClientId,
        /// The server that it last sent the request to.
        server: ServerId,
        /// Time of the first attempt.
        since: Time,
        /// Number of attempts so far.
        attempts: u32,
    },
    /// The request is in a server's log.
    InLog {
        /// The server that holds the request.
        server: ServerId,
        /// Log index of the request.
        index: Index,
    },
    /// A read is waiting for a quorum to confirm the leader (dissertation §6.4).
    ReadWaits {
        /// The server that holds the read.
        server: ServerId,
    },
    /// The response is waiting for the state machine to catch up.
    WaitsToApply {
        /// The server that will respond.
        server: ServerId,
        /// The index that it must apply first.
        index: Index,
        /// Its last applied index.
        applied: Index,
    },
    /// The request or its response is in flight.
    InFlight,
    /// The client will retry when its request times out, for example because the request or the
    /// response was lost.
    WillRetry {
        /// Time of the retry.
        at: Time,
    },
    /// The state that a read observed, compared with what was committed when it completed.
    ReadObserved {
        /// Last applied index of the responding server.
        applied: Index,
        /// Highest commit index on any server.
        committed: Index,
        /// Whether the read used the `stale` mode, which skips the leadership check.
        unconfirmed: bool,
    },
    /// Repairing enough of these servers would restore the quorum.
    Remedy {
        /// Servers that are faulty or unreachable.
        servers: Vec<ServerId>,
        /// Number of them that must be repaired.
        enough: usize,
    },
}

/// The purpose for which a quorum is needed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QuorumPurpose {
    /// Electing this server.
    Elect(ServerId),
    /// Committing the entry at this index.
    Commit(Index),
    /// Letting this leader commit any entry.
    Lead(ServerId),
}
