//! The periods without a leader.
//!
//! Logs show such a period in two ways: as the time from the end of one leader to the election of
//! the next, or as a time in which a majority followed no leader. If the logs are not those of a
//! majority, a gap only means that some members knew no leader.

use super::Incident;
use super::index::{Index, window};
use super::leaders::Tenure;
use super::outages::Outage;
use super::windows::{DETECTION, ELECTION, FAILOVER, MOMENT};
use crate::observation::{Answer, Kind, MemberId, MemberSet, Observation};

/// The term of the first election. The initial configuration takes up term 1.
const FIRST_TERM: u64 = 2;

/// A period without a leader.
#[derive(Debug)]
pub(super) struct Gap<'a> {
    pub(super) start: &'a Observation,
    pub(super) end: &'a Observation,
    /// A lower bound on the duration, which is zero if the timestamps give none.
    pub(super) at_least_us: i64,
    /// Whether the period lasts to the end of a log, and no leader follows.
    pub(super) is_open: bool,
}

/// A period in which one member followed no leader.
#[derive(Clone, Copy)]
struct Absence<'a> {
    member: MemberId,
    start: &'a Observation,
    end: &'a Observation,
    /// Whether the member's own log shows it.
    is_certain: bool,
    is_open: bool,
}

/// Returns the gaps. If they are not those of the cluster, also returns whose they are.
pub(super) fn gaps<'a>(incident: &Incident<'a>) -> (Vec<Gap<'a>>, Option<MemberSet>) {
    let index = &incident.index;
    let shared = shared_gaps(incident);

    // The other logs may be silent, as those of frozen members are. Then one member's view remains.
    if shared.is_empty() {
        let own = index
            .logged
            .iter()
            .map(|member| (own_gaps(incident, member), Some(MemberSet::of(member))));
        let own = own.filter(|(gaps, _)| !gaps.is_empty());
        if let Some(longest) =
            own.max_by_key(|(gaps, _)| gaps.iter().map(|gap| gap.at_least_us).sum::<i64>())
        {
            return longest;
        }
    }
    (shared, (!index.has_majority()).then_some(index.logged))
}

/// Returns the long periods in which `member` knew no leader, and no log shows one.
fn own_gaps<'a>(incident: &Incident<'a>, member: MemberId) -> Vec<Gap<'a>> {
    let index = &incident.index;
    let mut gaps = Vec::new();
    for streak in &incident.streaks[member.index()] {
        let earlier = incident.tenures_before(streak.start);
        let next = incident.tenures.get(earlier.len());
        // A voter that still refuses the member after it would have noticed a failure has a leader.
        let answers = window(
            index.about(member),
            streak.start.at_us + index.us(DETECTION),
            streak.end.at_us - index.us(DETECTION),
        );
        let is_led = answers
            .iter()
            .any(|line| line.kind == Kind::Vote(Answer::HasLeader))
            || earlier
                .last()
                .is_some_and(|tenure| tenure.until_us > streak.start.at_us)
            || next.is_some_and(|next| next.start.at_us < streak.end.at_us - index.us(MOMENT));
        // The first member of a new cluster campaigns until the others have started.
        let is_new = earlier.is_empty()
            && next.is_some_and(|next| next.is_own() && next.term == Some(FIRST_TERM));
        let at_least_us = index
            .clocks
            .at_least_us(streak.start, streak.end)
            .unwrap_or(0);

        if !is_led && !is_new && at_least_us >= index.us(DETECTION) && index.is_in_range(streak.end)
        {
            gaps.push(Gap {
                start: streak.start,
                end: streak.end,
                at_least_us,
                is_open: streak.is_open && next.is_none(),
            });
        }
    }
    gaps
}

