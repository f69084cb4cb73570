//! Formats a [`Report`] as text: the totals, then the failure or what was checked, and the verdict.

use std::fmt::{self, Formatter};

use super::rules::{assumption, declaration};
use super::{FailureCount, OnBrokenRule, Report, Unchecked};
use crate::layout::{shorten, wrap, write_wrapped};
use crate::tally::{InconclusiveRun, counted, skipped_faults_text, untested_lines_text};
use crate::trial::ExpectationCounts;

impl fmt::Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.seeds() > 0 {
            self.write_totals(f)?;
        }
        self.write_inconclusive(f)?;
        if self.tally.failing == 0 {
            for (account, scope) in self.scripted.accounts() {
                f.write_str(&untested_lines_text(&account.untested_lines(scope)))?;
            }
        }
        if self.failure.is_some() {
            f.write_str(&self.tally.failures_text())?;
        }

        self.write_body(f)?;

        let note = self.tally.replies_note(self.verdict());
        write!(f, "\n{note}{}: {}", self.verdict(), self.summary())
    }
}

/// Displays whatever its function writes.
struct Section<F>(F);

impl<F: Fn(&mut Formatter<'_>) -> fmt::Result> fmt::Display for Section<F> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0(f)
    }
}

/// Parts of the report, for programs that print their own totals and verdict.
impl Report {
    /// Formats the failure if there is one, and otherwise what the runs have checked.
    pub fn body(&self) -> String {
        Section(|f: &mut Formatter<'_>| self.write_body(f)).to_string()
    }

    /// Returns the text that follows the verdict on the last line.
    pub fn summary(&self) -> String {
        if let Some(error) = &self.error {
            return error.clone();
        }

        // Outside a search, the name of the failure says more than a count of seeds.
        if let Some(failure) = &self.failure
            && !self.is_search()
        {
            let mut parts = vec![failure.kind.name().to_owned()];
            parts.extend(self.omission_parts());
            return parts.join("; ") + self.tally.no_harm_suffix();
        }

        // As in `verdict`, an unfinished conformance check takes precedence over the totals.
        if let Some(check) = self.inconclusive_check {
            return format!("the check \"{check}\" did not finish");
        }
        if self.is_search() || self.tally.failing > 0 {
            return self.tally.summary(self.quota);
        }

        // These runs are scenarios, so there are no seeds to count.
        let mut parts = vec![self.tally.no_failures_text().to_owned()];
        if self.tally.inconclusive > 0 {
            let runs = counted(self.seeds(), "run");
            parts.push(format!(
                "{} of {runs} inconclusive",
                self.tally.inconclusive
            ));
        }
        parts.extend(self.omission_parts());
        parts.join("; ")
    }

    /// Names what the runs of the user's scenarios have skipped or waived.
    fn omission_parts(&self) -> Vec<String> {
        let mut parts = Vec::from_iter(skipped_faults_text(self.tally.account.skipped_faults()));
        let runs = self.seeds();
        if self.tally.failing == 0 {
            for (account, scope) in self.scripted.accounts() {
                parts.extend(account.objections(scope));
                parts.extend(account.remark(scope));
            }
            if self.misses_recovery() {
                parts.extend(self.tally.unchecked_recovery_part());
                return parts;
            }
        }

        match self.scripted.waived {
            0 => {}
            _ if runs == 1 => parts.push("liveness waived".to_owned()),
            count => parts.push(format!("liveness waived in {count} of {runs} runs")),
        }
        parts
    }
}

impl Report {
    fn write_body(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // Lists of what else happened would push a failure off the screen.
        if let Some(failure) = &self.failure {
            self.write_failure(f, failure)?;
            return self.write_assumptions(f);
        }

        write_counts(f, "Failures", &self.failure_counts)?;
        write_counts(f, "Known failures", &self.ignored_counts)?;
        self.write_warnings(f)?;
        self.write_notes(f)?;
        if self.seeds() > 0 && self.failure_counts.is_empty() {
            self.write_properties(f)?;
        }
        self.write_assumptions(f)
    }

