//! Compares one member's campaigns with what the others logged at the same time.

use super::FindingKind::{CutLink, CutOff, Disruptive, NoHeartbeats, NotMember, SlowDisk};
use super::{Findings, MIN_ROUNDS, Occurrence};
use crate::incident::campaigns::Round;
use crate::incident::index::Index;
use crate::incident::windows::{DETECTION, ELECTION, ERROR_INTERVAL_US, MOMENT};
use crate::incident::{Incident, bursts};
use crate::observation::{Answer, Kind, MemberId, MemberSet, Observation, System};

/// A campaign that timed out while another member led, and that this leader did not log.
struct Attempt<'a> {
    line: &'a Observation,
    leader: MemberId,
    /// A refusal by a member that had a leader.
    refusal: Option<&'a Observation>,
}

/// Finds members that campaign while the leader's own log shows that it leads.
pub(super) fn partitions<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    for streak in incident.streaks.iter().flatten() {
        let attempts: Vec<_> = streak
            .rounds
            .iter()
            .map(|round| attempt(incident, round))
            .collect();
        for consecutive in attempts.split(Option::is_none) {
            let consecutive: Vec<&Attempt<'a>> = consecutive.iter().flatten().collect();
            for series in consecutive.chunk_by(|earlier, later| earlier.leader == later.leader) {
                if series.len() >= MIN_ROUNDS {
                    findings.0.extend(classify(&incident.index, series));
                }
            }
        }
    }
}

fn attempt<'a>(incident: &Incident<'a>, round: &Round<'a>) -> Option<Attempt<'a>> {
    let index = &incident.index;
    let line = round.line;
    let timeout = round.timeout?;
    let tenure = incident
        .tenure_before(line)
        .filter(|tenure| tenure.is_own())?;
    let leader = tenure.member;
    let margin_us = index.margin_us(line, leader);
    let since_us = line.at_us - margin_us;
    let until_us = timeout.at_us + margin_us;

    let is_led = leader != line.member
        && index.precedes(tenure.start, line)
        && index.precedes(timeout, tenure.last_line)
        && incident.gap_at(line).is_none();
    // hashicorp/raft and raft-rs do not log their requests, which go to all voters.
    let is_asked = round.asked.contains(leader) || index.input.system != System::Etcd;
    let is_stalled = [line.member, leader]
        .iter()
        .any(|&member| index.has_stalled(member, since_us, until_us));
    if !is_led || !is_asked || is_stalled || index.input.anonymous.contains(line.member) {
        return None;
    }

    // A request whose sender is unknown may be this one.
    let mut receipts = index.between(since_us, until_us).iter().filter(|other| {
        matches!(other.kind, Kind::Vote(_) | Kind::HigherTerm)
            && other.peer.is_none_or(|peer| peer == line.member)
    });
    let receivers = round
        .answered
        .union(receipts.clone().map(|other| other.member).collect());
    let refusal =
        receipts.find(|other| other.kind == Kind::Vote(Answer::HasLeader) && other.peer.is_some());
    (!receivers.contains(leader)).then_some(Attempt {
        line,
        leader,
        refusal,
    })
}

