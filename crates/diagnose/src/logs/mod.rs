//! Reads the ordinary logs of etcd, hashicorp/raft and raft-rs.
//!
//! The reader does no I/O. The caller passes each file in chunks of any size, so the input can be
//! much larger than the memory: only the messages about Raft are kept.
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
//! - `names`: the IDs, addresses and names of the members.
//! - `range`, `text` and `timestamp`: the parts of a line.

mod error;
mod file;
mod names;
mod parser;
mod patterns;
mod range;
mod stream;
mod text;
mod timestamp;

use std::collections::BTreeSet;

pub use self::error::LogError;
use self::error::Problem;
pub use self::file::FileReader;
use self::names::Names;
pub use self::range::{TimeLimit, TimeRange};
pub(crate) use self::timestamp::civil;
use crate::observation::{Kind, Observation, Observations, Precision, System};

/// Maximum number of observations in memory. Beyond it, the older half is dropped.
const MAX_OBSERVATIONS: usize = 120_000;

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
    records: Vec<(System, Observation)>,
    omissions: Vec<String>,
    timeout_us: Option<i64>,
    /// The Raft group, if the program runs many.
    group: Option<String>,
    has_year: bool,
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
    /// Creates a reader that keeps the messages in `range`.
    pub fn new(range: TimeRange) -> LogReader {
        LogReader {
            range,
            first_us: None,
            dropped_before_us: 0,
            names: Names::default(),
            files: Vec::new(),
            records: Vec::new(),
            omissions: Vec::new(),
            timeout_us: None,
            group: None,
            has_year: false,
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
        self.records.retain(|(other, _)| *other == system);
        let mut list: Vec<Observation> = self.records.into_iter().map(|(_, line)| line).collect();
        let (names, anonymous) = self.names.resolve(&mut list)?;
        remove_duplicates(&mut list);
        // A member that complains about itself is another one, whose lines were pasted along.
        list.retain(|line| {
            let may_be_own = matches!(line.kind, Kind::Leader | Kind::LostLeader);
            line.peer != Some(line.member) || may_be_own
        });
        for (index, name) in self.files.iter().enumerate() {
            if !list.is_empty() && list.iter().all(|line| line.file as usize != index) {
                self.omissions
                    .push(format!("{name} adds no line about Raft."));
            }
        }
        Ok(Observations {
            system,
            names,
            anonymous,
            files: self.files,
            list,
            timeout_us: self.timeout_us,
            faults: Vec::new(),
            omissions: self.omissions,
            is_truncated: self.dropped_before_us > 0,
            has_year: self.has_year,
        })
    }

    /// Returns the system that wrote the logs.
    fn system(&self) -> Result<System, Problem> {
        // Any program may log that it received a signal.
        let has = |system| {
            let mut records = self.records.iter();
            records.any(|(other, line)| {
                *other == system && !matches!(line.kind, Kind::Stop | Kind::Boundary)
            })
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
                Content {
                    has_line_in_range: false,
                    ..
                } => Err(Problem::OutsideRange),
                Content { supported, .. } => supported.ok_or(Problem::Unrecognized),
            },
        }
    }
}

/// Removes the lines that were read twice, as from overlapping files.
fn remove_duplicates(list: &mut Vec<Observation>) {
    let mut seen = BTreeSet::new();
    let mut is_first = Vec::with_capacity(list.len());
    for line in &*list {
        // Without a timestamp, only a line that names a term can be told from a repeated event.
        let time_us = line.time.latest_us();
        let is_unique =
            line.time.precision != Precision::Missing || (line.term.is_some() && !line.is_pre_vote);
        let key = (
            line.member,
            line.peer,
            time_us,
            &*line.text,
            line.voters.is_empty(),
        );
        is_first.push(!is_unique || seen.insert(key));
    }
    let mut is_first = is_first.into_iter();
    list.retain(|_| is_first.next().unwrap_or(true));
}
