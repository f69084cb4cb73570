//! Runs openraft in the simulator.

use std::thread;

use openraft_adapter::{OpenRaft, Options};
use raftworks_harness::{Adapter, Capabilities, FailureKind, Harness, Input, Property, Setup};
use raftworks_sim::external::{Implementation, Node, NodeError, Opaque, StepResult};

/// openraft skips joint consensus in some changes of two voters, such as from {2, 3} to {1, 3}.
const DIRECT_CHANGE: &str = "configuration-preconditions/one-voter";

fn harness(options: Options) -> Harness {
    let adapter =
        Adapter::with_start(move |setup, disk, io| OpenRaft::start_with(options, setup, disk, io));
    Harness::with_implementation(adapter)
        .fail_fast(true)
        .set_aside(DIRECT_CHANGE)
}

#[test]
fn the_adapter_conforms() {
    Harness::new::<OpenRaft>().conformance().assert_passed();
}

#[test]
fn a_short_search_passes() {
    let report = harness(Options::default()).seeds(0..100).fuzz();
    report.assert_passed();
}

#[test]
#[ignore = "takes minutes"]
fn a_long_search_passes() {
    let report = harness(Options::default()).seeds(0..20_000).fuzz();
    report.assert_passed();
}

#[test]
fn the_search_finds_a_storage_that_acknowledges_before_it_flushes() {
    let options = Options {
        acknowledge_before_flush: true,
    };
    let report = harness(options).seeds(0..10).count_failures();

    let expected = FailureKind::Violation(Property::AckTruthful);
    let counts = report.failure_counts();
    assert!(
        counts.iter().any(|count| count.kind == expected),
        "{report}"
    );
}

#[test]
fn a_seed_always_has_the_same_digest() {
    assert_same_digests(&Harness::new::<OpenRaft>(), 20);
}

#[test]
#[ignore = "takes minutes"]
fn many_seeds_always_have_the_same_digest() {
    assert_same_digests(&Harness::new::<OpenRaft>(), 500);
}

#[test]
fn nodes_can_move_between_threads() {
    assert_same_digests(&Harness::with_implementation(Migrating), 3);
}

/// Compares the runs of `other` with those of the plain adapter.
fn assert_same_digests(other: &Harness, seeds: u64) {
    let plain = Harness::new::<OpenRaft>();
    for seed in 0..seeds {
        let first = plain.run_seed(seed).result;
        let second = other.run_seed(seed).result;
        assert!(first.events > 0, "seed {seed}");
        assert_eq!(first.digest, second.digest, "seed {seed}");
    }
}

/// The adapter, with each step on a new thread.
struct Migrating;

struct MigratingNode(Box<dyn Node>);

impl Implementation for Migrating {
    fn name(&self) -> &str {
        "openraft on many threads"
    }

    fn capabilities(&self) -> Capabilities {
        Adapter::<OpenRaft>::new().capabilities()
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let (node, result) = Adapter::<OpenRaft>::new().start(setup, disk)?;
        Ok((Box::new(MigratingNode(node)), result))
    }
}

impl Node for MigratingNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        thread::scope(|scope| scope.spawn(|| self.0.step(now_us, input)).join().unwrap())
    }
}
