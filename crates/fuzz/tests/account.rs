//! Tests which steps of a scenario count as skipped faults.

use std::sync::Arc;

use raftworks_fuzz::AccountMonitor;
use raftworks_scenario::{Scenario, ScenarioWorld};

/// Runs `steps` from line 3 on, and returns the line of each fault with the number of times that it
/// was applied and skipped. Only a `timeout` step starts an election.
fn results(steps: &str) -> Vec<(u64, u64, u64)> {
    let text = format!("servers 3\nelection-timeout 10s..11s\n{steps}\nuntil 1s\n");
    let scenario = Arc::new(Scenario::parse(&text).expect(steps));
    let mut world = ScenarioWorld::new(Arc::clone(&scenario), 1);

    let mut faults = AccountMonitor::new(&world);
    while world.next_event_by(scenario.until).is_some() {
        faults.observe(&world);
    }
    let account = serde_json::to_value(faults.finish(&world, true)).unwrap();
    let steps = account["fault_steps"].as_array().unwrap().iter();
    steps
        .map(|step| {
            ["line", "applied", "skipped"]
                .map(|name| step[name].as_u64().unwrap())
                .into()
        })
        .collect()
}

#[test]
fn a_fault_whose_selector_matches_no_server_is_skipped() {
    for action in [
        "crash leader",
        "crash leader torn",
        "invite crash leader",
        "pause leader",
        "wipe leader",
        "rollback leader",
        "timeout candidates",
        "campaign learners",
        "slow leader 5ms",
        "isolate leader",
        "bridge leader",
        "partition leader | rest",
        "partition 1 | 2 leader",
        "partition up | rest",
        "cut leader -> 2",
        "cut 2 -> leader",
        "clog leader -> all",
        "flap 1 -> leader every 200ms up 60%",
        "set leader -> 2 loss 10%",
        "set leader -> 2 loss 0% latency 90ms",
        "disk leader stuck",
        "disk leader latency 90ms",
        "clock leader ahead 1s",
        "tap leader -> 2",
        "steal-keys leader",
        "event 0 crash leader",
    ] {
        assert_eq!(
            results(&format!("at 1ms {action}")),
            [(3, 0, 1)],
            "{action}"
        );
    }
}

#[test]
fn repairs_requests_and_membership_changes_are_no_faults() {
    for action in [
        "restart down",
        "resume paused",
        "restore leader -> 2",
        "unclog leader -> 2",
        "slow leader off",
        "disk leader ok",
        "clock leader reset",
        "clock leader rate 100%",
        "set leader -> 2 loss 0% bandwidth off",
        "set leader -> 2 latency 8ms..12ms",
        "readmit leader",
        "backup leader",
        "write x=1 to leader",
        "read x to leader",
        "transfer 2",
        "snapshot leader",
        "remove 3",
        "add learner 3",
    ] {
        assert_eq!(results(&format!("at 1ms {action}")), [], "{action}");
    }
}

#[test]
fn a_fault_that_is_skipped_for_another_reason_is_not_counted() {
    assert_eq!(results("at 1ms crash 1\nat 2ms crash 1"), [(3, 1, 0)]);
    assert_eq!(
        results("at 1ms partition 1 | 2 3 | rest\nat 2ms partition 1 | 2 3 | rest"),
        [(3, 1, 0)]
    );
}

#[test]
fn steps_with_the_same_action_are_told_apart() {
    assert_eq!(
        results("at 500ms crash leader\nat 1ms crash leader\nat 10ms timeout 1"),
        [(3, 1, 0), (4, 0, 1), (5, 1, 0)]
    );
}

#[test]
fn each_turn_of_a_repeating_step_counts() {
    assert_eq!(
        results("at 50ms every 300ms crash leader\nat 100ms timeout 1"),
        [(3, 1, 3), (4, 1, 0)]
    );
}

#[test]
fn a_name_for_no_server_matches_none() {
    assert_eq!(
        results("at 1ms name leader as old\nthen crash old\nthen name 1 as one\nthen crash one"),
        [(4, 0, 1), (6, 1, 0)]
    );
}
