//! Wraps the Raft library's `Server` so that it can run on a simulated machine (a host). Apart
//! from the checks of its API, no other module of the simulator has access to the `Server`.
//!
//! The rest of the simulator treats a [`SimNode`] as a black box with two interfaces:
//!
//! - Checkers, selectors and views read its state through getters. The getters return data and
//!   never run the node, so they could equally answer from a state that a node has reported.
//! - The world runs it by passing a `NodeInput` to `step`, then calling `poll` until no output
//!   is left.
//!
//! All times in this module are readings of the host's clock, which can differ from virtual time.
//!
//! ```
//! use std::sync::Arc;
//! use raftworks_sim::{Role, Run, Scenario, Time};
//!
//! let mut run = Run::new(Arc::new(Scenario::parse("servers 3\n").unwrap()), 42);
//! run.seek_time(Time(1_000_000));
//!
//! let world = run.world();
//! let leader = world.host(world.leader().unwrap()).unwrap().node();
//! assert_eq!(leader.role(), Role::Leader);
//! assert!(leader.followers().all(|it| it.match_index == leader.commit_index()));
//! ```

use std::sync::Arc;

use raftworks_core::{
    Change, CommitStatus, Config, Configuration, Entry, Index, Log, Message, Mode, Note, Observer,
    Output, Position, Progress, ReadId, ReadKind, ReadStatus, Role, Saved, Server, ServerId,
    Snapshot, Term, Time, Write, WriteId,
};

use crate::node::command::Command;
use crate::world::action::AdminRefusal;
use crate::world::event::RequestRefusal;

/// A Raft server in the simulated cluster. Read-only outside the simulator.
#[derive(Clone, Debug)]
pub struct SimNode {
    pub(super) server: Server<Command, NoteBuffer>,
    /// The latest time passed to the server.
    pub(super) latest: Time,
}

/// A leader's replication state for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FollowerProgress {
    /// The follower's ID.
    pub id: ServerId,
    /// Highest index that the follower is known to have persisted (`matchIndex`).
    pub match_index: Index,
    /// Index of the next entry to send (`nextIndex`).
    pub next_index: Index,
    /// The replication mode, such as probing or sending a snapshot.
    pub mode: Mode,
    /// Number of unacknowledged messages that carry entries.
    pub messages_in_flight: usize,
    /// The snapshot being sent to the follower, if any.
    pub snapshot: Option<SnapshotProgress>,
}

/// Progress of a snapshot that is transferred in chunks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SnapshotProgress {
    /// Number of bytes that the follower has received.
    pub received_bytes: u64,
    /// Size of the whole snapshot.
    pub size_bytes: u64,
}

/// The state that Raft itself defines (Figure 2, §6 and §7).
impl SimNode {
    /// Returns the current role.
    pub fn role(&self) -> Role {
        self.server.role()
    }

    /// Returns whether the node considers itself leader. A later term may have another leader.
    pub fn is_leader(&self) -> bool {
        self.server.is_leader()
    }

    /// Returns the leader of the current term, if the node knows it.
    pub fn leader(&self) -> Option<ServerId> {
        self.server.leader()
    }

    /// Returns `currentTerm`.
    pub fn term(&self) -> Term {
        self.server.term()
    }

    /// Returns the candidate that received this node's vote in the current term.
    pub fn voted_for(&self) -> Option<ServerId> {
        self.server.voted_for()
    }

    /// Returns the log, including entries that are not yet durable.
    pub fn log(&self) -> &Log<Command> {
        self.server.log()
    }

    /// Returns the highest index that the node knows to be committed.
    pub fn commit_index(&self) -> Index {
        self.server.commit_index()
    }

    /// Returns the highest index that has been passed to the state machine.
    pub fn last_applied(&self) -> Index {
        self.server.last_applied()
    }

    /// Returns the index up to which the log is durable.
    pub fn stable_index(&self) -> Index {
        self.server.stable_index()
    }

    /// Returns the cluster configuration in effect, which may be uncommitted.
    pub fn configuration(&self) -> &Configuration {
        self.server.configuration()
    }

    /// Returns the index of the entry that holds [`SimNode::configuration`].
    pub fn configuration_index(&self) -> Index {
        self.server.configuration_index()
    }

