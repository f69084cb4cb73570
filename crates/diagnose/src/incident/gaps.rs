//! The periods without a leader.
//!
//! Logs show such a period in two ways: as the time from the end of one leader to the election of
//! the next, or as a time in which a majority was down or knew no leader. If the logs are not those
//! of a majority, a gap only means that none of the logged members knew a leader.

use super::Incident;
use super::leaders::Tenure;
use crate::observation::{Kind, MemberId, MemberSet, Observation};

/// A period without a leader.
#[derive(Debug)]
pub(super) struct Gap<'a> {
    pub(super) start: &'a Observation,
    pub(super) end: &'a Observation,
    /// A lower bound on the duration, if the timestamps give one.
    pub(super) at_least_us: Option<i64>,
    /// Whether the period lasts to the end of the logs.
    pub(super) is_open: bool,
    /// Whether this is only the first election after the members have started.
    pub(super) is_startup: bool,
}

/// A period in which one member supported no leader.
#[derive(Clone, Copy)]
struct Absence<'a> {
    member: MemberId,
    start: &'a Observation,
    /// `None` for an outage that does not end.
    end: Option<&'a Observation>,
    is_open: bool,
}

pub(super) fn gaps<'a>(incident: &Incident<'a>) -> Vec<Gap<'a>> {
    let index = &incident.index;
    let mut gaps = if index.is_simulated() {
        exact_gaps(incident)
    } else {
        logged_gaps(incident)
    };
    if let Some(first) = gaps.first_mut() {
        let before = &index.input.list[..=first.start.order as usize];
        first.is_startup = !first.is_open
            && incident.tenure_before(first.start).is_none()
            && before
                .iter()
                .any(|line| matches!(line.kind, Kind::Launch | Kind::Start))
            && first.end.at_us - first.start.at_us <= 5 * index.timeout_us;
    }
    gaps
}

/// Returns the gaps of a simulated run, in which the end of every leader is observed.
fn exact_gaps<'a>(incident: &Incident<'a>) -> Vec<Gap<'a>> {
    let all = &incident.index.input.list;
    let first = (
        all.first(),
        incident.tenures.first().map(|tenure| tenure.start),
    );
    let later = incident
        .tenures
        .iter()
        .map(|tenure| (tenure.end, tenure.successor));
    let gaps = [first]
        .into_iter()
        .chain(later)
        .filter_map(|(start, successor)| {
            let (start, end) = (start?, successor.or(all.last())?);
            Some(gap(
                start,
                end,
                Some(end.at_us - start.at_us),
                successor.is_none(),
            ))
        });
    gaps.filter(|gap| gap.at_least_us > Some(0)).collect()
}

fn logged_gaps<'a>(incident: &Incident<'a>) -> Vec<Gap<'a>> {
    let index = &incident.index;
    let mut gaps = shared_absences(incident);
    if index.has_majority() {
        let between = incident.tenures.windows(2);
        let between: Vec<Gap<'a>> = between
            .filter_map(|pair| between_leaders(incident, &pair[0], &pair[1], &gaps))
            .collect();
        gaps.extend(between);
    }
    // Every election takes a moment, even a planned one.
    gaps.retain(|gap| gap.is_open || gap.at_least_us.is_none_or(|us| 2 * us >= index.timeout_us));

    // Both methods may have found the same period. Keep the better bound.
    gaps.sort_by_key(|gap| gap.start.order);
    let mut distinct: Vec<Gap<'a>> = Vec::new();
    for gap in gaps {
        match distinct
            .last_mut()
            .filter(|last| gap.start.order < last.end.order)
        {
            Some(last) if gap.at_least_us > last.at_least_us => *last = gap,
            Some(_) => {}
            None => distinct.push(gap),
        }
    }
    distinct
}

/// Returns the gap between two leaders, if no third one can have led in the meantime.
fn between_leaders<'a>(
    incident: &Incident<'a>,
    old: &Tenure<'a>,
    new: &Tenure<'a>,
    absences: &[Gap<'a>],
) -> Option<Gap<'a>> {
    let index = &incident.index;
    let start = old.end.filter(|_| new.is_own())?;
    let soon_us = start.at_us + 5 * index.timeout_us;
    // A longer gap must show campaigns, or else it may be a difference of time zones.
    let is_brief = new.start.at_us - start.at_us <= 10 * index.timeout_us;
    let is_next_term = is_brief && old.term.is_some_and(|term| Some(term + 1) == new.term);
    let winner = incident.streak_before(new.member, new.start);
    let winner_waited = winner
        .is_some_and(|streak| streak.end.order == new.start.order && streak.start.at_us <= soon_us);
    let absence = absences[..absences.partition_point(|gap| gap.start.at_us <= soon_us)].last();
    let majority_waited =
        absence.is_some_and(|gap| gap.end.at_us + index.timeout_us >= new.start.at_us);
    if !(is_next_term || winner_waited || majority_waited) {
        return None;
    }
    let at_least_us = index.clocks.at_least_us(start, new.start)?;
    Some(gap(start, new.start, Some(at_least_us), false))
}

