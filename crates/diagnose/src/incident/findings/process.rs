//! Restates what members have logged about their own process and disk.

use super::{FindingKind, Findings, Occurrence};
use crate::incident::index::Index;
use crate::incident::windows::{MOMENT, NEARBY_US, STALL};
use crate::incident::words::{duration, times};
use crate::incident::{Incident, bursts};
use crate::observation::{Kind, MemberId, MemberSet, Observation};

/// Returns the lines of `member` in the time range that `is_wanted` selects.
fn select<'a>(
    index: &Index<'a>,
    member: MemberId,
    is_wanted: impl Fn(&Observation) -> bool,
) -> Vec<&'a Observation> {
    let lines = index.own(member).iter().copied();
    lines
        .filter(|line| index.is_in_range(line) && is_wanted(line))
        .collect()
}

fn slowest<'a>(lines: &[&'a Observation]) -> Option<&'a Observation> {
    lines.iter().copied().max_by_key(|line| line.duration_us)
}

pub(super) fn fatal_errors<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        if let [first, .., last] | [first @ last] = select(index, member, Observation::is_fatal)[..]
        {
            let text = format!("{} logged a fatal error", index.name(member));
            findings.push(Occurrence::new(
                FindingKind::Fatal,
                MemberSet::of(member),
                vec![first, last],
                text,
            ));
        }
    }
}

/// Finds the Vault servers that were sealed when they last logged their state.
pub(super) fn seals<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for (kind, event) in [(Kind::SealedLaunch, "start"), (Kind::Sealed, "seal")] {
        let mut lines = Vec::new();
        for member in index.logged.iter() {
            let outage = incident.outages[member.index()].last();
            let mut own = index.own(member).iter().copied();
            let state = own.rfind(|line| {
                matches!(
                    line.kind,
                    Kind::SealedLaunch | Kind::Sealed | Kind::Unsealed
                )
            });
            if outage
                .is_some_and(|outage| outage.is_certain && outage.end.is_none() && !outage.is_stop)
            {
                lines.extend(state.filter(|line| line.kind == kind));
            }
        }
        if lines.is_empty() {
            continue;
        }

        let members = lines.iter().map(|line| line.member).collect();
        let text = format!(
            "No line shows that {} unsealed after the last {event}",
            index.names_were(members)
        );
        let found = Occurrence::new(FindingKind::Sealed, members, lines, text);
        findings.push(Occurrence {
            until_us: i64::MAX,
            ..found
        });
    }
}

pub(super) fn slow_disks<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        let syncs = select(index, member, |line| {
            line.kind == Kind::SlowSync && line.duration_us > 0
        });
        for burst in bursts(&syncs, NEARBY_US) {
            let Some(worst) = slowest(burst) else {
                continue;
            };
            let text = format!(
                "{} logged a slow write to its disk {}; the slowest took {}",
                index.name(member),
                times(burst.len()),
                duration(worst.duration_us)
            );
            let found = Occurrence::new(
                FindingKind::SlowDisk,
                MemberSet::of(member),
                vec![worst],
                text,
            );
            findings.push(found.covering(
                burst[0].at_us - burst[0].duration_us,
                burst[burst.len() - 1].at_us,
            ));
        }
    }
}

pub(super) fn late_heartbeats<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        let name = index.name(member);
        let lines = select(index, member, |line| line.kind == Kind::LateHeartbeat);
        let mut minor = Vec::new();
        // A leader logs one delay for each follower.
        for burst in bursts(&lines, index.us(MOMENT)) {
            let Some(line) = slowest(burst) else { continue };
            let since_us = line.at_us - line.duration_us;
            if findings.has(&[FindingKind::SlowDisk], member, since_us, line.at_us) {
                continue;
            }
            if line.duration_us < index.us(STALL) {
                minor.extend(burst);
                continue;
            }
            let text = format!(
                "{name} stalled as leader, and sent a heartbeat {} late",
                duration(line.duration_us)
            );
            let found = Occurrence::new(
                FindingKind::Stalled,
                MemberSet::of(member),
                vec![line],
                text,
            );
            findings.push(found.covering(since_us, line.at_us));
        }

        if let [first, .., last] = minor[..]
            && index.is_apart(first, last, index.us(MOMENT))
        {
            let text = format!("{name} repeatedly sent heartbeats late");
            let evidence = [first, last].into_iter().chain(slowest(&minor)).collect();
            findings.push(Occurrence::new(
                FindingKind::LateHeartbeats,
                MemberSet::of(member),
                evidence,
                text,
            ));
        }
    }
}

/// Finds the restarts before which no shutdown was logged.
pub(super) fn restarts<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        let outages = incident.outages[member.index()]
            .iter()
            .filter(|outage| !outage.is_stop);
        let restarts = outages.filter_map(|outage| outage.restart);
        let restarts: Vec<&Observation> = restarts.filter(|line| index.is_in_range(line)).collect();
        if let [first, .., last] | [first @ last] = restarts[..] {
            let text = format!(
                "{} restarted {} without a recognized shutdown",
                index.name(member),
                times(restarts.len())
            );
            findings.push(Occurrence::new(
                FindingKind::Restart,
                MemberSet::of(member),
                vec![first, last],
                text,
            ));
        }
    }
}
