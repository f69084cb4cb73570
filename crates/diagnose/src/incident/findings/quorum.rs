//! Explains the periods in which no election succeeds.

use super::{FindingKind, Findings, NOT_RUNNING, Occurrence};
use crate::incident::campaigns::Round;
use crate::incident::gaps::Gap;
use crate::incident::index::window;
use crate::incident::words::times;
use crate::incident::{Incident, bursts};
use crate::observation::{Kind, MemberId, MemberSet, Observation, System};

/// Number of failed rounds that chance does not explain.
pub(super) const MIN_ROUNDS: usize = 3;

pub(super) fn late_votes<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for gap in &incident.gaps {
        let lines = &index.input.list[gap.start.order as usize..=gap.end.order as usize];
        let late: Vec<&Observation> = lines
            .iter()
            .filter(|line| line.kind == Kind::LateReply)
            .collect();
        if bursts(&late, index.timeout_us / 2).count() < MIN_ROUNDS {
            continue;
        }
        // A member that stalls, or waits for its disk, also answers late.
        let members: MemberSet = late
            .iter()
            .flat_map(|line| line.peer.into_iter().chain([line.member]))
            .collect();
        let (since_us, until_us) = (gap.start.at_us, gap.end.at_us);
        if members
            .iter()
            .any(|member| findings.has(NOT_RUNNING, member, since_us, until_us))
        {
            continue;
        }
        let found = Occurrence::new(
            FindingKind::SlowNetwork,
            MemberSet::default(),
            vec![late[0], late[late.len() - 1]],
            format!(
                "{} votes arrived after their election had ended",
                late.len()
            ),
            "Measure the round-trip time and the disk latency. The election timeout should be ten \
             times their sum.",
        );
        findings.push(found.covering(since_us, until_us));
    }
}

/// Returns the rounds of `member` that began in `gap` and were not won.
fn rounds_in<'b, 'a>(
    incident: &'b Incident<'a>,
    member: MemberId,
    gap: &Gap<'a>,
) -> Vec<&'b Round<'a>> {
    let streaks = &incident.streaks[member.index()];
    let streaks = &streaks[streaks.partition_point(|streak| streak.end.order < gap.start.order)..];
    let streaks = streaks
        .iter()
        .take_while(|streak| streak.start.order <= gap.end.order);
    let rounds = streaks.flat_map(|streak| {
        // The gap may begin with the first error of a round.
        let is_error = matches!(gap.start.kind, Kind::Unreachable(_)) && gap.start.member == member;
        let first = streak
            .rounds
            .partition_point(|round| round.line.order < gap.start.order)
            .saturating_sub(usize::from(is_error));
        streak.rounds[first..]
            .iter()
            .take_while(|round| round.line.order <= gap.end.order)
    });
    rounds.filter(|round| !round.is_won).collect()
}

/// A line at which a member lacked a majority.
struct Shortfall<'a> {
    line: &'a Observation,
    /// The voters that did not answer.
    missing: MemberSet,
    /// The errors about those voters.
    errors: Vec<&'a Observation>,
}

pub(super) fn missing_majorities<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for gap in incident.gaps.iter().filter(|gap| !gap.is_startup) {
        let (since_us, until_us) = (gap.start.at_us, gap.end.at_us);
        let is_slow = |found: &Occurrence<'_>| {
            found.kind == FindingKind::SlowNetwork && found.overlaps(since_us, until_us)
        };
        let shortfalls = index
            .logged
            .iter()
            .filter_map(|member| shortfall(incident, member, gap));
        let shortfalls: Vec<Shortfall<'a>> = shortfalls.collect();
        let Some(first) = shortfalls
            .first()
            .filter(|_| !findings.0.iter().any(is_slow))
        else {
            continue;
        };
        let members: MemberSet = shortfalls
            .iter()
            .map(|shortfall| shortfall.line.member)
            .collect();
        let mut evidence = vec![first.line];
        let (mut down, mut silent) = (MemberSet::default(), MemberSet::default());
        for voter in first.missing.without(members).iter() {
            let error = first
                .errors
                .iter()
                .copied()
                .find(|line| line.peer == Some(voter));
            if let Some(outage) = incident.outage_at(voter, first.line) {
                down.insert(voter);
                evidence.push(outage.start);
            } else {
                silent.insert(voter);
                evidence.extend(error);
            }
        }
        // One member's lack of replies does not explain why the others elected no leader.
        let voters = index.voters(first.line.at_us);
        let able = voters
            .intersection(index.covering(first.line.at_us, first.line.at_us))
            .without(members.union(down))
            .iter();
        let able = able.filter(|&voter| !findings.has(NOT_RUNNING, voter, since_us, until_us));
        if able.count() >= voters.majority() {
            continue;
        }
        let mut reasons = Vec::new();
        if !down.is_empty() {
            reasons.push(format!("{} down", index.names_were(down)));
        }
        if !silent.is_empty() {
            reasons.push(format!("{} did not answer", index.names(silent)));
        }
        let mut text = format!("{} did not hear from a majority", index.names(members));
        if !reasons.is_empty() {
            text = format!("{text} ({})", reasons.join("; "));
        }
        let suggestion = if !down.is_empty() && voters.without(down).len() < voters.majority() {
            format!(
                "Start {}. Do not force a new cluster while a majority can still return.",
                index.names(down)
            )
        } else {
            "Check that the other members run, and that their peer ports are reachable.".to_owned()
        };
        let found = Occurrence::new(FindingKind::NoQuorum, members, evidence, text, suggestion);
        findings.push(found.covering(since_us, until_us));
    }
}

