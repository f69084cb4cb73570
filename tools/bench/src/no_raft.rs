//! Runs the benchmarks on `noraft` 0.7.1, another Raft library. `noraft` does not store or send
//! commands itself, so its results exclude that cost.

use std::collections::VecDeque;

use noraft::{Action, LogPosition, Message, Node, NodeId, Role};

use crate::library::Library;

/// A cluster of `noraft` nodes. The vectors are indexed by slot, which is the server's ID minus 1.
pub struct NoRaft {
    nodes: Vec<Node>,
    applied_index: Vec<u64>,
    /// Number of commands applied, which excludes entries such as no-ops.
    applied: Vec<u64>,
    isolated: Vec<bool>,
    /// Messages in flight, each with the slot of its receiver.
    queue: VecDeque<(usize, Message)>,
    delivered: u64,
}

fn id(slot: usize) -> NodeId {
    NodeId::new(slot as u64 + 1)
}

impl NoRaft {
    fn drive(&mut self, slot: usize) {
        loop {
            let Some(action) = self.nodes[slot].actions_mut().next() else {
                break;
            };
            match action {
                Action::BroadcastMessage(message) => {
                    for to in 0..self.nodes.len() {
                        if to != slot {
                            self.queue.push_back((to, message.clone()));
                        }
                    }
                }
                Action::SendMessage(to, message) => {
                    self.queue.push_back((to.get() as usize - 1, message));
                }
                // The benchmark has no election timers, storage or snapshot transfers.
                _ => {}
            }
        }

        let commit = self.nodes[slot].commit_index();
        for index in self.applied_index[slot] + 1..=commit.get() {
            let entry = self.nodes[slot].log().entries().get_entry(index.into());
            if matches!(entry, Some(noraft::LogEntry::Command)) {
                self.applied[slot] += 1;
            }
        }
        self.applied_index[slot] = commit.get().max(self.applied_index[slot]);
    }
}

impl Library for NoRaft {
    const NAME: &'static str = "noraft 0.7.1";

    fn new(servers: usize) -> Self {
        let nodes: Vec<Node> = (0..servers).map(|slot| Node::start(id(slot))).collect();
        let mut cluster = NoRaft {
            nodes,
            applied_index: vec![0; servers],
            applied: vec![0; servers],
            isolated: vec![false; servers],
            queue: VecDeque::new(),
            delivered: 0,
        };

        let voters: Vec<NodeId> = (0..servers).map(id).collect();
        cluster.nodes[0].create_cluster(&voters);
        cluster.drive(0);
        cluster.deliver_all();
        cluster
    }

    fn campaign(&mut self, id: usize) {
        self.nodes[id - 1].handle_election_timeout();
        self.drive(id - 1);
    }

    fn propose(&mut self, id: usize, commands: usize, _bytes: usize) {
        for _ in 0..commands {
            let position = self.nodes[id - 1].propose_command();
            assert_ne!(position, LogPosition::INVALID);
        }
        self.drive(id - 1);
    }

    fn tick(&mut self) {
        for slot in 0..self.nodes.len() {
            self.nodes[slot].heartbeat();
            self.drive(slot);
        }
    }

    fn deliver_all(&mut self) {
        while let Some((to, message)) = self.queue.pop_front() {
            let from = message.from().get() as usize - 1;
            if self.isolated[from] || self.isolated[to] {
                continue;
            }

            self.delivered += 1;
            let _ = self.nodes[to].handle_message(&message);
            self.drive(to);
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
        for node in &mut self.nodes {
            let found = node.log().get_position_and_config(to.into());
            if let Some((position, config)) = found {
                let config = config.clone();
                node.handle_snapshot_installed(position, config);
            }
        }
    }

    fn messages(&self) -> u64 {
        self.delivered
    }
}