fn shared_gaps<'a>(incident: &Incident<'a>) -> Vec<Gap<'a>> {
    let index = &incident.index;
    let mut gaps = shared_absences(incident);
    if index.has_majority() {
        let pairs = incident.tenures.windows(2);
        gaps.extend(pairs.filter_map(|pair| between_leaders(incident, &pair[0], &pair[1])));
    }
    gaps.retain(|gap| gap.is_open || gap.at_least_us >= index.us(MOMENT));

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
    if distinct
        .first()
        .is_some_and(|gap| is_first_election(incident, gap))
    {
        distinct.remove(0);
    }
    distinct.retain(|gap| index.is_in_range(gap.end));
    distinct
}

/// Returns whether a gap is only the ordinary election after the members have started.
fn is_first_election(incident: &Incident<'_>, gap: &Gap<'_>) -> bool {
    let index = &incident.index;
    let before = index.between(gap.start.at_us - index.us(ELECTION), gap.start.at_us);
    !gap.is_open
        && incident.tenure_before(gap.start).is_none()
        && before.iter().any(|line| line.is_launch)
        && gap.end.at_us - gap.start.at_us <= index.us(ELECTION)
}

/// Returns the gap between two leaders, if no third one can have led in the meantime.
fn between_leaders<'a>(
    incident: &Incident<'a>,
    old: &Tenure<'a>,
    new: &Tenure<'a>,
) -> Option<Gap<'a>> {
    let index = &incident.index;
    let start = old.end?;
    let end = new.start;
    let is_next_term = old.term.is_some_and(|term| Some(term + 1) == new.term);
    let witnesses = index
        .covering(start.at_us, end.at_us)
        .union(MemberSet::of(old.member));
    let is_witnessed =
        index.has_all_logs() && index.voters(start.at_us).without(witnesses).is_empty();
    if !new.is_own() || !(is_next_term || is_witnessed) || has_rival(incident, start) {
        return None;
    }

    // A long gap must show in the winner's log, or else it may be a difference of time zones.
    let reach_us = index.us(FAILOVER);
    let nearby = window(
        index.own(new.member),
        start.at_us - reach_us,
        start.at_us + reach_us,
    );
    if !nearby.iter().any(|line| line.is_recognized()) {
        return None;
    }
    let at_least_us = index.clocks.at_least_us(start, end)?;
    Some(Gap {
        start,
        end,
        at_least_us,
        is_open: false,
    })
}

/// Returns whether the leader before the newest may still lead, as in a cluster that was split by force.
fn has_rival(incident: &Incident<'_>, line: &Observation) -> bool {
    let [.., rival, newest] = incident.tenures_before(line) else {
        return false;
    };
    rival.end.is_none()
        && rival.step_down.is_none()
        && newest.term.is_some()
        && rival.term >= newest.term
}

/// Returns the periods in which enough members followed no leader.
fn shared_absences<'a>(incident: &Incident<'a>) -> Vec<Gap<'a>> {
    let mut changes: Vec<(&Observation, bool, Absence<'a>)> = Vec::new();
    for absence in absences(incident) {
        changes.extend([
            (absence.start, false, absence),
            (absence.end, true, absence),
        ]);
    }
    changes.sort_by_key(|&(line, is_end, _)| (line.order, is_end));

    let mut gaps = Vec::new();
    let mut active: Vec<Absence<'a>> = Vec::new();
    // The line with which the current gap began, and the absences at that time.
    let mut begun: Option<(&Observation, Vec<Absence<'a>>)> = None;
    for (line, is_end, absence) in changes {
        let before = active.clone();
        if is_end {
            active.retain(|other| (other.member, other.end.order) != (absence.member, line.order));
        } else {
            active.push(absence);
        }

        if is_leaderless(&incident.index, &active, line.at_us) {
            begun.get_or_insert_with(|| (line, active.clone()));
        } else if let Some((start, first)) = begun.take() {
            let gap = Gap {
                start,
                end: line,
                at_least_us: 0,
                is_open: absence.is_open,
            };
            gaps.extend(narrow(incident, gap, &first, &before));
        }
    }
    gaps
}

fn is_leaderless(index: &Index<'_>, absences: &[Absence<'_>], at_us: i64) -> bool {
    let certain = absences.iter().filter(|absence| absence.is_certain);
    let certain: MemberSet = certain.map(|absence| absence.member).collect();
    if certain.is_empty() || !index.has_majority() {
        return certain == index.logged;
    }

    // A silent member behind a firewall may follow a leader, unless nobody is left to be one.
    let voters = index.voters(at_us);
    let all: MemberSet = absences.iter().map(|absence| absence.member).collect();
    if voters.union(index.logged).without(all).is_empty() {
        return true;
    }
    certain.intersection(voters).len() >= voters.majority().max(index.logged.majority())
}

