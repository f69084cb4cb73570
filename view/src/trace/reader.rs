//! Incremental trace reader. It processes one line per step, so that a large file does not block
//! the UI.
//!
//! ```
//! use raftworks_view::trace::reader::Reader;
//!
//! let mut reader = Reader::default();
//! reader.feed(b"{\"server\": 1, \"term\": 1}\n{\"server\": 2, ");
//! while reader.step().unwrap() {}
//! assert_eq!(reader.lines(), 1);
//!
//! reader.feed(b"\"term\": 1}\n");
//! assert!(reader.finish().is_ok());
//! ```

use std::rc::Rc;

use raftworks_sim::Run;
use raftworks_sim::trace::Judgement;
use raftworks_sim::trace::json::{Import, Kind, MAX_LINE_BYTES, Replay, TraceError};

use super::{Gathering, MAX_TOLD, Trace};

/// Maximum size of a trace file. The limit exists because much of the trace is kept in memory.
pub const MAX_FILE_BYTES: u64 = 128 << 20;

/// Parses and checks a trace that arrives in chunks.
pub struct Reader {
    import: Import,
    /// The observations collected for the viewer.
    gathering: Gathering,
    /// Whether the limit on observations has been reached.
    full: bool,
    /// Buffered input.
    bytes: Vec<u8>,
    /// Offset of the first unread byte in `bytes`.
    from: usize,
}

/// A successfully loaded trace.
pub enum Found {
    /// A trace exported by Raftworks, which has been replayed.
    Own(Box<Own>),
    /// A trace from another Raft implementation.
    Other(Rc<Trace>),
}

/// A Raftworks trace and the result of replaying it.
pub struct Own {
    /// The comparison between the trace and the replay.
    pub replay: Replay,
    /// The check result for each invariant.
    pub judgements: Vec<Judgement>,
    /// The replayed run, up to the end of the trace or the first divergence.
    pub run: Run,
    /// The source text of the scenario.
    pub text: String,
    /// The trace as recorded. Set only if the replay diverged from it.
    pub trace: Option<Rc<Trace>>,
}

/// An error from loading or saving a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Refusal {
    /// The trace is malformed.
    Wrong(TraceError),
    /// The file is too large. Holds its size in bytes.
    TooLarge(u64),
    /// The trace has more observations than the viewer can hold.
    TooMany,
    /// The trace contains no observations of any server.
    NothingSaid,
    /// The browser could not read the file.
    Unreadable,
    /// The run is too long to export, because the file could not be loaded again.
    RunTooLong,
}

impl Default for Reader {
    fn default() -> Reader {
        Reader {
            import: Import::new().with_outline(),
            gathering: Gathering::default(),
            full: false,
            bytes: Vec::new(),
            from: 0,
        }
    }
}

impl Reader {
    /// Appends the next chunk of the file to the input buffer.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.bytes.drain(..self.from);
        self.from = 0;
        self.bytes.extend_from_slice(bytes);
    }

    /// Processes one line. Returns `false` if no complete line is buffered.
    ///
    /// # Errors
    ///
    /// Fails if the line is malformed, or if a trace from another implementation has too many
    /// observations.
    pub fn step(&mut self) -> Result<bool, Refusal> {
        let rest = self.bytes.get(self.from..).unwrap_or_default();
        let end = rest.iter().position(|&byte| byte == b'\n');
        let count = match end {
            Some(end) => end + 1,
            None if rest.len() > MAX_LINE_BYTES => rest.len(),
            None => return Ok(false),
        };
        self.line(count)?;
        Ok(true)
    }

    /// Returns the number of lines read so far.
    pub fn lines(&self) -> u64 {
        self.import.lines()
    }

    /// Processes the remaining input and returns the loaded trace.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::step`], or if the trace is empty or has no observations.
    pub fn finish(mut self) -> Result<Found, Refusal> {
        while self.step()? {}
        let rest = self.bytes.len() - self.from;
        if rest > 0 {
            self.line(rest)?;
        }
        let imported = self.import.finish().map_err(Refusal::Wrong)?;
        let gathering = Some(self.gathering).filter(|it| !it.told.is_empty());
        let observations = imported.observations;
        let judgements = imported.judgements;
        let (Some(replay), Some((run, text))) = (imported.replay, imported.run) else {
            let gathering = gathering.ok_or(Refusal::NothingSaid)?;
            let trace = gathering.finish(imported.kind, observations, judgements);
            return Ok(Found::Other(Rc::new(trace)));
        };
        let gathering = gathering.filter(|_| !replay.is_same());
        let trace =
            gathering.map(|it| it.finish(Kind::Raftworks, observations, judgements.clone()));
        Ok(Found::Own(Box::new(Own {
            replay,
            judgements,
            run,
            text,
            trace: trace.map(Rc::new),
        })))
    }

    fn line(&mut self, count: usize) -> Result<(), Refusal> {
        let line = self.bytes.get(self.from..self.from + count);
        let told = self.import.line(line.unwrap_or_default());
        self.from += count;
        let told = told.map_err(Refusal::Wrong)?;
        self.full |= self.gathering.told.len() + told.len() > MAX_TOLD;
        if self.full {
            // A Raftworks trace can still be replayed without keeping its observations.
            return match self.import.kind() {
                Some(Kind::Raftworks) => Ok(()),
                _ => Err(Refusal::TooMany),
            };
        }
        for told in told {
            self.gathering.add(told);
        }
        Ok(())
    }
}

