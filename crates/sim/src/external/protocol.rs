//! The data that the simulator exchanges with an external node.
//!
//! Everything is a plain number, so that adapters need none of the core's types. Server IDs and log
//! indexes start at 1, and times are microseconds on the server's own clock.

use crate::action::Stall;
use crate::message::{MessageInfo, Opaque};

/// The settings that a server starts with.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct Setup {
    /// The server's ID, starting at 1.
    pub id: u64,
    /// The cluster's initial voters. They are the same on every server and at every restart. A
    /// server that joins later is not among them, and must not count itself as a voter.
    pub voters: Vec<u64>,
    /// The cluster's initial learners.
    pub learners: Vec<u64>,
    /// The number of times that this server has restarted.
    pub incarnation: u32,
    /// The time of the start.
    pub now_us: u64,
    /// A random seed that differs between servers and restarts.
    pub seed: u64,
    /// A random seed that is the same for the whole run. Use it to vary options of the library that
    /// all servers must agree on.
    pub cluster_seed: u64,
    /// The shortest election timeout.
    pub election_timeout_min_us: u64,
    /// The longest election timeout.
    pub election_timeout_max_us: u64,
    /// The interval between a leader's heartbeats.
    pub heartbeat_us: u64,
    /// Whether to run a PreVote round before each election (dissertation §9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down when it loses contact with a quorum (dissertation §6.2).
    pub check_quorum: bool,
    /// The maximum number of entries in one message.
    pub max_entries_per_message: u64,
    /// The clock drift that read leases must tolerate, in parts per million, or `None` if leases
    /// are disabled.
    pub lease_drift_ppm: Option<u32>,
}

/// Something that happens to a server. `M` is the type of its messages.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Input<M> {
    /// The time that the node asked to be woken at has come.
    Timer,
    /// A message from another server has arrived.
    Message {
        /// The sender.
        from: u64,
        /// The message.
        message: M,
    },
    /// The records that were written before the flush with this token are durable.
    Flushed(u64),
    /// A client asks to append a command. The number is the command: store it in the entry, and
    /// pass it back when the entry is applied. It is never 0, and it is unique within the run.
    Propose(u64),
    /// A client asks for a linearizable read. The number identifies the request.
    Read(u64),
    /// Like `Read`, but the leader may rely on its lease instead of contacting a quorum.
    LeaseRead(u64),
    /// The election timeout expires now, whatever time was left.
    ElectionTimeout,
    /// An operator asks the leader to change the membership. The node may ignore the request.
    ChangeMembership(Change),
    /// An operator asks the leader to transfer leadership to this server.
    TransferLeadership(u64),
    /// The node should take a snapshot at the last applied index and compact its log.
    Compact,
    /// The state machine is busy. The node must apply no entries until [`Input::ResumeApply`].
    PauseApply,
    /// The state machine can apply entries again.
    ResumeApply,
    /// The node should pause some of its threads. This replaces any earlier request.
    Stall(Stall),
}

impl<M> Input<M> {
    /// Returns the same input with its message converted by `convert`.
    pub fn map_message<N>(&self, convert: impl FnOnce(&M) -> N) -> Input<N> {
        match self {
            Input::Timer => Input::Timer,
            Input::Message { from, message } => Input::Message {
                from: *from,
                message: convert(message),
            },
            Input::Flushed(token) => Input::Flushed(*token),
            Input::Propose(command) => Input::Propose(*command),
            Input::Read(read) => Input::Read(*read),
            Input::LeaseRead(read) => Input::LeaseRead(*read),
            Input::ElectionTimeout => Input::ElectionTimeout,
            Input::ChangeMembership(change) => Input::ChangeMembership(change.clone()),
            Input::TransferLeadership(target) => Input::TransferLeadership(*target),
            Input::Compact => Input::Compact,
            Input::PauseApply => Input::PauseApply,
            Input::ResumeApply => Input::ResumeApply,
            Input::Stall(stall) => Input::Stall(*stall),
        }
    }
}

/// A requested membership change.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Change {
    /// Adds a voter, or promotes a learner.
    AddVoter(u64),
    /// Adds a learner, or demotes a voter.
    AddLearner(u64),
    /// Removes a voter or learner.
    Remove(u64),
    /// Replaces all members through joint consensus. The node must leave the joint configuration
    /// by itself.
    Replace {
        /// The new voters.
        voters: Vec<u64>,
        /// The new learners.
        learners: Vec<u64>,
    },
}

/// The result of starting a node or of passing it one input.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct StepResult {
    /// The I/O to perform, in order.
    pub outputs: Vec<Output>,
    /// The node's state after the step, or `None` if it is unchanged or not reported.
    pub status: Option<Status>,
    /// The change to the node's log, if any.
    pub log: Option<LogChange>,
}

