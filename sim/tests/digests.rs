//! The golden digests again, by the simulator alone: what a debug build, a release
//! build and WebAssembly (`labs/tests/digests.rs`, which can write them anew) agree on.
//!
//! `cargo test --release -p raftworks-sim --test digests` is the release build's part.

mod files;

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_sim::{Event, EventKind, Run, Scenario, World, swarm};

const GOLDEN: &str = include_str!("../../labs/tests/digests.txt");

/// What links and digests call a file: a chapter goes without its number.
fn key_of(name: &str) -> &str {
    let chapter = name.strip_prefix("chapters/");
    let key = chapter.and_then(|chapter| chapter.split_once('-'));
    key.map_or(name, |(_, key)| key)
}

/// How many events a run has, and its digest.
fn repeat(key: &str, seed: u64) -> (u64, String) {
    if key == "swarm" {
        let outcome = swarm::run(seed, &swarm::Profile::default());
        return (outcome.events, outcome.digest.to_string());
    }
    let mut files = files::scenario_files().into_iter();
    let file = files.find(|(name, _)| key_of(name) == key);
    let (_, text) = file.expect("a scenario of the project");
    let scenario = Arc::new(Scenario::parse(&text).expect("a scenario"));
    let mut run = Run::new(Arc::clone(&scenario), seed);
    run.seek_time(scenario.until);
    (run.moment(), run.world().digest().to_string())
}

#[test]
fn this_build_gets_the_events_that_every_build_gets() {
    let mut keys = BTreeSet::new();
    // The world without Raft is no part of the simulator.
    for line in GOLDEN.lines().filter(|line| !line.starts_with("worlds ")) {
        let words: Vec<&str> = line.split(' ').collect();
        let [key, seed, events, digest] = words[..] else {
            panic!("{line} is no name, seed, number of events and digest");
        };
        let seed = seed.parse().expect("a seed");
        let found = repeat(key, seed);
        assert_eq!(
            found,
            (events.parse().expect("a number"), digest.to_owned()),
            "{line}"
        );
        keys.insert(key);
    }
    assert!(GOLDEN.lines().count() >= 100, "that is what is promised");
    for (name, _) in files::scenario_files() {
        assert!(keys.contains(key_of(&name)), "{name} has no golden digest");
    }
}

/// Whatever happened before on this machine: a run depends on nothing else.
#[test]
fn a_seed_that_is_run_twice_gives_the_same_twice() {
    for seed in 1_000..1_010 {
        assert_eq!(repeat("swarm", seed), repeat("swarm", seed));
    }
}

/// Whether events tell their packets changes nothing in the run; and whoever compares
/// with the specification gets them.
#[test]
fn packets_that_are_left_out_change_nothing() {
    let profile = swarm::Profile::default();
    for seed in 0..5 {
        let scenario = Arc::new(swarm::scenario(seed, &profile));
        let mut whole = World::new(Arc::clone(&scenario), seed);
        let mut brief = whole.clone();
        brief.leave_packets_out();
        let mut refining = brief.clone();
        refining.set_refinement(true);
        for _ in 0..3_000 {
            let steps = [whole.step(), brief.step(), refining.step()];
            let [Some(whole), Some(brief), Some(refining)] = steps else {
                break;
            };
            let told = |event: &Event| match &event.kind {
                EventKind::Delivered { packet, .. } => Some(packet.is_some()),
                _ => None,
            };
            let arrives = told(whole).is_some();
            assert_eq!(told(whole), arrives.then_some(true));
            assert_eq!(told(brief), arrives.then_some(false));
            assert_eq!(told(refining), told(whole));
        }
        assert_eq!(brief.digest(), whole.digest());
        assert_eq!(refining.digest(), whole.digest());
        assert!(whole.events() > 100, "seed {seed} hardly begins");
    }
}
