//! Checks the quorum analysis against the simulator. Each case crashes random servers or partitions
//! the network, and asserts that writes keep committing exactly when the analysis predicts it.
//!
//! Set the `WHAT_IFS` environment variable to change the number of cases.

use std::cell::Cell;
use std::fmt::Write as _;
use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use raftworks_labs::quorum::state::ClusterState;
use raftworks_labs::quorum::tolerance::QuorumSystem;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{Host, Time};

/// The quorum rules of the cluster under test.
#[derive(Clone, Copy, Debug)]
enum QuorumKind {
    Majorities,
    /// The election quorum is this much larger than a majority, and the commit quorum
    /// correspondingly smaller.
    Flexible(u64),
}

fn quorum_kind() -> impl Strategy<Value = QuorumKind> {
    prop_oneof![
        Just(QuorumKind::Majorities),
        (0..4_u64).prop_map(QuorumKind::Flexible),
    ]
}

/// Returns a scenario in which the servers in the bitmask `affected` crash or are partitioned from
/// the rest at 2 s.
fn scenario(servers: u64, quorum_kind: QuorumKind, affected: u8, is_partition: bool) -> String {
    let list = |mask: u8| {
        let ids = (1..=servers).filter(|id| mask & 1 << (id - 1) != 0);
        ids.map(|id| id.to_string()).collect::<Vec<_>>().join(" ")
    };
    let all = list(u8::MAX);
    let mut text = format!("servers {servers}\nclient pause 100ms\nuntil 10s\nmembers {all}");
    match quorum_kind {
        QuorumKind::Flexible(extra) => {
            // Election quorums must overlap each other and every commit quorum.
            let election = (servers / 2 + 1 + extra).min(servers);
            write!(text, " quorums {election} {}", servers + 1 - election).unwrap();
        }
        QuorumKind::Majorities => {}
    }
    let affected = list(affected);
    match is_partition && affected != all {
        _ if affected.is_empty() => text.push('\n'),
        true => writeln!(text, "\nat 2s partition {affected} | rest").unwrap(),
        false => writeln!(text, "\nat 2s crash {affected}").unwrap(),
    }
    text
}

#[test]
fn predicted_availability_matches_the_simulation() {
    let cases = std::env::var("WHAT_IFS").ok();
    let cases = cases.map_or(150, |cases| cases.parse().expect("a number"));
    let config = Config {
        cases,
        failure_persistence: None,
        ..Config::default()
    };
    // Use a fixed seed so that the test is reproducible.
    let rng = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let available_cases = Cell::new(0);
    let inputs = (2..=7_u64, quorum_kind(), any::<u8>(), any::<bool>());
    let outcome = TestRunner::new_with_rng(config, rng).run(
        &(inputs, any::<u64>()),
        |((servers, quorum_kind, affected, is_partition), seed)| {
            let text = scenario(servers, quorum_kind, affected, is_partition);
            let parsed = Scenario::parse(&text).expect("a scenario");
            let mut run = Run::new(Arc::new(parsed), seed);
            let committed = |run: &Run| run.world().hosts().iter().map(Host::committed).max();
            run.seek_time(Time(2_001_000));
            let world = run.world();
            let quorums = QuorumSystem::of(world.hosts()[0].node().configuration()).unwrap();
            let predicted = ClusterState::of(world).assess(&quorums).is_ok();
            // Leave time for a new election, if one is possible.
            run.seek_time(Time(8_000_000));
            let before = committed(&run);
            run.seek_time(Time(10_000_000));
            prop_assert_eq!(predicted, committed(&run) > before, "{}", text);
            available_cases.set(available_cases.get() + u32::from(predicted));
            Ok(())
        },
    );
    outcome.unwrap();
    let available_cases = available_cases.get();
    assert!(
        available_cases > cases / 4 && available_cases < cases,
        "{available_cases} of {cases}"
    );
}
