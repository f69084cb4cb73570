//! Tests the adapter for PySyncObj. `cargo xtask campaign --only clients` installs the library, and
//! names an interpreter that has it in `PYSYNCOBJ_PYTHON`.

#![cfg(unix)]

use std::process::Output;

use crate::common::python::{assert_contains, command, exits_with, install};
use crate::common::stdout;

fn fuzz(arguments: &str, options: &[&str]) -> Output {
    install(include_str!("../../../adapters/pysyncobj/adapter.py"));
    let python = std::env::var("PYSYNCOBJ_PYTHON").expect("PYSYNCOBJ_PYTHON is set");
    command(&format!("fuzz {arguments}"), &[&python, "raft.py"])
        .args(options)
        .output()
        .expect("the command runs")
}

/// Runs one seed at a time until one fails. Without `--seeds`, the search would have a time limit.
fn first_failure() -> Output {
    for seed in 0..1_000 {
        let arguments = format!(
            "--seeds {seed}..{} --fail-fast --shrink-time-limit 1s",
            seed + 1
        );
        let output = fuzz(&arguments, &[]);
        if !output.status.success() && !stdout(&output).contains("INCONCLUSIVE:") {
            return output;
        }
    }
    panic!("no seed fails");
}

#[test]
#[ignore = "needs PySyncObj"]
fn the_adapter_conforms() {
    exits_with(0, &fuzz("--conformance", &["--no-snapshots"]));
}

#[test]
#[ignore = "needs PySyncObj"]
fn without_snapshots_only_the_late_reply_fails() {
    let search = fuzz("--seeds 0..30 --shrink-time-limit 1ms", &["--no-snapshots"]);
    assert_contains(
        &exits_with(1, &search),
        &[
            "FAILED: Match Index Truthful in 1 of 30 seeds",
            "seed 19",
            "AppendEntriesReply {",
        ],
    );
}

#[test]
#[ignore = "needs PySyncObj"]
fn the_first_failure_is_the_snapshot_chunk() {
    let text = exits_with(1, &first_failure());
    assert_contains(
        &text,
        &["State Machine Safety", "InstallSnapshot {", "Expected "],
    );
}
