//! Words the report of `--explain`, and lays it out for a terminal.

use std::fmt;

use raftworks_sim::ServerId;
use raftworks_view::describe::servers;
use raftworks_view::explain::run_history::describe_step_down;
use raftworks_view::explain::run_history::{ElectionSeries, Tenure, TenureEnd};
use raftworks_view::i18n::{duration, time};

use super::{ConditionsReport, Explanation, OutageReport, Requests};
use crate::output::counted;

/// The headline for a program whose downtime is unknown.
pub(super) const NOT_MEASURED: &str =
    "Downtime was not measured, because the program does not report a replicated log.";

/// Number of lines that are kept at each end of a long list.
const KEPT_LINES: usize = 6;

/// The shortest duration that is printed in whole milliseconds.
const WHOLE_MILLISECONDS_FROM_US: u64 = 10_000;

/// Sums up the outages. Every run has one before its first commit, so that one is stated apart.
pub(super) fn headline(outages: &[OutageReport]) -> String {
    let (startup_us, later) = match outages {
        [first, later @ ..] if first.start_us == 0 => (printed_length_us(first), later),
        all => (0, all),
    };
    let startup = duration(startup_us);
    let is_ongoing = outages.last().is_some_and(|last| last.end_us.is_none());
    if later.is_empty() && is_ongoing {
        return format!("Writes were unavailable for the whole run of {startup}.");
    }
    if later.is_empty() {
        return format!(
            "Writes were unavailable for the first {startup}, with no outage after that."
        );
    }

    let mut total = duration(later.iter().map(printed_length_us).sum());
    if later.len() > 1 {
        total = format!("{total} in {} outages", later.len());
    }
    let mut headline =
        format!("Writes were unavailable for {total}, and for {startup} at startup.");
    if is_ongoing {
        headline.push_str(" They were still unavailable at the end.");
    }
    headline
}

pub(super) fn tenure(tenure: &Tenure) -> String {
    let Tenure { server, term, .. } = *tenure;
    let elected = format!("S{server} became leader of term {term}.");
    let Some((at, end)) = tenure.end else {
        return elected;
    };
    let end = match end {
        TenureEnd::Crashed => format!("S{server} crashed."),
        TenureEnd::SteppedDown(reason) => describe_step_down(server, reason),
    };
    format!("{elected} At {}, {end}", time(at.0))
}

pub(super) fn elections(series: &ElectionSeries) -> String {
    let mut counts = Vec::new();
    for (count, noun) in [
        (series.pre_votes, "pre-vote"),
        (series.elections, "election"),
    ] {
        if count > 0 {
            counts.push(counted(count, noun));
        }
    }
    let ids: Vec<ServerId> = series.servers.iter().copied().collect();
    let started = format!("{} started {}", servers(&ids), counts.join(" and "));
    if series.first == series.last {
        return format!("{started}.");
    }
    format!("{started}, the last at {}.", time(series.last.0))
}

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\n", self.headline)?;
        let sections = [
            (
                "Downtime",
                self.outages.iter().flat_map(outage_lines).collect(),
            ),
            ("Leaders and elections", self.leader_lines()),
            ("At the end", self.end_lines()),
            ("Violations", self.violation_lines()),
        ];
        for (title, lines) in sections {
            if !lines.is_empty() {
                writeln!(f, "{title}\n  {}\n", lines.join("\n  "))?;
            }
        }
        Ok(())
    }
}

impl Explanation {
    fn leader_lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        let mut elections = self.elections.iter().peekable();
        for (position, leader) in self.leaders.iter().enumerate() {
            if let Some(series) = elections.next_if(|series| series.earlier_leaders == position) {
                lines.push(timed(series.first_us, &series.text));
            }
            lines.push(timed(leader.start_us, &leader.text));
        }
        lines.extend(elections.map(|series| timed(series.first_us, &series.text)));
        abridge(lines)
    }

    fn end_lines(&self) -> Vec<String> {
        let mut lines = vec![self.status.clone()];
        if let Some(replicas) = &self.replicas {
            lines.push(format!("Logs and values: {replicas}."));
        }
        let Requests {
            answered,
            slowest_us,
            pending,
        } = self.requests;
        if answered > 0 {
            let slowest = duration(slowest_us);
            lines.push(format!(
                "Requests: {answered} answered, the slowest in {slowest}; {pending} pending."
            ));
        } else if pending > 0 {
            lines.push(format!("Requests: none answered; {pending} pending."));
        }
        lines
    }

    fn violation_lines(&self) -> Vec<String> {
        let mut lines = self.assumptions.clone();
        for step in &self.steps {
            lines.push(timed(step.time_us, &step.text));
            if let Some(why) = &step.why {
                let indent = time(step.time_us).len();
                lines.push(format!("{:indent$}  {why}", ""));
            }
        }
        lines
    }
}

fn outage_lines(outage: &OutageReport) -> Vec<String> {
    let start = time(outage.start_us);
    let length = duration(printed_length_us(outage));
    let period = match outage.end_us {
        Some(end_us) => format!("{start} to {} ({length})", time(end_us)),
        None => format!("{start} to the end ({length} so far)"),
    };
    if let [unchanged] = &outage.conditions[..] {
        return vec![format!("{period}: {}", sentences(unchanged))];
    }

    let changes = outage
        .conditions
        .iter()
        .map(|conditions| timed(conditions.time_us, &sentences(conditions)));
    let mut lines = vec![format!("{period}:")];
    lines.extend(
        abridge(changes.collect())
            .iter()
            .map(|line| format!("  {line}")),
    );
    lines
}

/// Returns the difference between the printed limits of `outage`, which are whole milliseconds, so
/// that the numbers add up. An outage that is too short for that precision keeps its exact length.
fn printed_length_us(outage: &OutageReport) -> u64 {
    if outage.duration_us < WHOLE_MILLISECONDS_FROM_US {
        return outage.duration_us;
    }
    let start_ms = outage.start_us / 1_000;
    let end_ms = (outage.start_us + outage.duration_us) / 1_000;
    (end_ms - start_ms) * 1_000
}

fn sentences(conditions: &ConditionsReport) -> String {
    let mut sentences = conditions.faults.clone();
    if sentences.is_empty() {
        sentences.push("No fault is active.".to_owned());
    }
    sentences.extend_from_slice(&conditions.obstacles);
    sentences.join(" ")
}

fn timed(time_us: u64, text: &str) -> String {
    format!("{}  {text}", time(time_us))
}

/// Replaces the middle of a long list with the number of lines in it.
fn abridge(mut lines: Vec<String>) -> Vec<String> {
    let middle = KEPT_LINES..lines.len().saturating_sub(KEPT_LINES);
    if middle.len() > KEPT_LINES {
        let omission = format!("({} more lines; --json has them all)", middle.len());
        lines.splice(middle, [omission]);
    }
    lines
}
