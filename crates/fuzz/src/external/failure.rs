//! The failures of an external implementation, and the filter that excludes known ones.
//!
//! One bug shows up with different servers, terms and indexes in each run, so the identity of a
//! failure leaves out its time and description:
//!
//! - Two failures are the same bug if their kind and [`Cause`] are equal ([`Failure::is_like`]).
//! - A panic has no cause. Instead, its kind holds a [`PanicOrigin`], which tells panics apart.
//! - [`Failure::key`] names the bug in reports, and in the patterns of a [`Filter`].
//!
//! A panic's *signature*, the first line of its description with `N` for numbers, is not part of
//! its identity. It only lets a pattern match the panic whatever the numbers.

use std::fmt;

use raftworks_check::liveness::LivenessVerdict;
use raftworks_check::{Property, PropertyClass, liveness};
use raftworks_core::Time;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::external::{NodeError, NodeErrorKind};

use super::cause::Cause;
use crate::target::ShrinkTarget;

/// A failure in one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure {
    /// The category.
    pub kind: FailureKind,
    /// The way in which a safety property or liveness is violated.
    pub cause: Option<Cause>,
    /// The index of the event.
    pub event: u64,
    /// The time of the event.
    pub time: Time,
    /// A description.
    pub detail: String,
    /// The reason for a violation, if the checker knows more than `detail` says.
    pub explanation: Option<String>,
}

/// The category of a [`Failure`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FailureKind {
    /// A safety property is violated.
    Violation(Property),
    /// A node panicked.
    Panic(PanicOrigin),
    /// The cluster did not recover after its faults had ended.
    Liveness,
    /// A node did not return from a step. Only a caller with a real clock can detect this.
    Hang,
    /// An `expect` line of the scenario is not met.
    Expectation,
    /// The scenario has a setting that the implementation does not declare.
    Unsupported,
    /// The adapter or its process failed, so the run says nothing about the library.
    Error(NodeErrorKind),
}

/// The part of a panic that is the same whenever the same code panics.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PanicOrigin {
    /// The `file:line` of the panic.
    Location(String),
    /// The first line of the message without its digits, for a panic whose location is unknown.
    Message(String),
    /// A state machine that got its entries out of order.
    ApplyOrder,
}

/// Selects the failures to report.
///
/// A *pattern* is one of the following:
///
/// - The key, name or number of a property, or the word `liveness`, which matches every cause.
/// - The [key](Failure::key) of a failure, such as `liveness/no-leader` or `apply-order`.
/// - Any part of a panic's message or location. To match the first line whatever its numbers, write
///   `N` for each number or list of numbers.
///
/// No pattern hides a hang, an unsupported setting, an [error](FailureKind::Error) or an unmet
/// expectation.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Filter {
    /// Patterns of the failures that a run continues past, if it can.
    pub ignored: Vec<String>,
    /// Patterns of the failures that end a run without failing it, which also hides their
    /// consequences.
    pub set_aside: Vec<String>,
    /// The only failure to report, or `None` for any. The others are ignored.
    pub only: Option<ShrinkTarget>,
    /// Whether a run continues past broken rules, in search of a violated guarantee.
    pub passes_rules: bool,
}

/// A [`Filter`]'s decision about one failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Treatment {
    /// The failure counts against the run.
    Report,
    /// The run continues past the failure, if it can.
    Ignore,
    /// The failure ends the run without failing it.
    SetAside,
}

impl Failure {
    /// Creates a failure at the world's last event.
    pub(super) fn now(world: &ScenarioWorld, kind: FailureKind, detail: String) -> Failure {
        Failure {
            kind,
            event: world.events().saturating_sub(1),
            time: world.now(),
            detail,
            cause: None,
            explanation: None,
        }
    }

