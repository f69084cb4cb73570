//! Tests that every number covers the whole run, also with more requests than its history keeps.

use serde_json::Value;

use crate::common::{file, raftworks, stdout};

/// Runs `command` on the scenario whose lines are separated by `;`, and returns its JSON lines.
fn results(command: &str, scenario: &str) -> Vec<Value> {
    let path = file("long.raft", scenario.replace("; ", "\n").as_bytes());
    let mut arguments: Vec<&str> = command.split(' ').collect();
    arguments.extend([path.as_str(), "--json"]);

    let output = stdout(&raftworks(&arguments));
    let values = serde_json::Deserializer::from_str(&output).into_iter();
    values.map(Result::unwrap).collect()
}

#[test]
fn an_outage_that_is_beyond_p99_is_named() {
    let report = |steps: &str| {
        let text = format!("servers 1\nuntil 20s\nclient pause 10ms timeout 200ms\n{steps}");
        let path = file("outage.raft", text.as_bytes());
        stdout(&raftworks(&[
            "bench",
            &path,
            "--metric=latency",
            "--seeds=0..1",
        ]))
    };

    let outage = report("at 5s crash all\nat 8s restart all\n");
    let note = "Note: 1 request took over ten times as long as p99, up to 3";
    assert!(outage.contains(note), "{outage}");
    assert!(!report("").contains("Note:"));
}

mod slow {
    use super::*;
    use crate::common::stderr;

    /// Client 2 waits from about 1 s to 150 s, while client 1 sends 200,000 requests.
    const ONE_STUCK_CLIENT: &str = "servers 3; until 200s; latency 1ms; disk 0ms; option pre-vote on; \
        client every 1ms outstanding 1000; client near 3 pause 1s; at 1ms campaign 1; \
        at 900ms isolate 3; at 150s heal";

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn latency_includes_an_early_outage() {
        let scenario = "servers 3; until 110s; latency 50us; disk 50us; client pause 400us; \
                        at 5s crash all; at 15s restart all";
        let result = &results("bench --metric latency --seeds 0..1", scenario)[0];
        assert!(result["samples"].as_u64() > Some(100_000), "{result}");
        assert!(result["max"].as_f64() > Some(10_000.0), "{result}");
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_long_load_test_has_no_false_knee() {
        let scenario = "servers 3; until 30s; latency 1ms; client every 10ms";
        let levels = results("bench --metric load --seeds 0..1", scenario);
        assert_eq!(levels.last().unwrap()["requests_per_second"], 10_000);
        for level in levels {
            assert_eq!(level["below_knee"], true, "{level}");
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_request_that_outwaits_the_history_is_counted_everywhere() {
        let run = &results("run --explain", ONE_STUCK_CLIENT)[0];
        let history = run["history"].as_array().unwrap();
        assert!(history.len() > 199_000);
        assert!(
            history
                .iter()
                .map(|op| op["invoked"]["event"].as_u64().unwrap())
                .is_sorted()
        );

        let requests = &run["explanation"]["requests"];
        let counts =
            ["answered", "abandoned", "pending"].map(|key| requests[key].as_u64().unwrap());
        assert_eq!(counts.iter().sum::<u64>(), history.len() as u64);
        assert_eq!(requests["longest_wait"]["client"], 2);
        assert!(requests["longest_wait"]["end_us"].as_u64() > Some(150_000_000));

        let latency = &results("bench --metric latency --seeds 0..1", ONE_STUCK_CLIENT)[0];
        assert!(latency["max"].as_f64() > Some(148_000.0), "{latency}");
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_write_that_is_repeated_much_later_breaks_no_property() {
        // The duplicate of `a=1` must not undo `a=2`, in the servers or in the checker.
        let scenario = "servers 1; until 201s; client every 1ms outstanding 1000; \
            at 1s write a=1; at 2s write a=2 to 1 from client 2; at 200s duplicate request; \
            at 200500ms read a; expect response a=2 at 201s";
        let run = &results("run", scenario)[0];
        assert_eq!(run["skipped"], serde_json::json!([]));
        assert_eq!(run["violations"], serde_json::json!([]));
        assert_eq!(run["verdict"], "passed");
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_run_that_is_cut_short_gives_no_number() {
        let scenario = b"servers 9\nuntil 60min\nheartbeat 1ms\nat 59min crash leader\n";
        let output = raftworks(&["bench", &file("long.raft", scenario), "--seeds=0..1"]);
        assert_eq!(output.status.code(), Some(2), "{}", stdout(&output));
        assert!(stderr(&output).contains("the limit of 10000000 events"));
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn throughput_counts_every_request() {
        let scenario = "servers 1; until 200s; client every 1ms outstanding 1000";
        let result = &results("bench --metric throughput --seeds 0..1", scenario)[0];
        let rate = result["mean"].as_f64().unwrap();
        assert!((999.0..=1000.5).contains(&rate), "{result}");
    }
}
