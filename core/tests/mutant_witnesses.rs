//! Shows that the mutants of `cargo xtask mutants --unseen` are harmful. Each test passes on the
//! real core and fails with the mutant of the same name.
//!
//! The tests drive whole clusters through the public API and never forge a message. The cluster
//! checks that each term has one leader, that all servers apply the same entries, that reads are
//! not stale, and that servers can restart.

use std::collections::BTreeMap;

use raftworks_core::{
    Body, Change, Config, Configuration, Entry, Index, Install, Leave, Members, Message, Output,
    Position, Quorums, ReadId, ReadKind, Saved, Server, ServerId, Snapshot, SnapshotWrite, Term,
    Time, Write, WriteId,
};

type Bytes = Vec<u8>;

const ALL: &[u64] = &[1, 2, 3, 4, 5, 6];

/// A server with its disk and its state machine, which concatenates the commands.
struct Node {
    server: Server<Bytes>,
    initial: Configuration,
    disk: Saved<Bytes>,
    snapshot_files: BTreeMap<(Position, ServerId), Bytes>,
    pending_writes: Vec<(Write, Vec<Entry<Bytes>>)>,
    last_write: WriteId,
    disk_is_stalled: bool,
    skips_compaction: bool,
    state: Bytes,
    /// The state that each pending read must see.
    reads: BTreeMap<ReadId, Bytes>,
}

impl Node {
    fn persist(&mut self, mut write: Write, entries: Vec<Entry<Bytes>>) {
        if let Some(SnapshotWrite::Part {
            snapshot,
            offset,
            data,
            ..
        }) = write.snapshot.as_deref()
        {
            let file = self.snapshot_files.entry(file_name(snapshot)).or_default();
            file.truncate(*offset as usize);
            file.extend(data);
        }
        if self.skips_compaction {
            write.compact = None;
        }
        self.disk.apply(&write, entries);
    }
}

fn file_name(snapshot: &Snapshot) -> (Position, ServerId) {
    (snapshot.last, snapshot.taken_by)
}

/// Encodes a state with a salt, so that the snapshots of different servers differ in their bytes.
fn encode(state: &[u8], salt: u8) -> Bytes {
    let salted = state.iter().map(|byte| byte ^ salt);
    std::iter::once(salt).chain(salted).collect()
}

fn decode(file: &[u8]) -> Bytes {
    file.iter().skip(1).map(|byte| byte ^ file[0]).collect()
}

fn members(ids: &[u64]) -> Members {
    Members::new(ids.iter().copied().map(ServerId).collect()).expect("valid members")
}

fn is_among(message: &Message<Bytes>, ids: &[u64]) -> bool {
    ids.contains(&message.from.0) && ids.contains(&message.to.0)
}

fn is_vote(message: &Message<Bytes>) -> bool {
    matches!(
        message.body,
        Body::RequestVote { .. } | Body::RequestVoteReply { .. }
    )
}

fn is_acknowledgment(message: &Message<Bytes>) -> bool {
    matches!(message.body, Body::AppendEntriesAccepted { .. })
}

fn chunk_offset(message: &Message<Bytes>) -> Option<u64> {
    match message.body {
        Body::InstallSnapshot { offset, .. } => Some(offset),
        _ => None,
    }
}

fn with_leases(config: &mut Config) {
    config.leader_stickiness = true;
    config.lease_reads = true;
}

fn with_small_chunks(config: &mut Config) {
    config.snapshot_chunk_bytes = 2;
    config.max_snapshot_parts_in_flight = 1;
}

fn without_catch_up(config: &mut Config) {
    config.require_catch_up = false;
}

struct Cluster {
    nodes: Vec<Node>,
    now: Time,
    /// Messages that were not delivered. They are lost unless the test releases them.
    delayed: Vec<Message<Bytes>>,
    leaders: BTreeMap<Term, ServerId>,
    applied_terms: BTreeMap<Index, Term>,
    /// The latest state that a leader has reached, and may have acknowledged to a client.
    acknowledged: Bytes,
}

impl Cluster {
    /// Creates three voters and elects server 1.
    fn new(adjust: impl Fn(&mut Config)) -> Cluster {
        Cluster::with_members(&members(&[1, 2, 3]), adjust)
    }

