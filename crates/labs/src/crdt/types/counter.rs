//! A grow-only counter.
//!
//! Each replica updates only its own count, so merging can take the maximum per replica.

use std::collections::BTreeMap;

use raftworks_sim::ServerId;

use super::Merge;

/// A grow-only counter (G-Counter).
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct GCounter(BTreeMap<ServerId, u64>);

impl GCounter {
    /// Increments `replica`'s count by `amount`.
    pub fn add(&mut self, replica: ServerId, amount: u64) {
        let own = self.0.entry(replica).or_default();
        *own = own.saturating_add(amount);
    }

    /// Returns the sum of all replicas' counts, saturating at `u64::MAX`.
    pub fn value(&self) -> u64 {
        self.0
            .values()
            .fold(0, |sum, count| sum.saturating_add(*count))
    }
}

impl Merge for GCounter {
    fn merge(&mut self, other: &GCounter) {
        for (&replica, &count) in &other.0 {
            let own = self.0.entry(replica).or_default();
            *own = count.max(*own);
        }
    }
}
