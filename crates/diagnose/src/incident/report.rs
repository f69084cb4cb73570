//! The result of the analysis, in words.

use std::collections::BTreeMap;

use serde::Serialize;

use super::clocks::ASSUMED_SKEW_US;
use super::findings::{self, FindingKind, Occurrence};
use super::index::Index;
use super::picture::Picture;
use super::words::{
    capitalize, duration, duration_rounded_up, escape, sentence, simulated_time, times,
};
use super::{Incident, headline};
use crate::observation::{Kind, MemberSet, Observation, Precision, SECOND_US, System};

/// Maximum number of lines that a finding quotes.
const MAX_QUOTES: usize = 4;

/// An incident report. Its texts contain no control characters, whatever the logs contain.
///
/// The `Display` implementation prints it as text.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Report {
    /// One sentence that sums up the incident.
    pub headline: String,
    /// The implementation that was observed.
    pub system: System,
    /// Whether there was a leader, also at the end, and nothing to report.
    pub is_healthy: bool,
    /// The actions of the scenario, for a simulated run.
    pub faults: Vec<Entry>,
    /// The findings: violations first, then the cause that the headline names.
    pub findings: Vec<Finding>,
    /// Planned stops and transfers of leadership.
    pub events: Vec<Entry>,
    /// The leaders and the periods without one, in order.
    pub periods: Vec<Period>,
    /// The campaigns of each member.
    pub elections: Vec<Entry>,
    /// Advice. Unlike the rest of the report, these sentences are not facts.
    pub suggestions: Vec<String>,
    /// The questions that the logs cannot answer.
    pub unknown: Vec<String>,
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

/// A line of a log, or an event of a simulated run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Quote {
    /// The name of the file, or `None` for a simulated run.
    pub file: Option<String>,
    /// The line number, or the number of the event.
    pub line: u64,
    /// The time on the writer's clock, such as `12:38:49.123`, if the line has one.
    pub time: Option<String>,
    /// The time in microseconds since 1970 or since the start of the run.
    pub time_us: Option<i64>,
    /// The message, shortened.
    pub text: String,
}

impl Quote {
    /// Returns `FILE:LINE`, or `event NUMBER`.
    pub fn position(&self) -> String {
        match &self.file {
            Some(file) => format!("{file}:{}", self.line),
            None => format!("event {}", self.line),
        }
    }
}

/// A sentence about one point in time.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Entry {
    /// The time, if it is known.
    pub time: Option<String>,
    /// The description.
    pub text: String,
    /// The line that shows it. The actions of a scenario have none.
    pub source: Option<Quote>,
}

/// The tenure of a leader, or a period without one.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Period {
    /// The name of the leader, or `None` for a period without one.
    pub leader: Option<String>,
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
    let losses = headline::losses(incident);
    let mut occurrences = findings::find(incident);
    headline::add_unexplained(incident, &losses, &mut occurrences);
    let mut groups = fold(occurrences);
    let headline = headline::headline(incident, &losses, &mut groups);

    let mut suggestions: Vec<String> = Vec::new();
    for found in groups.iter().map(|(_, parts)| &parts[0]) {
        let suggestion = escape(&found.suggestion);
        let is_injected = index.is_simulated() && found.kind.is_fault_of_host();
        if !is_injected && !suggestion.is_empty() && !suggestions.contains(&suggestion) {
            suggestions.push(suggestion);
        }
    }
    let ends_with_leader = !incident.tenures.is_empty()
        && headline::final_doubt(incident).is_none()
        && incident.gaps.last().is_none_or(|gap| !gap.is_open);
    let faults = index.input.faults.iter().map(|(us, text)| Entry {
        time: Some(simulated_time(*us)),
        text: escape(text),
        source: None,
    });
    Report {
        headline: escape(&capitalize(&headline)),
        system: index.input.system,
        is_healthy: ends_with_leader && groups.is_empty() && !index.input.is_truncated,
        faults: faults.collect(),
        findings: groups
            .iter()
            .map(|(text, parts)| finding(index, text, parts))
            .collect(),
        events: events(incident),
        periods: periods(incident),
        elections: elections(incident),
        suggestions,
        unknown: unknown(incident, &groups)
            .iter()
            .map(|text| escape(text))
            .collect(),
        picture: Picture::new(incident, &groups),
    }
}

