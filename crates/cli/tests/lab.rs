//! Tests of `bench` and `plan`.

use crate::common::{assert_stderr_contains, json, raftworks, scenario, stderr, stdout, words};

#[test]
fn plan_quorum_reports_fault_tolerance() {
    let result = json(&words("plan quorum --voters 1,2,3,4,5 --down 2 --json"));
    assert_eq!(result["fault_tolerance"], 2);
    assert_eq!(result["remaining_fault_tolerance"], 1);

    let now = result["availability"].as_f64();
    let with_extra_voter = result["availability_with_extra_voter"].as_f64();
    assert!(now > with_extra_voter, "a sixth server does not help");
}

#[test]
fn plan_quorum_rejects_invalid_arguments() {
    for (arguments, reason) in [
        (["--voters", "1..5"].as_slice(), "such as 1,2,3"),
        (
            &["--voters", "1,2,3", "--down", "4"],
            "server 4 is not a voter",
        ),
        (
            &["--voters", "1,2,3", "--failure-probability", "1.2"],
            "0 to 1",
        ),
        (&["--voters", "3"], "not a count"),
        (&["--voters", "1,2,3", "--to", "5"], "not a count"),
    ] {
        let output = raftworks(&[&["plan", "quorum"], arguments].concat());
        assert_eq!(output.status.code(), Some(2), "{}", stdout(&output));
        assert_stderr_contains(&output, reason);
    }
}

#[test]
fn bench_reproduces_figure_16() {
    let output = raftworks(&words("bench --preset figure-16 --seeds 0..100 --json"));
    let lines: Vec<serde_json::Value> = stdout(&output)
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();

    assert_eq!(lines.len(), 11);
    for line in lines {
        let (ours, published) = (&line["p50"], &line["published"]["p50"]);
        let ratio = ours.as_f64().unwrap() / published.as_f64().unwrap();
        assert!((0.5..1.6).contains(&ratio), "{line}");
        assert!(line["verdict"].is_string() && line["settings"].is_string());
    }
}

#[test]
fn bench_measures_failover_time() {
    let file = scenario("leader-crash");
    let result = json(&["bench", &file, "--seeds", "0..20", "--json"]);
    assert_eq!(result["samples"], 20);
    assert!(result["p50"].as_f64() < result["p99"].as_f64());

    let command = result["command"].as_str().unwrap();
    assert!(command.starts_with("raftworks bench ") && command.contains("--seeds 0..20"));
}

#[test]
fn bench_rejects_invalid_arguments() {
    let file = scenario("leader-crash");
    for (arguments, reason) in [
        (["--compare", "latncy 5ms"].as_slice(), "did you mean"),
        (&["--compare", "seed 5"], "has no effect"),
        (&["--sweep", "latency 5ms"], "one comma-separated list"),
        (&["--sweep", "latency 5ms,"], "one comma-separated list"),
        (&["--sweep", "latency 5ms,6"], "--sweep:1:9"),
        (
            &["--sweep", "loss 1%,2%", "--seeds", "0..500000"],
            "limit of 500000",
        ),
        (
            &["--sweep", "loss 1%,2%", "--sweep", "disk 1ms,2ms"],
            "cannot be used multiple times",
        ),
        (
            &["--metric", "load", "--sweep", "loss 1%,2%"],
            "cannot be used with",
        ),
        (
            &["--metric", "load", "--compare", "loss 1%"],
            "cannot be used with",
        ),
        (&["--seeds", "5..5"], "a non-empty range"),
        (&["--metric", "speed"], "failover"),
        (&["-o", "chart.png"], "end in .svg"),
        (&["--preset", "backoff"], "cannot be used with"),
        (
            &["--compare", "loss 100%", "--preset", "backoff"],
            "cannot be used with",
        ),
    ] {
        let output = raftworks(&[&["bench", &file], arguments].concat());
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert_stderr_contains(&output, reason);
    }
}

#[test]
fn bench_needs_requests_to_measure_latency() {
    let file = empty_temp_dir("silent").join("silent.raft");
    std::fs::write(&file, "servers 3\nuntil 100ms\n").unwrap();

    let output = raftworks(&["bench", file.to_str().unwrap(), "--metric", "latency"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout(&output).contains("No requests were sent"));
}

/// Creates an empty directory for one test.
fn empty_temp_dir(name: &str) -> std::path::PathBuf {
    let dir = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&dir);
    std::fs::create_dir_all(&dir).unwrap();
    dir
}

