//! Conflict-free replicated data types (CRDTs): values that each replica updates without
//! coordination, and that converge once every replica has seen every update.
//!
//! Replicas send each other their whole state, and [`Merge`] what they receive.
//!
//! ```
//! use raftworks_labs::crdt::types::{GCounter, Merge};
//! use raftworks_sim::ServerId;
//!
//! let (mut a, mut b) = (GCounter::default(), GCounter::default());
//! a.add(ServerId(1), 2);
//! b.add(ServerId(2), 3);
//!
//! // Delivering a state twice is harmless.
//! b.merge(&a);
//! b.merge(&a);
//! assert_eq!(b.value(), 5);
//! ```

mod bounded_counter;
mod counter;

pub use bounded_counter::BoundedCounter;
pub use counter::GCounter;

/// A state-based CRDT. Merging is commutative, associative and idempotent.
pub trait Merge: Clone + PartialEq {
    /// Merges another replica's state into this one.
    fn merge(&mut self, other: &Self);

    /// Returns whether merging `other` would change nothing.
    fn knows(&self, other: &Self) -> bool {
        let mut joined = self.clone();
        joined.merge(other);
        joined == *self
    }
}

#[cfg(test)]
mod tests;