/// Groups the occurrences of the same kind and members, and sums up each group in a clause.
fn fold(mut occurrences: Vec<Occurrence<'_>>) -> Vec<(String, Vec<Occurrence<'_>>)> {
    occurrences.sort_by_key(|found| (found.kind, found.since_us));
    let mut groups: Vec<(String, Vec<Occurrence<'_>>)> = Vec::new();
    for found in occurrences {
        let mut same_kind = groups
            .iter_mut()
            .rev()
            .take_while(|(_, parts)| parts[0].kind == found.kind);
        // Each violation of a simulated run is that of another property.
        let is_repeatable = found.kind != FindingKind::Violation;
        match same_kind.find(|(_, parts)| is_repeatable && parts[0].members == found.members) {
            Some((_, parts)) => parts.push(found),
            None => groups.push((found.text.clone(), vec![found])),
        }
    }
    for (text, parts) in groups.iter_mut().filter(|(_, parts)| parts.len() > 1) {
        *text = format!("{text} (the first of {} such cases)", parts.len());
    }
    groups
}

fn finding(index: &Index<'_>, text: &str, parts: &[Occurrence<'_>]) -> Finding {
    let first = &parts[0];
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
        text: escape(&sentence(text)),
        evidence: lines.map(|line| quote(index, line)).collect(),
        scenario: first.kind.scenario(),
    }
}

fn quote(index: &Index<'_>, line: &Observation) -> Quote {
    let time = index.time(line);
    Quote {
        file: index
            .input
            .files
            .get(line.file as usize)
            .map(|name| escape(name)),
        line: line.line,
        time_us: time.as_ref().map(|_| line.time.us),
        time,
        text: escape(&line.text),
    }
}

fn entry(index: &Index<'_>, line: &Observation, text: &str) -> Entry {
    Entry {
        time: index.time(line),
        text: escape(text),
        source: Some(quote(index, line)),
    }
}

fn events(incident: &Incident<'_>) -> Vec<Entry> {
    let index = &incident.index;
    let stops = incident
        .outages
        .iter()
        .flatten()
        .filter_map(|outage| outage.stop);
    let others = index.input.list.iter().filter(|line| match line.kind {
        Kind::Transfer | Kind::ForcedCluster => true,
        // The successor's own log says more.
        Kind::Handover => line.peer.is_none_or(|peer| !index.logged.contains(peer)),
        _ => false,
    });
    let mut lines: Vec<&Observation> = stops.chain(others).collect();
    lines.sort_by_key(|line| line.order);
    let event = |line: &Observation| {
        let name = index.name(line.member);
        let text = match (line.kind, line.peer) {
            (Kind::Transfer, Some(leader)) => {
                format!("{} asked {name} to take over as leader", index.name(leader))
            }
            (Kind::Handover, _) => format!("{name} began to hand over the leadership"),
            (Kind::ForcedCluster, _) => format!("{name} was started with --force-new-cluster"),
            _ => format!("{name} began an orderly shutdown"),
        };
        entry(index, line, &text)
    };
    lines.into_iter().map(event).collect()
}

