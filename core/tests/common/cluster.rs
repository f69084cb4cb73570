//! An in-memory cluster of test hosts in which the test controls time, messages and disks.
//!
//! It checks that each term has one leader and that all servers apply the same entries. If the
//! hosts have state machines, it also checks that reads are not stale.

use std::collections::BTreeMap;

use raftworks_core::{Body, Change, Config, Index, ReadKind, ServerId, Term, Time};

use super::machine::{StateMachine, encode, file_name};
use super::{Bytes, Host, TestMessage, TestServer, saved};

#[derive(Clone, Debug, Default)]
pub(crate) struct Cluster {
    /// Servers 1, 2, …
    pub(crate) hosts: Vec<Host>,
    /// Every message delivered so far.
    pub(crate) delivered: Vec<TestMessage>,
    /// Messages that were not delivered. They are lost unless the test releases them.
    pub(crate) delayed: Vec<TestMessage>,
    leaders: BTreeMap<Term, ServerId>,
    applied_terms: BTreeMap<Index, Term>,
    /// The latest state that a leader has reached, and may have acknowledged to a client.
    acknowledged: Bytes,
}

/// Servers and their disks.
impl Cluster {
    /// Creates servers 1, 2, … in `term`. Each element of `logs` lists the entry terms of one
    /// server's log.
    pub(crate) fn new(term: u64, logs: &[&[u64]], adjust: impl Fn(&mut Config)) -> Cluster {
        let size = logs.len() as u64;
        let host = |(log, id): (&&[u64], u64)| {
            let mut config = Config::new(ServerId(id));
            adjust(&mut config);
            Host::new(config, size, saved(term, log), id)
        };
        Cluster {
            hosts: logs.iter().zip(1..).map(host).collect(),
            ..Cluster::default()
        }
    }

    pub(crate) fn host(&mut self, id: u64) -> &mut Host {
        &mut self.hosts[id as usize - 1]
    }

    pub(crate) fn server(&mut self, id: u64) -> &mut TestServer {
        &mut self.host(id).server
    }

    pub(crate) fn machine(&mut self, id: u64) -> &mut StateMachine {
        self.host(id).machine.as_mut().expect("a state machine")
    }

    /// Crashes and restarts a server, which also ends a stall of its disk.
    pub(crate) fn restart(&mut self, id: u64) {
        let host = self.host(id);
        host.restart(host.now.0 + id);
        host.disk_is_stalled = false;
    }

    pub(crate) fn set_config(&mut self, id: u64, adjust: impl Fn(&mut Config)) {
        let mut config = self.server(id).config().clone();
        adjust(&mut config);
        let reconfigured = self.server(id).set_config(config);
        reconfigured.expect("valid settings");
    }

    /// Drives a server, checks its outputs, and returns the messages that it sent.
    pub(crate) fn poll(&mut self, id: u64) -> Vec<TestMessage> {
        let host = &mut self.hosts[id as usize - 1];
        host.drive();

        for entry in &host.applied {
            let term = *self.applied_terms.entry(entry.index).or_insert(entry.term);
            assert_eq!(term, entry.term, "two entries applied at {}", entry.index);
        }

        if host.server.is_leader() {
            let term = host.server.term();
            let leader = *self.leaders.entry(term).or_insert(ServerId(id));
            assert_eq!(leader, ServerId(id), "two leaders in term {term}");
            if let Some(machine) = &host.machine
                && machine.state.len() > self.acknowledged.len()
            {
                self.acknowledged.clone_from(&machine.state);
            }
        }
        std::mem::take(&mut host.sent)
    }
}

/// Messages.
impl Cluster {
    /// Delivers the allowed messages as one batch, without polling, and delays the others.
    pub(crate) fn deliver(
        &mut self,
        messages: impl IntoIterator<Item = TestMessage>,
        allow: impl Fn(&TestMessage) -> bool,
    ) {
        for message in messages {
            if allow(&message) {
                self.delivered.push(message.clone());
                let host = self.host(message.to.0);
                let received = host.server.receive(host.now, message);
                received.expect("a fair message");
            } else {
                self.delayed.push(message);
            }
        }
    }

    /// Delivers the allowed messages one by one until no server sends any more, and delays the
    /// others.
    pub(crate) fn exchange(&mut self, allow: impl Fn(&TestMessage) -> bool) {
        loop {
            let ids = 1..=self.hosts.len() as u64;
            let messages: Vec<_> = ids.flat_map(|id| self.poll(id)).collect();
            if messages.is_empty() {
                return;
            }

            for message in messages {
                let to = message.to;
                self.deliver([message], &allow);
                if let Some(host) = self.hosts.get_mut(to.0 as usize - 1) {
                    host.poll();
                }
            }
        }
    }

    /// Runs `exchange`, delivering only messages between the servers in `ids`.
    pub(crate) fn exchange_among(&mut self, ids: &[u64]) {
        self.exchange(|message| is_among(message, ids));
    }

    /// Delivers what `from` sends to `to`, without polling the recipient.
    pub(crate) fn send_without_polling(&mut self, from: u64, to: u64) {
        let messages = self.poll(from);
        self.deliver(messages, |message| message.to.0 == to);
    }

    /// Delivers the delayed messages that `allow` selects, as one batch.
    pub(crate) fn release(&mut self, allow: impl Fn(&TestMessage) -> bool) {
        assert!(self.delayed.iter().any(&allow), "nothing to release");
        let messages = std::mem::take(&mut self.delayed);
        self.deliver(messages, allow);
    }

