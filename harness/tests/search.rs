//! Tests of the search for failures.

use raftworks_harness::Harness;

use crate::core_adapter::CoreNode;

#[test]
fn our_core_passes_the_conformance_test() {
    Harness::new::<CoreNode>().conformance().assert_passed();
}

#[test]
fn our_core_passes_the_first_seeds() {
    let report = Harness::new::<CoreNode>().seeds(0..300).fuzz();
    report.assert_passed();
    assert_eq!(report.seeds(), 300);
}