    /// Creates six servers and elects server 1. Servers that are not members wait to be added.
    fn with_members(members: &Members, adjust: impl Fn(&mut Config)) -> Cluster {
        let node = |&id: &u64| {
            let mut config = Config::new(ServerId(id));
            adjust(&mut config);
            let initial = if members.contains(config.id) {
                Configuration::from(members.clone())
            } else {
                Configuration::joining()
            };
            let server = Server::new(config, initial.clone(), Saved::default(), id, Time(0));
            Node {
                server: server.expect("valid settings"),
                initial,
                disk: Saved::default(),
                snapshot_files: BTreeMap::new(),
                pending_writes: Vec::new(),
                last_write: WriteId(0),
                disk_is_stalled: false,
                skips_compaction: false,
                state: Vec::new(),
                reads: BTreeMap::new(),
            }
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

    fn node(&mut self, id: u64) -> &mut Node {
        &mut self.nodes[id as usize - 1]
    }

    fn server(&mut self, id: u64) -> &mut Server<Bytes> {
        &mut self.node(id).server
    }

    /// Handles a server's outputs, checks them, and returns the messages that it sent.
    fn poll(&mut self, id: u64) -> Vec<Message<Bytes>> {
        let node = &mut self.nodes[id as usize - 1];
        let mut sent = Vec::new();
        while let Some(output) = node.server.poll() {
            match output {
                Output::Write(write) => {
                    let entries = node.server.entries_of(&write).cloned().collect();
                    if node.disk_is_stalled {
                        node.pending_writes.push((write, entries));
                    } else {
                        node.last_write = write.id;
                        node.persist(write, entries);
                        let reported = node.server.written(self.now, node.last_write);
                        reported.expect("an issued write");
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
    fn deliver(&mut self, messages: Vec<Message<Bytes>>, allow: impl Fn(&Message<Bytes>) -> bool) {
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
    fn exchange(&mut self, allow: impl Fn(&Message<Bytes>) -> bool) {
        loop {
            let messages: Vec<_> = ALL.iter().flat_map(|&id| self.poll(id)).collect();
            if messages.is_empty() {
                return;
            }
            self.deliver(messages, &allow);
        }
    }

    fn exchange_among(&mut self, ids: &[u64]) {
        self.exchange(|message| is_among(message, ids));
    }

    /// Delivers the delayed messages that `allow` selects.
    fn release(&mut self, allow: impl Fn(&Message<Bytes>) -> bool) {
        assert!(self.delayed.iter().any(&allow), "nothing to release");
        let messages = std::mem::take(&mut self.delayed);
        self.deliver(messages, allow);
    }

    /// Lets time pass without firing timers.
    fn wait(&mut self, ms: u64) {
        self.now = self.now.after_us(ms * 1000);
    }

    /// Runs the servers in `ids` for five seconds, with a reliable network between them.
    fn run(&mut self, ids: &[u64]) {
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
    fn heartbeat(&mut self, id: u64) {
        let now = self.server(id).timer().expect("a timer").max(self.now);
        self.now = now;
        self.server(id).advance(now);
    }

    fn campaign(&mut self, id: u64) {
        let now = self.now;
        assert!(self.server(id).campaign(now), "server {id} may campaign");
    }

    fn elect(&mut self, id: u64, ids: &[u64]) {
        self.campaign(id);
        self.exchange_among(ids);
        assert!(self.server(id).is_leader(), "server {id} is elected");
    }

    fn leader_among(&mut self, ids: &[u64]) -> u64 {
        let leader = ids.iter().find(|&&id| self.server(id).is_leader());
        *leader.expect("no leader was elected")
    }

    fn propose(&mut self, id: u64, command: &[u8]) {
        let now = self.now;
        let proposed = self.server(id).propose(now, command.to_vec());
        proposed.expect("a leader accepts commands");
    }

    /// Proposes a command and exchanges messages among `ids`.
    fn write(&mut self, id: u64, command: &[u8], ids: &[u64]) {
        self.propose(id, command);
        self.exchange_among(ids);
    }

    /// Requests a read. The server may refuse it, but must not serve stale data.
    fn read(&mut self, id: u64, kind: ReadKind) {
        let (now, expected) = (self.now, self.acknowledged.clone());
        if let Ok(read) = self.server(id).read(now, kind) {
            self.node(id).reads.insert(read, expected);
        }
        self.exchange_among(&[]);
    }

    fn change(&mut self, id: u64, change: Change) {
        let now = self.now;
        let changed = self.server(id).change_configuration(now, change);
        changed.expect("a valid change");
    }

    fn take_snapshot(&mut self, id: u64) {
        let node = self.node(id);
        let file = encode(&node.state, id as u8);
        let index = node.server.last_applied();
        let snapshot = node.server.snapshot_taken(index, file.len() as u64);
        let name = file_name(&snapshot.expect("a new snapshot"));
        node.snapshot_files.insert(name, file);
        self.exchange_among(&[]);
    }

    /// Crashes and restarts a server. Its state machine survives only if `disk.applied` is set.
    fn restart(&mut self, id: u64) {
        let now = self.now;
        let node = self.node(id);
        let (config, initial) = (node.server.config().clone(), node.initial.clone());
        let server = Server::new(config, initial, node.disk.clone(), now.0 + id, now);
        node.server = server.expect("a server restarts from its own disk");
        node.pending_writes.clear();
        node.disk_is_stalled = false;
        if node.disk.applied == Index::ZERO {
            node.state.clear();
        }
    }

    #[track_caller]
    fn assert_state(&mut self, id: u64, expected: &str) {
        let state = String::from_utf8_lossy(&self.node(id).state);
        assert_eq!(state, expected, "state of server {id}");
    }
}

#[test]
fn vote_in_known_term_not_persisted() {
    let mut cluster = Cluster::new(|_| {});
    cluster.campaign(2);
    cluster.campaign(3);
    // Server 1 learns of term 2 from a rejected heartbeat, before it is asked for its vote.
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_vote(message));
    cluster.release(|message| is_among(message, &[1, 2]));
    cluster.exchange(is_vote);
    assert!(cluster.server(2).is_leader());
    cluster.restart(1);
    cluster.release(|message| is_among(message, &[1, 3]));
    cluster.exchange(is_vote);
}

#[test]
fn requested_election_is_a_transfer() {
    let mut cluster = Cluster::new(with_leases);
    for _ in 0..4 {
        cluster.heartbeat(1);
        cluster.exchange_among(&[1, 2]);
    }
    cluster.campaign(3);
    cluster.exchange_among(&[2, 3]);
    if cluster.server(3).is_leader() {
        cluster.write(3, b"a", &[2, 3]);
    }
    cluster.read(1, ReadKind::Lease);
}

#[test]
fn outgoing_voters_not_asked() {
    let mut cluster = Cluster::new(without_catch_up);
    let (members, leave) = (members(&[4, 5, 6]), Leave::OnRequest);
    cluster.change(1, Change::Replace { members, leave });
    cluster.run(ALL);
    let survivors = &ALL[1..];
    cluster.run(survivors);
    let leader = cluster.leader_among(survivors);
    cluster.write(leader, b"a", survivors);
    cluster.assert_state(leader, "a");
}

#[test]
fn reordered_rejection_is_data_loss() {
    let mut cluster = Cluster::new(|_| {});
    // The second request overtakes the first, and the replies are reordered too.
    cluster.write(1, b"a", &[]);
    cluster.propose(1, b"b");
    cluster.exchange(|message| message.to.0 == 2);
    cluster.release(|message| message.to.0 == 2);
    cluster.exchange_among(&[1, 2]);
    cluster.release(|message| message.from.0 == 2);
    cluster.run(&[1, 2]);
    cluster.assert_state(1, "ab");
}

#[test]
fn truncation_keeps_cut_chunk() {
    let mut cluster = Cluster::new(|_| {});
    for _ in 0..70 {
        cluster.write(1, b"x", &[]);
    }
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    cluster.heartbeat(2);
    cluster.exchange_among(ALL);
    cluster.assert_state(1, "a");
}

#[test]
fn abandoned_bytes_stay_in_flight() {
    let mut cluster = Cluster::new(|config| config.max_bytes_in_flight = 4);
    for command in [b"ab", b"cd"] {
        cluster.write(1, command, &[]);
        cluster.run(ALL);
    }
    cluster.write(1, b"e", ALL);
    cluster.run(ALL);
    cluster.assert_state(1, "abcde");
}

#[test]
fn repeated_report_completes_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);
    let (now, durable) = (cluster.now, cluster.node(2).last_write);
    let reported = cluster.server(2).written_up_to(now, durable);
    reported.expect("an issued write");
    cluster.exchange_among(&[1, 2]);
    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn snapshot_keeps_unwritten_log() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(3).skips_compaction = true;
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none());
    // The delayed entry and the snapshot that covers it arrive in one batch.
    cluster.release(|message| message.to.0 == 3);
    cluster.exchange_among(ALL);
    cluster.write(1, b"b", ALL);
    cluster.restart(3);
    cluster.run(ALL);
    cluster.assert_state(3, "ab");
}

#[test]
fn long_stale_log_stays_on_disk() {
    let mut cluster = Cluster::new(|_| {});
    for _ in 0..5 {
        cluster.write(1, b"x", &[]);
    }
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    cluster.take_snapshot(2);
    cluster.node(1).disk_is_stalled = true;
    cluster.heartbeat(2);
    cluster.exchange_among(&[1, 2]);
    // Server 1 crashes after storing the snapshot and before deleting its conflicting log.
    let (mut write, _) = cluster.node(1).pending_writes.remove(0);
    let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut() else {
        panic!("the write stores a chunk");
    };
    assert_eq!(installs.replace(Install::KeepLog), Some(Install::DropLog));
    (write.compact, write.log) = (None, None);
    cluster.node(1).persist(write, Vec::new());
    cluster.restart(1);
    cluster.heartbeat(2);
    cluster.write(2, b"b", &[1, 2]);
    cluster.assert_state(2, "ab");
    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
    cluster.assert_state(1, "ab");
}

#[test]
fn durable_state_skips_restore() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", ALL);
    cluster.run(ALL);
    cluster.write(1, b"b", &[1, 2]);
    cluster.take_snapshot(1);
    // Server 3 stores the snapshot and crashes before its durable state machine restores it.
    let applied = cluster.server(3).last_applied();
    cluster.server(3).apply_up_to(applied);
    cluster.run(ALL);
    cluster.node(3).disk.applied = applied;
    cluster.restart(3);
    cluster.write(1, b"c", ALL);
    cluster.run(ALL);
    cluster.assert_state(3, "abc");
}

#[test]
fn chunks_of_two_snapshots_mixed() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.run(&[1, 2]);
    cluster.take_snapshot(1);
    cluster.take_snapshot(2);
    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none_or(|offset| offset < 4));
    cluster.elect(2, &[2, 3]);
    cluster.run(&[2, 3]);
    cluster.assert_state(3, "abcdef");
}

#[test]
fn snapshot_transfer_never_rewinds() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none_or(|offset| offset < 4));
    // A storage need not recover a partial snapshot; see `storage::check`.
    assert!(cluster.node(3).disk.partial.take().is_some());
    cluster.restart(3);
    cluster.write(1, b"g", &[1, 3]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "abcdefg");
}

