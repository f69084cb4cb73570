//! Types that record a violation of a safety property, such as two leaders in one term. `display`
//! formats them as readable messages.

mod display;

use raftworks_core::{Index, Position, ServerId, Term, Time};
use raftworks_sim::{AbortReason, ClientId};

use super::Promise;
use super::property::Property;

/// A failure of a property at a specific event.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// Property that failed.
    pub property: Property,
    /// Index of the event that caused the failure.
    pub event: u64,
    /// Virtual time of that event.
    pub time: Time,
    /// Evidence for the violation.
    pub detail: ViolationDetail,
}

/// The evidence for a [`Violation`]: the kind of error, and the servers, terms and indexes
/// involved.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ViolationDetail {
    // Elections and terms.
    /// Two servers were elected leader in the same term.
    TwoLeaders {
        /// Term with two leaders.
        term: Term,
        /// Leader elected first.
        first: ServerId,
        /// Leader elected second.
        second: ServerId,
    },
    /// A server voted for two candidates in the same term.
    TwoVotes {
        /// Server that voted twice.
        voter: ServerId,
        /// Term of both votes.
        term: Term,
        /// Candidate that received the first vote.
        first: ServerId,
        /// Candidate that received the second vote.
        second: ServerId,
    },
    /// A server sent a vote before persisting it.
    VoteNotDurable {
        /// Server that cast the vote.
        voter: ServerId,
        /// Recipient of the vote. This is the voter itself if it was requesting votes.
        candidate: ServerId,
        /// Term of the vote.
        term: Term,
    },
    /// A server restarted without a vote that it had sent.
    VoteLost {
        /// Server that cast the vote.
        voter: ServerId,
        /// Recipient of the vote.
        candidate: ServerId,
        /// Term of the vote.
        term: Term,
    },
    /// A server voted for a candidate whose log is less up to date than its own.
    VoteForOutdated {
        /// Server that granted the vote.
        voter: ServerId,
        /// Candidate that received the vote.
        candidate: ServerId,
        /// Last log position of the candidate, according to its request.
        theirs: Position,
        /// Last log position of the voter.
        own: Position,
    },
    /// A server became leader without a quorum of votes.
    LeadsWithoutQuorum {
        /// Server that became leader.
        leader: ServerId,
        /// Term of the election.
        term: Term,
        /// Votes received, including its own, as a bit set in which bit 0 is server 1.
        votes: u128,
    },
    /// A server's term decreased, or differs from the persisted term after a restart.
    TermWrong {
        /// Server whose term is wrong.
        server: ServerId,
        /// New term.
        term: Term,
        /// Previous or persisted term.
        before: Term,
    },
    /// A server restarted in an earlier term than one in which it had sent a message.
    TermLost {
        /// Server that restarted.
        server: ServerId,
        /// Term after the restart.
        term: Term,
        /// Term of the message.
        before: Term,
    },
    /// A server sent a message in a term that it had not persisted.
    TermNotDurable {
        /// Sender of the message.
        server: ServerId,
        /// Term of the message.
        term: Term,
        /// Term on the sender's disk.
        durable: Term,
    },

    // Logs and commitment.
    /// A leader removed entries from its own log.
    LeaderRemoved {
        /// Leader that removed the entries.
        leader: ServerId,
        /// Term of the leader.
        term: Term,
        /// Index of the first removed entry.
        index: Index,
    },
    /// Two logs contain an entry with the same index and term, but differ at or before it.
    LogsDiffer {
        /// Server whose log revealed the mismatch.
        server: ServerId,
        /// Index of the entry.
        index: Index,
        /// Term of the entry.
        term: Term,
    },
    /// A leader lacks a committed entry that it must have, such as one from an earlier term.
    LeaderLacks {
        /// Leader that lacks the entry.
        leader: ServerId,
        /// Term of the leader.
        term: Term,
        /// Index of the missing entry.
        index: Index,
        /// Term in which the entry was committed.
        committed_in: Term,
    },
    /// Two different entries were committed at the same index.
    CommittedTwice {
        /// Index of the conflict.
        index: Index,
        /// Term in which the second entry was committed.
        term: Term,
    },
    /// A server advanced its commit index over entries that are not committed.
    CommitUnjustified {
        /// Server that advanced its commit index.
        server: ServerId,
        /// New commit index of the server.
        commit: Index,
        /// Index of the last entry that is actually committed.
        committed: Index,
    },
    /// A forced reconfiguration discarded committed entries that the surviving server did not have.
    LostByForcedReconfiguration {
        /// Server on which the configuration was forced.
        server: ServerId,
        /// Index of the first lost entry.
        first: Index,
        /// Index of the last lost entry.
        last: Index,
    },
    /// A server removed entries that are committed, or that it considered committed.
    CommittedRemoved {
        /// Server that removed the entries.
        server: ServerId,
        /// Index of the first removed entry.
        index: Index,
        /// Commit index of the server.
        commit: Index,
        /// Index of the last entry that is actually committed.
        committed: Index,
    },
    /// A server violates `lastApplied` ≤ `commitIndex` ≤ last log index.
    IndicesOutOfOrder {
        /// Server whose indexes are out of order.
        server: ServerId,
        /// Index of the last applied entry.
        applied: Index,
        /// Commit index.
        commit: Index,
        /// Index of the last log entry.
        last: Index,
    },
    /// The `commitIndex` or `lastApplied` of a running server decreased.
    IndexDecreased {
        /// Server whose index decreased.
        server: ServerId,
        /// Previous value.
        from: Index,
        /// New value.
        to: Index,
    },

    // Replication.
    /// A follower acknowledged entries that it has not persisted, or that differ from the leader's.
    FalseAck {
        /// Follower that sent the acknowledgment.
        server: ServerId,
        /// Server that it was sent to.
        leader: ServerId,
        /// Winner of the term's election. It differs from `leader` only if that server did not win.
        winner: ServerId,
        /// Term of the acknowledgment.
        term: Term,
        /// Index up to which the follower claimed to match.
        claimed: Index,
    },
    /// A follower restarted without an entry that it had acknowledged.
    EntryLost {
        /// Follower that restarted.
        server: ServerId,
        /// Leader that the acknowledgment was sent to.
        leader: ServerId,
        /// Term of the acknowledgment.
        term: Term,
        /// Index of the entry.
        index: Index,
    },
    /// A leader's `matchIndex` exceeds the index that the follower acknowledged in this term.
    MatchUnacknowledged {
        /// Leader that tracks the follower.
        leader: ServerId,
        /// Follower being tracked.
        follower: ServerId,
        /// The leader's `matchIndex` for the follower.
        match_index: Index,
        /// Highest index that the follower had persisted when it acknowledged it.
        acknowledged: Index,
    },
    /// A leader's `matchIndex` names an entry that the follower has never persisted.
    MatchNotStored {
        /// Leader that tracks the follower.
        leader: ServerId,
        /// Follower being tracked.
        follower: ServerId,
        /// The leader's `matchIndex` for the follower.
        match_index: Index,
    },
    /// A leader's `matchIndex` for a follower decreased.
    MatchDecreased {
        /// Leader that tracks the follower.
        leader: ServerId,
        /// Follower being tracked.
        follower: ServerId,
        /// Previous `matchIndex`.
        from: Index,
        /// New `matchIndex`.
        to: Index,
    },
    /// A leader's `nextIndex` is at or below `matchIndex`, or more than one past the end of its
    /// log.
    NextOutOfRange {
        /// Leader that tracks the follower.
        leader: ServerId,
        /// Follower being tracked.
        follower: ServerId,
        /// The leader's `nextIndex` for the follower.
        next_index: Index,
        /// The leader's `matchIndex` for the follower.
        match_index: Index,
        /// Index of the leader's last entry.
        last: Index,
    },
    /// A server sent a leader's request in a term in which it was not the first to be elected.
    AppendFromNonLeader {
        /// Name of the request, such as `AppendEntries`.
        message: &'static str,
        /// Sender of the request.
        server: ServerId,
        /// Term of the request.
        term: Term,
        /// Whether the sender has won the term too, after another server.
        is_rival: bool,
    },
    /// A leader sent `AppendEntries` with the wrong term for the previous entry.
    WrongPreviousTerm {
        /// Leader that sent the request.
        server: ServerId,
        /// Index of the previous entry.
        index: Index,
        /// Its term in the request.
        sent: Term,
        /// Its term in the leader's log.
        actual: Term,
    },
    /// A leader sent `AppendEntries` with entries that are not in its log.
    AppendNotInLog {
        /// Leader that sent the request.
        server: ServerId,
        /// Term of the request.
        term: Term,
        /// Index of the first entry that does not match its log.
        index: Index,
    },

    // Configurations and snapshots.
    /// A server broke one of the rules for membership changes.
    ConfigurationBreaksRule {
        /// Server that broke the rule.
        server: ServerId,
        /// Index of the configuration entry.
        index: Index,
        /// Rule that was broken.
        rule: ConfigurationRule,
    },
    /// Two configurations in use at the same time have disjoint quorums.
    DisjointQuorums {
        /// Leader that appended the new configuration.
        server: ServerId,
        /// Index of the new configuration entry.
        index: Index,
        /// Server that uses the other configuration.
        other: ServerId,
        /// Index of the other configuration entry.
        other_index: Index,
    },
    /// A snapshot is inconsistent with the committed log.
    SnapshotWrong {
        /// Server that took or installed the snapshot.
        server: ServerId,
        /// Last entry that the snapshot covers.
        last: Position,
        /// Kind of inconsistency.
        fault: SnapshotFault,
    },

    // State machines and clients.
    /// Two servers applied different entries at the same index.
    AppliedDifferently {
        /// Server that applied its entry later.
        server: ServerId,
        /// Index of the entry.
        index: Index,
    },
    /// A server applied a different command than its own log holds at that index.
    AppliedUnlikeLog {
        /// Server that applied the command.
        server: ServerId,
        /// Index of the entry.
        index: Index,
    },
    /// Two state machines differ after applying the same entry.
    StatesDiffer {
        /// Server whose state differs from that of the first server to apply the entry.
        server: ServerId,
        /// Index of the entry.
        index: Index,
    },
    /// A server applied an entry that does not directly follow the previous one.
    AppliedOutOfOrder {
        /// Server that applied the entry.
        server: ServerId,
        /// Index of the entry.
        index: Index,
        /// Index of the previously applied entry.
        before: Index,
    },
    /// A command took effect more than once.
    AppliedTwice {
        /// Client that sent the command.
        client: ClientId,
        /// Sequence number of the command.
        sequence: u64,
        /// Index of the entry that changed the state again.
        index: Index,
    },
    /// A command's result differs between two of its duplicates, or between two servers.
    ResponsesDiffer {
        /// Client that sent the command.
        client: ClientId,
        /// Sequence number of the command.
        sequence: u64,
        /// Index of the entry with the differing result.
        index: Index,
    },
    /// A client received a success response for a command that was never applied.
    AcknowledgedButNotApplied {
        /// Client that sent the command.
        client: ClientId,
        /// Sequence number of the command.
        sequence: u64,
    },
    /// A write took effect before another write that completed before it began.
    WriteOutOfOrder {
        /// Client that sent the write.
        client: ClientId,
        /// Sequence number of the write.
        sequence: u64,
        /// Index at which the write took effect.
        index: Index,
        /// Index of the write that it should have followed.
        after: Index,
    },
    /// A response contradicts the committed log.
    WrongResponse {
        /// Client that received the response.
        client: ClientId,
        /// Sequence number of the operation.
        sequence: u64,
        /// Index of the command's entry or, for a read, the last index that the server had applied.
        index: Index,
    },
    /// The history of a key has no valid linearization.
    NotLinearizable {
        /// Client whose response revealed the violation.
        client: ClientId,
        /// Sequence number of the operation.
        sequence: u64,
    },
    /// A read missed a write that a client had observed before the read began.
    StaleRead {
        /// Client that issued the read.
        client: ClientId,
        /// Index of the write that the read should have seen.
        missed: Index,
        /// Last index that the responding server had applied.
        applied: Index,
    },
    /// A library reported the success of a command, but a later one was applied without it.
    LostCommand {
        /// Server that reported the success.
        server: ServerId,
        /// Number of the acknowledged command.
        command: u64,
        /// Number of the applied command, which was proposed after that report.
        later: u64,
    },
    /// A server answered a read that no quorum had confirmed.
    UnconfirmedRead {
        /// Server that answered.
        server: ServerId,
        /// Time at which the read reached it, which tells a retry from the first request.
        arrived_at: Time,
    },

    // The step monitor, and aborted runs.
    /// A part of the core's API did not behave as documented.
    ContractBroken {
        /// Server on which it was used.
        server: ServerId,
        /// Name of the method or output.
        item: &'static str,
    },
    /// The run was aborted.
    Aborted(AbortReason),
    /// A server did not behave as the Raft library documents.
    PromiseBroken {
        /// Server that broke the promise.
        server: ServerId,
        /// Promise that was broken.
        promise: Promise,
    },
}

