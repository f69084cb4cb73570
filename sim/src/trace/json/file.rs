//! Detects the format of one file of a trace, and parses its lines.
//!
//! The first line tells whether the file is in one of our own formats, which allow nothing else.
//! Any other file is searched for etcd/raft's trace events and for log messages, and all other
//! lines are skipped.

use serde_json::Value;

use super::error::{OtherFormat, TraceErrorKind};
use super::lines::{MAX_LINE_BYTES, decode};
use super::{etcd, observation};
use crate::external::Recording;
use crate::trace::imported::{ImportedObservation, TraceFormat};
use crate::trace::logs::LogReader;
use crate::trace::logs::timestamp::Timestamp;

/// The state of the file that is being read.
#[derive(Debug, Default)]
pub(super) struct OpenFile {
    /// The number of lines read.
    pub(super) lines: u64,
    /// Whether any line is not blank.
    pub(super) has_content: bool,
    /// The format, if it is JSON Lines.
    pub(super) json_format: Option<TraceFormat>,
    pub(super) log: LogReader,
    is_history: bool,
}

impl OpenFile {
    /// Returns the format, once a line has revealed it.
    pub(super) fn format(&self) -> Option<TraceFormat> {
        self.json_format.or(self.log.format)
    }

    /// Counts a line, and updates the format from it.
    pub(super) fn detect(&mut self, bytes: &[u8], line: &str) -> Result<(), TraceErrorKind> {
        self.lines += 1;
        if !self.has_content && !line.trim().is_empty() {
            self.has_content = true;
            if let Some(other) = other_format(bytes, line) {
                return Err(TraceErrorKind::Unrecognized(Some(other)));
            }
            self.json_format = own_format(line);
        }
        if self.format().is_none() {
            self.is_history |= line.contains(":invoke");
        }
        if bytes.len() > MAX_LINE_BYTES {
            let is_history = self.other_format() == Some(OtherFormat::History);
            return Err(if is_history && self.format().is_none() {
                TraceErrorKind::Unrecognized(self.other_format())
            } else {
                TraceErrorKind::LineTooLong
            });
        }
        if self.json_format.is_none() && is_etcd_event(line) {
            // The events show more than any log messages in the same file.
            self.json_format = Some(TraceFormat::EtcdTla);
            self.log = LogReader::default();
        }
        Ok(())
    }

    /// Returns what a file in none of our formats looks like.
    pub(super) fn other_format(&self) -> Option<OtherFormat> {
        let history = self.is_history.then_some(OtherFormat::History);
        history.or(self.log.has_log_lines.then_some(OtherFormat::OtherLog))
    }
}

fn other_format(bytes: &[u8], first_line: &str) -> Option<OtherFormat> {
    // The magic numbers of gzip, Zstandard, xz and ZIP.
    let magic: [&[u8]; 4] = [b"\x1f\x8b", b"\x28\xb5\x2f\xfd", b"\xfd7zXZ", b"PK\x03\x04"];
    if magic.iter().any(|magic| bytes.starts_with(magic)) {
        return Some(OtherFormat::Compressed);
    }
    Recording::is_recording(first_line).then_some(OtherFormat::Recording)
}

/// Recognizes our own formats by a key, so that a syntax error in the line is reported as such.
fn own_format(first_line: &str) -> Option<TraceFormat> {
    let has = |key: &str| has_key(first_line, key);
    let is_log_record = has("level") || has("msg") || has("tag");
    if !first_line.trim_start().starts_with('{') {
        None
    } else if has("trace") && !is_log_record {
        Some(TraceFormat::Raftworks)
    } else {
        let has_state = has("role") || has("started");
        (has("server") && (has_state || !is_log_record)).then_some(TraceFormat::Observations)
    }
}

fn has_key(line: &str, key: &str) -> bool {
    line.match_indices(key).any(|(at, _)| {
        let after = line[at + key.len()..].strip_prefix('"');
        line[..at].ends_with('"') && after.is_some_and(|it| it.trim_start().starts_with(':'))
    })
}

fn is_etcd_event(line: &str) -> bool {
    has_key(line, "nid") && has_key(line, "state")
}

/// Parses line `number` of an etcd/raft trace. Returns `None` if it is unrelated.
pub(super) fn etcd_event(
    number: u64,
    line: &str,
) -> Result<Option<ImportedObservation>, TraceErrorKind> {
    // journald and container runtimes put a prefix before the JSON.
    let Some(start) = line.find('{').filter(|_| is_etcd_event(line)) else {
        return Ok(None);
    };
    let value = match decode(&line.as_bytes()[start..], 0) {
        Ok(value) => value.unwrap_or_default(),
        // A killed process leaves its last line incomplete.
        Err(_) if !line.ends_with('\n') => return Ok(None),
        Err(TraceErrorKind::InvalidJson { column, message }) if column > 0 => {
            let column = column + start;
            return Err(TraceErrorKind::InvalidJson { column, message });
        }
        Err(error) => return Err(error),
    };
    let Some(mut observation) = etcd::observation(&value)? else {
        return Ok(None);
    };
    let timestamp = Timestamp::find(line);
    observation.time_us = observation.time_us.or(timestamp.map(|it| it.us));
    let mut imported = ImportedObservation::new(number, observation);
    imported.text = etcd::describe(&value).map(Into::into);
    imported.timestamp = timestamp.map(|it| it.text.into());
    Ok(Some(imported))
}

/// Parses the `observed` array in line `number` of a Raftworks trace.
pub(super) fn native_observations(
    number: u64,
    line: &Value,
) -> impl Iterator<Item = Result<ImportedObservation, TraceErrorKind>> {
    let all = line.get("observed").and_then(Value::as_array);
    all.into_iter().flatten().map(move |value| {
        let mut observation = observation::from_json(value)?;
        let time_us = line.get("time_us").and_then(observation::number);
        observation.time_us = time_us.or(Some(0));
        Ok(ImportedObservation::new(number, observation))
    })
}
