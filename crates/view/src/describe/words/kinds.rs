//! The kinds of messages and labels. To a viewer, two of the same kind are a repetition.

use raftworks_scenario::Details;

/// The attitude of a message or label, which determines its shape.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tone {
    /// Asks for something, or starts something.
    Request,
    /// Grants or completes something.
    Agreement,
    /// Refuses or undoes something, or reports a fault.
    Refusal,
}

/// The meaning of a message to a viewer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum WordsKind {
    /// A request for a pre-vote.
    PreVoteRequest,
    /// A granted or refused pre-vote.
    PreVoteReply,
    /// A request for a vote.
    VoteRequest,
    /// A refused vote, or a granted one that is not enough to win.
    VoteReply,
    /// A vote that makes a quorum with those granted before it.
    DecidingVote,
    /// A heartbeat to a server that does not follow its sender yet: "I lead".
    Announcement,
    /// Any other heartbeat.
    Heartbeat,
    /// An acknowledgment that tells the leader nothing new.
    HeartbeatReply,
    /// Log entries.
    Entries,
    /// An acknowledgment of entries or of snapshot data.
    Stored,
    /// A refusal of `AppendEntries`.
    AppendRefusal,
    /// A chunk of a snapshot.
    Snapshot,
    /// A leader's request that the receiver take over.
    Transfer,
    /// A question that a read has to wait for.
    ReadCheck,
    /// The reply to a `ReadCheck`.
    ReadCheckReply,
    /// A request of a manual client.
    ClientRequest,
    /// A response that completes a manual client's request.
    ClientResult,
    /// Any other response to a manual client, such as a redirect.
    ClientRefusal,
    /// A message that the attacker has forged, altered or replayed.
    Attack,
    /// A generated request, or its entry.
    Load,
    /// The reply to `Load`.
    LoadReply,
    /// A message of another implementation that its adapter does not describe.
    Undescribed,
    /// A message that the scenario leaves out of the cluster view.
    Hidden,
}

impl WordsKind {
    /// Returns whether such messages flow all the time, or are hidden. They need no reading time.
    pub fn is_routine(self) -> bool {
        self.is_load()
            || matches!(
                self,
                Self::Heartbeat | Self::HeartbeatReply | Self::Undescribed | Self::Hidden
            )
    }

    /// Returns whether generated load causes such messages.
    pub fn is_load(self) -> bool {
        matches!(self, Self::Load | Self::LoadReply)
    }

    /// Returns whether such messages answer others.
    pub fn is_reply(self) -> bool {
        matches!(
            self,
            Self::PreVoteReply
                | Self::VoteReply
                | Self::DecidingVote
                | Self::HeartbeatReply
                | Self::Stored
                | Self::AppendRefusal
                | Self::ReadCheckReply
                | Self::ClientResult
                | Self::ClientRefusal
                | Self::LoadReply
        )
    }
}

/// A label's subject. If a server does several things in one event, a kind that is declared later
/// here takes precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum LabelKind {
    /// A server takes or sends a snapshot.
    Snapshot,
    /// A server answers a read.
    Read,
    /// A server refuses or redirects a client's request.
    RequestRefused,
    /// A server grants a vote or a pre-vote.
    Vote,
    /// A server refuses a vote or a pre-vote, other than for the candidate's log or term.
    VoteRefused,
    /// A server refuses a candidate whose log is behind.
    LogBehind,
    /// A server refuses a request from an earlier term.
    OldTerm,
    /// A follower refuses entries that do not fit its log, or turns out to have lost some.
    Mismatch,
    /// A leader starts a membership change, or learns something about a member.
    Membership,
    /// A leader does not commit an entry of an earlier term.
    CommitWithheld,
    /// A leader commits entries.
    Commit,
    /// A leader starts or gives up a transfer.
    Transfer,
    /// A leader steps down.
    StepDown,
    /// A follower removes entries.
    Overwrite,
    /// A follower installs a snapshot.
    SnapshotInstalled,
    /// A server asks for pre-votes.
    PreElection,
    /// A server becomes a candidate, usually after a timeout.
    Election,
    /// A server becomes the leader.
    Win,
    /// A server rejects a message of the attacker.
    AttackRejected,
    /// A server regains links that were cut.
    Reconnection,
    /// A fault of a server ends, as in a restart.
    Recovery,
    /// A server refuses an invited action, such as a membership change.
    InvitationRefused,
    /// A server crashes, or suffers another fault.
    Fault,
    /// A client times out and tries again.
    ClientRetry,
    /// A client gets its result, or gives up.
    ClientResult,
}

impl LabelKind {
    /// Returns the usual tone of such a label.
    pub(super) fn tone(self) -> Tone {
        match self {
            Self::Membership
            | Self::Transfer
            | Self::PreElection
            | Self::Election
            | Self::ClientRetry => Tone::Request,
            Self::Snapshot
            | Self::SnapshotInstalled
            | Self::Read
            | Self::Vote
            | Self::Commit
            | Self::Win
            | Self::Reconnection
            | Self::Recovery
            | Self::ClientResult => Tone::Agreement,
            Self::RequestRefused
            | Self::VoteRefused
            | Self::LogBehind
            | Self::OldTerm
            | Self::Mismatch
            | Self::CommitWithheld
            | Self::StepDown
            | Self::Overwrite
            | Self::AttackRejected
            | Self::InvitationRefused
            | Self::Fault => Tone::Refusal,
        }
    }

    /// Returns the details that the cluster view must show for a label of this kind to make sense.
    pub(super) fn subject(self) -> Details {
        match self {
            Self::Vote
            | Self::VoteRefused
            | Self::LogBehind
            | Self::PreElection
            | Self::Election
            | Self::Win
            | Self::StepDown => Details::ROLES,
            Self::Mismatch | Self::Overwrite | Self::CommitWithheld => Details::LOGS,
            Self::Commit => Details::LOGS | Details::ROLES,
            _ => Details::empty(),
        }
    }
}
