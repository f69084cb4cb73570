//! Grow-only and increment/decrement counter CRDTs.
//!
//! Each replica updates only its own count, so merging can take the maximum per replica.

use std::collections::BTreeMap;

use raftworks_sim::ServerId;
use serde::Serialize;

use super::Merge;

/// A grow-only counter (G-Counter).
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
pub struct GCounter(BTreeMap<ServerId, u64>);

impl GCounter {
    /// Increments `replica`'s count by `amount` and returns the delta.
    pub fn add(&mut self, replica: ServerId, amount: u64) -> GCounter {
        let own = self.0.entry(replica).or_default();
        *own = own.saturating_add(amount);
        GCounter(BTreeMap::from([(replica, *own)]))
    }

    /// Returns the sum of all replicas' counts, saturating at `u64::MAX`.
    pub fn value(&self) -> u64 {
        let counts = self.0.values();
        counts.fold(0, |sum, count| sum.saturating_add(*count))
    }
}

impl Merge for GCounter {
    fn parts(&self) -> Vec<GCounter> {
        let counts = self.0.clone().into_iter();
        counts.map(|count| GCounter([count].into())).collect()
    }

    fn merge(&mut self, other: &GCounter) {
        for (&replica, &count) in &other.0 {
            let own = self.0.entry(replica).or_default();
            *own = count.max(*own);
        }
    }
}

/// A counter that supports increments and decrements (PN-Counter), made of one [`GCounter`] for
/// each.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
pub struct PnCounter {
    up: GCounter,
    down: GCounter,
}

impl PnCounter {
    /// Adds `change`, which may be negative, and returns the delta.
    pub fn add(&mut self, replica: ServerId, change: i64) -> PnCounter {
        let mut delta = PnCounter::default();
        if change < 0 {
            delta.down = self.down.add(replica, change.unsigned_abs());
        } else {
            delta.up = self.up.add(replica, change.unsigned_abs());
        }
        delta
    }

    /// Returns the sum of the increments minus the sum of the decrements.
    pub fn value(&self) -> i64 {
        let [up, down] = [&self.up, &self.down]
            .map(|counter| i64::try_from(counter.value()).unwrap_or(i64::MAX));
        up - down
    }
}

impl Merge for PnCounter {
    fn parts(&self) -> Vec<PnCounter> {
        let none = PnCounter::default;
        let up = self
            .up
            .parts()
            .into_iter()
            .map(|up| PnCounter { up, ..none() });
        let down = self.down.parts().into_iter();
        up.chain(down.map(|down| PnCounter { down, ..none() }))
            .collect()
    }

    fn merge(&mut self, other: &PnCounter) {
        self.up.merge(&other.up);
        self.down.merge(&other.down);
    }
}
