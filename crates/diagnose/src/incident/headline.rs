//! Sums up what happened to the leadership.
//!
//! The headline adds a finding from about the same time, but never calls it the cause.

use super::Incident;
use super::findings::Occurrence;
use super::index::{Index, after};
use super::windows::{ELECTION, FAILOVER};
use super::words::{at_least, sentence, times};
use crate::observation::{Kind, MemberId, MemberSet, Observation};

/// The state of the leadership over the time range.
pub(super) struct Leadership<'a> {
    /// Each leader that was lost, and the first line that shows it.
    pub(super) losses: Vec<(MemberId, &'a Observation)>,
    /// Whether a leader is shown, and no later line casts doubt on it.
    ends_with_leader: bool,
    /// Whether every loss was announced, and followed by an ordinary election.
    is_orderly: bool,
}

impl<'a> Leadership<'a> {
    pub(super) fn new(incident: &Incident<'a>) -> Leadership<'a> {
        let index = &incident.index;
        let losses = losses(incident);
        let is_orderly = losses
            .iter()
            .all(|&(leader, line)| is_announced(index, leader, line))
            && incident.gaps.len() <= losses.len()
            && incident
                .gaps
                .iter()
                .all(|gap| gap.at_least_us <= index.us(FAILOVER));
        Leadership {
            losses,
            ends_with_leader: ends_with_leader(incident),
            is_orderly,
        }
    }

    pub(super) fn is_healthy(&self) -> bool {
        self.ends_with_leader && self.is_orderly
    }
}

fn losses<'a>(incident: &Incident<'a>) -> Vec<(MemberId, &'a Observation)> {
    let index = &incident.index;
    // Logs that begin after an election name that leader only when it is lost.
    let mut early = index
        .input
        .list
        .iter()
        .take_while(|line| incident.tenure_before(line).is_none());
    let first = early.find_map(|line| match line.kind {
        Kind::QuorumLost | Kind::Deposed => Some((line.member, line)),
        Kind::LostLeader => Some((line.peer?, line)),
        _ => None,
    });
    let later = incident
        .tenures
        .iter()
        .filter_map(|tenure| Some((tenure.member, tenure.end.or(tenure.successor)?)));
    first
        .into_iter()
        .chain(later)
        .filter(|(_, line)| index.is_in_range(line))
        .collect()
}

/// Returns whether a shutdown, a transfer or a removal of `leader` was logged shortly before `loss`.
fn is_announced(index: &Index<'_>, leader: MemberId, loss: &Observation) -> bool {
    let recent = index.between(loss.at_us - index.us(FAILOVER), loss.at_us);
    let recent = &recent[..recent.partition_point(|line| line.order <= loss.order)];
    for line in recent.iter().rev() {
        match line.kind {
            Kind::Transfer if line.peer == Some(leader) => return true,
            _ if line.member != leader => {}
            Kind::Stop | Kind::Sealed | Kind::Handover | Kind::Removed => return true,
            Kind::Elected | Kind::QuorumLost => return false,
            _ => {}
        }
    }
    false
}

fn ends_with_leader(incident: &Incident<'_>) -> bool {
    let index = &incident.index;
    let Some(last) = incident.tenures.last() else {
        return false;
    };
    if last.end.is_some() || incident.gaps.last().is_some_and(|gap| gap.is_open) {
        return false;
    }

    // A campaign or a start after the last sign of that leader leaves the outcome open.
    let mut mentions = after(index.about(last.member), last.last_line)
        .iter()
        .copied();
    let sign = mentions
        .rfind(|line| line.kind == Kind::Leader)
        .unwrap_or(last.last_line);
    !index.input.list[sign.order as usize..].iter().any(|line| {
        let is_doubt = line.is_launch || matches!(line.kind, Kind::LostLeader | Kind::Campaign(_));
        is_doubt && index.precedes(sign, line)
    })
}