    /// Returns the metadata of the latest snapshot.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.server.snapshot()
    }

    /// Returns the progress of each follower. Empty unless the node is leader.
    pub fn followers(&self) -> impl Iterator<Item = FollowerProgress> + '_ {
        self.server.followers().iter().map(follower_progress)
    }

    /// Returns the progress of follower `id`, if the node is leader and replicates to it.
    pub fn follower(&self, id: ServerId) -> Option<FollowerProgress> {
        self.followers().find(|follower| follower.id == id)
    }

    /// Returns whether the node is leader and considers follower `id` close enough to its log to
    /// become a voter (dissertation §4.2.1).
    pub fn has_caught_up(&self, id: ServerId) -> bool {
        let mut followers = self.server.followers().iter();
        followers.any(|follower| follower.id() == id && follower.catch_up().done)
    }

    /// Returns whether the node is a leader that can start a membership change: it has committed an
    /// entry of its term, and no other change or leadership transfer is in progress.
    pub fn accepts_membership_change(&self) -> bool {
        self.is_leader()
            && self.log().term_at(self.commit_index()) == Some(self.term())
            && self.configuration_index() <= self.commit_index()
            && !self.configuration().is_joint()
            && self.transfer_target().is_none()
    }
}

/// Settings and timers.
impl SimNode {
    /// Returns the timeouts, limits and options that the node runs with.
    pub fn config(&self) -> &Config {
        self.server.config()
    }

    /// Returns whether the node is eligible to start an election.
    pub fn may_campaign(&self) -> bool {
        self.server.may_campaign()
    }

    /// Returns whether the node stores commands. A witness stores only their terms.
    pub fn has_commands(&self) -> bool {
        self.server.has_commands()
    }

    /// Returns the time of the election timeout, or of the next heartbeat for a leader.
    pub fn timer(&self) -> Option<Time> {
        self.server.timer()
    }

    /// Returns the earliest of [`SimNode::timer`] and the timeouts of transfers and reads.
    #[inline]
    pub fn deadline(&self) -> Option<Time> {
        self.server.deadline()
    }
}

/// Operations in progress. Only views and explanations use these.
impl SimNode {
    /// Returns each voter that has replied to this candidate, and whether it granted its vote.
    pub fn votes(&self) -> impl Iterator<Item = (ServerId, bool)> + '_ {
        self.server.votes()
    }

    /// Returns the latest heartbeat round of this leader that a quorum has acknowledged.
    pub fn confirmed_round(&self) -> raftworks_core::Round {
        self.server.confirmed_round()
    }

    /// Returns the server to which this leader is transferring leadership.
    pub fn transfer_target(&self) -> Option<ServerId> {
        self.server.transfer_target()
    }

    /// Returns the time at which this leader's read lease expires.
    pub fn lease_until(&self) -> Option<Time> {
        self.server.lease_until()
    }

    /// Returns the progress of the snapshot that this follower is receiving.
    pub fn incoming_snapshot(&self) -> Option<SnapshotProgress> {
        self.server.incoming_snapshot().map(snapshot_progress)
    }

    /// Explains why the entry at `index` is or is not committed.
    pub fn commit_status(&self, index: Index) -> CommitStatus {
        self.server.commit_status(index)
    }

    /// Returns the number of pending reads, including those forwarded by followers.
    pub fn pending_reads(&self) -> usize {
        self.server.pending_reads()
    }

    /// Explains what a pending read is waiting for.
    pub fn read_status(&self, read: ReadId) -> ReadStatus {
        self.server.read_status(read)
    }
}

