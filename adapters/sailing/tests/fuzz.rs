//! Tests sailing-proto in the simulator.

use raftworks_harness::Harness;
use sailing_adapter::Sailing;

/// The message with which the known bug stops a server. `findings.rs` reproduces it.
const KNOWN_BUG: &str = "poisoned: Some(CommittedTruncation)";

/// A rare failure, first at seed 769, whose cause may be in the library, the adapter or our checks.
const UNEXPLAINED: &str = "leader of term N, without persisting them";

#[test]
fn adapter_conforms() {
    Harness::new::<Sailing>().conformance().assert_passed();
}

#[test]
fn the_first_failure_is_the_known_bug() {
    let report = Harness::new::<Sailing>().shrink_runs(0).fuzz();
    let failure = report.failure().expect("a failure");
    assert!(failure.detail.contains(KNOWN_BUG), "{report}");
}

#[test]
fn short_search_finds_nothing_new() {
    Harness::new::<Sailing>()
        .set_aside(KNOWN_BUG)
        .set_aside(UNEXPLAINED)
        .seeds(0..1_000)
        .fuzz()
        .assert_passed();
}
