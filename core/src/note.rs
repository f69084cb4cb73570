//! Defines `Note`, an event with which a server reports a decision and the reason for it, such as
//! why it refused a vote. Applications can use notes for logging, metrics or tracing.
//!
//! An [`Observer`] receives each [`Note`] synchronously. With the default observer, `()`, the
//! compiler removes this instrumentation.

use core::fmt::{Display, Formatter, Result};

use crate::read::ReadRefusal;
use crate::role::Role;
use crate::types::{Index, Position, ReadId, Round, ServerId, Term, Time};

/// A callback that receives a server's decisions, for logging, metrics or tracing.
///
/// # Examples
///
/// ```
/// use raftworks_core::{Config, Configuration, Note, Observer, Saved, Server, ServerId, Time};
///
/// #[derive(Default)]
/// struct ElectionCounter(u32);
///
/// impl Observer for ElectionCounter {
///     fn note(&mut self, note: Note) {
///         if matches!(note, Note::ElectionStarted { .. }) {
///             self.0 += 1;
///         }
///     }
/// }
///
/// let voters = Configuration::new([1, 2, 3].map(ServerId).to_vec())?;
/// let mut server: Server<Vec<u8>, ElectionCounter> =
///     Server::new(Config::new(ServerId(1)), voters, Saved::default(), 1, Time(0))?;
/// server.campaign(Time(0));
/// assert_eq!(server.observer_mut().0, 1);
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
pub trait Observer {
    /// Handles one decision, at the time the server makes it.
    fn note(&mut self, note: Note);
}

/// Discards all notes at no runtime cost.
impl Observer for () {
    #[inline(always)]
    fn note(&mut self, _: Note) {}
}

