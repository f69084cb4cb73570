//! Finds violations of Raft's guarantees.
//!
//! These rules compare members only by term, so they need no common clock. They must allow for one
//! thing: a member logs a term before it persists it, so a crash can legitimately undo it.

use std::collections::{BTreeMap, BTreeSet};

use super::{FindingKind, Findings, Occurrence};
use crate::incident::Incident;
use crate::incident::index::Index;
use crate::observation::{Kind, MemberId, MemberSet, Observation, System};

pub(super) fn lost_entries<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for member in index.logged.iter() {
        if let Some(line) = index
            .own(member)
            .iter()
            .find(|line| line.kind == Kind::LostEntries && index.is_in_range(line))
        {
            let name = index.name(member);
            findings.push(Occurrence::new(
                FindingKind::LostEntries,
                MemberSet::of(member),
                vec![line],
                format!("{name} has lost entries that it had acknowledged"),
            ));
        }
    }
}

pub(super) fn two_leaders<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    // A follower may be wrong about its leader, so each leader must have logged its own election.
    let own = incident
        .tenures
        .iter()
        .filter(|tenure| tenure.is_own() && index.is_in_range(tenure.start));
    let own = own.filter_map(|tenure| Some((tenure.term?, tenure.member, tenure.start)));
    let mut leaders: BTreeMap<u64, (MemberId, &Observation)> = BTreeMap::new();
    let mut reported = BTreeSet::new();
    for (term, leader, line) in own {
        if is_undone(index, line, term) {
            continue;
        }
        let (first, first_line) = *leaders.entry(term).or_insert((leader, line));
        let members = [first, leader].into_iter().collect::<MemberSet>();
        if first == leader
            || !members.intersection(index.input.anonymous).is_empty()
            || !reported.insert(term)
        {
            continue;
        }
        let mut text = format!("{} were both leaders of term {term}", index.names(members));
        let mut evidence = vec![first_line, line];

        let forced = [first_line, line]
            .into_iter()
            .find_map(|line| forced_start(index, line));
        if let Some(forced) = forced {
            let name = index.name(forced.member);
            text = format!("{text}, after {name} was started with --force-new-cluster");
            evidence.push(forced);
        }
        findings.push(Occurrence::new(
            FindingKind::TwoLeaders,
            members,
            evidence,
            text,
        ));
    }
}

/// Returns whether a sole voter has crashed before it persisted the term that it led.
fn is_undone(index: &Index<'_>, line: &Observation, term: u64) -> bool {
    let is_alone = index.listed_voters(line.at_us) == Some(MemberSet::of(line.member));
    let mut later = index.own_after(line).iter().take(16);
    let start = later.find(|line| line.kind == Kind::Start);
    is_alone && start.is_some_and(|start| start.term.is_some_and(|restored| restored + 1 == term))
}

/// Returns the forced start of the process that wrote `line`.
fn forced_start<'a>(index: &Index<'a>, line: &Observation) -> Option<&'a Observation> {
    let before = index.own_before(line).iter().rev();
    let mut life = before
        .take_while(|line| line.kind != Kind::Launch)
        .take(1_000);
    life.find(|line| line.kind == Kind::ForcedCluster).copied()
}

pub(super) fn falling_terms<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    if !matches!(index.input.system, System::Etcd | System::RaftRs) {
        return;
    }
    for member in index.logged.iter() {
        let Some((before, after)) = first_fall(index, member) else {
            continue;
        };
        let (from, to) = (before.term.unwrap_or(0), after.term.unwrap_or(0));
        // A member that has lost its data has lost its term too.
        let mut earlier = findings.0.iter_mut();
        match earlier
            .find(|found| found.kind == FindingKind::LostEntries && found.members.contains(member))
        {
            Some(lost) => {
                lost.text = format!("{}, and its term fell from {from} to {to}", lost.text);
                lost.evidence.extend([before, after]);
                lost.evidence.sort_by_key(|line| line.order);
            }
            None => findings.push(Occurrence::new(
                FindingKind::FallingTerm,
                MemberSet::of(member),
                vec![before, after],
                format!(
                    "the term of {} fell from {from} to {to}",
                    index.name(member)
                ),
            )),
        }
    }
}

/// Returns the first two lines between which the term of `member` has certainly decreased.
fn first_fall<'a>(
    index: &Index<'a>,
    member: MemberId,
) -> Option<(&'a Observation, &'a Observation)> {
    let lines: Vec<&Observation> = index
        .own(member)
        .iter()
        .copied()
        .filter(|line| line.term.is_some() && index.is_in_range(line))
        .collect();
    // The highest term that the member is known to have persisted.
    let mut persisted = None;
    for (position, &line) in lines.iter().enumerate() {
        // A starting member logs its role just before it logs the start.
        let is_start = lines[position..]
            .iter()
            .take(2)
            .any(|line| line.kind == Kind::Start);
        if let Some(&before) = position.checked_sub(1).map(|position| &lines[position]) {
            // The clocks may misorder the lines of two files, and those of one if a clock jumps.
            let is_ordered = before.file == line.file
                && (before.time.us < line.time.us || before.line.abs_diff(line.line) < 100)
                && is_in_file_order(&lines, position);
            if is_ordered && line.term < before.term && (!is_start || line.term < persisted) {
                return Some((before, line));
            }
        }
        let has_sent = matches!(line.kind, Kind::Reply { .. })
            && !line.is_pre_vote
            && line.peer != Some(member);
        if line.kind == Kind::Start || has_sent {
            persisted = line.term;
        }
    }
    None
}

/// Returns whether the lines around `position` are in the order of their file, or in its reverse.
fn is_in_file_order(lines: &[&Observation], position: usize) -> bool {
    let around = &lines[position.saturating_sub(2)..lines.len().min(position + 2)];
    let numbers = || around.iter().map(|line| line.line);
    numbers().is_sorted() || numbers().rev().is_sorted()
}
