//! Tests that a run which leaves its test unfinished is never reported as a pass.

use std::sync::Arc;
use std::time::Duration;

use raftworks_check::Property;
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_harness::{Capabilities, Harness, Input, Io, RaftNode, Setup, Verdict};
use raftworks_sim::external::{MembershipModel, MessageInfo, Output};

use crate::fixtures::{Tampered, Textbook, assert_contains, harness, harness_for, scenario};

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
    assert_contains(&report, "Reproduce: run this test with RAFTWORKS_SEEDS=0");
    assert_contains(&report, "INCONCLUSIVE: 1 seed, no failures; 1 inconclusive");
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

#[test]
fn a_default_search_needs_both_its_minute_and_200_seeds() {
    let harness = Harness::new::<Textbook<false>>();
    assert!(!harness.is_out_of_time(199, Duration::MAX));
    assert!(!harness.is_out_of_time(5000, Duration::from_secs(59)));
    assert!(harness.is_out_of_time(200, Duration::from_secs(60)));
    assert!(!harness.seeds(0..900).is_out_of_time(200, Duration::MAX));
}

#[test]
fn a_search_that_is_cut_short_is_inconclusive() {
    let harness = Harness::new::<Textbook<false>>();
    let interrupted = harness.clone().stop_flag(Arc::new(true.into()));
    assert_contains(
        &interrupted.clone().seeds(0..5).fuzz(),
        "INCONCLUSIVE: 1 seed, no failures; 4 seeds missing",
    );

    for harness in [interrupted, harness.time_limit(Duration::ZERO)] {
        assert_contains(
            &harness.fuzz(),
            "INCONCLUSIVE: 1 seed, no failures; the search was stopped before 200 seeds",
        );
        assert_contains(&harness.seeds(0..1).fuzz(), "PASSED: 1 seed, no failures");
    }
}

#[test]
fn a_guarantee_must_be_checked_or_turned_off() {
    let harness = harness_for::<Textbook<false>>()
        .capabilities(Capabilities {
            elections_only: true,
            ..Capabilities::NONE
        })
        .seeds(0..10);

    let report = harness.fuzz();
    assert_contains(
        &report,
        "INCONCLUSIVE: 10 seeds, no failures; never checked Liveness",
    );
    assert_contains(&report, "Add that, and declare `reports_status`.");

    let ignoring = harness.clone().ignore("liveness").fuzz();
    ignoring.assert_passed();
    assert_contains(
        &ignoring,
        "Waived: \"liveness\" You excluded these failures.",
    );
    assert!(ignoring.to_string().ends_with(" checks off"), "{ignoring}");

    let selecting = harness
        .only(ShrinkTarget::Violates(Property::RunsOn))
        .fuzz();
    selecting.assert_passed();
    assert_contains(&selecting, "Waived: Everything but No Panic");
}

#[test]
fn each_check_that_is_off_has_a_remedy() {
    let elections = Capabilities {
        reports_status: true,
        elections_only: true,
        ..Capabilities::NONE
    };
    let with_rpcs = Capabilities {
        reports_messages: true,
        elections_only: false,
        ..elections
    };
    let with_disk = Capabilities {
        persistence: true,
        ..with_rpcs
    };

    for (capabilities, remedy) in [
        (with_rpcs, "`reports_log`"),
        (elections, "`reports_messages`"),
        (elections, "`elections_only`"),
        (with_rpcs, "`persistence`"),
        (elections, "`snapshots`"),
        (elections, "`membership`"),
        (with_rpcs, "Not exercised"),
        (with_disk, "`voted_for`"),
    ] {
        let hides_vote = Tampered {
            capabilities,
            result: |_, result| {
                if let Some(status) = &mut result.status {
                    status.voted_for = None;
                }
            },
            ..Tampered::new::<Textbook<false>>()
        };
        let report = harness(hides_vote).run(&scenario("servers 3\nuntil 1s"));
        assert_contains(&report, remedy);

        // No adapter can turn these on.
        assert!(!report.to_string().contains("Storage Rules"), "{report}");
        assert!(
            report
                .unchecked()
                .iter()
                .any(|(name, _)| *name == "Storage Rules")
        );
    }
}

#[test]
fn reading_back_finds_a_lost_write_that_no_other_check_sees() {
    // A sole server that loses its state after each command contradicts no other.
    let harness = harness(Tampered {
        capabilities: Capabilities {
            cluster_sizes: Some([1, 1]),
            ..Capabilities::NONE
        },
        result: |_, result| result.outputs.push(Output::Restore(0)),
        ..Tampered::new::<Textbook<false>>()
    });

    let mut has_read_back = false;
    for trial in (0..30).map(|seed| harness.run_seed(seed)) {
        // A run gets its last reads only if nothing has failed before.
        has_read_back |= trial.scenario().to_string().contains("read w log");
        assert!(trial.result.failure.unwrap().kind.is_harm());
    }
    assert!(has_read_back);
}

#[test]
fn a_leader_that_wins_its_term_again_must_have_the_acknowledged_writes() {
    let text = "
        servers 3
        until 3s
        election-timeout 10s..11s
        at 1ms timeout 1
        at 300ms write x=1
        at 1s wipe 1 2
        at 2s restart 1 2
        at 2100ms timeout 1";

    let report = harness_for::<Textbook<false>>()
        .only(ShrinkTarget::from_name("Leader Completeness").unwrap())
        .run(&scenario(text));
    assert_contains(&report, "S1, leader of term 1, lacks entry");
}

#[test]
fn undescribed_votes_do_not_count_as_checked() {
    let library = Tampered {
        result: |_, result| {
            for output in &mut result.outputs {
                if let Output::Send { info, .. } = output
                    && matches!(info, MessageInfo::RequestVoteReply { .. })
                {
                    *info = MessageInfo::Other;
                }
            }
        },
        ..Tampered::new::<Textbook<false>>()
    };

    let report = harness(library).seeds(0..10).fuzz();
    assert_contains(&report, "no failures; 4 checks off");
    assert_contains(
        &report,
        "One Vote per Term; Vote Durable; Up-to-Date Vote; Quorum for Leadership No granted vote",
    );
}

#[test]
fn a_declared_feature_that_is_never_used_leaves_its_guarantee_unchecked() {
    let library = Tampered {
        capabilities: Capabilities {
            reads: true,
            snapshots: true,
            membership: MembershipModel::OnAppend,
            ..Textbook::<false>::CAPABILITIES
        },
        drops: |setup, _| !setup.voters.contains(&setup.id),
        result: |input, result| {
            if let Some(&Input::Read(read)) = input {
                result.outputs.push(Output::Reject(read));
            }
        },
        ..Tampered::new::<Textbook<false>>()
    };

    let report = harness(library).ignore("liveness/read").seeds(0..50).fuzz();
    assert_eq!(report.verdict(), Verdict::Inconclusive, "{report}");
    for part in [
        "never checked Linearizability with `reads`",
        "`snapshots` No snapshot was restored.",
        "`membership` No run ended with changed voters.",
    ] {
        assert_contains(&report, part);
    }
}
