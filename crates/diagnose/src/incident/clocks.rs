//! Bounds the skew between the members' clocks, from messages that two of them logged.
//!
//! A message arrives after it was sent. If A logs a vote at 10.0 s and B logs its receipt at 9.0 s,
//! then B's clock is at least one second behind A's. Each such pair is a difference constraint, and
//! shortest paths combine them. Where they leave the skew open, it is assumed to be at most
//! [`ASSUMED_SKEW_US`].

use std::collections::BTreeMap;

use super::windows::{ASSUMED_SKEW_US, DRIFTS_US};
use crate::observation::{Answer, Kind, MemberId, Observation, Observations, Phase};

/// Stands for a missing constraint. Two of them can be added without overflow.
const UNBOUNDED: i64 = i64::MAX / 4;

/// The relation between the members' clocks.
#[derive(Debug)]
pub(super) struct Clocks {
    /// `leads[a][b]` is the most by which the clock of `b` can be ahead of that of `a`.
    leads: Vec<Vec<i64>>,
    /// For each member, the smallest correction that removes all contradictions.
    offsets_us: Vec<i64>,
    /// Whether no constant offsets fit the logs, as when a clock has jumped.
    pub(super) is_inconsistent: bool,
}

impl Clocks {
    pub(super) fn estimate(input: &Observations) -> Clocks {
        let count = input.names.len();
        let mut clocks = Clocks {
            leads: vec![vec![0; count]; count],
            offsets_us: vec![0; count],
            is_inconsistent: false,
        };
        if count == 0 {
            return clocks;
        }
        let constraints = constraints(input);
        let solved = DRIFTS_US
            .into_iter()
            .find_map(|slack_us| shortest_paths(&constraints, slack_us));
        clocks.is_inconsistent = solved.is_none();
        clocks.leads = solved.unwrap_or_else(|| vec![vec![UNBOUNDED; count]; count]);

        // Move as few clocks as possible: those that are certainly behind, or else the others.
        let lowest = |member: usize| clocks.leads.iter().map(|row| row[member]).fold(0, i64::min);
        clocks.offsets_us = (0..count).map(lowest).collect();
        let logged = |member: usize| input.list.iter().any(|line| line.member.index() == member);
        let mut sorted: Vec<i64> = (0..count)
            .filter(|&member| logged(member))
            .map(lowest)
            .collect();
        sorted.sort_unstable();
        let median_us = sorted.get(sorted.len() / 2).copied().unwrap_or(0);
        for offset_us in &mut clocks.offsets_us {
            *offset_us -= median_us;
        }
        for (from, row) in clocks.leads.iter_mut().enumerate() {
            for (to, lead_us) in row.iter_mut().enumerate() {
                let estimate_us = clocks.offsets_us[to] - clocks.offsets_us[from];
                let assumed_us = if from == to { 0 } else { ASSUMED_SKEW_US };
                *lead_us = (*lead_us).min(estimate_us + assumed_us);
            }
        }
        clocks
    }

    /// Returns by how much the clock of `member` is estimated to be ahead.
    pub(super) fn offset_us(&self, member: MemberId) -> i64 {
        self.offsets_us[member.index()]
    }

    /// Returns a lower bound on the time from `earlier` to `later`, which may be negative. Returns
    /// `None` if `earlier` has no timestamp.
    pub(super) fn at_least_us(&self, earlier: &Observation, later: &Observation) -> Option<i64> {
        let lead_us = self.leads[earlier.member.index()][later.member.index()];
        Some(later.time.us - earlier.time.latest_us()? - lead_us)
    }

    /// Returns by how much the corrected times of two members can still differ.
    pub(super) fn margin_us(&self, one: MemberId, other: MemberId) -> i64 {
        let estimate_us = self.offset_us(other) - self.offset_us(one);
        let (one, other) = (one.index(), other.index());
        (self.leads[one][other] - estimate_us).max(self.leads[other][one] + estimate_us)
    }
}

/// A message that both its sender and a receiver can log.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Message {
    Candidacy,
    VoteFor(MemberId),
    Leadership,
}

/// Returns the direct bounds, in the form of [`Clocks::leads`].
fn constraints(input: &Observations) -> Vec<Vec<i64>> {
    let count = input.names.len();
    let mut leads = vec![vec![UNBOUNDED; count]; count];
    let binding = || input.list.iter().filter(|line| !line.is_pre_vote);
    let mut sent: BTreeMap<(MemberId, u64, Message), i64> = BTreeMap::new();
    for line in binding().filter(|line| line.time.latest_us().is_some()) {
        let message = match (line.kind, line.peer) {
            (Kind::Campaign(Phase::Vote), _) => Message::Candidacy,
            (Kind::Vote(Answer::Granted), Some(candidate)) => Message::VoteFor(candidate),
            (Kind::Elected, _) => Message::Leadership,
            _ => continue,
        };
        if let Some(term) = line.term {
            let first_us = sent.entry((line.member, term, message)).or_insert(i64::MAX);
            *first_us = line.time.us.min(*first_us);
        }
    }
    for line in binding() {
        let message = match line.kind {
            Kind::Vote(Answer::Granted) => Message::Candidacy,
            Kind::Reply { is_granted: true } => Message::VoteFor(line.member),
            Kind::Leader => Message::Leadership,
            _ => continue,
        };
        if let (Some(sender), Some(term)) = (line.peer, line.term)
            && let Some(sent_us) = sent.get(&(sender, term, message))
            && let Some(received_us) = line.time.latest_us()
            && sender != line.member
        {
            let lead_us = &mut leads[sender.index()][line.member.index()];
            *lead_us = (received_us - sent_us).min(*lead_us);
        }
    }
    leads
}

/// Combines the bounds (Floyd–Warshall). Returns `None` if they contradict each other.
fn shortest_paths(direct: &[Vec<i64>], slack_us: i64) -> Option<Vec<Vec<i64>>> {
    let relaxed = |row: &Vec<i64>| row.iter().map(|lead_us| lead_us + slack_us).collect();
    let mut leads: Vec<Vec<i64>> = direct.iter().map(relaxed).collect();
    let members = 0..leads.len();
    for via in members.clone() {
        for from in members.clone() {
            for to in members.clone() {
                let (first_us, second_us) = (leads[from][via], leads[via][to]);
                if first_us < UNBOUNDED && second_us < UNBOUNDED {
                    leads[from][to] = leads[from][to].min(first_us + second_us);
                }
            }
            if leads[from][from] < 0 {
                return None;
            }
        }
    }
    Some(leads)
}