    /// Creates the failure for the violation at `position` among those of `world`.
    pub(super) fn from_violation(world: &ScenarioWorld, position: usize) -> Failure {
        let violation = &world.violations()[position];
        let (fault, explanation) = world.violation_cause(position).unzip();
        let mut failure = Failure {
            kind: FailureKind::Violation(violation.property),
            event: violation.event,
            time: violation.time,
            detail: violation.detail.to_string(),
            cause: Some(Cause::of_violation(violation, fault)),
            explanation: explanation.map(str::to_owned),
        };

        // All panics violate the same property, but different panics are different bugs.
        if violation.property == Property::RunsOn
            && let Some(panic) = world.node_error()
        {
            failure.kind = FailureKind::Panic(PanicOrigin::of(panic));
            failure.cause = None;
            failure.detail = panic.to_string();
        }
        failure
    }

    /// Creates the failure for a `verdict` that does not hold.
    pub(super) fn from_liveness(world: &ScenarioWorld, verdict: &LivenessVerdict) -> Failure {
        Failure {
            cause: Cause::of_recovery(verdict),
            ..Failure::now(world, FailureKind::Liveness, verdict.to_string())
        }
    }

    /// Returns a text that two failures share if they [count as the same bug](Failure::is_like).
    pub fn key(&self) -> String {
        match (&self.kind, self.cause) {
            (_, Some(cause)) => cause.to_string(),
            (FailureKind::Panic(PanicOrigin::Location(text) | PanicOrigin::Message(text)), _) => {
                text.clone()
            }
            (FailureKind::Panic(PanicOrigin::ApplyOrder), _) => "apply-order".to_owned(),
            (FailureKind::Violation(property), _) => property.key().to_owned(),
            (FailureKind::Liveness, _) => "liveness".to_owned(),
            (FailureKind::Hang, _) => "hang".to_owned(),
            (FailureKind::Expectation, _) => "expectation".to_owned(),
            (FailureKind::Unsupported, _) => "unsupported".to_owned(),
            (FailureKind::Error(NodeErrorKind::Process), _) => "process".to_owned(),
            (FailureKind::Error(NodeErrorKind::Nondeterminism), _) => "nondeterminism".to_owned(),
            (FailureKind::Error(_), _) => "adapter".to_owned(),
        }
    }

    /// Returns whether both failures count as the same bug.
    pub fn is_like(&self, other: &Failure) -> bool {
        self.kind == other.kind && self.cause == other.cause
    }

    /// Returns the first line of the description `detail`, with `N` in place of each number or list
    /// of numbers. As a pattern, it matches one panic, whatever the servers and terms.
    fn signature(detail: &str) -> String {
        let mut signature = String::new();
        for character in detail.lines().next().unwrap_or_default().chars() {
            if !character.is_ascii_digit() {
                signature.push(character);
                continue;
            }

            // A further digit, or the next number of a list, belongs to the previous `N`.
            let before = signature.trim_end_matches([',', ' ']);
            if before.ends_with('N') {
                signature.truncate(before.len());
            } else {
                signature.push('N');
            }
        }
        signature
    }

    fn matches(&self, pattern: &str) -> bool {
        if let Some(property) = Property::from_name(pattern) {
            return self.kind.property() == Some(property);
        }
        if pattern.eq_ignore_ascii_case(liveness::NAME) {
            return self.kind == FailureKind::Liveness;
        }
        if pattern.is_empty() {
            return false;
        }
        if self.key() == pattern {
            return true;
        }

        // Raftworks words the other failures itself, and a pattern must not depend on that wording.
        matches!(self.kind, FailureKind::Panic(_))
            && (self.detail.contains(pattern) || Failure::signature(&self.detail).contains(pattern))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.kind.name(), self.detail)
    }
}

