//! Measures the periods in which a cluster has no leader, or no working one.

use std::sync::Arc;

use raftworks_check::downtime::Downtime;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, EventKind, Host, ServerId};
use serde::{Deserialize, Serialize};

/// The number of events after which a run is cut short.
pub const MAX_EVENTS: u64 = 10_000_000;

/// The event at which an election counts as finished.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ElectionEnd {
    /// A candidate has won.
    LeaderElected,
    /// All running members have heard from the new leader.
    AllFollowing,
}

/// Returns the time until the cluster first has a leader, in microseconds, or `None` if the
/// scenario ends first.
pub(super) fn first_election(scenario: &Arc<Scenario>, seed: u64, end: ElectionEnd) -> Option<u64> {
    let mut world = new_world(scenario, seed);
    while has_next_event(&world, scenario) {
        world.step();
        let has_ended = match end {
            ElectionEnd::LeaderElected => running_leader(&world).is_some(),
            ElectionEnd::AllFollowing => all_follow_leader(&world),
        };
        if has_ended {
            return Some(world.now().0);
        }
    }
    None
}

/// Returns the length of each [outage](raftworks_check::downtime) that a new leader ended, in
/// microseconds, and `None` for one that lasts until the scenario ends. Startup does not count.
pub(super) fn failovers(world: &ScenarioWorld) -> Vec<Option<u64>> {
    world
        .downtime()
        .into_iter()
        .flat_map(Downtime::outages)
        .skip(1) // The first outage is the election at startup.
        .filter(|outage| outage.is_failover || outage.end.is_none())
        .map(|outage| Some(outage.end?.0 - outage.start.0))
        .collect()
}

/// Returns the position of a run's fault within the heartbeat interval, from 0 to 1. Multiples of
/// the golden ratio spread consecutive seeds evenly.
pub(crate) fn heartbeat_phase(seed: u64) -> f64 {
    const GOLDEN_RATIO: f64 = 0.618_033_988_749_895;
    (seed as f64 * GOLDEN_RATIO).fract()
}

/// Returns the scenario that an experiment runs for `seed`.
///
/// Its clients start after a warm-up, so that no request waits for the first election.
/// Its delayed steps come at a point of the heartbeat interval that depends on the seed.
pub fn trial_scenario(scenario: &Scenario, seed: u64) -> Arc<Scenario> {
    let mut trial = with_heartbeat_phase(scenario, seed);
    let warm_up_us = warm_up_us(&trial, seed);
    for client in &mut trial.cluster.clients {
        client.start_us = client.start_us.max(warm_up_us);
    }
    Arc::new(trial)
}

/// Returns the time at which the scenario's first client starts, or 0 if it has none.
pub fn workload_start_us(scenario: &Scenario) -> u64 {
    scenario
        .cluster
        .clients
        .iter()
        .map(|client| client.start_us)
        .min()
        .unwrap_or(0)
        .min(scenario.until.0)
}

/// Returns the time at which the clients should start, which is normally when the cluster
/// [is ready](is_ready) in a run without them.
///
/// A fault that comes earlier ends the warm-up, because the clients must see its effect. Faults at
/// time zero, such as a slow link, are initial conditions and do not end it. But if the cluster is
/// still not ready at the next fault, those may be the cause, so there is no warm-up.
///
/// There is also none if the run ends during the warm-up, so that the requests count as failures.
fn warm_up_us(scenario: &Scenario, seed: u64) -> u64 {
    if scenario.cluster.clients.is_empty() {
        return 0;
    }

    let mut idle = scenario.clone();
    for client in &mut idle.cluster.clients {
        client.start_us = scenario.until.0;
    }
    let idle = Arc::new(idle);

    let mut world = new_world(&idle, seed);
    let mut has_initial_fault = false;
    while has_next_event(&world, &idle) {
        world.step();
        let now_us = world.now().0;
        if is_ready(&world) {
            return now_us;
        }

        if has_just_been_disturbed(&world) {
            if now_us > 0 {
                return if has_initial_fault { 0 } else { now_us };
            }
            has_initial_fault = true;
        }
    }
    0
}

