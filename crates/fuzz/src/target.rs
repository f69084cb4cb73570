//! The kinds of failure that a search can look for, and that the shrinker preserves.

use raftworks_check::{PROPERTIES, Property, liveness};

/// A failure that a shrunk scenario must reproduce.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ShrinkTarget {
    /// The given property is violated.
    Violates(Property),
    /// The run aborts because simulated time stops advancing.
    TimeStalled,
    /// The run aborts because messages pile up on a link without bound.
    LinkFlooded,
    /// The healed quorum misses a liveness deadline in the recovery phase.
    DoesNotRecover,
    /// One of the scenario's expectations is not met.
    UnmetExpectation,
}

impl ShrinkTarget {
    /// Looks up a target by its [`name`](Self::name).
    pub fn from_name(name: &str) -> Option<ShrinkTarget> {
        let others = [
            ShrinkTarget::TimeStalled,
            ShrinkTarget::LinkFlooded,
            ShrinkTarget::DoesNotRecover,
            ShrinkTarget::UnmetExpectation,
        ];
        PROPERTIES
            .map(ShrinkTarget::Violates)
            .into_iter()
            .chain(others)
            .find(|target| target.name() == name)
    }

    /// Returns the display name.
    pub fn name(self) -> &'static str {
        match self {
            ShrinkTarget::Violates(property) => property.name(),
            ShrinkTarget::TimeStalled => "Simulated Time Stalled",
            ShrinkTarget::LinkFlooded => "Link Flooded",
            ShrinkTarget::DoesNotRecover => liveness::NAME,
            ShrinkTarget::UnmetExpectation => "Expectation",
        }
    }
}
