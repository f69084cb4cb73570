//! The result of a test, which [`Report::add`] builds up run by run.
//!
//! - `text`: formats the report.
//! - `coverage`: the checks that ran, and the reasons why the others did not.
//! - `consequence`, `rules`: what each property protects, and what each rule assumes.
//! - `wording`: the advice that depends on the reader.

mod consequence;
mod coverage;
mod rules;
mod text;
mod wording;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use raftworks_check::liveness::Excuse;
use raftworks_check::{Coverage, PROPERTIES, Property, Violation, ViolationDetail};
use raftworks_fuzz::external::{Cause, FailureKind, Filter};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::{Verdict, VerdictCounts, external};
use raftworks_scenario::Scenario;
use raftworks_sim::external::{Capabilities, Implementation};

pub(crate) use self::wording::AdapterWording;
pub use self::wording::{Unchecked, Wording};
use crate::tally::{FailingRuns, Gaps, SeedQuota, Tally};
use crate::trial::{ExpectationCounts, ServerSummary};
use crate::{SeedResult, Trial};

/// What a test does when a run breaks a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OnBrokenRule {
    /// Stops, because the implementation is meant to follow the paper.
    Fail,
    /// Stops, and says what the rule assumes.
    Explain,
    /// Searches for a violated guarantee, and explains the rule if there is none.
    SeekHarm,
}

/// The result of a test. `Display` prints it in full.
#[derive(Clone)]
#[must_use = "call `assert_passed`, or the test passes whatever happened"]
pub struct Report {
    name: String,
    capabilities: Capabilities,
    /// The start of the seed range, if this is a search.
    pub(crate) first_seed: Option<u64>,
    /// The totals from which the verdict follows.
    tally: Tally,
    pub(crate) quota: SeedQuota,
    /// The number of runs in which a broken rule kept the guarantees from being checked.
    runs_misled: u64,
    /// The number of runs in which a disk fault ended the check of acknowledged commands.
    runs_with_data_loss: u64,
    events: u64,
    pub(crate) elapsed: Duration,
    /// Indexed by `Property as usize`.
    evaluations: [u64; PROPERTIES.len()],
    pub(crate) on_broken_rule: OnBrokenRule,
    /// The rules that were broken, apart from known failures.
    broken_rules: BTreeSet<Property>,
    /// The violated properties. This includes `broken_rules`, and those that a scenario expects.
    violated: BTreeSet<Property>,
    checked_liveness: bool,
    coverage: Coverage,
    /// Whether a run ended with other voters than it began with.
    changed_voters: bool,
    /// The number of runs that did not have to recover, by reason.
    excused: BTreeMap<Excuse, u64>,
    /// The failures that the user has excluded.
    pub(crate) filter: Filter,
    wording: &'static dyn Wording,
    /// The expectations of the latest run.
    expectations: ExpectationCounts,
    /// The failures that count against the test.
    counts: Vec<FailureCount>,
    /// The failures that `filter` has ignored or set aside.
    ignored: Vec<FailureCount>,
    /// The warnings, by the key of their cause.
    warnings: BTreeMap<String, Warning>,
    /// The conformance checks that have passed.
    pub(crate) checks: Vec<&'static str>,
    /// The conformance check that ended the test by being inconclusive.
    pub(crate) inconclusive_check: Option<&'static str>,
    pub(crate) notes: Vec<String>,
    pub(crate) run_command: Option<String>,
    /// The one failure that is shown in full.
    pub(crate) failure: Option<Failure>,
    /// The reason why the test could not run.
    pub(crate) error: Option<String>,
}

