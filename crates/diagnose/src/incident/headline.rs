//! Relates the findings to the losses of a leader, and sums up the incident in one sentence.
//!
//! The headline gives a finding as the cause only if it coincides with the loss, and concerns that
//! leader, a voter that the election needed, or the whole cluster.

use super::Incident;
use super::findings::{FindingKind, Occurrence};
use super::index::window;
use super::outages::ERROR_INTERVAL_US;
use super::words::{sentence, times};
use crate::observation::{Answer, Kind, MemberId, MemberSet, Observation};

/// Number of election timeouts that an undisturbed election rarely takes.
const LONG_ELECTION_TIMEOUTS: i64 = 4;

/// A period without a leader, or a change of leader that was too quick to be one.
pub(super) struct Loss<'a> {
    /// The leader that was lost, if it is known.
    leader: Option<MemberId>,
    start: &'a Observation,
    end: &'a Observation,
    is_gap: bool,
    /// Whether a shutdown, a transfer, a removal or an operator explains it.
    is_planned: bool,
}

pub(super) fn losses<'a>(incident: &Incident<'a>) -> Vec<Loss<'a>> {
    let index = &incident.index;
    let mut losses = Vec::new();
    for gap in incident.gaps.iter().filter(|gap| !gap.is_startup) {
        // An excerpt names the leader only when it is lost.
        let own = window(
            index.own(gap.start.member),
            gap.start.at_us,
            gap.start.at_us + index.timeout_us,
        );
        let named = own.iter().find_map(|line| match line.kind {
            Kind::QuorumLost => Some(line.member),
            Kind::LostLeader => line.peer,
            _ => None,
        });
        let known = incident
            .tenure_before(gap.start)
            .map(|tenure| tenure.member);
        losses.push(Loss {
            leader: if index.has_majority() {
                known.or(named)
            } else {
                named.or(known)
            },
            start: gap.start,
            end: gap.end,
            is_gap: true,
            is_planned: false,
        });
    }
    if let Some((first, line)) = incident.tenures.first().zip(predecessor(incident))
        && incident
            .gaps
            .first()
            .is_none_or(|gap| gap.start.order > first.start.order)
    {
        losses.push(Loss {
            leader: line.peer,
            start: line,
            end: first.start,
            is_gap: false,
            is_planned: false,
        });
    }
    for tenure in &incident.tenures {
        let Some(end) = tenure.successor else {
            continue;
        };
        let gaps = &incident.gaps[..incident
            .gaps
            .partition_point(|gap| gap.start.order <= end.order)];
        if gaps
            .last()
            .is_none_or(|gap| gap.start.order < tenure.start.order)
        {
            let (leader, start) = (Some(tenure.member), tenure.end.unwrap_or(end));
            losses.push(Loss {
                leader,
                start,
                end,
                is_gap: false,
                is_planned: false,
            });
        }
    }
    if let Some((last, line)) = incident.tenures.last().zip(final_doubt(incident))
        && incident
            .gaps
            .last()
            .is_none_or(|gap| gap.end.order < line.order)
    {
        losses.push(Loss {
            leader: Some(last.member),
            start: line,
            end: line,
            is_gap: false,
            is_planned: false,
        });
    }
    for loss in &mut losses {
        loss.is_planned = is_planned(incident, loss);
    }
    losses
}

/// Returns a line after which the logs no longer show that the last leader leads.
pub(super) fn final_doubt<'a>(incident: &Incident<'a>) -> Option<&'a Observation> {
    let last = incident.tenures.last()?;
    let outage = incident.outages[last.member.index()].last();
    let stop = outage
        .and_then(|outage| outage.stop)
        .filter(|stop| stop.order > last.start.order);
    if incident.index.is_simulated() || last.end.or(stop).is_some() {
        return last.end.or(stop);
    }
    let streaks = incident.streaks.iter().filter_map(|streaks| streaks.last());
    let mut unresolved = streaks.filter(|streak| {
        streak.end.kind != Kind::Leader && incident.index.precedes(last.start, streak.start)
    });
    let streak = unresolved.find(|streak| {
        // A voter that refuses the candidate may still hear the leader.
        let recent = streak.rounds.get(streak.rounds.len().saturating_sub(2));
        let since_us = recent.map_or(i64::MAX, |round| round.line.at_us);
        let mut answers = window(
            incident.index.about(streak.start.member),
            since_us,
            i64::MAX,
        )
        .iter();
        let is_refused = answers.any(|line| line.kind == Kind::Vote(Answer::HasLeader));
        !is_refused
            && last
                .last_line
                .is_none_or(|line| line.order < streak.start.order)
    })?;
    Some(streak.start)
}

