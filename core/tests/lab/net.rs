//! A simulated cluster for the tests adapted from the MIT 6.5840 Raft lab. It can disconnect, crash
//! and restart servers, and delay, lose or reorder messages.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::sync::Arc;

use raftworks_core::{
    Body, Config, Configuration, Index, Install, Message, Output, Payload, Position, Saved, Server,
    ServerId, SnapshotWrite, Term, Time, Write,
};

pub(crate) type Bytes = Vec<u8>;

/// The network's delay and loss model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum NetworkMode {
    Reliable,
    /// Delays messages by up to 26 ms and drops one in ten.
    Unreliable,
    /// Like `Unreliable`, but also delays two replies in three by 200 ms to 2.2 s.
    Reordering,
}

pub(crate) struct Node {
    pub(crate) server: Server<Bytes>,
    disk: Saved<Bytes>,
    /// The bytes of the snapshot on disk.
    snapshot_bytes: Vec<u8>,
    incoming_snapshot: Vec<u8>,
    pub(crate) up: bool,
    pub(crate) connected: bool,
    /// Applied commands, starting at index 1. An entry without a command is `None`.
    pub(crate) applied: Vec<Option<Bytes>>,
}

impl Node {
    fn is_reachable(&self) -> bool {
        self.up && self.connected
    }
}

pub(crate) struct Net {
    pub(crate) nodes: Vec<Node>,
    pub(crate) now: u64,
    pub(crate) network: NetworkMode,
    /// Number of applied entries between snapshots, or `None` to take no snapshots.
    pub(crate) snapshot_every: Option<u64>,
    adjust: fn(&mut Config),
    /// The arrival time of each message, with its key in `in_flight`.
    queue: BinaryHeap<Reverse<(u64, u64)>>,
    in_flight: BTreeMap<u64, Message<Bytes>>,
    random: u64,
    /// Number of requests sent.
    pub(crate) requests: u64,
    /// Total size of the commands and snapshot data in those requests.
    pub(crate) bytes: u64,
}

impl Net {
    pub(crate) fn new(servers: u64, seed: u64, adjust: fn(&mut Config)) -> Net {
        let mut net = Net {
            nodes: Vec::new(),
            now: 0,
            network: NetworkMode::Reliable,
            snapshot_every: None,
            adjust,
            queue: BinaryHeap::new(),
            in_flight: BTreeMap::new(),
            random: seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1,
            requests: 0,
            bytes: 0,
        };

        for id in 1..=servers {
            let server = net.start(id, servers, Saved::default());
            net.nodes.push(Node {
                server,
                disk: Saved::default(),
                snapshot_bytes: Vec::new(),
                incoming_snapshot: Vec::new(),
                up: true,
                connected: true,
                applied: Vec::new(),
            });
        }
        net
    }

    fn start(&mut self, id: u64, servers: u64, disk: Saved<Bytes>) -> Server<Bytes> {
        let mut config = Config::new(ServerId(id));
        config.election_timeout_min_us = 300_000;
        config.election_timeout_max_us = 600_000;
        config.heartbeat_interval_us = 100_000;
        config.snapshot_chunk_bytes = 500;
        (self.adjust)(&mut config);

        let voters = Configuration::new((1..=servers).map(ServerId).collect());
        let seed = self.random();
        let server = Server::new(config, voters.expect("voters"), disk, seed, Time(self.now));
        server.expect("a disk that a server wrote")
    }

    /// Returns the next number of a xorshift generator.
    pub(crate) fn random(&mut self) -> u64 {
        self.random ^= self.random << 13;
        self.random ^= self.random >> 7;
        self.random ^= self.random << 17;
        self.random
    }

    /// Returns a random number less than `bound`, or 0 if `bound` is 0.
    pub(crate) fn random_below(&mut self, bound: u64) -> u64 {
        self.random() % bound.max(1)
    }

