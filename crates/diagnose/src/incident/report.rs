//! The result of the analysis, in words.

use serde::Serialize;

use super::findings::{self, FindingKind, Occurrence};
use super::headline::{Leadership, headline};
use super::index::Index;
use super::leaders::Tenure;
use super::picture::Picture;
use super::windows::{ASSUMED_SKEW_US, ELECTION, MOMENT, NOTABLE_SKEW_US};
use super::words::{at_least, duration, escape, sentence, times};
use super::{Incident, events, warnings};
use crate::observation::{Kind, Level, MemberSet, Observation, System};

/// Maximum number of lines that a finding quotes.
const MAX_QUOTES: usize = 4;
/// Maximum number of different warnings for each member.
const MAX_WARNINGS: usize = 100;

/// An incident report. Its texts contain no control characters, whatever the logs contain.
///
/// The `Display` implementation prints it as text.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Report {
    /// A few short sentences that sum up the incident.
    pub headline: String,
    /// The implementation that was observed.
    pub system: System,
    /// Whether there is no finding, the logs end with a leader, and each loss of one was announced.
    pub is_healthy: bool,
    /// The names of the files that were read.
    pub files: Vec<String>,
    /// The findings, the most important first.
    pub findings: Vec<Finding>,
    /// The warnings and errors of each member that has logged any.
    pub warnings: Vec<Warnings>,
    /// Starts, stops, step-downs, transfers and changes of membership.
    pub events: Vec<Entry>,
    /// The leaders, the periods without one, and the unknown periods, in order.
    pub periods: Vec<Period>,
    /// The campaigns of each member.
    pub elections: Vec<Entry>,
    /// Advice. Unlike the rest of the report, these sentences are not facts.
    pub suggestions: Vec<String>,
    /// The limits of the report, such as a missing log.
    pub limits: Vec<String>,
    #[serde(skip)]
    pub(super) picture: Picture,
}

/// A problem, with the lines that show it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Finding {
    /// The kind of problem.
    pub kind: FindingKind,
    /// The names of the members that it concerns.
    pub members: Vec<String>,
    /// One sentence.
    pub text: String,
    /// At least one line.
    pub evidence: Vec<Quote>,
    /// The key of a built-in scenario that shows the same effect and its remedy, if any.
    pub scenario: Option<&'static str>,
}

/// The warnings and errors of one member, whether or not a rule knows them.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Warnings {
    /// The name of the member.
    pub member: String,
    /// Fatal errors first, then lines just before a step-down or an exit, then those near an incident.
    pub messages: Vec<Warning>,
    /// The number of further messages that were left out.
    pub omitted: usize,
}

/// A line that stands for all that differ from it only in details, such as numbers and addresses.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Warning {
    /// The severity.
    pub level: Level,
    /// The number of such lines in the time range.
    pub count: u64,
    /// One of the lines.
    pub source: Quote,
}

/// A line of a log.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Quote {
    /// The name of the file.
    pub file: String,
    /// The line number.
    pub line: u64,
    /// The time on the writer's clock, such as `12:38:49.123`, if the line has one.
    pub time: Option<String>,
    /// The time in microseconds since 1970.
    pub time_us: Option<i64>,
    /// The message, shortened.
    pub text: String,
}

impl Quote {
    /// Returns `FILE:LINE`.
    pub fn position(&self) -> String {
        format!("{}:{}", self.file, self.line)
    }
}

/// A sentence about one point in time.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Entry {
    /// The description.
    pub text: String,
    /// The line that shows it.
    pub source: Quote,
}

/// The tenure of a leader, a period without one, or an unknown period.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Period {
    /// The name of the leader, if there is one.
    pub leader: Option<String>,
    /// Whether the logs leave open who led.
    pub is_unknown: bool,
    /// The leader's term, if the logs state it.
    pub term: Option<u64>,
    /// A description, such as `m1 leads term 2`.
    pub text: String,
    /// A bound on the duration, such as `at least 5.8 s`, if the logs give one.
    pub duration: Option<String>,
    /// The line with which the period begins.
    pub start: Quote,
}

