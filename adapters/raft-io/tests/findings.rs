//! Reproduces the bugs in `docs/findings.md` with raft-io's public API and no simulator.
//!
//! Each test asserts the faulty behavior, so it fails once a release fixes the bug. Every message
//! comes from a real node, and the tests only delay or lose them.

use std::collections::BTreeMap;

use raft_io::{Action, Error, Event, Message, RaftConfig, RaftLog, RaftNode};

const ELECTION_TICKS: u32 = 10;

#[test]
fn membership_change_by_a_new_leader_loses_committed_entries() {
    let mut cluster = Cluster::new(&[1, 2, 3, 4]);
    cluster.elect(1, &[1, 2, 3, 4]);
    cluster.step(1, Event::RemoveServer(4));
    cluster.restart(1);

    // Server 2 changes the membership before it has committed an entry in its term.
    cluster.elect(2, &[2, 3, 4]);
    cluster.step(2, Event::RemoveServer(1));
    cluster.propose(2, "a");
    cluster.propose(2, "b");
    cluster.run(&[2, 4]);

    // {1, 3} is a majority of {1, 2, 3}, and {2, 4} was one of {2, 3, 4}.
    cluster.elect(1, &[1, 3]);
    cluster.propose(1, "c");
    cluster.run(&[1, 3]);
    assert_eq!(cluster.applied(2), [(2, "a"), (3, "b")]);
    assert_eq!(cluster.applied(1), [(3, "c")]);
}

#[test]
fn leader_that_is_removing_itself_serves_a_stale_read() {
    let mut cluster = Cluster::new(&[1, 2]);
    cluster.elect(1, &[1, 2]);
    cluster.step(1, Event::RemoveServer(1));
    cluster.deliver(1, 2);

    // The acknowledgment is lost, and server 2 continues as the only voter.
    cluster.elect(2, &[2]);
    cluster.propose(2, "a");
    assert_eq!(cluster.applied(2), [(3, "a")]);

    cluster.step(1, Event::Read { id: 7 });
    let ready = Action::ReadReady { id: 7, index: 0 };
    assert_eq!(cluster.actions[&1].last(), Some(&ready));
    assert_eq!(cluster.applied(1), []);
}

#[test]
fn probe_from_before_a_restart_confirms_later_reads() {
    let mut cluster = Cluster::new(&[1, 2, 3]);
    cluster.elect(1, &[1, 2, 3]);
    cluster.step(1, Event::Read { id: 6 });
    let probe = cluster.take(1, 2);

    // Server 2 echoes the old probe's number in the new term.
    cluster.restart(1);
    cluster.elect(1, &[1, 2, 3]);
    cluster.propose(1, "a");
    cluster.receive(2, probe);
    cluster.run(&[1, 2, 3]);

    cluster.elect(2, &[2, 3]);
    cluster.propose(2, "b");
    cluster.run(&[2, 3]);
    assert_eq!(cluster.applied(2).len(), 2);

    cluster.step(1, Event::Read { id: 7 });
    let last = cluster.actions[&1].last();
    assert!(matches!(last, Some(Action::ReadReady { id: 7, .. })));
    assert_eq!(cluster.applied(1).len(), 1);
}

#[test]
fn commit_index_decreases_and_a_snapshot_then_rolls_back_the_state_machine() {
    let mut cluster = Cluster::new(&[1, 2, 3]);
    cluster.elect(1, &[1, 2, 3]);

    // Server 3 rejects the second entry, which overtakes the first. The rejection is delayed.
    cluster.propose(1, "a");
    let first = cluster.take(1, 3);
    cluster.propose(1, "b");
    let second = cluster.take(1, 3);
    cluster.receive(3, second.clone());
    let rejection = cluster.take(3, 1);

    // It then receives and applies three entries, but its acknowledgments are lost.
    cluster.receive(3, [first, second].concat());
    cluster.propose(1, "c");
    cluster.deliver(1, 3);
    cluster.settle(&[1, 2]);
    cluster.propose(1, "d");
    cluster.deliver(1, 3);
    cluster.settle(&[1, 2]);
    assert_eq!(cluster.nodes[&3].commit_index(), 3);

    cluster.receive(1, rejection);
    cluster.deliver(1, 3);
    assert_eq!(cluster.nodes[&3].commit_index(), 1);

    let data = b"ab".to_vec();
    cluster.step(1, Event::Snapshot { index: 2, data });
    cluster.step(1, Event::Tick);
    cluster.deliver(1, 3);
    assert_eq!(cluster.applied(3), [(1, "a"), (2, "b"), (3, "c")]);
    let last = cluster.actions[&3].last();
    assert!(matches!(
        last,
        Some(Action::RestoreSnapshot { index: 2, .. })
    ));
}

#[test]
fn transfer_to_an_unreachable_server_blocks_writes_indefinitely() {
    let mut cluster = Cluster::new(&[1, 2, 3]);
    cluster.elect(1, &[1, 2, 3]);
    cluster.propose(1, "a");
    cluster.step(1, Event::TransferLeadership(3));
    cluster.run(&[1, 2]);

    let leader = cluster.nodes.get_mut(&1).unwrap();
    let result = leader.step(Event::Propose(b"b".to_vec()));
    assert!(matches!(result, Err(Error::NotLeader { leader: Some(1) })));
}