    /// Returns the number of AppendEntries rejections delivered from `follower`.
    pub(crate) fn rejections_from(&self, follower: u64) -> usize {
        let is_from_follower = |message: &&TestMessage| {
            let is_rejection = matches!(message.body, Body::AppendEntriesRejected { .. });
            is_rejection && message.from.0 == follower
        };
        self.delivered.iter().filter(is_from_follower).count()
    }
}

/// Time and elections.
impl Cluster {
    /// Lets time pass without firing timers.
    pub(crate) fn wait(&mut self, ms: u64) {
        for host in &mut self.hosts {
            host.now = host.now.after_us(ms * 1000);
        }
    }

    /// Runs the servers in `ids` for five seconds, with a reliable network between them.
    pub(crate) fn run(&mut self, ids: &[u64]) {
        for _ in 0..500 {
            self.wait(10);
            for &id in ids {
                let host = self.host(id);
                host.server.advance(host.now);
            }
            self.exchange_among(ids);
        }
    }

    /// Advances all clocks to the next heartbeat of leader `id`, without delivering it.
    pub(crate) fn heartbeat(&mut self, id: u64) {
        let due = self.server(id).timer().expect("a timer");
        for host in &mut self.hosts {
            host.now = host.now.max(due);
        }

        let host = self.host(id);
        host.server.advance(host.now);
    }

    /// Advances only the clock of leader `id` to its deadline, then exchanges messages among `ids`.
    pub(crate) fn heartbeat_among(&mut self, id: u64, ids: &[u64]) {
        self.host(id).time_out();
        self.exchange_among(ids);
    }

    pub(crate) fn campaign(&mut self, id: u64) {
        let host = self.host(id);
        assert!(host.server.campaign(host.now), "server {id} may campaign");
    }

    /// Has the servers in `ids` elect `id` and replicate its log.
    pub(crate) fn elect(&mut self, id: u64, ids: &[u64]) {
        self.campaign(id);
        self.exchange_among(ids);
        assert!(self.server(id).is_leader(), "server {id} is elected");
    }

    /// Makes `id` campaign until it reaches `term`, with only the servers in `ids` voting. If it
    /// wins, its initial AppendEntries requests are delayed.
    pub(crate) fn campaign_until(&mut self, id: u64, term: u64, ids: &[u64]) {
        while self.server(id).term().0 < term {
            assert!(!self.server(id).is_leader(), "a leader has its term");
            self.server(id).campaign(Time(0));
            self.exchange(|message| is_vote(message) && is_among(message, ids));
        }
        assert_eq!(self.server(id).term().0, term);
    }

    pub(crate) fn leader_among(&mut self, ids: &[u64]) -> u64 {
        let leader = ids.iter().find(|&&id| self.server(id).is_leader());
        *leader.expect("no leader was elected")
    }
}

/// Requests of clients and operators.
impl Cluster {
    /// Proposes a command, without polling the server.
    pub(crate) fn propose(&mut self, id: u64, command: &[u8]) {
        let host = self.host(id);
        let proposed = host.server.propose(host.now, command.to_vec());
        proposed.expect("a leader accepts commands");
    }

    /// Proposes a command and exchanges messages among `ids`.
    pub(crate) fn write(&mut self, id: u64, command: &[u8], ids: &[u64]) {
        self.propose(id, command);
        self.exchange_among(ids);
    }

    /// Requests a read. The server may refuse it, but must not serve stale data.
    pub(crate) fn read(&mut self, id: u64, kind: ReadKind) {
        let expected = self.acknowledged.clone();
        let host = self.host(id);
        if let Ok(read) = host.server.read(host.now, kind) {
            self.machine(id).reads.insert(read, expected);
        }
        self.exchange_among(&[]);
    }

    pub(crate) fn change(&mut self, id: u64, change: Change) {
        let host = self.host(id);
        let changed = host.server.change_configuration(host.now, change);
        changed.expect("a valid change");
    }

    pub(crate) fn take_snapshot(&mut self, id: u64) {
        let index = self.server(id).last_applied();
        let state = self.machine(id).state.clone();
        self.report_snapshot(id, index.0, &state, id as u8);
        self.exchange_among(&[]);
    }

    /// Reports a snapshot of `state` as of `index`, without polling the server.
    pub(crate) fn report_snapshot(&mut self, id: u64, index: u64, state: &[u8], salt: u8) {
        let file = encode(state, salt);
        let size_bytes = file.len() as u64;
        let snapshot = self.server(id).snapshot_taken(Index(index), size_bytes);
        let name = file_name(&snapshot.expect("a new snapshot"));
        self.machine(id).snapshot_files.insert(name, file);
    }

    #[track_caller]
    pub(crate) fn assert_state(&mut self, id: u64, expected: &str) {
        let state = String::from_utf8_lossy(&self.machine(id).state);
        assert_eq!(state, expected, "state of server {id}");
    }

    /// Checks that the servers in `ids` elect a leader and commit their first command.
    pub(crate) fn assert_available(&mut self, ids: &[u64]) {
        self.run(ids);
        let leader = self.leader_among(ids);
        self.write(leader, b"a", ids);
        self.assert_state(leader, "a");
    }
}

pub(crate) fn is_among(message: &TestMessage, ids: &[u64]) -> bool {
    ids.contains(&message.from.0) && ids.contains(&message.to.0)
}

pub(crate) fn is_vote(message: &TestMessage) -> bool {
    matches!(
        message.body,
        Body::RequestVote { .. } | Body::RequestVoteReply { .. }
    )
}
