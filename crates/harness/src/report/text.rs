//! Formats a [`Report`] as text: the totals, then the failure or what was checked, and the verdict.

use std::fmt::{self, Formatter};

use raftworks_check::Property;
use raftworks_fuzz::external::{self, Cause, FailureKind, PanicOrigin};
use raftworks_scenario::Scenario;

use super::consequence::consequence;
use super::rules::{assumption, declaration};
use super::{Failure, FailureCount, OnBrokenRule, Report, Unchecked};
use crate::layout::{shorten, wrap, write_wrapped};
use crate::shell::shell_quote;
use crate::tally::{InconclusiveRun, counted};
use crate::trial::ExpectationCounts;

const NEEDS_DISORDER: &str = "This failure appears to need a duplicated or reordered message: one led to \
    the failing step, and the scenario did not fail in this way over ordered connections. Another \
    scenario still might. If the library requires a transport such as TCP, declare \
    `ordered_connections` and search again.";

impl fmt::Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.seeds() > 0 {
            self.write_totals(f)?;
        }
        self.write_inconclusive(f)?;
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

    /// Replaces the failure with the one that `explained` shows, which is from one of these runs.
    pub fn show_failure_of(&mut self, explained: &Report) {
        self.failure.clone_from(&explained.failure);
        self.notes.clone_from(&explained.notes);
        self.first_seed = explained.first_seed;
    }

    /// Returns the text that follows the verdict on the last line.
    pub fn summary(&self) -> String {
        if let Some(error) = &self.error {
            return error.clone();
        }
        if let Some(failure) = &self.failure
            && !self.is_search()
        {
            return failure.kind.name().to_owned() + self.tally.no_harm_suffix();
        }
        if let Some(check) = self.inconclusive_check {
            return format!("the check \"{check}\" did not finish");
        }
        if self.is_search() || self.tally.failing > 0 {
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
}

impl Report {
    fn write_body(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // Lists of what else happened would push a failure off the screen.
        if let Some(failure) = &self.failure {
            self.write_failure(f, failure)?;
            return self.write_assumptions(f);
        }

        write_counts(f, "Failures", &self.counts)?;
        write_counts(f, "Known failures", &self.ignored)?;
        self.write_warnings(f)?;
        self.write_notes(f)?;
        if self.seeds() > 0 && self.counts.is_empty() {
            self.write_properties(f)?;
        }
        self.write_assumptions(f)
    }

    fn write_inconclusive(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Some(InconclusiveRun { seed, reason }) = &self.tally.first_inconclusive else {
            return Ok(());
        };
        let runs = counted(self.tally.inconclusive, "inconclusive run");
        f.write_str(&wrap(&format!("{runs}, first with seed {seed}: {reason}")))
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
            "\nA broken rule is a bug, unless the design does without its assumption:"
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

    /// Returns the command-line options, or else the builder calls, that ignore the broken rules.
    fn ignore_options(&self) -> String {
        let keys = self.broken_rules.iter().map(|rule| rule.key());
        if self.run_command.is_some() {
            let options: Vec<String> = keys.map(|key| format!("--ignore {key}")).collect();
            return options.join(" ");
        }
        let calls: Vec<String> = keys.map(|key| format!(".ignore({key:?})")).collect();
        calls.concat()
    }

    fn assumed_timeouts(&self, failure: &Failure) -> String {
        let range = failure.scenario.cluster.election_timeout;
        let [min, max] = [range.min_us, range.max_us].map(|us| us / 1000);
        let advice = self.wording.timeouts_advice();
        format!("The deadline assumes election timeouts of {min} to {max} ms. {advice}")
    }

    fn write_notes(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.notes
            .iter()
            .try_for_each(|note| write_wrapped(f, "", &format!("Note: {note}")))
    }

    fn write_failure(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        self.write_observations(f, failure)?;
        self.write_advice(f, failure)?;
        if failure.kind == FailureKind::Unsupported {
            return self.write_notes(f);
        }

        write_servers(f, failure)?;
        write_scenario(f, failure)?;
        let found = failure.seed;
        let shrunk = failure.scenario.seed;
        if found != shrunk {
            writeln!(
                f,
                "The failure was found with seed {found}. Shrinking changed the seed to {shrunk}."
            )?;
        }
        self.write_notes(f)?;

        write_files(f, failure)?;
        self.write_commands(f, failure)
    }

    fn write_observations(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        writeln!(f, "\n{}", headline(failure))?;
        write_indented(f, &failure.detail)?;
        for sentence in failure.explanation.iter().chain(&failure.circumstances) {
            write_indented(f, sentence)?;
        }

        let may_lack_leader =
            !self.capabilities.reports_status || failure.cause.is_some_and(Cause::lacks_leader);
        if failure.kind == FailureKind::Liveness && may_lack_leader {
            write_indented(f, &self.assumed_timeouts(failure))?;
        }

        if !failure.earlier.is_empty() {
            let names = failure.earlier.join("; ");
            write_indented(f, &format!("Ignored earlier in the run: {names}."))?;
        }
        write_broken_rules(f, &failure.broken_rules)
    }

    fn write_advice(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        if let Some(property) = failure.kind.property() {
            if let Some(consequence) = consequence(property) {
                f.write_str(&wrap(&format!("Why it matters: {consequence}")))?;
            }
            let rules = self.wording.related_rules(property);
            if !rules.is_empty() {
                writeln!(f, "Related rules:")?;
            }
            for rule in rules {
                write_indented(f, &format!("- {rule}"))?;
            }
        }

        if failure.needs_disorder {
            f.write_str(&wrap(NEEDS_DISORDER))?;
        }
        for text in failure.advice.iter().chain(&failure.nondeterminism) {
            write!(f, "\n{}", wrap(text))?;
        }
        Ok(())
    }

    fn write_commands(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        let Some(path) = &failure.scenario_path else {
            return Ok(());
        };
        // The conformance test finds some mistakes that the scenario alone does not show.
        if failure.nondeterminism.is_some() || failure.advice.is_some() {
            return Ok(());
        }

        if let Some(command) = &self.run_command {
            let command = command.replacen("{file}", &shell_quote(path.display().to_string()), 1);
            write!(f, "Reproduce: {command}")?;
        } else {
            write!(f, "Reproduce: pass the scenario to `Harness::run_file`")?;
            if self.is_search() {
                let seed = failure.seed;
                write!(f, ", or run this test with RAFTWORKS_SEEDS={seed}")?;
            }
        }
        writeln!(f)?;

        self.write_set_aside_hint(f, failure)
    }

    /// Says how to search past `failure`, if its key names a cause or the origin of a panic.
    fn write_set_aside_hint(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        let is_precise = failure.cause.is_some()
            || matches!(
                failure.kind,
                FailureKind::Panic(PanicOrigin::Location(_) | PanicOrigin::ApplyOrder)
            );
        if !is_precise || !self.is_search() {
            return Ok(());
        }

        let pattern = &failure.key;
        let option = match self.run_command {
            Some(_) => format!("--set-aside '{}'", pattern.replace('\'', r"'\''")),
            None => format!(".set_aside({pattern:?})"),
        };
        writeln!(f, "Continue:  add `{option}` to search past it")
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

/// Describes the first of `rules`, which is usually closest to the bug, and names the others.
fn write_broken_rules(f: &mut Formatter<'_>, rules: &[external::Failure]) -> fmt::Result {
    let Some((first, later)) = rules.split_first() else {
        return Ok(());
    };

    let number = first.kind.property().map_or("", Property::number);
    let seconds = first.time.0 as f64 / 1e6;
    writeln!(f, "Rules broken earlier in this run:")?;
    writeln!(f, "  {} ({number}) at {seconds:.3} s", first.kind.name())?;
    for sentence in [&first.detail].into_iter().chain(&first.explanation) {
        write_wrapped(f, "    ", sentence)?;
    }

    let names: Vec<&str> = later.iter().map(|rule| rule.kind.name()).collect();
    write_indented(f, &names.join("; "))
}

fn write_servers(f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
    // A stuck or flooded cluster shows its cause in who still sends what. Other failures have one
    // input, which the report has already named.
    let shows_messages = match failure.kind {
        FailureKind::Violation(property) => property == Property::RunsOn,
        FailureKind::Panic(_) => false,
        _ => true,
    };

    write!(f, "\nServers after their last complete step")?;
    if shows_messages {
        write!(f, ", and messages of the last second since any restart")?;
    }
    writeln!(f, ":")?;

    for server in &failure.servers {
        match &server.sent {
            Some(sent) if shows_messages => {
                write_indented(f, &format!("{}; sent {sent}", server.state))?;
            }
            _ => write_indented(f, &server.state)?,
        }
    }
    Ok(())
}

fn write_files(f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
    if is_saved(failure) {
        writeln!(f)?;
    }
    if let Some(path) = &failure.scenario_path {
        writeln!(f, "Scenario:  {}", path.display())?;
    }
    if let Some(path) = &failure.recording_path {
        writeln!(f, "Recording: {}", path.display())?;
        writeln!(
            f,
            "           Drop it on the playground, or draw it with `raftworks render`."
        )?;
    }
    Ok(())
}

fn is_saved(failure: &Failure) -> bool {
    failure.scenario_path.is_some() || failure.recording_path.is_some()
}

fn write_scenario(f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
    /// The number of steps above which only the file has the scenario.
    const MAX_STEPS: usize = 40;

    let steps = counted(failure.steps() as u64, "step");
    if failure.steps() > MAX_STEPS && is_saved(failure) {
        return writeln!(f, "\nThe scenario has {steps}.");
    }
    match failure.original_steps {
        Some(original) if original > failure.steps() => {
            writeln!(f, "\nScenario, shrunk from {original} to {steps}:")?;
        }
        _ => writeln!(f, "\nScenario:")?,
    }

    // Omit the settings that have their default values, except for the size of the cluster.
    let defaults = Scenario::default().to_string();
    let is_default = |line: &str| {
        !line.starts_with("servers") && defaults.lines().any(|default| default == line)
    };
    for line in failure.scenario.to_string().lines() {
        if !line.is_empty() && !is_default(line) {
            writeln!(f, "  {line}")?;
        }
    }
    Ok(())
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

fn write_indented(f: &mut Formatter<'_>, text: &str) -> fmt::Result {
    text.lines()
        .filter(|line| !line.is_empty())
        .try_for_each(|line| f.write_str(&wrap(&format!("  {line}"))))
}
