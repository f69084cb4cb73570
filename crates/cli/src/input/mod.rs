//! Reads scenario files, and parses arguments that several commands share.

mod text_file;

use std::path::Path;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use raftworks_harness::shell_quote;
use raftworks_scenario::recording::Recording;
use raftworks_scenario::{MAX_TEXT_BYTES, ParseError, Scenario};
use raftworks_sim::{PROTECTIONS, Protection};
pub(crate) use text_file::{TextFile, name};

use crate::diagnostic::{self, with_help};
use crate::{STANDARD_INPUT, built_in, output};

/// The name of Python in the commands that we suggest. Windows often has no `python3`.
pub(crate) const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

/// Reads and parses a scenario file, or else the built-in scenario of that name.
pub(crate) fn scenario(path: &Path) -> Result<Scenario, String> {
    Ok(scenario_with_text(path)?.0)
}

/// Like [`scenario`], but also returns the text.
pub(crate) fn scenario_with_text(path: &Path) -> Result<(Scenario, String), String> {
    if let Some(command) = command_for_source(path) {
        return Err(with_help(
            &format!("{} is not a scenario", name(path)),
            &format!("to test a program, run raftworks fuzz -- {command}"),
        ));
    }

    let text = file_or_built_in(path)?;
    match Scenario::parse(&text) {
        Ok(scenario) => {
            warn_about_slips(&name(path), &text);
            Ok((scenario, text))
        }
        Err(error) => Err(format_parse_error(path, &text, &error)),
    }
}

/// Returns the command that runs `path`, if that is a Python or Go file.
pub(crate) fn command_for_source(path: &Path) -> Option<String> {
    match path.extension()?.to_str()? {
        "py" => Some(format!("{PYTHON} {}", shell_quote(name(path)))),
        "go" => Some("go run .".to_owned()),
        _ => None,
    }
}

/// Fails if `directory` is a symbolic link. Call it before writing into a directory that the user
/// has not named, because someone else may have made that link.
pub(crate) fn refuse_link(directory: &Path, help: &str) -> Result<(), String> {
    if directory.is_symlink() {
        let message = format!("{} is a symbolic link", directory.display());
        return Err(with_help(&message, help));
    }
    Ok(())
}

fn file_or_built_in(path: &Path) -> Result<String, String> {
    // A file hides a built-in scenario, but a directory that happens to be called `snapshot` does not.
    if path == Path::new(STANDARD_INPUT) || (path.exists() && !path.is_dir()) {
        return scenario_text(path);
    }
    if let Some(text) = path.to_str().and_then(built_in::text) {
        return Ok(text.to_owned());
    }
    scenario_text(path).map_err(|error| {
        with_help(
            &error,
            "`raftworks run --list` lists the built-in scenarios",
        )
    })
}

/// Reads a scenario file, which must contain more than comments.
pub(crate) fn scenario_text(path: &Path) -> Result<String, String> {
    let text = TextFile::read(path, MAX_TEXT_BYTES)?.text;
    if Recording::is_recording(&text) {
        return Err(with_help(
            &format!("{} is a recording, not a scenario", name(path)),
            "drop it on the playground to play it, or pass it to `raftworks render`",
        ));
    }

    let has_only_comments = raftworks_scenario::lines(&text)
        .map(str::trim)
        .all(|line| line.is_empty() || line.starts_with('#'));
    if has_only_comments {
        return Err(with_help(
            &format!("{} contains no scenario", name(path)),
            "the smallest scenario is one line, such as \"servers 3\"",
        ));
    }
    Ok(text)
}

/// Parses a message protection by its name in the scenario language.
pub(crate) fn protection() -> impl TypedValueParser<Value = Protection> {
    PossibleValuesParser::new(PROTECTIONS.map(Protection::name)).map(|name| {
        PROTECTIONS
            .into_iter()
            .find(|protection| protection.name().eq_ignore_ascii_case(&name))
            .expect("clap accepts only the listed names")
    })
}

/// Returns the FNV-1a hash of a text.
pub(crate) fn fingerprint(text: &str) -> u64 {
    const OFFSET_BASIS: u64 = 0xCBF2_9CE4_8422_2325;
    const PRIME: u64 = 0x0100_0000_01B3;

    text.bytes().fold(OFFSET_BASIS, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(PRIME)
    })
}

/// Prints the warnings about the valid scenario `text`, which came from `origin`.
pub(crate) fn warn_about_slips(origin: &str, text: &str) {
    for warning in raftworks_scenario::warnings(text) {
        output::warning(&format!("{origin}, {warning}"));
    }
}

/// Formats a syntax error in the scenario file `path`.
pub(crate) fn format_parse_error(path: &Path, text: &str, error: &ParseError) -> String {
    diagnostic::parse_error(&name(path), text, error)
}