/// Returns a line that names the leader before the first one whose election the logs show.
fn predecessor<'a>(incident: &Incident<'a>) -> Option<&'a Observation> {
    let first = incident.tenures.first()?;
    let before = &incident.index.input.list[..first.start.order as usize];
    let lost = before
        .iter()
        .rfind(|line| line.kind == Kind::LostLeader && line.peer.is_some());
    lost.filter(|line| line.peer != Some(first.member))
}

fn explains(incident: &Incident<'_>, found: &Occurrence<'_>, loss: &Loss<'_>) -> bool {
    use FindingKind as Kind;
    let index = &incident.index;
    let reach_us = 12 * index.timeout_us + ERROR_INTERVAL_US;
    if !found.overlaps(loss.start.at_us - reach_us, loss.end.at_us + reach_us)
        || (loss.is_planned && !loss.is_gap)
    {
        return false;
    }
    let slack_us = 2 * index.timeout_us + index.margin_us(found.evidence[0], loss.start.member);
    let (since_us, until_us) = (loss.start.at_us - slack_us, loss.end.at_us + slack_us);
    let concerns_leader = loss
        .leader
        .is_none_or(|leader| found.members.contains(leader));
    // What a minority knew depends on its own connection to the leader.
    let concerns_witness = !index.has_majority() && found.members.contains(loss.start.member);
    match found.kind {
        Kind::NoQuorum | Kind::SlowNetwork => found.overlaps(loss.start.at_us, loss.end.at_us),
        // A member that keeps campaigning under the next leader has a problem of its own.
        Kind::FailedElections => {
            loss.is_gap
                && found.overlaps(loss.start.at_us, loss.end.at_us)
                && found.until_us <= until_us
        }
        Kind::Disruptive => {
            found.overlaps(loss.start.at_us - index.timeout_us / 10, loss.end.at_us)
        }
        Kind::Rejected => (loss.is_gap || concerns_leader) && found.overlaps(since_us, until_us),
        // The others notice these only once they have a new leader.
        Kind::CutOff | Kind::NoAnswer => {
            (concerns_leader || concerns_witness)
                && found.overlaps(since_us, until_us + 10 * index.timeout_us)
        }
        Kind::CutLink | Kind::NotMember | Kind::NoHeartbeats => {
            concerns_witness && found.overlaps(since_us, until_us)
        }
        Kind::SlowDisk | Kind::Stalled if delays_election(incident, found, loss) => true,
        // A leader that stops after its successor was elected has probably handed over its role.
        Kind::Down if !loss.is_gap && begins_after(found, loss.end) => false,
        Kind::SlowDisk | Kind::Stalled | Kind::Down | Kind::RestartLoop => {
            concerns_leader && found.overlaps(since_us, until_us)
        }
        _ => false,
    }
}

/// Returns whether the writer of `election` has seen the finding begin only afterwards.
fn begins_after(found: &Occurrence<'_>, election: &Observation) -> bool {
    matches!(election.kind, Kind::Elected | Kind::Leader)
        && found.evidence[0].member == election.member
        && found.since_us > election.at_us
}

/// Returns whether the finding lasts for most of a long gap, and concerns a voter without which no
/// successor can be elected.
fn delays_election(incident: &Incident<'_>, found: &Occurrence<'_>, loss: &Loss<'_>) -> bool {
    let (since_us, until_us) = (loss.start.at_us, loss.end.at_us);
    let overlap_us = found.until_us.min(until_us) - found.since_us.max(since_us);
    let voters = incident.index.voters(since_us);
    let others = voters.without(loss.leader.into_iter().collect());
    loss.is_gap
        && overlap_us >= LONG_ELECTION_TIMEOUTS * incident.index.timeout_us
        && 2 * overlap_us > until_us - since_us
        && others.without(found.members).len() < voters.majority()
}

