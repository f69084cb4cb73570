//! Tests fuzzing and `--explain` on scenarios that reproduce reported incidents.

use crate::common::{raftworks, raftworks_with_stdin, stdout};

fn incident_scenario(name: &str) -> String {
    format!(
        "{}/../sim/tests/reported/{name}.raft",
        env!("CARGO_MANIFEST_DIR")
    )
}

#[test]
fn two_leaders_are_explained_by_both_votes_and_the_crash() {
    let output = stdout(&raftworks(&[
        "run",
        &incident_scenario("power-cut"),
        "--seed=3",
        "--explain",
    ]));

    let (_, steps) = output.split_once("Violations\n").expect(&output);
    let steps = steps.split("\n\n").next().expect("steps").to_lowercase();
    let (before, after) = steps.split_once("crash").expect(&output);
    assert!(
        before.contains("vote") && after.contains("vote"),
        "{output}"
    );
}

#[test]
fn fuzz_accepts_liveness_as_a_property() {
    let file = incident_scenario("settle-is-judged");
    let code = |name| {
        raftworks(&["fuzz", &file, "--seeds=1..3", "--property", name])
            .status
            .code()
    };

    assert_eq!(code("liveness"), Some(1));
    assert_eq!(code("election-safety"), Some(0));
}

#[test]
fn the_outage_guide_s_test_fails_for_a_leader_without_a_quorum() {
    let guide = include_str!("../../../docs/reproduce-an-outage.md");
    let (_, fixed) = guide.split_once("with PreVote\"\n").unwrap();
    let (fixed, _) = fixed.split_once("```").unwrap();

    let mut lines: Vec<&str> = fixed
        .lines()
        .filter(|line| !line.contains(" cut "))
        .collect();
    lines.push("at 1s cut followers -> leader");
    let output = stdout(&raftworks_with_stdin(&["run", "-"], &lines.join("\n")));
    assert!(
        output.ends_with("FAILED: 1 of 2 expectations\n"),
        "{output}"
    );
}

#[test]
fn each_server_that_cannot_restart_is_named() {
    for (corrupt, failed) in [("2", &[2][..]), ("2 3", &[2, 3]), ("1 3", &[3]), ("1", &[])] {
        let text = format!(
            "servers 3\nuntil 3s\nat 1s crash 2 3\nthen disk {corrupt} corrupt\nat 2s restart all\n"
        );
        let output = stdout(&raftworks_with_stdin(&["run", "-"], &text));
        for server in 1..=3 {
            let is_named = output.contains(&format!("S{server} cannot start, because"));
            assert_eq!(is_named, failed.contains(&server), "{output}");
        }
    }
}
