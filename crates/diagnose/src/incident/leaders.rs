//! The leaders, in the order in which they were elected.

use std::collections::BTreeSet;

use super::Incident;
use crate::observation::{Kind, MemberId, Observation};

/// The time for which one member was the newest leader.
#[derive(Debug)]
pub(super) struct Tenure<'a> {
    pub(super) member: MemberId,
    pub(super) term: Option<u64>,
    /// The election in the leader's own log, or else the first line that names the leader.
    pub(super) start: &'a Observation,
    /// The line with which the leader stepped down.
    pub(super) step_down: Option<&'a Observation>,
    /// The last line of the leader's own log at which it still had that role.
    pub(super) last_line: Option<&'a Observation>,
    /// The first sign that it no longer led, if that came before its successor.
    pub(super) end: Option<&'a Observation>,
    /// The start of the next tenure.
    pub(super) successor: Option<&'a Observation>,
}

impl Tenure<'_> {
    /// Returns whether the leader's own log shows its election.
    pub(super) fn is_own(&self) -> bool {
        self.start.kind == Kind::Elected
    }
}

pub(super) fn tenures<'a>(incident: &Incident<'a>) -> Vec<Tenure<'a>> {
    let index = &incident.index;
    let mut tenures: Vec<Tenure<'a>> = Vec::new();
    for tenure in elections(incident) {
        // A vote that arrives late, or old news, does not make a member the newest leader.
        let is_stale = tenures.last().is_some_and(|latest| {
            let campaign = incident.streak_before(tenure.member, tenure.start);
            let campaign = campaign.and_then(|streak| streak.rounds.last());
            let began_later =
                campaign.is_some_and(|round| index.precedes(latest.start, round.line));
            tenure.term.is_some() && tenure.term < latest.term && !(tenure.is_own() && began_later)
        });
        if is_stale {
            continue;
        }
        if let Some(latest) = tenures.last_mut() {
            latest.successor = Some(tenure.start);
        }
        tenures.push(tenure);
    }
    for tenure in &mut tenures {
        find_end(incident, tenure);
    }
    tenures
}

/// Returns each election once, in order, with only its start filled in.
fn elections<'a>(incident: &Incident<'a>) -> Vec<Tenure<'a>> {
    let index = &incident.index;
    let all = || index.input.list.iter();
    let term_of = |line: &Observation| {
        // hashicorp/raft logs the term only when the campaign starts.
        let round = incident
            .streak_before(line.member, line)
            .and_then(|streak| streak.rounds.last());
        line.term.or(round
            .filter(|round| round.is_won)
            .and_then(|round| round.line.term))
    };
    let own = all().filter(|line| line.kind == Kind::Elected);
    let mut known: BTreeSet<_> = own.map(|line| (line.member, term_of(line))).collect();
    let mut elections: Vec<Tenure<'a>> = Vec::new();
    for line in all() {
        let (member, term) = match (line.kind, line.peer, line.term) {
            (Kind::Elected, ..) => (line.member, term_of(line)),
            (Kind::Leader, Some(leader), Some(_)) if known.insert((leader, line.term)) => {
                (leader, line.term)
            }
            (Kind::Leader, Some(leader), None) => {
                // Without a term, this may be any election of that member.
                let is_new = known
                    .range((leader, None)..=(leader, Some(u64::MAX)))
                    .next()
                    .is_none()
                    && elections
                        .last()
                        .is_none_or(|latest| latest.member != leader);
                if !is_new {
                    continue;
                }
                (leader, None)
            }
            _ => continue,
        };
        // The terms decide the order wherever the clocks cannot.
        let later = elections.iter().rev().take(16).take_while(|other| {
            term.is_some() && other.term > term && !index.precedes(other.start, line)
        });
        let position = elections.len() - later.count();
        let tenure = Tenure {
            member,
            term,
            start: line,
            step_down: None,
            last_line: None,
            end: None,
            successor: None,
        };
        elections.insert(position, tenure);
    }
    elections
}

fn find_end<'a>(incident: &Incident<'a>, tenure: &mut Tenure<'a>) {
    let index = &incident.index;
    let mut restart = None;
    if tenure.is_own() {
        tenure.last_line = Some(tenure.start);
        for &line in index.own_after(tenure.start) {
            match line.kind {
                Kind::Launch | Kind::Start | Kind::Crash => restart = Some(line),
                Kind::Leader if line.peer == Some(tenure.member) || index.is_simulated() => {}
                Kind::Leader
                | Kind::Follower
                | Kind::HigherTerm
                | Kind::QuorumLost
                | Kind::Elected
                | Kind::Campaign(_) => tenure.step_down = Some(line),
                _ => {}
            }
            if restart.is_some() {
                break;
            }
            tenure.last_line = Some(line);
            if tenure.step_down.is_some() {
                break;
            }
        }
    }
    let outages = &incident.outages[tenure.member.index()];
    let outage =
        outages.get(outages.partition_point(|outage| outage.start.order < tenure.start.order));
    let down = outage
        .filter(|outage| outage.is_confirmed)
        .map(|outage| outage.start);
    let end = [tenure.step_down, restart, down]
        .into_iter()
        .flatten()
        .min_by_key(|line| line.order);
    tenure.end = end.filter(|end| {
        tenure
            .successor
            .is_none_or(|successor| end.order < successor.order)
    });
}
