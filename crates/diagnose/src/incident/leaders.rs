//! The leaders, in the order in which they were elected.
//!
//! A process that is killed logs nothing, so a tenure is known only up to its last evidence. If a
//! leader's log has a line at 12:00 and a restart at 12:05, those five minutes are unknown.

use std::collections::BTreeSet;

use super::Incident;
use super::index::{Index, after};
use super::windows::{DETECTION, MOMENT};
use crate::observation::{Kind, MemberId, Observation};

/// Maximum number of elections that skewed clocks are assumed to misorder.
const MAX_MISORDERED: usize = 16;

/// The time for which one member was the newest leader.
#[derive(Debug)]
pub(super) struct Tenure<'a> {
    pub(super) member: MemberId,
    pub(super) term: Option<u64>,
    /// The election in the leader's own log, or else the first line that names the leader.
    pub(super) start: &'a Observation,
    /// The last line that shows the member in that role.
    pub(super) last_line: &'a Observation,
    /// The time up to which it led. Its followers may vouch for a time after `last_line`.
    pub(super) until_us: i64,
    /// The line with which the leader stepped down.
    pub(super) step_down: Option<&'a Observation>,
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

    fn is_newest_at(&self, line: &Observation) -> bool {
        self.successor.is_none_or(|next| line.order < next.order)
    }

    /// Returns whether `line` shows that its writer neither holds nor follows this tenure.
    fn is_left_at(&self, line: &Observation) -> bool {
        match line.kind {
            Kind::Leader => line.peer != Some(self.member) || line.term > self.term,
            Kind::Follower => line.member == self.member || line.term != self.term,
            Kind::HigherTerm
            | Kind::QuorumLost
            | Kind::LostLeader
            | Kind::Elected
            | Kind::Campaign(_)
            | Kind::Start => true,
            _ => line.is_launch,
        }
    }
}

pub(super) fn tenures<'a>(incident: &Incident<'a>) -> Vec<Tenure<'a>> {
    let mut tenures: Vec<Tenure<'a>> = Vec::new();
    for tenure in elections(incident) {
        if let Some(latest) = tenures.last_mut() {
            // Old news does not make a member the newest leader.
            if !tenure.is_own() && tenure.term.is_some() && tenure.term < latest.term {
                continue;
            }
            latest.successor = Some(tenure.start);
        }
        tenures.push(tenure);
    }

    for tenure in &mut tenures {
        find_end(incident, tenure);
        tenure.last_line = last_evidence(&incident.index, tenure).unwrap_or(tenure.start);
        let followed_us = followed_until_us(&incident.index, tenure).unwrap_or(i64::MIN);
        tenure.until_us = tenure.last_line.at_us.max(followed_us);
    }
    tenures
}

/// Returns each election once, in order, with only its start filled in.
fn elections<'a>(incident: &Incident<'a>) -> Vec<Tenure<'a>> {
    let index = &incident.index;
    let own = index
        .input
        .list
        .iter()
        .filter(|line| line.kind == Kind::Elected);
    let mut winners: BTreeSet<MemberId> = own.clone().map(|line| line.member).collect();
    let mut terms: BTreeSet<u64> = own.filter_map(|line| won_term(incident, line)).collect();

    let mut elections: Vec<Tenure<'a>> = Vec::new();
    for line in &index.input.list {
        let (member, term) = match (line.kind, line.peer, line.term) {
            (Kind::Elected, ..) => (line.member, won_term(incident, line)),
            (Kind::Leader, Some(leader), Some(term))
                if !follows_reply(index, line) && terms.insert(term) =>
            {
                (leader, Some(term))
            }
            // Without a term, this may be any election of that member, so it counts once.
            (Kind::Leader | Kind::Announcement, Some(leader), None)
                if !is_own_election(index, line, leader) && winners.insert(leader) =>
            {
                (leader, None)
            }
            _ => continue,
        };

        // The terms decide the order wherever the clocks cannot.
        let later = elections
            .iter()
            .rev()
            .take(MAX_MISORDERED)
            .take_while(|other| {
                term.is_some() && other.term > term && !index.precedes(other.start, line)
            });
        let position = elections.len() - later.count();
        let tenure = Tenure {
            member,
            term,
            start: line,
            last_line: line,
            until_us: line.at_us,
            step_down: None,
            end: None,
            successor: None,
        };
        elections.insert(position, tenure);
    }
    elections
}

