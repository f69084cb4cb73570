//! Reads the ordinary logs of etcd, hashicorp/raft and raft-rs.
//!
//! The reader does no I/O. The caller passes each file in chunks of any size, so the input can be
//! much larger than the memory: only the messages about Raft and the warnings are kept.
//!
//! ```
//! use raftworks_diagnose::incident::diagnose;
//! use raftworks_diagnose::logs::{LogReader, TimeRange};
//!
//! let mut reader = LogReader::new(TimeRange::default());
//! for (name, text) in [
//!     ("m1.log", "2026-03-01 12:00:00 1a became leader at term 2\n"),
//!     ("m2.log", "2026-03-01 12:00:09 2b became leader at term 2\n"),
//! ] {
//!     let mut file = reader.open(name);
//!     file.push(text.as_bytes())?;
//!     file.finish()?;
//! }
//! let report = diagnose(reader.finish()?);
//! assert_eq!(report.headline, "m1 and m2 were both leaders of term 2.");
//! # Ok::<(), raftworks_diagnose::logs::LogError>(())
//! ```
//!
//! - `file`: decompresses a file, and turns each line into an observation.
//! - `patterns` and `parser`: the messages of each system.
//! - `stream`: the order of the lines, and the member that wrote them.
//! - `names` and `aliases`: the IDs, addresses and names of the members.
//! - `memory`: the limits on what is kept.
//! - `level`, `range`, `text` and `timestamp`: the parts of a line.

mod aliases;
mod error;
mod file;
mod level;
mod memory;
mod names;
mod parser;
mod patterns;
mod range;
mod stream;
mod text;
mod timestamp;

use std::collections::{BTreeMap, BTreeSet};

pub use self::error::LogError;
use self::error::Problem;
pub use self::file::FileReader;
use self::names::Names;
pub use self::range::{TimeLimit, TimeRange};
pub(crate) use self::timestamp::{civil, logged_year};
use crate::observation::{Kind, Observation, Observations, System};

/// Reads the logs of one cluster, one file after another.
#[derive(Debug)]
pub struct LogReader {
    range: TimeRange,
    /// The first timestamp of all, to whose day a time of day in `range` refers.
    first_us: Option<i64>,
    /// The time before which observations were dropped to save memory.
    dropped_before_us: i64,
    names: Names,
    files: Vec<String>,
    /// The observations of the finished files.
    records: Vec<Observation>,
    omissions: BTreeSet<String>,
    timeout_us: Option<i64>,
    /// The Raft group, if the program runs many.
    group: Option<String>,
    /// The start of `range`, once a timestamp has shown which day it refers to.
    since_us: i64,
    /// The number of observations so far, including those that were dropped.
    total: u64,
    content: Content,
}

/// Clues to the kind of log, apart from any messages about Raft.
#[derive(Debug, Default)]
struct Content {
    has_text: bool,
    has_line_in_range: bool,
    supported: Option<System>,
    unsupported: Option<&'static str>,
}

impl LogReader {
    /// Creates a reader for a report on `range`. Earlier lines still tell who led at its start.
    pub fn new(range: TimeRange) -> LogReader {
        LogReader {
            range,
            first_us: None,
            dropped_before_us: 0,
            names: Names::default(),
            files: Vec::new(),
            records: Vec::new(),
            omissions: BTreeSet::new(),
            timeout_us: None,
            group: None,
            since_us: 0,
            total: 0,
            content: Content::default(),
        }
    }

    /// Begins a file. The report quotes its lines under `name`.
    pub fn open(&mut self, name: &str) -> FileReader<'_> {
        self.files.push(name.to_owned());
        FileReader::new(self)
    }

    /// Returns the observations in all files.
    ///
    /// # Errors
    ///
    /// Returns an error unless the files are logs of exactly one supported system.
    pub fn finish(self) -> Result<Observations, LogError> {
        let file = self.files.join(", ");
        self.into_observations().map_err(|problem| LogError {
            file,
            line: None,
            problem,
        })
    }

    fn into_observations(mut self) -> Result<Observations, Problem> {
        let system = self.system()?;
        let mut list = self.records;
        list.retain(|line| line.system.is_none_or(|other| other == system));
        for (index, name) in (0..).zip(&self.files) {
            if !list
                .iter()
                .any(|line| line.file == index && line.is_recognized())
            {
                self.omissions
                    .insert(format!("No line about Raft was recognized in {name}."));
            }
        }

        let (names, anonymous) = self.names.resolve(&mut list)?;
        for line in &mut list {
            // A member that complains about itself has dialed an address that used to be another's,
            // or the line was pasted from another log.
            let may_be_own = matches!(
                line.kind,
                Kind::Leader | Kind::LostLeader | Kind::Announcement
            );
            if line.peer == Some(line.member) && !may_be_own {
                keep_only_for_quoting(line);
            }
        }
        remove_duplicates(&mut list);
        list.retain(|line| line.kind != Kind::Warning || line.level.is_some());

        Ok(Observations {
            system,
            names,
            anonymous,
            files: self.files,
            list,
            timeout_us: self.timeout_us,
            since_us: self.since_us,
            omissions: self.omissions.into_iter().collect(),
            is_truncated: self.dropped_before_us > self.since_us,
        })
    }

    /// Returns the system that wrote the logs.
    fn system(&self) -> Result<System, Problem> {
        if self.first_us.is_some() && !self.content.has_line_in_range {
            return Err(Problem::OutsideRange);
        }

        // Any program may log that it received a signal.
        let has = |system| {
            let mut records = self.records.iter();
            records.any(|line| line.system == Some(system) && line.kind != Kind::Stop)
        };
        // Lines that look like etcd's beside those of raft-rs are the application's own.
        let library = [System::RaftRs, System::Etcd]
            .into_iter()
            .find(|&system| has(system));
        match (library, has(System::Hashicorp)) {
            (Some(library), true) => Err(Problem::SeveralSystems(library, System::Hashicorp)),
            (Some(library), false) => Ok(library),
            (None, true) => Ok(System::Hashicorp),
            (None, false) => match self.content {
                Content {
                    has_text: false, ..
                } => Err(Problem::Empty),
                Content {
                    unsupported: Some(name),
                    ..
                } => Err(Problem::Unsupported(name)),
                Content { supported, .. } => supported.ok_or(Problem::Unrecognized),
            },
        }
    }
}

/// Hides a line from the rules. If it is a warning or an error, the report still quotes it.
fn keep_only_for_quoting(line: &mut Observation) {
    line.kind = Kind::Warning;
    line.peer = None;
    line.term = None;
}

/// Removes the lines that were read twice, as from overlapping files.
fn remove_duplicates(list: &mut Vec<Observation>) {
    let mut firsts = BTreeMap::new();
    let mut duplicates = Vec::new();
    for (position, line) in list.iter().enumerate() {
        // Without a timestamp, only a line that names a term can be told from a repeated event.
        if !line.has_time() && (line.term.is_none() || line.is_pre_vote) {
            continue;
        }
        let key = (line.member, line.peer, line.time.latest_us(), &*line.text);
        let first = *firsts.entry(key).or_insert(position);
        if first != position {
            duplicates.push((position, list[first].file));
        }
    }

    // Within one file, a warning may really have been logged twice at the same time.
    for (position, first_file) in duplicates {
        let line = &mut list[position];
        if line.file == first_file {
            keep_only_for_quoting(line);
        } else {
            line.count = 0;
        }
    }
    list.retain(|line| line.count > 0);
}
