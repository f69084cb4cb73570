//! Reads, plays and writes a recording of an external implementation.

use std::path::{Path, PathBuf};

use raftworks_harness::write_numbered;
use raftworks_scenario::recording::{Recording, RecordingError};
use raftworks_view::recording::RecordedRun;

use crate::diagnostic::{Diagnostic, io_error, with_help};
use crate::input::{self, TextFile};

/// Returns whether `path` is a recording, based on its name or its first bytes.
pub(crate) fn is_recording(path: &Path) -> bool {
    if path
        .extension()
        .is_some_and(|extension| extension == Recording::EXTENSION)
    {
        return true;
    }

    // Reading from a pipe would consume its contents.
    if !path.is_file() {
        return false;
    }

    // UTF-16 takes twice as many bytes.
    TextFile::read_start(path, 2 * Recording::PREFIX_BYTES)
        .is_ok_and(|start| Recording::is_recording(&start.text))
}

/// Reads, plays and verifies a recording.
pub(crate) fn play(path: &Path) -> Result<RecordedRun, String> {
    let text = TextFile::read(path, Recording::MAX_BYTES)?.text;
    Recording::parse(&text)
        .and_then(|recording| RecordedRun::play(&recording))
        .map_err(|error| format_error(&input::name(path), &text, &error))
}

/// Writes `json` to `stem.raftrec`, or to a numbered file if that has other contents.
pub(crate) fn write_recording(directory: &Path, stem: &str, json: &str) -> Result<PathBuf, String> {
    write_numbered(directory, stem, Recording::EXTENSION, |_| json.to_owned())
        .map(|file| file.path)
        .map_err(|error| io_error("write", directory, &error))
}

/// Returns the file's contents, unless the playground would refuse them.
pub(crate) fn playable(recording: &Recording) -> Option<String> {
    if recording.events() > Recording::MAX_EVENTS {
        return None;
    }
    let json = recording.to_json();
    (json.len() <= Recording::MAX_BYTES).then_some(json)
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
    // `column` counts bytes from 1, but the marker's offset counts characters.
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
