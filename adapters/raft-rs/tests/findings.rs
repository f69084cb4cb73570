//! Bugs in raft-rs 0.7.0, reproduced with its public API alone. See `docs/findings.md`.
//!
//! Each test passes as long as its bug exists. Every message is one that the library has produced.

use std::collections::VecDeque;

use protobuf::Message as _;
use raft::prelude::*;
use raft::storage::MemStorage;

/// A server that follows the `Ready` loop in the crate's documentation.
struct Server {
    raw: RawNode<MemStorage>,
    commands: Vec<String>,
    reads: Vec<ReadState>,
}

impl Server {
    fn new(id: u64, voters: &[u64], learners: &[u64]) -> Server {
        let storage = MemStorage::new_with_conf_state((voters.to_vec(), learners.to_vec()));
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Server {
            raw: RawNode::new(&Config::new(id), storage, &logger).unwrap(),
            commands: Vec::new(),
            reads: Vec::new(),
        }
    }

    fn propose(&mut self, command: &str) {
        self.raw.propose(Vec::new(), command.into()).unwrap();
    }

    fn propose_removal(&mut self, node_id: u64) {
        let change_type = ConfChangeType::RemoveNode;
        let change = ConfChange {
            change_type,
            node_id,
            ..ConfChange::default()
        };
        self.raw.propose_conf_change(Vec::new(), change).unwrap();
    }

    fn receive(&mut self, messages: Vec<Message>) -> &mut Server {
        for message in messages {
            self.raw.step(message).unwrap();
        }
        self
    }

    fn time_out(&mut self) {
        for _ in 0..Config::default().max_election_tick() {
            self.raw.tick();
        }
    }

    /// Handles all `Ready`s with blocking writes, and returns the messages to send.
    fn process(&mut self) -> Vec<Message> {
        let mut messages = Vec::new();
        while self.raw.has_ready() {
            let mut ready = self.begin_ready();
            messages.extend(ready.take_messages());
            messages.extend(ready.take_persisted_messages());
            let mut light = self.raw.advance(ready);
            messages.extend(light.take_messages());
            self.apply(light.take_committed_entries());
            self.raw.advance_apply();
        }
        messages
    }

    /// Handles one `Ready` with a write that is still in progress afterward. Returns the messages
    /// that may be sent before it completes.
    fn process_in_background(&mut self) -> Vec<Message> {
        let mut ready = self.begin_ready();
        let messages = ready.take_messages();
        self.raw.advance_append_async(ready);
        messages
    }

    /// Leaves it to the caller to send the messages and to advance.
    fn begin_ready(&mut self) -> Ready {
        let mut ready = self.raw.ready();

        let storage = self.raw.store().clone();
        if !ready.snapshot().is_empty() {
            storage
                .wl()
                .apply_snapshot(ready.snapshot().clone())
                .unwrap();
        }
        storage.wl().append(ready.entries()).unwrap();
        if let Some(hard_state) = ready.hs() {
            storage.wl().set_hardstate(hard_state.clone());
        }

        self.reads.extend(ready.take_read_states());
        self.apply(ready.take_committed_entries());
        ready
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        for entry in entries.iter().filter(|entry| !entry.data.is_empty()) {
            if entry.entry_type == EntryType::EntryConfChange {
                let change = ConfChange::parse_from_bytes(&entry.data).unwrap();
                self.raw.apply_conf_change(&change).unwrap();
            } else {
                self.commands
                    .push(String::from_utf8_lossy(&entry.data).into());
            }
        }
    }
}

/// Delivers messages in order until none are left. Returns those addressed to other servers.
fn run(servers: &mut [&mut Server]) -> Vec<Message> {
    let mut queue: VecDeque<_> = servers
        .iter_mut()
        .flat_map(|server| server.process())
        .collect();

    let mut undelivered = Vec::new();
    while let Some(message) = queue.pop_front() {
        let recipient = servers
            .iter_mut()
            .find(|server| server.raw.raft.id == message.to);
        match recipient {
            Some(server) => queue.extend(server.receive(vec![message]).process()),
            None => undelivered.push(message),
        }
    }
    undelivered
}

/// Returns voters 1 to `N`, with server 1 as their leader.
fn cluster<const N: usize>() -> [Server; N] {
    let voters: Vec<u64> = (1..=N as u64).collect();
    let mut servers = std::array::from_fn(|offset| Server::new(voters[offset], &voters, &[]));
    servers[0].raw.campaign().unwrap();
    run(&mut servers.each_mut());
    servers
}

#[test]
#[should_panic(expected = "called `Option::unwrap()` on a `None` value")]
fn removed_leader_panics_on_a_later_write() {
    let [mut leader, mut follower] = cluster();
    leader.propose_removal(1);
    leader.propose("x");
    run(&mut [&mut leader, &mut follower]);
}

