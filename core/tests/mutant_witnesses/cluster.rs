//! A cluster in which the test controls time, messages and disks. It checks for conflicting applied
//! entries, stale reads and two leaders in one term.

use std::collections::BTreeMap;

use raftworks_core::{
    Change, Config, Configuration, Index, Install, Members, Message, Output, ReadKind, Server,
    ServerId, SnapshotWrite, Term, Time,
};

use super::node::{Node, decode, encode, file_name};
use super::{ALL, Bytes, chunk_offset, is_among, members};

pub(super) struct Cluster {
    pub(super) nodes: Vec<Node>,
    pub(super) now: Time,
    /// Messages that were not delivered. They are lost unless the test releases them.
    pub(super) delayed: Vec<Message<Bytes>>,
    leaders: BTreeMap<Term, ServerId>,
    applied_terms: BTreeMap<Index, Term>,
    /// The latest state that a leader has reached, and may have acknowledged to a client.
    acknowledged: Bytes,
}

impl Cluster {
    /// Creates three voters and elects server 1.
    pub(super) fn new(adjust: impl Fn(&mut Config)) -> Cluster {
        Cluster::with_members(&members(&[1, 2, 3]), adjust)
    }

    /// Creates six servers and elects server 1. Servers that are not members wait to be added.
    pub(super) fn with_members(members: &Members, adjust: impl Fn(&mut Config)) -> Cluster {
        let node = |&id: &u64| {
            let mut config = Config::new(ServerId(id));
            adjust(&mut config);
            let initial = if members.contains(config.id) {
                Configuration::from(members.clone())
            } else {
                Configuration::joining()
            };
            Node::new(config, initial, Time(0))
        };
        let mut cluster = Cluster {
            nodes: ALL.iter().map(node).collect(),
            now: Time(0),
            delayed: Vec::new(),
            leaders: BTreeMap::new(),
            applied_terms: BTreeMap::new(),
            acknowledged: Vec::new(),
        };

        cluster.wait(150);
        cluster.elect(1, ALL);
        cluster
    }

    /// Starts one more server, which waits to be added. It is not in `ALL`.
    pub(super) fn start_server(&mut self) {
        let id = self.nodes.len() as u64 + 1;
        let config = Config::new(ServerId(id));
        self.nodes
            .push(Node::new(config, Configuration::joining(), self.now));
    }

    pub(super) fn node(&mut self, id: u64) -> &mut Node {
        &mut self.nodes[id as usize - 1]
    }

    pub(super) fn server(&mut self, id: u64) -> &mut Server<Bytes> {
        &mut self.node(id).server
    }

    /// Handles a server's outputs, checks them, and returns the messages that it sent.
    pub(super) fn poll(&mut self, id: u64) -> Vec<Message<Bytes>> {
        let node = &mut self.nodes[id as usize - 1];
        let mut sent = Vec::new();
        while let Some(output) = node.server.poll() {
            match output {
                Output::Write(write) => {
                    let entries = node.server.entries_of(&write).cloned().collect();
                    if node.disk_is_stalled {
                        node.pending_writes.push((write, entries));
                    } else {
                        node.complete(self.now, write, entries);
                    }
                }
                Output::Send(message) => sent.push(message),
                Output::SendSnapshot {
                    message,
                    snapshot,
                    offset,
                    size_bytes,
                } => {
                    let file = &node.snapshot_files[&file_name(&snapshot)];
                    let chunk = &file[offset as usize..][..size_bytes as usize];
                    sent.push(message.with_data(chunk.to_vec()));
                }
                Output::Restore(snapshot) => {
                    node.state = decode(&node.snapshot_files[&file_name(&snapshot)]);
                }
                Output::Apply { first, last } => {
                    for entry in node.server.log().range(first, last) {
                        let term = *self.applied_terms.entry(entry.index).or_insert(entry.term);
                        assert_eq!(term, entry.term, "two entries applied at {}", entry.index);
                        node.state.extend(entry.command().into_iter().flatten());
                    }
                }
                Output::Read { read, .. } => {
                    let expected = &node.reads[&read];
                    assert!(node.state.starts_with(expected), "stale read");
                }
                Output::ReadRefused { .. } => {}
            }
        }

        if node.server.is_leader() {
            let term = node.server.term();
            let leader = *self.leaders.entry(term).or_insert(ServerId(id));
            assert_eq!(leader, ServerId(id), "two leaders in term {term}");
            if node.state.len() > self.acknowledged.len() {
                self.acknowledged.clone_from(&node.state);
            }
        }
        sent
    }

