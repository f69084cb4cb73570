//! Tests of the liveness check for external implementations.

use raftworks_fuzz::external::Filter;
use raftworks_fuzz::swarm::external::generate;
use raftworks_harness::{Capabilities, FailureKind, Harness, Input, MessageInfo, Report, Timeouts};
use raftworks_scenario::recording::Recording;
use raftworks_sim::external::{External, Output};

use crate::core_adapter::CoreNode;
use crate::fixtures::{Tampered, Textbook, assert_contains, harness, harness_for, scenario};

const RESTART_ALL: &str = "servers 3\nuntil 2s\nat 1s crash all\nat 2s settle all\nat 2s write x=1";

/// Returns a library whose timer does not work after a restart.
fn never_campaigns_again() -> Tampered {
    Tampered {
        drops: |setup, input| {
            setup.incarnation > 0 && matches!(input, Input::Timer | Input::ElectionTimeout)
        },
        ..Tampered::new::<Textbook<false>>()
    }
}

fn loses_writes() -> Tampered {
    Tampered {
        drops: |_, input| matches!(input, Input::Propose(_)),
        ..Tampered::new::<CoreNode>()
    }
}

fn loses_reads() -> Tampered {
    Tampered {
        drops: |_, input| matches!(input, Input::Read(_)),
        ..Tampered::new::<CoreNode>()
    }
}

fn run(harness: &Harness, text: &str) -> Report {
    harness.run(&scenario(text))
}

#[track_caller]
fn assert_waived(report: &Report, reason: &str) {
    report.assert_passed();
    assert_contains(report, "Liveness Recovery was waived");
    assert_contains(report, &format!("Waived: Recovery in 1 of 1 run {reason}"));
}

