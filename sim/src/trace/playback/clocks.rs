//! Puts observations from several clocks on one timeline.
//!
//! Raft's own causality reveals skew. A vote follows the candidacy and precedes its receipt, and a
//! follower recognizes a leader after its election. If `m2.log` has a vote an hour before `m1.log`
//! has the candidacy, all of `m2.log` is moved by that hour. Any remaining contradiction is
//! resolved by delaying single observations, as with Lamport clocks.

use std::collections::BTreeMap;
use std::ops::Range;

use raftworks_core::{ServerId, Time};

use super::{ClockCorrection, PlaybackStep};
use crate::trace::{ImportedObservation, Observation, ObservedRole, ServerName};

/// The least time between two steps. It leaves room for a crash before each one.
const MIN_SPACING_US: i64 = 2;
/// The time between two observations that have no timestamps.
const DEFAULT_SPACING_US: i64 = 10_000;
/// The largest contradiction that does not prove skew. Some logs have only whole seconds.
const TOLERANCE_US: i64 = 1_000_000;
/// The limit on timestamps, which keeps sums of them from overflowing. It is the year 2255.
const MAX_TIME_US: i64 = 1 << 53;

type Ids = BTreeMap<ServerName, ServerId>;

/// Returns the steps for observations that are in order and share a clock.
pub(super) fn in_order(all: Vec<ImportedObservation>, ids: &Ids) -> Vec<PlaybackStep> {
    let times = local_times(&all);
    into_steps(times.into_iter().zip(all), ids)
}

/// Returns the steps for observations that are in order only within each server.
pub(super) fn align(
    mut all: Vec<ImportedObservation>,
    ids: &Ids,
) -> (Vec<PlaybackStep>, Vec<ClockCorrection>) {
    all.sort_by(|a, b| a.observation.server.cmp(&b.observation.server));
    remove_overlaps(&mut all);
    let segments = ranges(&all, |next| !next.follows_gap);
    let times = segments.iter().flat_map(|it| local_times(&all[it.clone()]));
    let mut times: Vec<i64> = times.collect();
    let causes = causes(&all);
    let offsets = offsets(segments.len(), &bounds(&all, &segments, &times, &causes));
    let mut corrections = Vec::new();
    for (segment, by_us) in segments.into_iter().zip(offsets) {
        let ImportedObservation {
            line, observation, ..
        } = &all[segment.start];
        if by_us != 0 && observation.time_us.is_some() {
            corrections.push(ClockCorrection { line: *line, by_us });
        }
        for time in &mut times[segment] {
            *time += by_us;
        }
    }
    let order = merge(ranges(&all, |_| true), &times, &causes);
    let mut all: Vec<_> = all.into_iter().map(Some).collect();
    let merged = order.into_iter();
    let merged = merged.filter_map(|index| Some((times[index], all[index].take()?)));
    (into_steps(merged, ids), corrections)
}

/// Makes the times strictly increasing, and relative to the first one.
fn into_steps(
    all: impl Iterator<Item = (i64, ImportedObservation)>,
    ids: &Ids,
) -> Vec<PlaybackStep> {
    let (mut origin, mut latest) = (None, 0);
    let steps = all.map(|(time, source)| {
        latest = (time - *origin.get_or_insert(time)).max(latest + MIN_SPACING_US);
        PlaybackStep {
            time: Time(latest as u64),
            server: ids[&source.observation.server],
            source,
        }
    });
    steps.collect()
}

/// Removes the beginning of a server's file if its preceding file already covers those terms.
fn remove_overlaps(all: &mut Vec<ImportedObservation>) {
    let (mut reached, mut is_overlap) = (None, false);
    let mut server = ServerName::default();
    all.retain_mut(|imported| {
        let term = imported.observation.term;
        if imported.observation.server != server {
            (server, reached, is_overlap) = (imported.observation.server.clone(), None, false);
        }
        imported.follows_gap |= is_overlap;
        is_overlap = imported.follows_gap && term.is_some() && term < reached;
        if !is_overlap {
            reached = term.or(reached);
        }
        !is_overlap
    });
}

