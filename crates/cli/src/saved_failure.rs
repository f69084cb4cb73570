//! Recognizes the saved failure of another implementation by the comments that start its file.
//!
//! ```text
//! # my-raft 0.1.0: Election Safety: S1 and S2 are both leaders of term 1
//! # Reproduce: raftworks run raftworks-failures/my-raft-0.1.0-election-safety-0.raft -- ./my-raft
//! ```
//!
//! Such a file is kept as a regression test, so a pass on the core would look like a fixed bug.

use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_harness::Harness;
use raftworks_scenario::{Scenario, lines};

/// The advice for a file whose header has no command.
const WITHOUT_COMMAND: &str = "add `-- COMMAND`, or pass the scenario to `Harness::run_file`";

/// The names of failures that are no [`ShrinkTarget`], as headers without a command spell them.
const OTHER_FAILURES: [&str; 6] = [
    "Adapter Error",
    "Apply Order",
    "Hang",
    "Nondeterminism",
    "Panic",
    "Process Error",
];

/// The header of a scenario in which another implementation has failed.
pub(crate) struct SavedFailure {
    /// The way to run the scenario against that implementation. It comes from the file, so it may
    /// only be printed.
    pub(crate) reproduce: String,
}

impl SavedFailure {
    /// Reads the header of `text`, which is the source of `scenario`.
    pub(crate) fn of(text: &str, scenario: &Scenario) -> Option<SavedFailure> {
        let reproduce = match program_command(text) {
            Some(command) => command,
            None if is_unedited_failure(text, scenario) => WITHOUT_COMMAND,
            None => return None,
        };
        Some(SavedFailure {
            reproduce: reproduce.to_owned(),
        })
    }

    /// Returns the line for a report.
    pub(crate) fn text(&self) -> String {
        format!("Reproduce: {}\n", self.reproduce)
    }
}

/// Returns the command in a `# Reproduce` comment, if it runs another implementation.
fn program_command(text: &str) -> Option<&str> {
    lines(text)
        .filter_map(|line| line.trim().strip_prefix("# Reproduce: "))
        .find(|&command| {
            let names_program = command.starts_with("raftworks run ") && command.contains(" -- ");
            names_program || command == Harness::REPRODUCE_IN_RUST
        })
}

/// Returns whether `text` is one comment that names a failure, followed by the scenario exactly as
/// Raftworks prints it. Files without a command look like this. The comment alone could be anyone's.
fn is_unedited_failure(text: &str, scenario: &Scenario) -> bool {
    let mut rest = lines(text).filter(|line| !line.is_empty());
    let Some(comment) = rest.next().and_then(|first| first.strip_prefix("# ")) else {
        return false;
    };

    let is_failure =
        |name| ShrinkTarget::from_name(name).is_some() || OTHER_FAILURES.contains(&name);
    comment.split(": ").any(is_failure)
        && rest.eq(lines(&scenario.to_string()).filter(|line| !line.is_empty()))
}