pub(super) fn report(incident: &Incident<'_>) -> Report {
    let index = &incident.index;
    let leadership = Leadership::new(incident);
    let findings = findings::find(incident);

    let mut suggestions = Vec::new();
    for suggestion in findings
        .iter()
        .filter_map(|parts| parts[0].kind.suggestion())
        .map(str::to_owned)
    {
        if !suggestions.contains(&suggestion) {
            suggestions.push(suggestion);
        }
    }

    // The times at which something went wrong. The warnings and the picture concentrate on them.
    let evidence = findings
        .iter()
        .flatten()
        .flat_map(|found| found.evidence.iter().copied());
    let gaps = incident.gaps.iter().flat_map(|gap| [gap.start, gap.end]);
    let losses = leadership.losses.iter().map(|&(_, line)| line);
    let mut incidents: Vec<i64> = evidence
        .chain(gaps)
        .chain(losses)
        .map(|line| line.at_us)
        .collect();
    incidents.sort_unstable();

    Report {
        headline: escape(&headline(incident, &leadership, &findings)),
        system: index.input.system,
        is_healthy: leadership.is_healthy() && findings.is_empty() && !index.input.is_truncated,
        files: index.input.files.iter().map(|name| escape(name)).collect(),
        findings: findings.iter().map(|parts| finding(index, parts)).collect(),
        warnings: member_warnings(incident, &incidents),
        events: events::events(incident)
            .iter()
            .map(|(line, text)| entry(index, line, text))
            .collect(),
        periods: periods(incident),
        elections: elections(incident),
        suggestions,
        limits: limits(index).iter().map(|text| escape(text)).collect(),
        picture: Picture::new(incident, &findings, &incidents),
    }
}

fn finding(index: &Index<'_>, parts: &[Occurrence<'_>]) -> Finding {
    let first = &parts[0];
    let text = match parts.len() {
        1 => first.text.clone(),
        count => format!("{} (the first of {count} similar findings)", first.text),
    };
    let later = parts[1..].iter().map(|found| &found.evidence[0]);
    let lines = first
        .evidence
        .iter()
        .chain(later)
        .take(MAX_QUOTES.max(first.evidence.len()));
    Finding {
        kind: first.kind,
        members: first
            .members
            .iter()
            .map(|member| escape(index.name(member)))
            .collect(),
        text: escape(&sentence(&text)),
        evidence: lines.map(|line| quote(index, line)).collect(),
        scenario: first.kind.scenario(),
    }
}

fn member_warnings(incident: &Incident<'_>, incidents: &[i64]) -> Vec<Warnings> {
    let index = &incident.index;
    let mut all = Vec::new();
    for member in index.writers() {
        let groups = warnings::groups(incident, member, incidents);
        let messages = groups.iter().take(MAX_WARNINGS).filter_map(|group| {
            Some(Warning {
                level: group.line.level?,
                count: group.count,
                source: quote(index, group.line),
            })
        });
        if !groups.is_empty() {
            all.push(Warnings {
                member: escape(index.name(member)),
                messages: messages.collect(),
                omitted: groups.len().saturating_sub(MAX_WARNINGS),
            });
        }
    }
    all
}

fn quote(index: &Index<'_>, line: &Observation) -> Quote {
    Quote {
        file: escape(&index.input.files[line.file as usize]),
        line: line.line,
        time: index.time(line),
        time_us: line.has_time().then_some(line.time.us),
        text: escape(&line.text),
    }
}

fn entry(index: &Index<'_>, line: &Observation, text: &str) -> Entry {
    Entry {
        text: escape(text),
        source: quote(index, line),
    }
}