fn periods(incident: &Incident<'_>) -> Vec<Period> {
    let index = &incident.index;
    let leader = |line: &Observation, member, term: Option<u64>, duration| {
        let name = escape(index.name(member));
        let period = Period {
            text: term.map_or_else(
                || format!("{name} leads"),
                |term| format!("{name} leads term {term}"),
            ),
            leader: Some(name),
            term,
            duration,
            start: quote(index, line),
        };
        (line.order, period)
    };
    let mut periods = Vec::new();
    let mut order = 0;
    for tenure in &incident.tenures {
        let end = tenure.end.or(tenure.successor);
        // A leader may have failed a while before any line shows it.
        let length = match (end, tenure.last_line) {
            _ if !tenure.is_own() => None,
            (Some(end), _) if index.is_simulated() => {
                Some(duration(end.at_us - tenure.start.at_us))
            }
            (Some(end), _) => {
                let bound_us = index.clocks.at_least_us(end, tenure.start).map(|us| -us);
                let bound_us = bound_us
                    .filter(|&us| us > 0 && tenure.start.time.precision != Precision::Missing);
                bound_us.map(|us| format!("at most {}", duration_rounded_up(us)))
            }
            (None, Some(last)) => {
                let bound_us = index.clocks.at_least_us(tenure.start, last);
                bound_us
                    .filter(|&us| us >= index.timeout_us)
                    .map(|us| index.at_least(us))
            }
            (None, None) => None,
        };
        // The list keeps the order of the terms, even if the clocks disagree.
        order = order.max(tenure.start.order);
        periods.push((
            order,
            leader(tenure.start, tenure.member, tenure.term, length).1,
        ));
    }
    let text = if index.has_majority() {
        "no leader".to_owned()
    } else {
        escape(&format!("{} knew no leader", index.names(index.logged)))
    };
    for gap in &incident.gaps {
        let period = Period {
            leader: None,
            term: None,
            text: text.clone(),
            duration: gap
                .at_least_us
                .filter(|&us| us > 0)
                .map(|us| index.at_least(us)),
            start: quote(index, gap.start),
        };
        periods.push((gap.start.order, period));
        // A member that was cut off may return to the same leader.
        let is_listed = incident
            .tenure_before(gap.end)
            .is_some_and(|tenure| tenure.start.order > gap.start.order);
        if let Some(member) = gap
            .end
            .peer
            .filter(|_| gap.end.kind == Kind::Leader && !is_listed)
        {
            periods.push(leader(gap.end, member, gap.end.term, None));
        }
    }
    periods.sort_by_key(|(order, _)| *order);
    periods.into_iter().map(|(_, period)| period).collect()
}

/// Sums up the campaigns of each member.
fn elections(incident: &Incident<'_>) -> Vec<Entry> {
    let index = &incident.index;
    let mut entries = BTreeMap::new();
    for member in index.logged.iter() {
        let rounds = || {
            incident.streaks[member.index()]
                .iter()
                .flat_map(|streak| &streak.rounds)
        };
        let Some(first) = rounds().next() else {
            continue;
        };
        let outcome = match (
            rounds().filter(|round| round.is_won).count(),
            rounds().count(),
        ) {
            (0, _) => "did not win".to_owned(),
            (1, 1) => "won".to_owned(),
            (wins, _) => format!("won {}", times(wins)),
        };
        let mut text = format!(
            "{} campaigned {} and {outcome}",
            index.name(member),
            times(rounds().count())
        );
        let failed = || rounds().filter(|round| round.timeout.is_some());
        let all = |set: fn(&super::campaigns::Round<'_>) -> MemberSet| {
            failed()
                .map(set)
                .fold(MemberSet::default(), MemberSet::union)
        };
        let silent = all(|round| round.asked).without(all(|round| round.answered));
        if failed().count() > 1 && !silent.is_empty() {
            text = format!(
                "{text}; {} timed out without a reply from {}",
                failed().count(),
                index.names(silent)
            );
        }
        entries.insert(first.line.order, entry(index, first.line, &text));
    }
    entries.into_values().collect()
}