    /// Runs the simulation for `ms` milliseconds.
    pub(crate) fn wait_ms(&mut self, ms: u64) {
        let end = self.now + ms * 1_000;
        loop {
            let timer = self.next_timer();
            let arrival = self.queue.peek().map_or(u64::MAX, |Reverse((at, _))| *at);
            let next = timer.min(arrival);
            if next > end {
                break;
            }

            self.now = next;
            if arrival == next {
                self.deliver_next();
            } else {
                self.advance_servers();
            }
        }
        self.now = end;
    }

    fn next_timer(&self) -> u64 {
        self.nodes
            .iter()
            .filter(|node| node.up)
            .filter_map(|node| node.server.deadline())
            .min()
            .map_or(u64::MAX, |deadline| deadline.0.max(self.now))
    }

    fn advance_servers(&mut self) {
        for slot in 0..self.nodes.len() {
            if self.nodes[slot].up {
                self.nodes[slot].server.advance(Time(self.now));
                self.drive(slot);
            }
        }
    }

    fn deliver_next(&mut self) {
        let Some(Reverse((_, number))) = self.queue.pop() else {
            return;
        };
        if let Some(message) = self.in_flight.remove(&number) {
            self.deliver(message);
        }
    }

    fn deliver(&mut self, message: Message<Bytes>) {
        let (from, to) = (message.from.0 as usize - 1, message.to.0 as usize - 1);
        let reaches = self.nodes[from].connected && self.nodes[to].connected;

        if !reaches || !self.nodes[to].up {
            return;
        }

        let now = Time(self.now);
        let result = self.nodes[to].server.receive(now, message);
        result.expect("a fair message");
        self.drive(to);
    }

    /// Drains and handles the outputs of one server. Writes complete immediately.
    pub(crate) fn drive(&mut self, slot: usize) {
        while let Some(output) = self.nodes[slot].server.poll() {
            match output {
                Output::Write(write) => self.write(slot, &write),
                Output::Send(message) => self.send(message),
                Output::SendSnapshot {
                    message,
                    offset,
                    size_bytes,
                    ..
                } => {
                    let image = &self.nodes[slot].snapshot_bytes;
                    let chunk = &image[offset as usize..][..size_bytes as usize];
                    let message = message.with_data(chunk.to_vec());
                    self.send(message);
                }
                Output::Restore(_) => {
                    let node = &mut self.nodes[slot];
                    node.applied = decode(&node.snapshot_bytes);
                }
                Output::Apply { first, last } => self.apply(slot, first, last),
                Output::Read { .. } | Output::ReadRefused { .. } => {}
            }
        }
    }

    fn write(&mut self, slot: usize, write: &Write) {
        let node = &mut self.nodes[slot];
        let disk = &mut node.disk;

        if let Some(hard_state) = write.hard_state {
            disk.hard_state = hard_state;
        }

        match write.snapshot.as_deref() {
            Some(SnapshotWrite::Taken(snapshot)) => disk.snapshot = Some(Arc::clone(snapshot)),
            Some(SnapshotWrite::Part {
                snapshot,
                offset,
                data,
                installs,
            }) => {
                node.incoming_snapshot.truncate(*offset as usize);
                node.incoming_snapshot.extend_from_slice(data);
                let received = node.incoming_snapshot.len() as u64;
                disk.partial = Some((Arc::clone(snapshot), received));
                if let Some(install) = installs {
                    node.snapshot_bytes = std::mem::take(&mut node.incoming_snapshot);
                    disk.partial = None;
                    disk.snapshot = Some(Arc::clone(snapshot));
                    if *install == Install::DropLog {
                        disk.entries.clear();
                    }
                }
            }
            None => {}
        }

        if let Some(to) = write.compact {
            disk.entries.retain(|entry| entry.index > to);
        }

        if let Some(log) = write.log {
            disk.entries.retain(|entry| entry.index < log.first);
            let entries = node.server.log().range(log.first, log.last);
            disk.entries.extend(entries.cloned());
        }

        let written = node.server.written(Time(self.now), write.id);
        written.expect("an issued write");
    }

