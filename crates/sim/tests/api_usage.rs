//! Tests for the ways in which the simulator calls the Raft library: batched inputs, API fuzzing
//! and torn writes.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_check::Property;
use raftworks_scenario::{Scenario, ScenarioWorld, parse_action};
use raftworks_sim::{EventKind, Time};

const BUSY_CLUSTER: &str = "\
servers 3
option snapshots 10
option chunk 16
client every 2ms..4ms outstanding 8 reads 30%
at 600ms crash follower
at 900ms restart down
at 1300ms crash leader
at 1600ms restart down
";

/// Runs the busy cluster for two seconds, calling `observe` after each event.
fn run(options: &str, seed: u64, mut observe: impl FnMut(&ScenarioWorld)) -> ScenarioWorld {
    let scenario = Scenario::parse(&format!("{BUSY_CLUSTER}{options}")).expect("a scenario");
    let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
    while world.next_event_by(Time(2_000_000)).is_some() {
        observe(&world);
    }
    assert_eq!(world.violations(), [], "seed {seed}");
    world
}

#[test]
fn poll_delay_batches_several_proposals_into_one_write() {
    let largest_write = |options| {
        let mut largest = 0;
        run(options, 1, |world| {
            let leader = world.leader().and_then(|id| world.host(id));
            let sizes = leader
                .into_iter()
                .flat_map(|host| host.disk().pending())
                .filter_map(|write| write.log.map(|log| log.last.0 + 1 - log.first.0));
            largest = largest.max(sizes.max().unwrap_or(0));
        });
        largest
    };

    assert_eq!(largest_write(""), 1);
    assert!(largest_write("option poll-delay 20ms\n") > 2);
}

#[test]
fn polls_are_not_delayed_in_the_recovery_phase() {
    let mut last_poll = Time(0);
    run("option poll-delay 5ms\nat 1s settle\n", 1, |world| {
        if let Some(EventKind::Polled { .. }) = world.last_event().map(|event| &event.kind) {
            last_poll = world.now();
        }
    });

    assert!(
        (900_000..=1_005_000).contains(&last_poll.0),
        "{last_poll:?}"
    );
}

#[test]
fn api_fuzzing_varies_restarts_and_snapshots() {
    let variations = |options: &str| {
        // Entries that a leader keeps for a follower would look like a skipped compaction.
        let options = &format!("{options}option limit trailing-bytes 1\n");
        let mut seen = BTreeSet::new();
        for seed in 0..8 {
            let world = run(options, seed, |world| {
                for host in world.hosts() {
                    if !host.is_up() && host.node().last_applied().0 > 0 {
                        seen.insert("durable state machine");
                    }
                    let covered = host.disk().snapshot().map(|snapshot| snapshot.last.index);
                    let first = host.disk().entries().next().map(|entry| entry.index);
                    if first.is_some() && first <= covered {
                        seen.insert("skipped compaction");
                    }
                }
            });
            assert!(world.evaluations(Property::ApiContract) > 0);
        }
        seen.len()
    };

    assert_eq!(variations(""), 0);
    assert_eq!(
        variations("option api-fuzzing on\noption poll-delay 2ms\n"),
        2
    );
}

#[test]
fn server_recovers_from_a_crash_at_any_step_of_installing_a_snapshot() {
    let text = "servers 3\noption snapshots 10\nclient pause 5ms\n\
                at 10ms timeout 1\nat 300ms crash 3\nat 1s restart 3\n";
    let scenario = Arc::new(Scenario::parse(text).expect("a scenario"));
    let act = |world: &mut ScenarioWorld, text: &str| {
        world.act(world.now(), parse_action(text).expect("an action"));
    };

    let mut outcomes = BTreeSet::new();
    for seed in 0..30 {
        let mut world = ScenarioWorld::new(Arc::clone(&scenario), seed);
        let installs = |world: &ScenarioWorld| {
            let oldest = world.hosts()[2].disk().pending().next();
            world.now() > Time(1_000_000) && oldest.is_some_and(|write| write.compact.is_some())
        };
        while !installs(&world) {
            world.next_event_by(Time(2_000_000)).expect("a snapshot");
        }

        let before = world.hosts()[2].disk().snapshot().cloned();
        act(&mut world, "crash 3 torn");
        let disk = world.hosts()[2].disk();
        outcomes.insert((
            disk.snapshot() != before.as_ref(),
            disk.entries().count() > 0,
        ));

        let committed = world.hosts()[0].committed();
        act(&mut world, "restart 3");
        while world.next_event_by(Time(2_000_000)).is_some() {}
        assert!(world.hosts()[2].node().last_applied() > committed);
        assert_eq!(world.violations(), [], "seed {seed}");
    }

    // The snapshot was installed, with and without deleting the old log, or was not installed.
    for outcome in [(true, true), (true, false), (false, true)] {
        assert!(outcomes.contains(&outcome), "{outcomes:?}");
    }
}
