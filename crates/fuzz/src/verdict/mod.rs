//! The result of a test: of one run, or of a search that consists of many.

mod account;
mod inconclusive;
mod waiver;

use std::fmt;

use raftworks_scenario::{ExpectationFailure, ExpectationResult};

pub use self::account::{Account, AccountMonitor, Scope, UntestedLine};
pub use self::inconclusive::InconclusiveReason;
pub(crate) use self::inconclusive::has_recovery_phase;
pub use self::waiver::{is_waived, is_waiver, must_check_recovery};

/// The result of a run or a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The test ran in full, and found nothing wrong.
    Passed,
    /// A property was violated, or an expectation was not met.
    Failed,
    /// The test found nothing wrong, but it hit a limit or never reached its premise.
    Inconclusive,
}

impl Verdict {
    /// Returns the verdict on a run. A failure counts even if the run left something undone.
    pub fn of_run(has_failed: bool, inconclusive: Option<InconclusiveReason>) -> Verdict {
        match (has_failed, inconclusive) {
            (true, _) => Verdict::Failed,
            (false, Some(_)) => Verdict::Inconclusive,
            (false, None) => Verdict::Passed,
        }
    }

    /// Returns the verdict on one expectation, which is inconclusive if the run ended too early.
    pub fn of_expectation(expectation: &ExpectationResult) -> Verdict {
        match expectation.failure {
            Some(ExpectationFailure::RunTooShort(_)) => Verdict::Inconclusive,
            _ => Verdict::from(expectation.holds),
        }
    }

    /// Returns the value for JSON output, such as `passed`.
    pub fn key(self) -> &'static str {
        match self {
            Verdict::Passed => "passed",
            Verdict::Failed => "failed",
            Verdict::Inconclusive => "inconclusive",
        }
    }
}

impl From<bool> for Verdict {
    /// Converts the result of a check that always either passes or fails.
    fn from(passed: bool) -> Verdict {
        if passed {
            Verdict::Passed
        } else {
            Verdict::Failed
        }
    }
}

impl fmt::Display for Verdict {
    /// Writes the verdict as reports print it, such as `PASSED`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Verdict::Passed => "PASSED",
            Verdict::Failed => "FAILED",
            Verdict::Inconclusive => "INCONCLUSIVE",
        })
    }
}

/// The number of runs with each verdict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct VerdictCounts {
    /// Runs that passed.
    pub passed: u64,
    /// Runs that failed.
    pub failed: u64,
    /// Runs that were inconclusive.
    pub inconclusive: u64,
}

impl VerdictCounts {
    /// Counts one run.
    pub fn add(&mut self, verdict: Verdict) {
        match verdict {
            Verdict::Passed => self.passed += 1,
            Verdict::Failed => self.failed += 1,
            Verdict::Inconclusive => self.inconclusive += 1,
        }
    }

    /// Adds the runs of another search.
    pub fn merge(&mut self, other: VerdictCounts) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.inconclusive += other.inconclusive;
    }

    /// Returns the number of runs.
    pub fn total(&self) -> u64 {
        self.passed + self.failed + self.inconclusive
    }

    /// Returns the verdict of a search that consists of these runs.
    ///
    /// One failed run fails the search. Otherwise, the search is inconclusive if it has no runs, or
    /// if more than a tenth of them are inconclusive.
    pub fn verdict(&self) -> Verdict {
        if self.failed > 0 {
            return Verdict::Failed;
        }
        if self.passed == 0 || self.inconclusive > self.total() / 10 {
            return Verdict::Inconclusive;
        }
        Verdict::Passed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search(passed: u64, failed: u64, inconclusive: u64) -> Verdict {
        let counts = VerdictCounts {
            passed,
            failed,
            inconclusive,
        };
        counts.verdict()
    }

    #[test]
    fn one_failed_run_fails_the_search() {
        assert_eq!(search(99, 1, 0), Verdict::Failed);
        assert_eq!(search(0, 1, 99), Verdict::Failed);
    }

    #[test]
    fn at_most_a_tenth_of_the_runs_may_be_inconclusive() {
        assert_eq!(search(90, 0, 10), Verdict::Passed);
        assert_eq!(search(89, 0, 10), Verdict::Inconclusive);
        assert_eq!(search(0, 0, 1), Verdict::Inconclusive);
    }

    #[test]
    fn a_search_without_runs_is_inconclusive() {
        assert_eq!(search(0, 0, 0), Verdict::Inconclusive);
    }
}
