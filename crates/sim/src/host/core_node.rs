//! Wraps the core's `Server` so that it can run on a simulated machine (a host).
//!
//! The world runs a `CoreNode` by passing a `NodeInput` to `step`, then calling `poll` until no
//! output is left. Code that must also work with other implementations reads its state through
//! [`SimNode`](super::SimNode).

use std::sync::Arc;

use raftworks_core::{
    Change, Config, Configuration, Index, Message, Note, Observer, Output, Position, Progress,
    ReadId, ReadKind, Saved, Server, ServerId, Snapshot, Time, WriteId,
};

use crate::action::AdminRefusal;
use crate::event::RequestRefusal;
use crate::host::FollowerProgress;
use crate::kv::Command;

/// A server that runs the core. It dereferences to the `Server`, for reading only.
#[derive(Clone, Debug)]
pub struct CoreNode {
    server: Server<Command, NoteBuffer>,
    /// The latest time passed to the server.
    latest: Time,
}

impl std::ops::Deref for CoreNode {
    type Target = Server<Command, NoteBuffer>;

    #[inline]
    fn deref(&self) -> &Self::Target {
        &self.server
    }
}

/// Getters. Most have the same names as the server's, but the types of `SimNode`.
impl CoreNode {
    /// Returns the server itself.
    pub fn server(&self) -> &Server<Command, NoteBuffer> {
        &self.server
    }

    /// Returns the latest time that was passed to the server.
    pub fn latest_time(&self) -> Time {
        self.latest
    }

    /// Returns the progress of each follower, if the node is leader.
    pub fn followers(&self) -> impl Iterator<Item = FollowerProgress> + '_ {
        self.server.followers().iter().map(follower_progress)
    }

    /// Returns the progress of follower `id`, if the node is leader and replicates to it.
    pub fn follower(&self, id: ServerId) -> Option<FollowerProgress> {
        self.followers().find(|follower| follower.id == id)
    }

    /// Returns whether the node is leader and considers follower `id` to have caught up.
    pub fn has_caught_up(&self, id: ServerId) -> bool {
        self.server
            .followers()
            .iter()
            .any(|follower| follower.id() == id && follower.catch_up().done)
    }

    /// Returns the snapshot being received, and the number of bytes received.
    pub fn partial_snapshot(&self) -> Option<(&Arc<Snapshot>, u64)> {
        self.server.incoming_snapshot()
    }

    /// Returns the snapshot being sent to `follower`, and the number of bytes acknowledged.
    pub fn outgoing_snapshot(&self, follower: ServerId) -> Option<(&Arc<Snapshot>, u64)> {
        self.server
            .followers()
            .iter()
            .find(|progress| progress.id() == follower)?
            .snapshot()
    }
}

/// An input to a [`CoreNode`].
#[derive(Debug)]
pub enum NodeInput {
    /// The node's deadline has passed.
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
    Compact {
        /// The last index that the snapshot covers.
        index: Index,
        /// The size of the snapshot.
        size_bytes: u64,
    },
    /// Makes a leader discard its entries from `first` on, which its disk dropped along with
    /// `writes`. This is unsafe, and used only when a rule is disabled.
    DiscardUnwritten {
        /// The first entry to discard.
        first: Index,
        /// The writes that will never complete.
        writes: Vec<WriteId>,
    },
    /// Allows the node to apply entries up to this index, to model a slow state machine.
    ApplyUpTo(Index),
    /// Replaces the node's timeouts, limits and options.
    SetConfig(Config),
}

/// The immediate result of a [`NodeInput`]. All other effects come from polling the node.
#[derive(PartialEq, Debug)]
pub enum NodeReply {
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

impl NodeReply {
    #[inline]
    fn accepted_if(is_accepted: bool) -> NodeReply {
        if is_accepted {
            NodeReply::Accepted
        } else {
            NodeReply::Ignored
        }
    }
}

/// Inputs and outputs, used by the simulator to run the node.
impl CoreNode {
    /// Starts a node from its persistent state. `initial` is the configuration to use if neither
    /// the log nor the snapshot contains one.
    pub(crate) fn start(
        config: Config,
        initial: Configuration,
        saved: Saved<Command>,
        seed: u64,
        now: Time,
    ) -> CoreNode {
        let mut server: Server<Command, NoteBuffer> =
            Server::new(config, initial, saved, seed, now)
                .expect("the settings are validated and the disk holds only what a server wrote");

        // Notes from startup, such as the first timer reset, belong to no event.
        *server.observer_mut() = NoteBuffer::new(server.id());
        CoreNode {
            server,
            latest: now,
        }
    }

