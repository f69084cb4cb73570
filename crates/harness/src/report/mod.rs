//! The result of a test, which [`Report::add`] builds up run by run.
//!
//! - `failure`: the failure that is shown in full, and the counts of failures and warnings.
//! - `text`, `failure_text`: format the report and that failure.
//! - `coverage`: the checks that ran, and the reasons why the others did not.
//! - `scripted`: the runs of the user's own scenarios.
//! - `waivers`: what the user has excluded, or a run did not have to pass.
//! - `consequence`, `rules`: what each property protects, and what each rule assumes.
//! - `wording`: the advice that depends on the reader.

mod consequence;
mod coverage;
mod failure;
mod failure_text;
mod rules;
mod scripted;
mod text;
mod waivers;
mod wording;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use raftworks_check::liveness::Excuse;
use raftworks_check::{Coverage, PROPERTIES, Property};
use raftworks_fuzz::external::{Cause, FailureKind, Filter};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::{Account, Verdict, VerdictCounts};
use raftworks_scenario::Scenario;
use raftworks_sim::external::{Capabilities, Implementation};

use self::failure::count_by_cause;
pub use self::failure::{Failure, FailureCount, Warning};
use self::scripted::ScriptedRuns;
pub(crate) use self::wording::AdapterWording;
pub use self::wording::{Unchecked, Wording};
use crate::SeedResult;
use crate::tally::{FailingRuns, Gaps, SeedQuota, Tally};
use crate::trial::ExpectationCounts;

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
    /// Violated properties, including `broken_rules` and those that a scenario expects. The counts
    /// of failures may name others.
    violated: BTreeSet<Property>,
    checked_liveness: bool,
    coverage: Coverage,
    /// Whether a run ended with other voters than it began with.
    changed_voters: bool,
    /// The number of runs that did not have to recover, by reason.
    excused: BTreeMap<Excuse, u64>,
    scripted: ScriptedRuns,
    /// The failures that the user has excluded.
    pub(crate) filter: Filter,
    wording: &'static dyn Wording,
    /// The expectations of the latest run.
    expectations: ExpectationCounts,
    /// The failures that count against the test.
    failure_counts: Vec<FailureCount>,
    /// The failures that `filter` has ignored or set aside.
    ignored_counts: Vec<FailureCount>,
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
    /// The error that kept the test from running or finishing.
    pub(crate) error: Option<String>,
}

impl Report {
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
            scripted: ScriptedRuns::default(),
            filter: Filter::default(),
            wording,
            expectations: ExpectationCounts::default(),
            failure_counts: Vec::new(),
            ignored_counts: Vec::new(),
            warnings: BTreeMap::new(),
            checks: Vec::new(),
            inconclusive_check: None,
            notes: Vec::new(),
            run_command: None,
            failure: None,
            error: None,
        }
    }

    /// Returns the verdict on the test.
    ///
    /// The test fails if it could not run or if any run failed. Warnings do not count. Otherwise,
    /// it is inconclusive if more than a tenth of its runs are, or if a conformance check is. So is
    /// a search that covered too little, for example because it was interrupted, or
    /// [never checked a guarantee](Report::unchecked_guarantees). The runs of the user's scenario
    /// are inconclusive if it did not test what it says, as when its fault never took effect.
    /// Several are also inconclusive if recovery is all that it tests, and was never checked.
    pub fn verdict(&self) -> Verdict {
        if self.error.is_some() {
            return Verdict::Failed;
        }

        // Each check tests another feature, so the others cannot make up for it.
        if self.inconclusive_check.is_some() {
            return Verdict::Inconclusive;
        }

        let is_in_order = |(account, scope): (&Account, _)| account.is_in_order(scope);
        if self.tally.failing == 0
            && (self.misses_recovery() || !self.scripted.accounts().all(is_in_order))
        {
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
            && !self.failure_counts.is_empty()
            && self
                .failure_counts
                .iter()
                .all(|count| count.kind.is_broken_rule())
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

    /// Replaces the failure with the one that `explained` shows, which is from one of these runs.
    pub fn show_failure_of(&mut self, explained: &Report) {
        self.failure.clone_from(&explained.failure);
        self.notes.clone_from(&explained.notes);
        self.first_seed = explained.first_seed;
    }

    /// Returns the warnings by kind, including those that the text omits.
    pub fn warnings(&self) -> impl Iterator<Item = &Warning> {
        self.warnings.values()
    }

    /// Returns why the test could not run or finish, such as an unreadable scenario file.
    pub fn error(&self) -> Option<&str> {
        self.error.as_deref()
    }

    /// Returns the failures by kind, in the order of their first seeds.
    pub fn failure_counts(&self) -> &[FailureCount] {
        &self.failure_counts
    }

    /// Returns the failures that were ignored or set aside, by kind.
    pub fn ignored_counts(&self) -> &[FailureCount] {
        &self.ignored_counts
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

    /// Returns whether the runs are a range of seeds, as opposed to given scenarios.
    pub(crate) fn is_search(&self) -> bool {
        self.first_seed.is_some()
    }

    /// Returns whether the runs are a search of one scenario's recovery, which none has checked.
    fn misses_recovery(&self) -> bool {
        self.scripted.is_search(self.seeds()) && self.tally.unchecked_recovery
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
        if let Some(run) = &result.scripted {
            self.scripted.add(run);
        }

        self.add_violations(result);
        self.add_warnings(result);
        count_by_cause(
            &mut self.failure_counts,
            result.seed,
            result.failure.as_slice(),
        );
        count_by_cause(&mut self.ignored_counts, result.seed, &result.ignored);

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

    /// Returns the tally of the latest run, whose checks must have been counted already.
    fn tally_of(&self, result: &SeedResult) -> Tally {
        let kind = result.failure.as_ref().map(|failure| &failure.kind);
        let harm = kind.filter(|kind| kind.is_harm());
        let seeks_harm = self.on_broken_rule == OnBrokenRule::SeekHarm;

        let is_harmless = seeks_harm && kind.is_some_and(FailureKind::is_broken_rule);
        let failure = result.failure.as_ref().map(|failure| FailingRuns {
            harmless: is_harmless,
            ..FailingRuns::one(result.seed, &failure.key(), failure.kind.name())
        });

        let account = result.scripted.as_ref().map(|run| run.account.clone());

        let mut caveats = BTreeSet::new();
        caveats.extend(self.wording.untested(self.capabilities));

        Tally {
            caveats,
            excused: u64::from(result.excuse.is_some_and(raftworks_fuzz::is_waiver)),
            set_aside: u64::from(result.ended_at_known_failure),
            harmless: u64::from(is_harmless),
            harm: harm.iter().map(|kind| kind.name().to_owned()).collect(),
            known_failures: !result.ignored.is_empty(),
            known_harm: result.ignored.iter().any(|known| known.kind.is_harm()),
            unexercised: self.unexercised_target(),
            // A library without commands has no such replies.
            unseen_replies: !result.acknowledged_command
                && self.wording.can_acknowledge()
                && !self.capabilities.elections_only,
            unchecked_recovery: self.has_unchecked_recovery(result),
            account: account.unwrap_or_default(),
            never_checked: Gaps::new(&self.guarantee_gaps()),
            checks_off: Gaps::new(&self.description_gaps()),
            ..Tally::of_run(result.seed, failure, result.inconclusive)
        }
    }

    fn unexercised_target(&self) -> Option<String> {
        match self.filter.only {
            Some(ShrinkTarget::Violates(property)) if self.evaluations(property) == 0 => {
                Some(property.name().to_owned())
            }
            _ => None,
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