/// Reads a whole trace, feeding it in small chunks.
#[cfg(test)]
pub(super) fn read(text: &str) -> Result<Found, Refusal> {
    let mut reader = Reader::default();
    for bytes in text.as_bytes().chunks(700) {
        reader.feed(bytes);
        while reader.step()? {}
    }
    reader.finish()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_sim::trace::json::{Differs, Problem, Telling};
    use raftworks_sim::{Scenario, Time};

    use super::*;

    const TEXT: &str = "title \"Three\"\nservers 3\nclient pause 20ms\n";

    fn own() -> Vec<String> {
        let scenario = Arc::new(Scenario::parse(TEXT).unwrap());
        let mut telling = Telling::new(Run::new(scenario, 7), Time(700_000));
        let mut lines = vec![telling.header(TEXT).to_string()];
        while let Some(line) = telling.event() {
            lines.push(line.to_string());
        }
        lines.push(telling.end().unwrap().to_string());
        lines
    }

    fn replayed(lines: &[String]) -> Box<Own> {
        match read(&lines.join("\n")) {
            Ok(Found::Own(own)) => own,
            _ => panic!("a trace of ours"),
        }
    }

    #[test]
    fn a_trace_of_ours_comes_out_again_as_a_run() {
        let lines = own();
        let own = replayed(&lines);
        assert!(own.replay.is_same() && own.trace.is_none());
        assert_eq!(own.replay.events, lines.len() as u64 - 2);
        assert_eq!(own.run.moment(), own.replay.events);
        assert_eq!((own.text.as_str(), own.run.seed()), (TEXT, 7));
        assert!(own.run.outline().is_some(), "views draw it");
    }

    #[test]
    fn what_differs_is_found_and_what_the_trace_says_is_there_to_see() {
        let mut lines = own();
        let odd = lines.len() / 2;
        lines[odd] = lines[odd].replace("\"time_us\":", "\"time_us\":1");
        let own = replayed(&lines);
        let difference = own.replay.difference.unwrap();
        assert_eq!(difference.line, odd as u64 + 1);
        assert!(matches!(difference.what, Differs::Value { path, .. } if path == "time_us"));
        assert!(own.trace.unwrap().total() > 3);
        lines = self::own();
        lines.pop();
        let difference = replayed(&lines).replay.difference.unwrap();
        assert_eq!(difference.what, Differs::BreaksOff);
    }

    #[test]
    fn blank_lines_are_no_events() {
        let mut lines = own();
        let odd = lines.len() / 2;
        lines[odd] = lines[odd].replace("\"time_us\":", "\"time_us\":1");
        let replay = replayed(&lines).replay;
        let moment = replay.moment_of(replay.difference.as_ref().unwrap().line);
        assert_eq!(moment, odd as u64, "a line is an event, after the first");
        lines.insert(odd + 1, String::new());
        lines.insert(3, "  ".to_owned());
        lines.insert(0, String::new());
        let replay = replayed(&lines).replay;
        let line = replay.difference.as_ref().unwrap().line;
        assert_eq!(line, odd as u64 + 3, "it is told where it stands");
        assert_eq!(replay.moment_of(line), moment);
        assert_eq!(replay.events, moment - 1);
    }

    #[test]
    fn what_is_left_out_of_a_long_trace_is_counted() {
        let mut lines = own();
        lines.truncate(3);
        let observed = r#"{"server": "1"}"#;
        let many = vec![observed; 1_000].join(", ");
        let long = format!("{{\"event\": 0, \"observed\": [{many}]}}");
        lines.extend(vec![long; MAX_TOLD / 1_000 + 5]);
        let trace = replayed(&lines).trace.unwrap();
        assert!(trace.total() <= MAX_TOLD && trace.total() > MAX_TOLD - 1_000);
        assert_eq!(trace.left_out, 6_000, "whole lines are shown");
    }

    #[test]
    fn what_cannot_be_read_is_refused_with_its_line() {
        let refused = |text: &str| match read(text) {
            Err(Refusal::Wrong(error)) => (error.line, error.problem),
            _ => panic!("{text} is wrong"),
        };
        assert_eq!(refused(""), (0, Problem::Empty));
        let (line, problem) = refused("{\"server\": 1}\n\nnonsense");
        assert_eq!(line, 3);
        assert!(
            matches!(problem, Problem::NotJson { column: 2, .. }),
            "{problem:?}"
        );
        let long = "x".repeat(3 << 20);
        assert_eq!(refused(&long), (1, Problem::LineTooLong));
        let line = "{\"server\": 1}\n";
        let many = line.repeat(MAX_TOLD + 1);
        assert!(matches!(read(&many), Err(Refusal::TooMany)));
    }
}