#[test]
fn bench_draws_charts() {
    let file = scenario("leader-crash");
    let dir = empty_temp_dir("charts");
    let bench = |more: &[&str], name: &str| {
        let path = dir.join(name);
        let first = [
            "bench",
            &file,
            "--seeds",
            "0..20",
            "-o",
            path.to_str().unwrap(),
        ];
        let output = raftworks(&[&first[..], more].concat());
        assert!(output.status.success(), "{}", stderr(&output));
        (stdout(&output), std::fs::read_to_string(path).unwrap())
    };

    let (_, one) = bench(&[], "one.svg");
    assert!(one.contains("class=\"curve") && one.contains("<desc>raftworks bench"));

    let latency = ["--sweep", "latency 1ms,5ms,20ms"];
    let (table, sweep) = bench(&latency, "sweep.svg");
    assert!(table.contains("latency 5ms") && sweep.contains("by latency"));

    let (csv, _) = bench(&[&latency[..], &["--csv"]].concat(), "sweep.svg");
    assert_eq!(csv.lines().count(), 4, "{csv}");
    assert!(csv.lines().next().unwrap().contains(",latency,"), "{csv}");
}

#[test]
fn bench_names_the_bottleneck() {
    let file = empty_temp_dir("limits").join("slow.raft");
    let text = "servers 3\nuntil 2s\nlatency 1ms\ndisk 30ms\nclient pause 5ms\n";
    std::fs::write(&file, text).unwrap();
    let file = file.to_str().unwrap();
    let bench = |measure| ["bench", file, "--seeds", "0..5", "--metric", measure];

    let result = json(&[&bench("latency")[..], &["--json"]].concat());
    // A write crosses four links and waits for one disk.
    assert_eq!(result["p50"], 34.0);
    assert_eq!(result["halved_disk"], 19.0);
    assert_eq!(result["halved_network"], 32.0);

    let output = stdout(&raftworks(&bench("throughput")));
    assert!(
        output.contains("With disks twice as fast, throughput rises"),
        "{output}"
    );
}

#[test]
fn a_sweep_of_the_rate_replaces_the_client() {
    let text = b"servers 3\nuntil 3s\nlatency 1ms\nclient every 10ms outstanding 50\n";
    let file = crate::common::file("rate.raft", text);
    let sweep = "client every 10ms,4ms outstanding 50";
    let output = stdout(&raftworks(&[
        "bench",
        &file,
        "--metric",
        "throughput",
        "--seeds",
        "0..3",
        "--json",
        "--sweep",
        sweep,
    ]));

    assert_eq!(output.lines().count(), 2);
    for (line, expected) in output.lines().zip([100.0, 250.0]) {
        let result: serde_json::Value = serde_json::from_str(line).unwrap();
        assert!(
            (result["mean"].as_f64().unwrap() - expected).abs() < 3.0,
            "{line}"
        );
    }
}

#[test]
fn plan_quorum_finds_critical_sites() {
    let command = "plan quorum --voters 1,2,3,4,5 --json --site 1,2:0.001 --site 3,4,5:0.001";
    let result = json(&words(command));
    assert_eq!(
        result["survives_site_failure"],
        serde_json::json!([true, false])
    );
}

#[test]
fn plan_quorum_plans_a_membership_change() {
    let result = json(&words("plan quorum --voters 1,2,3 --to 4,5,6 --json"));
    let actions = |way: &str| -> Vec<String> {
        let steps = result[way].as_array().unwrap();
        steps
            .iter()
            .map(|step| step["action"].to_string())
            .collect()
    };
    assert_eq!(actions("one_at_a_time").len(), 9);
    assert_eq!(actions("joint_consensus")[1], "\"reconfigure 4 5 6\"");

    let second = &result["one_at_a_time"][1];
    assert_eq!(second["voters"], 4);
    assert_eq!(second["fault_tolerance"], 1);
    assert!(second["warning"].is_string());

    // The actions are valid scenario lines, and the cluster completes all of them.
    let steps = actions("one_at_a_time");
    let lines = steps.iter().enumerate().map(|(index, action)| {
        let action = action.trim_matches('"');
        format!("at {}ms {action}\n", 1000 + index * 300)
    });
    let head = "servers 6\nmembers 1 2 3\nuntil 5s\nexpect voters 4 5 6 by 5s\n";
    let text = head.to_owned() + &lines.collect::<String>();
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("plan.raft");
    std::fs::write(&file, text).unwrap();

    let run = raftworks(&["run", file.to_str().unwrap()]);
    assert!(run.status.success(), "{}{}", stdout(&run), stderr(&run));
}