/// A failure, with the means to reproduce it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The seed with which the failure was found. The shrunk scenario may use another.
    pub seed: u64,
    /// The category, such as the violated property.
    pub kind: FailureKind,
    /// The way in which a safety property or liveness is violated.
    pub cause: Option<Cause>,
    /// The text by which failures are grouped: the key of the cause, or the origin of a panic.
    pub key: String,
    /// A description, such as a panic message.
    pub detail: String,
    /// The reason for a violation, if more is known than `detail` says.
    pub explanation: Option<String>,
    /// The virtual time of the failure, in microseconds.
    pub time_us: u64,
    /// The smallest known scenario that fails in this way.
    pub scenario: Scenario,
    /// The number of steps before shrinking, or `None` if the scenario was not shrunk.
    pub original_steps: Option<usize>,
    /// The way in which a second run differed. Such a failure cannot be shrunk, but its recording
    /// is valid.
    pub nondeterminism: Option<String>,
    /// The path of the scenario file, unless it could not be written.
    pub scenario_path: Option<PathBuf>,
    /// The path of the recording, unless it could not be written.
    pub recording_path: Option<PathBuf>,
    /// The likely mistake in the adapter, if the conformance test failed.
    pub advice: Option<String>,
    /// Whether the run has a duplicated or reordered message, and the scenario passed over ordered
    /// connections. This is tested only after shrinking.
    pub needs_disorder: bool,
    /// Sentences about the input and the values at the time of the failure.
    pub(crate) circumstances: Vec<String>,
    /// The rules that were broken earlier in the run, if this failure is harm.
    pub broken_rules: Vec<external::Failure>,
    /// The names of the ignored failures that came first in the same run.
    pub(crate) earlier: Vec<&'static str>,
    /// A description of each server at the time of the failure.
    pub(crate) servers: Vec<ServerSummary>,
}

/// The runs that had one kind of failure. Each cause of a violation, and each way to miss
/// liveness, is counted separately.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct FailureCount {
    /// The kind of failure.
    pub kind: FailureKind,
    /// The way in which a safety property or liveness is violated.
    pub cause: Option<Cause>,
    /// The number of runs.
    pub runs: u64,
    /// The seed of the first of these runs.
    pub first_seed: u64,
    /// The description of the failure in that run.
    pub first_detail: String,
    /// The reason for the violation in that run, if the checker knows more than the description says.
    pub first_explanation: Option<String>,
}

/// The runs that had one kind of warning, which does not fail a test.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Warning {
    /// The property that the warning is about.
    pub property: Property,
    /// The number of runs.
    pub runs: u64,
    /// The seed of the first of these runs.
    pub first_seed: u64,
    /// The description in that run.
    pub first_detail: String,
    /// Whether it can only cost time. The text of a report omits such a warning.
    is_safe: bool,
}

impl Warning {
    fn new(seed: u64, first: &Violation) -> Warning {
        Warning {
            property: first.property,
            runs: 0,
            first_seed: seed,
            first_detail: first.detail.to_string(),
            is_safe: matches!(
                first.detail,
                ViolationDetail::NextOutOfRange { .. } | ViolationDetail::MatchDecreased { .. }
            ),
        }
    }
}

impl Failure {
    /// Describes the failure of a run, without confirming, shrinking or saving it.
    pub fn of_trial(trial: &Trial) -> Option<Failure> {
        Some(Failure::new(trial, trial.result.failure.as_ref()?))
    }

    /// Describes the failure `found` in `trial`, before it is shrunk or saved.
    pub(crate) fn new(trial: &Trial, found: &external::Failure) -> Failure {
        // The search for harm may have gone on after this failure.
        let ignored = trial
            .result
            .ignored
            .iter()
            .filter(|known| known.event <= found.event);
        let broken_rules = if found.kind.is_harm() {
            trial.result.broken_rules.clone()
        } else {
            Vec::new()
        };

        Failure {
            seed: trial.result.seed,
            kind: found.kind.clone(),
            detail: found.detail.clone(),
            cause: found.cause,
            key: found.key(),
            explanation: found.explanation.clone(),
            time_us: found.time.0,
            scenario: Scenario {
                implementation: None,
                ..Scenario::clone(&trial.scenario)
            },
            original_steps: None,
            nondeterminism: None,
            scenario_path: None,
            recording_path: None,
            advice: None,
            needs_disorder: false,
            circumstances: trial.circumstances.clone(),
            broken_rules,
            earlier: ignored.map(|known| known.kind.name()).collect(),
            servers: trial.servers.clone(),
        }
    }

    /// Returns the number of steps in the [scenario](Failure::scenario).
    pub fn steps(&self) -> usize {
        self.scenario.steps.len()
    }
}

impl Report {
    /// Returns the verdict on the test.
    ///
    /// The test fails if it could not run or if any run failed. Warnings do not count. Otherwise, it
    /// is inconclusive if more than a tenth of its runs are, if a conformance check is, or if it is a
    /// search in which a known failure ended every run. So is a search that was stopped
    /// before 200 seeds, or that [never checked a guarantee](Report::unchecked_guarantees).
    pub fn verdict(&self) -> Verdict {
        if self.error.is_some() {
            return Verdict::Failed;
        }

        // Each check tests another feature, so the others cannot make up for it.
        if self.inconclusive_check.is_some() {
            return Verdict::Inconclusive;
        }

        // A single scenario need not cover what a search must.
        if !self.is_search() {
            return self.tally.counts().verdict();
        }
        self.tally.verdict(self.quota)
    }

