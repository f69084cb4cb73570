//! Shrinks a failing scenario to a minimal one that fails in the same way.
//!
//! The shrinker greedily removes steps, servers and clients, resets settings to their defaults and
//! rounds times, until a full round of passes makes no progress. The result is 1-minimal: removing
//! any single step, client or server loses the failure.
//!
//! Every candidate is printed, parsed and run before it is accepted, so the resulting text
//! reproduces the failure. The search needs only the scenario and runs incrementally through
//! [`Shrinker::step`], so that the caller can report progress or stop.
//!
//! A scenario with an [`implementation`](Scenario::implementation) keeps it. A candidate must then
//! violate the same property, or panic at the same location, and cause no adapter error before.

mod expectation;
mod message_faults;
mod passes;
mod servers;
mod settings;
mod steps;
mod target_failure;
mod times;

use std::sync::Arc;

use raftworks_scenario::{Condition, Expectation, Scenario, TimeConstraint};
use raftworks_sim::{ClientSettings, ReadMode};

use self::expectation::UnmetExpectation;
use self::passes::{PASSES, PassResult};
pub use self::target_failure::FailurePoint;
use crate::external::Filter;
pub use crate::target::ShrinkTarget;

/// Event budget of a candidate, as a multiple of the events that the best scenario needs to fail.
const EVENT_BUDGET_FACTOR: u64 = 2;
/// Added to the event budget, so that short runs have some slack.
const EVENT_BUDGET_SLACK: u64 = 2_000;
/// The time by which a candidate may delay the failure of an external implementation.
const DELAY_SLACK_US: u64 = 1_000_000;

/// An incremental search for a smaller scenario with the same failure.
#[derive(Clone, Debug)]
pub struct Shrinker {
    goal: Goal,
    search: Search,
}

/// The failure that every candidate of a [`Shrinker`] must have.
#[derive(Clone, Debug)]
struct Goal {
    target: ShrinkTarget,
    /// The failures of an external implementation that do not count.
    filter: Filter,
    /// The details of the target, if it is an unmet expectation.
    unmet: Option<UnmetExpectation>,
}

impl Goal {
    fn reproduce(&self, scenario: &Arc<Scenario>, max_events: u64) -> Option<FailurePoint> {
        match &self.unmet {
            Some(unmet) => unmet.reproduce(scenario, &self.filter, max_events),
            None => self.target.reproduce(scenario, &self.filter, max_events),
        }
    }
}

impl Shrinker {
    /// Starts shrinking `scenario` with `seed`. Returns `None` if that run does not reproduce
    /// `target`.
    pub fn new(scenario: &Scenario, seed: u64, target: ShrinkTarget) -> Option<Shrinker> {
        let filter = Filter {
            only: Some(target),
            ..Filter::default()
        };
        Shrinker::with_filter(scenario, seed, target, filter)
    }

    /// Like [`new`](Self::new), but with an external implementation, `target` must be the first
    /// failure that `filter` reports.
    pub fn with_filter(
        scenario: &Scenario,
        seed: u64,
        target: ShrinkTarget,
        filter: Filter,
    ) -> Option<Shrinker> {
        let mut first = scenario.clone();
        first.seed = seed;
        let mut first = print_and_parse(&first)?;

        let unmet = match target {
            ShrinkTarget::UnmetExpectation => Some(UnmetExpectation::isolate(&mut first, &filter)?),
            _ => None,
        };
        let goal = Goal {
            target,
            filter,
            unmet,
        };

        let best = Arc::new(first);
        let failure = goal.reproduce(&best, u64::MAX)?;
        let search = Search::new(best, failure);
        Some(Shrinker { goal, search })
    }

    /// Tries up to `candidates` candidates, and returns whether shrinking has finished.
    pub fn step(&mut self, candidates: u32) -> bool {
        for _ in 0..candidates {
            if self.search.is_done() {
                break;
            }
            self.search
                .try_next(&mut |candidate, events| self.goal.reproduce(candidate, events));
        }
        self.search.is_done()
    }

    /// Tries to drop the trailing steps after the failure. Call this before you abandon an
    /// unfinished search, since steps that are never reached can make a run inconclusive.
    pub fn truncate(&mut self) {
        let search = &mut self.search;
        if let PassResult::Candidate(candidate) =
            times::truncate_at_failure(&search.best, &search.failure, 0)
        {
            search.try_candidate(&candidate, &mut |candidate, events| {
                self.goal.reproduce(candidate, events)
            });
        }
    }

    /// Returns whether shrinking has finished.
    pub fn is_done(&self) -> bool {
        self.search.done
    }

    /// Returns the smallest failing scenario so far. It reproduces the failure with its own seed
    /// and end time.
    pub fn best(&self) -> &Arc<Scenario> {
        &self.search.best
    }

    /// Returns the smallest scenario so far as a regression test. If the target is a property
    /// violation, the scenario gains an expectation for it.
    pub fn as_test(&self) -> Scenario {
        let mut scenario = Scenario::clone(&self.search.best);
        if let ShrinkTarget::Violates(property) = self.goal.target {
            let also = self.goal.target.other_violations(&self.search.best);
            scenario.expectations.push(Expectation {
                line: 0,
                condition: Condition::Violated { property, also },
                timing: TimeConstraint::By(scenario.until),
            });
        }
        scenario
    }

