//! Tests that the saved failure of another implementation does not pass on the core.

use raftworks_harness::Scenario;

use crate::common::python::{assert_contains, exits_with};
use crate::common::{file, json, raftworks, stdout, unused_path};

const REASON: &str = "the scenario is a saved failure of another implementation, which did not run";
const COMMAND: &str = "raftworks run failures/a.raft --fail-fast -- python3 raft.py";
const SUMMARY: &str = "# my-raft 0.1.0: Election Safety: S1 and S2 are both leaders of term 1";
const SHORT: &str = "servers 3\nuntil 1s\n";

/// Checks that `run` and `fuzz` are inconclusive for the file at `path`, and print `command`.
#[track_caller]
fn assert_needs_program(path: &str, command: &str) {
    let reproduce = format!("\nReproduce: {command}\n");
    let run = exits_with(1, &raftworks(&["run", path]));
    assert_contains(
        &run,
        &["\ndigest ", &format!("{reproduce}INCONCLUSIVE: {REASON}")],
    );

    let search = exits_with(1, &raftworks(&["fuzz", path, "--seeds", "0..2"]));
    assert_contains(&search, &[REASON, &reproduce, "INCONCLUSIVE: 2 seeds"]);

    for arguments in [&["run"][..], &["fuzz", "--seeds", "0..2"]] {
        let result = json(&[arguments, &[path, "--json"]].concat());
        assert_eq!(result["verdict"], "inconclusive");
        assert_eq!(result["reproduce"], command);
    }
}

fn printed(text: &str) -> String {
    Scenario::parse(text).unwrap().to_string()
}

#[test]
fn a_failure_with_a_command_is_recognized_after_edits() {
    for text in [
        format!("{SUMMARY}\n# Reproduce: {COMMAND}\n{SHORT}"),
        format!("# Bug 12\r\n\r\n# Reproduce: {COMMAND}\r\nservers 3\r\nexpect leader by 2s\r\n"),
    ] {
        assert_needs_program(&file("a.raft", text.as_bytes()), COMMAND);
    }
}

#[test]
fn a_failure_that_was_saved_without_a_command_is_recognized() {
    for comment in [SUMMARY, "# Panic: index out of range"] {
        let text = format!("{comment}\n{}", printed(SHORT));
        assert_needs_program(
            &file("a.raft", text.as_bytes()),
            "add `-- COMMAND`, or pass the scenario to `Harness::run_file`",
        );
    }
}

#[test]
fn other_comments_keep_a_pass() {
    let core_failure = "# Election Safety: two leaders\n# after event 9 at 0.100 s";
    for text in [
        format!("# Test 3: Election Safety: never two leaders\n{SHORT}"),
        format!("# Reproduce: raftworks run a.raft --seed 3\n{SHORT}"),
        format!("# Reproduce: cargo run -- run a.raft\n{SHORT}"),
        format!("# Note: three servers\n{}", printed(SHORT)),
        format!("{core_failure}\n{}", printed(SHORT)),
    ] {
        let output = raftworks(&["run", &file("a.raft", text.as_bytes())]);
        assert!(!exits_with(0, &output).contains("Reproduce"), "{text}");
    }
}

#[test]
fn a_failure_of_the_core_stays_one() {
    let text = format!("# Reproduce: {COMMAND}\n{SHORT}expect never leader from 0s to 1s\n");
    let output = raftworks(&["run", &file("a.raft", text.as_bytes())]);
    assert_contains(&exits_with(1, &output), &[COMMAND, "FAILED: 1 of 1"]);
}

#[test]
fn the_command_cannot_control_the_terminal() {
    let text = format!("# Reproduce: {COMMAND} \u{1b}[2J\u{202e}\n{SHORT}");
    let path = file("a.raft", text.as_bytes());
    for arguments in [&["run", &path][..], &["fuzz", &path, "--seeds", "0..1"]] {
        let text = stdout(&raftworks(arguments));
        assert_contains(&text, &[r"raft.py \u001b[2J\u202e"]);
    }
}

#[test]
fn a_link_and_merged_results_are_inconclusive_too() {
    let text = format!("# Reproduce: {COMMAND}\n{SHORT}");
    let path = file("a.raft", text.as_bytes());
    let link = stdout(&raftworks(&["link", &path]));
    assert_contains(&stdout(&raftworks(&["run", "--link", &link])), &[REASON]);

    let results = unused_path("a.jsonl");
    raftworks(&["fuzz", &path, "--seeds", "0..2", "--json-lines", &results]);
    assert_contains(&exits_with(1, &raftworks(&["merge", &results])), &[REASON]);
}

mod python {
    use std::time::Duration;

    use raftworks_harness::{Harness, ProgramCommand};

    use super::*;
    use crate::common::python::{example, install, with_python};
    use crate::common::temp_path;

    const MINORITY_COMMIT: (&str, &str) = ("matched[len(matched) // 2]", "max(matched)");
    const WRITE: &str = "servers 3\nuntil 1s\nat 600ms write x=1 to leader\n";

    #[test]
    #[ignore = "needs Python"]
    fn each_kind_of_saved_failure_passes_only_on_the_repaired_program() {
        install(&example(&[MINORITY_COMMIT]));
        file("write.raft", WRITE.as_bytes());
        let options = "write.raft --fail-fast --shrink-time-limit 1ms";

        let report = exits_with(1, &with_python(&format!("fuzz {options} --seeds 0..1")));
        let after = |label| report.lines().find_map(|line| line.strip_prefix(label));
        let found = temp_path(after("Scenario:").unwrap().trim());
        assert_needs_program(&found, after("Reproduce: ").unwrap());

        exits_with(0, &with_python(&format!("shrink {options} -o small.raft")));
        let shrunk = temp_path("small.raft");
        let command = "raftworks run small.raft --fail-fast -- python3 -S raft.py";
        assert_needs_program(&shrunk, command);

        let program = ProgramCommand::new("python3", ["-S", &temp_path("raft.py")]);
        let report = Harness::with_implementation(program.start().unwrap())
            .fail_fast(true)
            .shrink_time_limit(Duration::ZERO)
            .output_dir(temp_path("library"))
            .run(&Scenario::parse(WRITE).unwrap());
        let from_rust = report.failure().unwrap().scenario_path.as_ref().unwrap();
        let from_rust = from_rust.display().to_string();
        assert_needs_program(&from_rust, "pass the scenario to `Harness::run_file`");

        file("raft.py", example(&[]).as_bytes());
        for path in [found, shrunk, from_rust] {
            std::fs::copy(path, temp_path("kept.raft")).unwrap();
            for command in ["run kept.raft", "fuzz kept.raft --seeds 0..1"] {
                assert!(!exits_with(0, &with_python(command)).contains("Reproduce"));
            }
        }
    }
}
