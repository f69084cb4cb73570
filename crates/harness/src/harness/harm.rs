//! Looks for a violated guarantee behind a broken rule.
//!
//! A *guarantee* holds for every correct design, and its violation is *harm*. A *rule* describes
//! how the paper achieves the guarantees, so another design may break it safely.
//!
//! By default, a run that breaks a rule is repeated, and continues past all rules this time. Unless
//! that shows harm or hangs, the report uses the first run, which ends in the state that
//! broke the rule.

use raftworks_fuzz::external::{FailureKind, Filter, Outcome};

use super::Harness;
use crate::layout::{shorten, wrap};
use crate::report::OnBrokenRule;
use crate::trial::SeedResult;
use crate::watchdog;

impl Harness {
    /// Returns whether runs and searches continue past a broken rule. See
    /// [`fail_fast`](Harness::fail_fast).
    pub fn seeks_harm(&self) -> bool {
        self.on_broken_rule == OnBrokenRule::SeekHarm
    }

    /// Returns whether a failure of this `kind` ends a search.
    pub fn stops_at(&self, kind: &FailureKind) -> bool {
        !(self.seeks_harm() && kind.is_broken_rule())
    }

    /// Returns the text that announces the first rule that `result` continued past, if any.
    pub fn announcement(result: &SeedResult) -> Option<String> {
        let rule = shorten(&result.broken_rules.first()?.to_string());
        let seed = result.seed;
        let finding = wrap(&format!("seed {seed} violates the invariant {rule}"));
        Some(finding + "searching for a violated guarantee")
    }

    /// Returns a harness that stops at a broken rule, but still says what the rule assumes.
    pub(crate) fn stopping_at_rules(mut self) -> Harness {
        if self.seeks_harm() {
            self.on_broken_rule = OnBrokenRule::Explain;
        }
        self
    }

    /// Returns a harness that reaches a failure of this `kind` in a single run.
    pub(super) fn focused_on(&self, kind: &FailureKind) -> Harness {
        let mut harness = self.clone().stopping_at_rules();
        harness.filter.passes_rules = self.seeks_harm() && kind.is_harm();
        harness
    }

    /// Performs `run`, and repeats it past the rules if it breaks one.
    pub(super) fn pursue(&self, run: impl Fn(&Filter) -> Outcome) -> Outcome {
        let outcome = run(&self.filter);
        let failure = outcome.failure.as_ref();
        if failure.is_none_or(|failure| self.stops_at(&failure.kind)) {
            return outcome;
        }

        let continued = run(&self.filter.past_rules());
        // The replay of a hang ends in an error, which `replay_hang` turns into harm.
        if watchdog::is_interrupted() {
            return continued;
        }
        outcome.or_harm(continued)
    }
}
