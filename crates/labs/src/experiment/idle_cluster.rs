//! Measures the two sides of the election timeout trade-off in a cluster without clients or faults:
//! how long a failover takes, and how soon a server times out although the leader is
//! healthy.

use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, ElectionReason, Note, Selector, Time};

use super::outage::{has_working_leader, heartbeat_phase};

/// The number of events after which a run is cut short.
const MAX_EVENTS: u64 = 500_000;
/// The number of heartbeat intervals for which a leader is watched for spurious timeouts.
const WATCHED_HEARTBEATS: u64 = 100;

/// Crashes the first stable leader at an arbitrary point between two heartbeats. Returns the length
/// of the [outage](raftworks_check::downtime) in microseconds, or `None` if the run ends first.
pub(super) fn crash_leader(scenario: &Arc<Scenario>, seed: u64) -> Option<u64> {
    let mut run = IdleRun::new(scenario, seed);
    let timeout_us = scenario.cluster.election_timeout.max_us;

    // Start over if the cluster has no working leader when the crash is due.
    let (leader, crash_at) = loop {
        let start = run.advance_until_working()?;
        let heartbeat_us = run.heartbeat_us();

        // Let the effects of the election pass, such as leadership transfers.
        let warm_up = timeout_us.div_ceil(heartbeat_us.max(1));
        let heartbeats = warm_up.min(WATCHED_HEARTBEATS) as f64 + heartbeat_phase(seed);
        let crash_at = start.after_us((heartbeats * heartbeat_us as f64) as u64);

        // Stop before the events at `crash_at`, as a scenario step would.
        while run.step_by(Time(crash_at.0 - 1)) {}
        if let Some(leader) = run.world.leader()
            && has_working_leader(&run.world)
        {
            break (leader, crash_at);
        }
    };

    run.world
        .act(crash_at, Action::Crash(Selector::Server(leader)));
    let recovered_at = run.advance_until_working()?;
    Some(recovered_at.0.saturating_sub(crash_at.0))
}

#[derive(Default)]
pub(super) struct Observation {
    /// Whether a timeout started an election or a pre-vote.
    pub(super) timed_out: bool,
    pub(super) watched_us: u64,
}

/// Watches the first leader until a server times out, or for [`WATCHED_HEARTBEATS`] intervals.
/// Returns `None` if there never was a working leader.
pub(super) fn watch_leader(scenario: &Arc<Scenario>, seed: u64) -> Option<Observation> {
    let mut run = IdleRun::new(scenario, seed);
    let elected_at = run.advance_until_working()?;

    // Timers that were started during the election may still expire.
    let start = elected_at.after_us(scenario.cluster.election_timeout.max_us);
    while run.step_by(start) {}

    let end = start.after_us(WATCHED_HEARTBEATS * run.heartbeat_us());
    let mut timed_out = false;
    while run.step_by(end) {
        if run.has_note(is_timeout) {
            timed_out = true;
            break;
        }
    }

    Some(Observation {
        timed_out,
        watched_us: run.world.now().0.saturating_sub(start.0),
    })
}

fn is_timeout(note: &Note) -> bool {
    matches!(
        note,
        Note::ElectionStarted { reason, .. } | Note::PreElectionStarted { reason, .. }
            if matches!(reason, ElectionReason::TimedOut | ElectionReason::NoWinner)
    )
}

struct IdleRun {
    world: ScenarioWorld,
    until: Time,
}

impl IdleRun {
    fn new(scenario: &Arc<Scenario>, seed: u64) -> IdleRun {
        let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
        world.omit_packets();
        world.record_downtime();
        IdleRun {
            world,
            until: scenario.until,
        }
    }

    /// Runs the next event if it is due by `deadline`, and returns whether it was.
    fn step_by(&mut self, deadline: Time) -> bool {
        self.world.events() < MAX_EVENTS && self.world.next_event_by(deadline).is_some()
    }

    /// Returns the leader's heartbeat interval, or the cluster's if there is no leader.
    fn heartbeat_us(&self) -> u64 {
        let leader = self.world.leader().and_then(|id| self.world.host(id));
        leader.map_or(self.world.settings().heartbeat_us, |host| {
            host.node().config().heartbeat_interval_us
        })
    }

    fn has_note(&self, matches: impl Fn(&Note) -> bool) -> bool {
        self.world
            .last_event()
            .is_some_and(|event| event.notes.iter().any(|(_, note)| matches(note)))
    }

    /// Runs until there is a working leader, and returns that time.
    fn advance_until_working(&mut self) -> Option<Time> {
        while !has_working_leader(&self.world) {
            if !self.step_by(self.until) {
                return None;
            }
        }
        Some(self.world.now())
    }
}
