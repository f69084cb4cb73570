//! A failure of one seed, in the form that result files store.

use raftworks_check::liveness::{self, LivenessVerdict};
use raftworks_check::{Property, PropertyClass, Violation};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_harness::Cause;
use raftworks_scenario::{ExpectationResult, ScenarioWorld};
use serde::{Deserialize, Serialize};

/// The `property` of a failure that is an unmet expectation.
pub(super) const EXPECTATION: &str = "Expectation";

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FuzzFailure {
    pub(crate) seed: u64,
    /// The name under which result files store the failure: that of a property, or for example
    /// [`EXPECTATION`].
    pub(crate) property: String,
    /// The text by which failures are grouped, such as the key of a [`Cause`].
    pub(crate) key: String,
    pub(crate) event: u64,
    pub(crate) time_us: u64,
    pub(crate) detail: String,
}

impl FuzzFailure {
    pub(super) fn of_violation(seed: u64, violation: &Violation) -> FuzzFailure {
        FuzzFailure {
            seed,
            property: violation.property.name().to_owned(),
            key: Cause::of_violation(violation, None).to_string(),
            event: violation.event,
            time_us: violation.time.0,
            detail: violation.detail.to_string(),
        }
    }

    pub(super) fn of_recovery(
        seed: u64,
        verdict: &LivenessVerdict,
        event: u64,
        time_us: u64,
    ) -> FuzzFailure {
        FuzzFailure {
            seed,
            property: liveness::NAME.to_owned(),
            key: Cause::of_recovery(verdict)
                .map_or("liveness".to_owned(), |cause| cause.to_string()),
            event,
            time_us,
            detail: verdict.to_string(),
        }
    }

    pub(super) fn of_expectation(
        seed: u64,
        expectation: &ExpectationResult,
        world: &ScenarioWorld,
    ) -> FuzzFailure {
        FuzzFailure {
            seed,
            property: EXPECTATION.to_owned(),
            key: "expectation".to_owned(),
            event: world.events(),
            time_us: expectation.decided_at.map_or(world.now().0, |time| time.0),
            detail: format!(
                "line {}: {}: {}",
                expectation.line,
                expectation.text,
                expectation.detail()
            ),
        }
    }

    /// Returns the target that preserves this failure, or `None` if it cannot be shrunk.
    pub(crate) fn target(&self) -> Option<ShrinkTarget> {
        ShrinkTarget::from_name(&self.property)
    }
}

/// Returns whether a failure with this `name` is a broken rule.
pub(super) fn is_rule(name: &str) -> bool {
    Property::from_name(name).is_some_and(|property| property.class() == PropertyClass::Rule)
}
