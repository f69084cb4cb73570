//! Parses and checks the files of a trace, which is a recorded execution of a Raft cluster. The
//! reader handles one line at a time, so that a large file does not block the UI.
//!
//! ```
//! use raftworks_view::trace::reader::TraceReader;
//!
//! let mut reader = TraceReader::default();
//! reader.begin_file("cluster.jsonl");
//! reader.feed(b"{\"server\": 1, \"term\": 1}\n{\"server\": 2, ");
//! while reader.step().unwrap() {}
//! assert_eq!(reader.lines(), 1);
//!
//! reader.feed(b"\"term\": 1}\n");
//! reader.end_file().unwrap();
//! assert!(reader.finish().is_ok());
//! ```

use std::sync::Arc;

use raftworks_sim::trace::InvariantResult;
use raftworks_sim::trace::json::{MAX_LINE_BYTES, ReplayResult, TraceError, TraceImporter};
use raftworks_sim::trace::playback::{PlaybackError, TracePlayback};
use raftworks_sim::{Run, Scenario};

use super::MAX_OBSERVATIONS;

/// Maximum total size of a trace's files. The limit exists because much of a trace may be kept in
/// memory.
pub const MAX_FILE_BYTES: u64 = 128 << 20;

/// Parses and checks a trace whose files arrive in chunks.
pub struct TraceReader {
    importer: TraceImporter,
    /// The name of the current file. It is empty for pasted text.
    name: String,
    /// Buffered input.
    bytes: Vec<u8>,
    /// Offset of the first unread byte in `bytes`.
    offset: usize,
}

/// A successfully loaded trace.
pub enum LoadedTrace {
    /// A trace exported by Raftworks, which has been replayed.
    Raftworks(Box<ReplayedTrace>),
    /// A trace from another Raft implementation, as the scenario that plays it.
    External(Arc<Scenario>),
}

/// A Raftworks trace and the result of replaying it.
pub struct ReplayedTrace {
    /// The comparison between the trace and the replay.
    pub replay: ReplayResult,
    /// The check result for each invariant.
    pub results: Vec<InvariantResult>,
    /// The replayed run, up to the end of the trace or the first divergence.
    pub run: Run,
    /// The source text of the scenario.
    pub scenario_text: String,
    /// The scenario that plays the states in the trace. Set only if the replay diverged from it.
    pub recorded: Option<Arc<Scenario>>,
}

/// An error from loading or saving a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceFileError {
    /// The trace is malformed. Holds the name of the file, which may be empty.
    Malformed(String, Box<TraceError>),
    /// The file is too large. Holds its size in bytes.
    TooLarge(u64),
    /// The trace is valid, but the player cannot show it.
    Unplayable(PlaybackError),
    /// The browser could not read the file.
    Unreadable,
    /// The run is too long to export, because the file could not be loaded again.
    RunTooLong,
}

impl Default for TraceReader {
    fn default() -> TraceReader {
        TraceReader {
            importer: TraceImporter::new().for_player(MAX_OBSERVATIONS),
            name: String::new(),
            bytes: Vec::new(),
            offset: 0,
        }
    }
}

impl TraceReader {
    /// Starts the next file.
    pub fn begin_file(&mut self, name: &str) {
        name.clone_into(&mut self.name);
    }

    /// Appends the next chunk of the file to the input buffer.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.bytes.drain(..self.offset);
        self.offset = 0;
        self.bytes.extend_from_slice(bytes);
    }

    /// Processes one line. Returns `false` if no complete line is buffered.
    ///
    /// # Errors
    ///
    /// Fails if the line is malformed, or if a trace from another implementation has too many
    /// observations.
    pub fn step(&mut self) -> Result<bool, TraceFileError> {
        let rest = self.bytes.get(self.offset..).unwrap_or_default();
        let end = rest.iter().position(|&byte| byte == b'\n');
        let count = match end {
            Some(end) => end + 1,
            None if rest.len() > MAX_LINE_BYTES => rest.len(),
            None => return Ok(false),
        };
        self.read_line(count)?;
        Ok(true)
    }

    /// Returns the number of lines read so far.
    pub fn lines(&self) -> u64 {
        self.importer.lines()
    }

    /// Processes the rest of the current file.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::step`], or if the file cannot be part of the trace.
    pub fn end_file(&mut self) -> Result<(), TraceFileError> {
        while self.step()? {}
        let rest = self.bytes.len() - self.offset;
        if rest > 0 {
            self.read_line(rest)?;
        }
        let ended = self.importer.end_file(&self.name);
        ended.map_err(|error| TraceFileError::Malformed(self.name.clone(), error.into()))
    }

    /// Returns the loaded trace, after the last file has ended.
    ///
    /// # Errors
    ///
    /// Fails if no file was a trace, or if the trace cannot be played.
    pub fn finish(self) -> Result<LoadedTrace, TraceFileError> {
        let name = self.importer.rejected_file().unwrap_or_default().to_owned();
        let imported = self.importer.finish();
        let mut imported = imported.map_err(|it| TraceFileError::Malformed(name, it.into()))?;
        let Some((replay, (run, scenario_text))) = imported.replay.take().zip(imported.run.take())
        else {
            let scenario = TracePlayback::scenario_for(imported);
            let scenario = scenario.map_err(TraceFileError::Unplayable)?;
            return Ok(LoadedTrace::External(Arc::new(scenario)));
        };
        let results = imported.results.clone();
        let recorded = (!replay.is_match()).then(|| TracePlayback::scenario_for(imported).ok());
        Ok(LoadedTrace::Raftworks(Box::new(ReplayedTrace {
            replay,
            results,
            run,
            scenario_text,
            recorded: recorded.flatten().map(Arc::new),
        })))
    }

    fn read_line(&mut self, count: usize) -> Result<(), TraceFileError> {
        let line = self.bytes.get(self.offset..self.offset + count);
        let result = self.importer.line(line.unwrap_or_default());
        self.offset += count;
        result.map_err(|error| TraceFileError::Malformed(self.name.clone(), error.into()))
    }
}

