//! Recognizes the comments with which the shrinker starts a saved failure.
//!
//! A failure of the core has its description, and then `# after event 93 at 0.412 s`. That of
//! another implementation has these two lines, of which earlier versions wrote only the first:
//!
//! ```text
//! # my-raft 0.1.0: Election Safety: S1 and S2 are both leaders of term 1
//! # Reproduce: raftworks run raftworks-failures/my-raft-0.1.0-election-safety-0.raft -- ./my-raft
//! ```

use raftworks_check::{PROPERTIES, liveness};

use crate::lines::lines;

/// The names of a program's failures, other than those of the properties.
const FAILURES: [&str; 9] = [
    liveness::NAME,
    "Expectation",
    "Panic",
    "Hang",
    "Apply Order",
    "Nondeterminism",
    "Unsupported Setting",
    "Process Error",
    "Adapter Error",
];

/// The statements that the printer writes for every scenario, in this order.
const PRINTED: [&str; 8] = [
    "seed",
    "until",
    "servers",
    "election-timeout",
    "heartbeat",
    "latency",
    "loss",
    "duplicate",
];

/// The header of a saved failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Header<'a> {
    /// The core has failed.
    Core,
    /// Another implementation has failed. The header may say how to run the file against it.
    Program(Option<&'a str>),
}

impl<'a> Header<'a> {
    /// The instruction that stands for a command if the harness was called from Rust.
    pub const REPRODUCE_IN_RUST: &'static str = "pass the scenario to `Harness::run_file`";

    /// Reads the header of the scenario `text`, if it has one.
    pub fn of(text: &'a str) -> Option<Header<'a>> {
        let comments = || lines(text).filter_map(|line| line.trim().strip_prefix("# "));
        let commands = || comments().filter_map(|comment| comment.strip_prefix("Reproduce: "));

        // The user may have added comments of their own.
        let command = commands().find(|&command| {
            let names_program = command.starts_with("raftworks run ") && command.contains(" -- ");
            names_program || command == Header::REPRODUCE_IN_RUST
        });
        if command.is_some() {
            return Some(Header::Program(command));
        }
        let is_position = |comment: &str| {
            let number = comment
                .strip_prefix("after event ")
                .and_then(|rest| rest.split_once(" at "));
            number.is_some_and(|(number, _)| number.parse::<u64>().is_ok())
        };
        if comments().any(is_position) {
            return Some(Header::Core);
        }

        // Anyone's comment may name a failure, so the rest must be as the printer writes it.
        let mut names = PROPERTIES
            .iter()
            .map(|property| property.name())
            .chain(FAILURES);
        let first = comments().next()?;
        let names_failure = names.any(|name| first.split(": ").any(|part| part == name));
        let keywords = lines(text).filter_map(|line| line.split_whitespace().next());
        let settings = keywords.skip_while(|&keyword| keyword != PRINTED[0]);
        (names_failure && settings.take(PRINTED.len()).eq(PRINTED))
            .then(|| Header::Program(commands().next()))
    }
}
