//! Reads, plays and writes a recording of an external implementation.

use std::fs::{self, File};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use raftworks_harness::read_regular_file;
use raftworks_scenario::recording::{Recording, RecordingError};
use raftworks_view::recording::RecordedRun;

use crate::diagnostic::{Diagnostic, with_help};
use crate::input::{self, io_error};

/// Returns whether `path` is a recording, based on its name or its first bytes.
pub(crate) fn is_recording(path: &Path) -> bool {
    if path
        .extension()
        .is_some_and(|extension| extension == Recording::EXTENSION)
    {
        return true;
    }

    // Reading from a pipe would consume its contents.
    path.is_file()
        && input::lossy_prefix(path, Recording::PREFIX_BYTES)
            .is_ok_and(|text| Recording::is_recording(&text))
}

/// Reads, plays and verifies a recording.
pub(crate) fn play(path: &Path) -> Result<RecordedRun, String> {
    let text = input::lossy_prefix(path, Recording::MAX_BYTES + 1)?;
    Recording::parse(&text)
        .and_then(|recording| RecordedRun::play(&recording))
        .map_err(|error| format_error(&input::name(path), &text, &error))
}

/// Writes `json` to the first of `stem.raftrec`, `stem_2.raftrec` and so on that is new or already
/// has these contents. The harness numbers the files of `fuzz` and `shrink` in the same way.
pub(crate) fn write_recording(directory: &Path, stem: &str, json: &str) -> Result<PathBuf, String> {
    fs::create_dir_all(directory).map_err(|error| io_error("write", directory, &error))?;

    let extension = Recording::EXTENSION;
    let mut path = directory.join(format!("{stem}.{extension}"));
    let mut number = 1_u64;
    loop {
        match File::create_new(&path).and_then(|mut file| file.write_all(json.as_bytes())) {
            Ok(()) => return Ok(path),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(io_error("write", &path, &error)),
        }
        if read_regular_file(&path).is_some_and(|old| old == json) {
            return Ok(path);
        }

        number += 1;
        path = directory.join(format!("{stem}_{number}.{extension}"));
    }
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
