//! Bounded counter: a CRDT that replicas decrement without coordination and that never goes below
//! zero (Balegas et al., 2015).
//!
//! Each replica holds a share of the total in escrow. It can spend only its own share, and can
//! transfer part of it to a replica that has less.
//!
//! ```
//! use raftworks_labs::crdt::types::BoundedCounter;
//! use raftworks_sim::ServerId;
//!
//! let mut seats = BoundedCounter::default();
//! seats.add(ServerId(1), 10);
//! assert!(seats.take(ServerId(1), 3));
//! // Seats remain, but replica 2 holds none of them.
//! assert!(!seats.take(ServerId(2), 1));
//! assert_eq!(seats.value(), 7);
//! ```

use std::collections::BTreeMap;

use raftworks_sim::ServerId;

use super::Merge;

/// A non-negative counter whose value is divided into per-replica shares.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct BoundedCounter {
    /// Cumulative transfers, keyed by sender and recipient. An increment is recorded as a replica's
    /// transfer to itself. Only the sender updates an entry, and entries only grow.
    given: BTreeMap<(ServerId, ServerId), u64>,
    /// Cumulative decrements by each replica.
    taken: BTreeMap<ServerId, u64>,
}

impl BoundedCounter {
    /// Increments the counter and `replica`'s share by `count`.
    pub fn add(&mut self, replica: ServerId, count: u64) {
        self.transfer(replica, replica, count);
    }

    fn transfer(&mut self, from: ServerId, to: ServerId, count: u64) {
        *self.given.entry((from, to)).or_default() += count;
    }

    /// Returns the counter's value according to the updates merged so far.
    pub fn value(&self) -> u64 {
        let increments = self.given.iter().filter(|((from, to), _)| from == to);
        let total: u64 = increments.map(|(_, count)| count).sum();
        total.saturating_sub(self.taken.values().sum())
    }

    /// Returns the amount that `replica` can take without coordination.
    ///
    /// A replica never overestimates its own share: it sees its outgoing transfers immediately, and
    /// incoming ones only after the sender has made them.
    pub fn share(&self, replica: ServerId) -> u64 {
        let mut received = 0;
        let mut spent = self.taken.get(&replica).copied().unwrap_or(0);
        for (&(from, to), count) in &self.given {
            if to == replica {
                received += count;
            } else if from == replica {
                spent += count;
            }
        }
        received.saturating_sub(spent)
    }

    /// Decrements the counter by `count`, unless `replica`'s share is too small. Returns whether it
    /// did.
    pub fn take(&mut self, replica: ServerId, count: u64) -> bool {
        if self.share(replica) < count {
            return false;
        }
        *self.taken.entry(replica).or_default() += count;
        true
    }

    /// Transfers half of the difference between the two shares, if `from` has the larger one.
    pub fn rebalance(&mut self, from: ServerId, to: ServerId) {
        let count = self.share(from).saturating_sub(self.share(to)) / 2;
        if count > 0 {
            self.transfer(from, to, count);
        }
    }
}

impl Merge for BoundedCounter {
    fn merge(&mut self, other: &BoundedCounter) {
        for (&pair, &count) in &other.given {
            let own = self.given.entry(pair).or_default();
            *own = count.max(*own);
        }
        for (&replica, &count) in &other.taken {
            let own = self.taken.entry(replica).or_default();
            *own = count.max(*own);
        }
    }
}