/// Returns the headline. `findings` holds the occurrences of each finding, the most important first.
pub(super) fn headline(
    incident: &Incident<'_>,
    leadership: &Leadership<'_>,
    findings: &[Vec<Occurrence<'_>>],
) -> String {
    let first = findings.iter().flatten().next();
    if let Some(violation) = first.filter(|found| found.kind.is_violation()) {
        return sentence(&violation.text);
    }

    let mut clauses = Vec::from_iter(total_restart(incident));
    clauses.push(impact(incident, leadership));
    let is_blank =
        incident.tenures.is_empty() && incident.gaps.is_empty() && leadership.losses.is_empty();
    if !leadership.ends_with_leader && !is_blank {
        clauses.push("No leader is confirmed at the end".to_owned());
    }

    let longest = incident.gaps.iter().max_by_key(|gap| gap.at_least_us);
    let last_loss = leadership.losses.last().map(|&(_, line)| (line, line));
    let period = longest.map(|gap| (gap.start, gap.end)).or(last_loss);
    let reach_us = incident.index.us(ELECTION);
    let nearby = period.and_then(|(start, end)| {
        findings
            .iter()
            .flatten()
            .find(|found| found.overlaps(start.at_us - reach_us, end.at_us + reach_us))
    });
    if let Some(found) = nearby.or(first) {
        clauses.push(found.text.clone());
    } else if !leadership.is_orderly {
        clauses.push("No known cause was recognized".to_owned());
    } else if leadership.ends_with_leader {
        clauses.push("Requests may still have failed".to_owned());
    }
    let sentences: Vec<String> = clauses.iter().map(|clause| sentence(clause)).collect();
    sentences.join(" ")
}

/// Describes the periods without a leader, or else the leaders.
fn impact(incident: &Incident<'_>, leadership: &Leadership<'_>) -> String {
    let index = &incident.index;
    let subject = match incident.witnesses {
        Some(members) => format!("{} knew no leader", index.names(members)),
        None => "The cluster had no leader".to_owned(),
    };
    let total_us = incident.gaps.iter().map(|gap| gap.at_least_us).sum();
    match (incident.gaps.len(), at_least(total_us)) {
        (0, _) => {}
        (_, None) => return format!("{subject} for a time"),
        (1, Some(total)) => return format!("{subject} for {total}"),
        // Two gaps may be parts of one outage, so they are not counted.
        (_, Some(total)) => return format!("{subject} for {total} in all"),
    }

    // Name the leaders, including one that appears only when it is lost.
    let tenures = incident.tenures_in_range();
    let early = leadership
        .losses
        .first()
        .filter(|(_, line)| incident.tenure_before(line).is_none());
    let leaders = early
        .map(|&(member, _)| member)
        .into_iter()
        .chain(tenures.iter().map(|tenure| tenure.member));
    let mut leaders: Vec<&str> = leaders.map(|member| index.name(member)).collect();
    leaders.dedup();
    match leaders[..] {
        [] => "No leader was recognized in these logs".to_owned(),
        [only] => format!("These logs show that {only} led"),
        [first, second] => format!("These logs show that {first} led, and later {second}"),
        _ => format!("The leader changed at least {}", times(leaders.len() - 1)),
    }
}

/// Describes the last time that all members restarted between two leaders, as after a power cut.
fn total_restart(incident: &Incident<'_>) -> Option<String> {
    let index = &incident.index;
    let tenure = incident.tenures_in_range().iter().rfind(|tenure| {
        let until_us = tenure
            .successor
            .map_or(i64::MAX, |next| next.at_us + index.us(ELECTION));
        let launches = index
            .between(tenure.until_us, until_us)
            .iter()
            .filter(|line| incident.is_restart(line));
        launches.map(|line| line.member).collect::<MemberSet>() == index.logged
    })?;
    if index.logged.len() < 2 {
        return None;
    }

    let text = format!("{} restarted", index.names(index.logged));
    // Nobody was left to log the failure, so the outage may be much longer than any gap.
    if let Some(restart) = tenure.end.filter(|end| end.is_launch)
        && let (Some(since), Some(until)) = (index.time(tenure.last_line), index.time(restart))
    {
        return Some(format!(
            "{text}, and the time from {since} to {until} is unknown"
        ));
    }
    Some(text)
}