    fn send(&mut self, message: Message<Bytes>) {
        let is_reply = matches!(
            message.body,
            Body::RequestVoteReply { .. }
                | Body::RequestPreVoteReply { .. }
                | Body::AppendEntriesAccepted { .. }
                | Body::AppendEntriesRejected { .. }
                | Body::InstallSnapshotReply { .. }
        );
        if !is_reply {
            self.requests += 1;
            self.bytes += match &message.body {
                Body::AppendEntries { entries, .. } => entries.iter().map(size).sum(),
                Body::InstallSnapshot { data, .. } => data.len() as u64,
                _ => 0,
            };
        }

        let Some(delay) = self.random_delay_us(is_reply) else {
            return;
        };
        if self.nodes[message.from.0 as usize - 1].connected {
            let number = self.random();
            self.queue.push(Reverse((self.now + delay, number)));
            self.in_flight.insert(number, message);
        }
    }

    /// Draws the delay of a message. Returns `None` if the network drops it.
    fn random_delay_us(&mut self, is_reply: bool) -> Option<u64> {
        if self.network == NetworkMode::Reliable {
            return Some(500 + self.random_below(500));
        }
        if self.random_below(10) == 0 {
            return None;
        }

        let is_late =
            is_reply && self.network == NetworkMode::Reordering && self.random_below(3) < 2;
        let delay_ms = if is_late {
            let max_ms = 1 + self.random_below(2_000);
            200 + self.random_below(max_ms)
        } else {
            self.random_below(27)
        };
        Some(delay_ms * 1_000)
    }

    fn apply(&mut self, slot: usize, first: Index, last: Index) {
        let node = &mut self.nodes[slot];
        for entry in node.server.log().range(first, last) {
            assert_eq!(
                node.applied.len() as u64 + 1,
                entry.index.0,
                "applied in order"
            );
            node.applied.push(match &entry.payload {
                Payload::Command(bytes) => Some(bytes.clone()),
                _ => None,
            });
        }

        self.check_agreement(slot);
        self.take_snapshot_if_due(slot, last);
    }

    fn take_snapshot_if_due(&mut self, slot: usize, last: Index) {
        let Some(every) = self.snapshot_every else {
            return;
        };

        let node = &mut self.nodes[slot];
        let since = node
            .server
            .snapshot()
            .map_or(0, |snapshot| snapshot.last.index.0);
        if last.0 - since < every {
            return;
        }

        let image = encode(&node.applied);
        let taken = node.server.snapshot_taken(last, image.len() as u64);
        if taken.is_ok() {
            node.snapshot_bytes = image;
        }
    }

    /// Asserts that the server's applied entries agree with those of every other server.
    fn check_agreement(&self, slot: usize) {
        let ours = &self.nodes[slot].applied;
        for other in &self.nodes {
            for (index, (one, other)) in ours.iter().zip(&other.applied).enumerate() {
                assert_eq!(one, other, "entry {}", index + 1);
            }
        }
    }
}

/// Operations for tests, modeled on the lab's test harness.
impl Net {
    pub(crate) fn node(&mut self, id: u64) -> &mut Node {
        &mut self.nodes[id as usize - 1]
    }

    pub(crate) fn ids(&self) -> Vec<u64> {
        (1..=self.nodes.len() as u64).collect()
    }

    pub(crate) fn disconnect(&mut self, id: u64) {
        self.node(id).connected = false;
    }

    pub(crate) fn connect(&mut self, id: u64) {
        self.node(id).connected = true;
    }

    pub(crate) fn crash(&mut self, id: u64) {
        let node = self.node(id);
        node.up = false;
        node.connected = false;
        node.incoming_snapshot.clear();
        // A crash discards any partially received snapshot.
        node.disk.partial = None;
    }

    pub(crate) fn restart(&mut self, id: u64) {
        let servers = self.nodes.len() as u64;
        let disk = self.node(id).disk.clone();
        let server = self.start(id, servers, disk);

        let node = self.node(id);
        node.server = server;
        node.applied.clear();
        node.up = true;
        node.connected = true;
        self.drive(id as usize - 1);
    }

    pub(crate) fn restart_all(&mut self) {
        for id in self.ids() {
            self.crash(id);
        }
        for id in self.ids() {
            self.restart(id);
        }
    }

