//! The result of a test: of one run, or of a search that consists of many.

use std::fmt;

/// The result of a run or a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The test was carried out in full, and found nothing wrong.
    Passed,
    /// A property was violated, or an expectation was not met.
    Failed,
    /// The test found nothing wrong, but it hit a limit or never reached its premise.
    Inconclusive,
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