/// Returns whether a leader has committed its whole log, which usually ends with its no-op entry.
fn is_ready(world: &ScenarioWorld) -> bool {
    let leader = world.leader().and_then(|id| world.host(id));
    leader.is_some_and(|leader| leader.committed() >= leader.node().log().last().index)
}

fn has_just_been_disturbed(world: &ScenarioWorld) -> bool {
    match world.last_event().map(|event| &event.kind) {
        // Scenarios use these to choose their first leader.
        Some(EventKind::Acted {
            action: Action::TimeOut(_) | Action::Campaign(_),
            ..
        }) => false,
        Some(EventKind::Acted {
            action,
            skipped: None,
            ..
        }) => is_fault(action),
        _ => false,
    }
}

/// Returns whether an action could cause a failover.
pub(super) fn is_fault(action: &Action) -> bool {
    !action.is_request() && !matches!(action, Action::TakeOver | Action::Switch(_))
}

/// Lengthens each delayed step by the seed's [`heartbeat_phase`]. Otherwise a fault that comes one
/// second after an election would always come just after a heartbeat, and bias the results.
fn with_heartbeat_phase(scenario: &Scenario, seed: u64) -> Scenario {
    let mut scenario = scenario.clone();
    let heartbeat_us = (1..=scenario.cluster.servers)
        .map(|id| {
            scenario
                .cluster
                .server_config(ServerId(id))
                .heartbeat_interval_us
        })
        .max();
    let extra_us = (heartbeat_phase(seed) * heartbeat_us.unwrap_or(0) as f64) as u64;

    for step in scenario.steps.iter_mut().filter(|step| step.delay_us > 0) {
        step.delay_us += extra_us;
    }
    scenario
}

/// Runs a scenario to its end, calling `observe` after each event.
pub(crate) fn run_to_end(
    scenario: &Arc<Scenario>,
    seed: u64,
    mut observe: impl FnMut(&ScenarioWorld),
) -> ScenarioWorld {
    let mut world = new_world(scenario, seed);
    world.record_downtime();
    while has_next_event(&world, scenario) {
        world.step();
        observe(&world);
    }
    world
}

/// Returns whether there is a working leader. `world` must record its downtime.
pub(crate) fn has_working_leader(world: &ScenarioWorld) -> bool {
    let downtime = world.downtime();
    downtime.is_some_and(|downtime| downtime.outage_start().is_none())
}

fn new_world(scenario: &Arc<Scenario>, seed: u64) -> ScenarioWorld {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
    world.omit_packets();
    world
}

fn has_next_event(world: &ScenarioWorld, scenario: &Scenario) -> bool {
    world.next_time().is_some_and(|time| time <= scenario.until) && world.events() < MAX_EVENTS
}

/// Returns whether a finished run stopped at [`MAX_EVENTS`], before the end of its scenario.
pub(super) fn is_at_event_limit(world: &ScenarioWorld) -> bool {
    let until = world.scenario().until;
    world.events() >= MAX_EVENTS && world.next_time().is_some_and(|time| time <= until)
}

fn is_running(host: &Host) -> bool {
    host.is_up() && !host.is_paused()
}

fn running_leader(world: &ScenarioWorld) -> Option<ServerId> {
    let leader = world.host(world.leader()?)?;
    is_running(leader).then(|| leader.id())
}

