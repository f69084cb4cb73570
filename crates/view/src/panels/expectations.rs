//! Finds the `expect` lines that a run has failed by its playhead.
//!
//! A run does not check expectations, so that a page without Explore needs no code for them. An
//! [`ExpectationWatch`] replays the run beside it, and notes where each one fails. Rewinding then
//! only hides the later failures.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::{Run, Scenario};
//! use raftworks_sim::Time;
//! use raftworks_view::panels::expectations::ExpectationWatch;
//!
//! let scenario = Scenario::parse("servers 3\nexpect y=9 on 3 at 3s\n").unwrap();
//! let mut run = Run::new(Arc::new(scenario), 1);
//! run.seek_time(Time(4_000_000));
//!
//! let mut watch = ExpectationWatch::new(&run).unwrap();
//! watch.advance(&run, u64::MAX);
//! assert_eq!(watch.unmet(&run, Time(4_000_000))[0].line, 2);
//! ```

use std::sync::Arc;

use raftworks_scenario::{ExpectationChecker, ExpectationFailure, Run, RunCursor};
use raftworks_sim::Time;

use crate::{i18n, t};

/// An `expect` line that has failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UnmetExpectation {
    /// The line number in the scenario.
    pub line: u32,
    /// The expectation in scenario syntax.
    pub text: String,
    /// A sentence with the time of the failure and the state of the cluster then.
    pub actual: String,
    /// The time of the failure.
    time: Time,
    /// The number of events before the failure.
    moment: u64,
}

/// A check of a run's expectations that follows its playhead, up to the user's first action.
///
/// It becomes invalid when the run is replaced.
#[derive(Debug)]
pub struct ExpectationWatch {
    cursor: RunCursor,
    checker: ExpectationChecker,
    /// The failures up to the cursor, in the order in which they were found.
    failures: Vec<UnmetExpectation>,
}

impl ExpectationWatch {
    /// Starts at the beginning of `run`. Returns `None` if it has no expectations, or if its servers
    /// are external and so cannot be replayed.
    pub fn new(run: &Run) -> Option<ExpectationWatch> {
        let scenario = run.scenario();
        if scenario.expectations.is_empty() || scenario.implementation.is_some() {
            return None;
        }

        let mut watch = ExpectationWatch {
            cursor: run.cursor_at(0),
            checker: ExpectationChecker::new(Arc::clone(scenario)),
            failures: Vec::new(),
        };
        watch.observe();
        Some(watch)
    }

    /// Returns whether there are events before the playhead that still have to be checked.
    pub fn is_behind(&self, run: &Run) -> bool {
        self.cursor.moment() < run.moment() && self.checker.undecided() > 0 && !has_acted(run)
    }

    /// Checks the events before the playhead, but at most `max_events` of them.
    pub fn advance(&mut self, run: &Run, max_events: u64) {
        for _ in 0..max_events {
            if !self.is_behind(run) || self.cursor.step(run).is_none() {
                return;
            }
            self.observe();
        }
    }

    /// Returns the expectations that have failed by the playhead, which is at time `now`. There are
    /// none once the user has acted, because they describe the scenario's own run.
    pub fn unmet(&self, run: &Run, now: Time) -> Vec<UnmetExpectation> {
        if has_acted(run) {
            return Vec::new();
        }
        self.failures
            .iter()
            .filter(|failure| failure.moment <= run.moment() && failure.time <= now)
            .cloned()
            .collect()
    }

    fn observe(&mut self) {
        let world = self.cursor.world();
        let undecided = self.checker.undecided();
        self.checker.observe(world);

        // The checker notices a deadline only at the next event, which may be much later or never.
        let next = world.next_time();
        let passes_deadline = world.scenario().expectations.iter().any(|expectation| {
            let end = expectation.timing.end();
            world.now() <= end && next.is_none_or(|next| end < next)
        });
        if passes_deadline || self.checker.undecided() < undecided {
            self.record_failures();
        }
    }

    /// Records the failures that are certain if the cluster stays as it is until its next event.
    fn record_failures(&mut self) {
        let world = self.cursor.world();
        let results = self.checker.clone().finish(world);

        for (expectation, result) in world.scenario().expectations.iter().zip(results) {
            let (time, actual) = match result.failure {
                Some(ExpectationFailure::At(time, actual)) => (time, actual),
                Some(ExpectationFailure::AtEnd(actual)) => (expectation.timing.end(), actual),
                Some(ExpectationFailure::RunTooShort(_)) | None => continue,
            };
            if self.failures.iter().any(|known| known.line == result.line) {
                continue;
            }
            self.failures.push(UnmetExpectation {
                line: result.line,
                text: result.text,
                actual: t!("panel-unmet-actual", time = i18n::time(time.0), actual),
                time,
                moment: world.events(),
            });
        }
    }
}

fn has_acted(run: &Run) -> bool {
    let first = run.actions().first();
    first.is_some_and(|action| action.number < run.moment())
}