fn periods(incident: &Incident<'_>) -> Vec<Period> {
    let index = &incident.index;
    let mut periods = Vec::new();
    let mut order = 0;
    for tenure in incident.tenures_in_range() {
        // The list keeps the order of the terms, even if the clocks disagree.
        order = order.max(tenure.start.order);
        let mut led = leader_period(index, tenure.start, tenure.term);
        let is_interrupted =
            next_gap_us(incident, tenure.start).is_some_and(|us| us < tenure.last_line.at_us);
        if tenure.is_own()
            && !is_interrupted
            && index.is_apart(tenure.start, tenure.last_line, index.us(MOMENT))
        {
            led.duration = index
                .clocks
                .at_least_us(tenure.start, tenure.last_line)
                .and_then(at_least);
        }
        periods.push((order, led));

        if ends_unseen(incident, tenure) {
            order = order.max(tenure.last_line.order);
            periods.push((order, unknown_period(index, tenure.last_line)));
        }
    }

    let text = match incident.witnesses {
        Some(members) => format!("{} knew no leader", index.names(members)),
        None => "no leader".to_owned(),
    };
    for gap in &incident.gaps {
        let duration = at_least(gap.at_least_us);
        periods.push((
            gap.start.order,
            Period {
                duration,
                ..period(index, gap.start, &text)
            },
        ));

        // A member that was cut off may return to the same leader.
        let is_listed = incident
            .tenure_before(gap.end)
            .is_some_and(|tenure| tenure.start.order > gap.start.order);
        if gap.end.kind == Kind::Leader && gap.end.peer.is_some() && !is_listed {
            periods.push((gap.end.order, leader_period(index, gap.end, gap.end.term)));
        } else if !is_listed && !gap.is_open {
            periods.push((gap.end.order, unknown_period(index, gap.end)));
        }
    }
    periods.sort_by_key(|(order, _)| *order);
    periods.into_iter().map(|(_, period)| period).collect()
}

fn period(index: &Index<'_>, start: &Observation, text: &str) -> Period {
    Period {
        leader: None,
        is_unknown: false,
        term: None,
        text: escape(text),
        duration: None,
        start: quote(index, start),
    }
}

fn unknown_period(index: &Index<'_>, start: &Observation) -> Period {
    Period {
        is_unknown: true,
        ..period(index, start, "unknown")
    }
}

/// Describes an election, or a line that names another member as the leader.
fn leader_period(index: &Index<'_>, start: &Observation, term: Option<u64>) -> Period {
    let writer = index.name(start.member);
    let leader = start.peer.map_or(writer, |peer| index.name(peer));
    let mut text = match term {
        Some(term) => format!("{leader} leads term {term}"),
        None if start.kind == Kind::Announcement => format!("{leader} has been elected"),
        None => format!("{leader} leads"),
    };
    if leader != writer {
        text = format!("{text}, according to {writer}");
    }
    Period {
        leader: Some(escape(leader)),
        term,
        ..period(index, start, &text)
    }
}

/// Returns the start of the first gap that ends after `line`.
fn next_gap_us(incident: &Incident<'_>, line: &Observation) -> Option<i64> {
    let ended = incident
        .gaps
        .partition_point(|gap| gap.end.order <= line.order);
    incident.gaps.get(ended).map(|gap| gap.start.at_us)
}

/// Returns whether the time after a tenure is unknown to the end, or for longer than an election.
fn ends_unseen(incident: &Incident<'_>, tenure: &Tenure<'_>) -> bool {
    let index = &incident.index;
    let next_us = tenure
        .successor
        .or(index.input.list.last())
        .map(|line| line.at_us);
    let known_us = next_us
        .into_iter()
        .chain(next_gap_us(incident, tenure.last_line))
        .min();
    let is_final = tenure.end.is_some()
        && tenure.successor.is_none()
        && next_gap_us(incident, tenure.last_line).is_none();
    is_final || known_us.is_some_and(|us| us - tenure.until_us > index.us(ELECTION))
}