/// Splits `all` at each new server, and wherever `continues` is false.
fn ranges(
    all: &[ImportedObservation],
    continues: fn(&ImportedObservation) -> bool,
) -> Vec<Range<usize>> {
    let chunks = all.chunk_by(|a, b| a.observation.server == b.observation.server && continues(b));
    let mut end = 0;
    let ranges = chunks.map(|chunk| {
        end += chunk.len();
        end - chunk.len()..end
    });
    ranges.collect()
}

/// Returns the time of each observation on one clock, without the clock's jumps backward.
fn local_times(all: &[ImportedObservation]) -> Vec<i64> {
    let stamp = |it: &ImportedObservation| {
        let time_us = it.observation.time_us?;
        Some(i64::try_from(time_us).map_or(MAX_TIME_US, |us| us.min(MAX_TIME_US)))
    };
    let mut latest = all.iter().find_map(stamp).unwrap_or(0);
    let mut carry = 0;
    let times = all.iter().map(|imported| {
        let time = stamp(imported).map_or(latest + DEFAULT_SPACING_US, |time| time + carry);
        if time < latest - TOLERANCE_US {
            carry += latest - time;
        }
        latest = time.max(latest).min(MAX_TIME_US);
        latest
    });
    times.collect()
}

/// Returns, for each observation, the observation of another server that must precede it.
fn causes(all: &[ImportedObservation]) -> Vec<Option<usize>> {
    let terms = terms(all);
    let (mut votes, mut leaders) = (BTreeMap::new(), BTreeMap::new());
    for (index, ImportedObservation { observation, .. }) in all.iter().enumerate() {
        let key = (&observation.server, terms[index]);
        if matches!(observation.voted_for, Some(Some(_))) {
            votes.entry(key).or_insert(index);
        }
        if observation.role == Some(ObservedRole::Leader) {
            leaders.entry(key).or_insert(index);
        }
    }
    let cause = |(imported, &term): (&ImportedObservation, &Option<u64>)| {
        let observation = &imported.observation;
        let candidate = observation.voted_for.iter().flatten();
        let candidate = candidate.filter(|it| **it != observation.server);
        let voter = observation.vote_from.iter().chain(candidate).next();
        let vote = voter.and_then(|voter| votes.get(&(voter, term)));
        let leader = observation.leader.as_ref();
        let leader = leader.and_then(|leader| leaders.get(&(leader, term)));
        vote.or(leader).copied()
    };
    let mut causes: Vec<_> = all.iter().zip(&terms).map(cause).collect();
    // A follower logs a new term just before the vote or the leader that brought it.
    for index in (1..all.len()).rev() {
        let (before, after) = (&all[index - 1].observation, &all[index].observation);
        let is_follower = before.role == Some(ObservedRole::Follower) && !before.started;
        let is_same_term = before.server == after.server && terms[index - 1] == terms[index];
        if is_follower && is_same_term && causes[index - 1].is_none() {
            causes[index - 1] = causes[index];
        }
    }
    causes
}

/// Returns the server's term at each observation.
fn terms(all: &[ImportedObservation]) -> Vec<Option<u64>> {
    let mut before: Option<(&ServerName, Option<u64>)> = None;
    let terms = all.iter().map(|imported| {
        let Observation { server, term, .. } = &imported.observation;
        let kept = before.filter(|(name, _)| *name == server);
        let term = term.or(kept.and_then(|(_, term)| term));
        before = Some((server, term));
        term
    });
    terms.collect()
}

/// The limits on one segment's offset relative to another's.
#[derive(Clone, Copy, Debug)]
struct Bound {
    /// The offset at which an effect would coincide with its cause. It is the least possible
    /// offset for the effect's segment, and usually within one message delay of the true one.
    least: i64,
    /// The offset at which an effect would coincide with the end of its cause's term. A larger one
    /// is possible, but would take a long delay.
    plausible: Option<i64>,
}

