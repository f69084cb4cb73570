//! The parts of `raftworks fuzz` that apply only to a program after `--`.

use std::time::Instant;

use indicatif::ProgressBar;
use raftworks_check::Property;
use raftworks_harness::{FailureKind, Gaps, Harness, Report, Trial, Verdict};
use raftworks_sim::external::NodeErrorKind;
use serde_json::{Value, json};

use super::FuzzArguments;
use super::chunks::Next;
use super::run_seed::{FuzzFailure, FuzzSource, SeedResult, is_rule};
use crate::output::{print, print_json, status, success_if, warning};
use crate::program::{self, ProgramArguments};

const SNAPSHOT_RULE: &str = "A follower that installs a snapshot keeps the entries after it if and \
    only if it has the snapshot's last entry, with the same term (Figure 13).";
const START_RULE: &str = "`Start` appends a command only if the server is still the leader \
    when it does so (§5.3).";
const OWN_VOTE_RULE: &str = "Becoming leader counts as a vote for itself, so a server must still be \
    a candidate in the term of its votes at that time (§5.2).";
const PERSIST_RULE: &str = "A server calls `persist` after changing `currentTerm`, `votedFor` or \
    `log`, before it sends a request or a reply. `Make` restores them with `readPersist` (Figure 2).";

/// Collects the results of a program's seeds that a result file does not keep.
pub(super) struct ProgramSearch {
    harness: Harness,
    report: Report,
    /// The report before any run, in the terms of the user.
    empty_report: Report,
    /// The first run with each kind of failure.
    failed: Vec<Trial>,
    /// The run in which the program broke the protocol, which ends the search.
    broken: Option<Trial>,
    /// The start of a search without `--seeds`, which ends at the first failure or after a while.
    open_since: Option<Instant>,
    /// Whether each seed generates its own scenario.
    is_random: bool,
    has_unchecked_rpcs: bool,
}

impl ProgramSearch {
    pub(super) fn new(harness: Harness, arguments: &FuzzArguments) -> ProgramSearch {
        let mut report = harness.empty_report();
        if arguments.program.is_lab {
            report.use_lab_terms();
        }
        ProgramSearch {
            empty_report: report.clone(),
            report,
            harness,
            failed: Vec::new(),
            broken: None,
            open_since: arguments.seeds.is_none().then(Instant::now),
            is_random: arguments.file.is_none(),
            has_unchecked_rpcs: arguments.program.has_unchecked_rpcs,
        }
    }

    /// Takes the program's part of `result`, and decides whether the search continues.
    pub(super) fn on_seed(&mut self, result: &mut SeedResult, bar: &ProgressBar) -> Next {
        let Some(run) = result.program.take() else {
            return Next::Continue;
        };
        let (summary, trial) = *run;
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

        let mut own = self.empty_report.clone();
        own.add(&summary);
        result.tally.clone_from(own.tally());
        result.tally.unchecked_rpcs = self.has_unchecked_rpcs;
        // The user's own scenario need not test every guarantee.
        if !self.is_random {
            result.tally.never_checked = Gaps::default();
        }

        let kinds = self.report.failure_counts().len();
        self.report.add(&summary);
        if self.report.failure_counts().len() > kinds {
            self.failed.extend(trial);
        }
        let Some(start) = self.open_since else {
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

    /// Returns the error that ended the search, if any.
    pub(super) fn error(&self, arguments: &ProgramArguments) -> Option<String> {
        let report = self.harness.explain(self.broken.as_ref()?);
        report.failure().map(|failure| arguments.error(failure))
    }

    /// Returns the properties that the new seeds have checked, as text.
    pub(super) fn properties(&self, is_resumed: bool) -> String {
        match self.report.seeds() {
            0 => String::new(),
            _ if is_resumed => format!("\nIn the new seeds:{}", self.report.properties_text()),
            _ => self.report.properties_text(),
        }
    }

    /// Confirms, shrinks and saves the first failure of up to `limit` kinds. `failures` includes
    /// those of resumed seeds. Harm comes before broken rules.
    pub(super) fn explain(
        &mut self,
        source: &FuzzSource,
        failures: &[FuzzFailure],
        limit: usize,
    ) -> Vec<Report> {
        let kinds = self.failed.iter().filter_map(failure_kind);
        let mut names: Vec<String> = kinds.map(|kind| kind.name().to_owned()).collect();
        let seeks_harm = self.harness.seeks_harm();
        let is_minor = |name: &str| seeks_harm && is_rule(name);
        for failure in failures {
            let rank = is_minor(&failure.property);
            let ahead = names.iter().filter(|name| is_minor(name) <= rank).count();
            // A resumed seed may no longer fail. The next seed of its kind is then tried.
            if ahead < limit
                && !names.contains(&failure.property)
                && let Some(trial) = repeat(source, failure.seed)
            {
                names.push(failure.property.clone());
                self.failed.push(trial);
            }
        }
        self.failed
            .sort_by_key(|trial| failure_kind(trial).is_some_and(|kind| is_minor(kind.name())));
        let trials = self.failed.iter().take(limit);
        trials
            .map(|trial| program::explain(&self.harness, trial, source.is_random()))
            .collect()
    }

    pub(super) fn to_json(&self, explained: &[Report]) -> Value {
        let failures = explained.iter().filter_map(Report::failure);
        program::report_json(&self.report, failures.map(program::failure_json).collect())
    }
}

/// Returns the advice after a default search that passed the seeds before `next`.
pub(super) fn longer_search(next: u64) -> String {
    format!(
        "Rare bugs need more seeds. To continue, add `--seeds {next}..{}`.\n",
        10 * next
    )
}

/// Returns the rules that Build teaches for `property`, and those that only the lab needs.
pub(super) fn related_rules(property: Property) -> Vec<&'static str> {
    let mut rules = raftworks_stages::explain::related_rules(property);
    if let Property::VoteDurable | Property::TermMonotonicity = property {
        rules.push(PERSIST_RULE);
    }
    if let Property::LogMatching | Property::NoCommittedTruncation = property {
        rules.push(SNAPSHOT_RULE);
    }
    if property == Property::OneVotePerTerm {
        rules.push(OWN_VOTE_RULE);
    }
    if property == Property::LogMatching {
        rules.push(START_RULE);
    }
    rules
}

fn failure_kind(trial: &Trial) -> Option<&FailureKind> {
    trial.result.failure.as_ref().map(|failure| &failure.kind)
}

/// Runs a seed again that failed before the search was resumed.
fn repeat(source: &FuzzSource, seed: u64) -> Option<Trial> {
    let (_, trial) = *source.run_seed(seed).program?;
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
    if let Some(failure) =
        failure.filter(|failure| failure.kind == FailureKind::Error(NodeErrorKind::Process))
    {
        return Err(arguments.error(failure));
    }
    if as_json {
        let failures = failure.into_iter().map(program::failure_json).collect();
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
