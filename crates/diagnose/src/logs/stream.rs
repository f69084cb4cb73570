//! The lines that one source has written to a file.
//!
//! A file has several streams if its lines have prefixes such as `etcd-1  | `, or syslog's host
//! name. Many messages do not name their writer, and a file may have the newest line first, so a
//! stream is interpreted only when it has been read to its end.

use std::collections::BTreeSet;

use super::MAX_OBSERVATIONS;
use super::error::Problem;
use super::names::Names;
use super::timestamp::{DAY_US, Timestamp};
use crate::observation::{Kind, MemberId, Observation, Precision, SECOND_US, System, Time};

/// The writer of an observation whose line does not name it.
pub(super) const UNKNOWN: MemberId = MemberId(u16::MAX);
/// A shorter pause between lines does not count as silence.
const MIN_SILENCE_US: i64 = SECOND_US / 2;
/// A step back in time by more than this starts another log that was pasted into the same file.
const MAX_REORDERING_US: i64 = 2 * SECOND_US;

/// The state of a stream that is being read.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// The prefix of its lines.
    pub(super) origin: String,
    pub(super) records: Vec<(System, Observation)>,
    /// The number and time of the first and the last line within the time range.
    pub(super) boundaries: Option<[(u64, Time); 2]>,
    pub(super) has_year: bool,
    latest_us: Option<i64>,
    /// The end and the length of the latest silence.
    silence: (i64, i64),
    /// The silences before records, in case the newest line comes first.
    reversed_silences: Vec<(i64, i64)>,
    /// The number of steps forward in time, less the number of steps back.
    direction: i64,
    /// The difference between the program's timestamps and those of syslog, which have no year and
    /// no time zone.
    syslog_offset_us: Option<i64>,
}

/// Returns the prefix that tells a line's source apart from the others in its file.
pub(super) fn origin<'a>(line: &'a str, first: Option<&Timestamp>) -> &'a str {
    // Docker Compose, and `kubectl logs --prefix`.
    let word = line.split(' ').next().unwrap_or_default();
    let is_followed_by_bar = line[word.len()..].trim_start().starts_with("| ");
    if is_followed_by_bar || word.starts_with("[pod/") {
        return word;
    }
    // syslog and journald: `TIME HOST PROGRAM[PID]: `.
    if let Some(first) = first.filter(|first| first.span.start == 0) {
        let mut words = line[first.span.end..].split(' ').skip(1);
        if let (Some(host), Some(program)) = (words.next(), words.next())
            && program.ends_with("]:")
            && !program.starts_with('[')
        {
            return host;
        }
    }
    ""
}

/// Returns the length of a silence if it ended shortly before `us`, or else zero.
fn silence_before(us: i64, (end_us, length_us): (i64, i64)) -> i64 {
    let is_recent = (0..MIN_SILENCE_US).contains(&(us - end_us));
    if is_recent { length_us } else { 0 }
}

impl Stream {
    /// Returns the time of the next line, given its first timestamp and the program's own.
    pub(super) fn advance(&mut self, first: Option<&Timestamp>, inner: Option<&Timestamp>) -> Time {
        if let (Some(first), Some(inner)) = (first, inner)
            && !first.has_year
        {
            self.align_syslog(inner.time.us - first.time.us);
        }
        let Some(timestamp) = inner.or(first) else {
            let (us, precision) = (self.latest_us.unwrap_or(0), Precision::Missing);
            return Time { us, precision };
        };
        let mut time = timestamp.time;
        self.has_year |= timestamp.has_year;
        if !timestamp.has_year {
            time.us += self.syslog_offset_us.unwrap_or(0);
            // The log may continue into the next year.
            let step_us = time.us - self.latest_us.unwrap_or(time.us);
            if step_us.abs() > 300 * DAY_US {
                time.us -= step_us.signum() * 366 * DAY_US;
            }
        }
        if let Some(latest_us) = self.latest_us {
            // etcd 3.4 mixes timestamps with and without fractions.
            let seconds = time.us / SECOND_US - latest_us / SECOND_US;
            if seconds == 0 && time.precision == Precision::Seconds {
                return time;
            }
            self.direction += seconds.signum();
            if time.us - latest_us >= MIN_SILENCE_US {
                self.silence = (time.us, time.us - latest_us);
            } else if latest_us - time.us >= MIN_SILENCE_US
                && let Some((_, record)) = self.records.last()
                && (0..MIN_SILENCE_US).contains(&(record.time.us - latest_us))
                && self.reversed_silences.len() < MAX_OBSERVATIONS
            {
                self.reversed_silences
                    .push((latest_us, latest_us - time.us));
            }
        }
        self.latest_us = Some(time.us);
        time
    }