#[test]
fn old_snapshot_replaces_unapplied() {
    let mut cluster = Cluster::new(|_| {});
    cluster.server(3).apply_up_to(Index(1));
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);
    cluster.exchange(|message| chunk_offset(message).is_none());
    cluster.write(1, b"b", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.run(ALL);
    cluster.write(1, b"c", &[1, 3]);
    cluster.assert_state(1, "abc");
    // A copy of the first snapshot arrives after the second, which is not restored yet.
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.exchange_among(&[]);
    cluster.server(3).apply_up_to(Index(u64::MAX));
    cluster.run(&[2, 3]);
    cluster.assert_state(2, "abc");
}

#[test]
fn new_commit_quorum_unchecked() {
    let mut cluster = Cluster::new(|_| {});
    let change = Change::SetQuorums(Quorums {
        election: 3,
        commit: 1,
    });
    let now = cluster.now;
    // The leader may refuse the change, but must not lose what it commits.
    let _ = cluster.server(1).change_configuration(now, change);
    cluster.write(1, b"a", &[]);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn inherited_joint_never_left() {
    let mut cluster = Cluster::new(without_catch_up);
    let (members, leave) = (members(&[2, 3, 4]), Leave::Automatic);
    cluster.change(1, Change::Replace { members, leave });
    // The followers learn that the joint configuration is committed, but miss the next entry.
    cluster.exchange(|message| match &message.body {
        Body::AppendEntries { entries, .. } => entries.iter().all(|entry| entry.index.0 <= 2),
        _ => true,
    });
    cluster.elect(2, &[2, 3, 4]);
    cluster.write(2, b"a", &[2, 3, 4]);
    cluster.run(&[2, 3, 4]);
    let is_joint = cluster.server(2).configuration().is_joint();
    assert!(!is_joint, "the membership change never finishes");
}

#[test]
fn old_round_starts_longer_lease() {
    let mut cluster = Cluster::new(with_leases);
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_acknowledgment(message));
    cluster.wait(200);
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    for &id in ALL {
        let config = Config {
            election_timeout_min_us: 1_000_000,
            election_timeout_max_us: 2_000_000,
            ..cluster.server(id).config().clone()
        };
        let reconfigured = cluster.server(id).set_config(config);
        reconfigured.expect("valid settings");
    }
    cluster.release(is_acknowledgment);
    cluster.read(1, ReadKind::Lease);
}

