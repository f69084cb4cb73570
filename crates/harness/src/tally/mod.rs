//! The totals of a search, from which its verdict and its last line follow.
//!
//! Each run has a tally of its own, and tallies merge in any order. A search therefore has the same
//! verdict whether it ran in one piece, was resumed, or was split across machines.
//!
//! *Harm* is a violated [guarantee](crate::PropertyClass::Guarantee) or a cluster that does not
//! recover, as opposed to a broken [rule](crate::PropertyClass::Rule).

mod gaps;
mod text;

use std::collections::BTreeSet;

use raftworks_fuzz::{Account, InconclusiveReason, Scope, UntestedLine, Verdict, VerdictCounts};
use serde::{Deserialize, Serialize};

pub(crate) use self::gaps::Gap;
pub use self::gaps::Gaps;
pub(crate) use self::text::counted;
pub use self::text::{skipped_faults_text, untested_lines_text};

/// The totals of any number of runs.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Tally {
    /// The number of runs.
    pub seeds: u64,
    /// The number of runs that failed.
    pub failing: u64,
    /// The failing runs by the key of their failure, sorted by seed, with the
    /// [harmless](FailingRuns::harmless) ones last. The summary names the first entry.
    pub failing_by_key: Vec<FailingRuns>,
    /// The number of runs that were inconclusive.
    pub inconclusive: u64,
    /// The inconclusive run with the lowest seed.
    pub first_inconclusive: Option<InconclusiveRun>,
    /// The number of runs that did not have to recover.
    pub excused: u64,
    /// The number of runs that a known failure ended early.
    pub set_aside: u64,
    /// The number of failing runs that only broke a rule, although they searched for harm.
    pub harmless: u64,
    /// The names of the failures that showed harm.
    pub harm: BTreeSet<String>,
    /// Whether a run had a failure that the user has excluded.
    pub known_failures: bool,
    /// Whether an excluded failure showed harm.
    pub known_harm: bool,
    /// The name of the only property that the search looks for, if no run exercised it.
    pub unexercised: Option<String>,
    /// The guarantees that the search must check, and that no run did.
    pub never_checked: Gaps,
    /// The checks that were off because the adapter reports too little of its state or messages.
    pub checks_off: Gaps,
    /// Limits of the test that the last line of a pass must mention.
    pub caveats: BTreeSet<String>,
    /// Whether the library could have reported its own replies through
    /// [`acknowledge`](crate::Io::acknowledge), but did so in no run.
    pub unseen_replies: bool,
    /// Whether recovery is the purpose of the search, and no run checked it.
    #[serde(default)]
    pub unchecked_recovery: bool,
    /// The account of the lines of the user's scenario.
    #[serde(flatten)]
    pub account: Account,
}

/// The runs whose failures have one key.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FailingRuns {
    /// The key, such as `commit-justified/no-quorum`.
    pub key: String,
    /// The name of the failure, such as `Commit Justified`.
    pub name: String,
    /// The number of runs.
    pub runs: u64,
    /// The lowest of their seeds.
    pub seed: u64,
    /// Whether they only broke a rule, although they searched for harm.
    pub harmless: bool,
}

impl FailingRuns {
    /// Returns the entry for a single run.
    pub fn one(seed: u64, key: &str, name: &str) -> FailingRuns {
        FailingRuns {
            key: key.to_owned(),
            name: name.to_owned(),
            runs: 1,
            seed,
            harmless: false,
        }
    }
}

/// An inconclusive run. The order is that of the seeds.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct InconclusiveRun {
    /// The seed of the run.
    pub seed: u64,
    /// The part of the test that it left undone.
    pub reason: String,
}

/// The seeds that a search needs in order to pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct SeedQuota {
    /// The smallest number of seeds.
    pub minimum: u64,
    /// The number of seeds that the user asked for, and that have no result.
    pub missing: u64,
}

impl Tally {
    /// Returns the tally of one run, without any caveats.
    pub fn of_run(
        seed: u64,
        failure: Option<FailingRuns>,
        inconclusive: Option<InconclusiveReason>,
    ) -> Tally {
        // A failure counts even if the run left something undone.
        let has_failed = failure.is_some();
        let inconclusive = if has_failed { None } else { inconclusive };

        Tally {
            seeds: 1,
            failing: u64::from(has_failed),
            failing_by_key: Vec::from_iter(failure),
            inconclusive: u64::from(inconclusive.is_some()),
            first_inconclusive: inconclusive.map(|reason| InconclusiveRun {
                seed,
                reason: reason.to_string(),
            }),
            ..Tally::default()
        }
    }

