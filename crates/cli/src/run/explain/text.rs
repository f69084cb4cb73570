//! Words the report of `--explain`, and lays it out for a terminal.

use std::fmt;

use raftworks_scenario::analysis::action_impact::Wait;
use raftworks_sim::ServerId;
use raftworks_view::describe::servers;
use raftworks_view::explain::action_report::wait_text;
use raftworks_view::explain::run_history::{ElectionSeries, Tenure, TenureEnd, describe_step_down};
use raftworks_view::i18n::{duration, time};

use super::{ConditionsReport, Explanation, PeriodReport, Requests, SnapshotReport};
use crate::output::counted;

/// The headline for a program whose downtime is unknown.
pub(super) const NOT_MEASURED: &str = "The program does not report who leads.";

/// Number of lines that are kept at each end of a long list.
const KEPT_LINES: usize = 6;

/// The shortest duration that is printed in whole milliseconds.
const WHOLE_MILLISECONDS_FROM_US: u64 = 10_000;

/// Sums up the outages. Every run has one before its first commit, so that one is stated apart.
pub(super) fn headline(outages: &[PeriodReport]) -> String {
    let (startup_us, later) = match outages {
        [first, later @ ..] if first.start_us == 0 => (printed_length_us(first), later),
        all => (0, all),
    };
    let startup = duration(startup_us);
    let is_ongoing = outages.last().is_some_and(|last| last.end_us.is_none());

    if later.is_empty() && is_ongoing {
        return format!("There was no working leader for the whole run of {startup}.");
    }
    if later.is_empty() {
        return format!("There was a working leader at all times after the first {startup}.");
    }

    let mut total = duration(later.iter().map(printed_length_us).sum());
    if later.len() > 1 {
        total = format!("{total} in {} periods", later.len());
    }
    let mut headline =
        format!("There was no working leader for {total}, and for {startup} at startup.");
    if is_ongoing {
        headline.push_str(" There was still none at the end.");
    }
    headline
}

/// States the longest wait and the number of requests given up, whose waits can be short.
pub(super) fn requests_headline(requests: &Requests, longest_wait: Wait) -> String {
    let wait = wait_text(longest_wait);
    let abandoned = counted(requests.abandoned, "request");
    let sentence = format!("The longest wait of a request was {wait}.");
    match requests.abandoned {
        0 => sentence,
        1 => format!("{sentence} {abandoned} was given up."),
        _ => format!("{sentence} {abandoned} were given up."),
    }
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
                "Periods without a working leader",
                self.outages.iter().flat_map(outage_lines).collect(),
            ),
            ("Longest wait", self.wait_lines()),
            ("Leaders and elections", self.leader_lines()),
            (
                "Snapshot transfers",
                abridge(self.snapshots.iter().map(snapshot_line).collect()),
            ),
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
    fn wait_lines(&self) -> Vec<String> {
        match &self.requests.longest_wait {
            Some(wait) => period_lines(&wait.period, &format!(", client {}", wait.client)),
            None => Vec::new(),
        }
    }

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

        let mut counts = Vec::new();
        for (count, outcome) in [
            (self.requests.answered, "answered"),
            (self.requests.abandoned, "given up"),
            (self.requests.pending, "pending"),
        ] {
            if count > 0 {
                counts.push(format!("{count} {outcome}"));
            }
        }
        if !counts.is_empty() {
            lines.push(format!("Requests: {}.", counts.join(", ")));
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

fn snapshot_line(snapshot: &SnapshotReport) -> String {
    let SnapshotReport {
        time_us,
        server,
        last_index,
    } = *snapshot;
    timed(
        time_us,
        &format!("S{server} installed a snapshot up to entry {last_index}."),
    )
}

fn outage_lines(outage: &PeriodReport) -> Vec<String> {
    let length = duration(printed_length_us(outage));
    let so_far = if outage.end_us.is_none() {
        " so far"
    } else {
        ""
    };
    period_lines(outage, &format!(" ({length}{so_far})"))
}

/// Returns the limits of a period, followed by `label` and the faults of that time.
fn period_lines(report: &PeriodReport, label: &str) -> Vec<String> {
    let end = report.end_us.map_or("the end".to_owned(), time);
    let period = format!("{} to {end}{label}", time(report.start_us));

    // Not everything that can be wrong is a listed fault, so never say that there is none.
    let mut changes = Vec::new();
    for conditions in &report.conditions {
        let text = sentences(conditions);
        if !text.is_empty() {
            changes.push(timed(conditions.time_us, &text));
        } else if !changes.is_empty() {
            let text = "These faults no longer affect any member.";
            changes.push(timed(conditions.time_us, text));
        }
    }

    if changes.is_empty() {
        return vec![period];
    }
    if let [unchanged] = &report.conditions[..] {
        return vec![format!("{period}: {}", sentences(unchanged))];
    }

    let mut lines = vec![format!("{period}:")];
    lines.extend(abridge(changes).iter().map(|line| format!("  {line}")));
    lines
}

/// Returns the difference between the printed limits of `outage`, which are whole milliseconds, so
/// that the numbers add up. An outage that is too short for that precision keeps its exact length.
fn printed_length_us(outage: &PeriodReport) -> u64 {
    if outage.duration_us < WHOLE_MILLISECONDS_FROM_US {
        return outage.duration_us;
    }
    let start_ms = outage.start_us / 1_000;
    let end_ms = (outage.start_us + outage.duration_us) / 1_000;
    (end_ms - start_ms) * 1_000
}

fn sentences(conditions: &ConditionsReport) -> String {
    let mut sentences = conditions.faults.clone();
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
