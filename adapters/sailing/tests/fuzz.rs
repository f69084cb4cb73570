//! Tests sailing-proto in the simulator.

use raftworks_harness::{Failure, Harness, Scenario};
use sailing_adapter::Sailing;

/// The symptoms of the known bugs, which `findings.rs` reproduces.
const LATE_APPEND: &str = "poisoned: Some(CommittedTruncation)";
const LATE_SNAPSHOT: &str = "poisoned: Some(OrphanedLog)";
const REMOVED_LEADER: &str = "liveness/removed-voter";

/// Returns a harness that passes over the known bugs.
fn harness() -> Harness {
    Harness::new::<Sailing>()
        .set_aside(LATE_APPEND)
        .set_aside(LATE_SNAPSHOT)
        .set_aside(REMOVED_LEADER)
}

fn has_symptom(failure: &Failure, symptom: &str) -> bool {
    match failure.cause {
        Some(cause) => cause.to_string() == symptom,
        None => failure.detail.contains(symptom),
    }
}

/// Runs a scenario without a worker thread, whose coverage marks a test would not see.
fn assert_passes_on_this_thread(text: &str) {
    let scenario = Scenario::parse(text).unwrap();
    let harness = Harness::new::<Sailing>();
    let trial = harness.run_with_seed(&scenario, scenario.seed);
    harness.explain(&trial).assert_passed();
}

#[test]
fn adapter_conforms() {
    Harness::new::<Sailing>().conformance().assert_passed();
}

#[test]
fn the_search_finds_each_frequent_bug_before_any_other_failure() {
    for (wanted, other) in [(LATE_APPEND, REMOVED_LEADER), (REMOVED_LEADER, LATE_APPEND)] {
        let report = Harness::new::<Sailing>()
            .fail_fast(true)
            .set_aside(other)
            .seeds(Harness::DEFAULT_SEEDS)
            .shrink_runs(0)
            .fuzz();
        let failure = report.failure().expect("a failure");
        assert!(has_symptom(failure, wanted), "{report}");
    }
}

#[test]
fn a_removed_leader_is_named_as_such() {
    let report = Harness::new::<Sailing>().run_file("tests/removed-leader.raft");
    let failure = report.failure().expect("a failure");
    assert!(has_symptom(failure, REMOVED_LEADER), "{report}");
}

#[test]
fn snapshots_that_overtake_the_log_cause_no_false_alarm() {
    {
        cov_mark::check!(snapshot_is_durable_but_log_is_kept);
        assert_passes_on_this_thread(include_str!(
            "snapshot-acknowledged-without-installing.raft"
        ));
    }
    {
        cov_mark::check!(snapshot_replaced_unwritten_entries);
        assert_passes_on_this_thread(include_str!("snapshot-replaces-unwritten-entry.raft"));
    }
}

#[test]
fn a_read_does_not_wait_for_a_membership_change_that_the_adapter_skips() {
    let text = "servers 2\nuntil 2s\nat 800ms reconfigure 2\nat 1500ms read x index to 2\n\
                expect exactly 1 reply from 1500ms to 2s";
    let scenario = Scenario::parse(text).unwrap();
    Harness::new::<Sailing>().run(&scenario).assert_passed();
}

#[test]
fn short_search_finds_nothing_new() {
    harness().seeds(0..1_000).fuzz().assert_passed();
}

#[test]
#[ignore = "takes minutes"]
fn long_search_finds_nothing_new() {
    harness().seeds(0..20_000).fuzz().assert_passed();
}