    fn write_totals(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name)?;
        if let Some(first) = self.first_seed {
            write!(f, ", seeds {first}..{}", first + self.seeds())?;
        }
        let runs = counted(self.seeds(), "run");
        let events = counted(self.events, "event");
        writeln!(f, ": {runs}, {events}, {:.1} s", self.elapsed.as_secs_f64())?;

        if !self.checks.is_empty() {
            return write_wrapped(f, "", &format!("Passed checks: {}", self.checks.join(", ")));
        }

        let ExpectationCounts { met, total } = self.expectations;
        if self.seeds() == 1 && total > 0 {
            writeln!(f, "Expectations met: {met} of {total}")?;
        }
        Ok(())
    }

    fn write_inconclusive(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Some(InconclusiveRun { seed, reason }) = &self.tally.first_inconclusive else {
            return Ok(());
        };
        let runs = counted(self.tally.inconclusive, "inconclusive run");
        f.write_str(&wrap(&format!("{runs}, first with seed {seed}: {reason}")))?;

        // A failure has a command of its own, which matters more.
        if self.is_search() && self.tally.failing == 0 {
            writeln!(f, "Reproduce: run this test with RAFTWORKS_SEEDS={seed}")?;
        }
        Ok(())
    }

    fn write_warnings(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let warnings: Vec<_> = self.warnings().filter(|warning| !warning.is_safe).collect();
        if !warnings.is_empty() {
            writeln!(f, "\nWarnings, which do not fail the test:")?;
        }
        for warning in warnings {
            let runs = counted(warning.runs, "run");
            writeln!(f, "  {} in {runs}", warning.property.name())?;
            let first = format!("seed {}: {}", warning.first_seed, warning.first_detail);
            write_wrapped(f, "    ", &first)?;
        }
        Ok(())
    }

    /// Says what the broken rules assume and how to accept the design, unless there was harm.
    fn write_assumptions(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.on_broken_rule == OnBrokenRule::Fail || !self.broke_only_rules() {
            return Ok(());
        }

        writeln!(
            f,
            "\nA violated invariant is a bug, unless the design does without its assumption:"
        )?;
        for &rule in &self.broken_rules {
            if let Some(assumption) = assumption(rule) {
                let sentence = format!("{} assumes that {assumption}.", rule.name());
                write_wrapped(f, "  ", &sentence)?;
            }
            if let Some(advice) = declaration(rule) {
                write_wrapped(f, "    ", advice)?;
            }
        }

        // Ignoring the rules would leave no run to check the guarantees.
        if self.runs_misled == self.seeds() {
            return f.write_str(&wrap(&self.wording.unchecked(Unchecked::Misled)));
        }
        writeln!(f, "To accept the design, add `{}`", self.ignore_options())
    }

    fn ignore_options(&self) -> String {
        let keys = self.broken_rules.iter().map(|rule| rule.key());
        if self.run_command.is_some() {
            let options: Vec<String> = keys.map(|key| format!("--ignore {key}")).collect();
            return options.join(" ");
        }
        let calls: Vec<String> = keys.map(|key| format!(".ignore({key:?})")).collect();
        calls.concat()
    }

    pub(super) fn write_notes(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.notes
            .iter()
            .try_for_each(|note| write_wrapped(f, "", &format!("Note: {note}")))
    }
}

fn write_counts(f: &mut Formatter<'_>, heading: &str, counts: &[FailureCount]) -> fmt::Result {
    if counts.is_empty() {
        return Ok(());
    }

    writeln!(f, "\n{heading}:")?;
    for count in counts {
        let runs = counted(count.runs, "run");
        writeln!(f, "  {} in {runs}", count.kind.name())?;

        let detail = shorten(&count.first_detail);
        write_wrapped(f, "    ", &format!("seed {}: {detail}", count.first_seed))?;
        if let Some(explanation) = &count.first_explanation {
            write_wrapped(f, "    ", explanation)?;
        }
        if let Some(cause) = count.cause {
            writeln!(f, "    key: {cause}")?;
        }
    }
    Ok(())
}