#[test]
fn lease_read_before_first_commit() {
    let mut cluster = Cluster::new(with_leases);
    cluster.write(1, b"a", &[1, 2]);
    cluster.wait(200);
    // Server 3 rejects the first probe, which gives the new leader a lease but commits nothing.
    cluster.campaign(2);
    cluster.exchange(|message| is_among(message, &[2, 3]) && !is_acknowledgment(message));
    assert!(cluster.server(2).lease_until().is_some());
    cluster.read(2, ReadKind::Lease);
    cluster.run(&[2, 3]);
}

#[test]
fn idle_pass_reopens_round() {
    let mut cluster = Cluster::new(|config| config.max_messages_in_flight = 1);
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_acknowledgment(message));
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    // The first command fills the old leader's window, so it sends nothing for the second.
    cluster.write(1, b"x", &[]);
    cluster.write(1, b"y", &[]);
    cluster.read(1, ReadKind::Index);
    cluster.release(is_acknowledgment);
    cluster.exchange_among(&[]);
}

#[test]
fn ineligible_target_takes_over() {
    let mut cluster = Cluster::new(|config| config.campaigns = config.id.0 != 3);
    cluster.write(1, b"a", ALL);
    // The leader cannot know that server 3 must never lead.
    let now = cluster.now;
    let started = cluster.server(1).transfer_leadership(now, ServerId(3));
    started.expect("a target that appears eligible");
    cluster.run(ALL);
    assert_eq!(cluster.leader_among(ALL), 1);
}

impl Cluster {
    /// Completes the oldest pending write of a server whose disk is stalled.
    fn complete_write(&mut self, id: u64) {
        let now = self.now;
        let node = self.node(id);
        let (write, entries) = node.pending_writes.remove(0);
        node.last_write = write.id;
        node.persist(write, entries);
        let reported = node.server.written(now, node.last_write);
        reported.expect("an issued write");
    }

    /// Delivers what `from` sends to `to`, without polling the recipient.
    fn send_without_polling(&mut self, from: u64, to: u64) {
        let messages = self.poll(from);
        self.deliver(messages, |message| message.to.0 == to);
    }

    /// Reports a snapshot of `state` as of `index`, without polling the server.
    fn report_snapshot(&mut self, id: u64, index: u64, state: &[u8], salt: u8) {
        let node = self.node(id);
        let file = encode(state, salt);
        let snapshot = node.server.snapshot_taken(Index(index), file.len() as u64);
        let name = file_name(&snapshot.expect("a new snapshot"));
        node.snapshot_files.insert(name, file);
    }

    fn set_config(&mut self, id: u64, adjust: impl Fn(&mut Config)) {
        let mut config = self.server(id).config().clone();
        adjust(&mut config);
        let reconfigured = self.server(id).set_config(config);
        reconfigured.expect("valid settings");
    }

