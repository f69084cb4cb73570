//! Checks that the help of every command follows the same conventions.

use clap::{Command, CommandFactory as _, Parser as _};

use crate::Arguments;

/// Returns every subcommand with its full name, such as `raftworks plan quorum`.
fn subcommands(name: &str, command: &Command) -> Vec<(String, Command)> {
    let mut all = Vec::new();
    for child in command.get_subcommands() {
        let name = format!("{name} {}", child.get_name());
        all.extend(subcommands(&name, child));
        all.push((name, child.clone()));
    }
    all
}

/// Splits a command line like a shell would, and drops redirections.
fn split(line: &str) -> Vec<&str> {
    let words = line.split('"').enumerate().flat_map(|(index, part)| {
        let is_quoted = index % 2 == 1;
        if is_quoted {
            vec![part]
        } else {
            part.split_whitespace().collect()
        }
    });
    words
        .take_while(|word| !["<", ">"].contains(word))
        .collect()
}

#[test]
fn every_command_has_a_one_line_imperative_summary() {
    const VERBS: [&str; 20] = [
        "Check",
        "Compare",
        "Compute",
        "Create",
        "Export",
        "Find",
        "Format",
        "Generate",
        "Measure",
        "Merge",
        "Minimize",
        "Plan",
        "Print",
        "Recommend",
        "Render",
        "Run",
        "Search",
        "Show",
        "Simulate",
        "Test",
    ];
    for (name, command) in subcommands("raftworks", &Arguments::command()) {
        let about = command.get_about().expect(&name).to_string();
        assert!(about.chars().count() <= 60, "{name}: {about}");
        assert!(!about.contains(['\n', '?']), "{name}: {about}");
        let verb = about.split(' ').next().unwrap_or_default();
        assert!(VERBS.contains(&verb), "{name}: {about}");
    }
}

#[test]
fn every_argument_has_help() {
    for (name, command) in subcommands("raftworks", &Arguments::command()) {
        for argument in command.get_arguments() {
            assert!(
                argument.get_help().is_some(),
                "{name} {}",
                argument.get_id()
            );
        }
    }
}

#[test]
fn every_command_has_examples_that_parse() {
    let root = Arguments::command();
    let mut commands = subcommands("raftworks", &root);
    commands.push(("raftworks".to_owned(), root));

    for (name, command) in commands {
        let help = command.get_after_help().expect(&name).to_string();
        let examples: Vec<&str> = help
            .lines()
            .skip_while(|line| *line != "Examples:")
            .skip(1)
            .take_while(|line| !line.is_empty())
            .collect();
        assert!(!examples.is_empty(), "{name} has no example");

        for example in examples {
            assert!(example.trim().starts_with(&name), "{name}: {example}");
            if let Err(error) = Arguments::try_parse_from(split(example)) {
                panic!("{example}\n{error}");
            }
        }
    }
}

#[test]
fn every_visible_command_is_in_one_group() {
    let root = Arguments::command();
    for command in root.get_subcommands() {
        let name = command.get_name();
        let groups = crate::help::GROUPS
            .iter()
            .filter(|(_, names)| names.contains(&name));
        assert_eq!(
            groups.count(),
            usize::from(!command.is_hide_set()),
            "{name}"
        );
    }
}
