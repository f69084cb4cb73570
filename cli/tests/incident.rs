//! Tests fuzzing and `--explain` on scenarios that reproduce reported incidents.

use crate::common::{raftworks, stdout};

fn reported(name: &str) -> String {
    format!(
        "{}/../sim/tests/reported/{name}.raft",
        env!("CARGO_MANIFEST_DIR")
    )
}

#[test]
fn two_leaders_are_explained_by_both_votes_and_the_crash() {
    let told = stdout(&raftworks(&[
        "run",
        &reported("power-cut"),
        "--seed=3",
        "--explain",
    ]));
    let steps: Vec<&str> = told.lines().filter(|line| line.contains(" ! ")).collect();
    let steps = steps.concat().to_lowercase();
    let (before, after) = steps.split_once("crash").expect(&told);
    assert!(before.contains("vote") && after.contains("vote"), "{told}");
}

#[test]
fn liveness_is_searched_for_like_any_property() {
    let file = reported("settle-is-judged");
    let code = |name| {
        raftworks(&["fuzz", &file, "--seeds=1..3", "--property", name])
            .status
            .code()
    };
    assert_eq!(
        [code("liveness"), code("election-safety")],
        [Some(1), Some(0)]
    );
}
