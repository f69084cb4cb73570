//! Tests that no output replaces an input, and that a failed write loses nothing.

#![cfg(unix)]

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;

use crate::common::{assert_stderr_contains, assert_stdout_contains, stdout};
use crate::planted_files::{Checkout, FUZZ, files_in, mode, read};

const SCENARIO: &str = "# My notes\nservers 3\nuntil 1s\nrule one-vote off\n\
    at 0ms campaign 1\nat 0ms campaign 2\n";
const OLD: &str = "old\n";

/// The commands that write a whole file, each with its exit status and a part of that file. The
/// file's name is appended.
const WRITERS: [(&str, i32, &str); 4] = [
    ("raftworks render a.raft -o", 0, "</svg>"),
    ("raftworks bench leader-crash --seeds 0..1 -o", 0, "</svg>"),
    ("raftworks shrink a.raft -o", 0, "expect violates"),
    (
        "raftworks test --stage 1 raft.js --junit",
        1,
        "</testsuites>",
    ),
];

/// Returns a folder with the scenario `a.raft`, and a `raft.js` that does not compile.
fn checkout() -> Checkout {
    let checkout = Checkout::new();
    fs::write(checkout.path("a.raft"), SCENARIO).unwrap();
    fs::write(checkout.path("raft.js"), "my code").unwrap();
    checkout
}

#[test]
fn an_input_is_not_overwritten_under_any_name() {
    let checkout = checkout();
    checkout.expect(
        0,
        "mv a.raft a.svg; mkdir sub; ln -s a.svg soft.svg; ln a.svg hard.svg",
    );

    for (command, option) in [
        ("run", "--events"),
        ("fuzz", "--json-lines"),
        ("fuzz --seeds 0..1 --resume", "--json-lines"),
        ("render", "--output"),
        ("bench", "--output"),
        ("test", "--junit"),
    ] {
        for (input, output) in [
            ("a.svg", "a.svg"),
            ("a.svg", "\"$PWD/sub/../a.svg\""),
            ("a.svg", "soft.svg"),
            ("soft.svg", "a.svg"),
            ("a.svg", "hard.svg"),
            ("- < a.svg", "a.svg"),
            ("/dev/stdin < a.svg", "a.svg"),
        ] {
            let code = format!("raftworks {command} {option} {output} {input}");
            let refused = checkout.expect(2, &code);
            assert_stderr_contains(&refused, ".svg, which is an input of this command");
            assert_stderr_contains(&refused, &format!("give {option} the name of another file"));
            assert_eq!(read(&checkout.path("a.svg")), SCENARIO, "{code}");
        }
    }
}

#[test]
fn the_files_of_a_program_are_inputs() {
    let checkout = checkout();
    fs::create_dir(checkout.path("src")).unwrap();
    for (file, program) in [
        ("raft.py", "python3 raft.py"),
        ("my-raft", "./my-raft"),
        ("src/my-raft", "my-raft"),
        ("src/raft.go", "go run ./src"),
        ("go.mod", "go run ./src"),
    ] {
        fs::write(checkout.path(file), OLD).unwrap();
        for command in [
            "run a.raft --events",
            "fuzz --json-lines",
            "shrink a.raft -o",
            "test --junit",
        ] {
            let code = format!("PATH=src; raftworks {command} {file} -- {program}");
            assert_stderr_contains(&checkout.expect(2, &code), "is an input of this command");
            assert_eq!(read(&checkout.path(file)), OLD, "{code}");
        }
    }
}

#[test]
fn shrink_may_replace_its_scenario() {
    let checkout = checkout();
    let shrunk = stdout(&checkout.expect(0, "raftworks shrink a.raft"));
    checkout.expect(0, "raftworks shrink a.raft -o a.raft");
    assert_eq!(read(&checkout.path("a.raft")), shrunk);
}