    /// Gives server 1 a long uncommitted log, and has leader 2 send it a conflicting snapshot of
    /// the state "a". The write that installs the snapshot stays pending.
    fn send_snapshot_over_stale_log(&mut self) {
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
    fn crash_during_installation(&mut self) {
        self.send_snapshot_over_stale_log();
        let (mut write, _) = self.node(1).pending_writes.remove(0);
        let Some(SnapshotWrite::Part { installs, .. }) = write.snapshot.as_deref_mut() else {
            panic!("the write stores a chunk");
        };
        assert_eq!(installs.replace(Install::KeepLog), Some(Install::DropLog));
        (write.compact, write.log) = (None, None);
        self.node(1).persist(write, Vec::new());
        self.restart(1);
    }

    /// Sends server 3 the first four bytes of leader 1's snapshot.
    fn start_snapshot_transfer(&mut self) {
        self.heartbeat(1);
        self.exchange(|message| chunk_offset(message).is_none_or(|offset| offset < 4));
    }
}

#[test]
fn interim_ack_covers_unwritten() {
    let mut cluster = Cluster::new(|config| config.check_quorum = true);
    cluster.node(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);
    cluster.wait(160);
    cluster.heartbeat(1);
    cluster.exchange_among(&[1, 2]);
    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn snapshot_sent_one_write_early() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.node(1).disk_is_stalled = true;
    cluster.take_snapshot(1);
    cluster.start_snapshot_transfer();
    // The leader forgets its snapshot, and takes one with other bytes at the same index.
    cluster.restart(1);
    cluster.elect(1, &[1, 2]);
    cluster.report_snapshot(1, 2, b"abcdef", 9);
    cluster.run(ALL);
    cluster.assert_state(3, "abcdef");
}

#[test]
fn ack_ignores_postponed_log_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", ALL);
    cluster.write(1, b"b", ALL);
    cluster.run(ALL);
    // An entry and two snapshots are in one batch, so the entry goes with the second write.
    cluster.node(2).disk_is_stalled = true;
    cluster.propose(1, b"c");
    cluster.send_without_polling(1, 2);
    cluster.report_snapshot(2, 2, b"a", 2);
    cluster.report_snapshot(2, 3, b"ab", 2);
    cluster.exchange_among(&[1, 2]);
    cluster.complete_write(2);
    cluster.exchange_among(&[1, 2]);
    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
}

#[test]
fn barrier_omits_cleanup_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.crash_during_installation();
    cluster.node(1).disk_is_stalled = true;
    cluster.heartbeat(2);
    cluster.exchange_among(&[1, 2]);
    // The stale log is still on disk, and an entry arrives before the first poll.
    cluster.restart(1);
    cluster.node(1).disk_is_stalled = true;
    cluster.propose(2, b"b");
    cluster.send_without_polling(2, 1);
    cluster.exchange_among(&[1, 2]);
    cluster.complete_write(1);
    cluster.exchange_among(&[1, 2]);
    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
}

#[test]
fn dropped_log_write_still_counts() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(1).disk_is_stalled = true;
    cluster.send_snapshot_over_stale_log();
    while !cluster.node(1).pending_writes.is_empty() {
        cluster.complete_write(1);
    }
    cluster.exchange_among(&[1, 2]);
    cluster.write(2, b"b", &[1, 2]);
    cluster.restart(1);
    cluster.elect(1, &[1, 3]);
}

#[test]
fn first_truncated_configuration_stays() {
    let mut cluster = Cluster::new(|_| {});
    cluster.change(1, Change::Remove(ServerId(3)));
    cluster.exchange_among(&[]);
    cluster.elect(2, &[2, 3]);
    cluster.run(ALL);
    cluster.elect(1, ALL);
    cluster.write(1, b"a", &[1, 3]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "a");
}

#[test]
fn forced_entry_follows_stale_log() {
    let mut cluster = Cluster::new(|_| {});
    cluster.crash_during_installation();
    // Servers 2 and 3 are permanently lost.
    let node = cluster.node(1);
    let forced = node.disk.force_members(&node.initial, members(&[1]));
    let (write, entry) = forced.expect("a server with all commands");
    node.persist(write, vec![entry]);
    cluster.restart(1);
    cluster.run(&[1]);
    cluster.write(1, b"b", &[1]);
    cluster.assert_state(1, "ab");
}

#[test]
fn unconfirmed_read_outlives_term() {
    let mut cluster = Cluster::new(|_| {});
    cluster.server(1).apply_up_to(Index(1));
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    cluster.read(1, ReadKind::Index);
    cluster.heartbeat(2);
    cluster.exchange_among(ALL);
    cluster.elect(1, ALL);
    cluster.heartbeat(1);
    cluster.exchange_among(ALL);
}

#[test]
fn read_reply_matches_oldest_read() {
    let is_reply = |message: &Message<Bytes>| matches!(message.body, Body::ReadIndexReply { .. });
    let mut cluster = Cluster::new(|_| {});
    cluster.read(3, ReadKind::Index);
    cluster.release(|_| true);
    cluster.exchange(|message| !is_reply(message));
    let duplicates = cluster.delayed.clone();
    cluster.release(is_reply);
    cluster.write(1, b"a", &[1, 2]);
    cluster.read(3, ReadKind::Index);
    cluster.deliver(duplicates, is_reply);
    cluster.exchange_among(&[]);
}

