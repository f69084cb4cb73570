//! Reproduces the bugs in `docs/findings.md` with the library's public API, without the simulator.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use sailing_adapter::store::{self, Log, Stable};
use sailing_proto::{
    AppendEntries, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState,
    Config, Data, Endpoint, Entry, EntryKind, Index, InstallSnapshot, Instant, Message,
    PoisonReason, Role, SnapshotMeta, StateMachine, Term,
};

struct Machine;

impl StateMachine for Machine {
    type Command = u64;
    type Response = ();
    type Snapshot = u64;
    type Error = Infallible;

    fn apply(&mut self, _: Index, _: u64) -> Result<(), Infallible> {
        Ok(())
    }

    fn snapshot(&self) -> Result<u64, Infallible> {
        Ok(0)
    }

    fn restore(&mut self, _: u64) -> Result<(), Infallible> {
        Ok(())
    }
}

fn complete_writes(log: &mut Log, stable: &mut Stable) {
    for record in store::take_writes(log, stable) {
        store::complete(record, log, stable);
    }
}

/// A server whose writes are durable at once.
struct Server {
    raft: Endpoint<u64, Machine>,
    log: Log,
    stable: Stable,
}

/// Servers 1 and 2, of which server 1 is the leader.
struct Pair {
    servers: [Server; 2],
    now_ms: u64,
    /// The first request with entries that was delivered.
    first_append: Option<Message<u64>>,
}

impl Pair {
    fn new(snapshot_threshold: usize) -> Pair {
        let ms = Duration::from_millis;
        let servers = [1, 2].map(|id| {
            let config = Config::try_new(id, vec![1, 2], ms(150), ms(50))
                .unwrap()
                .with_snapshot_threshold(snapshot_threshold);
            Server {
                raft: Endpoint::new(config, Instant::from_origin(ms(0)), id, Machine),
                log: Log::default(),
                stable: Stable::default(),
            }
        });

        let mut pair = Pair {
            servers,
            now_ms: 0,
            first_append: None,
        };
        while pair.servers[0].raft.role() != Role::Leader {
            pair.tick(&[0]);
        }
        pair.tick(&[0]);
        pair
    }

    fn now(&self) -> Instant {
        Instant::from_origin(Duration::from_millis(self.now_ms))
    }

    /// Lets 10 ms pass, fires the due timers of the servers at `positions`, and delivers messages.
    fn tick(&mut self, positions: &[usize]) {
        self.now_ms += 10;
        let now = self.now();
        for &position in positions {
            let Server { raft, log, stable } = &mut self.servers[position];
            raft.handle_timeout(now, log, stable);
        }

        for from in [0, 1, 0, 1] {
            let messages = self.take_messages(from);
            self.deliver(from, messages);
        }
    }

    fn propose(&mut self) {
        let now = self.now();
        let Server { raft, log, stable } = &mut self.servers[0];
        raft.propose(now, log, stable, &7).unwrap();
    }

    /// Completes the writes of the server at position `from`, and returns its messages.
    fn take_messages(&mut self, from: usize) -> Vec<Message<u64>> {
        let now = self.now();
        let Server { raft, log, stable } = &mut self.servers[from];
        complete_writes(log, stable);
        raft.handle_storage(now, log, stable);
        raft.flush_appends(now, log, stable);
        std::iter::from_fn(|| Some(raft.poll_message()?.into_parts().1)).collect()
    }

    /// Delivers `messages` from the server at position `from` to the other one.
    fn deliver(&mut self, from: usize, messages: Vec<Message<u64>>) {
        let now = self.now();
        for message in messages {
            if matches!(&message, Message::AppendEntries(request) if !request.entries().is_empty())
            {
                self.first_append.get_or_insert(message.clone());
            }
            let Server { raft, log, stable } = &mut self.servers[1 - from];
            raft.handle_message(now, log, stable, from as u64 + 1, message);
        }
    }
}

#[test]
fn a_late_append_stops_a_follower_that_has_compacted_its_log() {
    let mut pair = Pair::new(3);
    for _ in 0..20 {
        pair.propose();
        pair.tick(&[0]);
    }
    assert!(pair.servers[1].log.base > 1 && !pair.servers[1].raft.is_poisoned());

    let late = pair.first_append.take().unwrap();
    pair.deliver(0, vec![late]);
    assert_eq!(
        pair.servers[1].raft.poison_reason(),
        Some(PoisonReason::CommittedTruncation)
    );
}

#[test]
fn a_removed_leader_with_a_longer_log_prevents_all_elections() {
    let mut pair = Pair::new(10_000);
    let now = pair.now();
    let steps = vec![ConfChangeSingle::new(ConfChangeType::RemoveNode, 1)];
    let removal = ConfChangeV2::new(ConfChangeTransition::Auto, steps, Bytes::new());
    let Server { raft, log, stable } = &mut pair.servers[0];
    raft.propose_conf_change_v2(now, log, stable, removal)
        .unwrap();
    let requests = pair.take_messages(0);
    pair.deliver(0, requests);

    // The leader accepts a write, commits its removal and steps down. Its last messages are lost.
    pair.propose();
    let replies = pair.take_messages(1);
    pair.deliver(1, replies);
    pair.take_messages(0);
    assert!(!pair.servers[0].raft.conf_state().voters().contains(&1));

    // From now on, the network is perfect.
    for _ in 0..6_000 {
        pair.tick(&[0, 1]);
        for server in &pair.servers {
            assert!(server.raft.role() != Role::Leader && !server.raft.is_poisoned());
        }
    }
    assert!(pair.servers[1].raft.term().get() > 100);
}

#[test]
fn a_late_snapshot_replaces_a_newer_one_and_prevents_a_restart() {
    let ms = Duration::from_millis;
    let now = Instant::from_origin(ms(0));
    let term = Term::new(1);
    let config = Config::try_new(2, vec![1, 2, 3], ms(150), ms(50))
        .unwrap()
        .with_snapshot_threshold(3);
    let mut raft = Endpoint::new(config.clone(), now, 0, Machine);
    let log = &mut Log::default();
    let stable = &mut Stable::default();

    // The follower applies five committed entries, and starts to write them and its own snapshot.
    let entry = |index| Entry::new(term, Index::new(index), EntryKind::Empty, Bytes::new());
    let entries = (1..=5).map(entry).collect();
    let append = AppendEntries::new(term, 1, Index::ZERO, Term::ZERO, entries, Index::new(5));
    raft.handle_message(now, log, stable, 1, Message::AppendEntries(append));
    raft.handle_storage(now, log, stable);

    // The leader's snapshot of four entries arrives before those writes complete.
    let meta = SnapshotMeta::new(Index::new(4), term, ConfState::from_voters([1, 2, 3]));
    let mut data = Vec::new();
    0u64.encode(&mut data);
    let install = InstallSnapshot::new(term, 1, meta, data.into());
    raft.handle_message(now, log, stable, 1, Message::InstallSnapshot(install));
    complete_writes(log, stable);
    raft.handle_storage(now, log, stable);
    complete_writes(log, stable);

    // Entry 5 is now in neither the snapshot nor the log.
    let snapshot_index = stable.durable_snapshot.as_ref().unwrap().last_index();
    assert_eq!((snapshot_index.get(), log.base), (4, 5));
    assert!(!raft.is_poisoned());
    let raft = Endpoint::restart(config, now, 0, Machine, 1, log, stable);
    assert_eq!(raft.poison_reason(), Some(PoisonReason::OrphanedLog));
}