    /// Handles one input. Every input to a node goes through this function.
    // Callers pass a fixed variant, so inlining removes the `match`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub fn step(&mut self, now: Time, input: NodeInput) -> NodeReply {
        self.latest = self.latest.max(now);

        let server = &mut self.server;
        match input {
            NodeInput::Timer => {
                server.advance(now);
                NodeReply::Accepted
            }
            NodeInput::Message(message) => {
                NodeReply::accepted_if(server.receive(now, message).is_ok())
            }
            NodeInput::Written(write) => NodeReply::accepted_if(server.written(now, write).is_ok()),
            NodeInput::WrittenUpTo(write) => {
                NodeReply::accepted_if(server.written_up_to(now, write).is_ok())
            }
            NodeInput::Propose(command) => match server.propose(now, command) {
                Ok(position) => NodeReply::Proposed(position),
                Err(error) => NodeReply::Denied(RequestRefusal::Write(error.reason)),
            },
            NodeInput::Read(kind) => match server.read(now, kind) {
                Ok(read) => NodeReply::ReadStarted(read),
                Err(refusal) => NodeReply::Denied(RequestRefusal::Read(refusal)),
            },
            NodeInput::TimeOut => NodeReply::accepted_if(server.time_out(now)),
            NodeInput::Campaign => NodeReply::accepted_if(server.campaign(now)),
            NodeInput::TransferLeadership(target) => {
                match server.transfer_leadership(now, target) {
                    Ok(()) => NodeReply::Accepted,
                    Err(refusal) => NodeReply::Refused(AdminRefusal::Transfer(refusal)),
                }
            }
            NodeInput::ChangeMembership(change) => match server.change_configuration(now, change) {
                Ok(_) => NodeReply::Accepted,
                Err(refusal) => NodeReply::Refused(AdminRefusal::Change(refusal)),
            },
            NodeInput::Readmit(followers) => {
                let mut readmitted = false;
                for id in followers {
                    readmitted |= server.readmit(id);
                }
                NodeReply::accepted_if(readmitted)
            }
            NodeInput::Compact { index, size_bytes } => {
                let snapshot = server.snapshot_taken(index, size_bytes);
                snapshot.map_or(NodeReply::Ignored, NodeReply::Compacted)
            }
            NodeInput::DiscardUnwritten { first, writes } => {
                let discarded = server.retract_from(first);
                if discarded {
                    // Complete the dropped writes, or later output would wait for them forever.
                    for write in writes {
                        let _ = server.written(now, write);
                    }
                }
                NodeReply::accepted_if(discarded)
            }
            NodeInput::ApplyUpTo(limit) => {
                server.apply_up_to(limit);
                NodeReply::Accepted
            }
            NodeInput::SetConfig(config) => {
                NodeReply::accepted_if(server.set_config(config).is_ok())
            }
        }
    }

    /// Returns the next pending output: a write, a message, entries to apply or a finished read.
    #[inline]
    pub(crate) fn poll(&mut self) -> Option<Output<Command>> {
        self.server.poll()
    }

    /// Returns the snapshot that the node has installed since its notes were last drained.
    #[inline]
    pub(crate) fn installed_snapshot(&mut self) -> Option<&Arc<Snapshot>> {
        let notes = &self.server.observer_mut().notes;
        let installed = notes
            .iter()
            .any(|(_, note)| matches!(note, Note::SnapshotInstalled { .. }));
        if !installed {
            return None;
        }
        self.server.snapshot()
    }

    /// Returns the lowest index that the node has removed from its log since its notes were last
    /// drained.
    #[inline]
    pub(crate) fn first_removed_index(&mut self) -> Option<Index> {
        let notes = &self.server.observer_mut().notes;
        notes
            .iter()
            .filter_map(|(_, note)| match note {
                Note::EntriesRemoved { first, .. } => Some(*first),
                _ => None,
            })
            .min()
    }

    /// Appends the notes recorded since the last call to `notes`.
    pub(crate) fn drain_notes(&mut self, notes: &mut Vec<(ServerId, Note)>) {
        let buffered = &mut self.server.observer_mut().notes;
        if notes.is_empty() {
            // Swapping avoids copying the notes.
            std::mem::swap(notes, buffered);
        } else {
            notes.append(buffered);
        }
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
    }
}

/// An observer that buffers a server's notes until they are attached to an event.
#[derive(Clone, Debug)]
pub struct NoteBuffer {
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
    /// Returns the placeholder that `Server::new` requires. [`CoreNode::start`] replaces it.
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
