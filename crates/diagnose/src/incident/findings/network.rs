//! Finds partitions, rejected connections and disruptive members.

use super::FindingKind::{self, CutLink, CutOff, NoHeartbeats};
use super::quorum::MIN_ROUNDS;
use super::{Findings, NOT_RUNNING, Occurrence};
use crate::incident::campaigns::Round;
use crate::incident::index::{Index, window};
use crate::incident::leaders::Tenure;
use crate::incident::outages::ERROR_INTERVAL_US;
use crate::incident::words::times;
use crate::incident::{Incident, bursts};
use crate::observation::{
    Answer, ConnectionError, Kind, MemberId, MemberSet, Observation, Phase, System,
};

pub(super) fn rejections<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for (error, reason, suggestion) in [
        (
            ConnectionError::Tls,
            "the TLS handshake failed",
            "Correct the certificate or the URL scheme that the error names.",
        ),
        (
            ConnectionError::Dns,
            "a name did not resolve",
            "Check DNS. In Kubernetes, the name of a pod also disappears while the pod is down or not ready.",
        ),
        (
            ConnectionError::ClusterId,
            "the cluster IDs differ",
            "One member was initialized as a separate cluster. Find out which, and add it again.",
        ),
    ] {
        let lines = index
            .input
            .list
            .iter()
            .filter(|line| line.kind == Kind::Unreachable(error));
        let lines: Vec<&Observation> = lines
            .filter(|line| !is_during_stop(incident, line))
            .collect();
        for burst in bursts(&lines, 2 * ERROR_INTERVAL_US).filter(|burst| burst.len() >= 2) {
            let peers: MemberSet = burst.iter().filter_map(|line| line.peer).collect();
            let text = format!(
                "connections to {} failed because {reason}",
                index.names(peers)
            );
            let evidence = vec![burst[0], burst[burst.len() - 1]];
            findings.push(Occurrence::new(
                FindingKind::Rejected,
                peers,
                evidence,
                text,
                suggestion,
            ));
        }
    }
}

/// Returns whether the peer in an error had been shut down. Kubernetes then removes its name.
fn is_during_stop(incident: &Incident<'_>, error: &Observation) -> bool {
    let Some(peer) = error.peer else { return false };
    let outages = &incident.outages[peer.index()];
    let begun =
        outages.partition_point(|outage| outage.stop.unwrap_or(outage.start).at_us <= error.at_us);
    outages[..begun].last().is_some_and(|outage| {
        outage.stop.is_some()
            && outage
                .end
                .is_none_or(|end| error.at_us <= end.at_us + ERROR_INTERVAL_US)
    })
}

/// A campaign that timed out while another member led.
struct Attempt<'a> {
    line: &'a Observation,
    /// The position of the round in its streak.
    number: usize,
    leader: MemberId,
    /// The members that logged a request from the candidate at about that time.
    receivers: MemberSet,
    /// A refusal by a member that had a leader.
    refusal: Option<&'a Observation>,
}

/// Finds members that campaign while the leader's own log shows that it leads.
pub(super) fn partitions<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let mut cut_off: Vec<Occurrence<'a>> = Vec::new();
    for streak in incident.streaks.iter().flatten() {
        let rounds = streak.rounds.iter().enumerate();
        let attempts =
            rounds.filter_map(|(number, round)| attempt(incident, findings, number, round));
        let attempts: Vec<Attempt<'a>> = attempts.collect();
        let is_alike = |a: &Attempt<'_>, b: &Attempt<'_>| {
            a.number + 1 == b.number
                && a.leader == b.leader
                && a.receivers.contains(a.leader) == b.receivers.contains(b.leader)
        };
        // When a partition heals, the requests that it held back arrive together.
        let is_received = |attempt: &Attempt<'_>| attempt.receivers.contains(attempt.leader);
        let was_unreached = attempts
            .iter()
            .filter(|attempt| !is_received(attempt))
            .count()
            >= MIN_ROUNDS;
        for series in attempts.chunk_by(is_alike) {
            if series.len() < MIN_ROUNDS || (was_unreached && is_received(&series[0])) {
                continue;
            }
            match classify(&incident.index, series) {
                Some(found) if found.kind == CutOff => cut_off.push(found),
                Some(found) => findings.push(found),
                None => {}
            }
        }
    }
    cut_off.sort_by_key(|found| found.since_us);
    let mut merged: Vec<Occurrence<'a>> = Vec::new();
    for found in cut_off {
        let since_us = found.since_us - 10 * incident.index.timeout_us;
        match merged
            .last_mut()
            .filter(|last| last.overlaps(since_us, found.until_us))
        {
            Some(last) => {
                if !found.members.without(last.members).is_empty() {
                    let own = found
                        .evidence
                        .iter()
                        .find(|line| found.members.contains(line.member));
                    last.evidence.extend(own);
                    last.evidence.sort_by_key(|line| line.order);
                }
                last.members = last.members.union(found.members);
                last.until_us = last.until_us.max(found.until_us);
            }
            None => merged.push(found),
        }
    }
    for mut found in merged {
        found.text = format!(
            "{} cut off from the majority",
            incident.index.names_were(found.members)
        );
        found.suggestion = format!(
            "Check the network of {}.",
            incident.index.names(found.members)
        );
        findings.push(found);
    }
}

