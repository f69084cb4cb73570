//! Checks the quorum analysis against the simulator. Each case crashes random servers or partitions
//! the network, and asserts that writes keep committing exactly when the analysis predicts it.
//!
//! Set the `WHAT_IFS` environment variable to change the number of cases.

use std::cell::Cell;
use std::fmt::Write as _;
use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use raftworks_labs::quorum::tolerance::Quorums;
use raftworks_sim::{Host, Run, Scenario, Time};

/// The quorum rules of the cluster under test.
#[derive(Clone, Copy, Debug)]
enum Deciding {
    Majorities,
    /// The last server is a witness.
    WithWitness,
    /// The election quorum is this much larger than a majority, and the commit quorum
    /// correspondingly smaller.
    Flexible(u64),
}

fn deciding() -> impl Strategy<Value = Deciding> {
    prop_oneof![
        Just(Deciding::Majorities),
        Just(Deciding::WithWitness),
        (0..4_u64).prop_map(Deciding::Flexible),
    ]
}

/// Returns a scenario in which the servers in the bitmask `affected` crash or are partitioned from
/// the rest at 2 s.
fn scenario(servers: u64, deciding: Deciding, some: u8, is_cut: bool) -> String {
    let list = |wanted: u8| {
        let ids = (1..=servers).filter(|id| wanted & 1 << (id - 1) != 0);
        ids.map(|id| id.to_string()).collect::<Vec<_>>().join(" ")
    };
    let all = list(u8::MAX);
    let mut text = format!("servers {servers}\nclient pause 100ms\nuntil 10s\nmembers {all}");
    match deciding {
        Deciding::WithWitness if servers > 2 => write!(text, " witnesses {servers}").unwrap(),
        Deciding::Flexible(more) => {
            // Election quorums must overlap each other and every commit quorum.
            let election = (servers / 2 + 1 + more).min(servers);
            write!(text, " quorums {election} {}", servers + 1 - election).unwrap();
        }
        _ => {}
    }
    let some = list(some);
    match is_cut && some != all {
        _ if some.is_empty() => text.push('\n'),
        true => writeln!(text, "\nat 2s partition {some} | rest").unwrap(),
        false => writeln!(text, "\nat 2s crash {some}").unwrap(),
    }
    text
}

#[test]
fn what_the_laboratory_says_is_what_happens() {
    let cases = std::env::var("WHAT_IFS").ok();
    let cases = cases.map_or(150, |cases| cases.parse().expect("a number"));
    let config = Config {
        cases,
        failure_persistence: None,
        ..Config::default()
    };
    // Use a fixed seed so that the test is reproducible.
    let random = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let worked = Cell::new(0);
    let what_ifs = (2..=7_u64, deciding(), any::<u8>(), any::<bool>());
    let outcome = TestRunner::new_with_rng(config, random).run(
        &(what_ifs, any::<u64>()),
        |((servers, deciding, some, is_cut), seed)| {
            let text = scenario(servers, deciding, some, is_cut);
            let parsed = Scenario::parse(&text).expect("a scenario");
            let mut run = Run::new(Arc::new(parsed), seed);
            let committed = |run: &Run| run.world().hosts().iter().map(Host::committed).max();
            run.seek_time(Time(2_001_000));
            let world = run.world();
            let quorums = Quorums::of(world.hosts()[0].node().configuration()).unwrap();
            let predicted = quorums.outlook(&quorums.reach(world)).works;
            // Leave time for a new election, if one is possible.
            run.seek_time(Time(8_000_000));
            let before = committed(&run);
            run.seek_time(Time(10_000_000));
            prop_assert_eq!(predicted, committed(&run) > before, "{}", text);
            worked.set(worked.get() + u32::from(predicted));
            Ok(())
        },
    );
    outcome.unwrap();
    let worked = worked.get();
    assert!(worked > cases / 4 && worked < cases, "{worked} of {cases}");
}