/// Counts the campaigns of each member. Some lines are left out, so these are lower bounds.
fn elections(incident: &Incident<'_>) -> Vec<Entry> {
    let index = &incident.index;
    let mut entries = Vec::new();
    for member in index.logged.iter() {
        let rounds = incident.streaks[member.index()]
            .iter()
            .flat_map(|streak| &streak.rounds);
        let rounds: Vec<_> = rounds
            .filter(|round| index.is_in_range(round.line))
            .collect();
        let Some(first) = rounds.first() else {
            continue;
        };

        let name = index.name(member);
        let mut text = format!("{name} campaigned at least {}", times(rounds.len()));
        let wins = index
            .own_after(first.line)
            .iter()
            .filter(|line| line.kind == Kind::Elected)
            .count();
        if wins > 0 {
            text = format!("{text} and won at least {}", times(wins));
        }
        entries.push(entry(index, first.line, &text));
    }
    entries
}

fn limits(index: &Index<'_>) -> Vec<String> {
    let mut limits = Vec::new();
    let anonymous = index.input.anonymous.intersection(index.members);
    if !anonymous.is_empty() {
        limits.push(format!(
            "No ID or address was recognized for {}, so a member may appear under two names.",
            index.names(anonymous)
        ));
    }
    let missing = index.members.without(index.logged).without(anonymous);
    if !missing.is_empty() {
        limits.push(format!(
            "No log was identified for {}. Pass each member's log, from its start if you can.",
            index.names(missing)
        ));
    }
    if !index.has_majority() {
        limits.push(
            "Only the logs of a known majority can show that the cluster had no leader.".to_owned(),
        );
    }
    limits.extend(clock_notes(index));
    if index.input.is_truncated {
        limits.push("There were too many messages to keep, so the oldest were left out. Select a time range.".to_owned());
    }
    limits.extend(index.input.omissions.iter().cloned());
    limits.push(
        "A cluster that has a leader can still fail requests. This report does not check them."
            .to_owned(),
    );
    limits
}

fn clock_notes(index: &Index<'_>) -> Vec<String> {
    let mut notes = Vec::new();
    let has_times = |member| index.own(member).iter().any(|line| line.has_time());
    let untimed: MemberSet = index
        .logged
        .iter()
        .filter(|&member| !has_times(member))
        .collect();
    if !untimed.is_empty() {
        notes.push(format!(
            "No timestamp was recognized in the log of {}.",
            index.names(untimed)
        ));
    }
    let timed = index.logged.without(untimed);
    for member in timed.iter().filter(|_| timed.len() > 1) {
        let own = index.own(member);
        let (since_us, until_us) = (own[0].at_us, own[own.len() - 1].at_us);
        if index.covering(until_us, since_us).intersection(timed) == MemberSet::of(member) {
            let name = index.name(member);
            notes.push(format!(
                "The log of {name} does not overlap in time with the others."
            ));
        }
    }
    if index.clocks.is_inconsistent {
        notes.push("The timestamps contradict each other, so a clock may have jumped.".to_owned());
    }
    let reference = index
        .logged
        .iter()
        .find(|&member| index.clocks.offset_us(member) == 0);
    let reference = index.names(reference.into_iter().collect());
    for member in index.logged.iter() {
        let offset_us = index.clocks.offset_us(member);
        if offset_us.abs() >= NOTABLE_SKEW_US {
            let (name, direction) = (
                index.name(member),
                if offset_us > 0 { "ahead of" } else { "behind" },
            );
            let length = duration(offset_us.abs());
            notes.push(format!("The clock of {name} seems to be about {length} {direction} that of {reference}. Times are shown as logged."));
        }
    }
    if index.input.system == System::Hashicorp && index.logged.len() > 1 {
        let skew = duration(ASSUMED_SKEW_US);
        notes.push(format!(
            "The durations assume that the clocks differ by at most {skew}."
        ));
    }
    notes
}
