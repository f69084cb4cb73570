//! Finds slow disks, stalls and outages.

use super::{FindingKind, Findings, NOT_RUNNING, Occurrence};
use crate::incident::index::{Index, window};
use crate::incident::outages::{ERROR_INTERVAL_US, Outage};
use crate::incident::words::{duration, times};
use crate::incident::{Incident, bursts};
use crate::observation::{
    ConnectionError, Kind, MemberId, MemberSet, Observation, SECOND_US, System,
};

const CHECK_HOST: &str =
    "Look for CPU throttling, swapping, a slow disk or a paused VM at these times.";

fn own_of_kind<'a>(index: &Index<'a>, member: MemberId, kind: Kind) -> Vec<&'a Observation> {
    let lines = index.own(member).iter().copied();
    lines.filter(|line| line.kind == kind).collect()
}

pub(super) fn slow_disks<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        let name = index.name(member);
        let mut syncs = own_of_kind(index, member, Kind::SlowSync);
        syncs.retain(|line| line.duration_us >= index.timeout_us.min(SECOND_US));
        for burst in syncs.chunk_by(|earlier, later| {
            later.at_us - later.duration_us - earlier.at_us <= 5 * index.timeout_us
        }) {
            let worst = burst
                .iter()
                .copied()
                .max_by_key(|line| line.duration_us)
                .unwrap_or(burst[0]);
            let length = duration(worst.duration_us);
            let text = match burst.len() {
                1 => format!("the disk of {name} took {length} for one write"),
                count => format!(
                    "the disk of {name} took up to {length} for a write, and was slow {count} times"
                ),
            };
            let suggestion = format!(
                "Give {name} a faster or dedicated disk. A longer election timeout only hides the delay."
            );
            let found = Occurrence::new(
                FindingKind::SlowDisk,
                MemberSet::of(member),
                vec![worst],
                text,
                suggestion,
            );
            findings.push(found.covering(
                burst[0].at_us - burst[0].duration_us,
                burst[burst.len() - 1].at_us,
            ));
        }
    }
}

/// Finds the stalls that a member has measured itself.
pub(super) fn late_heartbeats<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        let (name, members) = (index.name(member), MemberSet::of(member));
        let mut lines = own_of_kind(index, member, Kind::LateHeartbeat);
        lines.extend(own_of_kind(index, member, Kind::Pause));
        let mut minor = Vec::new();
        // A leader logs one delay for each follower.
        for line in bursts(&lines, index.timeout_us / 10).map(|burst| burst[0]) {
            let since_us = line.at_us - line.duration_us;
            if line.kind == Kind::LateHeartbeat
                && findings.has(NOT_RUNNING, member, since_us, line.at_us)
            {
                continue;
            }
            if 5 * line.duration_us >= 4 * index.timeout_us {
                let role = if line.kind == Kind::Pause {
                    ""
                } else {
                    " while it led"
                };
                let text = format!(
                    "{name} stalled for {}{role}",
                    index.at_least(line.duration_us)
                );
                let found =
                    Occurrence::new(FindingKind::Stalled, members, vec![line], text, CHECK_HOST);
                findings.push(found.covering(since_us, line.at_us));
            } else if line.kind == Kind::LateHeartbeat {
                minor.push(line);
            }
        }
        if let [first, .., last] = minor[..] {
            let worst = minor
                .iter()
                .copied()
                .max_by_key(|line| line.duration_us)
                .unwrap_or(first);
            let (count, length) = (times(minor.len()), duration(worst.duration_us));
            let text = format!("{name} sent heartbeats late {count}, by up to {length}");
            let suggestion = format!("Check the disk latency and the CPU load of {name}.");
            let found = Occurrence::new(
                FindingKind::LateHeartbeats,
                members,
                vec![worst],
                text,
                suggestion,
            );
            findings.push(found.covering(first.at_us, last.at_us));
        }
    }
}

/// Finds the stalls in which a member logged nothing, although a timer should have expired.
pub(super) fn silent_stalls<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    // A program that embeds a library may have disabled the timers in question.
    if index.input.system != System::Hashicorp && index.input.timeout_us.is_none() {
        return;
    }
    for wake in index
        .input
        .list
        .iter()
        .filter(|line| 2 * line.silence_us >= 3 * index.timeout_us)
    {
        let member = wake.member;
        let Some((cause, timeouts)) = unnoticed_event(incident, wake) else {
            continue;
        };
        let bound_us = index
            .clocks
            .at_least_us(cause, wake)
            .unwrap_or(0)
            .min(wake.silence_us);
        let since_us = wake.at_us - bound_us;
        let outages = &incident.outages[member.index()];
        let outage =
            outages[..outages.partition_point(|outage| outage.start.order < wake.order)].last();
        let was_down =
            outage.is_some_and(|outage| outage.end.is_none_or(|end| end.at_us >= since_us));
        if bound_us < timeouts * index.timeout_us
            || was_down
            || findings.has(NOT_RUNNING, member, since_us, wake.at_us)
        {
            continue;
        }
        // The member may have run for a part of that time, up to the expiry of its timer.
        let stalled_us = bound_us - timeouts * index.timeout_us;
        let mut text = format!("{} stalled", index.name(member));
        if stalled_us >= index.timeout_us {
            text = format!("{text} for {}", index.at_least(stalled_us));
        }
        let found = Occurrence::new(
            FindingKind::Stalled,
            MemberSet::of(member),
            vec![cause, wake],
            text,
            CHECK_HOST,
        );
        findings.push(found.covering(since_us - 2 * index.timeout_us, wake.at_us));
    }
}

