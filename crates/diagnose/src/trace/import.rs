//! Reads the logs of a cluster from one or more files, line by line, and checks them.
//!
//! The format is detected from the contents. Lines that are not Raft messages are skipped.
//!
//! ```
//! use raftworks_diagnose::trace::TraceImporter;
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

use raftworks_scenario::recording::Recording;

use super::checker::TraceChecker;
use super::imported::{into_segments, merge_by_term};
use super::logs::{LogReader, mark_durability};
use super::{
    ImportedObservation, InvariantResult, InvariantStatus, OtherFormat, TraceError, TraceFile,
    TraceFiles, TraceFormat,
};

/// Maximum number of Raft messages in all files.
pub(super) const MAX_MESSAGES: u64 = 2_000_000;

/// An incremental log reader. Pass it each line of a file and call [`end_file`](Self::end_file).
/// After the last file, call [`finish`](Self::finish).
#[derive(Debug, Default)]
pub struct TraceImporter {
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
    /// The observations in the finished files.
    observed: Vec<ImportedObservation>,
}

/// The state of the file that is being read.
#[derive(Debug, Default)]
struct OpenFile {
    /// The number of lines read.
    lines: u64,
    /// Whether any line is not blank.
    has_content: bool,
    log: LogReader,
}

/// The result of reading and checking logs.
#[derive(Debug)]
pub struct ImportResult {
    /// The detected format.
    pub format: TraceFormat,
    /// The files that were read.
    pub files: TraceFiles,
    /// The observations, in the order in which they were checked.
    pub observed: Vec<ImportedObservation>,
    /// The result for each invariant.
    pub results: Vec<InvariantResult>,
}

impl ImportResult {
    /// Returns whether at least one invariant could be checked.
    fn is_checked(&self) -> bool {
        let mut results = self.results.iter();
        results.any(|result| result.verdict != InvariantStatus::NotChecked)
    }

    /// Returns whether no invariant was violated. Logs in which nothing could be checked do not
    /// pass.
    pub fn passed(&self) -> bool {
        let mut results = self.results.iter();
        self.is_checked() && results.all(|result| result.violations().is_empty())
    }
}

impl TraceImporter {
    /// Creates an importer that has read no lines.
    pub fn new() -> TraceImporter {
        TraceImporter::default()
    }

    /// Reads the next line of the current file, including its terminator.
    ///
    /// # Errors
    ///
    /// Returns an error if the line shows that the file is not a log, belongs to a second Raft
    /// group, or exceeds the limit on messages.
    pub fn line(&mut self, bytes: &[u8]) -> Result<(), TraceError> {
        let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
        let line = String::from_utf8_lossy(bytes);
        self.file.lines += 1;
        if !self.file.has_content && !line.trim().is_empty() {
            self.file.has_content = true;
            if let Some(other) = other_format(bytes, &line) {
                return Err(TraceError::Unrecognized(Some(other)));
            }
        }
        let number = self.lines_before + self.file.lines;
        if let Some(group) = self.file.log.line(number, &line) {
            let first = *self.group.get_or_insert(group);
            if first != group {
                return Err(TraceError::SeveralGroups(first, group));
            }
        }
        if self.observed.len() as u64 + self.file.log.messages > MAX_MESSAGES {
            return Err(TraceError::TooManyMessages);
        }
        Ok(())
    }

    /// Ends the current file, and gives it the name to use in results.
    ///
    /// # Errors
    ///
    /// Returns an error if the file cannot be combined with the preceding ones. Log rotation
    /// produces empty files, logs without Raft messages and fragments in no recognizable format,
    /// so these are accepted here.
    pub fn end_file(&mut self, name: &str) -> Result<(), TraceError> {
        let mut file = std::mem::take(&mut self.file);
        let mut is_skipped = false;
        if let Some(second) = file.log.format {
            let first = *self.format.get_or_insert(second);
            if first != second {
                return Err(TraceError::MixedFormats { first, second });
            }
        } else if file.log.has_log_lines {
            self.has_other_log = true;
        } else {
            is_skipped = file.has_content;
        }
        let member_name = file.log.member_name.take();
        let observations_before = self.observed.len();
        self.observed.extend(file.log.finish());
        self.files.0.push(TraceFile {
            name: name.to_owned(),
            lines_before: self.lines_before,
            member_name,
            observations: (self.observed.len() - observations_before) as u64,
            is_skipped,
        });
        self.lines_before += file.lines;
        Ok(())
    }

    /// Checks the files that were read.
    ///
    /// # Errors
    ///
    /// Returns an error if no file has a Raft message.
    pub fn finish(self) -> Result<ImportResult, TraceError> {
        let Some(format) = self.format else {
            return Err(self.error_without_messages());
        };
        let mut segments = into_segments(self.observed, &self.files);
        mark_durability(&mut segments);
        let observed = merge_by_term(segments);
        let mut checker = TraceChecker::default();
        for imported in &observed {
            if imported.follows_gap {
                checker.skip_gap(&imported.observation.server);
            }
            checker.observe(imported.line, &imported.observation);
        }
        Ok(ImportResult {
            format,
            files: self.files,
            observed,
            results: checker.finish(),
        })
    }

    /// Returns the error for files that have no Raft message.
    fn error_without_messages(&self) -> TraceError {
        if self.files.all().iter().any(|file| file.is_skipped) {
            TraceError::Unrecognized(None)
        } else if self.has_other_log {
            TraceError::Unrecognized(Some(OtherFormat::OtherLog))
        } else {
            TraceError::Empty
        }
    }
}

/// Recognizes a file that is not a log by its first line.
fn other_format(bytes: &[u8], first_line: &str) -> Option<OtherFormat> {
    // The magic numbers of gzip, Zstandard, xz and ZIP.
    let magic: [&[u8]; 4] = [b"\x1f\x8b", b"\x28\xb5\x2f\xfd", b"\xfd7zXZ", b"PK\x03\x04"];
    if magic.iter().any(|magic| bytes.starts_with(magic)) {
        return Some(OtherFormat::Compressed);
    }
    Recording::is_recording(first_line).then_some(OtherFormat::Recording)
}
