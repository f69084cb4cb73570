//! Formats a [`Report`] as text: the totals, the failure, the properties and the verdict.

use std::fmt::{self, Formatter};

use raftworks_check::Property;
use raftworks_fuzz::external::{self, Cause, FailureKind, PanicOrigin};
use raftworks_scenario::Scenario;

use super::consequence::consequence;
use super::rules::{assumption, declaration};
use super::{Failure, FailureCount, OnBrokenRule, Report, shorten};
use crate::shell::shell_quote;
use crate::tally::{InconclusiveRun, counted};

/// The column at which prose is wrapped.
const WIDTH: usize = 100;

const NEEDS_DISORDER: &str = "This failure appears to need a duplicated or reordered message: one led to \
    the failing step, and the scenario did not fail in this way over ordered connections. Another \
    scenario still might. If the library requires a transport such as TCP, declare \
    `ordered_connections` and search again.";

impl fmt::Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.seeds() > 0 {
            self.write_totals(f)?;
        }
        match &self.failure {
            Some(failure) => self.write_failure(f, failure)?,
            None => write_counts(f, "Failures", &self.counts)?,
        }
        self.write_inconclusive(f)?;
        self.write_remarks(f)?;
        if self.seeds() > 0 {
            self.write_properties(f)?;
        }
        self.write_assumptions(f)?;
        write!(f, "\n{}: {}", self.verdict(), self.summary())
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
    /// Formats each kind of failure, the known failures, the warnings, and the checked and unchecked
    /// properties.
    pub fn properties_text(&self) -> String {
        let write = |f: &mut Formatter<'_>| {
            if self.seeds() > 1 {
                write_counts(f, "Failures", &self.counts)?;
            }
            self.write_remarks(f)?;
            self.write_properties(f)?;
            self.write_assumptions(f)
        };
        Section(write).to_string()
    }

    /// Formats the [failure](Report::failure), its scenario and its files.
    pub fn failure_text(&self) -> String {
        let write = |f: &mut Formatter<'_>| {
            let mut failure = self.failure.iter();
            failure.try_for_each(|failure| self.write_failure(f, failure))?;
            self.write_notes(f)
        };
        Section(write).to_string()
    }
}

impl Report {
    /// Returns the text that follows the verdict on the last line.
    fn summary(&self) -> String {
        if let Some(error) = &self.error {
            return error.clone();
        }
        if let Some(failure) = &self.failure {
            return failure.kind.name().to_owned() + self.no_harm_suffix();
        }
        if let Some(check) = self.inconclusive_check {
            return format!("the check \"{check}\" did not finish");
        }
        if self.first_seed.is_some() || self.tally.failing > 0 {
            return self.tally.summary(self.quota);
        }

        // These runs are scenarios, so there are no seeds to count.
        let failures = self.tally.no_failures_text();
        let runs = counted(self.seeds(), "run");
        match self.tally.inconclusive {
            0 => failures.to_owned(),
            count => format!("{failures}; {count} of {runs} inconclusive"),
        }
    }

    fn write_inconclusive(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Some(InconclusiveRun { seed, reason }) = &self.tally.first_inconclusive else {
            return Ok(());
        };
        let runs = counted(self.tally.inconclusive, "inconclusive run");
        writeln!(f, "\n{runs}, first with seed {seed}: {reason}")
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
        match self.expectations {
            (met, total) if self.seeds() == 1 && total > 0 => {
                writeln!(f, "Expectations met: {met} of {total}")
            }
            _ => Ok(()),
        }
    }

    fn write_remarks(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write_counts(f, "Known failures", &self.ignored)?;
        if !self.warnings.is_empty() {
            writeln!(f, "\nWarnings, which do not fail the test:")?;
        }
        for ((property, explanation), (runs, first)) in &self.warnings {
            writeln!(f, "  {} in {}", property.name(), counted(*runs, "run"))?;
            write_wrapped(f, "    ", first)?;
            if let Some(explanation) = explanation {
                write_wrapped(f, "    ", explanation)?;
            }
        }
        self.write_notes(f)
    }

    /// Says what the broken rules assume and how to accept the design, unless there was harm.
    fn write_assumptions(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.on_broken_rule == OnBrokenRule::Fail || !self.broke_only_rules() {
            return Ok(());
        }
        writeln!(
            f,
            "\nA broken rule is a bug, unless the design does without its assumption:"
        )?;
        let mut line = String::new();
        for &rule in &self.broken_rules {
            if let Some(assumption) = assumption(rule) {
                write_wrapped(
                    f,
                    "  ",
                    &format!("{} assumes that {assumption}.", rule.name()),
                )?;
            }
            if let Some(advice) = declaration(rule) {
                write_wrapped(f, "    ", advice)?;
            }
            let option = match self.run_command {
                Some(_) => format!(" --ignore {}", rule.key()),
                None => format!(".ignore({:?})", rule.key()),
            };
            line += &option;
        }
        // Ignoring the rules would leave no run to check the guarantees.
        if self.runs_misled == self.seeds() {
            return Ok(());
        }
        writeln!(f, "To accept the design, add `{}`", line.trim_start())
    }

