//! Regression tests from bug reports against Raftworks and other Raft implementations.

use std::sync::Arc;

use raftworks_check::Property;
use raftworks_check::liveness::RecoveryMonitor;
use raftworks_fuzz::swarm;
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Run, Scenario};
use raftworks_sim::{EventKind, ServerId};

/// The result of running a scenario to its end.
struct Outcome {
    expectations: Vec<ExpectationResult>,
    /// The reason for each skipped action.
    skipped: Vec<String>,
    run: Run,
}

fn play(text: &str) -> Outcome {
    let scenario = Arc::new(Scenario::parse(text).unwrap_or_else(|error| panic!("{error}")));
    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    let mut checker = ExpectationChecker::new(Arc::clone(&scenario));

    let mut skipped = Vec::new();
    checker.observe(run.world());
    while run.next_event_by(scenario.until).is_some() {
        checker.observe(run.world());
        if let Some(EventKind::Acted {
            skipped: Some(why), ..
        }) = run.world().last_event().map(|event| &event.kind)
        {
            skipped.push(why.to_string());
        }
    }

    Outcome {
        expectations: checker.finish(run.world()),
        skipped,
        run,
    }
}

macro_rules! scenario_tests {
    ($($name:ident: $file:literal,)*) => {$(
        #[test]
        fn $name() {
            let outcome = play(include_str!(concat!("reported/", $file, ".raft")));
            for verdict in outcome.expectations {
                assert!(verdict.holds, "{}: {}", verdict.text, verdict.detail());
            }
            assert_eq!(outcome.skipped, [""; 0]);
            assert_eq!(outcome.run.world().violations(), []);
        }
    )*};
}

scenario_tests! {
    isolating_a_second_server_keeps_the_first_isolated: "isolate-two",
    slow_disk_during_a_snapshot_keeps_the_leader: "slow-disk-during-a-snapshot",
    frequent_snapshots_do_not_starve_a_slow_disk: "snapshots-faster-than-a-disk",
    immediately_refused_read_produces_an_event: "read-refused-at-once",
    timeout_action_uses_pre_vote_when_enabled: "timeout-under-pre-vote",
    lease_reads_succeed_after_a_failed_transfer: "lease-reads-after-a-failed-handover",
    repeated_steps_also_repeat_their_follow_up_actions: "crash-again-and-again",
    followers_queue_for_snapshots: "waits-for-its-snapshot",
    old_replies_do_not_strand_a_server_that_rejoins: "old-reply-after-rejoining",
    trailing_entries_never_fill_the_log: "trailing-entries-above-the-limits",
    new_server_is_promoted_under_steady_writes: "new-server-under-load",
    regressed_follower_still_confirms_leadership: "regressed-follower-confirms-a-read",
    disks_slower_than_the_timeout_elect_no_leader: "all-disks-slower-than-the-timeout",
    resent_write_succeeds: "resent-write-succeeds",
}

#[test]
fn settle_ignores_what_a_lost_server_has_committed() {
    let outcome = play(include_str!(
        "reported/lost-server-has-a-later-snapshot.raft"
    ));
    assert_eq!(outcome.skipped, [""; 0]);

    let world = outcome.run.world();
    let healed = world.healed_quorum().unwrap();
    assert_eq!(healed.servers, [ServerId(1), ServerId(2)]);
    assert_eq!(world.leader(), Some(ServerId(1)));
}

#[test]
fn newest_survivor_can_lack_an_entry_that_another_has_applied() {
    let outcome = play(include_str!(
        "reported/newest-survivor-lacks-a-committed-entry.raft"
    ));
    for verdict in outcome.expectations {
        assert!(verdict.holds, "{}: {}", verdict.text, verdict.detail());
    }
    assert_eq!(outcome.skipped, [""; 0]);
}

#[test]
fn campaign_action_skips_pre_vote() {
    let text = "servers 3\noption pre-vote on\nuntil 1s\nat 10ms timeout 1\nat 500ms campaign 2\n\
                expect leader 2 by 700ms\n";
    assert!(play(text).expectations[0].holds);
}

#[test]
fn failure_details_explain_the_mismatch() {
    let cases = [
        (
            include_str!("reported/answer-after-a-write.raft"),
            "at 2.000 s: the last response was for a write (x=1), not a read",
        ),
        (
            include_str!("reported/voters-without-a-leader.raft"),
            "at 1.100 s: there is no leader; S1: voters 2 3",
        ),
    ];
    for (text, expected) in cases {
        let detail = play(text).expectations[0].detail();
        assert!(detail.starts_with(expected), "{detail}");
    }
}

#[test]
fn skipped_actions_report_the_correct_reason() {
    let skipped = play(include_str!("reported/skipped-without-a-true-reason.raft")).skipped;
    assert_eq!(
        skipped,
        [
            "S1 is the leader and has no election timer",
            "there is no backup of S2's disk",
            "S4 is not eligible to be leader, so it cannot start an election",
            "S3 is down",
            "S3 is down",
            "your client has no pending request",
        ]
    );
}

/// Returns whether the quorum healed by `settle` meets the liveness requirements.
fn recovers(text: &str) -> bool {
    let scenario = Arc::new(Scenario::parse(text).expect("a scenario"));
    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    let mut recovery = RecoveryMonitor::default();
    while recovery.verdict().is_none() && run.step_forward().is_some() {
        recovery.observe(run.world());
    }
    let verdict = recovery.verdict().expect("something is certain");
    verdict.holds()
}

