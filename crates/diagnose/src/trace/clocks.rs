//! Estimates the skew between the clocks that wrote the servers' logs.
//!
//! Raft's own causality reveals skew. A vote follows the candidacy and precedes its receipt, and a
//! follower recognizes a leader after its election. If `m2.log` has a vote an hour before `m1.log`
//! has the candidacy, the voter's clock is an hour behind. If no single offset fits a server, its
//! clock may have jumped, so its observations are split into segments with an offset each. Any
//! remaining contradiction is measured by delaying single observations, as with Lamport clocks, and
//! is reported if it is large.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::{ImportedObservation, Observation, ObservedRole, ServerName};

/// The largest number of servers for which skew is estimated. The cost is cubic in their number.
const MAX_SERVERS: usize = 64;
/// The time between two observations that have no timestamps.
const DEFAULT_SPACING_US: i64 = 10_000;
/// The largest contradiction that does not prove skew. Some logs have only whole seconds.
const TOLERANCE_US: i64 = 1_000_000;
/// The largest error that remains after a good correction, which is itself only accurate to within
/// the tolerance.
const MAX_RESIDUAL_US: i64 = 2 * TOLERANCE_US;
/// The smallest jump of a clock that is searched for.
const MIN_JUMP_US: u64 = 10_000_000;
/// The number of jumps that are searched for.
const MAX_JUMPS: usize = 4;
/// The number of observations that the search for one jump may process.
const SEARCH_BUDGET: usize = 1_000_000;
/// The limit on timestamps, which keeps sums of them from overflowing. It is the year 2255.
const MAX_TIME_US: i64 = 1 << 53;

/// The disagreement between the servers' clocks.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ClockSkew {
    /// The clocks that the logs contradict. There is at most one correction for each server, and
    /// none if a contradiction remains.
    pub corrections: Vec<ClockCorrection>,
    /// The longest delay that is needed to put effects after their causes, if it is too long for
    /// the timestamps to be reliable.
    pub contradiction_us: Option<u64>,
}

/// An amount to add to the timestamps of one server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClockCorrection {
    /// The server.
    pub server: ServerName,
    /// The line of the first affected observation.
    pub line: u64,
    /// The amount, in microseconds.
    pub by_us: i64,
    /// Whether the clock jumped before that line. The amount is then relative to the earlier lines.
    pub is_jump: bool,
}

impl ClockSkew {
    /// Estimates the skew from observations that are in order within each server.
    ///
    /// Finds none if a file has no timestamps, or if there are more than 64 servers.
    pub fn estimate(observed: &[ImportedObservation]) -> ClockSkew {
        let mut all = observed.to_vec();
        all.sort_by(|a, b| a.observation.server.cmp(&b.observation.server));
        let mut all = order_files(&all);
        remove_overlaps(&mut all);
        let servers = ranges(&all, |_| true);
        if servers.len() > MAX_SERVERS {
            return ClockSkew::default();
        }
        let mut local = Vec::with_capacity(all.len());
        for file in ranges(&all, |next| !next.follows_gap) {
            let Some(times) = local_times(&all[file]) else {
                return ClockSkew::default();
            };
            local.extend(times);
        }
        let causes = causes(&all);
        let Fit { times, .. } = best_fit(&all, &local, &causes);
        let order = merge(servers.clone(), &times, &causes);
        let delay_us = longest_delay_us(order.iter().map(|&index| times[index]));
        if delay_us > MAX_RESIDUAL_US {
            // No offsets fit, so naming any would be a guess.
            return ClockSkew {
                corrections: Vec::new(),
                contradiction_us: Some(delay_us.unsigned_abs()),
            };
        }
        let correction_of = |server: Range<usize>| correction(&all[server.clone()], &times[server]);
        ClockSkew {
            corrections: servers.into_iter().filter_map(correction_of).collect(),
            contradiction_us: None,
        }
    }
}

