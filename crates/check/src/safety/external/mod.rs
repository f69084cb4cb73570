//! Translates the reports of external nodes into calls of the rules that also check the core.
//!
//! A rule that applies to both belongs in the file for its subject, such as `logs.rs`. This module
//! holds only what exists for external nodes alone.
//!
//! **Exemptions.** The core is stricter than Raft, while any safe design must pass here:
//!
//! - A commit index or match index that decreases causes only a warning. So does a next index that
//!   is not above the match index.
//! - Only the messages that make a promise need durable state: a granted vote, an acknowledgment,
//!   and a leader's requests.
//! - A node may drop an entry above its commit index that it has not stored, even if others have
//!   committed it.
//! - A change of the learners follows no rule and delays no other change. Joint consensus follows
//!   fewer rules.
//! - A node with threads can pass through a term between two reports. Its messages from that term
//!   need no reported leadership if it had the votes, and no entry that it has replaced since.
//! - Such a node may compare a candidate's log with any that it has had since the request arrived.
//!
//! **Rules that make up for what the checker cannot see:**
//!
//! - A change of membership need not take effect on append, so disk writes do not tell when an
//!   entry is committed. It enters the ghost log when a node *reports* it as committed, which a
//!   quorum must justify: one of the membership that the node reports before or after the step, or
//!   of the one that precedes the entry in its log.
//! - A node's records on disk are opaque, so its promises are checked again after a restart.
//! - Messages may be undescribed, so a match index is compared with the follower's disk, not with
//!   its acknowledgments.
//! - A node reports its log and its applied entries separately, so the two are compared.
//! - Snapshots are opaque, so only their last index and term are checked.

mod acknowledged;
mod commit;
mod membership;
mod messages;
mod reports;
mod snapshots;
mod storage;

use raftworks_core::{Index, Position, ServerId, Term};

pub(super) use self::acknowledged::AcknowledgedCommands;
use super::hashed_log::{HashedEntry, HashedLog};
use super::quorum::QuorumConfig;
use super::reads::VectorClock;
use super::server_record::{ObservedState, ReceivedVotes, VoteRequest};

/// The number of a node's past terms whose acknowledgments can still be verified.
const PAST_TERMS: usize = 16;

/// The checker's record of an external node, in addition to its `ServerRecord`.
///
/// A *step* is the handling of one input. It is *finished* once all its outputs are performed.
#[derive(Clone, Debug, Default)]
pub(super) struct ExternalRecord {
    // These fields survive a restart, because they describe the library or the node's disk.
    /// Whether the node has ever reported a vote. Some libraries do not reveal it.
    reports_votes: bool,
    promises: Promises,
    /// All that the node has heard. Its disk can carry that across a restart.
    pub(super) clock: VectorClock,

    // This field survives a restart unless the disk is empty.
    /// The node's quorums after the last finished step.
    finished_quorums: Option<QuorumConfig>,

    // The remaining fields describe the time since the node last started.
    /// The node's quorums in its latest report.
    reported_quorums: Option<QuorumConfig>,
    /// The node's state after the last finished step.
    finished: ObservedState,
    /// Whether the current step has reported anything.
    has_reported: bool,
    /// The highest commit index since the node started.
    highest_commit: Index,
    /// The last entry of the node's snapshot.
    snapshot: Position,
    /// The last entry of a snapshot that became durable before the log was replaced.
    durable_snapshot: Option<Position>,
    /// The latest vote request from each candidate.
    vote_requests: Vec<VoteRequest>,
    /// The senders of undescribed messages in the node's current term. Each may have sent a vote.
    possible_votes: ReceivedVotes,
    /// The node's log at the end of each recent term, oldest first.
    past_logs: Vec<(Term, HashedLog)>,
    /// The highest index whose entry the node may have sent since it started.
    highest_sent: Index,
    /// The changes from the current step that `check_external_configuration` has yet to check.
    appended: Vec<AppendedChange>,
}

/// A change of the voters that the leader of `term` has appended.
#[derive(Clone, Copy, Debug)]
struct AppendedChange {
    term: Term,
    before: QuorumConfig,
    next: QuorumConfig,
}

impl ExternalRecord {
    fn restart(&mut self, state: ObservedState, snapshot: Position, is_bootstrap: bool) {
        // The disk may hold the results of a step that the crash interrupted. That step committed
        // its entries under the membership from before.
        let finished_quorums = if is_bootstrap {
            None
        } else {
            self.finished_quorums
        };

        *self = ExternalRecord {
            reports_votes: self.reports_votes,
            promises: self.promises,
            clock: std::mem::take(&mut self.clock),
            finished_quorums,
            finished: state,
            snapshot,
            ..ExternalRecord::default()
        };
    }

    /// Returns the quorums that the node may have used in the current step, oldest first.
    fn quorums(&self) -> impl DoubleEndedIterator<Item = QuorumConfig> + use<> {
        self.finished_quorums
            .into_iter()
            .chain(self.reported_quorums)
    }

    /// Keeps `request`, unless an earlier one from the same candidate takes precedence.
    fn add_vote_request(&mut self, request: VoteRequest) {
        let Some(earlier) = self
            .vote_requests
            .iter_mut()
            .find(|other| other.candidate == request.candidate)
        else {
            self.vote_requests.push(request);
            return;
        };

        if earlier.term > request.term {
            return;
        }
        // A repeated request may be granted without a new comparison. It may also pass one that
        // the first copy failed, because the voter's log has changed.
        if earlier.term == request.term && earlier.is_up_to_date() {
            return;
        }
        *earlier = request;
    }

    /// Updates each vote request with `own`, the new end of the voter's log, if that log permits
    /// the vote or has reached the request's term. A thread may handle a request long after its
    /// delivery, when a leader has replaced entries.
    fn reconsider_vote_requests(&mut self, own: Position) {
        for request in &mut self.vote_requests {
            let current = VoteRequest { own, ..*request };
            if current.is_up_to_date() || own.term >= request.term {
                *request = current;
            }
        }
    }
}

/// The state that a node's messages have promised to be durable.
#[derive(Clone, Copy, Debug, Default)]
struct Promises {
    term: Term,
    /// The granted vote with the highest term, and its candidate.
    vote: Option<(Term, ServerId)>,
    /// The acknowledgment with the highest term and index.
    ack: Option<Acknowledgment>,
}

/// A node's claim to `leader` that it has persisted `entry` at `index`.
#[derive(Clone, Copy, Debug)]
struct Acknowledgment {
    leader: ServerId,
    term: Term,
    index: Index,
    entry: HashedEntry,
}

/// Returns a log that ends at `last`, to stand in for the unknown entries of a snapshot.
fn placeholder_log(last: Position) -> HashedLog {
    let mut log = HashedLog::default();
    for _ in 0..last.index.0 {
        log.append_hashed(last.term, 0);
    }
    log
}