/// Returns a leader that has applied its own removal, and the only remaining voter.
fn removed_leader() -> [Server; 2] {
    let [mut leader, mut voter] = cluster();
    leader.propose_removal(1);
    run(&mut [&mut leader, &mut voter]);
    assert!(!leader.raw.raft.promotable());
    [leader, voter]
}

#[test]
fn removed_leader_blocks_writes_indefinitely() {
    let [mut leader, mut voter] = removed_leader();
    for _ in 0..100 * Config::default().max_election_tick() {
        leader.raw.tick();
        voter.raw.tick();
        run(&mut [&mut leader, &mut voter]);
    }
    assert_eq!(voter.raw.raft.leader_id, 1);
    assert!(leader.raw.propose(Vec::new(), "x".into()).is_err());
}

#[test]
fn removed_leader_serves_a_stale_read() {
    let [mut leader, mut voter] = removed_leader();
    voter.time_out();
    voter.process();
    voter.propose("x");
    voter.process();
    assert_eq!(voter.commands, ["x"]);

    leader.raw.read_index("read".into());
    leader.process();
    assert!(leader.reads[0].index <= leader.raw.raft.raft_log.applied);
    assert!(leader.commands.is_empty());
}

#[test]
#[should_panic(expected = "unexpected error getting unapplied entries")]
fn election_timeout_panics_while_a_snapshot_is_being_written() {
    let [mut leader, mut follower, mut lagging] = cluster();
    for command in ["x", "y"] {
        leader.propose(command);
        run(&mut [&mut leader, &mut follower]);
    }

    let applied = leader.raw.raft.raft_log.applied;
    leader.raw.store().wl().commit_to(applied).unwrap();
    leader.raw.store().wl().compact(applied).unwrap();

    leader.raw.ping();
    let mut messages = run(&mut [&mut leader, &mut follower]);
    while messages[0].msg_type != MessageType::MsgSnapshot {
        messages = leader
            .receive(lagging.receive(messages).process())
            .process();
    }

    lagging.receive(messages).process_in_background();
    lagging.time_out();
}

#[test]
#[should_panic(expected = "left: 3\n right: 2")]
fn sole_voter_panics_if_elected_while_entries_are_being_written() {
    let [mut leader, mut follower] = cluster();
    leader.propose_removal(1);
    let acknowledgment = follower.receive(leader.process()).process();
    leader.propose("x");
    let mut messages = leader.process();
    messages.extend(leader.receive(acknowledgment).process());

    // The follower applies the removal at index 2, and starts to write `x` at index 3.
    follower.receive(messages).process_in_background();
    follower.raw.advance_apply();
    follower.time_out();
}

#[test]
fn learner_diverges_from_a_sole_voter_that_crashes_before_its_term_is_durable() {
    let [mut voter, mut learner] = [1, 2].map(|id| Server::new(id, &[1], &[2]));
    voter.raw.campaign().unwrap();
    let acknowledgment = learner.receive(voter.process_in_background()).process();
    voter.receive(acknowledgment).propose("lost");
    learner.receive(voter.process_in_background()).process();

    // None of the voter's writes has completed, so it restarts with an empty disk.
    let mut voter = Server::new(1, &[1], &[2]);
    voter.raw.campaign().unwrap();
    voter.propose("committed");
    run(&mut [&mut voter, &mut learner]);

    assert_eq!(voter.commands, ["committed"]);
    assert_eq!(learner.commands, ["lost"]);
}

#[test]
fn duplicate_of_a_forwarded_read_lets_a_deposed_leader_serve_a_stale_read() {
    let [mut old_leader, mut second, mut third] = cluster();
    second.raw.read_index("first".into());
    let request = second.process();
    old_leader.receive(request.clone());
    let heartbeat = run(&mut [&mut old_leader, &mut second]);
    let delayed_response = third.receive(heartbeat).process();
    assert_eq!(second.reads.len(), 1);

    second.raw.campaign().unwrap();
    run(&mut [&mut second, &mut third]);
    second.propose("x");
    run(&mut [&mut second, &mut third]);
    assert_eq!(second.commands, ["x"]);

    // This read starts after `x` was applied, and no other server ever hears of it.
    old_leader.raw.read_index("second".into());
    old_leader
        .receive(request)
        .receive(delayed_response)
        .process();

    let read = &old_leader.reads[0];
    assert_eq!(read.request_ctx, b"second");
    assert_eq!(read.index, old_leader.raw.raft.raft_log.applied);
    assert!(old_leader.commands.is_empty());
}
