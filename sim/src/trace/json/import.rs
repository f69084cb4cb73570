//! Imports a trace (a recorded execution of a Raft cluster) from one or more files, line by line.
//!
//! The format is detected from the contents. Every trace is checked against the invariants as far
//! as its data allows. A Raftworks trace is also replayed and compared line by line.
//!
//! Timestamps order the servers' observations only if they are all in one file and that file is
//! not an ordinary log. Otherwise, the clocks may be skewed, and the checker ignores them.
//!
//! ```
//! use raftworks_sim::trace::json::TraceImporter;
//!
//! let mut importer = TraceImporter::new();
//! importer.line(b"12:00:00 INFO: 1a became leader at term 2").unwrap();
//! importer.end_file("m1.log").unwrap();
//! importer.line(b"11:59:58 INFO: 2b became leader at term 2").unwrap();
//! importer.end_file("m2.log").unwrap();
//!
//! // Two leaders in one term violate Election Safety.
//! assert!(!importer.finish().unwrap().passed());
//! ```

use std::collections::BTreeSet;

use serde_json::Value;

use super::error::{OtherFormat, TraceError, TraceErrorKind};
use super::file::{OpenFile, etcd_event, native_observations};
use super::lines::{MAX_EVENTS, decode};
use super::observation;
use super::replay::{ReplayResult, Replayer};
use super::unknown_fields::{UnknownField, UnknownFields};
use crate::replay::run::Run;
use crate::trace::imported::{into_segments, merge_by_term, sort_by_time};
use crate::trace::logs::mark_durability;
use crate::trace::{
    ImportedObservation, InvariantResult, InvariantStatus, ServerName, TraceChecker, TraceFile,
    TraceFiles, TraceFormat,
};

/// An incremental trace reader. Pass it each line of a file and call [`end_file`](Self::end_file).
/// After the last file, call [`finish`](Self::finish).
#[derive(Debug, Default)]
pub struct TraceImporter {
    /// The limit on observations, if the trace is imported for the player.
    player_limit: Option<usize>,
    files: TraceFiles,
    /// The format of the finished files.
    format: Option<TraceFormat>,
    /// The number of lines in the finished files.
    lines_before: u64,
    file: OpenFile,
    /// Whether a finished file was a log without any Raft message.
    has_other_log: bool,
    /// The Raft group of the log messages, if they name one.
    group: Option<u64>,
    replayer: Option<Box<Replayer>>,
    blank_lines: Vec<u64>,
    checker: TraceChecker,
    /// The observations, which are sorted and checked at the end. Those of a Raftworks trace are
    /// checked at once, and kept only for the player.
    observed: Vec<ImportedObservation>,
    observations: u64,
    unknown: UnknownFields,
}

/// The result of importing a trace.
#[derive(Debug)]
pub struct ImportResult {
    /// The detected format.
    pub format: TraceFormat,
    /// The files that were read.
    pub files: TraceFiles,
    /// Number of observations in the trace.
    pub observations: u64,
    /// The observations, in the order in which they were checked. A Raftworks trace has them only
    /// [for the player](TraceImporter::for_player), and only up to its limit.
    pub observed: Vec<ImportedObservation>,
    /// The result for each invariant.
    pub results: Vec<InvariantResult>,
    /// Unrecognized field names, which were ignored.
    pub unknown_fields: Vec<UnknownField>,
    /// The result of the replay, for a Raftworks trace.
    pub replay: Option<ReplayResult>,
    /// The replayed run, up to its end or the first mismatch, and its scenario text. Present only
    /// for a Raftworks trace.
    pub run: Option<(Run, String)>,
}

impl ImportResult {
    /// Returns whether each server's timestamps may come from a different clock.
    pub fn has_separate_clocks(&self) -> bool {
        has_separate_clocks(self.format, &self.files)
    }

    /// Returns whether the trace was replayed or at least one invariant could be checked.
    pub fn is_checked(&self) -> bool {
        let checked = |r: &InvariantResult| r.verdict != InvariantStatus::NotChecked;
        self.replay.is_some() || self.results.iter().any(checked)
    }

    /// Returns whether no invariant was violated and the replay, if any, matched. A trace in which
    /// nothing could be checked does not pass.
    pub fn passed(&self) -> bool {
        let violated = |r: &InvariantResult| matches!(r.verdict, InvariantStatus::Violated { .. });
        let same = self.replay.as_ref().is_none_or(ReplayResult::is_match);
        same && self.is_checked() && !self.results.iter().any(violated)
    }
}