    /// Delivers the allowed messages as one batch and delays the others.
    pub(super) fn deliver(
        &mut self,
        messages: Vec<Message<Bytes>>,
        allow: impl Fn(&Message<Bytes>) -> bool,
    ) {
        let now = self.now;
        for message in messages {
            if allow(&message) {
                let received = self.server(message.to.0).receive(now, message);
                received.expect("a message from a correct server");
            } else {
                self.delayed.push(message);
            }
        }
    }

    /// Delivers the allowed messages until no server sends any more.
    pub(super) fn exchange(&mut self, allow: impl Fn(&Message<Bytes>) -> bool) {
        loop {
            let messages: Vec<_> = ALL.iter().flat_map(|&id| self.poll(id)).collect();
            if messages.is_empty() {
                return;
            }
            self.deliver(messages, &allow);
        }
    }

    pub(super) fn exchange_among(&mut self, ids: &[u64]) {
        self.exchange(|message| is_among(message, ids));
    }

    /// Delivers what `from` sends to `to`, without polling the recipient.
    pub(super) fn send_without_polling(&mut self, from: u64, to: u64) {
        let messages = self.poll(from);
        self.deliver(messages, |message| message.to.0 == to);
    }

    /// Delivers the delayed messages that `allow` selects.
    pub(super) fn release(&mut self, allow: impl Fn(&Message<Bytes>) -> bool) {
        assert!(self.delayed.iter().any(&allow), "nothing to release");
        let messages = std::mem::take(&mut self.delayed);
        self.deliver(messages, allow);
    }

    /// Lets time pass without firing timers.
    pub(super) fn wait(&mut self, ms: u64) {
        self.now = self.now.after_us(ms * 1000);
    }

    /// Runs the servers in `ids` for five seconds, with a reliable network between them.
    pub(super) fn run(&mut self, ids: &[u64]) {
        for _ in 0..500 {
            self.wait(10);
            let now = self.now;
            for &id in ids {
                self.server(id).advance(now);
            }
            self.exchange_among(ids);
        }
    }

    /// Advances to a leader's next heartbeat, without delivering it.
    pub(super) fn heartbeat(&mut self, id: u64) {
        let now = self.server(id).timer().expect("a timer").max(self.now);
        self.now = now;
        self.server(id).advance(now);
    }

    pub(super) fn campaign(&mut self, id: u64) {
        let now = self.now;
        assert!(self.server(id).campaign(now), "server {id} may campaign");
    }

    pub(super) fn elect(&mut self, id: u64, ids: &[u64]) {
        self.campaign(id);
        self.exchange_among(ids);
        assert!(self.server(id).is_leader(), "server {id} is elected");
    }

    pub(super) fn leader_among(&mut self, ids: &[u64]) -> u64 {
        let leader = ids.iter().find(|&&id| self.server(id).is_leader());
        *leader.expect("no leader was elected")
    }

    pub(super) fn propose(&mut self, id: u64, command: &[u8]) {
        let now = self.now;
        let proposed = self.server(id).propose(now, command.to_vec());
        proposed.expect("a leader accepts commands");
    }

    /// Proposes a command and exchanges messages among `ids`.
    pub(super) fn write(&mut self, id: u64, command: &[u8], ids: &[u64]) {
        self.propose(id, command);
        self.exchange_among(ids);
    }

    /// Requests a read. The server may refuse it, but must not serve stale data.
    pub(super) fn read(&mut self, id: u64, kind: ReadKind) {
        let now = self.now;
        let expected = self.acknowledged.clone();
        if let Ok(read) = self.server(id).read(now, kind) {
            self.node(id).reads.insert(read, expected);
        }
        self.exchange_among(&[]);
    }

    pub(super) fn change(&mut self, id: u64, change: Change) {
        let now = self.now;
        let changed = self.server(id).change_configuration(now, change);
        changed.expect("a valid change");
    }

