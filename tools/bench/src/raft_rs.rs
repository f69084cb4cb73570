//! Runs a cluster of raft-rs 0.7 servers in memory, so that the benchmark can compare that library
//! with Raftworks. With `batch_append` and `skip_bcast_commit`, raft-rs batches entries and
//! piggybacks the commit index, as Raftworks does.

use std::collections::VecDeque;

use raft::eraftpb::{Entry, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};

use crate::library::Library;

/// A cluster of raft-rs nodes. The vectors are indexed by slot, which is the server's ID minus 1.
pub struct RaftRs {
    nodes: Vec<RawNode<MemStorage>>,
    /// Number of commands applied, which excludes entries such as no-ops.
    applied: Vec<u64>,
    applied_index: Vec<u64>,
    isolated: Vec<bool>,
    queue: VecDeque<Message>,
    delivered: u64,
    /// Sum of the first byte of each applied command, so that applying reads the payload.
    checksum: u64,
}

impl RaftRs {
    fn apply(&mut self, slot: usize, entries: Vec<Entry>) {
        for entry in entries {
            self.applied_index[slot] = entry.index;
            if !entry.data.is_empty() {
                self.applied[slot] += 1;
                self.checksum += u64::from(entry.data[0]);
            }
        }
    }

    fn drive(&mut self, slot: usize) {
        while self.nodes[slot].has_ready() {
            let mut ready = self.nodes[slot].ready();
            self.queue.extend(ready.take_messages());

            if !ready.snapshot().is_empty() {
                let snapshot = ready.snapshot().clone();
                let mut store = self.nodes[slot].raft.raft_log.store.wl();
                store.apply_snapshot(snapshot).expect("a snapshot");
            }
            let committed = ready.take_committed_entries();
            self.apply(slot, committed);

            // The block releases the storage's lock, which `advance` needs.
            {
                let mut store = self.nodes[slot].raft.raft_log.store.wl();
                if !ready.entries().is_empty() {
                    store.append(ready.entries()).expect("an append");
                }
                if let Some(hard_state) = ready.hs() {
                    store.set_hardstate(hard_state.clone());
                }
            }
            self.queue.extend(ready.take_persisted_messages());

            let mut light = self.nodes[slot].advance(ready);
            if let Some(commit) = light.commit_index() {
                let mut store = self.nodes[slot].raft.raft_log.store.wl();
                store.mut_hard_state().set_commit(commit);
            }
            self.queue.extend(light.take_messages());
            let committed = light.take_committed_entries();
            self.apply(slot, committed);
            self.nodes[slot].advance_apply();
        }
    }
}

impl Library for RaftRs {
    const NAME: &'static str = "raft 0.7.0";

    fn new(servers: usize) -> Self {
        let voters: Vec<u64> = (1..=servers as u64).collect();
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = |&id: &u64| {
            let storage = MemStorage::new_with_conf_state((voters.clone(), vec![]));
            let config = Config {
                id,
                // Long enough that only `campaign` starts an election.
                election_tick: 1_000_000,
                heartbeat_tick: 1,
                max_size_per_msg: 1 << 24,
                max_inflight_msgs: 4_096,
                batch_append: true,
                skip_bcast_commit: true,
                ..Config::default()
            };
            RawNode::new(&config, storage, &logger).expect("the configuration is valid")
        };

        RaftRs {
            nodes: voters.iter().map(node).collect(),
            applied: vec![0; servers],
            applied_index: vec![0; servers],
            isolated: vec![false; servers],
            queue: VecDeque::new(),
            delivered: 0,
            checksum: 0,
        }
    }

    fn campaign(&mut self, id: usize) {
        self.nodes[id - 1].campaign().expect("an election");
        self.drive(id - 1);
    }

    fn propose(&mut self, id: usize, commands: usize, bytes: usize) {
        if commands == 1 {
            let proposed = self.nodes[id - 1].propose(vec![], vec![1; bytes]);
            proposed.expect("the leader accepts proposals");
        } else {
            // A single proposal message with many entries is the library's fastest path.
            let mut message = Message::new();
            message.set_msg_type(MessageType::MsgPropose);
            message.from = id as u64;
            for _ in 0..commands {
                let mut entry = Entry::new();
                entry.data = vec![1; bytes].into();
                message.mut_entries().push(entry);
            }
            self.nodes[id - 1].raft.step(message).expect("a proposal");
        }
        self.drive(id - 1);
    }

    fn tick(&mut self) {
        for slot in 0..self.nodes.len() {
            self.nodes[slot].tick();
            self.drive(slot);
        }
    }

    fn deliver_all(&mut self) {
        while let Some(message) = self.queue.pop_front() {
            let from = message.from as usize - 1;
            let to = message.to as usize - 1;
            if self.isolated[from] || self.isolated[to] {
                continue;
            }

            self.delivered += 1;
            let _ = self.nodes[to].step(message);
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
        self.nodes[id - 1].raft.state == StateRole::Leader
    }

    fn compact(&mut self) {
        let to = self.applied_index.iter().copied().min().unwrap_or(0);
        for node in &mut self.nodes {
            // Compaction retains the entry at `to`, whose term is still needed.
            let mut store = node.raft.raft_log.store.wl();
            store.compact(to).expect("applied entries");
        }
    }

    fn messages(&self) -> u64 {
        self.delivered
    }
}
