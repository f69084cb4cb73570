//! Tests that a run which leaves its test unfinished is never reported as a pass.

use raftworks_harness::{Capabilities, Input, Io, RaftNode, Setup, Verdict};

use crate::fixtures::{Textbook, assert_contains, harness_for, scenario};

/// A node that only polls its timer, so often that a run reaches the event limit.
struct Poller;

impl RaftNode for Poller {
    type Message = ();
    type Record = ();
    const NAME: &'static str = "poller";
    const CAPABILITIES: Capabilities = Capabilities::NONE;

    fn start(_: &Setup, _: &[()], io: &mut Io<Self>) -> Self {
        io.wake_after(2);
        Poller
    }

    fn step(&mut self, _: Input<()>, io: &mut Io<Self>) {
        io.wake_after(2);
    }
}

#[test]
fn a_search_whose_runs_hit_the_event_limit_is_inconclusive() {
    let report = harness_for::<Poller>().seeds(0..1).fuzz();
    assert_eq!(report.verdict(), Verdict::Inconclusive, "{report}");
    assert_eq!(report.verdict_counts().inconclusive, 1);
    assert_contains(
        &report,
        "1 inconclusive run, first with seed 0: the run reached the limit on the number of events",
    );
    assert_contains(
        &report,
        "INCONCLUSIVE: no failures; 1 of 1 run inconclusive",
    );
}

#[test]
#[should_panic(expected = "INCONCLUSIVE")]
fn assert_passed_rejects_an_inconclusive_run() {
    let too_short = scenario("servers 3\nuntil 1s\nat 2s settle");
    harness_for::<Textbook<false>>()
        .run(&too_short)
        .assert_passed();
}

#[test]
fn a_search_tolerates_a_tenth_of_inconclusive_runs_but_counts_them() {
    let harness = harness_for::<Textbook<false>>();
    let run = |text| harness.run_with_seed(&scenario(text), 7).result;
    let passed = run("servers 3\nuntil 1s");
    let never_settled = run("servers 3\nuntil 1s\nat 2s settle");
    let mut report = harness.empty_report();
    for _ in 0..9 {
        report.add(&passed);
    }
    report.add(&never_settled);
    assert_contains(&report, "PASSED: no failures; 1 of 10 runs inconclusive");
    report.add(&never_settled);
    assert_contains(
        &report,
        "INCONCLUSIVE: no failures; 2 of 11 runs inconclusive",
    );
}