/// Returns whether a shutdown, a transfer, a removal or an operator explains the loss.
fn is_planned(incident: &Incident<'_>, loss: &Loss<'_>) -> bool {
    let index = &incident.index;
    let all = &index.input.list;
    let slack_us = 2 * index.timeout_us
        + loss
            .leader
            .map_or(0, |leader| index.margin_us(loss.start, leader));
    let first = all.partition_point(|line| line.at_us < loss.start.at_us - slack_us);
    let nearby = all[first..]
        .iter()
        .take_while(|line| line.at_us <= loss.start.at_us + slack_us);
    let mut nearby = nearby
        .filter(|line| line.at_us <= loss.start.at_us + index.margin_us(loss.start, line.member));
    let has_event = nearby.any(|line| {
        matches!(
            line.kind,
            Kind::Transfer | Kind::Handover | Kind::Prompted | Kind::ForcedCluster
        )
    });
    let Some(leader) = loss.leader else {
        return has_event;
    };
    let outages = &incident.outages[leader.index()];
    let begun = outages.partition_point(|outage| {
        outage.stop.unwrap_or(outage.start).at_us <= loss.end.at_us + slack_us
    });
    let is_stopped = outages[..begun].last().is_some_and(|outage| {
        outage.stop.is_some()
            && outage
                .end
                .is_none_or(|end| end.at_us >= loss.start.at_us - slack_us)
    });
    has_event || is_stopped || index.is_removed(leader, loss.end.at_us)
}

/// Adds a finding for each loss of a known leader that nothing explains.
pub(super) fn add_unexplained<'a>(
    incident: &Incident<'a>,
    losses: &[Loss<'a>],
    findings: &mut Vec<Occurrence<'a>>,
) {
    let index = &incident.index;
    let mut unexplained = Vec::new();
    for loss in losses {
        let Some(leader) = loss.leader else { continue };
        let is_explained = |found: &Occurrence<'_>| explains(incident, found, loss);
        if loss.is_planned || findings.iter().any(is_explained) {
            continue;
        }
        let name = index.name(leader);
        let text = if loss.start.kind == Kind::QuorumLost {
            format!("the leader {name} stepped down because it did not hear from a majority")
        } else if loss.is_gap && !index.has_majority() && !index.logged.contains(leader) {
            format!("{} lost the leader {name}", index.names(index.logged))
        } else if loss.start.order == loss.end.order
            && matches!(loss.start.kind, Kind::LostLeader | Kind::Campaign(_))
        {
            format!("{} lost the leader {name}", index.name(loss.start.member))
        } else if loss.is_gap
            || loss.start.kind != Kind::Elected
                && loss.start.kind != Kind::Leader
                && loss.start.order == loss.end.order
        {
            format!("the leader {name} was lost")
        } else {
            format!("the leader {name} was replaced")
        };
        let suggestion = format!("Check the log, the host and the network of {name} at that time.");
        let evidence = if loss.end.kind == Kind::Boundary {
            vec![loss.start]
        } else {
            vec![loss.start, loss.end]
        };
        unexplained.push(Occurrence::new(
            FindingKind::Unexplained,
            MemberSet::of(leader),
            evidence,
            text,
            suggestion,
        ));
    }
    findings.extend(unexplained);
}