/// An input to [`SimNode::step`].
#[derive(Debug)]
pub(crate) enum NodeInput {
    /// The node's [deadline](SimNode::deadline) has passed.
    Timer,
    /// A message from another server has arrived.
    Message(Message<Command>),
    /// A disk write has become durable.
    Written(WriteId),
    /// A disk write and all earlier ones have become durable.
    WrittenUpTo(WriteId),
    /// Appends a client's command to the log.
    Propose(Command),
    /// Starts a linearizable read.
    Read(ReadKind),
    /// Expires the election timer early.
    TimeOut,
    /// Starts an election without a PreVote round.
    Campaign,
    /// Transfers leadership to this server.
    TransferLeadership(ServerId),
    /// Starts a membership change.
    ChangeMembership(Change),
    /// Counts these followers toward quorums again after they lost acknowledged entries.
    Readmit(Vec<ServerId>),
    /// Compacts the log, given a snapshot of the state machine at `index`.
    Compact { index: Index, size_bytes: u64 },
    /// Makes a leader discard its entries from `first` on, which its disk dropped along with
    /// `writes`. This is unsafe, and used only when a rule is disabled.
    DiscardUnwritten { first: Index, writes: Vec<WriteId> },
    /// Allows the node to apply entries up to this index, to model a slow state machine.
    ApplyUpTo(Index),
    /// Replaces the node's timeouts, limits and options.
    SetConfig(Config),
}

/// The immediate result of a [`NodeInput`]. All other effects come from [`SimNode::poll`].
#[derive(PartialEq, Debug)]
pub(crate) enum NodeReply {
    /// The input was handled.
    Accepted,
    /// The input was invalid or does not apply in the node's current state.
    Ignored,
    /// The command was appended at this position.
    Proposed(Position),
    /// The read was started with this ID.
    ReadStarted(ReadId),
    /// The log was compacted. Holds the metadata of the new snapshot.
    Compacted(Arc<Snapshot>),
    /// A client's request was refused.
    Denied(RequestRefusal),
    /// An operator's request was refused.
    Refused(AdminRefusal),
}

/// Inputs and outputs, used by the simulator to run the node.
impl SimNode {
    /// Starts a node from its persistent state. `initial` is the configuration to use if neither
    /// the log nor the snapshot contains one.
    pub(crate) fn start(
        config: Config,
        initial: Configuration,
        saved: Saved<Command>,
        seed: u64,
        now: Time,
    ) -> SimNode {
        let server = Server::new(config, initial, saved, seed, now);
        let mut server: Server<Command, NoteBuffer> =
            server.expect("the settings are validated and the disk holds only what a server wrote");
        // Notes from startup, such as the first timer reset, belong to no event.
        *server.observer_mut() = NoteBuffer::new(server.id());
        SimNode {
            server,
            latest: now,
        }
    }

