//! Collects the violations and warnings that the invariant checker finds during a simulation run.
//! It counts how often each property, such as Election Safety, was checked.

use raftworks_core::Time;

use super::property::{PROPERTIES, Property, Severity};
use super::violation::{Violation, ViolationDetail};

const MAX_VIOLATIONS_PER_PROPERTY: usize = 10;

/// Violations, warnings and evaluation counts of a run.
#[derive(Clone, Debug)]
pub(super) struct CheckResults {
    violations: Vec<Violation>,
    warnings: Vec<Violation>,
    /// Number of evaluations, indexed by `Property::ordinal`.
    evaluated: [u64; PROPERTIES.len()],
    /// The properties that cannot be checked, whose results are discarded.
    disabled: Vec<Property>,
    /// Number and time of the current event, to which new violations are attributed.
    event: u64,
    time: Time,
}

impl CheckResults {
    pub(super) fn new() -> CheckResults {
        CheckResults {
            violations: Vec::new(),
            warnings: Vec::new(),
            evaluated: [0; PROPERTIES.len()],
            disabled: Vec::new(),
            event: 0,
            time: Time(0),
        }
    }

    pub(super) fn begin_event(&mut self, number: u64, time: Time) {
        self.event = number;
        self.time = time;
    }

    pub(super) fn event(&self) -> u64 {
        self.event
    }

    pub(super) fn time(&self) -> Time {
        self.time
    }

    pub(super) fn violations(&self) -> &[Violation] {
        &self.violations
    }

    pub(super) fn warnings(&self) -> &[Violation] {
        &self.warnings
    }

    pub(super) fn evaluations(&self, property: Property) -> u64 {
        if self.disabled.contains(&property) {
            return 0;
        }
        self.evaluated[property.ordinal()]
    }

    /// Discards all results for `properties`.
    pub(super) fn disable(&mut self, properties: impl Iterator<Item = Property>) {
        self.disabled.extend(properties);
    }

    /// Counts one evaluation of `property` and reports a violation unless it holds. Returns
    /// `holds`.
    #[inline]
    pub(super) fn check(
        &mut self,
        property: Property,
        holds: bool,
        detail: impl FnOnce() -> ViolationDetail,
    ) -> bool {
        self.evaluated[property.ordinal()] += 1;
        if !holds {
            self.report(property, detail());
        }
        holds
    }

    /// Counts `times` successful evaluations of `property`.
    #[inline]
    pub(super) fn record_passes(&mut self, property: Property, times: u64) {
        self.evaluated[property.ordinal()] += times;
    }

    /// Counts one evaluation of `property` and reports `violation`, if there is one.
    #[inline]
    pub(super) fn record(&mut self, property: Property, violation: Option<ViolationDetail>) {
        match violation {
            None => self.record_passes(property, 1),
            Some(detail) => self.record_failure(property, detail),
        }
    }

    /// Counts one failed evaluation of `property` and reports the violation.
    pub(super) fn record_failure(&mut self, property: Property, detail: ViolationDetail) {
        self.evaluated[property.ordinal()] += 1;
        self.report(property, detail);
    }

    /// Checks a rule that the core follows, but that safety does not need. As a warning, it does
    /// not count as an evaluation of `property`.
    #[inline]
    pub(super) fn check_as(
        &mut self,
        severity: Severity,
        property: Property,
        holds: bool,
        detail: impl FnOnce() -> ViolationDetail,
    ) {
        if severity == Severity::Violation {
            self.check(property, holds, detail);
        } else if !holds {
            self.report_as(Severity::Warning, property, detail());
        }
    }

    #[cold]
    fn report(&mut self, property: Property, detail: ViolationDetail) {
        self.report_as(property.severity(), property, detail);
    }

    fn report_as(&mut self, severity: Severity, property: Property, detail: ViolationDetail) {
        if self.disabled.contains(&property) {
            return;
        }

        let list = match severity {
            Severity::Warning => &mut self.warnings,
            Severity::Violation => &mut self.violations,
        };

        // A violation may be found again at every later event. Keep only its first occurrence.
        let earlier = || {
            list.iter()
                .filter(|violation| violation.property == property)
        };
        let is_new = earlier().all(|violation| violation.detail != detail);
        if is_new && earlier().count() < MAX_VIOLATIONS_PER_PROPERTY {
            list.push(Violation {
                property,
                event: self.event,
                time: self.time,
                detail,
            });
        }
    }
}
