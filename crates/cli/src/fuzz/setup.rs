//! The identity of a search, which keeps the results of different searches apart.

use std::fmt;

use raftworks_fuzz::external::SEARCH_FINGERPRINT;
use raftworks_scenario::replay::fingerprint::engine_digest;
use serde::{Deserialize, Serialize};

use super::run_seed::FuzzSource;

/// The revision of the searches other than the core's random one. Increase it if a run of a file or
/// of a program gets another result, and neither the engine digest nor [`SEARCH_FINGERPRINT`]
/// changes.
const REVISION: u32 = 3;

/// The setup of a search. Only results with equal setups can be combined.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FuzzSetup {
    /// The [name](FuzzSource::name) of the source of the scenarios.
    pub(super) source: String,
    /// The digest that identifies the simulator's behavior, followed by whatever else the results
    /// of this kind of search depend on.
    pub(super) engine: String,
}

impl FuzzSetup {
    /// Returns the setup for `source` with this version of the simulator.
    pub(crate) fn of(source: &FuzzSource) -> FuzzSetup {
        let digest = engine_digest();
        let engine = if source.has_program() {
            format!("{digest}-{REVISION}-{SEARCH_FINGERPRINT}")
        } else if source.is_random() {
            digest.to_string()
        } else {
            format!("{digest}-{REVISION}")
        };

        FuzzSetup {
            source: source.name(),
            engine,
        }
    }

    /// Returns whether this is the search of a file by a version that counted no skipped faults.
    pub(super) fn lacks_fault_counts(&self) -> bool {
        let has_revision = self.engine.contains('-');
        self.source.starts_with("scenario ") && !has_revision
    }

    /// Returns whether the search has `--property liveness`.
    pub(super) fn is_for_liveness(&self) -> bool {
        self.source.ends_with(" for liveness")
    }

    /// Returns why the results of this setup and of another cannot be combined.
    pub(super) fn difference(&self, other: &FuzzSetup) -> &'static str {
        // The engine also depends on the kind of search, so only equal sources prove a new version.
        if self.source == other.source {
            return "another version of Raftworks ran different tests for these seeds";
        }
        "the scenario, the options, the program or the version of Raftworks differs"
    }
}

impl fmt::Display for FuzzSetup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\" (engine {})", self.source, self.engine)
    }
}