/// A decision that a server made, with its reason.
///
/// The [`Display`](core::fmt::Display) implementation produces a log line that is meant to follow
/// the server's name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum Note {
    /// The server became a candidate and requested votes (§5.2).
    ElectionStarted {
        /// The new term.
        term: Term,
        /// The cause of the election.
        reason: ElectionReason,
    },
    /// The server started a PreVote round (dissertation 9.6).
    PreElectionStarted {
        /// The term in which the server would campaign.
        term: Term,
        /// The cause of the PreVote round.
        reason: ElectionReason,
    },
    /// The server granted a pre-vote (dissertation 9.6).
    PreVoteGranted {
        /// The requesting server.
        candidate: ServerId,
        /// The proposed term.
        term: Term,
    },
    /// The server refused a pre-vote.
    PreVoteRefused {
        /// The requesting server.
        candidate: ServerId,
        /// The proposed term.
        term: Term,
        /// The reason for the refusal.
        reason: VoteRefusal,
    },
    /// The pre-candidate counted a reply or its own pre-vote.
    PreVoteCounted {
        /// The server that replied.
        voter: ServerId,
        /// Whether the pre-vote was granted.
        granted: bool,
        /// Number of pre-votes granted so far.
        votes: u64,
        /// Total number of pre-votes needed to win.
        needed: u64,
    },
    /// The server voted for a candidate (§5.2).
    VoteGranted {
        /// The candidate.
        candidate: ServerId,
        /// The term of the vote.
        term: Term,
    },
    /// The server refused to vote for a candidate.
    VoteRefused {
        /// The candidate.
        candidate: ServerId,
        /// The candidate's term.
        term: Term,
        /// The reason for the refusal.
        reason: VoteRefusal,
    },
    /// The candidate counted a reply, or its own vote once that became durable.
    VoteCounted {
        /// The server that replied.
        voter: ServerId,
        /// Whether the vote was granted.
        granted: bool,
        /// Number of votes granted so far.
        votes: u64,
        /// Total number of votes needed to win.
        needed: u64,
    },
    /// The server won an election (§5.2).
    LeaderElected {
        /// The new leader's term.
        term: Term,
        /// Position of its last entry at the time of the election.
        last: Position,
    },
    /// The server learned the leader of the current term.
    LeaderRecognized {
        /// The leader.
        leader: ServerId,
        /// The leader's term.
        term: Term,
    },
    /// The server saw a higher term and adopted it (§5.1).
    TermAdopted {
        /// The sender of the message with the higher term.
        from: ServerId,
        /// The previous term.
        old: Term,
        /// The new term.
        new: Term,
    },
    /// The server stepped down and became a follower.
    SteppedDown {
        /// The previous role.
        was: Role,
        /// The reason for stepping down.
        reason: StepDownReason,
    },
    /// The server appended entries to its log.
    EntriesAppended {
        /// Index of the first appended entry.
        first: Index,
        /// Index of the last appended entry.
        last: Index,
    },
    /// The server truncated entries that conflict with the leader's log (§5.3).
    EntriesRemoved {
        /// Index of the first removed entry.
        first: Index,
        /// Index of the last removed entry.
        last: Index,
    },
    /// The server rejected an AppendEntries.
    AppendRefused {
        /// The sender of the request.
        leader: ServerId,
        /// The reason for the rejection.
        reason: AppendRefusal,
    },
    /// The leader advanced a follower's match index.
    MatchAdvanced {
        /// The follower.
        follower: ServerId,
        /// The new match index.
        match_index: Index,
    },
    /// The leader lowered a follower's next index to find where their logs match (§5.3).
    NextMovedBack {
        /// The follower.
        follower: ServerId,
        /// The new next index.
        next_index: Index,
    },
    /// The server advanced its commit index.
    CommitAdvanced {
        /// The new commit index.
        index: Index,
        /// The evidence that the entry is committed.
        reason: CommitReason,
    },
    /// The leader did not commit an entry that a quorum has stored, because the entry is from an
    /// earlier term (§5.4.2, Figure 8).
    CommitWithheld {
        /// The entry's index.
        index: Index,
        /// The entry's term.
        term: Term,
    },
    /// The leader detected that a follower has lost acknowledged entries, because its disk was
    /// wiped or rolled back. The follower no longer counts toward committing entries.
    FollowerRegressed {
        /// The follower.
        follower: ServerId,
        /// The index that the follower had acknowledged.
        match_index: Index,
        /// The hint from the follower's rejection: the last position at which its log could match.
        hint: Position,
    },
    /// The server appended a configuration entry and started using it (dissertation 4.1).
    ConfigurationAppended {
        /// The entry's index.
        index: Index,
    },
    /// The server truncated a configuration entry and fell back to the previous configuration.
    ConfigurationFellBack {
        /// Index of the configuration now in use.
        index: Index,
    },
    /// The server learned that its latest configuration is committed.
    ConfigurationCommitted {
        /// Index of the configuration entry.
        index: Index,
    },
    /// The leader found that a learner has caught up (dissertation 4.2.1).
    CaughtUp {
        /// The learner.
        follower: ServerId,
        /// Number of catch-up rounds that it took.
        rounds: u32,
    },
    /// The leader started a leadership transfer and refuses proposals until it ends (dissertation
    /// 3.10).
    TransferStarted {
        /// The intended new leader.
        target: ServerId,
    },
    /// The leader sent TimeoutNow to the transfer target, whose log is now up to date.
    TransferAsked {
        /// The intended new leader.
        target: ServerId,
    },
    /// A leadership transfer was aborted, and this server is still the leader.
    TransferEnded {
        /// The target of the aborted transfer.
        target: ServerId,
        /// The reason that the transfer ended.
        end: TransferEnd,
    },
    /// The server recorded a local snapshot and compacted its log (§7).
    SnapshotTaken {
        /// The last entry that the snapshot covers.
        last: Position,
        /// Index of the last entry removed from the log.
        compacted_to: Index,
    },
    /// The leader started sending a snapshot, because a follower needs compacted entries (§7).
    SnapshotStarted {
        /// The follower.
        follower: ServerId,
        /// The last entry that the snapshot covers.
        last: Position,
    },
    /// The leader learned that a follower has installed the snapshot.
    SnapshotSent {
        /// The follower.
        follower: ServerId,
        /// The last entry that the snapshot covers.
        last: Position,
    },
    /// The server installed a snapshot from the leader (§7).
    SnapshotInstalled {
        /// The last entry that the snapshot covers.
        last: Position,
        /// Whether the log matched the snapshot, so that later entries were kept.
        kept_log: bool,
    },
    /// The leader is waiting for a quorum to confirm its leadership before it serves a read
    /// (dissertation 6.4).
    ReadWaits {
        /// The read index.
        index: Index,
        /// The round that a quorum must acknowledge.
        round: Round,
    },
    /// A read was confirmed and can be served once `index` is applied.
    ReadConfirmed {
        /// The read's ID.
        read: ReadId,
        /// The read index.
        index: Index,
    },
    /// The server refused a pending read.
    ReadRefused {
        /// The read's ID.
        read: ReadId,
        /// The reason for the refusal.
        reason: ReadRefusal,
    },
    /// The server reset its election timer.
    TimerReset {
        /// The time at which the timer expires.
        deadline: Time,
        /// The reason for the reset.
        reason: TimerReason,
    },
}

