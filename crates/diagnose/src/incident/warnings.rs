//! Folds each member's warnings and errors, and puts the most telling first.
//!
//! Most outages have a cause outside Raft, such as a full disk, and no set of rules knows them all.
//! The program has usually logged it, among hundreds of lines about the consequences. The order
//! here uses no knowledge of causes, and claims nothing: it only decides what is quoted.

use std::collections::{BTreeMap, BTreeSet};

use super::Incident;
use super::index::window;
use super::windows::{BURST_US, NEARBY_US};
use crate::observation::{Kind, Level, MemberId, Observation};

/// Number of warnings before a step-down or an exit that are put first.
const LAST_WORDS: usize = 2;

/// Similar lines of one member.
pub(super) struct Group<'a> {
    /// The first of those with the best rank.
    pub(super) line: &'a Observation,
    /// Their number in the time range.
    pub(super) count: u64,
    rank: Rank,
}

/// The reasons to quote a line, from the strongest to the weakest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Fatal,
    /// It directly precedes a step-down or an exit.
    LastWords,
    /// It is near an incident.
    Near,
    /// It is a mere warning during a start or a shutdown.
    Routine,
    /// It ends in the same error as a better line, or the timeline already shows it.
    Redundant,
    Distant,
}

/// Returns the warnings of `member`, the most telling first. `incidents` are sorted times.
pub(super) fn groups<'a>(
    incident: &Incident<'a>,
    member: MemberId,
    incidents: &[i64],
) -> Vec<Group<'a>> {
    let index = &incident.index;
    let own = index.own(member);
    let last_words = last_words(incident, member);
    let transitions = own.iter().filter(|line| {
        line.is_launch || matches!(line.kind, Kind::Start | Kind::Stop | Kind::Sealed)
    });
    let transitions: Vec<i64> = transitions.map(|line| line.at_us).collect();

    let mut groups: BTreeMap<u64, Group<'a>> = BTreeMap::new();
    for &line in own.iter().filter(|line| index.is_in_range(line)) {
        let Some(level) = line.level else { continue };
        let rank = if level == Level::Fatal {
            Rank::Fatal
        } else if !incidents.is_empty()
            && !is_near(incidents, line, NEARBY_US)
            && incident.gap_at(line).is_none()
        {
            Rank::Distant
        } else if matches!(
            line.kind,
            Kind::Campaign(_) | Kind::LostLeader | Kind::QuorumLost
        ) {
            Rank::Redundant
        } else if level == Level::Warning
            && (!line.has_time() || is_near(&transitions, line, BURST_US))
        {
            Rank::Routine
        } else if last_words.contains(&line.order) {
            Rank::LastWords
        } else {
            Rank::Near
        };

        let group = groups.entry(line.signature).or_insert(Group {
            line,
            count: 0,
            rank,
        });
        group.count += line.count;
        if rank < group.rank {
            group.line = line;
            group.rank = rank;
        }
    }

    // A cause precedes its consequences, and many of those end in the same error.
    let mut groups: Vec<Group<'a>> = groups.into_values().collect();
    groups.sort_by_key(|group| (group.rank, group.line.order));
    let mut errors = BTreeSet::new();
    for group in &mut groups {
        if let Some(error) = innermost_error(&group.line.text)
            && !errors.insert(error)
            && group.rank != Rank::Fatal
        {
            group.rank = group.rank.max(Rank::Redundant);
        }
    }
    groups.sort_by_key(|group| group.rank);
    groups
}

/// Returns the positions of the warnings just before each step-down and exit of `member`.
fn last_words(incident: &Incident<'_>, member: MemberId) -> BTreeSet<u32> {
    let index = &incident.index;
    let own = index.own(member);
    let step_downs = incident
        .tenures
        .iter()
        .filter_map(|tenure| tenure.step_down);
    let losses = own
        .iter()
        .copied()
        .filter(|line| matches!(line.kind, Kind::QuorumLost | Kind::Deposed));
    let exits = incident.outages[member.index()]
        .iter()
        .filter(|outage| !outage.is_stop)
        .filter_map(|outage| match outage.restart {
            Some(restart) => index.own_before(restart).last().copied(),
            None => own.last().copied(),
        });

    let mut orders = BTreeSet::new();
    for end in step_downs
        .chain(losses)
        .chain(exits)
        .filter(|line| line.member == member)
    {
        let recent = window(own, end.at_us - BURST_US, end.at_us);
        let recent = &recent[..recent.partition_point(|line| line.order <= end.order)];
        let warnings = recent.iter().rev().filter(|line| line.level.is_some());
        orders.extend(warnings.take(LAST_WORDS).map(|line| line.order));
    }
    orders
}

fn is_near(times: &[i64], line: &Observation, distance_us: i64) -> bool {
    let next = times.get(times.partition_point(|&us| us < line.at_us - distance_us));
    next.is_some_and(|&us| us <= line.at_us + distance_us)
}

/// Returns the end of a chain of errors, such as `connection refused`.
fn innermost_error(text: &str) -> Option<&str> {
    let (_, chain) = text.split_once("error=")?;
    let last = chain.rsplit(": ").next()?;
    last.trim_start_matches('"').split(['"', '\\', ')']).next()
}