#[test]
fn failure_to_recover_after_settle_is_detected() {
    assert!(!recovers(include_str!("reported/settle-is-judged.raft")));
    assert!(recovers("servers 3\nuntil 30s\nat 1s settle\n"));
}

#[test]
fn log_limit_without_snapshots_voids_the_liveness_guarantee() {
    let full = "servers 1\noption limit log-entries 19\nclient pause 10ms\nat 10s settle\n";
    assert!(recovers(full));
}

/// A candidate that cannot win keeps preempting the one that can, which delays the election.
#[test]
fn delayed_election_is_not_a_liveness_failure() {
    assert!(recovers(include_str!("reported/no-leader-in-time.raft")));
}

#[test]
fn timers_from_earlier_settings_may_delay_the_election() {
    assert!(recovers(include_str!(
        "reported/timer-outlasts-its-timeout.raft"
    )));
    assert!(recovers(include_str!(
        "reported/timer-outlasts-its-backoff.raft"
    )));
}

#[test]
fn cluster_recovers_when_only_a_learner_can_win() {
    assert!(recovers(include_str!(
        "reported/only-a-learner-could-win.raft"
    )));
}

/// The healed quorum must make progress despite faults elsewhere and messages still in flight.
#[test]
fn healed_majority_recovers_despite_remaining_faults() {
    assert!(recovers(include_str!(
        "reported/leader-with-a-stopped-clock.raft"
    )));
    assert!(recovers(include_str!("reported/change-on-its-way.raft")));
}

#[test]
fn digest_covers_every_link_parameter() {
    let digest = |change: &str| {
        let text = format!("servers 3\nuntil 1ms\nat 0s set 1 -> 2 {change}\n");
        play(&text).run.world().digest()
    };
    let changes = [
        "corrupt 1%",
        "jitter 1ms",
        "stragglers 1% 1ms..2ms",
        "bandwidth 5",
        "capacity 5",
    ];
    for change in changes {
        assert_ne!(digest("loss 1%"), digest(change));
        assert_ne!(digest("corrupt 2%"), digest(change));
    }
}

#[test]
fn curly_quotes_are_accepted() {
    let straight_quotes = "title \"It says “no”\"\nservers 3\n";
    let curly = "title “It says 'no'”\nservers 3\nat 1s say „Hallo“\n";
    let titles =
        [straight_quotes, curly].map(|text| Scenario::parse(text).expect("a scenario").title);
    assert_eq!(titles, ["It says “no”", "It says 'no'"]);
}

#[test]
fn counted_events_accept_plural_forms() {
    let text = "servers 3\nuntil 1s\nexpect at-least 0 replies from 0s to 1s\n\
                expect at-least 0 retries from 0s to 1s\nexpect violates any by 1s\n";
    let scenario = Scenario::parse(text).expect("both");
    assert!(scenario.to_string().contains("at-least 0 reply"));

    let again = Scenario::parse(&scenario.to_string()).expect("what is written is read");
    assert_eq!(again.to_string(), scenario.to_string());
}

#[test]
fn acks_to_a_second_leader_in_a_term_are_not_flagged() {
    let text = "servers 5\nuntil 1s\n\nat 20ms campaign 1\nthen campaign 2\n\
                then forge vote-reply from all to candidates\n";
    let run = play(text).run;
    let violated = |property| {
        run.world()
            .violations()
            .iter()
            .any(|violation| violation.property == property)
    };
    assert!(violated(Property::ElectionSafety));
    assert!(!violated(Property::AckTruthful));
}

#[test]
fn ineffective_actions_report_a_reason() {
    for (text, why) in [
        (
            "option lease drift 1%\nat 1s campaign follower",
            "lease may be valid",
        ),
        ("at 0s snapshot 3", "no newly applied entries"),
        ("at 0s cut 1 -> 1", "no link to itself"),
        (
            "server 1 campaign off\nserver 2 campaign off\nat 1s settle",
            "do not form a quorum",
        ),
        (
            "server 3 campaign off\nat 1s write x=1\nat 2s force members 3 on 3",
            "not eligible to be leader",
        ),
    ] {
        let skipped = play(&format!("servers 3\nuntil 3s\n{text}\n"))
            .skipped
            .concat();
        assert!(skipped.contains(why), "{text}: {skipped}");
    }
}

#[test]
fn servers_with_faulty_disks_cause_no_false_alarms() {
    assert!(recovers(include_str!(
        "reported/removed-server-with-a-full-disk.raft"
    )));
    assert!(recovers(include_str!(
        "reported/reads-held-by-a-slow-disk.raft"
    )));
}

#[test]
fn recovery_allows_time_to_load_several_snapshots() {
    assert!(recovers(include_str!(
        "reported/two-snapshots-to-load.raft"
    )));
}

mod slow {
    use super::*;

    /// A power cut erases votes that were already sent, so two leaders are elected in one term.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn fuzzer_finds_the_power_cut_that_erases_votes() {
        let rule = raftworks_sim::Rule::find("vote-after-write").expect("a rule");
        let settings = [raftworks_sim::Setting::Rule(rule, false)];
        let profile = swarm::SwarmProfile::default();
        let wanted = Property::ElectionSafety;
        let violates_election_safety = |seed: u64| {
            let (_, result) = swarm::generate(seed, &profile, &settings, Some(wanted));
            result
                .violations
                .iter()
                .any(|violation| violation.property == wanted)
        };

        // Vote Durable fails at once, but only about one seed in 400 goes on to elect two leaders.
        assert!((0..2_500).any(violates_election_safety));
    }
}