impl FailureKind {
    /// Returns the display name, such as `Election Safety` or `Adapter Error`.
    pub fn name(&self) -> &'static str {
        match self {
            FailureKind::Violation(property) => property.name(),
            FailureKind::Panic(PanicOrigin::ApplyOrder) => "Apply Order",
            FailureKind::Panic(_) | FailureKind::Error(NodeErrorKind::Panic) => "Panic",
            FailureKind::Liveness => liveness::NAME,
            FailureKind::Hang => "Hang",
            FailureKind::Expectation => ShrinkTarget::UnmetExpectation.name(),
            FailureKind::Unsupported => "Unsupported Setting",
            FailureKind::Error(NodeErrorKind::Nondeterminism) => "Nondeterminism",
            FailureKind::Error(NodeErrorKind::Process) => "Process Error",
            FailureKind::Error(_) => "Adapter Error",
        }
    }

    /// Returns the safety property that is violated, if any.
    pub fn property(&self) -> Option<Property> {
        match self {
            FailureKind::Violation(property) => Some(*property),
            FailureKind::Panic(_) | FailureKind::Hang => Some(Property::RunsOn),
            _ => None,
        }
    }

    /// Returns whether this is the violation of a [rule](PropertyClass::Rule).
    pub fn is_broken_rule(&self) -> bool {
        self.property().map(Property::class) == Some(PropertyClass::Rule)
    }

    /// Returns whether this is the violation of a [guarantee](PropertyClass::Guarantee).
    pub fn is_harm(&self) -> bool {
        *self == FailureKind::Liveness
            || self.property().map(Property::class) == Some(PropertyClass::Guarantee)
    }

    /// Returns the target that selects this kind of failure, for the shrinker or [`Filter::only`].
    /// Hangs, unsupported settings and errors have none.
    pub fn shrink_target(&self) -> Option<ShrinkTarget> {
        match self {
            FailureKind::Liveness => Some(ShrinkTarget::DoesNotRecover),
            FailureKind::Expectation => Some(ShrinkTarget::UnmetExpectation),
            FailureKind::Hang => None,
            _ => self.property().map(ShrinkTarget::Violates),
        }
    }
}

impl Filter {
    /// Returns this filter for a run that continues past broken rules.
    #[must_use]
    pub fn past_rules(&self) -> Filter {
        Filter {
            passes_rules: true,
            ..self.clone()
        }
    }

    /// Decides how a run treats `failure`. `set_aside` takes precedence over `only` and `ignored`,
    /// and a failure that matches `ignored` is ignored even if `only` selects it.
    pub(super) fn treatment(&self, failure: &Failure) -> Treatment {
        // Hangs, unsupported settings and errors have no target, and no filter excludes them.
        let Some(target) = failure.kind.shrink_target() else {
            return Treatment::Report;
        };

        let is_in = |patterns: &[String]| patterns.iter().any(|pattern| failure.matches(pattern));
        if is_in(&self.set_aside) {
            return Treatment::SetAside;
        }
        if self.only.is_some_and(|only| only != target) || is_in(&self.ignored) {
            return Treatment::Ignore;
        }
        Treatment::Report
    }
}

impl PanicOrigin {
    fn of(panic: &NodeError) -> PanicOrigin {
        if panic.is_apply_order {
            return PanicOrigin::ApplyOrder;
        }
        if let Some(location) = &panic.location {
            return PanicOrigin::Location(location.clone());
        }
        // Numbers such as IDs, terms and indexes differ from run to run.
        let first_line = panic.message.lines().next().unwrap_or_default();
        PanicOrigin::Message(first_line.replace(|c: char| c.is_ascii_digit(), ""))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_is_identified_by_its_location_or_else_its_words() {
        let at = |text, location| PanicOrigin::of(&NodeError::panic_at(text, location));
        assert_eq!(at("bad index", "log.rs:71"), at("bad term", "log.rs:71"));
        assert_ne!(at("bad index", "log.rs:71"), at("bad index", "log.rs:72"));

        let unlocated = |text| PanicOrigin::of(&NodeError::new(NodeErrorKind::Panic, text));
        assert_eq!(unlocated("bad (7)\ntrace"), unlocated("bad (12)"));
        assert_ne!(unlocated("bad index"), unlocated("bad term"));
    }
}
