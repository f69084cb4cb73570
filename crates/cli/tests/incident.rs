//! Tests fuzzing and `--explain` on scenarios that reproduce reported incidents.

use crate::common::{raftworks, stdout};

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