#[test]
fn restart_during_the_leaders_removal_prevents_all_elections() {
    let mut cluster = Cluster::new(&[1, 2]);
    cluster.elect(1, &[1, 2]);
    cluster.step(1, Event::RemoveServer(1));
    cluster.restart(1);

    // Server 1 no longer campaigns, and it refuses its vote because its log is longer.
    cluster.run(&[1, 2]);
    assert!(cluster.nodes.values().all(|node| !node.is_leader()));
}

#[test]
fn last_voter_can_be_removed() {
    let mut cluster = Cluster::new(&[1]);
    cluster.elect(1, &[1]);
    cluster.step(1, Event::RemoveServer(1));
    cluster.run(&[1]);

    let leader = cluster.nodes.get_mut(&1).unwrap();
    assert_eq!(leader.members(), []);
    let result = leader.step(Event::AddServer(1));
    assert!(matches!(result, Err(Error::ConfigInProgress)));
}

#[test]
fn new_leaders_no_op_entry_removes_all_learners() {
    let mut cluster = Cluster::new(&[1, 2, 3]);
    cluster.elect(1, &[1, 2, 3]);
    cluster.step(1, Event::AddLearner(4));
    cluster.run(&[1, 2, 3]);
    assert_eq!(cluster.nodes[&3].learners(), [4]);

    // After a restart, server 2 does not know that its last entry is committed.
    cluster.restart(2);
    cluster.elect(2, &[2, 3]);
    assert_eq!(cluster.nodes[&3].learners(), []);
    assert_eq!(cluster.nodes[&3].log().last_index(), 2);
}

/// Nodes and the messages between them.
struct Cluster {
    voters: Vec<u64>,
    nodes: BTreeMap<u64, RaftNode>,
    in_flight: Vec<Envelope>,
    /// Each node's actions, other than sending a message.
    actions: BTreeMap<u64, Vec<Action>>,
}

struct Envelope {
    from: u64,
    to: u64,
    message: Message,
}

impl Cluster {
    fn new(voters: &[u64]) -> Cluster {
        let start = |&id| (id, RaftNode::new(config(id, voters)));
        Cluster {
            voters: voters.to_vec(),
            nodes: voters.iter().map(start).collect(),
            in_flight: Vec::new(),
            actions: voters.iter().map(|&id| (id, Vec::new())).collect(),
        }
    }

    /// Restarts a node with its whole log. The messages that it has sent are lost.
    fn restart(&mut self, id: u64) {
        let log = self.nodes[&id].log().clone();
        let node = RaftNode::with_log(config(id, &self.voters), log);
        self.nodes.insert(id, node);
        self.in_flight.retain(|sent| sent.from != id);
    }

    fn step(&mut self, id: u64, event: Event) {
        for action in self.nodes.get_mut(&id).unwrap().step(event).unwrap() {
            match action {
                Action::Send { to, message } => self.in_flight.push(Envelope {
                    from: id,
                    to,
                    message,
                }),
                action => self.actions.get_mut(&id).unwrap().push(action),
            }
        }
    }

    fn propose(&mut self, id: u64, command: &str) {
        self.step(id, Event::Propose(command.into()));
    }

    /// Takes the messages on one link out of the network.
    fn take(&mut self, from: u64, to: u64) -> Vec<Message> {
        self.in_flight
            .extract_if(.., |sent| sent.from == from && sent.to == to)
            .map(|sent| sent.message)
            .collect()
    }

    fn receive(&mut self, id: u64, messages: Vec<Message>) {
        for message in messages {
            self.step(id, Event::Message(message));
        }
    }

    fn deliver(&mut self, from: u64, to: u64) {
        let messages = self.take(from, to);
        self.receive(to, messages);
    }

    /// Delivers messages within `group` until there are none. All other messages are lost.
    fn settle(&mut self, group: &[u64]) {
        while !self.in_flight.is_empty() {
            let Envelope { from, to, message } = self.in_flight.remove(0);
            if group.contains(&from) && group.contains(&to) {
                self.step(to, Event::Message(message));
            }
        }
    }

    /// Runs `group` without faults for a hundred election timeouts.
    fn run(&mut self, group: &[u64]) {
        for _ in 0..100 * ELECTION_TICKS {
            for &id in group {
                self.step(id, Event::Tick);
                self.settle(group);
            }
        }
    }

    /// Lets everyone in `group` time out, and then has them elect `leader`.
    fn elect(&mut self, leader: u64, group: &[u64]) {
        for _ in 0..ELECTION_TICKS {
            group.iter().for_each(|&id| self.step(id, Event::Tick));
        }
        self.in_flight.clear();

        for _ in 0..3 * ELECTION_TICKS {
            self.step(leader, Event::Tick);
            self.settle(group);
        }
        assert!(self.nodes[&leader].is_leader());
    }

    /// Returns the index and text of each command that a node has applied.
    fn applied(&self, id: u64) -> Vec<(u64, &str)> {
        self.actions[&id]
            .iter()
            .filter_map(|action| match action {
                Action::Apply { index, command, .. } => {
                    Some((*index, str::from_utf8(command).ok()?))
                }
                _ => None,
            })
            .collect()
    }
}

fn config(id: u64, voters: &[u64]) -> RaftConfig {
    RaftConfig::new(id, voters.to_vec())
        .with_election_timeout(ELECTION_TICKS, ELECTION_TICKS)
        .with_heartbeat_interval(1)
        .with_max_batch(1)
}
