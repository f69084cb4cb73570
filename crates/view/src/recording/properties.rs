//! Lists each property of a recording as violated, checked, or not checked with the reason.
//!
//! A property counts as checked only if the implementation reports what the check needs and the run
//! has evaluated it at least once.

use raftworks_check::liveness::RecoveryMonitor;
use raftworks_check::{PROPERTIES, Property, Requirement, Violation, liveness};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Time;
use raftworks_sim::external::StalledThread;

use crate::explain::counterexample::RecordedFailure;
use crate::{i18n, t};

/// Maximum number of thread pauses that the panel lists.
const MAX_PAUSES: usize = 3;

/// Something that a run is checked for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Check {
    /// A safety property.
    Safety(Property),
    /// Recovery after the faults have ended.
    Liveness,
}

/// The result of a [`Check`] for a whole run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The property was violated, for the first time like this.
    Violated(RecordedFailure),
    /// The run did something that Raft permits, but that is unusual.
    Warned(Violation),
    /// The property was evaluated, and always held.
    Held,
    /// Nothing is known about the property.
    NotChecked(Reason),
}

/// The reason why a property was not checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Reason {
    /// Nothing happened in the run that the property is about.
    NeverEvaluated,
    /// The run has no recovery phase, or ended before the deadline.
    NoRecovery,
    /// The faults or settings of the run do not guarantee recovery.
    NotGuaranteed,
    /// The implementation does not provide this.
    Missing(Requirement),
}

/// Returns the verdict on each property. `missed` is the run's liveness failure, if any.
pub(super) fn verdicts(
    world: &ScenarioWorld,
    recovery: &RecoveryMonitor,
    missed: Option<&RecordedFailure>,
) -> Vec<(Check, Verdict)> {
    let has_status = world
        .capabilities()
        .is_none_or(|capabilities| capabilities.reports_status);
    let liveness = match (missed, recovery.verdict()) {
        (Some(failure), _) => Verdict::Violated(failure.clone()),
        (None, Some(verdict)) if verdict.guaranteed && verdict.holds() => Verdict::Held,
        _ if !has_status => Verdict::NotChecked(Reason::Missing(Requirement::Status)),
        (None, Some(_)) => Verdict::NotChecked(Reason::NotGuaranteed),
        (None, None) => Verdict::NotChecked(Reason::NoRecovery),
    };

    PROPERTIES
        .map(|property| (Check::Safety(property), safety_verdict(world, property)))
        .into_iter()
        .chain([(Check::Liveness, liveness)])
        .collect()
}

/// Returns the verdict on `property` for the events of `world` so far.
pub fn safety_verdict(world: &ScenarioWorld, property: Property) -> Verdict {
    let is_of_property = |violation: &&Violation| violation.property == property;
    if let Some(violation) = super::valid_violations(world).iter().find(is_of_property) {
        return Verdict::Violated(RecordedFailure::Violation(violation.clone()));
    }
    if let Some(warning) = world.warnings().iter().find(is_of_property) {
        return Verdict::Warned(warning.clone());
    }

    if let Some(capabilities) = world.capabilities()
        && let Some(requirement) = Requirement::missing_for(property, &capabilities)
    {
        return Verdict::NotChecked(Reason::Missing(requirement));
    }
    if world.evaluations(property) == 0 {
        return Verdict::NotChecked(Reason::NeverEvaluated);
    }
    Verdict::Held
}

/// The contents of the Properties panel of a recording.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct PropertiesView {
    /// The failure that a test reported, which is not among the properties.
    pub reported: Option<ReportedFinding>,
    /// The violated properties, in the order of their first violations.
    pub violated: Vec<Finding>,
    /// A sentence for each pause of a thread near the failure, which can point to a race.
    pub pauses: Vec<String>,
    /// The properties that hold, but have a warning.
    pub warnings: Vec<Finding>,
    /// The names of the properties without a violation, the paper's first.
    pub checked: Vec<&'static str>,
    /// The properties that were not checked, grouped by reason.
    pub unchecked: Vec<UncheckedGroup>,
}

/// A violation or warning.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    /// The name of the property.
    pub name: &'static str,
    /// The number of the event.
    pub event: u64,
    /// The formatted time of the event.
    pub time: String,
    /// A sentence that states what was observed.
    pub detail: String,
}

/// The failure that a test reported.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReportedFinding {
    /// The number of events up to and including the failing one.
    pub moment: u64,
    /// The test's description of the failure.
    pub headline: String,
}