/// Returns the largest amount by which one of the `times` is before a preceding one.
fn longest_delay_us(times: impl Iterator<Item = i64>) -> i64 {
    let mut latest = i64::MIN;
    let delays = times.map(|time| {
        latest = latest.max(time);
        latest - time
    });
    delays.max().unwrap_or(0)
}

/// Describes how one server's `times` differ from its timestamps: by the first jump, or else by the
/// constant offset.
fn correction(all: &[ImportedObservation], times: &[i64]) -> Option<ClockCorrection> {
    let shifts = all.iter().zip(times);
    let shifts = shifts.filter_map(|(located, time)| Some((located, time - stamp(located)?)));
    let shifts: Vec<_> = shifts.collect();
    let changes = shifts.windows(2);
    let mut changes = changes.map(|pair| (pair[1].0, pair[1].1 - pair[0].1));
    let jump = changes.find(|(_, by_us)| by_us.abs() > MAX_RESIDUAL_US);
    let (imported, by_us) = jump.or(shifts.first().copied())?;
    (by_us != 0).then(|| ClockCorrection {
        server: imported.observation.server.clone(),
        line: imported.line,
        by_us,
        is_jump: jump.is_some(),
    })
}

/// The times that result from giving each segment one offset.
struct Fit {
    segments: Vec<Range<usize>>,
    times: Vec<i64>,
    /// The number of observations that precede their cause or their server's preceding one.
    contradictions: usize,
    /// The number of effects that coincide with their cause both before and after the correction.
    /// These show that two clocks agree.
    agreements: usize,
}

impl Fit {
    fn new(
        all: &[ImportedObservation],
        segments: Vec<Range<usize>>,
        local: &[i64],
        causes: &[Option<usize>],
    ) -> Fit {
        let offsets = offsets(segments.len(), &bounds(all, &segments, local, causes));
        let mut times = local.to_vec();
        for (segment, offset) in segments.iter().zip(offsets) {
            for time in &mut times[segment.clone()] {
                *time += offset;
            }
        }
        let effects = causes.iter().enumerate();
        let effects = effects.filter_map(|(effect, cause)| Some(((*cause)?, effect)));
        let neighbours = (1..all.len()).map(|index| (index - 1, index));
        let neighbours =
            neighbours.filter(|&(a, b)| all[a].observation.server == all[b].observation.server);
        let pairs = effects.clone().chain(neighbours);
        let contradictions = pairs.filter(|&(a, b)| times[a] - times[b] > MAX_RESIDUAL_US);
        let agreements = effects.filter(|&(a, b)| {
            (local[a] - local[b]).abs().max((times[a] - times[b]).abs()) <= MAX_RESIDUAL_US
        });
        Fit {
            contradictions: contradictions.count(),
            agreements: agreements.count(),
            segments,
            times,
        }
    }

    fn cost(&self) -> (usize, Reverse<usize>) {
        (self.contradictions, Reverse(self.agreements))
    }
}

/// Gives each server one offset, and then splits at the gaps where a jump of the clock fits better.
fn best_fit(all: &[ImportedObservation], local: &[i64], causes: &[Option<usize>]) -> Fit {
    let mut best = Fit::new(all, ranges(all, |_| true), local, causes);
    if best.contradictions == 0 && best.times == local {
        return best;
    }
    let gaps = largest_gaps(all);
    for _ in 0..MAX_JUMPS {
        let splits = gaps.iter().filter_map(|&at| {
            let mut segments = best.segments.clone();
            let index = segments
                .iter()
                .position(|segment| segment.start < at && at < segment.end)?;
            let end = std::mem::replace(&mut segments[index].end, at);
            segments.insert(index + 1, at..end);
            let fit = Fit::new(all, segments, local, causes);
            let offset = |index: usize| fit.times[index] - local[index];
            let is_jump = offset(at).abs_diff(offset(at - 1)) >= MIN_JUMP_US;
            is_jump.then_some(fit)
        });
        match splits.min_by_key(Fit::cost) {
            Some(fit) if fit.cost() < best.cost() => best = fit,
            _ => break,
        }
    }
    best
}