    pub(super) fn set_config(&mut self, id: u64, adjust: impl Fn(&mut Config)) {
        let mut config = self.server(id).config().clone();
        adjust(&mut config);
        let reconfigured = self.server(id).set_config(config);
        reconfigured.expect("valid settings");
    }

    /// Completes the oldest pending write of a server whose disk is stalled.
    pub(super) fn complete_write(&mut self, id: u64) {
        let now = self.now;
        let node = self.node(id);
        let (write, entries) = node.pending_writes.remove(0);
        node.complete(now, write, entries);
    }

    pub(super) fn take_snapshot(&mut self, id: u64) {
        let node = self.node(id);
        let file = encode(&node.state, id as u8);
        let index = node.server.last_applied();
        let snapshot = node.server.snapshot_taken(index, file.len() as u64);
        let name = file_name(&snapshot.expect("a new snapshot"));
        node.snapshot_files.insert(name, file);
        self.exchange_among(&[]);
    }

    /// Reports a snapshot of `state` as of `index`, without polling the server.
    pub(super) fn report_snapshot(&mut self, id: u64, index: u64, state: &[u8], salt: u8) {
        let node = self.node(id);
        let file = encode(state, salt);
        let snapshot = node.server.snapshot_taken(Index(index), file.len() as u64);
        let name = file_name(&snapshot.expect("a new snapshot"));
        node.snapshot_files.insert(name, file);
    }

    /// Sends server 3 the first four bytes of leader 1's snapshot.
    pub(super) fn start_snapshot_transfer(&mut self) {
        self.heartbeat(1);
        self.exchange(|message| chunk_offset(message).is_none_or(|offset| offset < 4));
    }

    /// Has leader 1 send its snapshot to a lagging follower, and delays the chunks.
    pub(super) fn delay_snapshot(&mut self, ids: &[u64]) {
        self.heartbeat(1);
        self.exchange(|message| is_among(message, ids) && chunk_offset(message).is_none());
    }

    /// Gives server 1 a long uncommitted log, and has leader 2 send it a conflicting snapshot of
    /// the state "a". The write that installs the snapshot stays pending.
    pub(super) fn send_snapshot_over_stale_log(&mut self) {
        for _ in 0..5 {
            self.write(1, b"x", &[]);
        }

        self.elect(2, &[2, 3]);
        self.write(2, b"a", &[2, 3]);
        self.take_snapshot(2);

        self.node(1).disk_is_stalled = true;
        self.heartbeat(2);
        self.exchange_among(&[1, 2]);
    }

    /// Crashes server 1 after it has stored a snapshot and before it has deleted its stale log.
    pub(super) fn crash_during_installation(&mut self) {
        self.send_snapshot_over_stale_log();

        let (mut write, _) = self.node(1).pending_writes.remove(0);
        let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut() else {
            panic!("the write stores a chunk");
        };
        assert_eq!(installs.replace(Install::KeepLog), Some(Install::DropLog));

        write.compact = None;
        write.log = None;
        self.node(1).persist(write, Vec::new());
        self.restart(1);
    }

    /// Crashes and restarts a server. Its state machine survives only if `disk.applied` is set.
    pub(super) fn restart(&mut self, id: u64) {
        let now = self.now;
        let node = self.node(id);
        let config = node.server.config().clone();
        let initial = node.initial.clone();
        let server = Server::new(config, initial, node.disk.clone(), now.0 + id, now);
        node.server = server.expect("a server restarts from its own disk");

        node.pending_writes.clear();
        node.disk_is_stalled = false;
        if node.disk.applied == Index::ZERO {
            node.state.clear();
        }
    }

    #[track_caller]
    pub(super) fn assert_state(&mut self, id: u64, expected: &str) {
        let state = String::from_utf8_lossy(&self.node(id).state);
        assert_eq!(state, expected, "state of server {id}");
    }

    /// Checks that the servers in `ids` elect a leader and commit their first command.
    pub(super) fn assert_available(&mut self, ids: &[u64]) {
        self.run(ids);
        let leader = self.leader_among(ids);
        self.write(leader, b"a", ids);
        self.assert_state(leader, "a");
    }
}
