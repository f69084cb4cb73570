//! Compares a Raft cluster with a group of CRDT (conflict-free replicated data type) replicas by
//! running both on the same simulated clock.
//!
//! The Raft simulation drives the comparison. Before each of its events, the replicas are advanced
//! to that event's time, so both systems see the same requests, faults and link conditions.

use raftworks_scenario::Run;
use raftworks_sim::{ClientId, CommandKind, Digest, Effect, EventKind, Invocation, ServerId, Time};

use super::RequestRecord;
use super::example_apps::{AppData, ExampleApp};
use super::outcome::{CrdtComparison, PartitionPeriod, partition_sides};
use super::raft::RaftSystem;
use super::replicas::CrdtSystem;

/// Minimum time after the end of the scenario for which pending requests can still complete.
const MIN_DRAIN_US: u64 = 5_000_000;

/// Runs the clients' requests in `run` on both Raft and CRDTs, until the scenario has ended and the
/// pending requests have completed or timed out.
///
/// User actions recorded in `run` apply to both systems.
pub fn compare(app: ExampleApp, run: Run) -> CrdtComparison {
    let mut lockstep = Lockstep::new(app, run);
    let digest = lockstep.run_to_end();

    let world = lockstep.run.world();
    let raft = lockstep.raft.finish(world, digest);
    let crdt = lockstep.replicas.finish(world, digest);
    CrdtComparison::new(app, world, [raft, crdt], lockstep.partition)
}

struct Lockstep {
    run: Run,
    raft: RaftSystem,
    replicas: CrdtSystem,
    /// The first partition of the run.
    partition: Option<PartitionPeriod>,
}

impl Lockstep {
    fn new(app: ExampleApp, run: Run) -> Lockstep {
        let servers = run.world().hosts().len();
        let mut lockstep = Lockstep {
            raft: RaftSystem::new(app, servers),
            replicas: CrdtSystem::new(app, servers),
            partition: None,
            run,
        };

        let start = app.value(&AppData::default());
        for host in lockstep.run.world().hosts() {
            for history in [&mut lockstep.raft.history, &mut lockstep.replicas.history] {
                history.record_value(host.id(), Time(0), start);
            }
        }
        lockstep
    }

    /// Runs the scenario, and then lets Raft finish its pending requests. Returns the digest at the
    /// end of the scenario, which does not include that extra time.
    fn run_to_end(&mut self) -> Digest {
        let until = self.run.scenario().until;
        let deadline = until.after_us(MIN_DRAIN_US.max(until.0));

        let mut digest = self.run.world().digest();
        while let Some(next) = self.run.next_time() {
            let is_over = next > until;
            if next > deadline || (is_over && self.raft.is_done(self.run.world())) {
                break;
            }

            self.replicas.run_until(self.run.world(), next);
            self.step(is_over);
            self.raft.track_catch_up(self.run.world());
            if !is_over {
                digest = self.run.world().digest();
            }
        }
        digest
    }

    fn step(&mut self, is_over: bool) {
        let Some(event) = self.run.step_forward() else {
            return;
        };
        let now = event.time;
        let effects = event.effects.clone();
        let acted = matches!(event.kind, EventKind::Acted { .. });

        // An action may have added a server, which must exist before any effect refers to it.
        if acted {
            self.replicas.add_new_servers(self.run.world());
            self.raft.on_action(self.run.world());
        }

        for effect in effects {
            match effect {
                Effect::Invoked {
                    client,
                    sequence,
                    to,
                } if !is_over => self.submit_request(client, sequence, to),
                Effect::Applied { server, last, .. } | Effect::Restored { server, last } => {
                    self.raft.advance(self.run.world(), server, last);
                }
                Effect::Completed {
                    client, sequence, ..
                } => self.raft.on_response(client, sequence, now),
                _ => {}
            }
        }

        if acted {
            self.track_partition(now);
        }
    }

    /// Submits a new client request to both systems, at the same server. Reads are ignored.
    fn submit_request(&mut self, client: ClientId, sequence: u64, to: ServerId) {
        let Some(sender) = self.run.world().clients().get(client.0 as usize) else {
            return;
        };

        let invocation = sender
            .in_flight()
            .iter()
            .map(|operation| &operation.invocation)
            .find(|invocation| invocation.sequence() == sequence);
        let Some(Invocation::Command(command)) = invocation else {
            return;
        };
        if *command.kind() == CommandKind::Get {
            return;
        }

        let server = sender.settings().colocated_with.unwrap_or(to);
        let request = RequestRecord {
            client,
            sequence,
            server,
            sent_at: self.run.world().now(),
            execution: None,
            responded_at: None,
        };
        self.raft.submit(request.clone());
        self.replicas.submit(self.run.world(), request);
    }

    /// Records the start or the healing of the first partition.
    fn track_partition(&mut self, now: Time) {
        let sides = partition_sides(self.run.world());
        match &mut self.partition {
            None if sides.len() > 1 => {
                self.partition = Some(PartitionPeriod {
                    from: now,
                    until: None,
                    sides,
                });
            }
            Some(partition) if partition.until.is_none() && sides.len() == 1 => {
                partition.until = Some(now);
                self.raft.set_catch_up_target();
                self.replicas.set_catch_up_target(self.run.world());
            }
            _ => {}
        }
    }
}