/// Returns the headline. Moves the group of findings that it names behind any violations.
///
/// Each group holds the occurrences of one finding, and the text that sums them up.
pub(super) fn headline(
    incident: &Incident<'_>,
    losses: &[Loss<'_>],
    groups: &mut [(String, Vec<Occurrence<'_>>)],
) -> String {
    if let Some((text, _)) = groups
        .first()
        .filter(|(_, parts)| parts[0].kind.is_violation())
    {
        return sentence(text);
    }
    let impact = impact(incident, losses);
    if losses.is_empty() {
        return match groups.first() {
            Some((text, _)) => format!("{impact}, but {text}."),
            None => format!("{impact}."),
        };
    }
    // A quick change of leader counts as much as a gap of one timeout.
    let weight =
        |loss: &Loss<'_>| (loss.end.at_us - loss.start.at_us).max(incident.index.timeout_us);
    let share = |groups: &[(String, Vec<Occurrence<'_>>)]| -> i64 {
        let groups = groups
            .iter()
            .filter(|(_, parts)| parts[0].kind != FindingKind::Unexplained);
        let parts = || groups.clone().flat_map(|(_, parts)| parts);
        let is_explained = |loss: &&Loss<'_>| parts().any(|found| explains(incident, found, loss));
        losses.iter().filter(is_explained).map(weight).sum()
    };
    let total: i64 = losses.iter().map(weight).sum();
    let shares: Vec<i64> = groups.chunks(1).map(share).collect();
    if let Some(cause) = shares.iter().position(|&share| 4 * share >= 3 * total) {
        groups[..=cause].rotate_right(1);
        return format!("{impact}: {}.", groups[0].0);
    }
    // Each new leader may have met the same fate.
    for same_kind in groups.chunk_by(|(_, one), (_, other)| one[0].kind == other[0].kind) {
        let causes = same_kind.chunks(1).filter(|group| share(group) > 0);
        let members = causes.fold(MemberSet::default(), |all, group| {
            all.union(group[0].1[0].members)
        });
        let fate = match same_kind[0].1[0].kind {
            FindingKind::Stalled => "stalled",
            FindingKind::SlowDisk => "had slow disks",
            FindingKind::Down => "went down",
            _ => continue,
        };
        if 4 * share(same_kind) >= 3 * total {
            return format!("{impact}: {} {fate}.", incident.index.names(members));
        }
    }
    let planned = losses.iter().filter(|loss| loss.is_planned);
    if planned.count() == losses.len() {
        let cause = if incident.index.is_simulated() {
            "an action of the scenario"
        } else {
            "a planned stop or transfer"
        };
        return format!("{impact}, after {cause}.");
    }
    let causes = groups.iter().zip(&shares).filter(|(_, share)| **share > 0);
    match causes.max_by_key(|(_, share)| **share) {
        Some(((text, _), _)) => format!("{impact}; among other things, {text}."),
        None if incident.index.is_simulated() => format!("{impact}."),
        None => format!("{impact}, and these logs do not show why."),
    }
}

/// Describes what happened to the leadership, as the start of a sentence.
fn impact(incident: &Incident<'_>, losses: &[Loss<'_>]) -> String {
    let index = &incident.index;
    let gaps: Vec<_> = incident.gaps.iter().filter(|gap| !gap.is_startup).collect();
    let total_us: i64 = gaps
        .iter()
        .filter_map(|gap| gap.at_least_us)
        .map(|us| us.max(0))
        .sum();
    let total = index.at_least(total_us);
    let changes =
        incident.tenures.len().saturating_sub(1) + usize::from(predecessor(incident).is_some());
    // Without all logs, only etcd is sure to mention every leader.
    let is_complete =
        index.names_leaders || index.voters(i64::MAX).without(index.logged).is_empty();
    let changed = format!(
        "{}{}",
        if is_complete { "" } else { "at least " },
        times(changes)
    );
    let subject = if index.has_majority() {
        "The cluster had no leader".to_owned()
    } else {
        format!("{} knew no leader", index.names(index.logged))
    };
    match gaps[..] {
        [.., last] if last.is_open && 2 * last.at_least_us.unwrap_or(0).max(0) >= total_us => {
            let end = if index.is_simulated() {
                "the end"
            } else {
                "the end of the logs"
            };
            match index.time(last.start) {
                Some(time) => format!("{subject} from {time} to {end}"),
                None => format!("{subject} at {end}"),
            }
        }
        [_] if total_us > 0 && losses.len() == 1 => format!("{subject} for {total}"),
        [_, ..] if total_us > 0 && (losses.len() == gaps.len() || changes == 0) => {
            format!("{subject} {}, for {total} in all", times(gaps.len()))
        }
        [_, ..] if total_us > 0 => {
            let subject = subject.replacen("The cluster", "the cluster", 1);
            format!("The leader changed {changed}, and {subject} for {total}")
        }
        [_, ..] => format!("{subject} for a time"),
        [] if final_doubt(incident).is_some() => {
            "There is no sign of a leader at the end".to_owned()
        }
        [] if changes > 0 => format!("The leader changed {changed}"),
        [] => match incident.tenures.first() {
            Some(tenure) if index.is_simulated() => {
                format!("{} was the only leader", index.name(tenure.member))
            }
            Some(tenure)
                if index.input.list.iter().any(|line| {
                    line.kind == Kind::LostLeader
                        && line.peer.is_some_and(|peer| peer != tenure.member)
                }) =>
            {
                format!("{} was elected leader", index.name(tenure.member))
            }
            Some(tenure) => format!(
                "{} is the only leader in these logs",
                index.name(tenure.member)
            ),
            None => "These logs show no leader being elected".to_owned(),
        },
    }
}