#[test]
fn json_lines_refuses_a_file_without_results() {
    let checkout = checkout();
    let path = checkout.path("lesson.raft");
    let texts: [&[u8]; 6] = [
        SCENARIO.as_bytes(),
        b"servers 3",
        b"{\"name\":\"my-package\"}\n",
        b"{\n  \"fuzz\": 5\n}\n",
        b"{ let unfinished",
        b"\xFF\xFE\0",
    ];
    for text in texts {
        fs::write(&path, text).unwrap();
        for options in ["", "--seeds 0..1 --resume"] {
            let code = format!("raftworks fuzz {options} --json-lines lesson.raft");
            let refused = checkout.expect(2, &code);
            assert_stderr_contains(&refused, "lesson.raft, which holds no fuzz results");
            assert_stderr_contains(&refused, "--json-lines takes the name of the file to write");
            assert_eq!(fs::read(&path).unwrap(), text);
        }
    }
}

#[test]
fn json_lines_replaces_the_same_results_and_an_empty_file() {
    let checkout = checkout();
    let path = checkout.path("a.jsonl");
    let fuzz = "raftworks fuzz leader-crash --seeds 0..1 --json-lines a.jsonl";
    checkout.expect(0, fuzz);
    let results = read(&path);

    let truncated = &results[..40];
    for old in ["", &results.repeat(2), truncated] {
        fs::write(&path, old).unwrap();
        checkout.expect(0, fuzz);
        assert_eq!(read(&path), results);
    }

    fs::write(&path, truncated).unwrap();
    checkout.expect(0, &format!("{fuzz} --resume"));
    assert_eq!(read(&path), results);
}

#[test]
fn json_lines_refuses_results_that_the_search_would_not_repeat() {
    let checkout = checkout();
    let path = checkout.path("a.jsonl");
    let fuzz = |search: &str| format!("raftworks fuzz {search} --json-lines a.jsonl");
    checkout.expect(1, &fuzz("a.raft --seeds 2..6 --chunk 2"));
    let results = read(&path);

    let assert_refused = |stored: &str, search: &str, reason: &str| {
        fs::write(&path, stored).unwrap();
        let refused = checkout.expect(2, &fuzz(search));
        assert_stderr_contains(&refused, "refusing to overwrite a.jsonl, which holds ");
        assert_stderr_contains(&refused, reason);
        assert_stderr_contains(&refused, "or delete this one first");
        assert_eq!(read(&path), stored);
    };

    for (search, reason) in [
        ("--seeds 2..6", "another search"),
        ("leader-crash --seeds 2..6", "another search"),
        ("a.raft --seeds 2..6 --protection mac", "another search"),
        ("a.raft --seeds 6..9", "2..6, but this search covers 6..9"),
        ("a.raft --seeds 3..6", "2..6, but this search covers 3..6"),
        ("a.raft --seeds 2..5", "2..6, but this search covers 2..5"),
    ] {
        assert_refused(&results, search, reason);
    }

    let released = include_str!("../../../fixtures/0.1.0/failed.jsonl");
    let other_engine = results.replace("\"engine\":\"", "\"engine\":\"0");
    for (stored, reason) in [
        (released, "another search: \"swarm without one-vote\""),
        (&format!("{results}{released}"), "another search"),
        (&other_engine, "another version of Raftworks"),
        (&format!("{results}My notes\n"), "cannot read"),
        ("{ \"fuzz\": 4 }\n", "cannot read"),
    ] {
        assert_refused(stored, "a.raft --seeds 2..6", reason);
    }

    // Another split of more seeds, and the same search as an earlier version's, lose nothing.
    fs::write(&path, &results).unwrap();
    checkout.expect(1, &fuzz("a.raft --seeds 0..7 --threads 1"));
    assert_eq!(read(&path).lines().count(), 1);
    fs::write(&path, released).unwrap();
    checkout.expect(1, &fuzz("--seeds 4..7 --disable-rule one-vote"));
}

