//! How long a cluster is without a leader: the same scenario, with many seeds.

use std::sync::Arc;

use raftworks_sim::outlook::{Outlook, Standing};
use raftworks_sim::{Host, Scenario, ServerId, World};

/// A run that takes more events than this is given up.
const MOST_EVENTS: u64 = 10_000_000;

/// When somebody leads again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Until {
    /// As soon as the votes are there.
    Elected,
    /// When all servers that run have heard from the new leader.
    AllFollow,
}

/// What happened until somebody led.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Outage {
    /// How long it took, in virtual microseconds; none if the scenario ended before.
    pub length_us: Option<u64>,
    /// How many messages were sent.
    pub messages: u64,
}

/// Runs a scenario until the cluster has a leader for the first time.
pub fn first_outage(scenario: &Arc<Scenario>, seed: u64, until: Until) -> Outage {
    let mut world = World::new(Arc::clone(scenario), seed);
    world.leave_packets_out();
    let mut messages = 0;
    while world.next_time().is_some_and(|time| time <= scenario.until)
        && world.events() < MOST_EVENTS
    {
        messages += world.step().map_or(0, |event| event.sent.len() as u64);
        let leads = match until {
            Until::Elected => leader(&world).is_some(),
            Until::AllFollow => all_follow(&world),
        };
        if leads {
            let length_us = Some(world.now().0);
            return Outage {
                length_us,
                messages,
            };
        }
    }
    Outage {
        length_us: None,
        messages,
    }
}

/// Where one run's crash falls between two heartbeats, as a part of the time between them:
/// every moment is as likely as every other.
pub(crate) fn moment_of(run: u64) -> f64 {
    const GOLDEN: f64 = 0.618_033_988_749_895;
    (run as f64 * GOLDEN).fract()
}

/// The same scenario, with what waits for a while waiting up to a heartbeat longer. Without
/// that, what happens a second after an election always happens just after a heartbeat.
pub(crate) fn at_any_moment(scenario: &Scenario, run: u64) -> Scenario {
    let mut scenario = scenario.clone();
    let longer_us = (moment_of(run) * scenario.cluster.heartbeat_us as f64) as u64;
    for step in scenario.steps.iter_mut().filter(|step| step.delay_us > 0) {
        step.delay_us += longer_us;
    }
    scenario
}

/// Every time that the cluster was without a leader after it had one, in virtual
/// microseconds: from the moment when the leader is gone, or reaches no majority, until all
/// members that run follow one that does. None for a time that lasts until the end.
pub fn outages(scenario: &Arc<Scenario>, seed: u64) -> Vec<Option<u64>> {
    let (mut outages, mut since, mut had_one) = (Vec::new(), None, false);
    let scenario = Arc::new(at_any_moment(scenario, seed));
    watch(&scenario, seed, |world| {
        let now = world.now().0;
        match since {
            Some(from) if serves(world) && all_follow(world) => {
                outages.push(Some(now - from));
                since = None;
            }
            None if had_one && !serves(world) => since = Some(now),
            _ => had_one |= serves(world),
        }
    });
    outages.extend(since.map(|_| None));
    outages
}

/// Runs a scenario to its end, and looks at the cluster after each event.
pub(crate) fn watch(scenario: &Arc<Scenario>, seed: u64, mut look: impl FnMut(&World)) -> World {
    let mut world = World::new(Arc::clone(scenario), seed);
    world.leave_packets_out();
    while world.next_time().is_some_and(|time| time <= scenario.until)
        && world.events() < MOST_EVENTS
    {
        world.step();
        look(&world);
    }
    world
}

/// Whether somebody leads who can commit what is written.
pub(crate) fn serves(world: &World) -> bool {
    matches!(Outlook::new(world).standing(), Standing::Serves(_))
}

/// Who leads, and does something.
fn leader(world: &World) -> Option<ServerId> {
    let leader = world.host(world.leader()?)?;
    (leader.is_up() && !leader.is_paused()).then(|| leader.id())
}

/// Whether all members that run have heard of the leader. Who was removed hears nothing.
fn all_follow(world: &World) -> bool {
    let Some(leader) = leader(world) else {
        return false;
    };
    let members = world.host(leader).map(|host| host.server().configuration());
    let is_member = |id| members.is_some_and(|members| members.contains(id));
    let runs = |host: &&Host| host.is_up() && !host.is_paused() && is_member(host.id());
    let mut running = world.hosts().iter().filter(runs);
    running.all(|host| host.server().leader() == Some(leader))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scenario(text: &str) -> Arc<Scenario> {
        Arc::new(Scenario::parse(text).unwrap())
    }

    #[test]
    fn a_crash_of_the_leader_is_an_outage() {
        let crashes = scenario("servers 3\nuntil 3s\nwhen leader after 1s crash leader\n");
        let found = outages(&crashes, 1);
        let [Some(length_us)] = found[..] else {
            panic!("{found:?}");
        };
        assert!((100_000..900_000).contains(&length_us), "{length_us}");
        // Nobody is left to lead.
        let ends = scenario("servers 1\nuntil 3s\nwhen leader after 1s crash leader\n");
        assert_eq!(outages(&ends, 1), [None]);
        assert_eq!(outages(&scenario("servers 3\nuntil 3s\n"), 1), []);
        // Who was removed goes on running, and follows nobody.
        let removes = scenario("servers 5\nuntil 5s\nwhen leader after 1s remove leader\n");
        assert!(matches!(outages(&removes, 1)[..], [Some(_)]));
        // A leader without a majority is none.
        let alone = scenario("servers 3\nuntil 3s\nwhen leader after 1s crash followers\n");
        assert_eq!(outages(&alone, 1), [None]);
        // Who is paused leads nobody.
        let pauses = scenario("servers 3\nuntil 3s\nwhen leader after 1s pause leader\n");
        assert_eq!(outages(&pauses, 1).len(), 1);
    }

    #[test]
    fn who_was_elected_is_heard_of_later() {
        let fresh = scenario("servers 5\nuntil 3s\n");
        let elected = first_outage(&fresh, 4, Until::Elected);
        let follow = first_outage(&fresh, 4, Until::AllFollow);
        assert!(elected.length_us < follow.length_us);
        assert!(elected.messages >= 8);
        let nobody = scenario("servers 3\nuntil 1s\nat 0s crash 1\nat 0s crash 2\n");
        assert_eq!(first_outage(&nobody, 1, Until::Elected).length_us, None);
    }
}