fn attempt<'a>(
    incident: &Incident<'a>,
    findings: &Findings<'a>,
    number: usize,
    round: &Round<'a>,
) -> Option<Attempt<'a>> {
    let index = &incident.index;
    let (line, timeout) = (round.line, round.timeout.filter(|_| !round.is_prompted)?);
    let (member, tenure) = (line.member, incident.tenure_before(line)?);
    let leader = tenure.member;
    let is_led = leader != member
        && index.precedes(tenure.start, line)
        && [tenure.last_line?]
            .into_iter()
            .chain(tenure.end)
            .chain(tenure.successor)
            .all(|end| index.precedes(timeout, end));
    // hashicorp/raft and raft-rs do not log their requests, which go to all voters.
    let is_asked = round.asked.contains(leader)
        || matches!(index.input.system, System::Hashicorp | System::RaftRs);
    let margin_us = index.margin_us(line, leader);
    let (since_us, until_us) = (line.at_us - margin_us, timeout.at_us + margin_us);
    let is_stalled = |member| findings.has(NOT_RUNNING, member, since_us, until_us);
    if !is_led
        || !is_asked
        || index.input.anonymous.contains(member)
        || is_stalled(member)
        || is_stalled(leader)
    {
        return None;
    }
    let about = window(index.about(member), since_us, until_us)
        .iter()
        .copied();
    let mut receipts = about.filter(|line| matches!(line.kind, Kind::Vote(_) | Kind::HigherTerm));
    Some(Attempt {
        line,
        number,
        leader,
        receivers: receipts
            .clone()
            .map(|line| line.member)
            .collect::<MemberSet>()
            .union(round.answered),
        refusal: receipts.find(|line| line.kind == Kind::Vote(Answer::HasLeader)),
    })
}