    /// Returns the totals of the runs, which can be stored and merged with those of other runs.
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// Returns whether the test failed, and all of its failures are broken rules.
    pub fn broke_only_rules(&self) -> bool {
        self.error.is_none()
            && !self.counts.is_empty()
            && self.counts.iter().all(|count| count.kind.is_broken_rule())
    }

    /// Returns the number of runs with each verdict, not counting shrinking.
    pub fn verdict_counts(&self) -> VerdictCounts {
        self.tally.counts()
    }

    /// Prints the report if the test passed.
    ///
    /// # Panics
    ///
    /// Panics with the report if the test failed or is inconclusive.
    #[track_caller]
    pub fn assert_passed(&self) {
        assert!(self.verdict() == Verdict::Passed, "\n{self}");
        println!("{self}");
    }

    /// Returns the name of the implementation.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the failure, if one was found and investigated.
    pub fn failure(&self) -> Option<&Failure> {
        self.failure.as_ref()
    }

    /// Sets the failure to show, for a caller that confirms and saves it itself. See
    /// [`Failure::of_trial`].
    pub fn set_failure(&mut self, failure: Failure) {
        self.failure = Some(failure);
    }

    /// Returns the warnings by kind, including those that the text omits.
    pub fn warnings(&self) -> impl Iterator<Item = &Warning> {
        self.warnings.values()
    }

    /// Returns the reason why the test could not run, such as an unreadable scenario file.
    pub fn error(&self) -> Option<&str> {
        self.error.as_deref()
    }

    /// Returns the failures by kind, in the order of their first seeds.
    pub fn failure_counts(&self) -> &[FailureCount] {
        &self.counts
    }

    /// Returns the failures that were ignored or set aside, by kind.
    pub fn ignored_counts(&self) -> &[FailureCount] {
        &self.ignored
    }

    /// Returns the number of times that `property` was evaluated. If this is zero, the report says
    /// nothing about it.
    pub fn evaluations(&self, property: Property) -> u64 {
        self.evaluations[property as usize]
    }

    /// Returns the number of seeds or scenarios that were run, not counting shrinking.
    pub fn seeds(&self) -> u64 {
        self.tally.seeds
    }

    /// Returns the number of events in those runs.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Returns the real time that the test took, including shrinking.
    pub fn elapsed(&self) -> Duration {
        self.elapsed
    }

    pub(crate) fn new(
        implementation: &dyn Implementation,
        wording: &'static dyn Wording,
    ) -> Report {
        Report {
            name: implementation.name().to_owned(),
            capabilities: implementation.capabilities(),
            first_seed: None,
            tally: Tally::default(),
            quota: SeedQuota::default(),
            runs_misled: 0,
            runs_with_data_loss: 0,
            events: 0,
            elapsed: Duration::ZERO,
            evaluations: [0; PROPERTIES.len()],
            on_broken_rule: OnBrokenRule::Fail,
            broken_rules: BTreeSet::new(),
            violated: BTreeSet::new(),
            checked_liveness: false,
            coverage: Coverage::default(),
            changed_voters: false,
            excused: BTreeMap::new(),
            filter: Filter::default(),
            wording,
            expectations: ExpectationCounts::default(),
            counts: Vec::new(),
            ignored: Vec::new(),
            warnings: BTreeMap::new(),
            checks: Vec::new(),
            inconclusive_check: None,
            notes: Vec::new(),
            run_command: None,
            failure: None,
            error: None,
        }
    }

    /// Returns whether the runs are a range of seeds, as opposed to given scenarios.
    pub(crate) fn is_search(&self) -> bool {
        self.first_seed.is_some()
    }