/// Returns the indexes before which a clock may have jumped, with the largest gap first.
fn largest_gaps(all: &[ImportedObservation]) -> Vec<usize> {
    let gaps = (1..all.len()).filter_map(|index| {
        let (before, after) = (&all[index - 1], &all[index]);
        let gap_us = stamp(before)?.abs_diff(stamp(after)?);
        let is_same_server = before.observation.server == after.observation.server;
        (is_same_server && gap_us >= MIN_JUMP_US).then_some((Reverse(gap_us), index))
    });
    let mut gaps: Vec<_> = gaps.collect();
    gaps.sort_unstable();
    gaps.truncate(SEARCH_BUDGET / all.len().max(1));
    gaps.into_iter().map(|(_, index)| index).collect()
}

/// Sorts each server's files by their terms, and by time where the terms do not decide.
fn order_files(all: &[ImportedObservation]) -> Vec<ImportedObservation> {
    let term_range = |file: &[ImportedObservation]| Extent::of(file).terms;
    // Two files often start at the same timestamp, if the first one is short.
    let middle = |file: &[ImportedObservation]| {
        let (first, last) = Extent::of(file).times?;
        Some(first + (last - first) / 2)
    };
    let mut ordered = Vec::with_capacity(all.len());
    for server in ranges(all, |_| true) {
        let files = distinct_files(&all[server]).into_iter();
        let (mut files, without_term): (Vec<_>, Vec<_>) =
            files.partition(|file| term_range(file).is_some());
        files.sort_by_cached_key(|file| (term_range(file), middle(file)));
        for file in without_term {
            let preceding = files.iter().rposition(|other| middle(other) < middle(file));
            files.insert(preceding.map_or(0, |index| index + 1), file);
        }
        for (index, file) in files.into_iter().enumerate() {
            let start = ordered.len();
            ordered.extend_from_slice(file);
            ordered[start].follows_gap = index > 0;
        }
    }
    ordered
}

/// Splits one server's observations into files, without those that another file covers. Of two
/// files that cover each other, the longer one is kept, or else the first.
fn distinct_files(all: &[ImportedObservation]) -> Vec<&[ImportedObservation]> {
    let files: Vec<_> = all.chunk_by(|_, next| !next.follows_gap).collect();
    let extents: Vec<_> = files.iter().map(|file| Extent::of(file)).collect();
    let rank = |index: usize| (files[index].len(), Reverse(index));
    let is_covered = |index: usize| {
        let covers = |outer: usize, inner: usize| extents[outer].covers(extents[inner]);
        (0..files.len()).any(|other| {
            covers(other, index) && (!covers(index, other) || rank(other) > rank(index))
        })
    };
    let distinct = (0..files.len()).filter(|&index| !is_covered(index));
    distinct.map(|index| files[index]).collect()
}

/// The first and last timestamp and term of a file.
#[derive(Clone, Copy)]
struct Extent {
    times: Option<(i64, i64)>,
    terms: Option<(u64, u64)>,
}

impl Extent {
    fn of(file: &[ImportedObservation]) -> Extent {
        let times = || file.iter().filter_map(stamp);
        let terms = || file.iter().filter_map(|located| located.observation.term);
        Extent {
            times: times().next().zip(times().next_back()),
            terms: terms().next().zip(terms().next_back()),
        }
    }

    /// Returns whether `inner` lies within this extent. A rotated file may share a second with its
    /// neighbour, so touching one end is not enough.
    fn covers(self, inner: Extent) -> bool {
        let has_times = self.times.zip(inner.times).is_some_and(|(own, its)| {
            let is_inside = own.0 - its.0 <= TOLERANCE_US && its.1 - own.1 <= TOLERANCE_US;
            is_inside && own.1 - its.0 > TOLERANCE_US && its.1 - own.0 > TOLERANCE_US
        });
        let has_terms = inner.terms.is_none_or(|its| {
            self.terms
                .is_some_and(|own| own.0 <= its.0 && its.1 <= own.1)
        });
        has_times && has_terms
    }
}