#[test]
fn a_liveness_failure_is_shrunk_explained_and_reproduced_from_its_files() {
    let harness = harness(never_campaigns_again());
    let report = harness.fuzz();
    let failure = report.failure().unwrap();
    assert!(
        failure.kind == FailureKind::Liveness && failure.steps() <= 10,
        "{report}"
    );

    assert_contains(&report, "FAILED: Liveness in 1 of");
    assert_contains(&report, "no leader within");
    assert_contains(&report, "assumes election timeouts of 150 to 300 ms");
    assert_contains(&report, "; sent nothing");
    assert_contains(&report, r#".set_aside("liveness/no-leader")"#);

    let again = harness.run_file(failure.scenario_path.as_ref().unwrap());
    assert_eq!(again.failure().unwrap().detail, failure.detail);

    let text = std::fs::read_to_string(failure.recording_path.as_ref().unwrap()).unwrap();
    let (_, recovery) = Recording::parse(&text).unwrap().play().unwrap();
    assert_eq!(recovery.verdict().unwrap().to_string(), failure.detail);

    harness
        .ignore("liveness")
        .seeds(0..failure.seed + 1)
        .fuzz()
        .assert_passed();
}

#[test]
fn a_write_must_complete_and_members_must_catch_up() {
    let report = run(&harness(loses_writes()), RESTART_ALL);
    assert_contains(&report, "a client received no response");

    let is_deaf = Tampered {
        drops: |setup, _| setup.id == 3,
        ..Tampered::new::<CoreNode>()
    };
    let report = run(&harness(is_deaf), RESTART_ALL);
    assert_contains(&report, "S3 applied 0");
    assert!(!report.to_string().contains("differ"), "{report}");
}

/// S1 leads, and S3 misses its write.
const LAGGARD: &str = "
    servers 3
    at 10ms timeout 1
    at 100ms crash 3
    at 200ms write x=1 to 1
    at 1s settle all";

/// Returns a library whose servers ignore every input after a restart.
fn deaf_after_restart() -> Tampered {
    Tampered {
        drops: |setup, _| setup.incarnation > 0,
        ..Tampered::new::<Textbook<false>>()
    }
}

#[test]
fn only_a_server_that_is_behind_is_shown_with_its_last_request() {
    let report = run(&harness(deaf_after_restart()), LAGGARD);
    assert_contains(
        &report,
        "Last request to S3: AppendEntries { term: 1, prev_log_index: 0, prev_log_term: 0, \
         entries: 1, leader_commit: 1 } from S1 S3 has not replied.",
    );
    let text = report.to_string();
    assert_eq!(text.matches(" request to S").count(), 1, "{report}");
}

#[test]
fn an_undescribed_message_is_quoted_and_not_called_a_request() {
    let mut library = deaf_after_restart();
    library.capabilities.reports_messages = false;
    library.result = |_, result| {
        for output in &mut result.outputs {
            if let Output::Send { info, .. } = output {
                *info = MessageInfo::Other;
            }
        }
    };
    let report = run(&harness(library), LAGGARD);
    assert_contains(
        &report,
        "Last message to S3: Append { term: 1, prev_index: 0,",
    );
}

#[test]
fn a_request_is_shown_with_its_reply_and_marked_if_it_is_old() {
    let text = "servers 3\nat 10ms timeout 1\nat 1s settle all\nat 1s crash 1\nat 1s write x=1";
    let never_campaigns = Tampered {
        drops: |setup, input| setup.id > 1 && *input == Input::Timer,
        ..Tampered::new::<Textbook<false>>()
    };
    let report = run(&harness(never_campaigns), text);
    for id in [2, 3] {
        let exchange = format!(
            "Last request to S{id}, more than a second ago: AppendEntries {{ term: 1, \
             prev_log_index: 0, prev_log_term: 0, entries: 0, leader_commit: 0 }} from S1 \
             Reply: AppendEntriesReply {{ term: 1, success: true,"
        );
        assert_contains(&report, &exchange);
    }

    let report = run(&harness(never_campaigns_again()), RESTART_ALL);
    assert_contains(
        &report,
        "S1 has had no request from a server since it started.",
    );
}

#[test]
fn a_bare_quorum_must_recover_but_a_minority_need_not() {
    let harness = harness(never_campaigns_again());
    let quorum = run(&harness, &format!("{RESTART_ALL}\nat 2s crash 3"));
    assert_contains(&quorum, "servers 1 2 are healthy; ");

    assert_waived(
        &run(&harness, &format!("{RESTART_ALL}\nat 2s crash 2 3")),
        "The lasting faults",
    );
    assert_waived(
        &run(&harness, &format!("{RESTART_ALL}\nat 2s cut 1 -> 3")),
        "The lasting faults",
    );
}

#[test]
fn a_removed_server_may_disrupt_the_cluster() {
    let text = "
        servers 3
        until 3s
        at 0s crash 3
        at 2s remove 3
        at 2900ms crash 1 2
        at 3s settle all
        at 3s write x=1";

    // In the worst case, the removed server always times out first.
    let disrupted = Tampered {
        drops: |setup, input| setup.incarnation > 0 && setup.id < 3 && *input == Input::Timer,
        ..Tampered::new::<CoreNode>()
    };
    assert_waived(&run(&harness(disrupted), text), "A removed server");

    let undisturbed = Tampered {
        drops: |setup, input| setup.incarnation > 0 && *input == Input::Timer,
        ..Tampered::new::<CoreNode>()
    };
    assert_contains(&run(&harness(undisturbed), text), "FAILED: Liveness");
}

#[test]
fn a_read_may_wait_forever_for_a_leader_without_a_no_op() {
    let text = RESTART_ALL.replace("write x=1", "read x");
    let report = run(&harness(loses_reads()), &text);
    report.assert_passed();
    assert!(report.checked().contains(&"Liveness"));
}

#[test]
fn unanswered_reads_do_not_hold_up_the_last_reads() {
    let library = External::new(loses_reads());

    let mut failures = 0;
    for outcome in (0..30).map(|seed| generate(&library, seed, &Filter::default())) {
        let has_last_reads = outcome.world.scenario().to_string().contains(" log\n");
        let is_held_up = outcome.world.clients()[0].queued().next().is_some();
        let is_excused = outcome
            .liveness
            .is_some_and(|liveness| liveness.excuse.is_some());
        assert!(is_excused || !(has_last_reads && is_held_up));
        failures += u32::from(outcome.failure.is_some());
    }

    // The read outside the log is owed unless the run is excused or its leader changes.
    assert!(failures >= 25, "{failures}");
}

#[test]
fn liveness_is_checked_without_a_status() {
    let mut adapter = never_campaigns_again();
    adapter.capabilities = Capabilities {
        persistence: true,
        ..Capabilities::NONE
    };

    let report = run(&harness(adapter), RESTART_ALL);
    assert_contains(&report, "a client received no response");
}

#[test]
fn narrow_timeouts_excuse_only_a_slow_election() {
    let narrow = format!("election-timeout 150ms..160ms\n{RESTART_ALL}");
    let report = run(&harness(never_campaigns_again()), &narrow);
    assert_contains(&report, "no leader within");

    let report = run(&harness(loses_writes()), &narrow);
    assert_contains(&report, "a client received no response");

    let fixed = format!("election-timeout 200ms\n{RESTART_ALL}");
    let report = run(&harness_for::<Textbook<false>>(), &fixed);
    assert_contains(
        &report,
        "INCONCLUSIVE: no failures; 1 of 1 run inconclusive",
    );
    assert_contains(&report, "The cluster did not recover");
}

#[test]
fn a_server_that_the_scenario_has_stopped_is_no_suspect() {
    let mut library = loses_writes();
    library.capabilities.stalls = true;

    for fault in ["crash", "pause"] {
        let text =
            format!("servers 3\nuntil 3s\nat 2s settle all\nat 2s {fault} 2\nat 2s write y=1");
        let report = run(&harness(library.clone()), &text);
        assert_contains(&report, "FAILED: Liveness");
        assert!(!report.to_string().contains("S2 has sent"), "{report}");
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_correct_library_never_fails_however_narrow_its_timeouts_are() {
        for election_max_us in [150_000, 152_000, 157_500, 165_000, 180_000, 200_000] {
            let mut library = Tampered::new::<Textbook<false>>();
            library.capabilities.timeouts = Some(Timeouts {
                election_min_us: 150_000,
                election_max_us,
                heartbeat_us: 50_000,
            });

            for (sizes, seeds) in [(None, 100), (Some([7, 7]), 30)] {
                library.capabilities.cluster_sizes = sizes;
                let report = harness(library.clone()).seeds(0..seeds).fuzz();
                assert_eq!(report.verdict_counts().failed, 0, "{report}");

                if election_max_us >= 157_500 {
                    report.assert_passed();
                }
                if election_max_us == 150_000 && sizes.is_none() {
                    assert_contains(&report, "did not recover, which almost fixed timeouts");
                }
            }
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_request_that_a_healthy_leader_never_answers_is_a_failure_although_a_retry_succeeds() {
        let loses_some_writes = Tampered {
            drops: |_, input| matches!(input, Input::Propose(number) if number % 3 == 0),
            ..Tampered::new::<Textbook<false>>()
        };
        let report = harness(loses_some_writes)
            .shrink_runs(0)
            .seeds(0..200)
            .fuzz();
        assert_contains(&report, "; a write on S");
        assert_contains(&report, r#"("liveness/write")"#);

        let loses_some_reads = Tampered {
            drops: |_, input| matches!(input, Input::Read(number) if number % 3 == 0),
            ..Tampered::new::<CoreNode>()
        };
        let report = harness(loses_some_reads)
            .shrink_runs(0)
            .seeds(0..200)
            .fuzz();
        assert_contains(&report, "; a read on S");
        assert_contains(&report, r#"("liveness/read")"#);
    }
}
