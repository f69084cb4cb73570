//! Tracks the checks that no run of a search has made, across the records of its result files.

use serde::{Deserialize, Serialize};

/// The names of such checks, each with the number of seeds from which it counts.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Gaps(Vec<(String, u64)>);

impl Gaps {
    pub(crate) fn new(gaps: &[(&str, u64)]) -> Gaps {
        Gaps(
            gaps.iter()
                .map(|&(name, seeds)| (name.to_owned(), seeds))
                .collect(),
        )
    }

    /// Keeps only the gaps that further runs share.
    pub(super) fn intersect(&mut self, other: &Gaps) {
        self.0.retain(|gap| other.0.contains(gap));
    }

    /// Returns the names that count in a search of this many `seeds`.
    pub fn names(&self, seeds: u64) -> Vec<&str> {
        self.0
            .iter()
            .filter(|(_, min_seeds)| seeds >= *min_seeds)
            .map(|(name, _)| name.as_str())
            .collect()
    }
}