    fn align_syslog(&mut self, difference_us: i64) {
        // Time zones differ by multiples of 15 minutes.
        const STEP_US: i64 = 15 * 60 * SECOND_US;
        let offset_us = (difference_us + STEP_US / 2).div_euclid(STEP_US) * STEP_US;
        if self.syslog_offset_us.replace(offset_us).is_some() || self.has_year {
            return;
        }
        let records = self.records.iter_mut().map(|(_, record)| &mut record.time);
        let boundaries = self.boundaries.iter_mut().flatten().map(|(_, time)| time);
        for time in records.chain(boundaries).filter(|time| time.us != 0) {
            time.us += offset_us;
        }
        self.latest_us = self.latest_us.map(|us| us + offset_us);
    }

    /// Returns the length of the silence that ended shortly before the latest line.
    pub(super) fn silence_us(&self) -> i64 {
        silence_before(self.latest_us.unwrap_or(0), self.silence)
    }

    /// Puts the records in the order in which they were written, and gives each its writer. `stem`
    /// is the name of the log. Adds a sentence to `omissions` for anything that is left out.
    pub(super) fn finish(
        &mut self,
        stem: &str,
        names: &mut Names,
        omissions: &mut Vec<String>,
    ) -> Result<(), Problem> {
        self.add_boundaries();
        if self.is_reversed() {
            self.records.reverse();
            let silences = &self.reversed_silences;
            for (_, record) in &mut self.records {
                let us = record.time.us;
                let latest = silences.get(silences.partition_point(|&(end_us, _)| end_us > us));
                record.silence_us = latest.map_or(0, |&silence| silence_before(us, silence));
            }
        }
        self.drop_initialization();
        self.drop_other_servers();
        for (_, record) in &mut self.records {
            record.member = names.address(record.member)?;
        }
        self.refine_times();
        if self.drop_temporary_runs() {
            omissions.push(format!(
                "{stem} includes a temporary etcd, which k3s and RKE2 run on a copy of the data. \
                 Its lines were left out."
            ));
        }
        let is_same_log = |(_, a): &(System, Observation), (_, b): &(System, Observation)| {
            b.time.us >= a.time.us - MAX_REORDERING_US
        };
        let mut is_ambiguous = false;
        let is_whole = self.records.chunk_by(is_same_log).count() == 1;
        for part in self.records.chunk_by_mut(is_same_log) {
            let mut writers: Vec<MemberId> = part.iter().map(|(_, line)| line.member).collect();
            writers.retain(|&writer| writer != UNKNOWN);
            writers.dedup();
            let writer = match writers[..] {
                [] if part.iter().all(|(_, line)| line.kind == Kind::Boundary) => continue,
                [] if is_whole => names.anonymous(stem)?,
                [] => names.anonymous(&format!("the writer of {stem}:{}", part[0].1.line))?,
                [writer] => writer,
                _ if BTreeSet::from_iter(&writers).len() == writers.len() => {
                    is_ambiguous |= attribute_consecutive(part);
                    continue;
                }
                _ => {
                    is_ambiguous |= attribute_interleaved(part);
                    continue;
                }
            };
            if is_whole && !writers.is_empty() {
                names.set_stem(writer, stem);
            }
            for (_, record) in part {
                record.member = writer;
            }
        }
        if is_ambiguous {
            omissions.push(format!(
                "{stem} mixes the lines of several members. Lines that do not name their writer \
                 were left out; pass one file per member."
            ));
        }
        self.records.retain(|(_, record)| record.member != UNKNOWN);
        Ok(())
    }

    fn add_boundaries(&mut self) {
        let (Some([first, last]), Some(&(system, _))) = (self.boundaries, self.records.first())
        else {
            return;
        };
        let boundary = |(line, time)| {
            (
                system,
                Observation::new(Kind::Boundary, UNKNOWN, time, line),
            )
        };
        if first.0 < self.records[0].1.line {
            self.records.insert(0, boundary(first));
        }
        if self
            .records
            .last()
            .is_some_and(|(_, record)| record.line < last.0)
        {
            self.records.push(boundary(last));
        }
    }

