//! The lines that one source has written to a file.
//!
//! A file has several streams if its lines have prefixes such as `etcd-1  | `, or syslog's host
//! name. Many messages do not name their writer, and a file may have the newest line first, so a
//! stream is interpreted only when it has been read to its end.

use std::collections::BTreeSet;
use std::ops::Range;

use super::error::Problem;
use super::keep_only_for_quoting;
use super::names::{Names, UNIDENTIFIED};
use super::timestamp::{DAY_US, Timestamp};
use crate::observation::{Kind, MemberId, Observation, Precision, SECOND_US, System, Time};

/// The writer of an observation whose line does not name it.
pub(super) const UNKNOWN: MemberId = MemberId(u16::MAX);
/// A step of nearly a year between timestamps without one means that a new year has begun.
const NEW_YEAR_STEP_US: Range<i64> = 300 * DAY_US..366 * DAY_US;
/// A step back in time by more than this starts another log that was pasted into the same file.
const MAX_REORDERING_US: i64 = 2 * SECOND_US;

/// The state of a stream that is being read.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// The prefix of its lines.
    pub(super) origin: String,
    pub(super) records: Vec<Observation>,
    /// The number and time of the first and the last line within the time range.
    boundaries: Option<[(u64, Time); 2]>,
    pub(super) has_year: bool,
    latest_us: Option<i64>,
    /// Whether no line with a timestamp has followed the latest banner yet.
    is_in_banner: bool,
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
            if NEW_YEAR_STEP_US.contains(&step_us.abs()) {
                time.us -= step_us.signum() * NEW_YEAR_STEP_US.end;
            }
        }
        if let Some(latest_us) = self.latest_us {
            // etcd 3.4 mixes timestamps with and without fractions.
            let seconds = time.us / SECOND_US - latest_us / SECOND_US;
            if seconds == 0 && time.precision == Precision::Seconds {
                return time;
            }
            self.direction += seconds.signum();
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
        let records = self.records.iter_mut().map(|record| &mut record.time);
        let boundaries = self.boundaries.iter_mut().flatten().map(|(_, time)| time);
        for time in records.chain(boundaries).filter(|time| time.us != 0) {
            time.us += offset_us;
        }
        self.latest_us = self.latest_us.map(|us| us + offset_us);
    }

    /// Records the number and the time of a line that has a timestamp.
    pub(super) fn on_timed_line(&mut self, line: u64, time: Time) {
        self.boundaries.get_or_insert([(line, time); 2])[1] = (line, time);
        if std::mem::take(&mut self.is_in_banner) {
            self.records.push(boundary((line, time)));
        }
    }

    pub(super) fn push(&mut self, record: Observation) {
        // A banner is dated by the line after it, which comes first if the file is reversed.
        if is_banner(&record) && !self.is_in_banner {
            self.is_in_banner = true;
            self.records
                .extend(self.boundaries.map(|[_, last]| boundary(last)));
        }
        self.records.push(record);
    }

    /// Puts the records in the order in which they were written, and gives each its writer. `stem`
    /// is the name of the log. Adds a sentence to `omissions` for anything that is left out.
    pub(super) fn finish(
        &mut self,
        stem: &str,
        names: &mut Names,
        omissions: &mut BTreeSet<String>,
    ) -> Result<(), Problem> {
        self.add_boundaries();
        if self.is_reversed() {
            self.records.reverse();
        }
        self.drop_initialization();
        self.drop_other_servers();
        self.date_banners();
        self.refine_times();
        if self.drop_temporary_runs() {
            omissions.insert(format!(
                "{stem} includes a temporary etcd, which k3s and RKE2 run on a copy of the data. \
                 Its lines were left out."
            ));
        }
        let is_same_log =
            |a: &Observation, b: &Observation| b.time.us >= a.time.us - MAX_REORDERING_US;
        let mut is_ambiguous = false;
        let is_whole = self.records.chunk_by(is_same_log).count() == 1;
        for part in self.records.chunk_by_mut(is_same_log) {
            identify_server(part, names)?;
            let mut writers: Vec<MemberId> = part.iter().map(|line| line.member).collect();
            writers.retain(|&writer| writer != UNKNOWN);
            writers.dedup();
            let writer = match writers[..] {
                [] if part.iter().all(|line| line.kind == Kind::Boundary) => continue,
                [] if is_whole => names.anonymous(stem)?,
                [] => names.anonymous(&format!("the writer of {stem}:{}", part[0].line))?,
                [writer] => writer,
                [.., last] if has_moved(part, names) => {
                    for &writer in &writers {
                        names.aliases.link(writer, last, part[0].time.us);
                    }
                    last
                }
                _ if BTreeSet::from_iter(&writers).len() == writers.len() => {
                    is_ambiguous |= attribute_consecutive(part);
                    continue;
                }
                _ => {
                    is_ambiguous |= part
                        .iter()
                        .any(|line| line.member == UNKNOWN && line.kind != Kind::Boundary);
                    continue;
                }
            };
            if is_whole && !writers.is_empty() {
                names.set_stem(writer, stem);
            }
            for record in part {
                record.member = writer;
            }
        }
        if is_ambiguous {
            omissions.insert(format!(
                "{stem} has lines of several IDs or addresses. Those that name no writer are only \
                 quoted. If it mixes members, pass one file per member."
            ));
        }
        for record in &mut self.records {
            if record.member == UNKNOWN && record.level.is_some() {
                keep_only_for_quoting(record);
                record.member = names.anonymous(UNIDENTIFIED)?;
            }
        }
        self.records.retain(|record| record.member != UNKNOWN);
        Ok(())
    }

    fn add_boundaries(&mut self) {
        let Some([first, last]) = self.boundaries.filter(|_| !self.records.is_empty()) else {
            return;
        };
        if first.0 < self.records[0].line {
            self.records.insert(0, boundary(first));
        }
        if self
            .records
            .last()
            .is_some_and(|record| record.line < last.0)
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
            let (earlier, later) = (&pair[0], &pair[1]);
            if earlier.time.precision == later.time.precision {
                steps += (later.time.us - earlier.time.us).signum();
            }
            if let (Some(before), Some(after)) = (earlier.term, later.term) {
                term_steps += after.cmp(&before) as i64;
            }
        }
        steps < 0 || (steps == 0 && term_steps < -1)
    }

    /// Gives each banner the time of the first line that its process has logged.
    fn date_banners(&mut self) {
        let mut next = None;
        let mut banner_line: u64 = 0;
        for record in self.records.iter_mut().rev() {
            if record.has_time() {
                next = Some(record.time);
            } else if is_banner(record) {
                // A collector has duplicated the line.
                if banner_line.abs_diff(record.line) == 1 && next.is_none() && banner_line > 0 {
                    keep_only_for_quoting(record);
                }
                banner_line = record.line;
                record.time = next.take().unwrap_or(record.time);
            }
        }
    }

    /// Makes sure that sorting by time keeps the order of lines that have imprecise timestamps.
    fn refine_times(&mut self) {
        let mut times = self.records.iter().map(|record| record.time.us);
        let mut latest_us = times.find(|&us| us != 0).unwrap_or(0);
        for Observation { time, .. } in &mut self.records {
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
        let kinds = || self.records.iter().map(|record| record.kind);
        let Some(position) = kinds().position(|kind| kind == Kind::Initialized) else {
            return;
        };
        let start = kinds().take(position).rposition(|kind| kind == Kind::Start);
        self.records.drain(start.unwrap_or(position)..=position);
    }

    /// Removes the discoveries, except for those by which a server names itself.
    fn drop_other_servers(&mut self) {
        let mut has_started = false;
        self.records.retain(|record| {
            has_started |= record.kind == Kind::Start;
            record.kind != Kind::Discovery || std::mem::take(&mut has_started)
        });
    }

    /// Removes each run of a temporary etcd, and returns whether there was one.
    fn drop_temporary_runs(&mut self) -> bool {
        // The command line is logged before the line that tells the two kinds of run apart.
        let mut next = Kind::Boundary;
        for record in self
            .records
            .iter_mut()
            .rev()
            .filter(|record| record.is_recognized())
        {
            let kind = record.kind;
            if kind == Kind::Launch && next == Kind::TemporaryLaunch {
                record.kind = next;
            }
            next = kind;
        }

        let (count, mut is_temporary) = (self.records.len(), false);
        self.records.retain(|record| {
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

fn boundary((line, time): (u64, Time)) -> Observation {
    Observation::new(Kind::Boundary, UNKNOWN, time, line)
}

fn is_banner(record: &Observation) -> bool {
    record.kind == Kind::Launch && !record.has_time()
}

/// Returns whether two adjacent lines are from the same run of a server.
fn is_same_run(_: &Observation, next: &Observation) -> bool {
    next.kind != Kind::Launch && !begins_raft(next)
}

/// Returns whether a line is the first of a Raft instance. Vault states its name before that.
fn begins_raft(record: &Observation) -> bool {
    record.kind == Kind::Start && !record.text.contains("storage.raft")
}

/// Returns the names and the addresses by which the writers of `records` call themselves.
fn identities(records: &[Observation]) -> (BTreeSet<MemberId>, BTreeSet<MemberId>) {
    let mut names = BTreeSet::new();
    let mut addresses = BTreeSet::new();
    for record in records.iter().filter(|record| record.member != UNKNOWN) {
        match record.kind {
            Kind::Identity | Kind::Discovery => names.insert(record.member),
            _ => addresses.insert(record.member),
        };
    }
    (names, addresses)
}

/// Gives all lines of each run of a hashicorp/raft server one writer, if it has stated its name.
fn identify_server(records: &mut [Observation], names: &mut Names) -> Result<(), Problem> {
    let is_mixed = records
        .chunk_by(is_same_run)
        .any(|run| identities(run).1.len() > 1);
    if is_mixed {
        return Ok(());
    }

    for run in records.chunk_by_mut(is_same_run) {
        let (own_names, addresses) = identities(run);
        let (Some(&name), Some(&address)) = (own_names.first(), addresses.first()) else {
            continue;
        };
        let period = run[0].time.us..run[run.len() - 1].time.us;
        let writer = names.server_at(name, address, period)?;
        for record in run.iter_mut().filter(|record| record.member != UNKNOWN) {
            record.member = writer;
        }
    }
    Ok(())
}

/// Returns whether the writers of `records` are one hashicorp/raft server that has changed its
/// address. That takes a restart, after which the time continues and the name stays the same.
fn has_moved(records: &[Observation], names: &Names) -> bool {
    let runs = || records.chunk_by(is_same_run);
    let own_names: BTreeSet<&str> = identities(records)
        .0
        .into_iter()
        .map(|writer| names.name(writer))
        .collect();
    records
        .iter()
        .any(|record| record.system == Some(System::Hashicorp))
        && own_names.len() <= 1
        && runs().all(|run| identities(run).1.len() <= 1)
        && runs()
            .is_sorted_by(|earlier, later| earlier[earlier.len() - 1].time.us <= later[0].time.us)
}

/// Finds the writers in logs that follow each other. Returns whether a message is left without.
fn attribute_consecutive(records: &mut [Observation]) -> bool {
    let named = (0..records.len()).filter(|&index| records[index].member != UNKNOWN);
    let named: Vec<(usize, MemberId)> = named.map(|index| (index, records[index].member)).collect();
    let (Some(&(_, first)), Some(&(_, last))) = (named.first(), named.last()) else {
        return true;
    };
    let bounds = [&[(0, first)], &named[..], &[(records.len(), last)]].concat();
    let mut is_ambiguous = false;
    for pair in bounds.windows(2) {
        let [(start, earlier), (end, later)] = [pair[0], pair[1]];
        // The next log begins with a start of its member, or with a step back in time.
        let begins_log = |&index: &usize| {
            let (before, record) = (&records[index - 1], &records[index]);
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
        for (index, record) in (start..).zip(&mut records[start..end]) {
            record.member = if index < split { earlier } else { later };
        }
    }
    is_ambiguous
}
