//! The parts of `raftworks fuzz` that apply only to a program after `--`.

use std::path::PathBuf;
use std::time::Instant;

use indicatif::ProgressBar;
use raftworks_harness::{Failure, FailureKind, Gaps, Harness, Report, Tally, Trial, Verdict};
use raftworks_sim::external::NodeErrorKind;
use serde_json::{Value, json};

use super::FuzzArguments;
use super::chunks::Next;
use super::run_seed::{FuzzSource, ProgramRun, SeedResult};
use super::totals::FuzzTotals;
use crate::output::{print, print_json, status, success_if, warning};
use crate::program::{self, ProgramArguments};

/// The factor by which the advice after a pass extends the range of seeds.
const LONGER_SEARCH_FACTOR: u64 = 10;

/// Collects the results of a program's seeds that a result file does not keep.
pub(super) struct ProgramSearch {
    harness: Harness,
    /// Covers the seeds of this invocation, but not resumed ones.
    report: Report,
    /// The first run with each cause of failure, until [`ProgramSearch::explain`] takes it.
    failed: Vec<Trial>,
    /// The run in which the program broke the protocol, which ends the search.
    broken: Option<Trial>,
    /// The start time of an open-ended search, or `None` if `--seeds` fixes the range. An
    /// open-ended search has a time limit, and ends early at a failure that the harness stops at.
    open_ended_since: Option<Instant>,
    /// Whether each seed generates its own scenario.
    is_random: bool,
    has_unchecked_rpcs: bool,
}

impl ProgramSearch {
    pub(super) fn new(harness: Harness, arguments: &FuzzArguments) -> ProgramSearch {
        ProgramSearch {
            report: harness.empty_report(),
            harness,
            failed: Vec::new(),
            broken: None,
            open_ended_since: arguments.seeds.is_none().then(Instant::now),
            is_random: arguments.file.is_none(),
            has_unchecked_rpcs: arguments.program.has_unchecked_rpcs,
        }
    }

    /// Moves `result.program` into this search, fills in `result.tally`, and decides whether the
    /// search continues.
    pub(super) fn on_seed(&mut self, result: &mut SeedResult, bar: &ProgressBar) -> Next {
        let Some(run) = result.program.take() else {
            return Next::Continue;
        };
        let ProgramRun { summary, trial } = *run;
        let kind = summary.failure.as_ref().map(|failure| &failure.kind);

        if self.failed.is_empty()
            && let Some(announcement) = Harness::announcement(&summary)
        {
            bar.suspend(|| status(&announcement));
        }
        if kind.is_some_and(program::is_error) {
            self.broken = trial;
            return Next::DiscardAndStop;
        }

        result.tally = self.tally_of(&summary);

        // The report counts failures by cause, so a longer list means a new cause.
        let known_kinds = self.report.failure_counts().len();
        self.report.add(&summary);
        if self.report.failure_counts().len() > known_kinds {
            self.failed.extend(trial);
        }

        let Some(start) = self.open_ended_since else {
            return Next::Continue;
        };
        let is_late = self
            .harness
            .is_out_of_time(self.report.seeds(), start.elapsed());
        if kind.is_some_and(|kind| self.harness.stops_at(kind)) || is_late {
            return Next::Stop;
        }
        Next::Continue
    }

    fn tally_of(&self, summary: &raftworks_harness::SeedResult) -> Tally {
        let mut report = self.harness.empty_report();
        report.add(summary);

        let mut tally = report.tally().clone();
        if self.has_unchecked_rpcs {
            tally
                .caveats
                .insert("some checks of RPCs were off".to_owned());
        }
        // The user's own scenario need not test every guarantee.
        if !self.is_random {
            tally.never_checked = Gaps::default();
        }
        tally
    }

    pub(super) fn error(&self, arguments: &ProgramArguments) -> Option<String> {
        let report = self.harness.explain(self.broken.as_ref()?);
        report.failure().map(|failure| arguments.error(failure))
    }

