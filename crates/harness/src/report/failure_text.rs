//! Formats the [`Failure`] that a report shows in full: what was observed, why it matters, the
//! servers, the scenario, and how to reproduce it. For example, the scenario's part begins:
//!
//! ```text
//! Scenario, shrunk from 57 to 7 steps:
//!   seed 6
//!   until 644572us
//!   servers 5
//! ```

use std::fmt::{self, Formatter};

use raftworks_check::Property;
use raftworks_fuzz::external::{self, Cause, FailureKind, PanicOrigin};
use raftworks_scenario::Scenario;

use super::consequence::consequence;
use super::{Failure, Report};
use crate::layout::{wrap, write_wrapped};
use crate::shell::shell_quote;
use crate::tally::counted;

const NEEDS_DISORDER: &str = "This failure appears to need a duplicated or reordered message: one led to \
    the failing step, and the scenario did not fail in this way over ordered connections. Another \
    scenario still might. If the library requires a transport such as TCP, declare \
    `ordered_connections` and search again.";

impl Report {
    pub(super) fn write_failure(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        self.write_observations(f, failure)?;
        self.write_advice(f, failure)?;
        if failure.kind == FailureKind::Unsupported {
            return self.write_notes(f);
        }

        write_servers(f, failure)?;
        write_scenario(f, failure)?;
        write_seed_change(f, failure)?;
        self.write_notes(f)?;

        write_files(f, failure)?;
        self.write_commands(f, failure)
    }

    fn write_observations(&self, f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
        writeln!(f, "\n{}", headline(failure))?;
        write_items(f, &failure.detail)?;
        for sentence in failure.explanation.iter().chain(&failure.circumstances) {
            write_items(f, sentence)?;
        }

        let may_lack_leader =
            !self.capabilities.reports_status || failure.cause.is_some_and(Cause::lacks_leader);
        if failure.kind == FailureKind::Liveness && may_lack_leader {
            write_items(f, &self.assumed_timeouts(failure))?;
        }

        if !failure.earlier.is_empty() {
            let names = failure.earlier.join("; ");
            write_items(f, &format!("Ignored earlier in the run: {names}."))?;
        }
        write_broken_rules(f, &failure.broken_rules)
    }

    fn assumed_timeouts(&self, failure: &Failure) -> String {
        let range = failure.scenario.cluster.election_timeout;
        let [min, max] = [range.min_us, range.max_us].map(|us| us / 1000);
        let advice = self.wording.timeouts_advice();
        format!("The deadline assumes election timeouts of {min} to {max} ms. {advice}")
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
                write_items(f, &format!("- {rule}"))?;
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
            Some(_) => format!("--set-aside {}", shell_quote(pattern.clone())),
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
    writeln!(f, "Invariants violated earlier in this run:")?;
    writeln!(f, "  {} ({number}) at {seconds:.3} s", first.kind.name())?;
    for sentence in [&first.detail].into_iter().chain(&first.explanation) {
        write_wrapped(f, "    ", sentence)?;
    }

    let names: Vec<&str> = later.iter().map(|rule| rule.kind.name()).collect();
    write_items(f, &names.join("; "))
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
                write_items(f, &format!("{}; sent {sent}", server.state))?;
            }
            _ => write_items(f, &server.state)?,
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

fn write_seed_change(f: &mut Formatter<'_>, failure: &Failure) -> fmt::Result {
    let found = failure.seed;
    let shrunk = failure.scenario.seed;
    if found == shrunk {
        return Ok(());
    }
    writeln!(
        f,
        "The failure was found with seed {found}. Shrinking changed the seed to {shrunk}."
    )
}

fn write_items(f: &mut Formatter<'_>, text: &str) -> fmt::Result {
    text.lines()
        .filter(|line| !line.is_empty())
        .try_for_each(|line| f.write_str(&wrap(&format!("  {line}"))))
}
