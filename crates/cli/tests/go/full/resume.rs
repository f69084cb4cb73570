//! Tests that `--resume` notices an edit in a package that a lab imports.

use super::{Lab, assert_says, stderr};

#[test]
#[ignore = "needs Go"]
fn an_edit_in_an_imported_package_ends_a_search() {
    const RESUME: &str = "raftworks go fuzz . --part a --seeds 0..2 --json-lines a.jsonl --resume";

    let lab = Lab::new(2025, "mutex", "none");
    lab.expect(0, RESUME);
    lab.expect(0, RESUME);

    lab.write(
        "../raftapi/more.go",
        "package raftapi\n\nconst Quorum = 1\n",
    );
    let output = lab.shell(RESUME);
    assert_eq!(output.status.code(), Some(2));
    assert_says(&stderr(&output), &["cannot resume"]);
}
