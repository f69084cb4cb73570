//! Tests the first steps of a newcomer: the help, its examples, built-in scenarios and defaults.

use std::process::{Command, Output};

use crate::common::python::{example, install};
use crate::common::{
    commands, file, help, json, listed_commands, raftworks, scenario, stderr, stdout, temp_path,
    words,
};

/// Runs a command line in the test's own directory, which has no `scenarios/`.
fn outside_checkout(line: &str) -> Output {
    Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(words(line))
        .current_dir(temp_path(""))
        .output()
        .expect("the command runs")
}

/// Returns the names that `run --list` prints.
fn built_in_names() -> Vec<String> {
    stdout(&outside_checkout("run --list"))
        .lines()
        .filter_map(|line| line.strip_prefix("  ")?.split(' ').next())
        .map(str::to_owned)
        .collect()
}

#[test]
fn the_help_groups_commands_and_hides_those_for_tools() {
    assert!(help("").contains("\nWrite your own Raft:\n  new "));
    for hidden in ["man", "mdbook"] {
        assert!(!listed_commands("").contains(&hidden.to_owned()));
        assert!(help(hidden).contains("Usage:"));
    }
}

#[test]
fn a_built_in_name_runs_like_its_file() {
    let names = built_in_names();
    for name in [
        "leader-crash",
        "chapters/1-consensus",
        "challenges/1-split-vote",
        "rules/one-vote",
        "attacks/forge-votes",
    ] {
        assert!(names.contains(&name.to_owned()), "{name}");

        let by_name = stdout(&outside_checkout(&format!("run {name}")));
        assert!(by_name.contains("digest"), "{name}");
        assert_eq!(by_name, stdout(&raftworks(&["run", &scenario(name)])));
    }
}

#[test]
fn a_file_hides_a_built_in_scenario_but_a_directory_does_not() {
    file("leader-crash", b"title \"Mine\"\nuntil 1ms\n");
    assert!(stdout(&outside_checkout("run leader-crash")).starts_with("Mine\n"));

    std::fs::create_dir_all(temp_path("snapshot")).expect("a directory");
    assert!(outside_checkout("run snapshot").status.success());
}

#[test]
fn an_unknown_name_points_to_the_list() {
    let output = outside_checkout("run leader-crush");
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("raftworks run --list"));
}

#[test]
fn fuzz_defaults_to_a_thousand_seeds() {
    let path = file("short.raft", b"servers 1\nuntil 1ms\n");
    assert!(stdout(&raftworks(&["fuzz", &path])).contains("seeds 0..1000: 1000 runs"));
}

#[test]
fn test_defaults_to_all_stages() {
    let reports = json(&["test", "--json", &file("raft.js", b"not JavaScript")]);
    assert_eq!(reports.as_array().map(Vec::len), Some(8));
}

#[test]
fn completions_and_man_pages_cover_every_command() {
    let commands = listed_commands("");
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let text = stdout(&raftworks(&["completions", shell]));
        for command in &commands {
            assert!(
                text.contains(command),
                "{command} is not offered by {shell}"
            );
        }
    }

    let folder = temp_path("man");
    std::fs::create_dir_all(&folder).expect("a folder");
    let output = raftworks(&["man", &folder]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    for command in &commands {
        let page = std::fs::read_to_string(format!("{folder}/raftworks-{command}.1"));
        assert!(page.expect("a page").contains(".TH raftworks"), "{command}");
    }

    for (command, part) in [("fuzz", "[-- <COMMAND>...]"), ("new", "--lang <LANG>")] {
        let page = std::fs::read_to_string(format!("{folder}/raftworks-{command}.1")).unwrap();
        let (_, rest) = page.split_once(".SH SYNOPSIS").expect("a synopsis");
        let (synopsis, _) = rest.split_once(".SH").expect("another section");
        assert!(synopsis.replace('\\', "").contains(part), "{synopsis}");
    }

    let output = raftworks(&["man", "/no/such/folder"]);
    assert_eq!(output.status.code(), Some(2));
}

mod python {
    mod slow {
        use super::super::*;

        fn names_a_scenario(command: &str, built_in: &[String]) -> bool {
            words(command).into_iter().any(|word| {
                let is_file = word
                    .rsplit_once('.')
                    .is_some_and(|(_, extension)| extension == "raft");
                is_file || built_in.iter().any(|name| name == word)
            })
        }

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn every_example_that_names_a_scenario_runs_outside_a_checkout() {
            // The examples call the user's program `adapter.py`.
            install(&example(&[]));
            std::fs::rename(temp_path("raft.py"), temp_path("adapter.py")).unwrap();
            // Those of `fmt` need files of the user's own.
            for name in ["crash.raft", "partition.raft"] {
                std::fs::write(temp_path(name), "servers 3\n").unwrap();
            }

            let names = built_in_names();
            let mut helps = help("");
            helps.extend(commands().iter().map(|command| help(command)));
            let examples: Vec<&str> = helps
                .lines()
                .filter_map(|line| line.strip_prefix("  raftworks "))
                .filter(|example| names_a_scenario(example, &names))
                .collect();
            assert!(examples.len() >= 8, "{helps}");

            for example in examples {
                let output = outside_checkout(example);
                assert!(
                    output.status.success(),
                    "{example}: {}{}",
                    stdout(&output),
                    stderr(&output)
                );
            }
        }
    }
}
