//! Tests that `--resume` compares the command line of a program whose version never changes.

use std::process::Output;

use crate::common::python::{assert_contains, command, example, exits_with, install};
use crate::common::{file, json_lines, raftworks, temp_path};

const FIXED_VERSION: (&str, &str) = ("\"python-example\"", "\"my-raft\", \"0.1.0\"");

fn install_with_fixed_version() -> String {
    let program = example(&[FIXED_VERSION]);
    install(&program);
    file(
        "short.raft",
        b"servers 3\nuntil 1s\nat 500ms write x=1\nthen settle all\n",
    );
    program
}

fn search(seeds: &str, results: &str, program: &[&str]) -> Output {
    let options = format!("--seeds {seeds} --threads 1 --json-lines {results} --resume");
    let output = command(&format!("fuzz short.raft {options}"), program).output();
    output.unwrap()
}

#[test]
#[ignore = "needs Python"]
fn other_arguments_are_merged_but_not_resumed() {
    install_with_fixed_version();
    let plain = ["python3", "-S", "raft.py"];
    let fast = ["python3", "-S", "raft.py", "--fast"];
    exits_with(0, &search("0..1", "a.jsonl", &plain));

    assert_contains(
        &exits_with(2, &search("0..2", "a.jsonl", &fast)),
        &["cannot resume from a.jsonl: its search had another command line"],
    );
    assert_eq!(json_lines(&temp_path("a.jsonl")).len(), 1);

    exits_with(0, &search("1..2", "b.jsonl", &fast));
    let merged = raftworks(&["merge", &temp_path("a.jsonl"), &temp_path("b.jsonl")]);
    assert_contains(&exits_with(0, &merged), &["PASSED: 2 seeds"]);
}

#[test]
#[ignore = "needs Python"]
fn an_edit_in_a_named_file_ends_a_search() {
    let cases: &[(&[&str], &str)] = &[
        (&["python3", "-S", "raft.py"], "raft.py"),
        (&["python3", "-S", "raft.py", "--config=a.ini"], "a.ini"),
        #[cfg(unix)]
        (&["sh", "-c", "python3 -S raft.py"], "raft.py"),
    ];
    for &(program, edited) in cases {
        let text = install_with_fixed_version();
        file(edited, text.as_bytes());
        exits_with(0, &search("0..1", "a.jsonl", program));

        file(edited, format!("{text}# edited\n").as_bytes());
        assert_contains(
            &exits_with(2, &search("0..1", "a.jsonl", program)),
            &[&format!("{edited} has changed since its search began")],
        );

        file(edited, text.as_bytes());
        exits_with(0, &search("0..1", "a.jsonl", program));
    }
}

#[test]
#[ignore = "needs Python"]
fn a_file_that_the_program_writes_does_not_end_a_search() {
    let program = install_with_fixed_version();
    let logs = "import sys\nwith open(sys.argv[1], 'a') as log: log.write('started')\n";
    file("logs.py", format!("{logs}exec({program:?})").as_bytes());

    for seeds in ["0..1", "0..2", "0..3"] {
        let command = ["python3", "-S", "logs.py", "raft.log"];
        exits_with(0, &search(seeds, "a.jsonl", &command));
    }
    assert_eq!(json_lines(&temp_path("a.jsonl")).len(), 3);
}