/// Interprets a series of attempts, all or none of which the leader has received.
fn classify<'a>(index: &Index<'a>, series: &[Attempt<'a>]) -> Option<Occurrence<'a>> {
    let (first, last) = (&series[0], &series[series.len() - 1]);
    let (member, leader) = (first.line.member, first.leader);
    let (name, leader_name) = (index.name(member), index.name(leader));
    let mut evidence = vec![first.line, last.line];
    let refusal = series.iter().find_map(|attempt| attempt.refusal);
    if first.receivers.contains(leader) {
        // With uncertain clocks, one refusal can seem to belong to several attempts.
        let by_leader = window(
            index.about(member),
            first.line.at_us,
            last.line.at_us + 2 * index.timeout_us,
        );
        let by_leader: Vec<&Observation> = by_leader
            .iter()
            .copied()
            .filter(|line| line.member == leader && line.kind == Kind::Vote(Answer::HasLeader))
            .collect();
        if bursts(&by_leader, index.timeout_us / 4).count() < MIN_ROUNDS {
            return None;
        }
        evidence.push(by_leader[0]);
        let is_voter = index
            .listed_voters(first.line.at_us)
            .is_none_or(|voters| voters.contains(member));
        if !is_voter {
            return Some(not_member(index, member, evidence));
        }
        let text = format!(
            "{name} got no heartbeats in time, although the leader {leader_name} received its vote requests"
        );
        let suggestion = format!(
            "Check the traffic from {leader_name} to {name}, and the election timeout of {name}."
        );
        return Some(Occurrence::new(
            NoHeartbeats,
            MemberSet::of(member),
            evidence,
            text,
            suggestion,
        ));
    }

    let about = window(
        index.about(member),
        first.line.at_us - ERROR_INTERVAL_US,
        last.line.at_us + ERROR_INTERVAL_US,
    );
    let error = about
        .iter()
        .find(|line| line.member == leader && matches!(line.kind, Kind::Unreachable(_)));
    // A leader that stalls receives nothing either, and only etcd would log the stall.
    if index.input.system == System::Hashicorp {
        evidence.push(error?);
    }
    let reached = series.iter().filter(|attempt| attempt.refusal.is_some());
    let voters = index.voters(first.line.at_us);
    let unreached = series.windows(MIN_ROUNDS).any(|attempts| {
        let receivers = attempts.iter().fold(MemberSet::of(member), |all, attempt| {
            all.union(attempt.receivers)
        });
        voters
            .intersection(
                index.covering(attempts[0].line.at_us, attempts[MIN_ROUNDS - 1].line.at_us),
            )
            .without(receivers)
            .len()
            >= voters.majority()
    });
    let is_link = 2 * reached.count() > series.len();
    if unreached && !is_link {
        return Some(Occurrence::new(
            CutOff,
            MemberSet::of(member),
            evidence,
            String::new(),
            "",
        ));
    }
    let mut text = format!("{name} and the leader {leader_name} could not reach each other");
    if let Some(refusal) = refusal.filter(|_| is_link) {
        text = format!(
            "{text}, although {name} reached {}",
            index.name(refusal.member)
        );
        evidence.push(refusal);
    }
    let suggestion = format!("Check the routes and firewalls between {name} and {leader_name}.");
    Some(Occurrence::new(
        CutLink,
        [member, leader].into_iter().collect(),
        evidence,
        text,
        suggestion,
    ))
}

fn not_member<'a>(
    index: &Index<'a>,
    member: MemberId,
    evidence: Vec<&'a Observation>,
) -> Occurrence<'a> {
    let name = index.name(member);
    let text = format!("{name} campaigned although it is not a voter in the configuration");
    let suggestion = format!("Stop {name}, or add it to the cluster again.");
    Occurrence::new(
        FindingKind::NotMember,
        MemberSet::of(member),
        evidence,
        text,
        suggestion,
    )
}

/// Finds the same problems in the logs of the members that refuse their votes.
pub(super) fn refusals<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.members.iter() {
        let refusals = |answer| -> Vec<&Observation> {
            let lines = index.about(member).iter().copied();
            lines
                .filter(|line| line.kind == Kind::Vote(answer))
                .collect()
        };
        if let [first, .., last] | [first @ last] = refusals(Answer::NotMember)[..] {
            findings.push(not_member(index, member, vec![first, last]));
        }
        for burst in bursts(&refusals(Answer::HasLeader), 4 * index.timeout_us) {
            let (first, last) = (burst[0], burst[burst.len() - 1]);
            let by_first: Vec<&Observation> = burst
                .iter()
                .copied()
                .filter(|line| line.member == first.member)
                .collect();
            let explanations = [
                CutOff,
                CutLink,
                NoHeartbeats,
                FindingKind::NotMember,
                FindingKind::NoQuorum,
                FindingKind::SlowDisk,
            ];
            let since_us = first.at_us - ERROR_INTERVAL_US;
            let campaigns = window(
                index.own(member),
                first.at_us - index.timeout_us,
                last.at_us,
            );
            if bursts(&by_first, index.timeout_us / 2).count() < MIN_ROUNDS
                || campaigns.iter().any(|line| line.kind == Kind::Prompted)
                || findings.has(&explanations, member, since_us, last.at_us)
            {
                continue;
            }
            let name = index.name(member);
            findings.push(Occurrence::new(
                NoHeartbeats,
                MemberSet::of(member),
                vec![first, last],
                format!("{name} kept campaigning while {} had a leader", index.name(first.member)),
                format!("Check the traffic from the leader to {name}, and that {name} is still a member."),
            ));
        }
    }
}

/// A leader's step-down for the higher term of a candidate.
struct Deposal<'a> {
    /// The candidate. Another member may have passed its term on to the leader.
    member: MemberId,
    /// The campaign, or the leader's refusal of it.
    campaign: &'a Observation,
    step_down: &'a Observation,
    /// Whether the candidate had been campaigning for a while.
    is_persistent: bool,
}