/// Removes any leader's time from `gap`, and bounds its duration. `first` and `last` are the
/// absences at its two ends.
fn narrow<'a>(
    incident: &Incident<'a>,
    mut gap: Gap<'a>,
    first: &[Absence<'a>],
    last: &[Absence<'a>],
) -> Option<Gap<'a>> {
    let index = &incident.index;
    let earlier = incident.tenures_before(gap.start);
    if let Some(next) = incident.tenures.get(earlier.len()) {
        gap.is_open = false;
        if next.start.order < gap.end.order {
            gap.end = next.start;
        }
    }

    // A leader keeps its role until it notices that the majority is gone. If it never does, and has
    // not logged a stall that explains why, then the voters are not those that we assume.
    if let Some(tenure) = earlier.last().filter(|tenure| tenure.is_own()) {
        if let Some(end) = tenure.end.filter(|end| end.order <= gap.end.order) {
            if end.order > gap.start.order {
                gap.start = end;
            }
        } else if tenure.last_line.order > gap.start.order
            && !index.has_stalled(tenure.member, gap.start.at_us, gap.end.at_us)
        {
            return None;
        }
    }

    // With skew, any of the absences may have been the last to begin or the first to end.
    let mut at_least_us = Some(i64::MAX);
    for earlier in first.iter().map(|absence| absence.start).chain([gap.start]) {
        for later in last.iter().map(|absence| absence.end).chain([gap.end]) {
            at_least_us = at_least_us.min(index.clocks.at_least_us(earlier, later));
        }
    }
    gap.at_least_us = at_least_us.unwrap_or(0).max(0);
    let is_one_clock = first.len() == 1;
    (gap.start.order <= gap.end.order && (is_one_clock || gap.at_least_us > 0)).then_some(gap)
}

fn absences<'a>(incident: &Incident<'a>) -> Vec<Absence<'a>> {
    let index = &incident.index;
    let mut absences = Vec::new();
    for member in index.logged.iter() {
        absences.extend(
            incident.streaks[member.index()]
                .iter()
                .map(|streak| Absence {
                    member,
                    start: streak.start,
                    end: streak.end,
                    is_certain: true,
                    is_open: streak.is_open,
                }),
        );

        // That a stopped minority knew no leader goes without saying.
        if index.has_majority() {
            let outages = incident.outages[member.index()].iter();
            let timed = outages.filter(|outage| outage.start.has_time());
            absences.extend(timed.filter_map(|outage| during_outage(incident, member, outage)));
        }
    }
    absences
}

fn during_outage<'a>(
    incident: &Incident<'a>,
    member: MemberId,
    outage: &Outage<'a>,
) -> Option<Absence<'a>> {
    let index = &incident.index;
    let mut end = outage.end.or(index.input.list.last())?;

    // A member that starts and then campaigns, without naming a leader, has had none in between.
    let streaks = &incident.streaks[member.index()];
    if let Some(next) =
        streaks.get(streaks.partition_point(|streak| streak.start.order < end.order))
        && next.start.peer.is_none()
        && next.start.at_us - end.at_us <= index.us(DETECTION)
    {
        end = next.start;
    }
    Some(Absence {
        member,
        start: outage.start,
        end,
        is_certain: outage.is_certain,
        is_open: outage.end.is_none(),
    })
}