/// Properties that were not checked for the same reason.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UncheckedGroup {
    /// The reason, as a sentence.
    pub reason: String,
    /// The names of the properties.
    pub names: Vec<&'static str>,
}

impl super::RecordedRun {
    /// Returns the contents of the Properties panel.
    pub fn properties(&self) -> PropertiesView {
        let mut checks: Vec<&(Check, Verdict)> = self.checks.iter().collect();
        checks.sort_by_key(|(check, _)| check.is_supporting_invariant());

        let mut view = PropertiesView::default();
        let mut unchecked = Vec::new();
        for (check, verdict) in checks {
            match verdict {
                Verdict::Violated(failure) => view.violated.push(self.finding(failure)),
                Verdict::Warned(warning) => {
                    let warning = RecordedFailure::Violation(warning.clone());
                    view.warnings.push(self.finding(&warning));
                    view.checked.push(check.name());
                }
                Verdict::Held => view.checked.push(check.name()),
                Verdict::NotChecked(reason) => unchecked.push((*reason, check.name())),
            }
        }

        view.violated.sort_by_key(|finding| finding.event);
        view.unchecked = group_by_reason(unchecked);

        view.reported = self.reported.as_ref().map(|failure| ReportedFinding {
            moment: failure.events(),
            headline: failure.headline().to_owned(),
        });
        if let Some(failure) = &self.failure {
            view.pauses = self.pauses_near(self.time_of(failure));
        }
        view
    }

    fn pauses_near(&self, failed_at: Time) -> Vec<String> {
        let earlier = self
            .run
            .latest()
            .stalls()
            .filter(|stall| stall.time <= failed_at);
        let mut sentences = Vec::new();
        for stall in StalledThread::nearest(earlier, failed_at, MAX_PAUSES) {
            sentences.push(t!(
                "recording-pause",
                time = i18n::time(stall.time.0),
                server = stall.server,
                duration = i18n::duration(stall.duration_us),
                place = stall.place
            ));
        }
        sentences
    }

    fn time_of(&self, failure: &RecordedFailure) -> Time {
        // A `Review` indexes its run, and `failure` was found in that run, so the lookup succeeds.
        self.run
            .event_index()
            .and_then(|index| index.summaries().get(failure.event() as usize))
            .map_or(Time(0), |summary| summary.time)
    }

    fn finding(&self, failure: &RecordedFailure) -> Finding {
        Finding {
            name: failure.property(),
            event: failure.event(),
            time: i18n::time(self.time_of(failure).0),
            detail: failure.observation(),
        }
    }
}

fn group_by_reason(mut unchecked: Vec<(Reason, &'static str)>) -> Vec<UncheckedGroup> {
    unchecked.sort_by_key(|(reason, _)| *reason);
    unchecked
        .chunk_by(|(reason, _), (next, _)| reason == next)
        .map(|group| {
            let (reason, _) = group[0];
            UncheckedGroup {
                reason: reason.text().to_owned(),
                names: group.iter().map(|(_, name)| *name).collect(),
            }
        })
        .collect()
}

impl Check {
    /// Returns the name of the property.
    pub fn name(self) -> &'static str {
        match self {
            Check::Safety(property) => property.name(),
            Check::Liveness => liveness::NAME,
        }
    }

    fn is_supporting_invariant(self) -> bool {
        matches!(self, Check::Safety(property) if !property.is_theorem())
    }
}

impl Reason {
    fn text(self) -> &'static str {
        match self {
            Reason::NeverEvaluated => t!("recording-never-evaluated"),
            Reason::NoRecovery => t!("recording-no-recovery-phase"),
            Reason::NotGuaranteed => t!("recording-not-guaranteed"),
            Reason::Missing(Requirement::Status) => t!("recording-needs-status"),
            Reason::Missing(Requirement::Log) => t!("recording-needs-log"),
            Reason::Missing(Requirement::Messages) => t!("recording-needs-messages"),
            Reason::Missing(Requirement::Progress) => t!("recording-needs-progress"),
            Reason::Missing(Requirement::Persistence) => t!("recording-needs-persistence"),
            Reason::Missing(Requirement::Snapshots) => t!("recording-needs-snapshots"),
            Reason::Missing(Requirement::Reads) => t!("recording-needs-reads"),
            Reason::Missing(Requirement::ReadsWithoutLease) => t!("recording-needs-no-lease"),
            Reason::Missing(Requirement::MembershipChanges) => t!("recording-needs-membership"),
            Reason::Missing(Requirement::MembershipOnAppend) => t!("recording-needs-on-append"),
            Reason::Missing(Requirement::Core) => t!("recording-needs-core"),
        }
    }
}