pub(super) fn disruptions<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    // If a successor came first, the leader had already been replaced.
    let ends = incident
        .tenures
        .iter()
        .filter_map(|tenure| Some((tenure.end?, Some(tenure))));
    // In hashicorp/raft, only a leader logs a higher term, so its election need not be in the logs.
    let is_hashicorp = index.input.system == System::Hashicorp;
    let early = index
        .input
        .list
        .iter()
        .take_while(|line| is_hashicorp && incident.tenure_before(line).is_none());
    let deposals: Vec<Deposal<'a>> = early
        .map(|line| (line, None))
        .chain(ends)
        .filter(|(line, _)| line.kind == Kind::HigherTerm)
        .filter_map(|(step_down, tenure)| deposal(incident, findings, step_down, tenure))
        .collect();
    for member in index.members.iter() {
        let enabled_us = pre_vote_since_us(index, member);
        let own: Vec<&Deposal<'a>> = deposals
            .iter()
            .filter(|deposal| deposal.member == member && deposal.campaign.at_us < enabled_us)
            .collect();
        let is_related = |earlier: &&Deposal<'_>, later: &&Deposal<'_>| {
            later.step_down.at_us - earlier.step_down.at_us <= 100 * index.timeout_us
        };
        for series in own
            .chunk_by(is_related)
            .filter(|series| series.len() > 1 || series[0].is_persistent)
        {
            let (first, last) = (series[0], series[series.len() - 1]);
            let mut text = format!(
                "{} missed heartbeats, raised its term and deposed the leader",
                index.name(member)
            );
            if series.len() > 1 {
                text = format!("{text} {}", times(series.len()));
            }
            let evidence = vec![first.campaign, first.step_down, last.step_down];
            let found = Occurrence::new(
                FindingKind::Disruptive,
                MemberSet::of(member),
                evidence,
                text,
                "Enable PreVote on all members.",
            );
            // The finding already says that the member missed heartbeats.
            findings.0.retain(|other| {
                other.kind != NoHeartbeats
                    || other.members != found.members
                    || !other.overlaps(found.since_us - 5 * index.timeout_us, found.until_us)
            });
            findings.push(found);
        }
    }
}

/// Returns the time from which `member` may have used PreVote.
fn pre_vote_since_us(index: &Index<'_>, member: MemberId) -> i64 {
    let own = index.own(member).iter();
    let lines = own.clone().filter(|line| line.peer.is_none());
    let pre_votes = lines
        .chain(index.about(member))
        .filter(|line| line.is_pre_vote);
    let Some(first_us) = pre_votes.map(|line| line.at_us).min() else {
        return i64::MAX;
    };
    if index.is_simulated() {
        return first_us;
    }
    // A real member needs a restart to change the setting.
    let mut starts = own.filter(|line| line.kind == Kind::Start);
    let start = starts.rfind(|line| line.at_us <= first_us);
    start.map_or(i64::MIN, |line| line.at_us)
}

fn deposal<'a>(
    incident: &Incident<'a>,
    findings: &Findings<'a>,
    step_down: &'a Observation,
    tenure: Option<&Tenure<'a>>,
) -> Option<Deposal<'a>> {
    let index = &incident.index;
    let member = source_of_term(index, step_down)?;
    let since_us = step_down.at_us - 3 * index.timeout_us;
    if findings.has(NOT_RUNNING, step_down.member, since_us, step_down.at_us) {
        return None;
    }
    let recent = window(index.own(step_down.member), since_us, step_down.at_us)
        .iter()
        .copied();
    let refusals = recent.filter(|line| line.kind == Kind::Vote(Answer::HasLeader));
    let refusal = refusals.clone().rfind(|line| line.peer == Some(member));
    if !index.logged.contains(member) {
        // The member may only be passing on the term of a new leader. And if several members have
        // missed the heartbeats, the leader may have stalled.
        let is_alone = refusals.clone().all(|line| line.peer == Some(member));
        return refusal.filter(|_| is_alone).map(|campaign| Deposal {
            member,
            campaign,
            step_down,
            is_persistent: true,
        });
    }
    let margin_us = index.margin_us(step_down, member);
    let own = window(
        index.own(member),
        tenure.map_or(since_us, |tenure| tenure.start.at_us) - margin_us,
        step_down.at_us + margin_us,
    );
    let mut campaigns = own
        .iter()
        .copied()
        .filter(|line| line.kind == Kind::Campaign(Phase::Vote));
    let campaign =
        campaigns.rfind(|line| step_down.term.is_none() || line.term == step_down.term)?;
    let streak = incident.streak_before(member, campaign)?;
    let round = streak
        .rounds
        .iter()
        .rfind(|round| round.line.order == campaign.order)?;
    // A follower also passes on the term of a leader that has replaced this one.
    let is_successor = round.is_won && step_down.peer != Some(member);
    if round.is_prompted
        || is_successor
        || (step_down.term.is_none() && streak.rounds.len() < MIN_ROUNDS)
    {
        return None;
    }
    let next_term = tenure.and_then(|tenure| Some(tenure.term? + 1));
    let has_jumped = next_term.is_some() && campaign.term > next_term && streak.rounds.len() > 1;
    Some(Deposal {
        member,
        campaign,
        step_down,
        is_persistent: refusal.is_some() || has_jumped,
    })
}

