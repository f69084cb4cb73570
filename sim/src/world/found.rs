//! Results of checking a run: property violations, coverage, linearizability and refinement.

use super::World;
use crate::check::coverage::Coverage;
use crate::check::history::History;
use crate::check::refinement::{Departure, Spec};
use crate::check::safety::{Linearizability, PROPERTIES, Property, Suspicion, Violation};

impl World {
    /// Returns the property violations found so far.
    pub fn violations(&self) -> &[Violation] {
        self.checks.violations()
    }

    /// Returns warnings about violations that have become possible but have not occurred.
    pub fn warnings(&self) -> &[Violation] {
        self.checks.warnings()
    }

    /// Returns the number of times that `property` has been evaluated. If this is zero, the absence
    /// of violations proves nothing.
    pub fn evaluations(&self, property: Property) -> u64 {
        self.checks.evaluations(property)
    }

    /// Returns the coverage of the run so far.
    pub fn coverage(&self) -> Coverage {
        let mut coverage = self.coverage.clone();
        let evaluations = PROPERTIES.iter().map(|&p| self.checks.evaluations(p));
        coverage.looked_at(evaluations);
        coverage
    }

    /// Returns the history of client operations and their results.
    pub fn history(&self) -> &History {
        self.checks.history()
    }

    /// Returns the client responses that are inconsistent with the order of the log.
    pub fn suspicions(&self) -> &[Suspicion] {
        self.checks.suspicions()
    }

    /// Checks whether the client history so far is linearizable.
    ///
    /// Searches at most `budget` steps for each key whose responses are inconsistent with the order
    /// of the log.
    pub fn linearizability(&self, budget: u64) -> Linearizability {
        self.checks.linearizability(budget)
    }
}

/// Refinement checking against the specification.
impl World {
    /// Enables or disables checking each subsequent step against the specification. The check is
    /// slow but does not affect the run.
    pub fn set_refinement(&mut self, on: bool) {
        self.spec = on.then(|| Box::new(Spec::new(&self.hosts)));
    }

    /// Returns whether refinement checking is enabled.
    pub fn refines(&self) -> bool {
        self.spec.is_some()
    }

    /// Returns the first steps that violated the specification. Empty while refinement checking is
    /// disabled.
    pub fn departures(&self) -> &[Departure] {
        self.spec.as_ref().map_or(&[], |spec| spec.departures())
    }

    /// Checks the event that just ended against the specification, if enabled.
    pub(super) fn refine(&mut self) {
        if let Some(mut spec) = self.spec.take() {
            spec.observe(self);
            self.spec = Some(spec);
        }
    }
}
