//! Writes the scenario and the recording of a failure to the output directory.

use std::io;
use std::path::Path;

use raftworks_scenario::Header;
use raftworks_scenario::recording::Recording;

use super::{Harness, environment};
use crate::files::{NumberedFile, replace_file, write_numbered};
use crate::layout::shorten;
use crate::report::Failure;
use crate::shell::shell_quote;

/// The maximum length of a file's name, without its number and extension.
const MAX_STEM_BYTES: usize = 120;

impl Harness {
    /// Writes the scenario of `failure`, and stores its path. In its name, `suffix` follows the
    /// seed. Returns whether the file is new.
    pub(super) fn save_scenario(
        &self,
        failure: &mut Failure,
        suffix: &str,
    ) -> Result<bool, String> {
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
        let NumberedFile { path, is_new } = write_numbered(&directory, &stem, "raft", text_at)
            .map_err(|error| write_error(&directory.join(format!("{stem}.raft")), &error))?;
        failure.scenario_path = Some(path);
        Ok(is_new)
    }

    /// Returns the comment line that says how to run the scenario at `path`.
    fn reproduce_comment(&self, path: &Path) -> String {
        let Some(command) = &self.run_command else {
            return format!("# Reproduce: {}\n", Header::REPRODUCE_IN_RUST);
        };
        let command = command.replacen("{file}", &shell_quote(path.display().to_string()), 1);
        format!("# Reproduce: {}\n", command.replace(char::is_control, " "))
    }
}

/// Writes `recording` next to the saved scenario of `failure`, and stores its path.
pub(super) fn save_recording(
    failure: &mut Failure,
    recording: Option<&Recording>,
) -> Result<(), String> {
    let (Some(scenario_path), Some(recording)) = (&failure.scenario_path, recording) else {
        return Ok(());
    };
    let path = scenario_path.with_extension(Recording::EXTENSION);
    let json = playable_json(recording).ok_or("The run is too long to be recorded.")?;
    replace_file(&path, json).map_err(|error| write_error(&path, &error))?;
    failure.recording_path = Some(path);
    Ok(())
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