    /// Returns whether the newest line comes first.
    fn is_reversed(&self) -> bool {
        if self.direction != 0 {
            return self.direction < 0;
        }
        // All lines are from the same second, or have no timestamp.
        let (mut steps, mut term_steps) = (0, 0);
        for pair in self.records.windows(2) {
            let (earlier, later) = (&pair[0].1, &pair[1].1);
            if earlier.time.precision == later.time.precision {
                steps += (later.time.us - earlier.time.us).signum();
            }
            if let (Some(before), Some(after)) = (earlier.term, later.term) {
                term_steps += after.cmp(&before) as i64;
            }
        }
        steps < 0 || (steps == 0 && term_steps < -1)
    }

    /// Makes sure that sorting by time keeps the order of lines that have imprecise timestamps.
    fn refine_times(&mut self) {
        let mut times = self.records.iter().map(|(_, record)| record.time.us);
        let mut latest_us = times.find(|&us| us != 0).unwrap_or(0);
        for (_, Observation { time, .. }) in &mut self.records {
            let is_same_second = time.us / SECOND_US == latest_us / SECOND_US;
            match time.precision {
                Precision::Missing => time.us = latest_us,
                Precision::Seconds if is_same_second => time.us = latest_us,
                _ => latest_us = time.us,
            }
        }
    }

    /// Removes the run of Raft with which Vault initializes its storage.
    fn drop_initialization(&mut self) {
        let kinds = || self.records.iter().map(|(_, record)| record.kind);
        let Some(position) = kinds().position(|kind| kind == Kind::Initialized) else {
            return;
        };
        let start = kinds().take(position).rposition(|kind| kind == Kind::Start);
        self.records.drain(start.unwrap_or(position)..=position);
    }

    /// Removes the discoveries, except for those by which a server names itself.
    fn drop_other_servers(&mut self) {
        let mut has_started = false;
        self.records.retain(|(_, record)| {
            has_started |= record.kind == Kind::Start;
            record.kind != Kind::Discovery || std::mem::take(&mut has_started)
        });
    }

    /// Removes each run of a temporary etcd, and returns whether there was one.
    fn drop_temporary_runs(&mut self) -> bool {
        let (count, mut is_temporary) = (self.records.len(), false);
        self.records.retain(|(_, record)| {
            match record.kind {
                Kind::TemporaryLaunch => is_temporary = true,
                Kind::Launch => is_temporary = false,
                _ => {}
            }
            !is_temporary
        });
        self.records.len() < count
    }
}

/// Finds the writers in logs that follow each other. Returns whether a message is left without.
fn attribute_consecutive(records: &mut [(System, Observation)]) -> bool {
    let named = (0..records.len()).filter(|&index| records[index].1.member != UNKNOWN);
    let named: Vec<(usize, MemberId)> = named
        .map(|index| (index, records[index].1.member))
        .collect();
    let (Some(&(_, first)), Some(&(_, last))) = (named.first(), named.last()) else {
        return true;
    };
    let bounds = [&[(0, first)], &named[..], &[(records.len(), last)]].concat();
    let mut is_ambiguous = false;
    for pair in bounds.windows(2) {
        let [(start, earlier), (end, later)] = [pair[0], pair[1]];
        // The next log begins with a start of its member, or with a step back in time.
        let begins_log = |&index: &usize| {
            let (before, record) = (&records[index - 1].1, &records[index].1);
            matches!(record.kind, Kind::Launch | Kind::Start) || record.time.us < before.time.us
        };
        let split = if earlier == later {
            Some(end)
        } else {
            (start + 1..=end).find(begins_log)
        };
        let Some(split) = split else {
            is_ambiguous |= end > start + 1;
            continue;
        };
        for (index, (_, record)) in (start..).zip(&mut records[start..end]) {
            record.member = if index < split { earlier } else { later };
        }
    }
    is_ambiguous
}

/// Finds writers in a log that mixes several members. Returns whether a message is left without.
///
/// Only a few messages are always directly followed by one that names the same writer.
fn attribute_interleaved(records: &mut [(System, Observation)]) -> bool {
    let mut is_ambiguous = false;
    for index in 0..records.len() {
        let record = &records[index].1;
        if record.member != UNKNOWN || record.kind == Kind::Boundary {
            continue;
        }
        let next = records
            .get(index + 1)
            .map(|(_, next)| (next.kind, next.member));
        match (record.kind, next) {
            (Kind::LostLeader, Some((Kind::Campaign(_), writer))) if writer != UNKNOWN => {
                records[index].1.member = writer;
            }
            _ => is_ambiguous = true,
        }
    }
    // The gaps between the lines of several members are not the silence of one.
    for (_, record) in records {
        record.silence_us = 0;
    }
    is_ambiguous
}