    /// Returns the point at which the smallest scenario so far fails.
    pub fn failure(&self) -> &FailurePoint {
        &self.search.failure
    }

    /// Returns the failure that is being preserved.
    pub fn target(&self) -> ShrinkTarget {
        self.goal.target
    }

    /// Returns the number of simulation runs so far.
    pub fn runs(&self) -> u64 {
        self.search.runs
    }

    /// Returns the number of candidates accepted so far.
    pub fn accepted(&self) -> u64 {
        self.search.accepted
    }
}

/// Runs a candidate, given a budget of events. Returns the point at which it fails, or `None` if it
/// does not have the wanted failure.
pub type Oracle<'a> = dyn FnMut(&Arc<Scenario>, u64) -> Option<FailurePoint> + 'a;

/// The passes of a [`Shrinker`], for callers that define failures themselves.
#[derive(Clone, Debug)]
pub struct Search {
    best: Arc<Scenario>,
    failure: FailurePoint,
    /// Index of the current pass in [`PASSES`]. A round runs each of them until it is exhausted.
    pass: usize,
    /// The number of the candidate that the current pass proposes next.
    cursor: usize,
    /// Whether this round has accepted a candidate, in which case another round follows.
    changed: bool,
    done: bool,
    runs: u64,
    accepted: u64,
}

impl Search {
    /// Starts from `scenario`, which fails at `failure`.
    pub fn new(scenario: Arc<Scenario>, failure: FailurePoint) -> Search {
        Search {
            best: scenario,
            failure,
            pass: 0,
            cursor: 0,
            changed: false,
            done: false,
            runs: 1,
            accepted: 0,
        }
    }

    /// Returns whether a whole round of passes has made no progress.
    pub fn is_done(&self) -> bool {
        self.done
    }

    /// Returns the smallest failing scenario so far.
    pub fn best(&self) -> &Arc<Scenario> {
        &self.best
    }

    /// Advances the search, which passes at most one candidate to `oracle`.
    pub fn try_next(&mut self, oracle: &mut Oracle<'_>) {
        let Some(pass) = PASSES.get(self.pass) else {
            self.end_round();
            return;
        };
        match pass(&self.best, &self.failure, self.cursor) {
            PassResult::Exhausted => {
                self.pass += 1;
                self.cursor = 0;
            }
            PassResult::Skip => self.cursor += 1,
            PassResult::Candidate(candidate) => {
                // On success the cursor stays, because it now refers to a different candidate.
                if !self.try_candidate(&candidate, oracle) {
                    self.cursor += 1;
                }
            }
        }
    }

    fn end_round(&mut self) {
        self.done = !self.changed;
        self.changed = false;
        self.pass = 0;
        self.cursor = 0;
    }

    /// Accepts `candidate` if it still fails in the same way after being printed and parsed.
    /// Returns whether it was accepted.
    fn try_candidate(&mut self, candidate: &Scenario, oracle: &mut Oracle<'_>) -> bool {
        let Some(mut candidate) = print_and_parse(candidate) else {
            return false;
        };

        if self.breaks_lease_reads(&candidate) {
            return false;
        }

        // Give an external implementation time to fail later. The end is moved back below.
        let is_external = candidate.implementation.is_some();
        if is_external {
            candidate.until = candidate.until.after_us(DELAY_SLACK_US);
        }

        self.runs += 1;
        let max_events =
            self.failure.event.saturating_mul(EVENT_BUDGET_FACTOR) + EVENT_BUDGET_SLACK;
        let mut candidate = Arc::new(candidate);
        let Some(failure) = oracle(&candidate, max_events) else {
            return false;
        };
        // A smaller scenario that fails for another reason would hide the original bug.
        if !failure.has_same_cause(&self.failure) {
            return false;
        }

        if is_external {
            end_at_failure(Arc::make_mut(&mut candidate), &failure);
        }
        self.best = candidate;
        self.failure = failure;
        self.changed = true;
        self.accepted += 1;
        true
    }

    /// Returns whether `candidate` could trade a liveness failure for reads that can never succeed.
    fn breaks_lease_reads(&self, candidate: &Scenario) -> bool {
        self.failure.missed.is_some()
            && has_lease_reads_without_leases(candidate)
            && !has_lease_reads_without_leases(&self.best)
    }
}

fn end_at_failure(scenario: &mut Scenario, failure: &FailurePoint) {
    scenario.until = scenario
        .expectations
        .iter()
        .map(|expectation| expectation.timing.end())
        .fold(failure.time, Ord::max);
}

/// Returns the scenario that the text of `scenario` describes, with the same implementation.
fn print_and_parse(scenario: &Scenario) -> Option<Scenario> {
    Some(Scenario {
        implementation: scenario.implementation.clone(),
        ..Scenario::parse(&scenario.to_string()).ok()?
    })
}

fn has_lease_reads_without_leases(scenario: &Scenario) -> bool {
    let cluster = &scenario.cluster;
    let by_lease = |client: &ClientSettings| client.read_mode == ReadMode::Lease;
    cluster.options.lease_drift_ppm.is_none() && cluster.clients.iter().any(by_lease)
}