/// A rule for membership changes (dissertation, chapter 4).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConfigurationRule {
    /// The previous change must be committed before the next one begins.
    OneAtATime,
    /// A leader must commit an entry from its own term before it changes the configuration.
    OwnTermFirst,
    /// Without joint consensus, a change adds or removes at most one voter. A joint configuration
    /// must lead from its outgoing half to its incoming half.
    OneVoter,
    /// A joint configuration must be committed before the leader leaves it.
    JointCommitted,
    /// A server uses the latest configuration in its log, whether or not it is committed.
    EffectiveOnAppend,
}

impl ConfigurationRule {
    /// Describes a violation of this rule.
    pub(super) fn violation_message(self) -> &'static str {
        match self {
            ConfigurationRule::OneAtATime => "the previous configuration is not committed",
            ConfigurationRule::OwnTermFirst => {
                "the leader has not committed an entry from its own term"
            }
            ConfigurationRule::OneVoter => {
                "it differs from the previous configuration by more than one step"
            }
            ConfigurationRule::JointCommitted => {
                "it ends a joint configuration that is not committed"
            }
            ConfigurationRule::EffectiveOnAppend => {
                "it is the latest in the log, but the server uses a different one"
            }
        }
    }
}

/// The reason why the commit index of an external node is not justified.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CommitFault {
    /// The node's log has no entry at that index.
    MissingEntry,
    /// The node's log conflicts with the committed log.
    Conflict,
    /// A quorum has stored the entry, but it is not from the node's term (§5.4.2).
    OldTerm,
    /// No quorum has stored the entry.
    NoQuorum,
}

/// The way in which a snapshot is inconsistent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SnapshotFault {
    /// Its last entry is not in the committed log.
    LastEntry,
    /// Its configuration differs from the committed one at its last index.
    Configuration,
    /// Its state differs from the result of applying the log.
    State,
    /// Installing it lowers `commitIndex` or `lastApplied`.
    LowersIndices,
    /// The entries retained after it belong to a conflicting log.
    Suffix,
}

impl SnapshotFault {
    /// Describes the inconsistency.
    pub(super) fn description(self) -> &'static str {
        match self {
            SnapshotFault::LastEntry => "no such entry is committed",
            SnapshotFault::Configuration => {
                "its configuration differs from the one in effect at that entry"
            }
            SnapshotFault::State => "its state differs from the result of applying the log",
            SnapshotFault::LowersIndices => "it rolls back entries that the server had applied",
            SnapshotFault::Suffix => "the entries after it belong to a conflicting log",
        }
    }
}
