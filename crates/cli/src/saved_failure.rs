//! The saved failure of another implementation, when it runs without that implementation.
//!
//! Such a file is kept as a regression test, so a pass on the core would look like a fixed bug.

use raftworks_scenario::Header;

/// The advice for a file whose header has no command.
const WITHOUT_COMMAND: &str = "add `-- COMMAND`, or pass the scenario to `Harness::run_file`";

/// The header of a scenario in which another implementation has failed.
pub(crate) struct SavedFailure {
    /// The way to run the scenario against that implementation. It comes from the file, so it may
    /// only be printed.
    pub(crate) reproduce: String,
}

impl SavedFailure {
    /// Reads the header of the scenario `text`.
    pub(crate) fn of(text: &str) -> Option<SavedFailure> {
        let Header::Program(command) = Header::of(text)? else {
            return None;
        };
        Some(SavedFailure {
            reproduce: command.unwrap_or(WITHOUT_COMMAND).to_owned(),
        })
    }

    /// Returns the line for a report.
    pub(crate) fn text(&self) -> String {
        format!("Reproduce: {}\n", self.reproduce)
    }
}