/// An I/O operation that a node requests.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    /// Sends a message, which the network may delay, duplicate or lose.
    Send {
        /// The recipient.
        to: u64,
        /// The message.
        message: Opaque,
        /// The meaning of the message.
        info: MessageInfo,
    },
    /// Appends a record to the disk. A crash loses it unless a later sync or flush has completed.
    Write(Opaque),
    /// Blocks until all records are durable. Later outputs and inputs wait, and a crash discards
    /// them.
    Sync,
    /// Makes all records durable in the background, then passes this token to [`Input::Flushed`].
    Flush(u64),
    /// Appends a record and makes all records durable at once, as if the disk had no latency and
    /// no faults. No flush may be pending.
    Save(Opaque),
    /// Sets the node's only timer, which fires once. Replaces the previous time.
    WakeAt(u64),
    /// Applies a committed entry to the state machine, and responds to its client. Entries without
    /// a command may be skipped.
    Apply {
        /// The entry's index.
        index: u64,
        /// The number from [`Input::Propose`], or `None` for any other entry.
        command: Option<u64>,
    },
    /// Replaces the state machine with its state after the entry at this index.
    Restore(u64),
    /// Answers a read as soon as the entry at `index` is applied.
    ReadAt {
        /// The number from [`Input::Read`].
        read: u64,
        /// The read index.
        index: u64,
    },
    /// Reports that the library has told its caller that the command with this number succeeded.
    /// Only the checker sees this. The simulated client gets its response from [`Output::Apply`].
    Acknowledge(u64),
    /// Refuses the proposal or read with this number. Its client retries, at the leader if this
    /// node knows one.
    Reject(u64),
    /// Reports that a thread begins a pause that an [`Input::Stall`] has requested.
    Stalled {
        /// The length of the pause.
        duration_us: u64,
        /// The scheduling point, such as `before the lock at raft.go:149`.
        place: String,
    },
}

/// A node's role.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeRole {
    /// A follower or learner.
    #[default]
    Follower,
    /// A server that is requesting pre-votes.
    PreCandidate,
    /// A server that is requesting votes.
    Candidate,
    /// The leader of the node's term.
    Leader,
}

/// A node's state in memory, including changes that are not yet durable.
#[derive(Clone, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Status {
    /// `currentTerm`.
    pub term: u64,
    /// The current role.
    pub role: NodeRole,
    /// `votedFor`, or `None` if the node has not voted in this term or the library does not say.
    pub voted_for: Option<u64>,
    /// The leader of the current term, if the library says. Otherwise, the simulator infers it from
    /// the messages that the node receives.
    pub leader: Option<u64>,
    /// `commitIndex`.
    pub commit_index: u64,
    /// The index of the last log entry, or `snapshot_index` if the log is empty.
    pub last_index: u64,
    /// The index of the last entry in the latest snapshot, or 0 if there is none.
    pub snapshot_index: u64,
    /// The term of that entry.
    pub snapshot_term: u64,
    /// The members that the node currently counts toward quorums. `None` means the cluster's
    /// initial members.
    pub membership: Option<Membership>,
    /// A leader's replication progress for each follower.
    pub followers: Vec<Progress>,
    /// The time at which the election timeout expires, if known. It is only displayed.
    pub election_deadline_us: Option<u64>,
}

/// The members of a configuration, in any order.
#[derive(Clone, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Membership {
    /// The voters, or the new voters during joint consensus. Empty if the node has not joined yet.
    pub voters: Vec<u64>,
    /// The old voters during joint consensus, and otherwise empty.
    pub outgoing_voters: Vec<u64>,
    /// The members that receive entries but do not vote.
    pub learners: Vec<u64>,
}

/// A leader's replication progress for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Progress {
    /// The follower's ID.
    pub id: u64,
    /// `matchIndex`.
    pub match_index: u64,
    /// `nextIndex`, if the library says.
    pub next_index: Option<u64>,
}

/// A change to a node's log: `entries` replace everything from index `first` on.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
pub struct LogChange {
    /// The first index that changed. It is above [`Status::snapshot_index`].
    pub first: u64,
    /// The entries from `first` to the end of the log.
    pub entries: Vec<EntryInfo>,
}

/// The meaning of a log entry.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
pub struct EntryInfo {
    /// The term in which the entry was created.
    pub term: u64,
    /// The entry's contents.
    pub kind: EntryKind,
}

/// The contents of a log entry.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EntryKind {
    /// An entry without a client command, such as a new leader's no-op.
    Noop,
    /// The command with this number from [`Input::Propose`].
    Command(u64),
    /// A membership change, with the resulting members. They are required with
    /// [`MembershipModel::OnAppend`](super::MembershipModel::OnAppend).
    Membership(Option<Box<Membership>>),
}