/// Returns the periods in which enough members were down or knew no leader.
fn shared_absences<'a>(incident: &Incident<'a>) -> Vec<Gap<'a>> {
    let index = &incident.index;
    let has_majority = index.has_majority();
    let mut changes: Vec<(&Observation, bool, Absence<'a>)> = Vec::new();
    for absence in absences(incident, has_majority) {
        changes.push((absence.start, false, absence));
        changes.extend(absence.end.map(|end| (end, true, absence)));
    }
    changes.sort_by_key(|&(line, is_end, _)| (line.order, is_end));

    let mut gaps = Vec::new();
    let mut active: Vec<Absence<'a>> = Vec::new();
    // The line with which the current gap began, and the absences at that time.
    let mut begun: Option<(&Observation, Vec<Absence<'a>>)> = None;
    for (line, is_end, absence) in changes {
        let before = active.clone();
        if is_end {
            active.retain(|other| {
                (other.member, other.start.order) != (absence.member, absence.start.order)
            });
        } else {
            active.push(absence);
        }
        let absent: MemberSet = active.iter().map(|absence| absence.member).collect();
        let voters = index.voters(line.at_us);
        let is_leaderless = if has_majority {
            absent
                .intersection(voters.union(index.input.anonymous))
                .len()
                >= voters.majority().max(index.logged.majority())
        } else {
            absent == index.logged
        };
        if is_leaderless && begun.is_none() {
            begun = Some((line, active.clone()));
        } else if let Some((start, first)) = begun.take_if(|_| !is_leaderless) {
            gaps.extend(bounded_gap(
                incident,
                start,
                line,
                &first,
                &before,
                absence.is_open,
            ));
        }
    }
    if let (Some((start, first)), Some(end)) = (begun, index.input.list.last()) {
        gaps.extend(bounded_gap(incident, start, end, &first, &active, true));
    }
    gaps
}

/// Returns the gap from `start` to `end`, given the absences at these two times.
fn bounded_gap<'a>(
    incident: &Incident<'a>,
    mut start: &'a Observation,
    mut end: &'a Observation,
    first: &[Absence<'a>],
    last: &[Absence<'a>],
    mut is_open: bool,
) -> Option<Gap<'a>> {
    let index = &incident.index;
    // If a majority is down, the leader may be among the rest and not have noticed yet.
    let has_ended = incident
        .tenure_before(end)
        .is_some_and(|tenure| tenure.end.is_some_and(|line| line.order <= end.order));
    let is_streak = |absence: &Absence<'_>| absence.start.member == absence.member;
    if !has_ended && !last.iter().any(is_streak) {
        return None;
    }
    if let Some(tenure) = incident
        .tenure_before(start)
        .filter(|_| index.has_majority())
    {
        // A leader keeps its role until it notices that the majority is gone.
        let has_role = |line: &&Observation| line.order > start.order;
        let ending = tenure.end.filter(has_role).or(tenure
            .last_line
            .filter(|line| tenure.end.is_none() && tenure.step_down.is_none() && has_role(line)));
        start = ending.unwrap_or(start);
    }
    let begun = incident
        .tenures
        .partition_point(|tenure| tenure.start.order <= start.order);
    if let Some(next) = incident.tenures.get(begun) {
        is_open = false;
        if next.start.order < end.order {
            end = next.start;
        }
    }
    if end.order <= start.order && !is_open {
        return None;
    }
    // With skew, any of the absences may have been the last to begin or the first to end.
    let mut at_least_us = index.clocks.at_least_us(start, end);
    for earlier in first.iter().map(|absence| absence.start).chain([start]) {
        for later in last.iter().filter_map(|absence| absence.end).chain([end]) {
            at_least_us = at_least_us.min(index.clocks.at_least_us(earlier, later));
        }
    }
    let is_one_clock = first.len() == 1;
    let is_certain = is_one_clock || at_least_us >= Some(0);
    (is_certain && start.order <= end.order).then(|| gap(start, end, at_least_us, is_open))
}

fn absences<'a>(incident: &Incident<'a>, has_majority: bool) -> Vec<Absence<'a>> {
    let index = &incident.index;
    let mut absences = Vec::new();
    for member in index.members.iter() {
        let streaks = &incident.streaks[member.index()];
        absences.extend(streaks.iter().map(|streak| Absence {
            member,
            start: streak.start,
            end: Some(streak.end),
            is_open: streak.is_open,
        }));
        // The writer of an anonymous log would be counted twice.
        if !has_majority || !index.input.anonymous.is_empty() {
            continue;
        }
        for outage in incident.outages[member.index()]
            .iter()
            .filter(|outage| outage.is_confirmed)
        {
            // A member that has just started knows no leader either, until it campaigns.
            let end = outage.end.map(|end| {
                let next =
                    streaks.get(streaks.partition_point(|streak| streak.start.order < end.order));
                let is_soon =
                    |start: &&Observation| start.at_us - end.at_us <= 3 * index.timeout_us;
                next.map(|streak| streak.start)
                    .filter(is_soon)
                    .unwrap_or(end)
            });
            let (start, is_open) = (outage.start, false);
            absences.push(Absence {
                member,
                start,
                end,
                is_open,
            });
        }
    }
    absences
}

fn gap<'a>(
    start: &'a Observation,
    end: &'a Observation,
    at_least_us: Option<i64>,
    is_open: bool,
) -> Gap<'a> {
    Gap {
        start,
        end,
        at_least_us,
        is_open,
        is_startup: false,
    }
}