#[test]
fn lease_starts_one_round_late() {
    let mut cluster = Cluster::new(with_leases);
    cluster.heartbeat(1);
    cluster.exchange(|message| !is_acknowledgment(message));
    cluster.wait(200);
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    cluster.heartbeat(1);
    cluster.release(is_acknowledgment);
    cluster.read(1, ReadKind::Lease);
}

#[test]
fn enabled_lease_uses_old_rounds() {
    let mut cluster = Cluster::new(|_| {});
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"a", &[2, 3]);
    for &id in ALL {
        cluster.set_config(id, with_leases);
    }
    cluster.read(1, ReadKind::Lease);
}

#[test]
fn deadline_omits_read_timeout() {
    let members = members(&[1, 2, 3]).with_learners(vec![ServerId(4)]);
    let mut cluster = Cluster::with_members(&members.expect("valid members"), |config| {
        config.max_pending_reads = 1;
    });
    // The request is lost. The learner is advanced only when its deadline passes.
    cluster.read(4, ReadKind::Index);
    for _ in 0..200 {
        cluster.heartbeat(1);
        let now = cluster.now;
        if cluster.server(4).deadline().is_some_and(|at| at <= now) {
            cluster.server(4).advance(now);
        }
        cluster.exchange_among(ALL);
    }
    let now = cluster.now;
    let read = cluster.server(4).read(now, ReadKind::Index);
    read.expect("the lost read no longer blocks others");
}

#[test]
fn reserved_slot_blocks_its_holder() {
    let mut cluster = Cluster::with_members(&members(&[1, 2, 3, 4, 5]), |config| {
        config.max_snapshots_in_flight = 1;
    });
    cluster.write(1, b"a", &[1, 2, 3]);
    cluster.take_snapshot(1);
    cluster.run(ALL);
    cluster.write(1, b"b", &[1, 4, 5]);
    cluster.run(&[1, 4, 5]);
    cluster.assert_state(1, "ab");
}

#[test]
fn overlapping_chunk_not_trimmed() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);

    // A heartbeat overtakes the second chunk, so the leader sends a larger one. Both arrive.
    let is_delayed = |message: &Message<Bytes>| matches!(chunk_offset(message), Some(2..7));
    cluster.exchange(|message| !is_delayed(message));
    cluster.set_config(1, |config| config.snapshot_chunk_bytes = 3);
    for _ in 0..2 {
        cluster.heartbeat(1);
        cluster.exchange(|message| !is_delayed(message));
    }
    cluster.release(|message| chunk_offset(message) == Some(2));

    cluster.run(ALL);
    cluster.assert_state(3, "abcdef");
}

#[test]
fn full_buffer_drops_next_chunk() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.set_config(1, |config| config.max_snapshot_parts_in_flight = 2);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.heartbeat(1);
    // The first chunk is lost, and the second fills the follower's buffer.
    cluster.exchange(|message| chunk_offset(message) != Some(0));
    cluster.write(1, b"g", &[]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "abcdefg");
}

#[test]
fn election_ignores_custom_quorum() {
    let members = members(&[1, 2, 3]).with_quorums(Quorums {
        election: 3,
        commit: 1,
    });
    let mut cluster = Cluster::with_members(&members.expect("valid members"), |_| {});
    cluster.write(1, b"a", &[]);
    cluster.campaign(2);
    cluster.exchange_among(&[2, 3]);
}

#[test]
fn installed_reply_credits_newest_snapshot() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.start_snapshot_transfer();
    cluster.write(1, b"g", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.run(ALL);
    cluster.write(1, b"h", &[1, 3]);
    cluster.run(&[1, 3]);
    cluster.assert_state(1, "abcdefgh");
}

fn is_acknowledgment_from(message: &Message<Bytes>, id: u64) -> bool {
    is_acknowledgment(message) && message.from.0 == id
}

impl Cluster {
    /// Checks that the servers in `ids` elect a leader and commit their first command.
    fn assert_available(&mut self, ids: &[u64]) {
        self.run(ids);
        let leader = self.leader_among(ids);
        self.write(leader, b"a", ids);
        self.assert_state(leader, "a");
    }

    /// Has leader 1 send its snapshot to a lagging follower, and delays the chunks.
    fn delay_snapshot(&mut self, ids: &[u64]) {
        self.heartbeat(1);
        self.exchange(|message| is_among(message, ids) && chunk_offset(message).is_none());
    }

    /// Starts one more server, which waits to be added. It is not in `ALL`.
    fn start_server(&mut self) {
        let id = self.nodes.len() as u64 + 1;
        let (config, initial) = (Config::new(ServerId(id)), Configuration::joining());
        let server = Server::new(config, initial.clone(), Saved::default(), id, self.now);
        self.nodes.push(Node {
            server: server.expect("valid settings"),
            initial,
            disk: Saved::default(),
            snapshot_files: BTreeMap::new(),
            pending_writes: Vec::new(),
            last_write: WriteId(0),
            disk_is_stalled: false,
            skips_compaction: false,
            state: Vec::new(),
            reads: BTreeMap::new(),
        });
    }
}

