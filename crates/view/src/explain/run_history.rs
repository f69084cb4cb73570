//! Records the faults, leaders, elections and snapshot transfers of a run, for `run --explain`.
//!
//! Everything here is read from the simulator's state. Nothing is inferred: the history says which
//! faults were active during an outage, and not which of them caused it.

use std::collections::{BTreeMap, BTreeSet};

use raftworks_check::downtime::Outage;
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::action_impact::RequestSummary;
use raftworks_scenario::analysis::faults::{ActiveFault, ServerFault, active_faults};
use raftworks_sim::{Index, Note, Role, ServerId, StepDownReason, Term, Time};

use super::condition_inputs::ConditionInputs;
use super::status::{Claim, fault_claim, obstacles};
use crate::t;

/// The faults, leaders, elections and snapshot transfers of a run so far.
#[derive(Debug, Default)]
pub struct RunHistory {
    /// Every leadership, in the order of election. They overlap while an old leader has not heard
    /// of its successor.
    pub tenures: Vec<Tenure>,
    /// The elections, in order.
    pub elections: Vec<ElectionSeries>,
    /// The snapshots that servers received, in order. Those of another implementation are missing.
    pub snapshots: Vec<InstalledSnapshot>,
    /// The conditions after each change, in order.
    conditions: Vec<Conditions>,
    /// The state from which the last conditions were derived.
    inputs: ConditionInputs,
    /// The requests that the run's own history no longer has.
    evicted_requests: RequestSummary,
    /// The cluster's shortest election timeout.
    election_timeout_us: u64,
    /// The position in `tenures` of each current leader.
    leaders: BTreeMap<ServerId, usize>,
    /// The term of each current candidate or leader.
    candidacies: BTreeMap<ServerId, Term>,
}

/// The faults of a cluster at one time, as its status words them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Conditions {
    /// The time at which the claims hold.
    pub time: Time,
    /// The active faults.
    pub faults: Vec<Claim>,
    /// A missing quorum, or a leadership transfer in progress.
    pub obstacles: Vec<Claim>,
}

/// A period in which a server considered itself leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tenure {
    /// The leader.
    pub server: ServerId,
    /// Its term.
    pub term: Term,
    /// The time of its election.
    pub start: Time,
    /// The time and manner of the end, if the period is over.
    pub end: Option<(Time, TenureEnd)>,
}

/// The way in which a server stopped leading.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TenureEnd {
    /// The server went down.
    Crashed,
    /// The server stepped down. Another implementation gives no reason.
    SteppedDown(Option<StepDownReason>),
}

/// Returns a sentence that reports that `leader` stepped down, with the `reason` if it is known.
pub fn describe_step_down(leader: ServerId, reason: Option<StepDownReason>) -> String {
    match reason {
        Some(StepDownReason::HigherTerm { from, .. }) => t!("tenure-deposed", leader, from),
        Some(StepDownReason::NoQuorum) => t!("tenure-no-quorum", leader),
        Some(StepDownReason::Removed { .. }) => t!("tenure-no-longer-voter", leader),
        _ => t!("tenure-stepped-down", leader),
    }
}

/// The elections and pre-votes that started between one new leader and the next.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ElectionSeries {
    /// The time at which the first one started.
    pub first: Time,
    /// The time at which the last one started.
    pub last: Time,
    /// The servers that started them.
    pub servers: BTreeSet<ServerId>,
    /// Number of times that a server became a candidate.
    pub elections: usize,
    /// Number of PreVote rounds. Those of another implementation are not counted.
    pub pre_votes: usize,
    /// Number of tenures that began before the series.
    pub earlier_tenures: usize,
}

/// A snapshot that a server has received and installed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InstalledSnapshot {
    /// The time at which the transfer was complete.
    pub time: Time,
    /// The receiver.
    pub server: ServerId,
    /// The index of the last entry that the snapshot covers.
    pub last_index: Index,
}