fn classify<'a>(index: &Index<'a>, series: &[&Attempt<'a>]) -> Option<Occurrence<'a>> {
    let first = series.first()?.line;
    let last = series.last()?.line;
    let leader = series[0].leader;
    let candidate = MemberSet::of(first.member);
    let leader_name = index.name(leader);
    let text = format!(
        "{} kept campaigning while {leader_name} led",
        index.name(first.member)
    );

    let refusals: Vec<&Observation> = series
        .iter()
        .filter_map(|attempt| attempt.refusal)
        .collect();
    if 2 * refusals.len() > series.len() {
        let witness = index.name(refusals[0].member);
        let text = format!(
            "{text}; {witness} logged its vote requests at that time, but {leader_name} did not"
        );
        let members = candidate.union(MemberSet::of(leader));
        return Some(Occurrence::new(
            CutLink,
            members,
            vec![first, refusals[0], last],
            text,
        ));
    }

    let text = format!("{text}, and {leader_name} logged none of its vote requests at that time");
    Some(Occurrence::new(CutOff, candidate, vec![first, last], text))
}

/// Restates why voters have refused a candidate.
pub(super) fn refusals<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.members.iter() {
        let name = index.name(member);
        if let [first, .., last] | [first @ last] = answers(index, member, Answer::NotMember)[..] {
            let text = format!(
                "{name} campaigned, but was not a voter in the configuration of {}",
                index.name(first.member)
            );
            findings.push(Occurrence::new(
                NotMember,
                MemberSet::of(member),
                vec![first, last],
                text,
            ));
        }

        for burst in bursts(
            &answers(index, member, Answer::HasLeader),
            index.us(ELECTION),
        ) {
            let first = burst[0];
            let by_voter: Vec<&Observation> = burst
                .iter()
                .copied()
                .filter(|line| line.member == first.member)
                .collect();
            let last = by_voter[by_voter.len() - 1];
            // Requests that were held back arrive together, and count once.
            let rounds = bursts(&by_voter, index.us(MOMENT)).count();
            let kinds = [CutOff, CutLink, NotMember, SlowDisk];
            if rounds >= MIN_ROUNDS
                && !findings.has(&kinds, member, first.at_us - ERROR_INTERVAL_US, last.at_us)
            {
                let text = format!(
                    "{name} kept campaigning while {} believed it had a leader",
                    index.name(first.member)
                );
                findings.push(Occurrence::new(
                    NoHeartbeats,
                    MemberSet::of(member),
                    vec![first, last],
                    text,
                ));
            }
        }
    }
}

fn answers<'a>(index: &Index<'a>, candidate: MemberId, answer: Answer) -> Vec<&'a Observation> {
    let lines = index.about(candidate).iter().copied();
    lines
        .filter(|line| line.kind == Kind::Vote(answer))
        .collect()
}

/// Finds leaders that stepped down for the term of a member that campaigned without PreVote.
pub(super) fn disruptions<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    let pre_votes = index
        .input
        .list
        .iter()
        .filter(|line| line.is_pre_vote && !matches!(line.kind, Kind::Vote(_)));
    let candidates = index
        .logged
        .without(pre_votes.map(|line| line.member).collect());

    // A tenure has no end if its successor came first. That leader had already been replaced.
    for step_down in incident.tenures.iter().filter_map(|tenure| tenure.end) {
        if step_down.kind != Kind::HigherTerm
            || index.has_stalled(
                step_down.member,
                step_down.at_us - index.us(DETECTION),
                step_down.at_us,
            )
        {
            continue;
        }
        let campaigns = candidates
            .iter()
            .filter_map(|member| deposing_campaign(incident, member, step_down));
        // If several members campaigned for that term, none of them is singled out.
        if let [campaign] = campaigns.collect::<Vec<_>>()[..] {
            let text = format!(
                "{} raised its term and deposed the leader",
                index.name(campaign.member)
            );
            findings.push(Occurrence::new(
                Disruptive,
                MemberSet::of(campaign.member),
                vec![campaign, step_down],
                text,
            ));
        }
    }
}

/// Returns the campaign with which `member` created the term that made a leader step down.
fn deposing_campaign<'a>(
    incident: &Incident<'a>,
    member: MemberId,
    step_down: &Observation,
) -> Option<&'a Observation> {
    let index = &incident.index;
    let streak = incident.streak_before(member, step_down)?;
    let begun = streak
        .rounds
        .partition_point(|round| round.line.order <= step_down.order);
    let rounds = &streak.rounds[..begun];

    // A first campaign is the normal answer to a leader that stalls, or that transfers its role.
    let repeated = rounds.get(1..)?.iter().map(|round| round.line);
    let mut repeated = repeated.filter(|line| line.term.is_some());
    if step_down.term.is_some() {
        // Another member may have passed the term on.
        return repeated.rfind(|line| line.term == step_down.term);
    }

    // hashicorp/raft names only the sender, which must have been a candidate until then.
    let is_candidate = streak.end.at_us >= step_down.at_us - index.us(MOMENT);
    if step_down.peer != Some(member) || !is_candidate || rounds.len() < MIN_ROUNDS {
        return None;
    }
    repeated.next_back()
}