#[test]
fn slow_vote_times_out() {
    let mut cluster = Cluster::new(|config| config.campaigns = config.id.0 != 3);
    // Server 1 is down, and each write of server 2 takes 400 ms.
    cluster.node(2).disk_is_stalled = true;
    let mut busy_ms = 0;
    for _ in 0..1000 {
        cluster.wait(10);
        if !cluster.node(2).pending_writes.is_empty() {
            busy_ms += 10;
            if busy_ms % 400 == 0 {
                cluster.complete_write(2);
            }
        }
        let now = cluster.now;
        cluster.server(2).advance(now);
        cluster.exchange_among(&[2, 3]);
    }
    assert_eq!(cluster.leader_among(&[2, 3]), 2);
}

#[test]
fn pre_vote_wakes_no_learner() {
    let members = members(&[1, 2, 4]).with_learners(vec![ServerId(3)]);
    let mut cluster = Cluster::with_members(&members.expect("valid members"), |config| {
        config.pre_vote = true;
    });
    // Only server 1 has the promotion, and only the learner gets the next leader's entry.
    cluster.change(1, Change::AddVoter(ServerId(3)));
    cluster.exchange_among(&[]);
    cluster.campaign(2);
    cluster.exchange(|message| {
        is_among(message, &[2, 3]) || (is_among(message, &[2, 4]) && is_vote(message))
    });
    cluster.assert_available(&[1, 3, 4]);
}

#[test]
fn probe_stuck_at_log_base() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"x", &[]);
    cluster.elect(2, &[2, 3]);
    cluster.run(&[2, 3]);
    // The snapshot ends at the index of server 1's conflicting entry.
    cluster.take_snapshot(3);
    cluster.elect(3, &[2, 3]);
    cluster.propose(3, b"a");
    // The exchange is bounded, because the probes may never end.
    for _ in 0..100 {
        cluster.heartbeat(3);
        cluster.send_without_polling(3, 1);
        cluster.send_without_polling(1, 3);
    }
    cluster.assert_state(3, "a");
}

#[test]
fn compacted_previous_rejected() {
    let mut cluster = Cluster::new(|_| {});

    // A heartbeat overtakes an entry on the way to server 3, whose rejection is delayed.
    cluster.write(1, b"a", &[1, 2]);
    cluster.heartbeat(1);
    cluster.exchange(|message| message.from.0 != 3);
    cluster.release(|message| message.to.0 == 3);

    // By the time that the leader repeats the entry, server 3 has compacted it.
    cluster.heartbeat(1);
    cluster.exchange(|message| message.from.0 != 3);
    cluster.take_snapshot(3);
    cluster.write(1, b"b", &[]);
    cluster.release(|message| matches!(message.body, Body::AppendEntriesRejected { .. }));

    cluster.run(&[1, 3]);
    cluster.assert_state(1, "ab");
}

#[test]
fn large_quorum_needs_one_more() {
    let mut cluster = Cluster::new(without_catch_up);
    let voters: Vec<u64> = (1..=17).collect();
    let majority = &voters[..9];
    while cluster.nodes.len() < majority.len() {
        cluster.start_server();
    }
    let (members, leave) = (members(&voters), Leave::Automatic);
    cluster.change(1, Change::Replace { members, leave });
    cluster.propose(1, b"a");
    for _ in 0..100 {
        cluster.heartbeat(1);
        for &id in majority {
            let messages = cluster.poll(id);
            cluster.deliver(messages, |message| is_among(message, majority));
        }
    }
    cluster.assert_state(1, "a");
}

#[test]
fn kept_entries_never_written() {
    let mut cluster = Cluster::new(|_| {});
    cluster.propose(1, b"a");
    cluster.write(1, b"b", &[1, 2]);
    cluster.report_snapshot(1, 2, b"a", 1);
    cluster.delay_snapshot(ALL);
    // Two delayed entries and a snapshot that covers the first arrive in one batch.
    cluster.release(|message| message.to.0 == 3);
    cluster.exchange_among(ALL);
    cluster.write(1, b"c", ALL);
    cluster.restart(3);
    cluster.run(ALL);
    cluster.assert_state(3, "abc");
}

#[test]
fn log_write_overtakes_chunks() {
    let mut cluster = Cluster::new(|config| config.snapshot_chunk_bytes = 2);
    cluster.write(1, b"abc", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.write(1, b"d", &[]);
    cluster.delay_snapshot(&[1, 3]);
    // Both chunks and the delayed entry that follows the snapshot arrive in one batch.
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.release(|message| message.to.0 == 3);
    cluster.exchange_among(&[1, 3]);
    cluster.assert_state(1, "abcd");
    cluster.restart(3);
    cluster.elect(3, &[2, 3]);
}

#[test]
fn early_report_marks_previous_write() {
    let mut cluster = Cluster::new(|_| {});
    cluster.node(2).disk_is_stalled = true;
    cluster.write(1, b"a", &[1, 2]);
    cluster.write(1, b"b", &[1, 2]);
    // The writes take effect in order, but are reported in reverse.
    let now = cluster.now;
    let node = cluster.node(2);
    let mut ids = Vec::new();
    for (write, entries) in std::mem::take(&mut node.pending_writes) {
        ids.push(write.id);
        node.persist(write, entries);
    }
    for id in ids.into_iter().rev() {
        node.server.written(now, id).expect("an issued write");
    }
    node.disk_is_stalled = false;
    cluster.run(&[1, 2]);
    cluster.assert_state(1, "ab");
}

#[test]
fn stale_chunk_round_echoed() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    for _ in 0..5 {
        cluster.delay_snapshot(ALL);
    }
    // The chunks arrive in server 1's next term, and the replies after it has been deposed.
    cluster.restart(1);
    cluster.elect(1, ALL);
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.exchange_among(&[]);
    cluster.elect(2, &[2, 3]);
    cluster.write(2, b"b", &[2, 3]);
    cluster.read(1, ReadKind::Index);
    cluster.release(|message| matches!(message.body, Body::InstallSnapshotReply { .. }));
    cluster.exchange_among(&[]);
}