/// The cause of an election.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ElectionReason {
    /// The election timeout elapsed without contact from a leader (§5.2).
    TimedOut,
    /// The previous election timed out without a winner (§5.2).
    NoWinner,
    /// The application called [`Server::campaign`](crate::Server::campaign).
    Asked,
    /// The leader is transferring leadership to this server (dissertation 3.10).
    Transfer {
        /// The outgoing leader.
        from: ServerId,
    },
    /// A quorum granted its pre-votes (dissertation 9.6).
    PreVoteWon,
}

/// The reason that a leadership transfer was aborted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum TransferEnd {
    /// The target did not take over in time.
    TimedOut,
    /// The application started a transfer to a different target.
    Replaced,
}

/// The reason that a server refused a vote or pre-vote.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum VoteRefusal {
    /// The candidate's term is stale (§5.1).
    StaleTerm {
        /// The voter's current term.
        current: Term,
    },
    /// The voter has already voted for another server in this term (§5.2).
    AlreadyVoted {
        /// The server that received the vote.
        for_candidate: ServerId,
    },
    /// The candidate's log is less up to date than the voter's (§5.4.1).
    LogBehind {
        /// Position of the candidate's last entry.
        candidate: Position,
        /// Position of the voter's last entry.
        voter: Position,
    },
    /// The voter is the current leader.
    Leading,
    /// The voter has recently heard from a leader (dissertation 4.2.3, 9.6).
    LeaderAlive {
        /// The leader.
        leader: ServerId,
        /// The time until which the voter refuses candidates, unless it hears from the leader
        /// again.
        until: Time,
    },
    /// A leader may still hold a lease that the voter supported before it restarted or saw a higher
    /// term (dissertation 6.4.1).
    LeasePromised {
        /// The time by which any such lease has expired.
        until: Time,
    },
}

/// The reason that a follower rejected an AppendEntries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum AppendRefusal {
    /// The sender's term is stale (§5.1).
    StaleTerm {
        /// The follower's current term.
        current: Term,
    },
    /// The follower's log ends before the request's previous entry (§5.3).
    TooShort {
        /// Index of the request's previous entry.
        probed: Index,
        /// Position of the follower's last entry.
        last: Position,
    },
    /// The follower has a different term at the index of the request's previous entry (§5.3).
    TermMismatch {
        /// Position of the entry in the leader's log.
        leader: Position,
        /// The follower's term at that index.
        follower: Term,
    },
}

/// The reason that a candidate or leader became a follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum StepDownReason {
    /// The server saw a higher term (§5.1).
    HigherTerm {
        /// The higher term.
        term: Term,
        /// The sender of the message with that term.
        from: ServerId,
    },
    /// Another server is the leader of this term (§5.2).
    LeaderExists {
        /// The leader.
        leader: ServerId,
    },
    /// The leader did not hear from a quorum within an election timeout (dissertation 6.2).
    NoQuorum,
    /// The leader is not a voter in the newly committed configuration (dissertation 4.2.2).
    Removed {
        /// Index of the configuration entry.
        index: Index,
    },
    /// The leader is not a voter, and it has committed an entry from its term, so another server
    /// can take over.
    OthersCanLead,
    /// The candidate is not in its own configuration, and its election has timed out.
    NotMember,
}

/// The reason that the commit index advanced.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum CommitReason {
    /// A quorum has stored an entry from the leader's term (§5.3, §5.4.2).
    Majority,
    /// The leader sent a higher commit index or a snapshot (§5.3).
    LeaderSaid {
        /// The leader.
        leader: ServerId,
    },
}

/// The reason that the election timer was reset.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum TimerReason {
    /// The server started.
    Started,
    /// The server started an election or a PreVote round.
    ElectionStarted,
    /// The server granted a vote.
    VoteGranted,
    /// The server heard from the leader.
    HeardFromLeader,
    /// The server stepped down as leader.
    SteppedDown,
    /// The server is not a voter according to its own log, but a candidate with an older log
    /// requested its vote. It starts campaigning, because it may be the only server that can win.
    /// This is in neither the paper nor the dissertation.
    CountedAsVoter,
    /// The server's vote for itself does not count, and it blocked a candidate whose log is at
    /// least as up to date. The server delays its next election to let that candidate win.
    GaveWay,
    /// The server's vote is still being written, or the write took more than half of the election
    /// timeout. The election cannot proceed until the vote is durable.
    SlowVote,
    /// The server refused a vote while [`Rule::TimerAfterGrant`](crate::Rule::TimerAfterGrant) was
    /// disabled.
    #[cfg(feature = "ablation")]
    VoteRefused,
}

