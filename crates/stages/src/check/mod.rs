//! The ways in which a run can fail.
//!
//! The simulator's checkers verify the safety properties. They accept any safe design, and so may
//! notice a bug only long after the call that contains it. The handler API is narrower, which
//! allows further checks that fail at that very call.
//!
//! - `rules`: checks each call against Figure 2.
//! - `reads`: checks that a majority or a lease backs each answer to a read.
//! - `goal`: checks that the recovery phase reaches the stage's goal.
//! - `notes`: finds harmless departures from Figure 2.

mod goal;
mod notes;
mod reads;
mod rules;

use std::mem::discriminant;

pub(crate) use goal::{GoalChecker, GoalStatus};
pub use goal::{RECOVERY_LIMIT_US, Unmet};
pub use notes::Note;
use raftworks_check::Violation;
use raftworks_sim::{ServerId, Time};
pub(crate) use rules::{Breach, RuleChecker};

use crate::api::{CallError, Crash};
use crate::trial::Plan;

/// The number of calls in one run beyond which messages count as multiplying without bound.
pub const MAX_CALLS: usize = 30_000;

/// The failure of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure {
    /// The number of events up to and including the failing one.
    pub moment: u64,
    /// The time of the failure. A missed deadline may be later than the last event.
    pub time: Time,
    /// The position of the failing call among all calls, if the event had one that is at fault.
    pub call: Option<usize>,
    /// The line of the learner's code that threw, or that called our API wrongly, if known.
    pub line: Option<u32>,
    /// The problem.
    pub problem: Problem,
}

/// The kind of a failure, with its evidence.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Problem {
    /// The call did not return a valid result.
    Error(CallError),
    /// The call broke a rule of Figure 2 or of the API.
    Mistake(Mistake),
    /// A safety property was violated.
    Violation(Violation),
    /// The connected majority did not reach the goal within [`RECOVERY_LIMIT_US`].
    Stuck {
        /// The connected majority.
        servers: Vec<ServerId>,
        /// The first part of the goal that was not met at the deadline.
        unmet: Unmet,
    },
    /// The leader was replaced or challenged although there was no fault.
    Unstable {
        /// The leader that had reached the goal.
        leader: ServerId,
        /// Its term.
        term: u64,
    },
    /// The run exceeded [`MAX_CALLS`], or the limit on their rate or on its messages.
    Flood,
}

