//! Presses Write among random faults, and compares the fate of each write with what the servers
//! apply, until the cluster has recovered.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_scenario::{RequestStage, Run, Scenario, ScenarioWorld, SignificantEvent};
use raftworks_sim::{
    ClientId, CommandResult, Effect, Host, Index, Invocation, PendingOperation, ServerId, Term,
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

/// Two writes changed places when a leadership transfer timed out between them (390), or when a
/// partition separated them while they waited for a leader.
const REGRESSION_SEEDS: [u64; 4] = [390, 5_209, 12_458, 16_422];

/// A client and its sequence number.
type WriteId = (ClientId, u64);

/// The state of the writes according to the logs, and according to the history.
#[derive(Default)]
struct Writes {
    /// The terms of each write's entries.
    terms: BTreeMap<WriteId, BTreeSet<Term>>,
    /// The first index at which each write was applied.
    applied: BTreeMap<WriteId, Index>,
    /// The history's last line about each write.
    stages: BTreeMap<WriteId, RequestStage>,
    /// The writes that were pending on one side while their client wrote on another, which takes
    /// another button.
    left_behind: BTreeSet<WriteId>,
}

impl Writes {
    fn observe(&mut self, world: &ScenarioWorld) {
        for line in world.significant_events() {
            if let SignificantEvent::Request {
                client,
                request: Invocation::Command(command),
                stage,
            } = line
            {
                let write = (*client, command.sequence());
                let earlier = self.stages.insert(write, stage.clone());
                assert_ne!(earlier, Some(RequestStage::Lost), "{write:?}: {stage:?}");
                if let RequestStage::Retried(server) = stage {
                    self.check_retry(world, write, *server);
                }
            }
        }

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
                    if let Some(write) = write_at(world.host(server).unwrap(), index) {
                        self.applied.entry(write).or_insert(index);
                    }
                }
            }
        }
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
        let mut last_indexes = BTreeMap::new();
        for (write, stage) in &self.stages {
            let is_applied = match stage {
                RequestStage::Completed(CommandResult::Done)
                | RequestStage::AppliedUnacknowledged => true,
                RequestStage::Lost | RequestStage::Refused(_) => false,
                _ => panic!("{write:?} has no fate: {stage:?}"),
            };
            let index = self.applied.get(write);
            assert_eq!(index.is_some(), is_applied, "{write:?}: {stage:?}");

            if let Some(index) = index
                && !self.left_behind.contains(write)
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

fn random_session(seed: u64) -> Writes {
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
    let mut failed_seeds = Vec::new();
    for seed in super::seeds(0..200).chain(REGRESSION_SEEDS) {
        let checked = std::panic::catch_unwind(|| {
            let writes = random_session(seed);
            writes.check_endings();
            writes.stages.into_values()
        });
        match checked {
            Ok(stages) => endings.extend(stages),
            Err(_) => failed_seeds.push(seed),
        }
    }
    assert!(failed_seeds.is_empty(), "seeds {failed_seeds:?}");
    for fate in [RequestStage::Lost, RequestStage::AppliedUnacknowledged] {
        assert!(endings.contains(&fate), "no write was {fate:?}");
    }
}