#[test]
fn a_failed_write_leaves_the_old_file_whole() {
    let checkout = checkout();
    fs::write(checkout.path("out.svg"), OLD).unwrap();
    let expect_failure = |command: &str, file: &str| {
        // The limit on a file's size stands for a full disk.
        let code = format!("trap '' XFSZ; ulimit -f 0; {command} {file}");
        assert_stderr_contains(&checkout.expect(2, &code), &format!("cannot write {file}"));
    };

    for (command, ..) in WRITERS {
        expect_failure(command, "out.svg");
        expect_failure(command, "new.svg");
    }
    expect_failure("raftworks shrink a.raft -o", "a.raft");
    expect_failure("raftworks fuzz a.raft --seeds 0..1 --shrink", ".");
    expect_failure("raftworks new --lang python", ".");

    assert_eq!(read(&checkout.path("out.svg")), OLD);
    assert_eq!(read(&checkout.path("a.raft")), SCENARIO);
    assert_eq!(files_in(&checkout.path(".")).len(), 3);
}

#[test]
fn a_named_link_is_followed_and_its_file_keeps_its_permissions() {
    let checkout = checkout();
    checkout.expect(
        0,
        "mkdir sub; ln -s sub/link out.svg; ln -s target sub/link",
    );
    let target = checkout.path("sub/target");

    for (command, status, part) in WRITERS {
        let code = format!("umask 027; {command} out.svg");
        checkout.expect(status, &code);
        assert_eq!(mode(&target), 0o640);

        fs::write(&target, OLD).unwrap();
        fs::set_permissions(&target, Permissions::from_mode(0o604)).unwrap();
        checkout.expect(status, &code);
        assert!(read(&target).contains(part), "{command}");
        assert_eq!(mode(&target), 0o604);
        fs::remove_file(&target).unwrap();
    }

    symlink("loop.svg", checkout.path("loop.svg")).unwrap();
    let looped = checkout.expect(2, "raftworks render a.raft -o loop.svg");
    assert_stderr_contains(&looped, "cannot write loop.svg");
}

#[test]
fn a_device_or_a_descriptor_receives_the_output() {
    let checkout = checkout();
    symlink("/dev/stdout", checkout.path("out.svg")).unwrap();
    let streams = [
        ("raftworks run a.raft --events", 1, "\"sent\":"),
        (
            "raftworks fuzz a.raft --seeds 0..1 --json-lines",
            1,
            "\"fuzz\":5",
        ),
    ];
    for (command, status, part) in WRITERS.into_iter().chain(streams) {
        let output = checkout.expect(status, &format!("{command} out.svg"));
        assert_stdout_contains(&output, part);
    }

    // A file that had been replaced would not get the last line.
    checkout.expect(
        0,
        "{ raftworks shrink a.raft -o /dev/stdout; echo end; } >> log",
    );
    let log = read(&checkout.path("log"));
    assert!(
        log.contains("expect violates") && log.ends_with("end\n"),
        "{log}"
    );
}

#[test]
fn a_saved_failure_is_not_replaced_when_it_is_the_input() {
    let core = "raftworks fuzz a.raft --seeds 0..1 --shrink raftworks-failures";
    let program = FUZZ.replace("fuzz", "fuzz a.raft");
    for (code, scenario, status) in [(core, SCENARIO, 1), (&program, "servers 3\n", 2)] {
        let checkout = Checkout::new();
        fs::write(checkout.path("a.raft"), scenario).unwrap();
        let scenarios = || {
            let mut files: Vec<PathBuf> = files_in(&checkout.path("raftworks-failures"));
            files.retain(|file| file.extension() == Some("raft".as_ref()));
            files.sort();
            files
        };

        checkout.expect(status, code);
        let saved = scenarios();
        checkout.expect(status, code);
        assert_eq!(scenarios(), saved, "the same result gets no second file");

        // With its expectation, the violation would not be a failure.
        let text = read(&saved[0]).replace("expect violates", "# expect violates");
        let text = format!("{text}# My notes\n");
        fs::write(&saved[0], &text).unwrap();
        let stem = saved[0].file_stem().unwrap().to_str().unwrap();
        checkout.expect(
            status,
            &code.replace("a.raft", &format!("raftworks-failures/{stem}.raft")),
        );
        assert_eq!(read(&saved[0]), text);
        assert!(scenarios().contains(&saved[0].with_file_name(format!("{stem}_2.raft"))));
    }
}
