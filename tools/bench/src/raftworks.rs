//! Runs a cluster of `raftworks-core` servers in memory for the benchmark.

use std::collections::VecDeque;
use std::sync::Arc;

use raftworks_core::{
    Config, Configuration, Index, Message, Output, Payload, Saved, Server, ServerId, Time,
};

use crate::library::Library;

type Command = Arc<[u8]>;

/// A cluster of servers. The vectors are indexed by slot, which is the server's ID minus 1.
pub struct Raftworks {
    servers: Vec<Server<Command>>,
    /// Number of commands applied, which excludes entries such as no-ops.
    applied: Vec<u64>,
    isolated: Vec<bool>,
    queue: VecDeque<Message<Command>>,
    now: Time,
    delivered: u64,
    /// Sum of the first byte of each applied command, so that applying reads the payload.
    checksum: u64,
}

const HEARTBEAT_US: u64 = 10;

impl Raftworks {
    fn drive(&mut self, slot: usize) {
        let server = &mut self.servers[slot];
        while let Some(output) = server.poll() {
            match output {
                Output::Write(write) => {
                    server
                        .written(self.now, write.id)
                        .expect("the write was issued");
                }
                Output::Send(message) => self.queue.push_back(message),
                Output::Apply { first, last } => {
                    for entry in server.log().range(first, last) {
                        if let Payload::Command(command) = &entry.payload {
                            self.applied[slot] += 1;
                            self.checksum += u64::from(command.first().copied().unwrap_or(1));
                        }
                    }
                }
                // The rest concern reads, which no workload makes, and snapshot transfers, which no
                // follower needs: `compact` discards only entries that all servers have applied.
                _ => {}
            }
        }
    }
}

impl Library for Raftworks {
    const NAME: &'static str = "raftworks";

    fn new(servers: usize) -> Self {
        let voters: Vec<ServerId> = (1..=servers as u64).map(ServerId).collect();
        let server = |id: ServerId| {
            let config = Config {
                // Long enough that only `campaign` starts an election.
                election_timeout_min_us: 1_000_000_000,
                election_timeout_max_us: 2_000_000_000,
                heartbeat_interval_us: HEARTBEAT_US,
                max_entries_per_message: 4_096,
                max_uncommitted_entries: u64::MAX,
                ..Config::new(id)
            };
            let configuration = Configuration::new(voters.clone()).expect("voters");
            Server::new(config, configuration, Saved::default(), id.0, Time(0))
                .expect("the configuration is valid")
        };

        Raftworks {
            servers: voters.iter().map(|&id| server(id)).collect(),
            applied: vec![0; servers],
            isolated: vec![false; servers],
            queue: VecDeque::new(),
            now: Time(0),
            delivered: 0,
            checksum: 0,
        }
    }

    fn campaign(&mut self, id: usize) {
        self.servers[id - 1].campaign(self.now);
        self.drive(id - 1);
    }

    fn propose(&mut self, id: usize, commands: usize, bytes: usize) {
        for _ in 0..commands {
            let command: Command = std::iter::repeat_n(1, bytes).collect();
            self.servers[id - 1]
                .propose(self.now, command)
                .expect("the leader accepts proposals");
        }
        self.drive(id - 1);
    }

    fn tick(&mut self) {
        self.now = Time(self.now.0 + HEARTBEAT_US);
        for slot in 0..self.servers.len() {
            self.servers[slot].advance(self.now);
            self.drive(slot);
        }
    }

    fn deliver_all(&mut self) {
        while let Some(message) = self.queue.pop_front() {
            let from = message.from.0 as usize - 1;
            let to = message.to.0 as usize - 1;
            if self.isolated[from] || self.isolated[to] {
                continue;
            }

            self.delivered += 1;
            self.servers[to]
                .receive(self.now, message)
                .expect("the message is valid");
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
        self.servers[id - 1].is_leader()
    }

    fn compact(&mut self) {
        let to = self.servers.iter().map(Server::last_applied).min();
        for slot in 0..self.servers.len() {
            if to > Some(Index(0)) {
                let _ = self.servers[slot].snapshot_taken(to.unwrap_or_default(), 1);
            }
            self.drive(slot);
        }
    }

    fn messages(&self) -> u64 {
        self.delivered
    }
}