    /// Proposes `command` to server `id`. Returns `None` if the server is down or refuses.
    pub(crate) fn propose(&mut self, id: u64, command: &[u8]) -> Option<Position> {
        let now = Time(self.now);
        let node = self.node(id);
        if !node.up {
            return None;
        }
        let proposed = node.server.propose(now, command.to_vec()).ok();
        self.drive(id as usize - 1);
        proposed
    }

    /// Returns the number of servers that have applied `command` at the index of `at`.
    pub(crate) fn applied_by(&self, at: Position, command: &[u8]) -> usize {
        let has = |node: &&Node| {
            let entry = node.applied.get(at.index.0 as usize - 1);
            entry.is_some_and(|entry| entry.as_deref() == Some(command))
        };
        self.nodes.iter().filter(has).count()
    }

    /// Returns the number of servers that have applied `command` at any index.
    pub(crate) fn count_applied(&self, command: &[u8]) -> usize {
        let has = |node: &&Node| {
            node.applied
                .iter()
                .any(|entry| entry.as_deref() == Some(command))
        };
        self.nodes.iter().filter(has).count()
    }

    /// Returns the running, connected leader with the highest term, if any.
    pub(crate) fn leader(&self) -> Option<u64> {
        let leader = self
            .nodes
            .iter()
            .filter(|node| node.is_reachable() && node.server.is_leader())
            .max_by_key(|node| node.server.term())?;
        Some(leader.server.id().0)
    }

    /// Waits up to 10 s for a leader and returns it. Panics if there is none, or if a term has two.
    pub(crate) fn check_one_leader(&mut self) -> u64 {
        for _ in 0..20 {
            self.wait_ms(500);

            let mut terms: BTreeMap<Term, u64> = BTreeMap::new();
            for node in self.nodes.iter().filter(|node| node.is_reachable()) {
                if node.server.is_leader() {
                    *terms.entry(node.server.term()).or_default() += 1;
                }
            }
            assert!(terms.values().all(|&leaders| leaders == 1), "{terms:?}");

            if let Some(leader) = self.leader() {
                return leader;
            }
        }
        panic!("nobody was elected in 10 s");
    }

    /// Proposes `command`, retrying as leaders change, until `servers` servers have applied it.
    /// Panics after 10 s.
    pub(crate) fn agree_on(&mut self, command: &[u8], servers: usize) -> Position {
        let end = self.now + 10_000_000;
        while self.now < end {
            let mut reachable = self.ids();
            reachable.retain(|&id| self.nodes[id as usize - 1].is_reachable());
            let proposed = reachable
                .into_iter()
                .find_map(|id| self.propose(id, command));
            let Some(position) = proposed else {
                self.wait_ms(50);
                continue;
            };

            for _ in 0..100 {
                self.wait_ms(20);
                if self.applied_by(position, command) >= servers {
                    return position;
                }
            }
        }
        panic!(
            "no agreement on {:?} in 10 s",
            String::from_utf8_lossy(command)
        );
    }
}

fn size(entry: &raftworks_core::Entry<Bytes>) -> u64 {
    match &entry.payload {
        Payload::Command(bytes) => bytes.len() as u64,
        _ => 0,
    }
}

/// Encodes each applied entry as a byte that is 1 for a command, a 32-bit length, and the command.
fn encode(applied: &[Option<Bytes>]) -> Vec<u8> {
    let mut image = Vec::new();
    for entry in applied {
        image.push(u8::from(entry.is_some()));
        let bytes = entry.as_deref().unwrap_or_default();
        image.extend_from_slice(&(bytes.len() as u32).to_le_bytes());
        image.extend_from_slice(bytes);
    }
    image
}

fn decode(mut image: &[u8]) -> Vec<Option<Bytes>> {
    let mut applied = Vec::new();
    while let [is_command, a, b, c, d, rest @ ..] = image {
        let length = u32::from_le_bytes([*a, *b, *c, *d]) as usize;
        let (bytes, rest) = rest.split_at(length);
        applied.push((*is_command == 1).then(|| bytes.to_vec()));
        image = rest;
    }
    applied
}
