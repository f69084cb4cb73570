//! Reads and writes JSON Lines files. They are streamed, so they must be UTF-8. The length of a
//! line is checked before it is decoded.

use std::fs::{File, OpenOptions};
use std::io::{self, BufRead as _, BufReader, Read, Write as _};
use std::path::{Path, PathBuf};

use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

use crate::STANDARD_INPUT;
use crate::diagnostic::{Diagnostic, io_error};
use crate::input;

pub(crate) const MAX_LINE_BYTES: usize = 1 << 20;

pub(crate) struct LineReader {
    name: String,
    file: BufReader<Box<dyn Read>>,
    /// The number of `last_line`, starting at 1.
    line_number: u64,
    /// The line that was read last, with its newline if it has one. Errors quote it.
    last_line: Vec<u8>,
}

impl LineReader {
    pub(crate) fn open(path: &Path) -> Result<LineReader, String> {
        let is_standard_input = path == Path::new(STANDARD_INPUT);
        let file: Box<dyn Read> = if is_standard_input {
            Box::new(io::stdin())
        } else {
            Box::new(File::open(path).map_err(|error| io_error("read", path, &error))?)
        };
        Ok(LineReader {
            name: input::name(path),
            file: BufReader::new(file),
            line_number: 0,
            last_line: Vec::new(),
        })
    }

    /// Decodes the next line that is not blank. A truncated last line counts as the end of the file.
    pub(crate) fn next_ignoring_truncation(&mut self) -> Result<Option<Value>, String> {
        while self.advance()? {
            if self.last_line.trim_ascii().is_empty() {
                continue;
            }
            return match serde_json::from_slice(&self.last_line) {
                Ok(value) => Ok(Some(value)),
                Err(_) if is_truncated(&self.last_line) => Ok(None),
                Err(error) => Err(self.syntax_error(&error)),
            };
        }
        Ok(None)
    }

    fn advance(&mut self) -> Result<bool, String> {
        let mut bytes = Vec::new();
        let mut line = (&mut self.file).take(MAX_LINE_BYTES as u64 + 1);
        line.read_until(b'\n', &mut bytes)
            .map_err(|error| format!("cannot read {}: {error}", self.name))?;
        if bytes.is_empty() {
            return Ok(false);
        }

        self.line_number += 1;
        self.last_line = without_mark(&bytes).to_vec();
        if has_invalid_utf8(&bytes) {
            return Err(format!(
                "cannot read {}: line {} is not UTF-8 text; result files must be UTF-8",
                self.name, self.line_number
            ));
        }
        if bytes.len() > MAX_LINE_BYTES {
            return Err(self.error("the line is longer than 1 MiB"));
        }
        Ok(true)
    }

    /// Formats an error about the line that was read last.
    pub(crate) fn error(&self, title: &str) -> String {
        self.error_at(0, title, None)
    }

    fn syntax_error(&self, error: &serde_json::Error) -> String {
        // serde_json appends the position to its message, and the marker replaces that. Columns
        // start at 1; column 0 means that the error is past the newline.
        let message = error.to_string();
        let (reason, _) = message.rsplit_once(" at line ").unwrap_or((&message, ""));
        let byte = error
            .column()
            .checked_sub(1)
            .unwrap_or(self.last_line.len());

        let title = format!("invalid JSON: {reason}");
        let help = "result files must be UTF-8, with one JSON object on each line";
        self.error_at(byte, &title, Some(help))
    }

    /// Formats an error with a marker at `byte`.
    fn error_at(&self, byte: usize, title: &str, help: Option<&str>) -> String {
        let line = String::from_utf8_lossy(&self.last_line);
        let source = line.trim_end_matches(['\r', '\n']);
        let diagnostic = Diagnostic {
            title,
            origin: &self.name,
            line: self.line_number as usize,
            source,
            offset: source
                .char_indices()
                .take_while(|(at, _)| *at < byte)
                .count(),
            length: 1,
            label: None,
            help,
        };
        diagnostic.render()
    }
}

/// Removes a UTF-8 byte order mark. Where files were concatenated, any line may start with one.
fn without_mark(line: &[u8]) -> &[u8] {
    line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line)
}

/// Returns whether `line` is not UTF-8, apart from a last character that is cut off.
fn has_invalid_utf8(line: &[u8]) -> bool {
    str::from_utf8(line).is_err_and(|error| error.error_len().is_some())
}

/// Returns whether `line` has neither a newline nor a complete value, as after a crash.
fn is_truncated(line: &[u8]) -> bool {
    let mut values = Deserializer::from_slice(line).into_iter::<IgnoredAny>();
    !line.ends_with(b"\n") && !matches!(values.next(), Some(Ok(_)))
}

fn open_for_appending(path: &Path) -> io::Result<File> {
    let mut file = OpenOptions::new().create(true).append(true).open(path)?;
    repair_end(path, &mut file)?;
    Ok(file)
}

/// Prepares a file for appending: removes a last line that was truncated by a crash, or adds a
/// missing newline. Fails if the last line does not look like JSON.
fn repair_end(path: &Path, file: &mut File) -> io::Result<()> {
    let mut lines = BufReader::new(File::open(path)?);
    let mut last_line = Vec::new();
    let mut last_line_start = 0;
    while lines.read_until(b'\n', &mut last_line)? > 0 && last_line.ends_with(b"\n") {
        last_line_start += last_line.len() as u64;
        last_line.clear();
    }

    match without_mark(&last_line) {
        [] => Ok(()),
        last if serde_json::from_slice::<Value>(last).is_ok() => file.write_all(b"\n"),
        // Windows cannot truncate a file through a handle that was opened for appending.
        [b'{', ..] => OpenOptions::new()
            .write(true)
            .open(path)?
            .set_len(last_line_start),
        _ => Err(io::Error::other(
            "the last line of the file is not a JSON object",
        )),
    }
}

pub(crate) struct LineWriter {
    path: PathBuf,
    file: File,
}

impl LineWriter {
    /// Opens the file. Appends to it if `resume` is set, and truncates it otherwise.
    pub(crate) fn open(path: &Path, resume: bool) -> Result<LineWriter, String> {
        let opened = if resume {
            open_for_appending(path)
        } else {
            File::create(path)
        };
        let file = opened.map_err(|error| io_error("write", path, &error))?;
        Ok(LineWriter {
            path: path.to_owned(),
            file,
        })
    }

    /// Writes one line without buffering, so that a killed process keeps its earlier lines.
    pub(crate) fn write(&mut self, line: &Value) -> Result<(), String> {
        self.file
            .write_all(format!("{line}\n").as_bytes())
            .map_err(|error| io_error("write", &self.path, &error))
    }
}