/// Returns the bounds for each pair of the segments of a cause and of its effect.
fn bounds(
    all: &[ImportedObservation],
    segments: &[Range<usize>],
    times: &[i64],
    causes: &[Option<usize>],
) -> BTreeMap<(usize, usize), Bound> {
    let terms = terms(all);
    let mut term_ends = vec![None; all.len()];
    for index in segments.iter().flat_map(|it| (it.start + 1..it.end).rev()) {
        let ends = all[index].observation.started || terms[index] != terms[index - 1];
        term_ends[index - 1] = ends.then_some(times[index]).or(term_ends[index]);
    }
    let segment_of = |index: usize| segments.partition_point(|segment| segment.end <= index);
    let mut bounds = BTreeMap::new();
    for (effect, cause) in causes.iter().enumerate() {
        let Some(cause) = *cause else { continue };
        let least = times[cause] - times[effect];
        let plausible = term_ends[cause].map(|end| end - times[effect]);
        let bound = bounds.entry((segment_of(cause), segment_of(effect)));
        let bound = bound.or_insert(Bound { least, plausible });
        bound.least = bound.least.max(least);
        // One prompt effect is enough to show that the clock is not ahead.
        bound.plausible = bound.plausible.max(plausible);
    }
    bounds
}

/// Returns the amount to add to each segment's times. Most segments keep their own.
fn offsets(count: usize, bounds: &BTreeMap<(usize, usize), Bound>) -> Vec<i64> {
    let mut placed: Vec<Option<i64>> = vec![None; count];
    // Segments with many bounds are placed first, because their offsets are the most certain.
    let (mut links, mut degrees) = (vec![0; count], vec![0; count]);
    for &(cause, effect) in bounds.keys() {
        degrees[cause] += 1;
        degrees[effect] += 1;
    }
    let unplaced = |placed: &[Option<i64>], links: &[usize]| {
        let unplaced = (0..count).rev().filter(|&it| placed[it].is_none());
        unplaced.max_by_key(|&it| (links[it], degrees[it]))
    };
    while let Some(next) = unplaced(&placed, &links) {
        placed[next] = Some(offset(next, &placed, bounds));
        for &(cause, effect) in bounds.keys() {
            links[cause] += usize::from(effect == next);
            links[effect] += usize::from(cause == next);
        }
    }
    let median = median(&placed);
    let relative = placed.into_iter().flatten().map(|offset| offset - median);
    let significant = |offset: i64| {
        if offset.abs() > TOLERANCE_US {
            offset
        } else {
            0
        }
    };
    relative.map(significant).collect()
}

fn median(offsets: &[Option<i64>]) -> i64 {
    let mut sorted: Vec<i64> = offsets.iter().flatten().copied().collect();
    sorted.sort_unstable();
    sorted.get(sorted.len() / 2).copied().unwrap_or(0)
}

/// Returns the offset of `segment`, given those of the `placed` segments. Its clock is assumed to
/// agree with most of theirs, unless the bounds contradict that.
fn offset(segment: usize, placed: &[Option<i64>], bounds: &BTreeMap<(usize, usize), Bound>) -> i64 {
    let usual = median(placed);
    let (mut least, mut most) = (Vec::new(), Vec::new());
    let mut is_skewed = false;
    let contradicts = |bound: &Bound, offset: i64| {
        let is_late = bound.plausible.is_some_and(|it| offset > it + TOLERANCE_US);
        is_late || offset < bound.least - TOLERANCE_US
    };
    for (other, &offset) in placed.iter().enumerate() {
        let Some(offset) = offset else { continue };
        if let Some(bound) = bounds.get(&(other, segment)) {
            least.push(offset + bound.least);
            is_skewed |= contradicts(bound, usual - offset);
        }
        if let Some(bound) = bounds.get(&(segment, other)) {
            most.push(offset - bound.least);
            is_skewed |= contradicts(bound, offset - usual);
        }
    }
    let tightest = least.into_iter().max().or(most.into_iter().min());
    let offset = tightest.filter(|_| is_skewed).unwrap_or(usual);
    offset.clamp(-MAX_TIME_US, MAX_TIME_US)
}

/// Returns the indexes in order of time, except that each follows its cause and keeps its place in
/// its server's queue.
fn merge(mut queues: Vec<Range<usize>>, times: &[i64], causes: &[Option<usize>]) -> Vec<usize> {
    let mut is_done = vec![false; times.len()];
    let next = || {
        let is_blocked = |index: usize| causes[index].is_some_and(|cause| !is_done[cause]);
        let open = queues.iter_mut().filter(|queue| queue.start < queue.end);
        // All queues are blocked only if the trace contradicts itself.
        let queue = open.min_by_key(|queue| (is_blocked(queue.start), times[queue.start]))?;
        let index = queue.next()?;
        is_done[index] = true;
        Some(index)
    };
    std::iter::from_fn(next).collect()
}