/// Formats the note as a log line. The line is in the present tense, omits the server's name, and
/// gives any reason after a colon.
impl Display for Note {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            // Elections, terms and roles.
            Note::ElectionStarted { term, reason } => {
                write!(f, "starts an election in term {term}: {reason}")
            }
            Note::PreElectionStarted { term, reason } => {
                write!(f, "starts a pre-vote for term {term}: {reason}")
            }
            Note::PreVoteGranted { candidate, term } => {
                write!(f, "grants a pre-vote to server {candidate} for term {term}")
            }
            Note::PreVoteRefused {
                candidate,
                term,
                reason,
            } => write!(
                f,
                "refuses a pre-vote to server {candidate} for term {term}: {reason}"
            ),
            Note::VoteGranted { candidate, term } => {
                write!(f, "votes for server {candidate} in term {term}")
            }
            Note::VoteRefused {
                candidate,
                term,
                reason,
            } => write!(
                f,
                "refuses to vote for server {candidate} in term {term}: {reason}"
            ),
            Note::PreVoteCounted {
                voter,
                granted,
                votes,
                needed,
            }
            | Note::VoteCounted {
                voter,
                granted,
                votes,
                needed,
            } => {
                let answer = if *granted { "yes" } else { "no" };
                write!(
                    f,
                    "receives \"{answer}\" from server {voter}: {votes} of {needed} required votes"
                )
            }
            Note::LeaderElected { term, last } => {
                write!(
                    f,
                    "becomes leader of term {term}; its log ends at {}",
                    DisplayPosition(*last)
                )
            }
            Note::LeaderRecognized { leader, term } => {
                write!(f, "follows server {leader} in term {term}")
            }
            Note::TermAdopted { from, old, new } => {
                write!(
                    f,
                    "advances from term {old} to term {new} after a message from server {from}"
                )
            }
            Note::SteppedDown { was, reason } => write!(f, "steps down as {was}: {reason}"),
            Note::TimerReset { deadline, reason } => {
                write!(
                    f,
                    "sets its election timer to expire at {} us: {reason}",
                    deadline.0
                )
            }

            // Replication and commitment.
            Note::EntriesAppended { first, last } => write!(f, "appends entries {first} to {last}"),
            Note::EntriesRemoved { first, last } => write!(
                f,
                "removes entries {first} to {last}: they conflict with the leader's log"
            ),
            Note::AppendRefused { leader, reason } => {
                write!(f, "refuses entries from server {leader}: {reason}")
            }
            Note::MatchAdvanced {
                follower,
                match_index,
            } => write!(
                f,
                "advances matchIndex for server {follower} to {match_index}"
            ),
            Note::NextMovedBack {
                follower,
                next_index,
            } => write!(f, "lowers nextIndex for server {follower} to {next_index}"),
            Note::CommitAdvanced { index, reason } => {
                write!(f, "advances its commit index to {index}: {reason}")
            }
            Note::CommitWithheld { index, term } => write!(
                f,
                "does not commit entry {index} by counting replicas: it is from an earlier term \
                 ({term})"
            ),
            Note::FollowerRegressed {
                follower,
                match_index,
                hint,
            } => write!(
                f,
                "stops counting server {follower} as a replica: it acknowledged entry {match_index}, \
                 but its log now ends at {}",
                DisplayPosition(*hint)
            ),

            // Membership, leadership transfers, snapshots and reads.
            Note::ConfigurationAppended { index } => {
                write!(f, "uses the configuration in entry {index}")
            }
            Note::ConfigurationFellBack { index } => {
                write!(f, "reverts to the configuration in entry {index}")
            }
            Note::ConfigurationCommitted { index } => {
                write!(f, "marks the configuration in entry {index} as committed")
            }
            Note::CaughtUp { follower, rounds } => {
                write!(
                    f,
                    "finds that server {follower} has caught up in round {rounds}"
                )
            }
            Note::TransferStarted { target } => {
                write!(f, "starts a leadership transfer to server {target}")
            }
            Note::TransferAsked { target } => write!(f, "sends TimeoutNow to server {target}"),
            Note::TransferEnded { target, end } => {
                write!(
                    f,
                    "aborts the leadership transfer to server {target}: {end}"
                )
            }
            Note::SnapshotTaken { last, compacted_to } => write!(
                f,
                "takes a snapshot up to {} and compacts its log up to entry {compacted_to}",
                DisplayPosition(*last)
            ),
            Note::SnapshotStarted { follower, last } => {
                write!(
                    f,
                    "starts sending server {follower} the snapshot up to {}",
                    DisplayPosition(*last)
                )
            }
            Note::SnapshotSent { follower, last } => {
                write!(
                    f,
                    "learns that server {follower} has the snapshot up to {}",
                    DisplayPosition(*last)
                )
            }
            Note::SnapshotInstalled { last, kept_log } => {
                let log = if *kept_log { "is kept" } else { "is discarded" };
                write!(
                    f,
                    "installs the snapshot up to {}; its log {log}",
                    DisplayPosition(*last)
                )
            }
            Note::ReadWaits { index, .. } => write!(
                f,
                "starts confirming its leadership for a read at index {index}"
            ),
            Note::ReadConfirmed { read, index } => {
                write!(f, "can serve read {} once entry {index} is applied", read.0)
            }
            Note::ReadRefused { read, reason } => write!(f, "refuses read {}: {reason}", read.0),
        }
    }
}