/// Returns an event that the writer of `wake` would have noticed if it had been running, and the
/// number of election timeouts after which that is certain.
fn unnoticed_event<'a>(
    incident: &Incident<'a>,
    wake: &Observation,
) -> Option<(&'a Observation, i64)> {
    let index = &incident.index;
    let position = incident
        .tenures
        .partition_point(|tenure| tenure.start.order < wake.order);
    let mut recent = incident.tenures[..position].iter().rev().take(16);
    // A leader that has lost its majority steps down by itself.
    let own = recent.find(|tenure| {
        tenure
            .step_down
            .is_some_and(|line| line.order == wake.order)
    });
    if let Some(tenure) = own {
        // A process that has just started also enters the follower state.
        return tenure
            .successor
            .filter(|_| wake.kind != Kind::Follower)
            .map(|successor| (successor, 2));
    }
    // A voter that hears no leader campaigns.
    let tenure = incident.tenures[..position]
        .last()
        .filter(|tenure| tenure.member != wake.member)?;
    let is_campaign = matches!(wake.kind, Kind::LostLeader | Kind::Campaign(_));
    let is_voter = index
        .listed_voters(wake.at_us)
        .is_some_and(|voters| voters.contains(wake.member));
    if let Some(end) = tenure.end.filter(|end| end.order < wake.order) {
        // A leader whose log is missing may have followed.
        let knew_none = incident.gaps.iter().any(|gap| {
            gap.start.order <= wake.order && gap.end.at_us + index.timeout_us >= wake.at_us
        });
        // On a slow network, heartbeats keep arriving for a while after the leader's end.
        return ((is_campaign || is_voter) && knew_none).then_some((end, 5));
    }
    let about = window(
        index.about(wake.member),
        wake.at_us - wake.silence_us,
        wake.at_us,
    );
    let by_leader = about
        .iter()
        .rev()
        .filter(|line| line.member == tenure.member);
    let timeouts = by_leader.take_while(|line| line.kind != Kind::Reachable);
    let timeouts = timeouts.filter(|line| line.kind == Kind::Unreachable(ConnectionError::Timeout));
    let first = timeouts
        .last()
        .filter(|line| line.duration_us > 0 && is_campaign)?;
    Some((first, 3))
}

pub(super) fn outages<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.members.iter() {
        let outages = incident.outages[member.index()].iter();
        let outages: Vec<&Outage<'a>> = outages
            .filter(|outage| outage.stop.is_none() && !is_removed(index, member, outage))
            .filter(|outage| !follows_transfer(index, member, outage))
            .collect();
        let is_related = |earlier: &&Outage<'_>, later: &&Outage<'_>| {
            earlier
                .end
                .is_some_and(|end| later.start.at_us - end.at_us <= 20 * ERROR_INTERVAL_US)
        };
        for series in outages.chunk_by(is_related) {
            let restarts: Vec<&Observation> =
                series.iter().filter_map(|outage| outage.end).collect();
            if let [first, _, .., last] = restarts[..]
                && index.logged.contains(member)
            {
                let name = index.name(member);
                let text = format!("{name} restarted {}", times(restarts.len()));
                let suggestion =
                    format!("Find out what ends {name}: an OOM kill, a liveness probe or a panic.");
                let evidence = vec![series[0].start, first, last];
                let found = Occurrence::new(
                    FindingKind::RestartLoop,
                    MemberSet::of(member),
                    evidence,
                    text,
                    suggestion,
                );
                let end = series[series.len() - 1].end;
                findings.push(found.covering(first.at_us, end.map_or(i64::MAX, |end| end.at_us)));
            } else {
                for outage in series {
                    findings.push(down(index, member, outage));
                }
            }
        }
    }
}

/// Returns whether the outage follows the member's removal.
fn is_removed(index: &Index<'_>, member: MemberId, outage: &Outage<'_>) -> bool {
    let at_us = outage.start.at_us + index.timeout_us.min(SECOND_US);
    !index.is_simulated() && index.is_removed(member, at_us)
}

/// Returns whether a member whose log is missing has handed over its role just before the outage,
/// as etcd does when it shuts down, and has returned.
fn follows_transfer(index: &Index<'_>, member: MemberId, outage: &Outage<'_>) -> bool {
    let at_us = outage.start.at_us;
    let mut recent = window(index.about(member), at_us - index.timeout_us, at_us).iter();
    !index.logged.contains(member)
        && outage.end.is_some()
        && recent.any(|line| line.kind == Kind::Transfer)
}

fn down<'a>(index: &Index<'a>, member: MemberId, outage: &Outage<'a>) -> Occurrence<'a> {
    let name = index.name(member);
    let has_restart = outage.end.is_some() && index.logged.contains(member);
    let mut text = match (
        outage.is_confirmed,
        index.logged.contains(member),
        outage.refusal,
    ) {
        (false, ..) => format!("{name} restarted"),
        (true, true, _) => format!("{name} was down"),
        (true, false, Some(_)) => format!("{name} refused connections"),
        (true, false, None) => format!("{name} closed its connections"),
    };
    if let Some(us) = outage.at_least_us.filter(|&us| us > 0) {
        text = format!("{text} for {}", index.at_least(us));
    }
    if outage.end.is_none() {
        text.push_str(if index.is_simulated() {
            " until the end"
        } else {
            ", and no line shows its return"
        });
    }
    let mut evidence = Vec::from_iter(outage.refusal);
    evidence.extend(outage.is_confirmed.then_some(outage.start));
    evidence.extend(outage.end.filter(|_| has_restart));
    let suggestion =
        format!("Find out why {name} was not running, or not listening at its address.");
    let found = Occurrence::new(
        FindingKind::Down,
        MemberSet::of(member),
        evidence,
        text,
        suggestion,
    );
    found.covering(
        outage.start.at_us,
        outage.end.map_or(i64::MAX, |end| end.at_us),
    )
}
