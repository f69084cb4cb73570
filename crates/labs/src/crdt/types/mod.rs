//! Conflict-free replicated data types (CRDTs): values that each replica updates without
//! coordination, and that converge once every replica has seen every update.
//!
//! Each update returns a *delta*, a small value of the same type that other replicas [`Merge`] into
//! their state. The protocols that deliver the updates are in [`sync`].
//!
//! ```
//! use raftworks_labs::crdt::types::{GCounter, Merge};
//! use raftworks_sim::ServerId;
//!
//! let (mut a, mut b) = (GCounter::default(), GCounter::default());
//! let delta = a.add(ServerId(1), 2);
//! b.add(ServerId(2), 3);
//!
//! // Delivering a delta twice is harmless.
//! b.merge(&delta);
//! b.merge(&delta);
//! assert_eq!(b.value(), 5);
//! ```

#![allow(
    clippy::return_self_not_must_use,
    reason = "a change is made whether its delta is sent or not"
)]

mod bounded_counter;
mod counter;
mod register;
mod set_and_map;
pub mod sync;

pub use bounded_counter::BoundedCounter;
pub use counter::{GCounter, PnCounter};
pub use register::LwwRegister;
pub use set_and_map::{AddWinsMap, AddWinsSet};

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

    /// Returns the join decomposition: the smallest values that merge to this one.
    fn parts(&self) -> Vec<Self> {
        vec![self.clone()]
    }
}

#[cfg(test)]
mod tests;