impl TraceImporter {
    /// Creates an importer that has read no lines.
    pub fn new() -> TraceImporter {
        TraceImporter::default()
    }

    /// Prepares the result for the player: a replayed run gets an event index, and the observations
    /// are kept. More than `max_observations` are an error, except in a Raftworks trace.
    #[must_use]
    pub fn for_player(mut self, max_observations: usize) -> TraceImporter {
        self.player_limit = Some(max_observations);
        self
    }

    /// Returns the number of lines read so far, in all files.
    pub fn lines(&self) -> u64 {
        self.lines_before + self.file.lines
    }

    /// Reads the next line of the current file, including its terminator.
    ///
    /// # Errors
    ///
    /// Returns an error if the line is malformed or exceeds a size limit.
    pub fn line(&mut self, bytes: &[u8]) -> Result<(), TraceError> {
        let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
        self.read_line(bytes).map_err(|kind| match kind {
            TraceErrorKind::Unrecognized(_) => kind.at(0),
            _ => kind.at(self.file.lines),
        })
    }

    /// Ends the current file, and gives it the name to use in results.
    ///
    /// # Errors
    ///
    /// Returns an error if the file is a Jepsen history, or cannot be combined with the preceding
    /// ones. Log rotation produces empty files, logs without Raft messages and fragments in no
    /// recognizable format, so these are accepted here.
    pub fn end_file(&mut self, name: &str) -> Result<(), TraceError> {
        let mut file = std::mem::take(&mut self.file);
        let mut is_skipped = false;
        match (file.format(), file.other_format()) {
            (Some(format), _) => self.set_format(format).map_err(|kind| kind.at(0))?,
            (None, Some(OtherFormat::OtherLog)) => self.has_other_log = true,
            (None, _) if !file.has_content => {}
            (None, None) => is_skipped = true,
            (None, other) => return Err(TraceErrorKind::Unrecognized(other).at(0)),
        }
        let member_name = file.log.member_name.take();
        for imported in file.log.finish() {
            self.observations += 1;
            self.observed.push(imported);
        }
        let before: u64 = self.files.0.iter().map(|it| it.observations).sum();
        self.files.0.push(TraceFile {
            name: name.to_owned(),
            lines_before: self.lines_before,
            member_name,
            observations: self.observations - before,
            is_skipped,
        });
        self.lines_before += file.lines;
        Ok(())
    }

    /// Returns the name of the file that would make [`finish`](Self::finish) fail because its format
    /// is unknown. Such a file is skipped only if the others are logs.
    pub fn rejected_file(&self) -> Option<&str> {
        let file = self.files.all().iter().find(|file| file.is_skipped)?;
        let has_logs = self.format.is_some_and(TraceFormat::is_log);
        (!has_logs).then_some(file.name.as_str())
    }

    /// Completes the checks.
    ///
    /// # Errors
    ///
    /// Returns an error if no file was a trace, or if a file is [rejected](Self::rejected_file).
    pub fn finish(mut self) -> Result<ImportResult, TraceError> {
        if self.rejected_file().is_some() {
            return Err(TraceErrorKind::Unrecognized(None).at(0));
        }
        let format = self.format.ok_or_else(|| {
            let other_log = TraceErrorKind::Unrecognized(Some(OtherFormat::OtherLog));
            let other_log = self.has_other_log.then_some(other_log);
            other_log.unwrap_or(TraceErrorKind::Empty).at(0)
        })?;
        if format != TraceFormat::Raftworks {
            self.check_observed(format);
        }
        let replayer = self.replayer;
        let replayed = replayer.map(|it| it.finish(self.lines_before, self.blank_lines));
        let (replay, run) = replayed.unzip();
        Ok(ImportResult {
            format,
            files: self.files,
            observations: self.observations,
            observed: self.observed,
            results: self.checker.finish(),
            unknown_fields: self.unknown.finish(),
            replay,
            run,
        })
    }

