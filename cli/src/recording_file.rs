//! Reads and plays a recording of an external implementation.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use raftworks_sim::external::{Recording, RecordingError};
use raftworks_view::recording::RecordedRun;

use crate::diagnostic::{Diagnostic, with_help};
use crate::input::{self, io_error};

/// Returns whether `path` is a recording, based on its name or its first bytes.
pub(crate) fn is_recording(path: &Path) -> bool {
    // Reading from a pipe would consume its contents.
    let start =
        || read(path, Recording::PREFIX_BYTES).is_ok_and(|text| Recording::is_recording(&text));
    path.extension()
        .is_some_and(|it| it == Recording::EXTENSION)
        || (path.is_file() && start())
}

/// Reads, plays and verifies a recording.
pub(crate) fn play(path: &Path) -> Result<RecordedRun, String> {
    let text = read(path, Recording::MAX_BYTES + 1)?;
    let played = Recording::parse(&text).and_then(|recording| RecordedRun::play(&recording));
    played.map_err(|error| format_error(&input::name(path), &text, &error))
}

fn read(path: &Path, max_bytes: usize) -> Result<String, String> {
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|it| it.take(max_bytes as u64).read_to_end(&mut bytes));
    read.map_err(|error| io_error("read", path, &error))?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

fn format_error(name: &str, text: &str, error: &RecordingError) -> String {
    let RecordingError::Syntax {
        line,
        column,
        message,
    } = error
    else {
        let help = "run the failing test again to get a new recording";
        return with_help(&format!("cannot play {name}: {error}"), help);
    };
    let source = text.lines().nth(line.saturating_sub(1)).unwrap_or_default();
    let before = source.char_indices().take_while(|(at, _)| at + 1 < *column);
    let diagnostic = Diagnostic {
        title: &format!("invalid recording: {message}"),
        origin: name,
        line: *line,
        source,
        offset: before.count(),
        length: 1,
        label: None,
        help: None,
    };
    diagnostic.render()
}