/// Returns the evidence that `member` lacked a majority during `gap`, if there is enough.
fn shortfall<'a>(
    incident: &Incident<'a>,
    member: MemberId,
    gap: &Gap<'a>,
) -> Option<Shortfall<'a>> {
    let index = &incident.index;
    let others = index.voters(gap.end.at_us).without(MemberSet::of(member));
    // Without the member itself, half of the others make a majority.
    let is_short =
        |voters: MemberSet, missing: MemberSet| 2 * voters.without(missing).len() < voters.len();
    let margin_us = index.margin_us(gap.start, member) + 5 * index.timeout_us;
    let own = window(
        index.own(member),
        gap.start.at_us - margin_us,
        gap.end.at_us,
    );
    let errors = own
        .iter()
        .copied()
        .filter(|line| matches!(line.kind, Kind::Unreachable(_)));
    let errors: Vec<&Observation> = errors.collect();
    let step_down = own
        .iter()
        .copied()
        .rfind(|line| line.kind == Kind::QuorumLost);
    let rounds = rounds_in(incident, member, gap);

    let mut short: Vec<(&Observation, MemberSet)> = Vec::new();
    let unreachable = |since_us| {
        errors
            .iter()
            .filter(|line| line.at_us >= since_us)
            .filter_map(|line| line.peer)
            .collect()
    };
    if index.input.system.logs_replies() {
        for round in rounds.iter().filter(|round| round.timeout.is_some()) {
            let asked = if index.input.system == System::RaftRs {
                others
            } else {
                round.asked
            };
            if is_short(asked, asked.without(round.answered)) {
                short.push((round.line, asked.without(round.answered)));
            }
        }
    } else if let Some(first) = rounds.first() {
        let missing = others.intersection(unreachable(first.line.at_us));
        if is_short(others, missing) {
            short.extend(rounds.iter().map(|round| (round.line, missing)));
        }
    }
    let needed = if gap.is_open {
        MIN_ROUNDS - 1
    } else {
        MIN_ROUNDS
    };
    let (line, missing) =
        if !short.is_empty() && short.len() + usize::from(step_down.is_some()) >= needed {
            short[short.len() / 2]
        } else {
            // Logs that end soon after the fault have little more than its first errors.
            let missing = others.intersection(unreachable(i64::MIN));
            let campaign = rounds.last().filter(|round| {
                is_short(others, missing) && round.answered.intersection(missing).is_empty()
            });
            (
                step_down
                    .or(campaign.map(|round| round.line))
                    .filter(|_| gap.is_open)?,
                missing,
            )
        };
    Some(Shortfall {
        line,
        missing,
        errors,
    })
}

/// Reports the repeated campaigns that no other finding explains.
pub(super) fn failed_elections<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    use FindingKind::{
        CutLink, CutOff, Disruptive, NoHeartbeats, NoQuorum, NotMember, Rejected, SlowDisk,
        SlowNetwork, Stalled,
    };
    let index = &incident.index;
    let mut unexplained: Vec<&Round<'a>> = Vec::new();
    for member in index.logged.iter() {
        let is_explanation = |found: &&Occurrence<'_>| match found.kind {
            NoQuorum | SlowNetwork | Rejected => true,
            CutLink | CutOff | Disruptive | NoHeartbeats | NotMember | SlowDisk | Stalled => {
                found.members.contains(member)
            }
            _ => false,
        };
        let explanations: Vec<&Occurrence<'_>> = findings.0.iter().filter(is_explanation).collect();
        for streak in &incident.streaks[member.index()] {
            let failed = streak
                .rounds
                .iter()
                .filter(|round| !round.is_won && !round.is_prompted);
            let is_long = failed.clone().count()
                >= if streak.is_open {
                    MIN_ROUNDS - 1
                } else {
                    MIN_ROUNDS
                };
            let is_startup = incident
                .gaps
                .first()
                .is_some_and(|gap| gap.is_startup && streak.start.order < gap.end.order);
            // The first member of a new cluster campaigns until the others have started.
            let is_early = !streak.is_open
                && incident.tenure_before(streak.start).is_none()
                && index.covering(streak.start.at_us, i64::MIN).len()
                    < index.covering(streak.end.at_us, i64::MIN).len();
            if is_long
                && !is_early
                && !is_startup
                && !explanations
                    .iter()
                    .any(|found| found.overlaps(streak.start.at_us, streak.end.at_us))
            {
                unexplained.extend(failed);
            }
        }
    }
    unexplained.sort_by_key(|round| round.line.order);
    for series in unexplained
        .chunk_by(|earlier, later| later.line.at_us - earlier.line.at_us <= 5 * index.timeout_us)
    {
        let members: MemberSet = series.iter().map(|round| round.line.member).collect();
        findings.push(Occurrence::new(
            FindingKind::FailedElections,
            members,
            vec![series[0].line, series[series.len() - 1].line],
            format!(
                "{} campaigned {} without winning",
                index.names(members),
                times(series.len())
            ),
            "Check that the members reach each other's peer ports, in much less time than the \
             election timeout.",
        ));
    }
}
