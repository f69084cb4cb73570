//! Tests that slow disks leave the cluster with a leader, under every combination of the election
//! options.

use std::sync::Arc;

use raftworks_scenario::{ExpectationChecker, Scenario, ScenarioWorld};

const OPTIONS: [&str; 3] = [
    "option pre-vote on\n",
    "option check-quorum on\n",
    "option stickiness on\n",
];

/// Settings under which server 1, which leads first, always times out before the others.
const SHORTEST_TIMEOUT: &str = "server 2 election-timeout 900ms..1200ms\n\
                                server 3 election-timeout 900ms..1200ms\n";

/// Runs `steps` on three servers led by server 1, with each subset of [`OPTIONS`].
fn check(steps: &str) {
    for subset in 0..1_u64 << OPTIONS.len() {
        let options: String = OPTIONS
            .iter()
            .zip(0..)
            .filter(|(_, bit)| subset >> bit & 1 == 1)
            .map(|(option, _)| *option)
            .collect();
        let text =
            format!("servers 3\nuntil 20s\nclient pause 50ms\n{options}at 10ms timeout 1\n{steps}");
        let scenario = Arc::new(Scenario::parse(&text).unwrap_or_else(|error| panic!("{error}")));

        let mut world = ScenarioWorld::new(Arc::clone(&scenario), subset);
        let mut checker = ExpectationChecker::new(Arc::clone(&scenario));
        checker.observe(&world);
        while world.next_event_by(scenario.until).is_some() {
            checker.observe(&world);
        }

        assert_eq!(world.violations(), [], "{text}");
        for result in checker.finish(&world) {
            assert!(result.holds, "seed {subset}\n{text}{}", result.detail());
        }
    }
}

#[test]
fn slow_candidate_does_not_prevent_elections() {
    check(&format!(
        "{SHORTEST_TIMEOUT}at 1s crash 1\nthen disk 1 latency 320ms\nthen restart 1\n\
         expect at-least 15 replies from 10s to 20s\n"
    ));
}

#[test]
fn slow_server_with_the_only_complete_log_is_elected() {
    // Without PreVote, server 3 would start new terms faster than server 1 can persist them.
    check(
        "server 1 pre-vote on\nserver 3 pre-vote on\n\
         at 500ms crash 3\nat 1s crash all\nthen disk 1 latency 400ms\n\
         then restart 1\nthen restart 3\nexpect at-least 10 replies from 10s to 20s\n\
         expect at-most 0 step-downs from 10s to 20s\n",
    );
}

#[test]
fn leader_with_a_slow_disk_stays() {
    for faults in [
        "disk all latency 320ms",
        "disk all latency 200ms..500ms",
        "crash 3\nthen disk 1 latency 400ms",
    ] {
        check(&format!(
            "at 1s {faults}\n\
             expect at-least 15 replies from 10s to 20s\n\
             expect at-most 0 step-downs from 1s to 20s\n"
        ));
    }
}