    fn read_line(&mut self, bytes: &[u8]) -> Result<(), TraceErrorKind> {
        let line = String::from_utf8_lossy(bytes);
        self.file.detect(bytes, &line)?;
        let number = self.lines();
        let may_be_native = !self.file.has_content || self.replayer.is_some();
        if may_be_native && line.trim().is_empty() {
            // This enforces the limit on lines.
            decode(bytes, self.file.lines)?;
            self.blank_lines.push(number);
            return Ok(());
        }
        match self.file.json_format {
            None => self.read_log_line(&line)?,
            Some(TraceFormat::EtcdTla) => self.add(etcd_event(number, &line)?),
            Some(format) => match decode(bytes, self.file.lines)? {
                None => {}
                Some(value) if format == TraceFormat::Raftworks => return self.read_native(&value),
                Some(value) => {
                    let observation = observation::from_json(&value)?;
                    self.unknown.record(number, &value);
                    self.add(Some(ImportedObservation::new(number, observation)));
                }
            },
        }
        self.check_limit()
    }

    fn set_format(&mut self, second: TraceFormat) -> Result<(), TraceErrorKind> {
        match self.format.replace(second) {
            Some(first) if first != second || first == TraceFormat::Raftworks => {
                Err(TraceErrorKind::MixedFormats { first, second })
            }
            _ => Ok(()),
        }
    }

    fn check_limit(&self) -> Result<(), TraceErrorKind> {
        let limit = self.player_limit.unwrap_or(MAX_EVENTS as usize);
        if self.observations + self.file.log.messages > limit as u64 {
            return Err(TraceErrorKind::TooManyObservations(limit));
        }
        Ok(())
    }

    fn read_log_line(&mut self, line: &str) -> Result<(), TraceErrorKind> {
        let group = self.file.log.line(self.lines(), line);
        match (self.group, group) {
            (Some(first), Some(second)) if first != second => {
                return Err(TraceErrorKind::SeveralGroups(first, second));
            }
            _ => self.group = self.group.or(group),
        }
        Ok(())
    }

    fn add(&mut self, imported: Option<ImportedObservation>) {
        self.observations += u64::from(imported.is_some());
        self.observed.extend(imported);
    }

    fn read_native(&mut self, value: &Value) -> Result<(), TraceErrorKind> {
        if self.format.is_some() {
            self.set_format(TraceFormat::Raftworks)?;
        }
        let number = self.lines();
        if let Some(replayer) = &mut self.replayer {
            replayer.line(number, value)?;
        } else {
            let replayer = Replayer::new(value, self.player_limit.is_some())?;
            self.replayer = Some(Box::new(replayer));
        }
        for imported in native_observations(number, value) {
            let mut imported = imported?;
            // The lines are in order of events, and several events can have the same time.
            let time_us = imported.observation.time_us.take();
            self.checker.observe(number, &imported.observation);
            imported.observation.time_us = time_us;
            self.observations += 1;
            if self.observed.len() < self.player_limit.unwrap_or(0) {
                self.observed.push(imported);
            }
        }
        Ok(())
    }

    fn check_observed(&mut self, format: TraceFormat) {
        let mut checker = TraceChecker::new();
        if format == TraceFormat::Observations {
            checker = checker.with_voters(server_names(&self.observed));
        }
        if has_separate_clocks(format, &self.files) {
            checker = checker.with_separate_clocks();
            let mut segments = into_segments(std::mem::take(&mut self.observed), &self.files);
            if format.is_log() {
                mark_durability(&mut segments);
            }
            self.observed = merge_by_term(segments);
        } else {
            sort_by_time(&mut self.observed);
        }
        for imported in &self.observed {
            if imported.follows_gap {
                checker.skip_gap(&imported.observation.server);
            }
            checker.observe(imported.line, &imported.observation);
        }
        self.checker = checker;
    }
}

fn has_separate_clocks(format: TraceFormat, files: &TraceFiles) -> bool {
    let with_data = files.all().iter().filter(|file| file.observations > 0);
    format.is_log() || with_data.count() > 1
}

/// Returns every server that was observed or received a vote.
fn server_names(all: &[ImportedObservation]) -> Vec<ServerName> {
    let names = all
        .iter()
        .flat_map(|ImportedObservation { observation, .. }| {
            let candidate = observation.voted_for.as_ref().and_then(Option::as_ref);
            [Some(&observation.server), candidate]
        });
    let names: BTreeSet<&ServerName> = names.flatten().collect();
    names.into_iter().cloned().collect()
}