fn unknown(incident: &Incident<'_>, groups: &[(String, Vec<Occurrence<'_>>)]) -> Vec<String> {
    let index = &incident.index;
    if index.is_simulated() {
        return Vec::new();
    }
    let mut unknown = Vec::new();
    let missing = index.voters(i64::MAX).without(index.logged);
    if !index.input.anonymous.is_empty() {
        let names = index.names(index.input.anonymous);
        unknown.push(format!(
            "Which address belongs to {names}: add the lines from the start of the server."
        ));
    } else if !missing.is_empty() {
        let logs = if missing.len() > 1 {
            "their logs"
        } else {
            "its log"
        };
        unknown.push(format!("What {} saw: add {logs}.", index.names(missing)));
    }
    if !index.has_majority() {
        unknown.push(
            "Whether the cluster had a leader: that takes the logs of a majority.".to_owned(),
        );
    }
    if incident.tenures.is_empty() {
        unknown.push(
            "Who led: add the lines back to the last election, at the info level.".to_owned(),
        );
    }
    let has = |kind| groups.iter().any(|(_, parts)| parts[0].kind == kind);
    if has(FindingKind::Down) || has(FindingKind::RestartLoop) {
        unknown.push(
            "Why a process ended: see the log of the kernel or the service manager.".to_owned(),
        );
    }
    let down = groups
        .iter()
        .filter(|(_, parts)| parts[0].kind == FindingKind::Down)
        .flat_map(|(_, parts)| parts[0].members.without(index.logged).iter());
    let down: MemberSet = down.collect();
    if !down.is_empty() {
        unknown.push(format!(
            "Whether {} stopped on purpose: only a member's own log shows that.",
            index.names_were(down)
        ));
    }
    if has(FindingKind::Stalled) {
        unknown.push("Whether the process, its host or its disk stalled. Lines that are missing from a log can also look like a stall.".to_owned());
    }
    unknown.extend(clock_notes(index));
    if let Some(first) = index
        .input
        .list
        .first()
        .filter(|_| index.input.is_truncated)
    {
        let time = index.time(first).unwrap_or_default();
        unknown.push(format!("What happened before {time}: there were too many messages to keep. Select a time range."));
    }
    unknown.push(match index.input.system {
        System::Hashicorp => "Whether writes succeeded. hashicorp/raft logs neither slow disks nor granted votes.",
        _ => "Whether writes succeeded.",
    }.to_owned());
    unknown.extend(index.input.omissions.iter().cloned());
    unknown
}

fn clock_notes(index: &Index<'_>) -> Vec<String> {
    let mut notes = Vec::new();
    let has_times = |member| {
        index
            .own(member)
            .iter()
            .any(|line| line.time.precision != Precision::Missing)
    };
    let untimed: MemberSet = index
        .logged
        .iter()
        .filter(|&member| !has_times(member))
        .collect();
    if !untimed.is_empty() {
        notes.push(format!(
            "When anything happened to {}: the lines have no timestamps.",
            index.names(untimed)
        ));
    }
    let timed = index.logged.without(untimed);
    for member in timed.iter().filter(|_| timed.len() > 1) {
        let own = index.own(member);
        let (since_us, until_us) = (own[0].at_us, own[own.len() - 1].at_us);
        if index.covering(until_us, since_us).intersection(timed) == MemberSet::of(member) {
            let name = index.name(member);
            notes.push(format!("What {name} saw at the same time as the others: its log covers another period, or has another time zone."));
        }
    }
    if index.clocks.is_inconsistent {
        notes.push("The exact order of events: the timestamps contradict each other, so a clock may have jumped.".to_owned());
    }
    let reference = index
        .logged
        .iter()
        .find(|&member| index.clocks.offset_us(member) == 0);
    let reference = index.names(reference.into_iter().collect());
    for member in index.logged.iter() {
        let offset_us = index.clocks.offset_us(member);
        if offset_us.abs() >= SECOND_US / 2 {
            let (name, direction) = (
                index.name(member),
                if offset_us > 0 { "ahead of" } else { "behind" },
            );
            let length = duration(offset_us.abs());
            notes.push(format!("The exact times: the clock of {name} is about {length} {direction} that of {reference}. Times are shown as logged."));
        }
    }
    if index.input.system == System::Hashicorp && index.logged.len() > 1 {
        let skew = duration(ASSUMED_SKEW_US);
        notes.push(format!(
            "Whether the clocks agree. This report holds if they differ by at most {skew}."
        ));
    }
    notes
}