impl RunHistory {
    /// Records the state of `world`. Call this before the first event and after every event.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        self.observe_conditions(world);
        // A single voter campaigns and wins in one event. Its election must be recorded before its
        // tenure, which ends the series.
        self.observe_elections(world);
        self.observe_leaders(world);
        self.observe_snapshots(world);
        for record in world.history().just_forgotten() {
            self.evicted_requests.add(record, world, world.now());
        }
    }

    /// Sums up all requests of the run, which has reached `world`. Pending ones have waited until
    /// `end`.
    pub fn requests(&self, world: &ScenarioWorld, end: Time) -> RequestSummary {
        let mut requests = self.evicted_requests;
        for record in world.history().remembered() {
            requests.add(record, world, end);
        }
        requests
    }

    /// Returns the conditions at the start of `outage`, after each change of the faults, and whenever
    /// a listed obstacle is gone.
    ///
    /// An obstacle normally goes just before the outage ends, as when a transfer leads to an
    /// election. That is left out if it happens within the last election timeout.
    pub fn conditions_during(&self, outage: Outage) -> Vec<Conditions> {
        let begun = self
            .conditions
            .partition_point(|conditions| conditions.time <= outage.start);

        let mut during: Vec<Conditions> = Vec::new();
        for conditions in &self.conditions[begun.saturating_sub(1)..] {
            if outage.end.is_some_and(|end| end <= conditions.time) {
                break;
            }

            let a_timeout_later = conditions.time.after_us(self.election_timeout_us);
            let goes_on = outage.end.is_none_or(|end| end > a_timeout_later);
            // A configuration that was in flight can change the number of voters without any fault.
            let is_outdated = |claim: &Claim| {
                let matters = goes_on || matches!(claim, Claim::Running { .. });
                matters && !conditions.obstacles.contains(claim)
            };
            let has_changed = during.last().is_none_or(|last| {
                last.faults != conditions.faults || last.obstacles.iter().any(is_outdated)
            });
            if has_changed {
                during.push(Conditions {
                    time: conditions.time.max(outage.start),
                    ..conditions.clone()
                });
            }
        }
        during
    }

    fn observe_conditions(&mut self, world: &ScenarioWorld) {
        if !self.inputs.update(world) {
            return;
        }
        self.election_timeout_us = world.settings().election_timeout.min_us;

        let new = Conditions::new(world);
        // Simultaneous actions are one change.
        self.conditions.pop_if(|last| last.time == new.time);
        let has_changed = self
            .conditions
            .last()
            .is_none_or(|last| last.faults != new.faults || last.obstacles != new.obstacles);
        if has_changed {
            self.conditions.push(new);
        }
    }

    fn observe_snapshots(&mut self, world: &ScenarioWorld) {
        for (server, note) in notes(world) {
            if let Note::SnapshotInstalled { last, .. } = note {
                self.snapshots.push(InstalledSnapshot {
                    time: world.now(),
                    server: *server,
                    last_index: last.index,
                });
            }
        }
    }

    fn observe_elections(&mut self, world: &ScenarioWorld) {
        for (server, note) in notes(world) {
            if matches!(note, Note::PreElectionStarted { .. }) {
                self.extend_series(*server, world.now()).pre_votes += 1;
            }
        }

        // Compare roles, because another implementation writes no notes.
        for host in world.hosts() {
            let term = host.node().term();
            if !host.is_up() || !matches!(host.node().role(), Role::Candidate | Role::Leader) {
                self.candidacies.remove(&host.id());
                continue;
            }

            let previous_term = self.candidacies.insert(host.id(), term);
            if previous_term != Some(term) {
                self.extend_series(host.id(), world.now()).elections += 1;
            }
        }
    }

    /// Adds `server` to the current series, or starts one if a leader has been elected since.
    fn extend_series(&mut self, server: ServerId, now: Time) -> &mut ElectionSeries {
        let earlier_tenures = self.tenures.len();
        if self
            .elections
            .last()
            .is_none_or(|series| series.earlier_tenures != earlier_tenures)
        {
            self.elections.push(ElectionSeries {
                first: now,
                earlier_tenures,
                ..ElectionSeries::default()
            });
        }

        let current = self.elections.len() - 1;
        let series = &mut self.elections[current];
        series.last = now;
        series.servers.insert(server);
        series
    }

    fn observe_leaders(&mut self, world: &ScenarioWorld) {
        for host in world.hosts() {
            let server = host.id();
            let term = host.node().term();

            if let Some(&position) = self.leaders.get(&server) {
                let tenure = &mut self.tenures[position];
                if host.is_leader() && tenure.term == term {
                    continue;
                }
                let end = if host.is_up() {
                    TenureEnd::SteppedDown(step_down_reason(world, server))
                } else {
                    TenureEnd::Crashed
                };
                tenure.end = Some((world.now(), end));
                self.leaders.remove(&server);
            }

            if host.is_leader() {
                self.leaders.insert(server, self.tenures.len());
                self.tenures.push(Tenure {
                    server,
                    term,
                    start: world.now(),
                    end: None,
                });
            }
        }
    }
}

impl Conditions {
    /// Derives the conditions. [`ConditionInputs`] must cover everything that this reads.
    fn new(world: &ScenarioWorld) -> Conditions {
        let mut faults = active_faults(world);
        // Obstacles, full logs and removals are derived from the rules and the internal state of
        // our core, so they are left out for another implementation.
        let obstacles = if world.capabilities().is_none() {
            obstacles(world, &faults)
        } else {
            faults.retain(|fault| {
                !matches!(
                    fault,
                    ActiveFault::Servers(ServerFault::LogFull | ServerFault::Removed, _)
                )
            });
            Vec::new()
        };

        Conditions {
            time: world.now(),
            faults: faults
                .iter()
                .map(|fault| fault_claim(world, fault))
                .collect(),
            obstacles,
        }
    }
}

fn notes(world: &ScenarioWorld) -> impl Iterator<Item = &(ServerId, Note)> {
    world
        .last_event()
        .into_iter()
        .flat_map(|event| &event.notes)
}

fn step_down_reason(world: &ScenarioWorld, leader: ServerId) -> Option<StepDownReason> {
    // The reason would blame the server in whose name an attacker has sent a term.
    if world.last_event()?.tampering.is_some() {
        return None;
    }
    notes(world).find_map(|(server, note)| match note {
        Note::SteppedDown { reason, .. } if *server == leader => Some(*reason),
        _ => None,
    })
}