    fn assumed_timeouts(&self, failure: &Failure) -> String {
        let range = failure.scenario.cluster.election_timeout;
        let [min, max] = [range.min_us, range.max_us].map(|us| us / 1000);
        let advice = if self.is_lab {
            "Your measured timeouts are scaled to that range."
        } else {
            "If the library can wait longer, as with backoff, declare its full range in `timeouts`."
        };
        format!("The deadline assumes election timeouts of {min} to {max} ms. {advice}")
    }

    fn write_notes(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.notes
            .iter()
            .try_for_each(|note| writeln!(f, "\nNote: {note}"))
    }

    fn write_failure(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        writeln!(f, "\n{}", headline(failure))?;
        write_indented(f, &failure.detail)?;
        for sentence in failure.explanation.iter().chain(&failure.circumstances) {
            write_wrapped(f, "  ", sentence)?;
        }
        let may_lack_leader =
            !self.capabilities.reports_status || failure.cause.is_some_and(Cause::lacks_leader);
        if failure.kind == FailureKind::Liveness && may_lack_leader {
            write_wrapped(f, "  ", &self.assumed_timeouts(failure))?;
        }
        write_broken_rules(f, &failure.broken_rules)?;
        if let Some(consequence) = failure.kind.property().and_then(consequence) {
            writeln!(f)?;
            write_wrapped(f, "", &format!("Why it matters: {consequence}"))?;
        }
        if !failure.rules.is_empty() {
            writeln!(f, "\nRelated rules:")?;
        }
        for rule in &failure.rules {
            write_wrapped(f, "  ", &format!("- {rule}"))?;
        }
        if failure.needs_disorder {
            writeln!(f)?;
            write_wrapped(f, "", NEEDS_DISORDER)?;
        }
        if !failure.earlier.is_empty() {
            let names = failure.earlier.join("; ");
            writeln!(f)?;
            write_wrapped(f, "", &format!("Ignored earlier in the run: {names}."))?;
        }
        for text in failure.advice.iter().chain(&failure.nondeterminism) {
            writeln!(f)?;
            for line in text.lines() {
                if line.starts_with(' ') {
                    writeln!(f, "{line}")?;
                } else {
                    write_wrapped(f, "", line)?;
                }
            }
        }
        if failure.kind == FailureKind::Unsupported {
            return Ok(());
        }
        writeln!(
            f,
            "\nServers after their last complete step, and messages of the last second since any restart:"
        )?;
        write_indented(f, &failure.servers.join("\n"))?;
        write_scenario(f, failure)?;
        let found = failure.seed;
        let shrunk = failure.scenario.seed;
        if found != shrunk {
            writeln!(
                f,
                "\nThe failure was found with seed {found}. Shrinking changed the seed to {shrunk}."
            )?;
        }
        self.write_files(f, failure)
    }

    fn write_files(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        let Some(path) = &failure.scenario_path else {
            return Ok(());
        };
        writeln!(f, "\nScenario:  {}", path.display())?;
        if let Some(recording) = &failure.recording_path {
            writeln!(f, "Recording: {}", recording.display())?;
            writeln!(
                f,
                "           Drop it on the playground, or draw it with `raftworks render`."
            )?;
        }
        // The conformance test finds some mistakes that the scenario alone does not show.
        if failure.nondeterminism.is_some() || failure.advice.is_some() {
            return Ok(());
        }
        if let Some(command) = &self.run_command {
            let command = command.replacen("{file}", &shell_quote(path.display().to_string()), 1);
            write!(f, "Reproduce: {command}")?;
        } else {
            write!(f, "Reproduce: pass the scenario to `Harness::run_file`")?;
            if self.first_seed.is_some() {
                let seed = failure.seed;
                write!(f, ", or run this test with RAFTWORKS_SEEDS={seed}")?;
            }
        }
        writeln!(f)?;
        let pattern = match (&failure.kind, failure.cause) {
            (_, Some(cause)) => cause.to_string(),
            (FailureKind::Panic(PanicOrigin::Location(location)), _) => location.clone(),
            (FailureKind::Panic(PanicOrigin::ApplyOrder), _) => "wrong order".to_owned(),
            _ => return Ok(()),
        };
        if self.first_seed.is_none() {
            return Ok(());
        }
        let option = match self.run_command {
            Some(_) => format!("--set-aside '{}'", pattern.replace('\'', r"'\''")),
            None => format!(".set_aside({pattern:?})"),
        };
        writeln!(f, "Continue:  add `{option}` to search for other failures")
    }
}

