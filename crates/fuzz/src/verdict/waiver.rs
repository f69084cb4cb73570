//! The runs whose liveness check requires nothing, and the searches that they cannot make pass.

use raftworks_check::liveness::{Excuse, LivenessVerdict};
use raftworks_scenario::Scenario;

use super::has_recovery_phase;
use crate::target::ShrinkTarget;

/// Returns whether a run may pass although its liveness check required nothing.
pub fn is_waived(liveness: &LivenessVerdict) -> bool {
    !liveness.guaranteed && liveness.excuse.is_none_or(is_waiver)
}

/// Returns whether `excuse` lets a run pass. A slow election makes it inconclusive instead.
pub fn is_waiver(excuse: Excuse) -> bool {
    excuse != Excuse::SlowElection
}

/// Returns whether recovery is the purpose of a search, so that some run must check it.
///
/// `scenario` is `None` if each seed generates its own, and `target` is the only failure that the
/// search looks for.
pub fn must_check_recovery(scenario: Option<&Scenario>, target: Option<ShrinkTarget>) -> bool {
    if let Some(target) = target {
        return target == ShrinkTarget::DoesNotRecover;
    }
    scenario.is_some_and(|given| has_recovery_phase(given) && given.expectations.is_empty())
}
