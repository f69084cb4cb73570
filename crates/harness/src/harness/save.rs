//! Writes the scenario and the recording of a failure to the output directory.

use std::fs::File;
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use raftworks_scenario::recording::Recording;

use super::{Harness, environment};
use crate::files::{read_regular_file, replace_file};
use crate::layout::shorten;
use crate::report::Failure;
use crate::shell::shell_quote;

/// The maximum length of a file's name, without its number and extension.
const MAX_STEM_BYTES: usize = 120;

impl Harness {
    /// Writes the scenario and the recording of `failure`, and stores their paths in it. In their
    /// names, `suffix` follows the seed.
    pub(super) fn save(
        &self,
        failure: &mut Failure,
        recording: Option<&Recording>,
        suffix: &str,
    ) -> Result<(), String> {
        let directory = self
            .output_dir
            .clone()
            .unwrap_or_else(environment::default_output_dir);
        let name = self.implementation.name();
        // The scenario's own seed gives a replay the same name.
        let seed = failure.scenario.seed;
        let stem = file_stem(&format!("{name} {} {seed}{suffix}", failure.kind.name()));

        let summary = failure.detail.lines().next().unwrap_or_default();
        let comment =
            format!("{name}: {}: {summary}", failure.kind.name()).replace(char::is_control, " ");
        let text_at = |path: &Path| {
            let reproduce = self.reproduce_comment(path);
            format!("# {}\n{reproduce}{}", shorten(&comment), failure.scenario)
        };
        let path = write_scenario(&directory, &stem, text_at)
            .map_err(|error| write_error(&directory.join(format!("{stem}.raft")), &error))?;
        let recording_path = path.with_extension(Recording::EXTENSION);
        failure.scenario_path = Some(path);

        let Some(recording) = recording else {
            return Ok(());
        };
        let json = playable_json(recording).ok_or("The run is too long to be recorded.")?;
        replace_file(&recording_path, &json)
            .map_err(|error| write_error(&recording_path, &error))?;
        failure.recording_path = Some(recording_path);
        Ok(())
    }

    /// Returns the comment line with the command that runs the scenario at `path`, if there is one.
    fn reproduce_comment(&self, path: &Path) -> String {
        let Some(command) = &self.run_command else {
            return String::new();
        };
        let command = command.replacen("{file}", &shell_quote(path.display().to_string()), 1);
        format!("# Reproduce: {}\n", command.replace(char::is_control, " "))
    }
}

/// Returns `recording` as JSON, unless the playground would refuse to load it.
fn playable_json(recording: &Recording) -> Option<String> {
    if recording.events() > Recording::MAX_EVENTS {
        return None;
    }
    let json = recording.to_json();
    if json.len() > Recording::MAX_BYTES {
        return None;
    }
    Some(json)
}

/// Returns the words of `title` in lowercase, joined by hyphens. A program chooses its own name, so
/// nothing else may reach the path.
fn file_stem(title: &str) -> String {
    let words: Vec<&str> = title
        .split(|c: char| !c.is_ascii_alphanumeric() && c != '.')
        .map(|word| word.trim_matches('.'))
        .filter(|word| !word.is_empty())
        .collect();
    let stem = words.join("-").to_ascii_lowercase();

    // Keep the end, which has the seed.
    stem[stem.len().saturating_sub(MAX_STEM_BYTES)..].to_owned()
}

/// Writes a scenario to the first of `stem.raft`, `stem_2.raft` and so on that is new or has the same
/// scenario. The header may differ. `text_at` returns the contents for a path.
fn write_scenario(
    directory: &Path,
    stem: &str,
    text_at: impl Fn(&Path) -> String,
) -> io::Result<PathBuf> {
    std::fs::create_dir_all(directory)?;

    let mut path = directory.join(format!("{stem}.raft"));
    let mut number = 1_u64;
    loop {
        let text = text_at(&path);
        let is_same = |old: String| without_header(&old).eq(without_header(&text));
        match File::create_new(&path) {
            Ok(mut file) => return file.write_all(text.as_bytes()).map(|()| path),
            Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
            Err(_) if read_regular_file(&path).is_some_and(is_same) => {
                return replace_file(&path, &text).map(|()| path);
            }
            Err(_) => number += 1,
        }
        path = directory.join(format!("{stem}_{number}.raft"));
    }
}

fn without_header(text: &str) -> impl Iterator<Item = &str> {
    text.lines().skip_while(|line| line.starts_with('#'))
}

fn write_error(path: &Path, error: &io::Error) -> String {
    format!("Cannot write {}: {error}.", path.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_cannot_leave_the_output_directory() {
        assert_eq!(
            file_stem("raft-rs 0.7.0 Log Matching 3"),
            "raft-rs-0.7.0-log-matching-3"
        );
        assert_eq!(file_stem("../../etc/é Panic 3"), "etc-panic-3");
    }
}