/// Returns whether all running members know the leader. Removed servers never hear from it, and
/// are ignored.
fn all_follow_leader(world: &ScenarioWorld) -> bool {
    let Some(leader) = running_leader(world) else {
        return false;
    };

    let members = world.host(leader).map(|host| host.node().configuration());
    let is_member = |id| members.is_some_and(|members| members.contains(id));
    world
        .hosts()
        .iter()
        .filter(|host| is_running(host) && is_member(host.id()))
        .all(|host| host.node().leader() == Some(leader))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failovers(scenario: &Arc<Scenario>, seed: u64) -> Vec<Option<u64>> {
        super::failovers(&run_to_end(scenario, seed, |_| {}))
    }

    fn scenario(text: &str) -> Arc<Scenario> {
        Arc::new(Scenario::parse(text).unwrap())
    }

    #[test]
    fn losing_the_leader_or_its_quorum_is_an_outage() {
        let crash = scenario("servers 3\nuntil 3s\nwhen leader after 1s crash leader\n");
        let found = failovers(&crash, 1);
        let [Some(length_us)] = found[..] else {
            panic!("{found:?}");
        };
        assert!((100_000..900_000).contains(&length_us), "{length_us}");

        let no_successor = scenario("servers 1\nuntil 3s\nwhen leader after 1s crash leader\n");
        assert_eq!(failovers(&no_successor, 1), [None]);

        assert_eq!(failovers(&scenario("servers 3\nuntil 3s\n"), 1), []);

        // The removed server keeps running, but never follows the new leader.
        let removal = scenario("servers 5\nuntil 5s\nwhen leader after 1s remove leader\n");
        assert!(matches!(failovers(&removal, 1)[..], [Some(_)]));

        let no_quorum = scenario("servers 3\nuntil 3s\nwhen leader after 1s crash followers\n");
        assert_eq!(failovers(&no_quorum, 1), [None]);

        let pause = scenario("servers 3\nuntil 3s\nwhen leader after 1s pause leader\n");
        assert_eq!(failovers(&pause, 1).len(), 1);

        // The isolated leader never follows its successor, but writes resume.
        let isolate = scenario("servers 3\nuntil 3s\nwhen leader after 1s isolate leader\n");
        assert!(matches!(failovers(&isolate, 1)[..], [Some(..900_000)]));
    }

    #[test]
    fn there_is_no_failover_while_the_leader_stays() {
        for steps in [
            "at 1s disk all latency 400ms",
            "at 1s disk 1 stuck\nat 2s disk 1 ok",
            "at 1s cut 2 3 -> 1\nat 2s heal",
        ] {
            let cluster = "servers 3\nuntil 4s\nclient pause 50ms timeout 2s\nat 1ms timeout 1";
            assert_eq!(
                failovers(&scenario(&format!("{cluster}\n{steps}\n")), 1),
                [],
                "{steps}"
            );
        }
    }

    #[test]
    fn initial_conditions_do_not_end_the_warm_up() {
        let start_us = |steps: &str| {
            let text = format!("servers 3\nuntil 3s\nclient pause 20ms\n{steps}\n");
            workload_start_us(&trial_scenario(&scenario(&text), 1))
        };

        // No server times out within 150 ms.
        for steps in ["at 0s set 1 -> 2 latency 30ms", "at 0s crash 3"] {
            assert!(start_us(steps) > 150_000, "{steps}");
        }
        assert_eq!(start_us("at 50ms crash 3"), 50_000);

        // The clients must see an outage that lasts from the start until a repair.
        assert_eq!(start_us("at 0s crash 1 2\nat 1s restart 1"), 0);
    }

    #[test]
    fn followers_learn_of_the_leader_after_it_is_elected() {
        let fresh = scenario("servers 5\nuntil 3s\n");
        let elected = first_election(&fresh, 4, ElectionEnd::LeaderElected);
        let followed = first_election(&fresh, 4, ElectionEnd::AllFollowing);
        assert!(elected < followed);
        assert!(elected.is_some());

        let no_quorum = scenario("servers 3\nuntil 1s\nat 0s crash 1\nat 0s crash 2\n");
        assert_eq!(
            first_election(&no_quorum, 1, ElectionEnd::LeaderElected),
            None
        );
    }
}
