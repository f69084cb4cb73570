//! Describes the campaigns during the periods without a leader.

use super::{FindingKind, Findings, MIN_ROUNDS, Occurrence};
use crate::incident::campaigns::Round;
use crate::incident::gaps::Gap;
use crate::incident::index::{Index, window};
use crate::incident::windows::{DETECTION, MOMENT};
use crate::incident::{Incident, bursts};
use crate::observation::{Kind, MemberId, MemberSet, Observation, System};

pub(super) fn late_votes<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for gap in &incident.gaps {
        let lines = index.between(gap.start.at_us, gap.end.at_us).iter();
        let late: Vec<&Observation> = lines.filter(|line| line.kind == Kind::LateReply).collect();
        if bursts(&late, index.us(MOMENT)).count() >= MIN_ROUNDS {
            let text = "Replies to vote requests repeatedly arrived after their term had ended";
            let evidence = vec![late[0], late[late.len() - 1]];
            findings.push(Occurrence::new(
                FindingKind::LateVotes,
                MemberSet::default(),
                evidence,
                text.to_owned(),
            ));
        }
    }
}

pub(super) fn missing_majorities<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for gap in &incident.gaps {
        let mut evidence = Vec::new();
        for member in index.logged.iter() {
            // One failure is an ordinary part of an election, unless the logs end with it.
            let lines = shortfalls(incident, member, gap);
            if let [first, .., last] | [first @ last] = lines[..]
                && (lines.len() > 1 || gap.is_open)
            {
                evidence.extend([first, last]);
            }
        }
        let Some(&last) = evidence.last() else {
            continue;
        };

        let members: MemberSet = evidence.iter().map(|line| line.member).collect();
        let mut text = format!(
            "{} did not hear from a majority in time",
            index.names(members)
        );
        let stopped = index
            .logged
            .without(members)
            .iter()
            .filter(|&member| is_stopped(incident, member, last));
        let stopped: MemberSet = stopped.collect();
        if !stopped.is_empty() {
            text = format!("{text}, while {} shut down", index.names_were(stopped));
        }
        findings.push(Occurrence::new(
            FindingKind::NoQuorum,
            members,
            evidence,
            text,
        ));
    }
}

/// Returns whether `line` lies between a shutdown in the log of `member` and its next start.
fn is_stopped(incident: &Incident<'_>, member: MemberId, line: &Observation) -> bool {
    let index = &incident.index;
    incident
        .outage_before(member, line.at_us)
        .is_some_and(|outage| {
            outage.is_stop
                && index.precedes(outage.start, line)
                && outage
                    .restart
                    .is_none_or(|restart| index.precedes(line, restart))
        })
}

/// Returns the step-down and the campaigns at which `member` lacked a majority during `gap`.
fn shortfalls<'a>(
    incident: &Incident<'a>,
    member: MemberId,
    gap: &Gap<'a>,
) -> Vec<&'a Observation> {
    let index = &incident.index;
    let own = window(
        index.own(member),
        gap.start.at_us - index.us(DETECTION),
        gap.end.at_us,
    );
    let lines = own.iter().copied().filter(|line| {
        let round = incident.round_before(member, line);
        let round = round.filter(|round| {
            round.line.order == line.order
                && round.timeout.is_some_and(|end| end.order > gap.start.order)
        });
        line.kind == Kind::QuorumLost || round.is_some_and(|round| lacks_majority(index, round))
    });
    lines.collect()
}

fn lacks_majority(index: &Index<'_>, round: &Round<'_>) -> bool {
    let member = round.line.member;
    // A list of voters that lacks the candidate is out of date.
    let listed = index
        .listed_voters(round.line.at_us)
        .filter(|voters| voters.contains(member));
    let others = listed
        .unwrap_or(index.members)
        .without(MemberSet::of(member));
    let (asked, silent) = match index.input.system {
        System::Etcd => (round.asked, round.asked.without(round.answered)),
        // An excerpt may name only the one member that has failed.
        _ if listed.is_none() && others.len() < 2 => return false,
        System::RaftRs => (others, others.without(round.answered)),
        // hashicorp/raft logs no replies, only the requests that fail.
        System::Hashicorp => (others, round.failed),
    };

    // With the candidate itself, half of the others make a majority.
    2 * asked.without(silent).len() < asked.len()
}