#[test]
fn plan_quorum_reports_disjoint_quorums() {
    let arguments = words("plan quorum --voters 1,2,3,4,5 --quorum-sizes 2,2");
    let output = raftworks(&[&arguments[..], &["--json"]].concat());
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));

    let result: serde_json::Value = serde_json::from_str(&stdout(&output)).unwrap();
    assert_eq!(
        result["disjoint_quorums"],
        serde_json::json!([[1, 2], [3, 4]])
    );
    assert_eq!(result["rule"], "strict-majority");

    // The suggested command needs no file.
    assert!(stdout(&raftworks(&arguments)).contains("raftworks run strict-majority\n"));
    let example = raftworks(&["run", "strict-majority"]);
    assert!(
        stdout(&example).contains("Election Safety"),
        "{}",
        stderr(&example)
    );
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn bench_compares_settings() {
        let file = scenario("leader-crash");
        let fast = "election-timeout 50ms..100ms; heartbeat 20ms";
        let same = "loss 0%";
        let arguments = [
            "bench",
            &file,
            "--seeds",
            "0..100",
            "--compare",
            fast,
            "--compare",
            same,
        ];

        let output = stdout(&raftworks(&arguments));
        assert!(output.contains("% lower ("), "{output}");
        assert!(output.contains("not significant"), "{output}");
        assert!(output.contains("--compare 'loss 0%'"), "{output}");

        let table = stdout(&raftworks(&[&arguments[..], &["--csv"]].concat()));
        let lines: Vec<&str> = table.lines().collect();
        assert_eq!(lines.len(), 4, "{table}");
        assert!(lines[0].contains("p50,p50_high,p50_low"), "{table}");
        assert!(lines[2].contains("\"election-timeout 50ms..100ms; heartbeat 20ms\""));
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn bench_finds_the_knee() {
        // Applying an entry takes 10 ms, which allows 100 requests per second.
        let file = empty_temp_dir("load").join("slow.raft");
        std::fs::write(&file, "servers 3\nuntil 2s\noption apply 10ms\n").unwrap();
        let file = file.to_str().unwrap();
        let load = ["bench", file, "--metric", "load", "--seeds", "0..1"];

        let levels: Vec<serde_json::Value> = stdout(&raftworks(&[&load[..], &["--json"]].concat()))
            .lines()
            .map(|line| serde_json::from_str(line).unwrap())
            .collect();
        let highest = levels.iter().rfind(|level| level["below_knee"] == true);
        let rate = highest.unwrap()["requests_per_second"].as_u64().unwrap();
        assert!([50, 100].contains(&rate), "{rate}");
        assert_eq!(levels.last().unwrap()["below_knee"], false);

        let csv = stdout(&raftworks(&[&load[..], &["--csv"]].concat()));
        assert_eq!(csv.lines().count(), 1 + levels.len(), "{csv}");

        let dead = empty_temp_dir("dead").join("dead.raft");
        std::fs::write(&dead, "servers 3\nuntil 2s\nat 0s crash all\n").unwrap();
        let output = raftworks(&["bench", dead.to_str().unwrap(), "--metric", "load"]);
        assert_eq!(output.status.code(), Some(1));
        assert!(stdout(&output).contains("No leader was elected"));
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn plan_timeouts_adapts_to_the_network() {
        let near = json(&["plan", "timeouts", "--round-trip", "1ms", "--json"]);
        let far = json(&["plan", "timeouts", "--round-trip", "80ms", "--json"]);

        let shortest =
            |result: &serde_json::Value| result["recommended"]["election_timeout_us"][0].as_u64();
        assert!(shortest(&near) >= Some(100_000) && shortest(&far) > shortest(&near));
    }
}