/// Returns the term of an election. hashicorp/raft logs it only when the campaign starts.
fn won_term(incident: &Incident<'_>, election: &Observation) -> Option<u64> {
    if election.term.is_some() {
        return election.term;
    }
    let streak = incident.streak_before(election.member, election)?;
    if streak.end.order != election.order {
        return None;
    }
    streak.rounds.last()?.line.term
}

/// Returns whether `line` may only repeat a logged election, under a name that has no known address.
fn is_own_election(index: &Index<'_>, line: &Observation, leader: MemberId) -> bool {
    let reach_us = index.us(DETECTION);
    let mut nearby = index
        .between(line.at_us - reach_us, line.at_us + reach_us)
        .iter();
    index.input.anonymous.contains(leader) && nearby.any(|other| other.kind == Kind::Elected)
}

/// Returns whether `line` names a member that has merely replied with a higher term. etcd 3.1 calls
/// any such member the leader.
fn follows_reply(index: &Index<'_>, line: &Observation) -> bool {
    let [.., message, role] = index.own_before(line) else {
        return false;
    };
    message.kind == Kind::HigherTerm
        && message.peer == line.peer
        && role.kind == Kind::Follower
        && line.at_us - message.at_us < index.us(MOMENT)
}

fn find_end<'a>(incident: &Incident<'a>, tenure: &mut Tenure<'a>) {
    let own = after(incident.index.own(tenure.member), tenure.start);
    let exit = own.iter().copied().find(|line| tenure.is_left_at(line));
    tenure.step_down = exit.filter(|line| {
        let is_new_role = matches!(
            line.kind,
            Kind::Follower | Kind::Leader | Kind::HigherTerm | Kind::QuorumLost
        );
        is_new_role && !line.is_launch && (tenure.is_own() || tenure.term.is_some())
    });

    let outages = &incident.outages[tenure.member.index()];
    let later = outages.partition_point(|outage| outage.start.order < tenure.start.order);
    let outage = outages.get(later).map(|outage| outage.start);
    let end = exit.into_iter().chain(outage).min_by_key(|line| line.order);
    tenure.end = end.filter(|end| tenure.is_newest_at(end));
}

/// Returns the last line that the leader wrote in its role, or else that a follower wrote under it.
fn last_evidence<'a>(index: &Index<'a>, tenure: &Tenure<'a>) -> Option<&'a Observation> {
    // Only etcd's followers log every change of leader.
    if !tenure.is_own() && !index.names_leaders {
        return None;
    }
    let lines = index.own_after(tenure.start);
    let count = lines
        .iter()
        .take_while(|line| !tenure.is_left_at(line))
        .count();
    let exit = lines.get(count).copied();
    let is_restart = exit.is_some_and(|line| line.is_launch || line.kind == Kind::Start);

    // A member that wakes from a pause learns only after a while that there is a new leader. With
    // all logs, that leader is known.
    let mut trusted_us = i64::MAX;
    if !tenure.is_own() {
        trusted_us = exit.or(lines.last().copied())?.at_us - index.us(DETECTION);
    } else if let Some(step_down) = tenure.step_down.filter(|_| !index.has_all_logs()) {
        trusted_us = step_down.at_us - index.us(DETECTION);
    }

    let in_role = lines[..count].iter().copied().chain(tenure.step_down);
    in_role
        .filter(|line| line.has_time() && line.at_us <= trusted_us && tenure.is_newest_at(line))
        .filter(|line| tenure.end.is_none_or(|end| line.order <= end.order))
        // An unknown line before a restart may already be that of the next process.
        .rfind(|line| !is_restart || line.is_recognized() || line.is_fatal())
}

/// Returns the time up to which the followers heard the leader, judging by the first to miss it.
fn followed_until_us(index: &Index<'_>, tenure: &Tenure<'_>) -> Option<i64> {
    // A single follower may itself have been paused.
    if !index.has_all_logs() {
        return None;
    }
    let later = after(index.about(tenure.member), tenure.last_line).iter();
    let mut later = later.take_while(|line| tenure.is_newest_at(line));
    let loss = later.find(|line| line.kind == Kind::LostLeader)?;
    let first_us = tenure
        .end
        .map_or(loss.at_us, |end| end.at_us.min(loss.at_us));
    Some(first_us - index.us(DETECTION))
}