    /// Handles one input. Every input to a node goes through this function.
    // Callers pass a fixed variant, so inlining removes the `match`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn step(&mut self, now: Time, input: NodeInput) -> NodeReply {
        self.latest = self.latest.max(now);
        let server = &mut self.server;
        let accepted = match input {
            NodeInput::Timer => {
                server.advance(now);
                true
            }
            NodeInput::Message(message) => server.receive(now, message).is_ok(),
            NodeInput::Written(write) => server.written(now, write).is_ok(),
            NodeInput::WrittenUpTo(write) => server.written_up_to(now, write).is_ok(),
            NodeInput::Propose(command) => {
                return match server.propose(now, command) {
                    Ok(position) => NodeReply::Proposed(position),
                    Err(refusal) => NodeReply::Denied(RequestRefusal::Write(refusal)),
                };
            }
            NodeInput::Read(kind) => {
                return match server.read(now, kind) {
                    Ok(read) => NodeReply::ReadStarted(read),
                    Err(refusal) => NodeReply::Denied(RequestRefusal::Read(refusal)),
                };
            }
            NodeInput::TimeOut => server.time_out(now),
            NodeInput::Campaign => server.campaign(now),
            NodeInput::TransferLeadership(target) => {
                return match server.transfer_leadership(now, target) {
                    Ok(()) => NodeReply::Accepted,
                    Err(refusal) => NodeReply::Refused(AdminRefusal::Transfer(refusal)),
                };
            }
            NodeInput::ChangeMembership(change) => {
                return match server.change_configuration(now, change) {
                    Ok(_) => NodeReply::Accepted,
                    Err(refusal) => NodeReply::Refused(AdminRefusal::Change(refusal)),
                };
            }
            NodeInput::Readmit(followers) => {
                let mut readmitted = false;
                for id in followers {
                    readmitted |= server.readmit(id);
                }
                readmitted
            }
            NodeInput::Compact { index, size_bytes } => {
                let snapshot = server.snapshot_taken(index, size_bytes);
                return snapshot.map_or(NodeReply::Ignored, NodeReply::Compacted);
            }
            NodeInput::DiscardUnwritten { first, writes } => {
                let discarded = server.retract_from(first);
                for write in writes.into_iter().filter(|_| discarded) {
                    // Complete the dropped writes, or later output would wait for them forever.
                    let _ = server.written(now, write);
                }
                discarded
            }
            NodeInput::ApplyUpTo(limit) => {
                server.apply_up_to(limit);
                true
            }
            NodeInput::SetConfig(config) => server.reconfigure(config).is_ok(),
        };
        if accepted {
            NodeReply::Accepted
        } else {
            NodeReply::Ignored
        }
    }

    /// Returns the next pending output: a write, a message, entries to apply or a finished read.
    #[inline]
    pub(crate) fn poll(&mut self) -> Option<Output<Command>> {
        self.server.poll()
    }

    /// Returns the entries that `write` appends.
    pub(crate) fn entries_of(&self, write: &Write) -> impl Iterator<Item = &Entry<Command>> {
        self.server.entries_of(write)
    }

    /// Returns the snapshot that the node has installed since its notes were last drained.
    #[inline]
    pub(crate) fn installed_snapshot(&mut self) -> Option<&Arc<Snapshot>> {
        let mut notes = self.server.observer_mut().notes.iter();
        let installed = notes.any(|(_, note)| matches!(note, Note::SnapshotInstalled { .. }));
        self.server.snapshot().filter(|_| installed)
    }

    /// Appends the notes recorded since the last call to `notes`.
    pub(crate) fn drain_notes(&mut self, notes: &mut Vec<(ServerId, Note)>) {
        let buffered = &mut self.server.observer_mut().notes;
        if notes.is_empty() {
            std::mem::swap(notes, buffered);
        } else {
            notes.append(buffered);
        }
    }

    /// Returns the next work for the state machine, ignoring [`NodeInput::ApplyUpTo`].
    pub(crate) fn next_to_apply(&self) -> Option<Output<Command>> {
        self.server.next_to_apply()
    }

    /// Returns the snapshots whose data must stay on the disk.
    pub(crate) fn snapshots_in_use(&self) -> impl Iterator<Item = &Arc<Snapshot>> {
        self.server.snapshots_in_use()
    }

    /// Returns the snapshot being received, and the number of bytes received.
    pub(crate) fn partial_snapshot(&self) -> Option<(&Arc<Snapshot>, u64)> {
        self.server.incoming_snapshot()
    }

    /// Returns the snapshot being sent to `follower`, and the number of bytes acknowledged.
    pub(crate) fn outgoing_snapshot(&self, follower: ServerId) -> Option<(&Arc<Snapshot>, u64)> {
        let mut followers = self.server.followers().iter();
        followers.find(|it| it.id() == follower)?.snapshot()
    }
}

#[inline]
fn follower_progress(progress: &Progress) -> FollowerProgress {
    FollowerProgress {
        id: progress.id(),
        match_index: progress.match_index(),
        next_index: progress.next_index(),
        mode: progress.mode(),
        messages_in_flight: progress.messages_in_flight(),
        snapshot: progress.snapshot().map(snapshot_progress),
    }
}

fn snapshot_progress((snapshot, received_bytes): (&Arc<Snapshot>, u64)) -> SnapshotProgress {
    SnapshotProgress {
        received_bytes,
        size_bytes: snapshot.size_bytes,
    }
}

/// An observer that buffers a server's notes until they are attached to an event.
#[derive(Clone, Debug)]
pub(super) struct NoteBuffer {
    server: ServerId,
    notes: Vec<(ServerId, Note)>,
}

impl NoteBuffer {
    fn new(server: ServerId) -> NoteBuffer {
        NoteBuffer {
            server,
            notes: Vec::new(),
        }
    }
}

impl Default for NoteBuffer {
    /// Returns the placeholder that `Server::new` requires. [`SimNode::start`] replaces it.
    fn default() -> NoteBuffer {
        NoteBuffer::new(ServerId(0))
    }
}

impl Observer for NoteBuffer {
    #[inline]
    fn note(&mut self, note: Note) {
        self.notes.push((self.server, note));
    }
}
