//! Presses Write, Resend, Drop and Duplicate among random faults, until the cluster has recovered.
//! Compares the fate of each write with what the servers apply, and with the replies that its
//! client received.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_scenario::{RequestStage, Run, Scenario, ScenarioWorld, SignificantEvent};
use raftworks_sim::{
    Address, ClientId, CommandResult, Effect, EventKind, Host, Index, Invocation, MessageId,
    Packet, PendingOperation, ResponseBody, ServerId, Term,
};

use super::runs::Rng;
use crate::partition::{act, press};

/// Faults that Raft tolerates, and their repairs. `A` and `B` stand for servers.
const ACTIONS: &str = "crash leader; crash leader; crash A; restart down; restart down; \
    pause leader; resume paused; resume paused; isolate leader drop-in-flight; \
    partition A B | rest; heal; heal; heal; cut all -> leader; campaign A; transfer A; \
    snapshot all; set all -> all loss 30%; set all -> all loss 0%; disk leader stuck; \
    disk all ok; abandon";
const REPAIRS: [&str; 5] = [
    "disk all ok",
    "set all -> all loss 0%",
    "heal",
    "resume paused",
    "restart down",
];

/// A client and its sequence number.
type WriteId = (ClientId, u64);

/// The state of the writes according to the logs, and according to the history.
#[derive(Default)]
struct Writes {
    /// The terms of each write's entries.
    terms: BTreeMap<WriteId, BTreeSet<Term>>,
    /// The first index at which each write was applied.
    applied: BTreeMap<WriteId, Index>,
    /// The highest index of an applied write.
    last_applied: Index,
    /// The lowest sequence number that each client awaits, according to its applied writes.
    first_pending: BTreeMap<ClientId, u64>,
    /// The history's last line about each write.
    stages: BTreeMap<WriteId, RequestStage>,
    /// The writes that were pending on one side while their client wrote on another, which takes
    /// another button.
    left_behind: BTreeSet<WriteId>,
    /// The writes whose messages the user has dropped or duplicated, or which the user has resent.
    disturbed: BTreeSet<WriteId>,
    /// The writes that the user has resent.
    resent: BTreeSet<WriteId>,
    /// The writes that have been sent or resent, and neither answered nor given up since.
    awaited: BTreeSet<WriteId>,
    /// The writes whose result arrived while they were awaited.
    acknowledged: BTreeSet<WriteId>,
    /// The number of entries that were applied after another entry of the same write.
    duplicates: usize,
    /// The number of lines about skipped duplicates.
    duplicate_lines: usize,
    /// The latest event that has been observed.
    event: Option<u64>,
}

impl Writes {
    fn observe(&mut self, world: &ScenarioWorld) {
        let event = Some(world.event().number);
        if std::mem::replace(&mut self.event, event) == event {
            return;
        }

        let acknowledged = self.observe_client(world);
        let mut succeeded = None;
        for line in world.significant_events() {
            if let SignificantEvent::Request {
                client,
                request: Invocation::Command(command),
                stage,
                ..
            } = line
            {
                let write = (*client, command.sequence());
                self.observe_line(world, write, stage);
                if matches!(stage, RequestStage::Completed(_)) {
                    succeeded = Some(write);
                }
            }
        }
        assert_eq!(succeeded, acknowledged);

        for host in world.hosts() {
            let last = host.node().log().last();
            if let Some(write) = write_at(host, last.index) {
                self.terms.entry(write).or_default().insert(last.term);
            }
        }
        for effect in &world.event().effects {
            if let Effect::Applied {
                server,
                first,
                last,
            } = *effect
            {
                for index in (first.0..=last.0).map(Index) {
                    self.observe_applied(world.host(server).unwrap(), index);
                }
            }
        }
    }