/// Reads the files `1.log`, `2.log` and so on, feeding them in small chunks.
#[cfg(test)]
pub(super) fn read(files: &[&str]) -> Result<LoadedTrace, TraceFileError> {
    let mut reader = TraceReader::default();
    for (text, number) in files.iter().zip(1..) {
        reader.begin_file(&format!("{number}.log"));
        for bytes in text.as_bytes().chunks(700) {
            reader.feed(bytes);
            while reader.step()? {}
        }
        reader.end_file()?;
    }
    reader.finish()
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Time;
    use raftworks_sim::trace::json::{MismatchKind, TraceErrorKind, TraceWriter};

    use super::*;

    const TEXT: &str = "title \"Three\"\nservers 3\nclient pause 20ms\n";

    fn exported_lines() -> Vec<String> {
        let scenario = Arc::new(Scenario::parse(TEXT).unwrap());
        let mut writer = TraceWriter::new(Run::new(scenario, 7), Time(700_000));
        let mut lines = vec![writer.header(TEXT).to_string()];
        while let Some(line) = writer.next_line() {
            lines.push(line.to_string());
        }
        lines.push(writer.footer().unwrap().to_string());
        lines
    }

    fn replayed(lines: &[String]) -> Box<ReplayedTrace> {
        match read(&[&lines.join("\n")]) {
            Ok(LoadedTrace::Raftworks(loaded)) => loaded,
            _ => panic!("expected a native trace"),
        }
    }

    #[test]
    fn raftworks_trace_replays_as_a_run() {
        let lines = exported_lines();
        let loaded = replayed(&lines);
        assert!(loaded.replay.is_match() && loaded.recorded.is_none());
        assert_eq!(loaded.replay.events, lines.len() as u64 - 2);
        assert_eq!(loaded.run.moment(), loaded.replay.events);
        assert_eq!(
            (loaded.scenario_text.as_str(), loaded.run.seed()),
            (TEXT, 7)
        );
        assert!(loaded.run.event_index().is_some(), "views draw it");
    }

    #[test]
    fn divergence_is_reported_and_the_trace_is_kept() {
        let mut lines = exported_lines();
        let altered = lines.len() / 2;
        lines[altered] = lines[altered].replace("\"time_us\":", "\"time_us\":1");
        let loaded = replayed(&lines);
        let mismatch = loaded.replay.mismatch.unwrap();
        assert_eq!(mismatch.line, altered as u64 + 1);
        assert!(matches!(mismatch.kind, MismatchKind::Value { path, .. } if path == "time_us"));
        let recorded = loaded.recorded.unwrap();
        assert!(TracePlayback::of(&recorded).unwrap().steps.len() > 3);
        lines = self::exported_lines();
        lines.pop();
        let mismatch = replayed(&lines).replay.mismatch.unwrap();
        assert_eq!(mismatch.kind, MismatchKind::Truncated);
    }

    #[test]
    fn blank_lines_are_not_events() {
        let mut lines = exported_lines();
        let altered = lines.len() / 2;
        lines[altered] = lines[altered].replace("\"time_us\":", "\"time_us\":1");
        let replay = replayed(&lines).replay;
        let moment = replay.moment_of(replay.mismatch.as_ref().unwrap().line);
        assert_eq!(
            moment, altered as u64,
            "a line is an event, after the first"
        );
        lines.insert(altered + 1, String::new());
        lines.insert(3, "  ".to_owned());
        lines.insert(0, String::new());
        let replay = replayed(&lines).replay;
        let line = replay.mismatch.as_ref().unwrap().line;
        assert_eq!(line, altered as u64 + 3, "it is told where it stands");
        assert_eq!(replay.moment_of(line), moment);
        assert_eq!(replay.events, moment - 1);
    }

    #[test]
    fn omitted_observations_are_counted() {
        let mut lines = exported_lines();
        lines.truncate(3);
        let observed = r#"{"server": "1"}"#;
        let many = vec![observed; 1_000].join(", ");
        let long = format!("{{\"event\": 0, \"observed\": [{many}]}}");
        lines.extend(vec![long; MAX_OBSERVATIONS / 1_000 + 5]);
        let recorded = replayed(&lines).recorded.unwrap();
        let trace = TracePlayback::of(&recorded).unwrap();
        assert_eq!(trace.steps.len(), MAX_OBSERVATIONS);
        assert!((5_000..5_010).contains(&trace.omitted), "{}", trace.omitted);
    }

    #[test]
    fn malformed_trace_is_rejected_with_its_line_number() {
        let error_of = |text: &str| match read(&[text]) {
            Err(TraceFileError::Malformed(_, error)) => (error.line, error.kind),
            _ => panic!("{text} is wrong"),
        };
        assert_eq!(error_of(""), (0, TraceErrorKind::Empty));
        let (line, problem) = error_of("{\"server\": 1}\n\nnonsense");
        assert_eq!(line, 3);
        assert!(
            matches!(problem, TraceErrorKind::InvalidJson { column: 2, .. }),
            "{problem:?}"
        );
        let long = "x".repeat(3 << 20);
        assert_eq!(error_of(&long), (1, TraceErrorKind::LineTooLong));
        let line = "{\"server\": 1}\n";
        let many = line.repeat(MAX_OBSERVATIONS + 1);
        let too_many = TraceErrorKind::TooManyObservations(MAX_OBSERVATIONS);
        assert_eq!(error_of(&many).1, too_many);
    }
}
