//! The model checker's representation of one Raft server and its disk. Each server provides a hash
//! of its state (a fingerprint), which lets the model checker recognize states that it has already
//! visited.

use std::collections::VecDeque;
use std::sync::Arc;

use raftworks_core::{
    Config, Configuration, Entry, HardState, Index, Message, Output, Saved, Server, Time, WriteId,
};

use crate::fingerprint::fingerprint_of;

/// A state machine command. The model uses one byte.
pub type Command = Vec<u8>;
pub type RaftMessage = Message<Command>;
pub type Log = Vec<Entry<Command>>;

/// A write that the server has issued.
#[derive(Clone, Debug)]
struct PendingWrite {
    id: WriteId,
    hard_state: Option<HardState>,
    /// The index from which the stored log is replaced, and the new entries.
    log: Option<(Index, Log)>,
}

/// Timing of disk writes and their acknowledgments.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiskMode {
    /// A write becomes durable, and is acknowledged, in a later transition.
    Slow,
    /// A write is acknowledged immediately but becomes durable only in a later transition.
    Lying,
}

/// A server with its durable state and its pending writes.
#[derive(Clone, Debug)]
pub struct Node {
    pub server: Server<Command>,
    disk: Saved<Command>,
    pending_writes: VecDeque<PendingWrite>,
    disk_mode: DiskMode,
    /// Initial configuration, for a server that starts with an empty disk.
    members: Arc<Configuration>,
    /// Hash of `server`, `disk` and `pending_writes`. [`Node::drain`] computes it, so each method
    /// that returns a new node ends with that call.
    fingerprint: u64,
}

/// Messages sent and entries applied during a transition.
#[derive(Default)]
pub struct Effects {
    pub sent: Vec<RaftMessage>,
    pub applied: Log,
}

impl Effects {
    /// Returns whether nothing was sent or applied.
    pub fn is_empty(&self) -> bool {
        self.sent.is_empty() && self.applied.is_empty()
    }
}

impl Node {
    pub fn new(config: Config, members: Arc<Configuration>, disk_mode: DiskMode) -> Node {
        let disk = Saved::default();
        let server = start(config, &members, &disk);
        let mut node = Node {
            server,
            disk,
            pending_writes: VecDeque::new(),
            disk_mode,
            members,
            fingerprint: 0,
        };
        node.drain();
        node
    }

    /// Returns a hash of all state that affects the node's future behavior.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// Returns the entries that would survive a crash.
    pub fn durable_log(&self) -> &[Entry<Command>] {
        &self.disk.entries
    }

    pub fn pending_write_count(&self) -> usize {
        self.pending_writes.len()
    }

    /// Runs `action` on a copy of the server, and returns the resulting node and its effects.
    pub fn step(&self, action: impl FnOnce(&mut Server<Command>)) -> (Node, Effects) {
        let mut node = self.clone();
        action(&mut node.server);
        let effects = node.drain();
        (node, effects)
    }

    /// Persists the oldest pending write and notifies the server, unless the disk already has.
    pub fn complete_write(&self) -> (Node, Effects) {
        let mut node = self.clone();
        if let Some(write) = node.pending_writes.pop_front() {
            node.persist(&write);
            if node.disk_mode != DiskMode::Lying {
                node.acknowledge(write.id);
            }
        }
        let effects = node.drain();
        (node, effects)
    }

    /// Crashes the server, losing its volatile state and all but the first `kept` pending writes.
    ///
    /// The server restarts immediately, because downtime is indistinguishable from message loss.
    pub fn crash(&self, kept: usize) -> (Node, Effects) {
        let mut node = self.clone();
        for _ in 0..kept {
            if let Some(write) = node.pending_writes.pop_front() {
                node.persist(&write);
            }
        }
        node.pending_writes.clear();

        node.server = start(node.server.config().clone(), &node.members, &node.disk);
        let effects = node.drain();
        (node, effects)
    }

    fn persist(&mut self, write: &PendingWrite) {
        self.disk.hard_state = write.hard_state.unwrap_or(self.disk.hard_state);
        if let Some((first, entries)) = &write.log {
            self.disk.entries.retain(|entry| entry.index < *first);
            self.disk.entries.extend_from_slice(entries);
        }
    }

    fn start_write(&mut self, write: PendingWrite) {
        let id = write.id;
        match self.disk_mode {
            DiskMode::Slow => self.pending_writes.push_back(write),
            DiskMode::Lying => {
                self.pending_writes.push_back(write);
                self.acknowledge(id);
            }
        }
    }

    fn acknowledge(&mut self, id: WriteId) {
        self.server
            .written(Time(0), id)
            .expect("the write was issued");
    }

    fn drain(&mut self) -> Effects {
        let mut effects = Effects::default();
        while let Some(output) = self.server.poll() {
            match output {
                Output::Write(write) => {
                    let log = write.log.map(|log| {
                        let entries = self.server.log().range(log.first, log.last);
                        (log.first, entries.cloned().collect())
                    });
                    self.start_write(PendingWrite {
                        id: write.id,
                        hard_state: write.hard_state,
                        log,
                    });
                }
                Output::Send(message) => effects.sent.push(message),
                Output::Apply { first, last } => {
                    let entries = self.server.log().range(first, last);
                    effects.applied.extend(entries.cloned());
                }
                other => unreachable!("unexpected output: {other:?}"),
            }
        }

        let state = (&self.server, &self.disk, &self.pending_writes);
        self.fingerprint = fingerprint_of(&state);
        effects
    }
}

fn start(config: Config, members: &Configuration, disk: &Saved<Command>) -> Server<Command> {
    let seed = 1;
    Server::new(config, members.clone(), disk.clone(), seed, Time(0))
        .expect("the persisted state is valid")
}