    /// Returns the write whose result has just reached a waiting client.
    fn observe_client(&mut self, world: &ScenarioWorld) -> Option<WriteId> {
        for effect in &world.event().effects {
            match *effect {
                Effect::Invoked {
                    client, sequence, ..
                } => {
                    self.awaited.insert((client, sequence));
                }
                Effect::Resent {
                    client, sequence, ..
                } => {
                    let write = (client, sequence);
                    self.resent.insert(write);
                    self.disturbed.insert(write);
                    if !self.acknowledged.contains(&write) {
                        self.awaited.insert(write);
                    }
                }
                Effect::Abandoned { client, sequence } => {
                    self.awaited.remove(&(client, sequence));
                }
                _ => {}
            }
        }

        if let EventKind::Delivered {
            message,
            packet: Some(packet @ Packet::Response(response)),
        } = &world.event().kind
            && matches!(response.body, ResponseBody::Done { .. })
            && let Some(write) = write_in(*message, packet)
            && self.awaited.remove(&write)
        {
            self.acknowledged.insert(write);
            return Some(write);
        }
        None
    }

    fn observe_line(&mut self, world: &ScenarioWorld, write: WriteId, stage: &RequestStage) {
        if *stage == RequestStage::DuplicateSkipped {
            self.duplicate_lines += 1;
            return;
        }
        if matches!(stage, RequestStage::Repeated(_)) {
            assert!(self.acknowledged.contains(&write), "{write:?}");
            return;
        }
        let is_retry = matches!(stage, RequestStage::Retried(_));
        let is_resend = is_retry
            && matches!(world.event().kind, EventKind::Acted { .. })
            && self.resent.contains(&write);

        // Only a resend revives a lost write, or takes it to another leader.
        let earlier = self.stages.insert(write, stage.clone());
        assert!(
            is_resend || earlier != Some(RequestStage::Lost),
            "{write:?}: {stage:?}"
        );
        if let RequestStage::Retried(server) = stage
            && !self.resent.contains(&write)
        {
            self.check_retry(world, write, *server);
        }
    }

    fn observe_applied(&mut self, host: &Host, index: Index) {
        let Some(write) = write_at(host, index) else {
            return;
        };

        // A session also skips a write that an applied one has declared to be over.
        let log = host.node().log();
        let entry = log.get(index).unwrap();
        let first_pending = self.first_pending.entry(write.0).or_default();
        if index > self.last_applied {
            self.last_applied = index;
            *first_pending = entry.command().unwrap().first_pending().max(*first_pending);
            let is_duplicate = self.applied.contains_key(&write);
            if is_duplicate {
                self.duplicates += 1;
            } else if write.1 >= *first_pending {
                self.applied.insert(write, index);
            }
        }

        let is_executed = self.applied.get(&write) == Some(&index);
        assert_eq!(host.has_skipped(entry.position()), !is_executed);
    }

    /// Drops or duplicates a random request or response.
    fn disturb(&mut self, run: &mut Run, rng: &mut Rng) {
        let messages: Vec<_> = run
            .world()
            .in_flight_messages()
            .filter_map(|message| Some((message.id, write_in(message.id, &message.packet)?)))
            .collect();
        let Some(last) = messages.len().checked_sub(1) else {
            return;
        };
        let (message, write) = messages[rng.between(0, last as u64) as usize];
        self.disturbed.insert(write);
        act(run, &format!("{} {message}", rng.pick("drop; duplicate")));
    }

    fn observe_press(&mut self, world: &ScenarioWorld) {
        let sides = world.sides();
        let side_of = |request: &PendingOperation| {
            sides
                .iter()
                .position(|side| side.contains(&request.home().unwrap()))
        };
        for client in world.clients() {
            for request in client.in_flight() {
                if side_of(request) != client.in_flight().last().and_then(side_of) {
                    self.left_behind
                        .insert((client.id(), request.invocation.sequence()));
                }
            }
        }
    }

    fn check_retry(&self, world: &ScenarioWorld, write: WriteId, server: ServerId) {
        let term = world.host(server).unwrap().node().term();
        let stays = self
            .terms
            .get(&write)
            .is_none_or(|terms| terms.contains(&term));
        assert!(stays, "{write:?} was carried to S{server}");
    }

    fn wait(&mut self, run: &mut Run, duration_us: u64) {
        self.observe(run.world());
        let until = run.world().now().after_us(duration_us);
        while run.next_event_by(until).is_some() {
            self.observe(run.world());
        }
    }

