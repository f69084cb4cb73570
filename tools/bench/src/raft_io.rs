//! Lets the benchmark run `raft-io` 1.0, another Raft library, by implementing the `Library` trait
//! for it.

use std::collections::VecDeque;

use raft_io::{Action, Event, Message, RaftConfig, RaftNode};

use crate::library::Library;

/// A cluster of `raft-io` nodes. The vectors are indexed by slot, which is the server's ID minus 1.
pub struct RaftIo {
    nodes: Vec<RaftNode>,
    /// Number of commands applied, which excludes entries such as no-ops.
    applied: Vec<u64>,
    applied_index: Vec<u64>,
    isolated: Vec<bool>,
    /// Messages in flight, each with the slots of its sender and its receiver.
    queue: VecDeque<(usize, usize, Message)>,
    delivered: u64,
    /// Sum of the first byte of each applied command, so that applying reads the payload.
    checksum: u64,
}

/// Upper bound of the randomized election timeout.
const MAX_ELECTION_TICKS: u32 = 1_000;

impl RaftIo {
    fn step(&mut self, slot: usize, event: Event) {
        let Ok(actions) = self.nodes[slot].step(event) else {
            return;
        };

        for action in actions {
            match action {
                Action::Send { to, message } => {
                    self.queue.push_back((slot, to as usize - 1, message));
                }
                Action::Apply { index, command, .. } => {
                    self.applied_index[slot] = index;
                    if !command.is_empty() {
                        self.applied[slot] += 1;
                        self.checksum += u64::from(command[0]);
                    }
                }
                Action::RestoreSnapshot { index, data, .. } => {
                    self.applied_index[slot] = index;
                    // `compact` stores the number of applied commands as the snapshot's data.
                    let bytes = data.try_into().unwrap_or_default();
                    self.applied[slot] = u64::from_le_bytes(bytes);
                }
                _ => {}
            }
        }
    }
}

impl Library for RaftIo {
    const NAME: &'static str = "raft-io 1.0.0";

    fn new(servers: usize) -> Self {
        let node = |id: u64| {
            let peers = (1..=servers as u64).filter(|&peer| peer != id);
            let config = RaftConfig::new(id, peers)
                .with_election_timeout(1, MAX_ELECTION_TICKS)
                .with_heartbeat_interval(1)
                .with_max_batch(4_096);
            RaftNode::new(config)
        };

        RaftIo {
            nodes: (1..=servers as u64).map(node).collect(),
            applied: vec![0; servers],
            applied_index: vec![0; servers],
            isolated: vec![false; servers],
            queue: VecDeque::new(),
            delivered: 0,
            checksum: 0,
        }
    }

    fn campaign(&mut self, id: usize) {
        let reachable = |slot: &usize| !self.isolated[*slot] && self.nodes[*slot].is_leader();
        if let Some(leader) = (0..self.nodes.len()).find(reachable) {
            self.step(leader, Event::TransferLeadership(id as u64));
            return;
        }

        // There is no leader to transfer leadership from, so force a timeout. Tick the other
        // followers once so that they may vote, then tick this server until it campaigns.
        for slot in 0..self.nodes.len() {
            if slot != id - 1 && !self.nodes[slot].is_leader() {
                self.step(slot, Event::Tick);
            }
        }
        for _ in 0..MAX_ELECTION_TICKS {
            if self.queue.is_empty() {
                self.step(id - 1, Event::Tick);
            }
        }
    }

    fn propose(&mut self, id: usize, commands: usize, bytes: usize) {
        for _ in 0..commands {
            self.step(id - 1, Event::Propose(vec![1; bytes.max(1)]));
        }
    }

    fn tick(&mut self) {
        // Tick only the leader, because a follower's election timeout can be as short as one tick.
        for slot in 0..self.nodes.len() {
            if self.nodes[slot].is_leader() {
                self.step(slot, Event::Tick);
            }
        }
    }

    fn deliver_all(&mut self) {
        while let Some((from, to, message)) = self.queue.pop_front() {
            if self.isolated[from] || self.isolated[to] {
                continue;
            }

            self.delivered += 1;
            self.step(to, Event::Message(message));
        }
    }

    fn isolate(&mut self, id: usize, isolated: bool) {
        self.isolated[id - 1] = isolated;
    }

    fn applied(&self, id: usize) -> u64 {
        self.applied[id - 1]
    }

    fn is_leader(&self, id: usize) -> bool {
        self.nodes[id - 1].is_leader()
    }

    fn compact(&mut self) {
        let to = self.applied_index.iter().copied().min().unwrap_or(0);
        for slot in 0..self.nodes.len() {
            let data = self.applied[slot].to_le_bytes().to_vec();
            self.step(slot, Event::Snapshot { index: to, data });
        }
    }

    fn messages(&self) -> u64 {
        self.delivered
    }
}