    /// Adds the runs of `other`.
    pub fn merge(&mut self, other: &Tally) {
        // A tally without runs has no gaps, and must not erase those of the other.
        if other.seeds == 0 {
            return;
        }
        if self.seeds == 0 {
            self.clone_from(other);
            return;
        }

        self.seeds += other.seeds;
        self.failing += other.failing;
        self.inconclusive += other.inconclusive;
        self.excused += other.excused;
        self.set_aside += other.set_aside;
        self.harmless += other.harmless;
        self.merge_failing(&other.failing_by_key);
        self.account.merge(&other.account);

        self.harm.extend(other.harm.iter().cloned());
        self.known_failures |= other.known_failures;
        self.known_harm |= other.known_harm;
        self.caveats.extend(other.caveats.iter().cloned());
        self.first_inconclusive = self
            .first_inconclusive
            .iter()
            .chain(&other.first_inconclusive)
            .min()
            .cloned();

        // One run that makes a check closes the gap.
        self.never_checked.intersect(&other.never_checked);
        self.checks_off.intersect(&other.checks_off);
        self.unseen_replies &= other.unseen_replies;
        self.unchecked_recovery &= other.unchecked_recovery;
        if other.unexercised.is_none() {
            self.unexercised = None;
        }
    }

    fn merge_failing(&mut self, others: &[FailingRuns]) {
        for other in others {
            match self
                .failing_by_key
                .iter_mut()
                .find(|own| own.key == other.key)
            {
                Some(own) => {
                    own.runs += other.runs;
                    own.seed = own.seed.min(other.seed);
                }
                None => self.failing_by_key.push(other.clone()),
            }
        }

        self.failing_by_key
            .sort_by_key(|runs| (runs.harmless, runs.seed));
    }

    /// Returns whether the counts fit together, as they may not in a damaged file.
    pub fn is_consistent(&self) -> bool {
        let by_key = self
            .failing_by_key
            .iter()
            .try_fold(0_u64, |sum, entry| sum.checked_add(entry.runs));
        self.failing <= self.seeds
            && by_key == Some(self.failing)
            && self.inconclusive <= self.seeds - self.failing
            && self.set_aside <= self.seeds - self.failing
            && self.excused <= self.seeds
            && self.harmless <= self.failing
    }

    /// Returns the number of runs with each verdict.
    pub fn counts(&self) -> VerdictCounts {
        VerdictCounts {
            passed: self.seeds.saturating_sub(self.failing + self.inconclusive),
            failed: self.failing,
            inconclusive: self.inconclusive,
        }
    }

    /// Returns the verdict on a search that consists of these runs.
    pub fn verdict(&self, quota: SeedQuota) -> Verdict {
        if self.failing > 0 {
            return Verdict::Failed;
        }

        let covers_too_little = self.nothing_checked().is_some()
            || self.shortfall(quota).is_some()
            || self.misses_purpose();
        if covers_too_little || self.is_mostly_set_aside() || quota.missing > 0 {
            return Verdict::Inconclusive;
        }
        self.counts().verdict()
    }

    /// Returns whether some runs showed harm, while others only broke a rule.
    pub fn has_harm_among_rules(&self) -> bool {
        self.harmless > 0 && !self.harm.is_empty()
    }

    /// Returns the reason, if the runs say nothing about what the search was meant to check.
    pub fn nothing_checked(&self) -> Option<String> {
        if self.seeds == 0 {
            return Some("no seed finished".to_owned());
        }
        if self.failing > 0 {
            return None;
        }

        let property = self.unexercised.as_ref()?;
        Some(format!("nothing in these runs exercised {property}"))
    }

    /// Returns the lines of the user's scenario that keep a search without failures from passing.
    pub fn untested_lines(&self) -> Vec<UntestedLine> {
        if self.failing > 0 {
            return Vec::new();
        }
        self.account.untested_lines(Scope::Search)
    }

    /// Returns whether the search found no failure, but no run tested one of the scenario's lines,
    /// or a recovery that had to be checked.
    fn misses_purpose(&self) -> bool {
        self.failing == 0 && (self.unchecked_recovery || !self.account.is_in_order(Scope::Search))
    }

    /// Returns whether known failures ended too many runs for a pass. A few runs survive even a
    /// fatal bug, such as those with a single server.
    fn is_mostly_set_aside(&self) -> bool {
        self.set_aside > self.seeds / 2
    }

    /// Returns why a search without failures has covered too little to pass, if it has.
    fn shortfall(&self, quota: SeedQuota) -> Option<String> {
        if self.failing > 0 {
            return None;
        }
        // The number of missing seeds already says that the search is incomplete.
        if self.seeds < quota.minimum && quota.missing == 0 {
            return Some(format!(
                "the search was stopped before {} seeds",
                quota.minimum
            ));
        }

        let names = self.never_checked.names(self.seeds);
        if names.is_empty() {
            return None;
        }
        Some(format!("never checked {}", names.join(", ")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_most_half_of_the_runs_may_end_at_a_known_failure() {
        for (seeds, set_aside, verdict, ending) in [
            (200, 100, Verdict::Passed, "; 100 ended at a known failure"),
            (
                200,
                101,
                Verdict::Inconclusive,
                "; 101 ended at a known failure (more than half)",
            ),
            (
                3,
                2,
                Verdict::Inconclusive,
                "; 2 ended at a known failure (more than half)",
            ),
        ] {
            let tally = Tally {
                seeds,
                set_aside,
                ..Tally::default()
            };
            assert_eq!(tally.verdict(SeedQuota::default()), verdict);

            let summary = tally.summary(SeedQuota::default());
            assert!(summary.ends_with(ending), "{summary}");
        }
    }
}