    /// Formats the `explained` failures, or else the properties that the new seeds have checked.
    pub(super) fn body(&self, explained: &[Report], is_resumed: bool) -> String {
        match explained {
            [] if self.report.seeds() == 0 => String::new(),
            [] if is_resumed => format!("\nIn the new seeds:{}", self.report.body()),
            [] => self.report.body(),
            // To accept a design, the user needs the rules that any of the runs has broken.
            [only] if !is_resumed => {
                let mut report = self.report.clone();
                report.show_failure_of(only);
                report.body()
            }
            // Reversed, so that the first failure is next to the verdict line that names it.
            _ => explained.iter().rev().map(Report::body).collect(),
        }
    }

    /// Confirms, shrinks and saves the first failure of up to `limit` keys, in the order of the
    /// tally, which includes resumed seeds.
    pub(super) fn explain(
        &mut self,
        source: &FuzzSource,
        totals: &FuzzTotals,
        limit: usize,
    ) -> Vec<Report> {
        let mut explained = Vec::new();
        for group in &totals.tally.failing_by_key {
            if explained.len() == limit {
                break;
            }

            // A resumed seed may no longer fail. The next seed with its key is then tried.
            for failure in totals.failures() {
                if failure.key != group.key {
                    continue;
                }
                if let Some(trial) = self.take_or_repeat(source, failure.seed) {
                    explained.push(program::explain(&self.harness, &trial, source.is_random()));
                    break;
                }
            }
        }
        explained
    }

    fn take_or_repeat(&mut self, source: &FuzzSource, seed: u64) -> Option<Trial> {
        match self
            .failed
            .iter()
            .position(|trial| trial.result.seed == seed)
        {
            Some(position) => Some(self.failed.swap_remove(position)),
            None => repeat(source, seed),
        }
    }

    pub(super) fn name(&self) -> &str {
        self.report.name()
    }

    pub(super) fn to_json(&self, explained: &[Report]) -> Value {
        let failures = explained.iter().filter_map(Report::failure);
        program::report_json(&self.report, failures.map(shrunk_failure_json).collect())
    }
}

fn shrunk_failure_json(failure: &Failure) -> Value {
    let path_text = |path: &PathBuf| path.display().to_string();

    let mut value = program::failure_json(failure);
    value["broken_rules"] = failure
        .broken_rules
        .iter()
        .map(|rule| json!(rule.kind.name()))
        .collect();
    value["steps"] = json!(failure.steps());
    value["scenario"] = json!(failure.scenario_path.as_ref().map(path_text));
    value["recording"] = json!(failure.recording_path.as_ref().map(path_text));
    value
}

/// Returns the advice after a default search that passed the seeds before `next`.
pub(super) fn longer_search(next: u64) -> String {
    format!(
        "Rare bugs need more seeds. To continue, add `--seeds {next}..{}`.\n",
        LONGER_SEARCH_FACTOR * next
    )
}

fn repeat(source: &FuzzSource, seed: u64) -> Option<Trial> {
    let trial = source.run_seed(seed).program?.trial;
    if trial.is_none() {
        warning(&format!(
            "seed {seed} no longer fails: the program has changed or is nondeterministic"
        ));
    }
    trial
}

/// Runs `fuzz --conformance`.
pub(super) fn conformance(
    harness: &Harness,
    arguments: &ProgramArguments,
    as_json: bool,
) -> Result<u8, String> {
    let report = harness.conformance();
    let failure = report.failure();
    if let Some(error) = report.error() {
        return Err(error.to_owned());
    }
    if let Some(failure) = failure
        && failure.kind == FailureKind::Error(NodeErrorKind::Process)
    {
        return Err(arguments.error(failure));
    }

    if as_json {
        let failures = failure.into_iter().map(shrunk_failure_json).collect();
        print_json(&json!({
            "ok": report.verdict() == Verdict::Passed,
            "verdict": report.verdict().key(),
            "advice": failure.and_then(|failure| failure.advice.as_ref()),
            "implementation": program::report_json(&report, failures),
        }))?;
    } else {
        print(&format!("{report}\n"))?;
    }
    Ok(success_if(report.verdict() == Verdict::Passed))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_longer_search_continues_with_new_seeds() {
        assert!(super::longer_search(245).contains("`--seeds 245..2450`"));
    }
}