/// Displays a position as "entry 5 of term 2".
struct DisplayPosition(Position);

impl Display for DisplayPosition {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "entry {} of term {}", self.0.index, self.0.term)
    }
}

impl Display for Role {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
            Role::PreCandidate => "pre-candidate",
        })
    }
}

impl Display for ElectionReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            ElectionReason::TimedOut => f.write_str("its election timeout expired"),
            ElectionReason::NoWinner => f.write_str("the previous election had no winner"),
            ElectionReason::Asked => f.write_str("an election was requested"),
            ElectionReason::Transfer { from } => {
                write!(f, "server {from} is transferring leadership")
            }
            ElectionReason::PreVoteWon => f.write_str("it won the pre-vote"),
        }
    }
}

impl Display for TransferEnd {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            TransferEnd::TimedOut => "the transfer timed out",
            TransferEnd::Replaced => "another target was chosen",
        })
    }
}

impl Display for VoteRefusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            VoteRefusal::StaleTerm { current } => {
                write!(f, "the current term is already {current}")
            }
            VoteRefusal::AlreadyVoted { for_candidate } => {
                write!(f, "it already voted for server {for_candidate}")
            }
            VoteRefusal::LogBehind { candidate, voter } => write!(
                f,
                "the candidate's log ends at {}, but its own ends at {}",
                DisplayPosition(*candidate),
                DisplayPosition(*voter)
            ),
            VoteRefusal::Leading => f.write_str("it is the leader"),
            VoteRefusal::LeaderAlive { leader, .. } => {
                write!(f, "it recently heard from the leader, server {leader}")
            }
            VoteRefusal::LeasePromised { .. } => f.write_str("a leader's lease may still be valid"),
        }
    }
}

impl Display for AppendRefusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            AppendRefusal::StaleTerm { current } => {
                write!(f, "the current term is already {current}")
            }
            AppendRefusal::TooShort { probed, last } => {
                write!(
                    f,
                    "entry {probed} is missing; its log ends at {}",
                    DisplayPosition(*last)
                )
            }
            AppendRefusal::TermMismatch { leader, follower } => {
                write!(
                    f,
                    "{} conflicts with its own entry of term {follower}",
                    DisplayPosition(*leader)
                )
            }
        }
    }
}

impl Display for StepDownReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            StepDownReason::HigherTerm { term, from } => {
                write!(f, "server {from} is in term {term}")
            }
            StepDownReason::LeaderExists { leader } => write!(f, "server {leader} is the leader"),
            StepDownReason::NoQuorum => f.write_str("it did not hear from a quorum in time"),
            StepDownReason::Removed { index } => {
                write!(f, "entry {index} removes it from the voters")
            }
            StepDownReason::NotMember => {
                f.write_str("it is not a member, and its election timed out")
            }
            StepDownReason::OthersCanLead => {
                f.write_str("it is not meant to be leader, and another server can now take over")
            }
        }
    }
}

impl Display for CommitReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            CommitReason::Majority => f.write_str("a quorum has stored the entry"),
            CommitReason::LeaderSaid { leader } => {
                write!(f, "server {leader} reported the entry as committed")
            }
        }
    }
}

impl Display for TimerReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            TimerReason::Started => "the server started",
            TimerReason::ElectionStarted => "it started an election",
            TimerReason::VoteGranted => "it granted a vote",
            TimerReason::HeardFromLeader => "it heard from the leader",
            TimerReason::SteppedDown => "it stepped down",
            TimerReason::CountedAsVoter => "a candidate with an older log requested its vote",
            TimerReason::GaveWay => {
                "its own vote does not count, so it yields to another candidate"
            }
            TimerReason::SlowVote => "persisting its vote delayed the election",
            #[cfg(feature = "ablation")]
            TimerReason::VoteRefused => "it refused a vote",
        })
    }
}
