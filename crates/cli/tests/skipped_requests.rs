//! Tests that `bench` reports no figure that the limit of a client has shaped.

use serde_json::Value;

use crate::common::{file, raftworks, stdout, temp_path, words};

/// There is no quorum for a sixth of the run.
const OUTAGE: &str = "servers 3; until 12s; at 4s crash 1 2; at 6s restart down";

/// Runs `bench` on the scenario whose lines are separated by `;`, and returns its status and output.
fn bench(scenario: &str, options: &str) -> (i32, String) {
    let path = file("bench.raft", scenario.replace("; ", "\n").as_bytes());
    let mut arguments = vec!["bench", &path, "--seeds", "0..1"];
    arguments.extend(words(options));
    let output = raftworks(&arguments);
    (output.status.code().unwrap(), stdout(&output))
}

fn records(scenario: &str, options: &str) -> Vec<Value> {
    let (_, output) = bench(scenario, &format!("{options} --json"));
    let lines = output.lines();
    lines
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

fn withheld_statistics(record: &Value) -> Vec<&'static str> {
    let mut names = vec!["p50", "p90", "p95", "p99", "max", "mean"];
    names.retain(|name| record[name].is_null());
    names
}

#[test]
fn the_default_client_measures_an_outage_and_an_explicit_limit_withholds_the_tail() {
    let scenario = format!("{OUTAGE}; client every 10ms");
    let options = "--metric latency --compare \"client every 10ms outstanding 8\"";
    let [default, limited] = &records(&scenario, options)[..] else {
        panic!("not two settings");
    };

    assert!(default["p99"].as_f64() > Some(1_800.0), "{default}");
    assert!(default["skipped"] == 0 && default["withheld"].is_null());

    assert_eq!(
        withheld_statistics(limited),
        ["p90", "p95", "p99", "max", "mean"]
    );
    let skipped = limited["skipped"].as_u64().unwrap();
    let turns = default["samples"].as_u64().unwrap();
    assert!((190..260).contains(&skipped), "{limited}");

    let reason = limited["withheld"].as_str().unwrap();
    let (_, stated_turns) = reason.split_once(&format!("{skipped} of ")).unwrap();
    let stated_turns: u64 = stated_turns.split(' ').next().unwrap().parse().unwrap();
    assert!(stated_turns.abs_diff(turns) < 10, "{reason}");
    assert!(reason.contains("limit of 8 in flight") && reason.contains("higher \"outstanding\""));

    let (status, text) = bench(&scenario, options);
    assert_eq!(status, 0);
    assert!(text.contains(&format!(
        "Withheld (client every 10ms outstanding 8): {reason}\n"
    )));
    let row = text.lines().nth(3).unwrap();
    assert_eq!(row.matches('\u{2013}').count(), 3, "{text}");

    let (_, csv) = bench(&scenario, &format!("{options} --csv"));
    let rows: Vec<&str> = csv.lines().collect();
    assert!(
        rows[0].ends_with(",skipped,withheld") && rows[1].ends_with(",0,"),
        "{csv}"
    );
    assert!(
        rows[2].contains(&format!(",{skipped},\"{skipped} of ")),
        "{csv}"
    );
}

#[test]
fn a_swept_rate_is_offered_unless_the_file_limits_it() {
    let options = "--metric throughput --sweep \"client every 10ms,1ms\"";
    let default = records("servers 3; until 2s; client every 10ms", options);
    assert!(default[1]["mean"].as_f64() > Some(950.0), "{default:?}");

    let scenario = "servers 3; until 2s; client every 10ms outstanding 8";
    let limited = records(scenario, options);
    assert_eq!(limited[0]["mean"], default[0]["mean"]);
    assert_eq!(withheld_statistics(&limited[1]).len(), 6);
    let reason = limited[1]["withheld"].as_str().unwrap();
    assert!(reason.contains("The throughput would measure that limit."));

    let chart = temp_path("sweep.svg");
    bench(scenario, &format!("{options} -o \"{chart}\""));
    let svg = std::fs::read_to_string(chart).unwrap();
    assert_eq!(svg.matches("<circle").count(), 1, "{svg}");
    assert!(svg.contains(">? not offered<"), "{svg}");
}

#[test]
fn a_withheld_result_fails_and_is_neither_compared_nor_drawn() {
    let scenario = "servers 3; until 2s; client every 1ms outstanding 8";
    for metric in ["throughput", "latency"] {
        let (status, text) = bench(scenario, &format!("--metric {metric}"));
        assert_eq!(status, 1, "{text}");
        assert!(
            text.ends_with("because too many requests were skipped\n"),
            "{text}"
        );
        assert!(!text.contains("twice as fast"), "{text}");

        let chart = temp_path("compared.svg");
        let options = format!("--metric {metric} --compare \"disk 1ms\" -o \"{chart}\"");
        let (_, text) = bench(scenario, &options);
        assert!(text.contains("not comparable"), "{text}");
        let svg = std::fs::read_to_string(chart).unwrap();
        assert!(
            svg.contains("withheld where") && !svg.contains("NaN"),
            "{svg}"
        );
    }
}

#[test]
fn the_advice_fits_the_client_that_skips() {
    for (lines, advice) in [
        (
            format!("{OUTAGE}; at 1s load on"),
            "Use a \"client every\" line",
        ),
        (
            "servers 1; until 3s; client every 1ms timeout 9s; at 1s pause 1; at 2500ms resume 1"
                .to_owned(),
            "Lower the rate",
        ),
    ] {
        let (_, text) = bench(&lines, "--metric latency");
        assert!(
            text.contains("Withheld: ") && text.contains(advice),
            "{text}"
        );
    }
}

#[test]
fn a_load_test_withholds_the_latency_of_saturated_rates() {
    let scenario = "servers 1; until 1s; option apply 8ms; client timeout 9s; at 0s timeout 1";
    for level in records(scenario, "--metric load") {
        let rate = level["requests_per_second"].as_u64().unwrap();
        assert_eq!(level["p50"].is_null(), rate > 125, "{level}");
        assert_eq!(level["withheld"].is_string(), rate > 125, "{level}");
        // In one second, the client reaches its limit only with more than 1,000 requests.
        assert_eq!(level["throughput"].is_null(), rate > 1_000, "{level}");
    }
}
