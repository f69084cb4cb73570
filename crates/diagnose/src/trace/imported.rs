//! The observations of an imported trace, and the files that they come from.
//!
//! Lines are numbered through all files, so that one number identifies a position.
//! [`TraceFiles::locate`] converts it back.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Observation, ServerName};

/// The format of a log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TraceFormat {
    /// The ordinary log of etcd, as JSON or text.
    EtcdLog,
    /// The ordinary log of a program that uses raft-rs.
    RaftRsLog,
}

impl TraceFormat {
    /// All formats, in the order in which messages list them.
    pub const ALL: [TraceFormat; 2] = [TraceFormat::EtcdLog, TraceFormat::RaftRsLog];

    /// Returns the name of the format, such as `etcd-log`.
    pub fn name(self) -> &'static str {
        match self {
            TraceFormat::EtcdLog => "etcd-log",
            TraceFormat::RaftRsLog => "raft-rs-log",
        }
    }
}

/// An observation parsed from a log, with its source.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ImportedObservation {
    /// Line number, starting at 1 and counted through all files.
    pub line: u64,
    /// The observed server state.
    pub observation: Observation,
    /// The message, without the prefix of its line.
    pub text: Arc<str>,
    /// The timestamp as it is written in the line.
    pub timestamp: Option<Arc<str>>,
    /// Whether the server's preceding observation is in another file, so that lines may be missing.
    pub follows_gap: bool,
}

/// One file of a trace.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TraceFile {
    /// The name that the caller gave.
    pub name: String,
    /// The number of lines in the preceding files.
    pub(super) lines_before: u64,
    /// The `--name` of the etcd member that wrote the file, if the file says.
    pub member_name: Option<String>,
    /// The number of observations in the file.
    pub observations: u64,
    /// Whether the file was skipped because its format is unknown.
    pub is_skipped: bool,
}

/// The files of a trace, in the order in which they were read.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TraceFiles(pub(super) Vec<TraceFile>);

impl TraceFiles {
    /// Returns all files.
    pub fn all(&self) -> &[TraceFile] {
        &self.0
    }

    /// Returns the file that contains `line`, and the line number within that file.
    pub fn locate(&self, line: u64) -> Option<(&TraceFile, u64)> {
        let file = self.0.get(self.index_of(line))?;
        Some((file, line.saturating_sub(file.lines_before)))
    }

    /// Returns the index of the file that contains `line`.
    pub fn index_of(&self, line: u64) -> usize {
        let after = self.0.partition_point(|file| file.lines_before < line);
        after.saturating_sub(1)
    }
}

/// The observations of one server in one file, in the order of the file.
pub(super) type Segment = Vec<ImportedObservation>;

/// Groups observations into segments. A server's segments are adjacent and ordered by term, so
/// rotated files may be passed in any order.
pub(super) fn into_segments(all: Vec<ImportedObservation>, files: &TraceFiles) -> Vec<Segment> {
    let mut segments: BTreeMap<(ServerName, usize), Segment> = BTreeMap::new();
    for imported in all {
        let server = Arc::clone(&imported.observation.server);
        let key = (server, files.index_of(imported.line));
        segments.entry(key).or_default().push(imported);
    }
    let mut segments: Vec<Segment> = segments.into_values().collect();
    segments.sort_by_cached_key(|segment| {
        let mut terms = segment
            .iter()
            .filter_map(|located| located.observation.term);
        let (first, start) = (terms.next(), &segment[0].observation);
        let last = terms.next_back().or(first);
        (Arc::clone(&start.server), first, last, start.time_us)
    });
    for index in 1..segments.len() {
        let server = |index: usize| &segments[index][0].observation.server;
        let follows_gap = server(index) == server(index - 1);
        segments[index][0].follows_gap = follows_gap;
    }
    segments
}

/// Merges segments by term, which is Raft's logical clock, keeping the order of each server.
pub(super) fn merge_by_term(segments: Vec<Segment>) -> Vec<ImportedObservation> {
    let mut highest: BTreeMap<ServerName, Option<u64>> = BTreeMap::new();
    let keyed = segments.into_iter().flatten().map(|imported| {
        let Observation { server, term, .. } = &imported.observation;
        let highest = highest.entry(Arc::clone(server)).or_default();
        *highest = (*highest).max(*term);
        (*highest, imported)
    });
    let mut keyed: Vec<_> = keyed.collect();
    keyed.sort_by_key(|(term, _)| *term);
    keyed.into_iter().map(|(_, imported)| imported).collect()
}