/// A broken rule. "The server" is the one whose call failed, and the [`Call`](crate::api::Call) has
/// its request and state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mistake {
    /// The server saw this higher term in a request or reply, and did not adopt it.
    TermIgnored(u64),
    /// The candidate adopted a higher term, but did not become a follower.
    CandidateKeptRole,
    /// The candidate received AppendEntries from this leader of its term, and remained a candidate.
    StayedCandidate(ServerId),
    /// The leader stepped down because of a request from an older term.
    DeposedByStaleRequest,
    /// A field of a request that the server sent does not match its state.
    WrongField {
        /// The RPC's name.
        rpc: &'static str,
        /// The field's name.
        field: &'static str,
        /// The value that was sent.
        found: u64,
        /// The correct value. For `leaderCommit` and `prevLogIndex`, this is the maximum.
        expected: u64,
    },
    /// The server sent an entry for this index that is not the one in its log.
    SentWrongEntry(u64),
    /// The server's reply had this term, which is not its `currentTerm`.
    WrongReplyTerm(u64),
    /// The server granted a vote or reported success for a request from this older term.
    AcceptedStaleRequest(u64),
    /// The server voted for this candidate, which may be itself, but `votedFor` differs.
    VoteNotRecorded(ServerId),
    /// The server cleared its vote for this candidate, which may be itself, within the term.
    VoteForgotten(ServerId),
    /// The server started an election soon after voting for this candidate, because the vote did
    /// not restart its election timer. That is safe, so it causes only a note.
    VoteKeptTimer(ServerId),
    /// The server's election timer ended while it was the leader. It has stepped down since, and no
    /// timer is running that could start an election.
    NoTimerAfterLeading,
    /// The server accepted AppendEntries although it lacks a matching entry at `prevLogIndex`.
    MismatchAccepted,
    /// The server reported success, but does not have the request's entry at this index.
    EntryNotStored(u64),
    /// The server put an entry at this index that the request does not have for it.
    MisplacedEntry(u64),
    /// The server created the entry at this index, but not as the leader of the entry's term.
    EntryCreatedWrongly(u64),
    /// The server removed the entry at this index, which it had acknowledged in its current term.
    AcknowledgedEntryRemoved(u64),
    /// The leader committed the entry at this index, from an earlier term, by counting replicas.
    OldTermCommitted(u64),
    /// The server applied the entry at this index, which is beyond its `commitIndex`.
    AppliedUncommitted(u64),
    /// The server applied a command for this index that is not the one in its log.
    AppliedWrongCommand(u64),
    /// `onClientRequest` returned `true`, but did not append the command.
    CommandNotAppended,
    /// `onClientRequest` appended the command, but did not return `true`.
    CommandNotAccepted,
    /// The leader sent the entry at `index` again, long after `follower` acknowledged it.
    EntryResent {
        /// The recipient.
        follower: ServerId,
        /// The first entry in the request.
        index: u64,
    },
    /// A message or commit of the server depends on a variable whose value is not saved.
    NotSaved(Persistent),
    /// A variable differs from its saved value after a restart.
    NotRestored(Persistent),
    /// The server answered this read, for which `onClientRead` had not returned `true`.
    ReadNotAccepted(u64),
    /// The server answered a read without an entry that was acknowledged before the read arrived.
    StaleRead {
        /// The number of the read.
        read: u64,
        /// The last index that the server had applied.
        applied: u64,
        /// The index that a client had been told of, by the response to a write or an earlier read.
        acknowledged: u64,
    },
    /// The server answered this read although no majority had confirmed it, and no lease covered
    /// it.
    UnconfirmedRead(u64),
    /// The leader answered a read although an earlier leader may have committed a command that it
    /// has not applied.
    EarlyRead {
        /// The number of the read.
        read: u64,
        /// The index of that command.
        index: u64,
    },
}

/// A variable of the persistent state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Persistent {
    /// `currentTerm`.
    Term,
    /// `votedFor`.
    Vote,
    /// `log`, which differs first at this index.
    Log(u64),
}

impl Problem {
    /// Returns whether both problems have the same kind, so that one may be shrunk to the other.
    pub(crate) fn is_like(&self, other: &Problem) -> bool {
        match (self, other) {
            (Problem::Mistake(ours), Problem::Mistake(theirs)) => {
                discriminant(ours) == discriminant(theirs)
            }
            (Problem::Violation(ours), Problem::Violation(theirs)) => {
                discriminant(&ours.detail) == discriminant(&theirs.detail)
            }
            (Problem::Stuck { unmet: ours, .. }, Problem::Stuck { unmet: theirs, .. }) => {
                discriminant(ours) == discriminant(theirs)
            }
            (
                Problem::Error(CallError::Invalid(ours)),
                Problem::Error(CallError::Invalid(theirs)),
            ) => {
                ours.source == theirs.source
                    && discriminant(&ours.expected) == discriminant(&theirs.expected)
            }
            (Problem::Error(CallError::Crash(ours)), Problem::Error(CallError::Crash(theirs))) => {
                let line = |crash: &Crash| CallError::Crash(crash.clone()).line();
                discriminant(ours) == discriminant(theirs) && line(ours) == line(theirs)
            }
            _ => self == other,
        }
    }

    /// Returns whether the problem causes only a note in a run of `plan`, instead of a failure.
    pub fn is_tolerated_in(&self, plan: &Plan) -> bool {
        match self {
            Problem::Stuck { .. } => plan.scenario.is_some_and(|scenario| scenario.is_advisory),
            Problem::Mistake(Mistake::VoteKeptTimer(_)) => true,
            _ => false,
        }
    }

    /// Returns whether a resource limit ended the run. Such a run is too slow to shrink.
    pub fn is_limit(&self) -> bool {
        matches!(
            self,
            Problem::Flood | Problem::Error(CallError::Crash(Crash::Limit { .. }))
        )
    }
}