/// Returns the member whose campaign created the term for which a leader stepped down.
fn source_of_term(index: &Index<'_>, step_down: &Observation) -> Option<MemberId> {
    let sender = step_down.peer?;
    let has_campaigned = |&member: &MemberId| {
        let margin_us = index.margin_us(step_down, member);
        let since_us = step_down.at_us - margin_us - 3 * index.timeout_us;
        let own = window(index.own(member), since_us, step_down.at_us + margin_us);
        own.iter()
            .any(|line| line.kind == Kind::Campaign(Phase::Vote) && line.term == step_down.term)
    };
    let mut candidates = [sender].into_iter().chain(index.logged.iter());
    Some(
        candidates
            .find(has_campaigned)
            .filter(|_| step_down.term.is_some())
            .unwrap_or(sender),
    )
}

/// Reports the timeouts that no other finding explains.
pub(super) fn timeouts<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.members.iter() {
        let about = index.about(member);
        for period in about.split(|line| line.kind == Kind::Reachable) {
            let errors = period
                .iter()
                .copied()
                .filter(|line| line.kind == Kind::Unreachable(ConnectionError::Timeout));
            let errors: Vec<&Observation> =
                errors.filter(|line| !is_isolated(incident, line)).collect();
            for burst in bursts(&errors, ERROR_INTERVAL_US) {
                findings
                    .0
                    .extend(no_answer(incident, findings, member, burst));
            }
        }
    }
}

/// Returns whether the writer of `error` had itself lost touch with the cluster a little earlier.
fn is_isolated(incident: &Incident<'_>, error: &Observation) -> bool {
    incident
        .streak_before(error.member, error)
        .is_some_and(|streak| {
            let is_long =
                streak.rounds.len() >= MIN_ROUNDS || streak.start.kind == Kind::QuorumLost;
            let is_alone = incident.index.logged.len() == 1 && streak.is_open;
            is_long && !is_alone && error.at_us <= streak.end.at_us + ERROR_INTERVAL_US
        })
}

fn no_answer<'a>(
    incident: &Incident<'a>,
    findings: &Findings<'a>,
    member: MemberId,
    errors: &[&'a Observation],
) -> Option<Occurrence<'a>> {
    use FindingKind::{
        FailedElections, LateHeartbeats, NoAnswer, NoQuorum, SlowDisk, SlowNetwork, Stalled,
    };
    let index = &incident.index;
    let (first, last) = (errors[0], errors[errors.len() - 1]);
    let by_first = errors.iter().rfind(|line| line.member == first.member)?;
    let is_final = incident
        .gaps
        .last()
        .is_some_and(|gap| gap.is_open && last.at_us >= gap.start.at_us - 10 * index.timeout_us);
    // An excerpt without any leader may be all that its writer thought worth pasting.
    let is_excerpt = incident.tenures.is_empty() && errors.len() > 1;
    if !is_final && !is_excerpt && !index.is_apart(first, by_first, 3 * index.timeout_us) {
        return None;
    }
    // A request that times out was sent a while before, and the fault may be the sender's.
    let observers: MemberSet = errors.iter().map(|line| line.member).collect();
    let is_explained = findings.0.iter().any(|found| {
        let concerns_observer = !found.members.intersection(observers).is_empty();
        let is_relevant = match found.kind {
            NoAnswer | LateHeartbeats => false,
            NoQuorum | SlowNetwork => true,
            FailedElections => found.members.len() > 1,
            CutOff | CutLink | SlowDisk | Stalled => {
                concerns_observer || found.members.contains(member)
            }
            _ => found.members.contains(member),
        };
        is_relevant && found.overlaps(first.at_us - ERROR_INTERVAL_US, last.at_us)
    });
    if is_explained {
        return None;
    }
    let name = index.name(member);
    let text = format!("{name} did not answer {}", index.names(observers));
    let suggestion = format!("Check the host and the network of {name}.");
    Some(Occurrence::new(
        NoAnswer,
        MemberSet::of(member),
        vec![first, last],
        text,
        suggestion,
    ))
}
