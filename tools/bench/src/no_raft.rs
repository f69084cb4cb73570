//! Runs the benchmarks on `noraft` 0.7.1, another Raft library.
//!
//! `noraft` leaves storing and sending commands to the application. This file does both as cheaply
//! as it can: the servers share each command's bytes, as in the driver of `raftworks-core`, and the
//! receivers of a broadcast share one list of commands.

use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;

use noraft::{Action, LogEntries, LogPosition, Message, Node, NodeId, Role};

use crate::library::Library;

/// The command of a log entry, or `None` for an entry that holds a term or a configuration.
type Payload = Option<Arc<[u8]>>;

/// A cluster of `noraft` nodes. The vectors are indexed by slot, which is the server's ID minus 1.
pub struct NoRaft {
    nodes: Vec<Node>,
    stores: Vec<PayloadStore>,
    applied_index: Vec<u64>,
    /// Number of commands applied, which excludes entries such as no-ops.
    applied: Vec<u64>,
    isolated: Vec<bool>,
    /// Messages in flight, each with the slot of its receiver and the payloads of any entries.
    queue: VecDeque<(usize, Message, Option<Rc<[Payload]>>)>,
    delivered: u64,
    /// Sum of the first byte of each applied command, so that applying reads the payload.
    checksum: u64,
}

fn id(slot: usize) -> NodeId {
    NodeId::new(slot as u64 + 1)
}

impl NoRaft {
    /// Performs a node's actions. `received` holds the payloads of the message that caused them.
    fn drive(&mut self, slot: usize, received: &[Payload]) {
        let node = &mut self.nodes[slot];
        let store = &mut self.stores[slot];
        while let Some(action) = node.actions_mut().next() {
            match action {
                Action::AppendLogEntries(entries) => store.append(&entries, received),
                Action::BroadcastMessage(message) => {
                    let payloads = store.for_message(&message);
                    for to in 0..self.isolated.len() {
                        if to != slot {
                            self.queue
                                .push_back((to, message.clone(), payloads.clone()));
                        }
                    }
                }
                Action::SendMessage(to, message) => {
                    let payloads = store.for_message(&message);
                    self.queue
                        .push_back((to.get() as usize - 1, message, payloads));
                }
                // The benchmark has no election timers, disks or snapshot transfers.
                _ => {}
            }
        }

        let applied = self.applied_index[slot];
        let commit = node.commit_index().get();
        if commit > applied {
            for command in store.between(applied, commit).iter().flatten() {
                self.applied[slot] += 1;
                self.checksum += u64::from(command.first().copied().unwrap_or(1));
            }
            self.applied_index[slot] = commit;
        }
    }
}

impl Library for NoRaft {
    const NAME: &'static str = "noraft 0.7.1";

    fn new(servers: usize) -> Self {
        let nodes: Vec<Node> = (0..servers).map(|slot| Node::start(id(slot))).collect();
        let mut cluster = NoRaft {
            nodes,
            stores: vec![PayloadStore::default(); servers],
            applied_index: vec![0; servers],
            applied: vec![0; servers],
            isolated: vec![false; servers],
            queue: VecDeque::new(),
            delivered: 0,
            checksum: 0,
        };

        let voters: Vec<NodeId> = (0..servers).map(id).collect();
        cluster.nodes[0].create_cluster(&voters);
        cluster.drive(0, &[]);
        cluster.deliver_all();
        cluster
    }

    fn campaign(&mut self, id: usize) {
        self.nodes[id - 1].handle_election_timeout();
        self.drive(id - 1, &[]);
    }

    fn propose(&mut self, id: usize, commands: usize, bytes: usize) {
        let node = &mut self.nodes[id - 1];
        let store = &mut self.stores[id - 1];
        for _ in 0..commands {
            assert_ne!(node.propose_command(), LogPosition::INVALID);
            let command = std::iter::repeat_n(1, bytes).collect();
            store.payloads.push(Some(command));
        }

        // The new entries are stored already.
        node.actions_mut().append_log_entries = None;
        self.drive(id - 1, &[]);
    }

    fn tick(&mut self) {
        for slot in 0..self.nodes.len() {
            self.nodes[slot].heartbeat();
            self.drive(slot, &[]);
        }
    }

    fn deliver_all(&mut self) {
        while let Some((to, message, payloads)) = self.queue.pop_front() {
            let from = message.from().get() as usize - 1;
            if self.isolated[from] || self.isolated[to] {
                continue;
            }

            self.delivered += 1;
            let _ = self.nodes[to].handle_message(&message);
            self.drive(to, payloads.as_deref().unwrap_or_default());
        }
    }

    fn isolate(&mut self, id: usize, isolated: bool) {
        self.isolated[id - 1] = isolated;
    }

    fn applied(&self, id: usize) -> u64 {
        self.applied[id - 1]
    }

    fn is_leader(&self, id: usize) -> bool {
        self.nodes[id - 1].role() == Role::Leader
    }

    fn compact(&mut self) {
        let to = self.applied_index.iter().copied().min().unwrap_or(0);
        for (node, store) in self.nodes.iter_mut().zip(&mut self.stores) {
            let found = node.log().get_position_and_config(to.into());
            if let Some((position, config)) = found {
                let config = config.clone();
                node.handle_snapshot_installed(position, config);
                store.compact(to);
            }
        }
    }

    fn messages(&self) -> u64 {
        self.delivered
    }
}

/// The payloads of one node's log entries.
#[derive(Clone, Default)]
struct PayloadStore {
    /// Index of the last compacted entry.
    base: u64,
    payloads: Vec<Payload>,
}

impl PayloadStore {
    /// Returns the payloads after index `previous`, up to and including `last`.
    fn between(&self, previous: u64, last: u64) -> &[Payload] {
        &self.payloads[(previous - self.base) as usize..(last - self.base) as usize]
    }

    /// Returns the payloads to send with `message`, or `None` if it has no entries.
    fn for_message(&self, message: &Message) -> Option<Rc<[Payload]>> {
        let Message::AppendEntriesCall { entries, .. } = message else {
            return None;
        };
        if entries.is_empty() {
            return None;
        }

        let previous = entries.prev_position().index.get();
        let last = entries.last_position().index.get();
        Some(self.between(previous, last).into())
    }

    /// Replaces the end of the log with `entries`, which are the last ones of `received`.
    fn append(&mut self, entries: &LogEntries, received: &[Payload]) {
        let kept = (entries.prev_position().index.get() - self.base) as usize;
        self.payloads.truncate(kept);

        if received.is_empty() {
            // The node has created the entries itself, so they hold no commands.
            self.payloads.resize(kept + entries.len(), None);
        } else {
            let known = received.len() - entries.len();
            self.payloads.extend_from_slice(&received[known..]);
        }
    }

    fn compact(&mut self, to: u64) {
        self.payloads.drain(..(to - self.base) as usize);
        self.base = to;
    }
}