fn headline(failure: &Failure) -> String {
    let seed = failure.scenario.seed;
    let time = format!("{:.3} s", failure.time_us as f64 / 1e6);
    let what = match &failure.kind {
        FailureKind::Violation(property) => {
            format!("{} ({}) is violated", property.name(), property.number())
        }
        FailureKind::Panic(PanicOrigin::ApplyOrder) => {
            "A server applies entries out of order".to_owned()
        }
        FailureKind::Panic(_) => "A server stops with an error".to_owned(),
        FailureKind::Liveness => "The cluster has not recovered".to_owned(),
        FailureKind::Hang => "A server hangs".to_owned(),
        FailureKind::Expectation => return format!("An expectation is not met (seed {seed}):"),
        FailureKind::Unsupported => return "The scenario cannot run:".to_owned(),
        kind @ FailureKind::Error(_) => {
            let name = kind.name();
            return format!("{name} at {time} (seed {seed}), which is not a violation of Raft:");
        }
    };
    format!("{what} at {time} (seed {seed}):")
}

fn write_broken_rules(f: &mut Formatter<'_>, rules: &[external::Failure]) -> fmt::Result {
    if !rules.is_empty() {
        writeln!(f, "\nRules broken earlier in this run:")?;
    }
    for rule in rules {
        let number = rule.kind.property().map_or("", Property::number);
        let seconds = rule.time.0 as f64 / 1e6;
        writeln!(f, "  {} ({number}) at {seconds:.3} s", rule.kind.name())?;
        for sentence in [&rule.detail].into_iter().chain(&rule.explanation) {
            write_wrapped(f, "    ", sentence)?;
        }
    }
    Ok(())
}

fn write_scenario(f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
    /// The number of steps above which only the file has the scenario.
    const MAX_STEPS: usize = 40;
    let steps = counted(failure.steps() as u64, "step");
    match failure.original_steps {
        _ if failure.steps() > MAX_STEPS && failure.scenario_path.is_some() => {
            return writeln!(f, "\nThe scenario has {steps}.");
        }
        Some(original) if original > failure.steps() => {
            writeln!(f, "\nScenario, shrunk from {original} to {steps}:")?;
        }
        _ => writeln!(f, "\nScenario:")?,
    }
    let text = failure.scenario.to_string();
    let defaults = Scenario::default().to_string();
    let is_default = |line: &str| {
        !line.starts_with("servers") && defaults.lines().any(|default| default == line)
    };
    let mut lines = text
        .lines()
        .filter(|line| !line.is_empty() && !is_default(line));
    lines.try_for_each(|line| writeln!(f, "  {line}"))
}

fn write_counts(f: &mut Formatter<'_>, heading: &str, counts: &[FailureCount]) -> fmt::Result {
    if !counts.is_empty() {
        writeln!(f, "\n{heading}:")?;
    }
    counts.iter().try_for_each(|count| {
        writeln!(
            f,
            "  {} in {}",
            count.kind.name(),
            counted(count.runs, "run")
        )?;
        let detail = shorten(&count.first_detail);
        write_wrapped(f, "    ", &format!("seed {}: {detail}", count.first_seed))?;
        if let Some(explanation) = &count.first_explanation {
            write_wrapped(f, "    ", explanation)?;
        }
        if let Some(cause) = count.cause {
            writeln!(f, "    key: {cause}")?;
        }
        Ok(())
    })
}

fn write_indented(f: &mut Formatter<'_>, text: &str) -> fmt::Result {
    let mut lines = text.lines().filter(|line| !line.is_empty());
    lines.try_for_each(|line| writeln!(f, "  {line}"))
}

/// Writes `text` in lines that fit the width and start with `indent`. A list is broken only after a
/// semicolon, so that each name stays in one piece.
pub(super) fn write_wrapped(f: &mut Formatter<'_>, indent: &str, text: &str) -> fmt::Result {
    let is_list = text.contains("; ") && text.split("; ").all(|item| item.len() < WIDTH / 2);
    let mut line = String::new();
    for piece in text.split_inclusive(if is_list { "; " } else { " " }) {
        if !line.is_empty() && indent.len() + line.len() + piece.trim_end().len() > WIDTH {
            writeln!(f, "{indent}{}", line.trim_end())?;
            line.clear();
        }
        line.push_str(piece);
    }
    writeln!(f, "{indent}{line}")
}