#[test]
fn kept_log_loses_configurations() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.delay_snapshot(ALL);
    cluster.release(|message| chunk_offset(message).is_none());
    cluster.exchange_among(&[1, 3]);
    for id in [2, 3] {
        cluster.change(1, Change::Remove(ServerId(id)));
        cluster.exchange_among(&[1, 3]);
    }
    cluster.write(1, b"b", &[]);
    // Server 3 forgets its commit index, so it installs the delayed snapshot.
    cluster.restart(3);
    cluster.release(|message| chunk_offset(message).is_some());
    cluster.run(&[2, 3]);
}

#[test]
fn outgoing_snapshot_not_in_use() {
    let mut cluster = Cluster::new(with_small_chunks);
    cluster.write(1, b"abcdef", &[1, 2]);
    cluster.take_snapshot(1);
    cluster.start_snapshot_transfer();
    cluster.write(1, b"g", &[1, 2]);
    cluster.take_snapshot(1);
    // The new snapshot is durable, so the leader deletes those that are not in use.
    let node = cluster.node(1);
    let in_use = node.server.snapshots_in_use();
    let names: Vec<_> = in_use.map(|snapshot| file_name(snapshot)).collect();
    node.snapshot_files.retain(|name, _| names.contains(name));
    cluster.run(ALL);
    cluster.assert_state(3, "abcdefg");
}

#[test]
fn uncommitted_removal_reported() {
    let mut cluster = Cluster::with_members(&members(&[1, 2, 3, 4, 5]), |_| {});
    cluster.change(1, Change::Remove(ServerId(5)));
    cluster.exchange_among(&[1, 5]);
    let is_shut_down = cluster.server(5).was_removed();
    // The next leader overwrites the removal. Then two of the five voters fail.
    cluster.elect(2, &[2, 3, 4]);
    cluster.assert_available(if is_shut_down { &[2, 3] } else { &[2, 3, 5] });
}

#[test]
fn catch_up_clock_not_restarted() {
    let mut cluster = Cluster::new(|_| {});
    cluster.change(1, Change::AddLearner(ServerId(4)));
    cluster.run(&[1, 2, 3]);
    // After a slow first round, the learner is never more than one command behind.
    for _ in 0..100 {
        cluster.heartbeat(1);
        cluster.exchange(|message| !is_acknowledgment_from(message, 4));
        cluster.propose(1, b"a");
        cluster.release(|message| is_acknowledgment_from(message, 4));
    }
    cluster.change(1, Change::AddVoter(ServerId(4)));
}

#[test]
fn forwarded_read_uses_commit_index() {
    let mut cluster = Cluster::new(|_| {});
    cluster.write(1, b"a", &[1, 2]);
    // Server 2 is elected, but cannot commit because its disk stalls.
    cluster.campaign(2);
    cluster.send_without_polling(2, 3);
    cluster.send_without_polling(3, 2);
    cluster.node(2).disk_is_stalled = true;
    cluster.exchange_among(&[2, 3]);
    cluster.read(3, ReadKind::Index);
    cluster.release(|message| matches!(message.body, Body::ReadIndex { .. }));
    cluster.exchange_among(&[2, 3]);
}

#[test]
fn aborted_transfer_stays_joint() {
    let mut cluster = Cluster::new(without_catch_up);
    let (members, leave) = (members(&[1, 2, 4]), Leave::Automatic);
    cluster.change(1, Change::Replace { members, leave });
    let now = cluster.now;
    let started = cluster.server(1).transfer_leadership(now, ServerId(3));
    started.expect("an eligible target");
    cluster.run(&[1, 2, 4]);
    let is_joint = cluster.server(1).configuration().is_joint();
    assert!(!is_joint, "the membership change never finishes");
}

#[test]
fn campaigns_not_switched_back_on() {
    let mut cluster = Cluster::new(|config| config.campaigns = config.id.0 == 1);
    // Server 1 fails, and the operator lets the others campaign.
    for id in [2, 3] {
        cluster.set_config(id, |config| config.campaigns = true);
    }
    cluster.assert_available(&[2, 3]);
}

#[test]
fn unload_evicts_unapplied() {
    let mut cluster = Cluster::new(|_| {});
    cluster.server(1).apply_up_to(Index(2));
    cluster.write(1, b"a", ALL);
    cluster.write(1, b"b", ALL);
    cluster
        .server(1)
        .unload(Index(1), |_, command| command.fill(b'?'));
    cluster.server(1).apply_up_to(Index(u64::MAX));
    cluster.exchange_among(ALL);
    cluster.assert_state(1, "ab");
}