    fn check_endings(&self) {
        assert_eq!(self.duplicate_lines, self.duplicates);
        let mut last_indexes = BTreeMap::new();
        for (write, stage) in &self.stages {
            let is_applied = match stage {
                RequestStage::Completed(CommandResult::Done)
                | RequestStage::AppliedUnacknowledged => true,
                RequestStage::Lost | RequestStage::Expired | RequestStage::Refused(_) => false,
                _ => panic!("{write:?} has no fate: {stage:?}"),
            };
            let index = self.applied.get(write);
            assert_eq!(index.is_some(), is_applied, "{write:?}: {stage:?}");
            let is_acknowledged = matches!(stage, RequestStage::Completed(_));
            assert_eq!(
                self.acknowledged.contains(write),
                is_acknowledged,
                "{write:?}: {stage:?}"
            );

            if let Some(index) = index
                && !self.left_behind.contains(write)
                && !self.disturbed.contains(write)
            {
                let previous = last_indexes.insert(write.0, index);
                assert!(
                    previous < Some(index),
                    "{write:?} overtook an earlier write"
                );
            }
        }
    }
}

fn write_at(host: &Host, index: Index) -> Option<WriteId> {
    let command = host.node().log().get(index)?.command()?;
    Some((command.client(), command.sequence()))
}

/// Returns the write that a request or a response is about.
fn write_in(message: MessageId, packet: &Packet) -> Option<WriteId> {
    match (packet, message.to) {
        (Packet::Request(request), _) => Some((request.client, request.invocation.sequence())),
        (Packet::Response(response), Address::Client(client)) => Some((client, response.sequence)),
        _ => None,
    }
}

/// Plays a session. Without `has_retries`, it presses neither Resend, Drop nor Duplicate.
fn random_session(seed: u64, has_retries: bool) -> Writes {
    let rng = &mut Rng::new(seed);
    let servers = rng.between(3, 7);
    let option = rng.pick(";; option pre-vote on; option check-quorum on");
    let scenario = Scenario::parse(&format!("servers {servers}\n{option}")).unwrap();
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();

    let mut writes = Writes::default();
    for _ in 0..40 {
        if rng.between(0, 1) == 0 {
            press(&mut run, rng.between(0, 1) as usize);
            writes.observe_press(run.world());
        } else {
            let action = rng
                .pick(ACTIONS)
                .replace('A', &rng.between(1, servers).to_string())
                .replace('B', &rng.between(1, servers).to_string());
            act(&mut run, &action);
        }
        let longest_us = [5_000, 30_000, 600_000][rng.between(0, 2) as usize];
        writes.wait(&mut run, rng.between(0, longest_us));

        if has_retries {
            match rng.between(0, 3) {
                0 => act(&mut run, "duplicate request"),
                1 | 2 => writes.disturb(&mut run, rng),
                _ => {}
            }
            writes.wait(&mut run, rng.between(0, longest_us));
        }
    }

    for repair in REPAIRS {
        act(&mut run, repair);
        writes.wait(&mut run, 0);
    }
    writes.wait(&mut run, 5_000_000);
    assert_eq!(run.world().violations(), []);
    writes
}

#[test]
fn every_fate_agrees_with_what_the_servers_apply() {
    let mut endings = Vec::new();
    let mut successful_resends = 0;
    let mut duplicates = 0;
    let mut failed_seeds = Vec::new();
    for seed in super::seeds(0..200) {
        for has_retries in [false, true] {
            let checked = std::panic::catch_unwind(|| {
                let writes = random_session(seed, has_retries);
                writes.check_endings();
                writes
            });
            let Ok(writes) = checked else {
                failed_seeds.push((seed, has_retries));
                continue;
            };
            successful_resends += writes.resent.intersection(&writes.acknowledged).count();
            duplicates += writes.duplicates;
            endings.extend(writes.stages.into_values());
        }
    }
    assert!(failed_seeds.is_empty(), "seeds {failed_seeds:?}");
    assert!(successful_resends > 0 && duplicates > 0);
    for fate in [RequestStage::Lost, RequestStage::AppliedUnacknowledged] {
        assert!(endings.contains(&fate), "no write was {fate:?}");
    }
}