    /// Returns the tally of the latest run, whose checks must have been counted already.
    fn tally_of(&self, result: &SeedResult) -> Tally {
        let kind = result.failure.as_ref().map(|failure| &failure.kind);
        let harm = kind.filter(|kind| kind.is_harm());
        let seeks_harm = self.on_broken_rule == OnBrokenRule::SeekHarm;

        // A slow election makes the run inconclusive instead.
        let is_excused = result
            .excuse
            .is_some_and(|excuse| excuse != Excuse::SlowElection);
        let unexercised = match self.filter.only {
            Some(ShrinkTarget::Violates(property)) if self.evaluations(property) == 0 => {
                Some(property.name().to_owned())
            }
            _ => None,
        };

        let is_harmless = seeks_harm && kind.is_some_and(FailureKind::is_broken_rule);
        let failure = result.failure.as_ref().map(|failure| FailingRuns {
            harmless: is_harmless,
            ..FailingRuns::one(result.seed, &failure.key(), failure.kind.name())
        });

        let mut caveats = BTreeSet::new();
        if self.capabilities.elections_only {
            caveats.insert(self.wording.elections_only().to_owned());
        }

        Tally {
            caveats,
            excused: u64::from(is_excused),
            set_aside: u64::from(result.ended_at_known_failure),
            harmless: u64::from(is_harmless),
            harm: harm.iter().map(|kind| kind.name().to_owned()).collect(),
            known_failures: !result.ignored.is_empty(),
            known_harm: result.ignored.iter().any(|known| known.kind.is_harm()),
            unexercised,
            // A library without commands has no such replies.
            unseen_replies: !result.acknowledged_command
                && self.wording.can_acknowledge()
                && !self.capabilities.elections_only,
            never_checked: Gaps::new(&self.guarantee_gaps()),
            checks_off: Gaps::new(&self.description_gaps()),
            ..Tally::of_run(result.seed, failure, result.inconclusive)
        }
    }

    /// Adds a run to the totals.
    pub fn add(&mut self, result: &SeedResult) {
        self.runs_misled += u64::from(result.is_misled);
        self.runs_with_data_loss += u64::from(result.waived_acknowledged_commands);
        self.events += result.events;
        for (total, count) in self.evaluations.iter_mut().zip(result.evaluations) {
            *total += count;
        }

        self.checked_liveness |= result.checked_liveness;
        self.coverage.merge(&result.coverage);
        self.changed_voters |= result.changed_voters;
        if let Some(excuse) = result.excuse {
            *self.excused.entry(excuse).or_default() += 1;
        }
        self.expectations = result.expectations;

        self.add_violations(result);
        self.add_warnings(result);
        count_by_cause(&mut self.counts, result.seed, result.failure.as_slice());
        count_by_cause(&mut self.ignored, result.seed, &result.ignored);

        // This comes last, because the tally's gaps follow from the totals above.
        self.tally.merge(&self.tally_of(result));
    }

    fn add_violations(&mut self, result: &SeedResult) {
        // A run with a faulty adapter says nothing about the library.
        let kind = result.failure.as_ref().map(|failure| &failure.kind);
        if matches!(kind, Some(FailureKind::Error(_))) {
            return;
        }

        let rules = result
            .broken_rules
            .iter()
            .chain(&result.failure)
            .filter(|failure| failure.kind.is_broken_rule())
            .filter_map(|rule| rule.kind.property());
        self.broken_rules.extend(rules);
        self.violated.extend(&result.violated);
        self.violated.extend(&self.broken_rules);
    }

    /// Counts the run once for each kind of warning that it has.
    fn add_warnings(&mut self, result: &SeedResult) {
        let mut seen = BTreeSet::new();
        for warning in &result.warnings {
            let key = Cause::of_violation(warning, None).to_string();
            if seen.insert(key.clone()) {
                self.warnings
                    .entry(key)
                    .or_insert_with(|| Warning::new(result.seed, warning))
                    .runs += 1;
            }
        }
    }

    /// Adds a note for each step that the simulator will skip for lack of a capability.
    pub(crate) fn note_unsupported_steps(&mut self, scenario: &Scenario) {
        for step in &scenario.steps {
            if let Some(action) = step.directive.action()
                && !self.capabilities.supports(action)
            {
                let line = step.line;
                self.notes.push(format!(
                    "Line {line} is skipped, because the adapter does not support `{action}`."
                ));
            }
        }
    }
}

/// Formats the whole report, so that `unwrap` and `assert!` show it too.
impl fmt::Debug for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

fn count_by_cause(counts: &mut Vec<FailureCount>, seed: u64, failures: &[external::Failure]) {
    for failure in failures {
        let is_same =
            |count: &&mut FailureCount| count.kind == failure.kind && count.cause == failure.cause;
        match counts.iter_mut().find(is_same) {
            Some(count) => count.runs += 1,
            None => counts.push(FailureCount {
                kind: failure.kind.clone(),
                cause: failure.cause,
                runs: 1,
                first_seed: seed,
                first_detail: failure.detail.clone(),
                first_explanation: failure.explanation.clone(),
            }),
        }
    }
}