/// Removes the beginning of a server's file if its preceding files already cover those terms, or
/// have the same lines.
fn remove_overlaps(all: &mut Vec<ImportedObservation>) {
    let (mut reached, mut is_overlap) = (None, false);
    let mut server = ServerName::default();
    let mut lines = BTreeSet::new();
    all.retain_mut(|imported| {
        let term = imported.observation.term;
        if imported.observation.server != server {
            (server, reached, is_overlap) = (imported.observation.server.clone(), None, false);
            lines.clear();
        }
        let line = imported.timestamp.clone().zip(Some(imported.text.clone()));
        let is_repeated = line.as_ref().is_some_and(|line| lines.contains(line));
        imported.follows_gap |= is_overlap;
        is_overlap = imported.follows_gap && (is_repeated || (term.is_some() && term < reached));
        if !is_overlap {
            reached = term.or(reached);
            lines.extend(line);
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

fn stamp(imported: &ImportedObservation) -> Option<i64> {
    let time_us = imported.observation.time_us?;
    Some(i64::try_from(time_us).map_or(MAX_TIME_US, |us| us.min(MAX_TIME_US)))
}

/// Returns the time of each observation on one clock, without the clock's jumps backward, or
/// `None` if none has a timestamp.
fn local_times(all: &[ImportedObservation]) -> Option<Vec<i64>> {
    let mut latest = all.iter().find_map(stamp)?;
    let mut carry = 0;
    let times = all.iter().map(|imported| {
        let time = stamp(imported).map_or(latest + DEFAULT_SPACING_US, |time| time + carry);
        if time < latest - TOLERANCE_US {
            carry += latest - time;
        }
        latest = time.max(latest).min(MAX_TIME_US);
        latest
    });
    Some(times.collect())
}

/// Returns, for each observation, the observation of another server that must precede it.
fn causes(all: &[ImportedObservation]) -> Vec<Option<usize>> {
    let terms = terms(all);
    let (mut votes, mut leaders) = (BTreeMap::new(), BTreeMap::new());
    let mut first_term = None;
    for (index, imported) in all.iter().enumerate() {
        let observation = &imported.observation;
        if imported.follows_gap
            || all[index.saturating_sub(1)].observation.server != observation.server
        {
            first_term = None;
        }
        first_term = first_term.or(observation.term);
        let key = (&observation.server, terms[index]);
        if matches!(observation.voted_for, Some(Some(_))) {
            // In a file's first term, the line may only repeat a vote from before the file began.
            let is_new =
                terms[index] != first_term || observation.role == Some(ObservedRole::Candidate);
            votes.entry(key).or_insert(is_new.then_some(index));
        }
        if observation.role == Some(ObservedRole::Leader) {
            leaders.entry(key).or_insert(index);
        }
    }
    let cause = |(imported, &term): (&ImportedObservation, &Option<u64>)| {
        let observation = &imported.observation;
        let candidate = observation.voted_for.iter().flatten();
        let candidate = candidate.filter(|server| **server != observation.server);
        let voter = observation.vote_from.iter().chain(candidate).next();
        let vote = voter.and_then(|voter| votes.get(&(voter, term))?.as_ref());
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
    for index in segments
        .iter()
        .flat_map(|segment| (segment.start + 1..segment.end).rev())
    {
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
        let unplaced = (0..count).rev().filter(|&node| placed[node].is_none());
        unplaced.max_by_key(|&node| (links[node], degrees[node]))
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
        let is_late = bound
            .plausible
            .is_some_and(|plausible| offset > plausible + TOLERANCE_US);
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
