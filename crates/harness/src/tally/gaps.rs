//! Tracks the checks that no run of a search has made, even if the search ran in several parts.

use serde::{Deserialize, Serialize};

/// A check that no run has made.
pub(crate) struct Gap {
    pub(crate) name: &'static str,
    /// The size of the smallest search that reports the gap. A shorter one may miss the check by
    /// chance.
    pub(crate) min_seeds: u64,
}

/// The checks that no run has made.
///
/// Result files store each as a pair: its name, and the size of the smallest search that reports
/// it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Gaps(Vec<(String, u64)>);

impl Gaps {
    pub(crate) fn new(gaps: &[Gap]) -> Gaps {
        Gaps(
            gaps.iter()
                .map(|gap| (gap.name.to_owned(), gap.min_seeds))
                .collect(),
        )
    }

    /// Removes the gaps that the runs of `other` have closed.
    pub(super) fn intersect(&mut self, other: &Gaps) {
        self.0.retain(|gap| other.0.contains(gap));
    }

    /// Returns the names of the checks that a search of this many `seeds` should have made.
    pub fn names(&self, seeds: u64) -> Vec<&str> {
        self.0
            .iter()
            .filter(|(_, min_seeds)| seeds >= *min_seeds)
            .map(|(name, _)| name.as_str())
            .collect()
    }
}
