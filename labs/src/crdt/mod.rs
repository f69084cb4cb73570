//! Conflict-free replicated data types: values that every replica changes without asking the
//! others, and that are the same everywhere once all know of all changes.
//!
//! Each change returns a *delta*: a small value of the same type, which the others merge. How
//! deltas get to them is in `sync`; which laws merging must keep, and designs that break
//! them, are in `laws` and `gallery`.

#![allow(
    clippy::return_self_not_must_use,
    reason = "a change is made whether its delta is sent or not"
)]

mod bounded;
mod counter;
mod dots;
pub mod gallery;
pub mod laws;
mod register;
mod sequence;
pub mod sync;

pub use bounded::BoundedCounter;
pub use counter::{GCounter, PnCounter};
pub use dots::{AddWinsSet, Keyed, MvRegister};
pub use register::LwwRegister;
pub use sequence::Sequence;

/// A value that takes in what another replica knows. The order does not matter, and neither
/// does how often it hears the same.
pub trait Merge: Clone + PartialEq {
    /// Takes it in.
    fn merge(&mut self, other: &Self);

    /// Whether there is nothing to learn from the other one.
    fn knows(&self, other: &Self) -> bool {
        let mut both = self.clone();
        both.merge(other);
        both == *self
    }

    /// The smallest values that make it up when they are merged: its join decomposition.
    fn parts(&self) -> Vec<Self> {
        vec![self.clone()]
    }
}

#[cfg(test)]
mod tests;
