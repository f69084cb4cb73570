//! Lists the waivers of a report, each of which limits what a pass promises.

use std::fmt::{self, Formatter};

use raftworks_check::liveness::{self, Excuse};
use raftworks_fuzz::{is_waiver, must_check_recovery};

use super::Report;
use crate::SeedResult;
use crate::layout::write_wrapped;
use crate::tally::counted;

impl Report {
    /// Lists the failures that the user has excluded, and the checks that some runs did not have to
    /// pass or could not decide.
    pub(super) fn write_waivers(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let undecided = self.excused_recoveries(false).collect();
        for (heading, items) in [("Waived:", self.waivers()), ("Undecided:", undecided)] {
            if !items.is_empty() {
                writeln!(f, "{heading}")?;
            }
            for (subject, reason) in items {
                write_wrapped(f, "  ", &subject)?;
                write_wrapped(f, "    ", reason)?;
            }
        }
        Ok(())
    }

    /// Returns the runs that did not have to recover, with the reasons that do or do not waive it.
    fn excused_recoveries(&self, is_waived: bool) -> impl Iterator<Item = (String, &'static str)> {
        let runs = counted(self.seeds(), "run");
        self.excused
            .iter()
            .filter(move |&(&excuse, _)| is_waiver(excuse) == is_waived)
            .map(move |(&excuse, count)| {
                (format!("Recovery in {count} of {runs}"), explain(excuse))
            })
    }

    /// Returns the subject of each waiver, and the reason for it.
    fn waivers(&self) -> Vec<(String, &'static str)> {
        let mut waivers = Vec::new();
        if let Some(only) = self.filter.only {
            let reason = "You selected one property. Select none to test them all.";
            waivers.push((format!("Everything but {}", only.name()), reason));
        }
        for pattern in self.excluded_patterns() {
            let reason = "You excluded these failures. Remove the pattern to make them count.";
            waivers.push((format!("\"{pattern}\""), reason));
        }

        waivers.extend(self.excused_recoveries(true));
        if self.runs_with_data_loss > 0 {
            let runs = counted(self.seeds(), "run");
            let count = self.runs_with_data_loss;
            let reason = "The scenario wiped or rolled back a disk. Even a correct Raft can then \
                          lose an acknowledged command. Remove that step to check for such a loss.";
            waivers.push((
                format!("Acknowledged commands in {count} of {runs}"),
                reason,
            ));
        }
        waivers
    }

    /// Returns whether recovery is the purpose of a run that has not checked it.
    pub(super) fn has_unchecked_recovery(&self, result: &SeedResult) -> bool {
        let scenario = result.scripted.as_ref().map(|run| &*run.scenario);
        let is_turned_off = self
            .excluded_patterns()
            .any(|pattern| pattern.eq_ignore_ascii_case(liveness::NAME));
        must_check_recovery(scenario, self.filter.only)
            && !is_turned_off
            && !result.checked_liveness
    }

    pub(super) fn excluded_patterns(&self) -> impl Iterator<Item = &String> {
        self.filter.ignored.iter().chain(&self.filter.set_aside)
    }
}

fn explain(excuse: Excuse) -> &'static str {
    match excuse {
        Excuse::SlowElection => {
            "The cluster did not recover. That may be a bug, or split votes from almost fixed \
             timeouts (§5.2). Make the longest election timeout at least 1.1 times the shortest."
        }
        Excuse::RemovedServer => {
            "A removed server kept starting elections. Raft then promises no progress \
             (dissertation §4.2.3)."
        }
        Excuse::NoQuorum => {
            "The lasting faults left no fully connected, undisturbed quorum of one configuration. \
             Raft then promises no progress."
        }
    }
}
