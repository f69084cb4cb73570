//! Tests for resolving server selectors such as `voters`, `majority` and `with 3`.

use std::sync::Arc;

use raftworks_core::{ServerId, Time};
use raftworks_scenario::{Directive, Run, Scenario, ScenarioStep};

/// Returns the servers that `selector` matches after running `lines` for one second on seven
/// servers.
fn selected(lines: &str, selector: &str) -> Vec<u64> {
    let text = format!("servers 7\nuntil 2s\n{lines}\nat 1s name {selector} as them\n");
    let scenario =
        Arc::new(Scenario::parse(&text).unwrap_or_else(|error| panic!("{error}\n{text}")));
    let mut run = Run::new(Arc::clone(&scenario), 7);
    run.seek_time(Time(1_000_000));

    let Some(ScenarioStep {
        directive: Directive::Name { target, .. },
        ..
    }) = scenario.steps.last()
    else {
        unreachable!("the last line gives a name")
    };
    let servers: Vec<ServerId> = run.world().resolve(target);
    servers.into_iter().map(|id| id.0).collect()
}

/// Servers 1 to 5 are voters, 6 is a learner and 7 is not a member. Server 3 leads.
const MEMBERS: &str = "members 1 2 3 4 5 learners 6\nat 10ms timeout 3";

#[test]
fn membership_selectors_use_the_leaders_configuration() {
    assert_eq!(selected(MEMBERS, "leader"), [3]);
    assert_eq!(selected(MEMBERS, "voters"), [1, 2, 3, 4, 5]);
    assert_eq!(selected(MEMBERS, "learners"), [6]);

    let changed = format!("{MEMBERS}\nat 300ms remove 2\nat 400ms partition 3 | rest");
    assert_eq!(selected(&changed, "voters"), [1, 3, 4, 5]);
}

#[test]
fn majority_prefers_the_leader_and_running_servers() {
    assert_eq!(selected(MEMBERS, "majority"), [1, 2, 3]);
    assert_eq!(selected(MEMBERS, "minority"), [4, 5]);

    let crashed = format!("{MEMBERS}\nat 900ms crash 1");
    assert_eq!(selected(&crashed, "majority"), [2, 3, 4]);
    assert_eq!(selected(&crashed, "minority"), [1, 5]);
    assert_eq!(selected(&crashed, "down"), [1]);
    assert_eq!(selected(&crashed, "up"), [2, 3, 4, 5, 6, 7]);

    // Without a leader, the servers with the lowest IDs form the majority.
    let leaderless = "election-timeout 2s..3s";
    assert_eq!(selected(leaderless, "majority"), [1, 2, 3, 4]);
    assert_eq!(selected(leaderless, "minority"), [5, 6, 7]);
}

#[test]
fn log_selectors_match_log_contents() {
    let logs = "election-timeout 5s..6s\nlog 1: 1 1 2\nlog 2: 1 1\nlog 3: 1 3\nlog 4: 1 1 2\n\
                log 5: term 3\nlog 6: term 3\nlog 7: term 3\nat 500ms crash 4";
    assert_eq!(selected(logs, "with 3"), [1, 4]);
    assert_eq!(selected(logs, "without 3"), [2, 3, 5, 6, 7]);
    assert_eq!(selected(logs, "with 0"), [1, 2, 3, 4, 5, 6, 7]);
    assert_eq!(
        selected(logs, "newest"),
        [3],
        "the last term counts before the length"
    );
    assert_eq!(selected(logs, "oldest"), [5]);

    // Entries that a snapshot covers still count as present.
    let compacted = format!("{MEMBERS}\nat 300ms write x=1\nat 600ms snapshot all");
    assert_eq!(selected(&compacted, "with 2"), [1, 2, 3, 4, 5, 6]);
    assert_eq!(selected(&compacted, "without 2"), [7]);
}

#[test]
fn role_selectors_match_server_states() {
    let alone = format!("{MEMBERS}\nat 500ms pause 6\nat 600ms partition 1 | rest");
    assert_eq!(selected(&alone, "paused"), [6]);
    assert_eq!(selected(&alone, "candidates"), [1]);
    assert_eq!(selected(&alone, "followers"), [1, 2, 4, 5, 6, 7]);
}

#[test]
fn selector_lists_match_the_union() {
    assert_eq!(selected(MEMBERS, "5 1 leader"), [1, 3, 5]);
    assert_eq!(selected(MEMBERS, "server 2 learners 2"), [2, 6]);

    let crashed = format!("{MEMBERS}\nat 900ms crash leader 1");
    assert_eq!(selected(&crashed, "down"), [1, 3]);
}

#[test]
fn membership_changes_accept_selectors() {
    let changed = format!("{MEMBERS}\nat 300ms remove leader");
    assert_eq!(selected(&changed, "voters"), [1, 2, 4, 5]);

    let changed = format!("{MEMBERS}\nat 300ms name learners as ours\nat 400ms add voter ours");
    assert_eq!(selected(&changed, "voters"), [1, 2, 3, 4, 5, 6]);
}
