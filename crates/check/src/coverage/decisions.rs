//! The Raft decisions that coverage tells apart, and the notes that report them.

use raftworks_core::{
    AppendRefusal, CommitReason, ElectionReason, Note, StepDownReason, TimerReason, TransferEnd,
    VoteRefusal,
};

/// Returns the name and reason of the decision that `note` describes. The reason is empty if there
/// is only one.
pub fn decision_labels(note: &Note) -> (&'static str, &'static str) {
    DECISIONS[decision_index(note)]
}

/// Returns the position in [`DECISIONS`] of the decision that `note` describes.
pub(super) fn decision_index(note: &Note) -> usize {
    decision(note) as usize
}

/// Generates the `Decision` enum, its labels and the mapping from notes out of one table.
macro_rules! decisions {
    ($($variant:ident: $pattern:pat => $name:literal, $reason:literal;)*) => {
        /// A Raft decision, distinguished by its reason.
        #[derive(Clone, Copy)]
        enum Decision {
            $($variant,)*
        }

        /// The name and reason of each decision.
        pub(super) const DECISIONS: &[(&str, &str)] = &[$(($name, $reason),)*];

        fn decision(note: &Note) -> Decision {
            match note {
                $($pattern => Decision::$variant,)*
            }
        }
    };
}

// The order of the rows is the order in which their counters are listed.
decisions! {
    // Starting elections.
    ElectionTimedOut: Note::ElectionStarted { reason: ElectionReason::TimedOut, .. }
        => "election-started", "timed-out";
    ElectionNoWinner: Note::ElectionStarted { reason: ElectionReason::NoWinner, .. }
        => "election-started", "no-winner";
    ElectionAsked: Note::ElectionStarted { reason: ElectionReason::Asked, .. }
        => "election-started", "asked";
    ElectionTransfer: Note::ElectionStarted { reason: ElectionReason::Transfer { .. }, .. }
        => "election-started", "transfer";
    ElectionPreVoteWon: Note::ElectionStarted { reason: ElectionReason::PreVoteWon, .. }
        => "election-started", "pre-vote-won";
    PreElection: Note::PreElectionStarted { .. } => "pre-election-started", "";

    // Pre-votes.
    PreVoteGranted: Note::PreVoteGranted { .. } => "pre-vote-granted", "";
    PreVoteStale: Note::PreVoteRefused { reason: VoteRefusal::StaleTerm { .. }, .. }
        => "pre-vote-refused", "stale-term";
    PreVoteGiven: Note::PreVoteRefused { reason: VoteRefusal::AlreadyVoted { .. }, .. }
        => "pre-vote-refused", "already-voted";
    PreVoteBehind: Note::PreVoteRefused { reason: VoteRefusal::LogBehind { .. }, .. }
        => "pre-vote-refused", "log-behind";
    PreVoteLeading: Note::PreVoteRefused { reason: VoteRefusal::Leading, .. }
        => "pre-vote-refused", "leading";
    PreVoteAlive: Note::PreVoteRefused { reason: VoteRefusal::LeaderAlive { .. }, .. }
        => "pre-vote-refused", "leader-alive";
    PreVotePromised: Note::PreVoteRefused { reason: VoteRefusal::LeasePromised { .. }, .. }
        => "pre-vote-refused", "lease-promised";
    PreVoteCounted: Note::PreVoteCounted { .. } => "pre-vote-counted", "";

    // Votes.
    VoteGranted: Note::VoteGranted { .. } => "vote-granted", "";
    VoteStale: Note::VoteRefused { reason: VoteRefusal::StaleTerm { .. }, .. }
        => "vote-refused", "stale-term";
    VoteGiven: Note::VoteRefused { reason: VoteRefusal::AlreadyVoted { .. }, .. }
        => "vote-refused", "already-voted";
    VoteBehind: Note::VoteRefused { reason: VoteRefusal::LogBehind { .. }, .. }
        => "vote-refused", "log-behind";
    VoteLeading: Note::VoteRefused { reason: VoteRefusal::Leading, .. }
        => "vote-refused", "leading";
    VoteAlive: Note::VoteRefused { reason: VoteRefusal::LeaderAlive { .. }, .. }
        => "vote-refused", "leader-alive";
    VotePromised: Note::VoteRefused { reason: VoteRefusal::LeasePromised { .. }, .. }
        => "vote-refused", "lease-promised";
    VoteCounted: Note::VoteCounted { .. } => "vote-counted", "";

    // Changes of leader, term and role.
    LeaderElected: Note::LeaderElected { .. } => "leader-elected", "";
    LeaderRecognized: Note::LeaderRecognized { .. } => "leader-recognized", "";
    TermAdopted: Note::TermAdopted { .. } => "term-adopted", "";
    DownHigherTerm: Note::SteppedDown { reason: StepDownReason::HigherTerm { .. }, .. }
        => "stepped-down", "higher-term";
    DownLeaderExists: Note::SteppedDown { reason: StepDownReason::LeaderExists { .. }, .. }
        => "stepped-down", "leader-exists";
    DownNoQuorum: Note::SteppedDown { reason: StepDownReason::NoQuorum, .. }
        => "stepped-down", "no-quorum";
    DownRemoved: Note::SteppedDown { reason: StepDownReason::Removed { .. }, .. }
        => "stepped-down", "removed";
    DownOthersCanLead: Note::SteppedDown { reason: StepDownReason::OthersCanLead, .. }
        => "stepped-down", "others-can-lead";
    DownNotMember: Note::SteppedDown { reason: StepDownReason::NotMember, .. }
        => "stepped-down", "not-member";

    // Replication and commitment.
    EntriesAppended: Note::EntriesAppended { .. } => "entries-appended", "";
    EntriesRemoved: Note::EntriesRemoved { .. } => "entries-removed", "";
    AppendStale: Note::AppendRefused { reason: AppendRefusal::StaleTerm { .. }, .. }
        => "append-refused", "stale-term";
    AppendTooShort: Note::AppendRefused { reason: AppendRefusal::TooShort { .. }, .. }
        => "append-refused", "too-short";
    AppendMismatch: Note::AppendRefused { reason: AppendRefusal::TermMismatch { .. }, .. }
        => "append-refused", "term-mismatch";
    MatchAdvanced: Note::MatchAdvanced { .. } => "match-advanced", "";
    NextMovedBack: Note::NextMovedBack { .. } => "next-moved-back", "";
    CommitMajority: Note::CommitAdvanced { reason: CommitReason::Majority, .. }
        => "commit-advanced", "majority";
    CommitLeaderSaid: Note::CommitAdvanced { reason: CommitReason::LeaderSaid { .. }, .. }
        => "commit-advanced", "leader-said";
    CommitWithheld: Note::CommitWithheld { .. } => "commit-withheld", "";
    FollowerRegressed: Note::FollowerRegressed { .. } => "follower-regressed", "";

    // Membership changes.
    ConfigurationAppended: Note::ConfigurationAppended { .. } => "configuration-appended", "";
    ConfigurationFellBack: Note::ConfigurationFellBack { .. } => "configuration-fell-back", "";
    ConfigurationCommitted: Note::ConfigurationCommitted { .. } => "configuration-committed", "";
    CaughtUp: Note::CaughtUp { .. } => "caught-up", "";

    // Leadership transfer.
    TransferStarted: Note::TransferStarted { .. } => "transfer-started", "";
    TransferAsked: Note::TransferAsked { .. } => "transfer-asked", "";
    TransferTimedOut: Note::TransferEnded { end: TransferEnd::TimedOut, .. }
        => "transfer-ended", "timed-out";
    TransferReplaced: Note::TransferEnded { end: TransferEnd::Replaced, .. }
        => "transfer-ended", "replaced";

    // Snapshots.
    SnapshotTaken: Note::SnapshotTaken { .. } => "snapshot-taken", "";
    SnapshotStarted: Note::SnapshotStarted { .. } => "snapshot-started", "";
    SnapshotSent: Note::SnapshotSent { .. } => "snapshot-sent", "";
    SnapshotKept: Note::SnapshotInstalled { kept_log: true, .. }
        => "snapshot-installed", "log-kept";
    SnapshotReplaced: Note::SnapshotInstalled { kept_log: false, .. }
        => "snapshot-installed", "log-replaced";

    // Reads.
    ReadWaits: Note::ReadWaits { .. } => "read-waits", "";
    ReadConfirmed: Note::ReadConfirmed { .. } => "read-confirmed", "";
    ReadRefused: Note::ReadRefused { .. } => "read-refused", "";

    // The election timer.
    TimerStarted: Note::TimerReset { reason: TimerReason::Started, .. } => "timer-reset", "started";
    TimerElection: Note::TimerReset { reason: TimerReason::ElectionStarted, .. }
        => "timer-reset", "election-started";
    TimerVote: Note::TimerReset { reason: TimerReason::VoteGranted, .. }
        => "timer-reset", "vote-granted";
    TimerLeader: Note::TimerReset { reason: TimerReason::HeardFromLeader, .. }
        => "timer-reset", "heard-from-leader";
    TimerVoteRefused: Note::TimerReset { reason: TimerReason::VoteRefused, .. }
        => "timer-reset", "vote-refused";
    TimerDown: Note::TimerReset { reason: TimerReason::SteppedDown, .. }
        => "timer-reset", "stepped-down";
    TimerCounted: Note::TimerReset { reason: TimerReason::CountedAsVoter, .. }
        => "timer-reset", "counted-as-voter";
    TimerGaveWay: Note::TimerReset { reason: TimerReason::GaveWay, .. }
        => "timer-reset", "gave-way";
    TimerSlowVote: Note::TimerReset { reason: TimerReason::SlowVote, .. }
        => "timer-reset", "slow-vote";
}
