//! Collects the violations and warnings that the invariant checker finds during a simulation run.
//! It counts how often each property, such as Election Safety, was checked.

use raftworks_core::Time;

use super::property::{PROPERTIES, Property, Severity};
use super::violation::{Violation, ViolationDetail};

/// Maximum number of violations to retain per property.
const MAX_VIOLATIONS_PER_PROPERTY: usize = 10;

/// Violations, warnings and evaluation counts of a run.
#[derive(Clone, Debug)]
pub(super) struct CheckResults {
    violations: Vec<Violation>,
    warnings: Vec<Violation>,
    evaluated: [u64; PROPERTIES.len()],
    /// The properties that cannot be checked, whose results are discarded.
    disabled: Vec<Property>,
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
        let is_enabled = !self.disabled.contains(&property);
        self.evaluated[property.ordinal()] * u64::from(is_enabled)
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

    /// Counts one failed evaluation of `property` and reports the violation.
    pub(super) fn record_failure(&mut self, property: Property, detail: ViolationDetail) {
        self.evaluated[property.ordinal()] += 1;
        self.report(property, detail);
    }

    /// Reports a warning, whatever the severity of `property`.
    pub(super) fn warn(&mut self, property: Property, detail: ViolationDetail) {
        self.report_as(Severity::Warning, property, detail);
    }

    #[cold]
    fn report(&mut self, property: Property, detail: ViolationDetail) {
        self.report_as(property.severity(), property, detail);
    }

    fn report_as(&mut self, severity: Severity, property: Property, detail: ViolationDetail) {
        let list = match severity {
            _ if self.disabled.contains(&property) => return,
            Severity::Warning => &mut self.warnings,
            Severity::Violation => &mut self.violations,
        };
        let same = list.iter().filter(|v| v.property == property);
        let already_reported = list
            .iter()
            .any(|v| v.property == property && v.detail == detail);
        if !already_reported && same.count() < MAX_VIOLATIONS_PER_PROPERTY {
            list.push(Violation {
                property,
                event: self.event,
                time: self.time,
                detail,
            });
        }
    }
}
