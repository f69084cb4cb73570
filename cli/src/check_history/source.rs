//! The text of a history file, and positions in it.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use crate::diagnostic::Diagnostic;
use crate::input::{self, STANDARD_INPUT, io_error};

const MAX_BYTES: u64 = 256 << 20;

/// An error at a byte offset in a history.
#[derive(Debug)]
pub(super) struct InputError {
    pub(super) offset: usize,
    pub(super) title: String,
    pub(super) help: Option<&'static str>,
}

impl InputError {
    pub(super) fn new(offset: usize, title: impl Into<String>) -> InputError {
        InputError {
            offset,
            title: title.into(),
            help: None,
        }
    }

    pub(super) fn help(mut self, help: &'static str) -> InputError {
        self.help = Some(help);
        self
    }
}

/// A history file.
pub(super) struct Source {
    pub(super) name: String,
    pub(super) text: String,
    line_starts: Vec<usize>,
}

impl Source {
    /// Reads a file, or standard input for `-`. Invalid UTF-8 is replaced, because a log may
    /// contain anything between its events.
    pub(super) fn read(path: &Path) -> Result<Source, String> {
        let name = input::name(path);
        let file: Box<dyn Read> = if path == Path::new(STANDARD_INPUT) {
            Box::new(io::stdin())
        } else {
            Box::new(File::open(path).map_err(|error| io_error("read", path, &error))?)
        };
        let mut bytes = Vec::new();
        let read = file.take(MAX_BYTES + 1).read_to_end(&mut bytes);
        if read.map_err(|error| io_error("read", path, &error))? as u64 > MAX_BYTES {
            return Err(format!(
                "cannot read {name}: the file exceeds the limit of {MAX_BYTES} bytes"
            ));
        }
        let text = String::from_utf8_lossy(&bytes);
        let text = text.trim_start_matches('\u{feff}').to_owned();
        let later_lines = text.match_indices('\n').map(|(offset, _)| offset + 1);
        let line_starts = std::iter::once(0).chain(later_lines).collect();
        Ok(Source {
            name,
            text,
            line_starts,
        })
    }

    /// Returns the line of a byte offset, starting at 1.
    pub(super) fn line(&self, offset: usize) -> usize {
        self.line_starts.partition_point(|&start| start <= offset)
    }

    /// Returns the column of a byte offset in characters, starting at 1.
    pub(super) fn column(&self, offset: usize) -> usize {
        let start = self.line_starts[self.line(offset) - 1];
        self.text[start..offset].chars().count() + 1
    }

    /// Formats an error with its source line.
    pub(super) fn render(&self, error: &InputError) -> String {
        let line = self.line(error.offset);
        let rest = &self.text[self.line_starts[line - 1]..];
        let diagnostic = Diagnostic {
            title: &error.title,
            origin: &self.name,
            line,
            source: &rest.lines().next().unwrap_or_default().replace('\t', " "),
            offset: self.column(error.offset) - 1,
            length: 1,
            label: None,
            help: error.help,
        };
        diagnostic.render()
    }
}
