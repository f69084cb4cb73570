//! Connects a solution of the Raft lab of MIT's 6.824 and 6.5840, from the years 2021 to 2026.
//!
//! The Go package `lab` finds most differences between the years by reflection. This module adds a
//! main package, and diverts the calls of the lab's RPC package.

use std::fs;
use std::path::{Path, PathBuf};

use crate::patch::{enter, replace_once};
use crate::{Overlay, hash, io_error, read};

/// The folder of the generated main package.
pub(crate) const MAIN_FOLDER: &str = "./raftworks_main";

// The codes with which `lab/lab.go` marks a line of its output.
const UNREADABLE_LOG: &str = "[raftworks:unreadable-log]";
const LATE_PERSISTENCE: &str = "[raftworks:late-persistence]";
const UNCHECKED_RPC: &str = "[raftworks:unchecked-rpc]";

/// The start of the name of a lab's program. A hash of its source follows.
pub const LAB_NAME_PREFIX: &str = "lab ";

/// The number of hexadecimal digits of the source's hash that the name shows.
const VERSION_DIGITS: usize = 8;

/// The student's settings for a solution. Everything else is detected.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct LabOptions {
    /// The number of finished parts, from 1 for elections to 4 for snapshots.
    pub parts: Option<u8>,
    /// The names of fields and RPCs, such as `log=entries`.
    pub fields: Vec<String>,
    /// Whether to use only the lab's public API.
    pub public_api: bool,
}

/// The facts that were detected in a lab.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LabDescription {
    /// Sentences for the student.
    pub text: String,
    /// Whether a check of some RPC is off, which the program's capabilities cannot express.
    pub has_unchecked_rpcs: bool,
}

impl LabDescription {
    pub(crate) fn parse(output: &str) -> LabDescription {
        LabDescription {
            text: output.replace(UNCHECKED_RPC, ""),
            has_unchecked_rpcs: output.contains(UNCHECKED_RPC),
        }
    }
}

/// Returns the reason why a lab's program gave up reading the log, if `error` quotes one.
pub fn unreadable_log(error: &str) -> Option<&str> {
    let (_, reason) = error.split_once(UNREADABLE_LOG)?;
    reason.trim_start().lines().next()
}

/// Returns the letter of the last part to test, if `error` says that a lab has persisted something
/// although persistence was not detected.
pub fn late_persistence(error: &str) -> Option<&str> {
    let (_, rest) = error.split_once(LATE_PERSISTENCE)?;
    rest.split_whitespace().next()
}

/// Our replacement for `ClientEnd.Call`. It accepts further arguments, because some students add
/// parameters for their own logging.
const CALL: &str = "
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}, _ ...interface{}) bool {
	return e.RaftworksCall(method, args, reply)
}
";

/// Returns the files that make a program of the lab with the import path `path`. `dependencies` has the
/// directories of the packages that it imports.
pub(crate) fn overlay(
    path: &str,
    directory: &Path,
    dependencies: &[PathBuf],
    driver_hash: &str,
    options: &LabOptions,
) -> Result<Overlay, String> {
    let sources = go_files(directory)?;
    let dependency = |name| dependencies.iter().find(|folder| folder.ends_with(name));
    let Some((labrpc, make)) = dependency("labrpc").zip(constructor(&sources)) else {
        return Err(format!(
            "{path} is neither a main package nor a Raft lab, which has `func Make` and imports labrpc"
        ));
    };

    let mut files = Overlay::from([divert_calls(labrpc)?]);
    if let Some(tester) = dependency("tester1") {
        files.extend(without_annotations(tester)?);
    }

    let version = version(&sources, dependencies, driver_hash)?;
    let main = main_package(path, directory, &sources, make, &version, options);
    files.insert(directory.join("raftworks_main").join("main.go"), main);
    Ok(files)
}

/// Returns a hash of all code that decides a lab's results: its `sources`, the packages that it
/// imports, and our driver.
fn version(
    sources: &Overlay,
    dependencies: &[PathBuf],
    driver_hash: &str,
) -> Result<String, String> {
    let mut texts: Vec<String> = sources.values().cloned().collect();
    // An import that does not exist has no folder, and the compiler will report it.
    for folder in dependencies.iter().filter(|folder| folder.is_dir()) {
        texts.extend(go_files(folder)?.into_values());
    }
    Ok(hash(&(texts, driver_hash))[..VERSION_DIGITS].to_owned())
}

/// Returns the source of the main package, which passes the lab's constructor `make` to our driver.
fn main_package(
    path: &str,
    directory: &Path,
    sources: &Overlay,
    make: &str,
    version: &str,
    options: &LabOptions,
) -> String {
    // The driver takes 0 as a request to detect the finished parts.
    let parts = options.parts.unwrap_or(0);
    let fields = options.fields.join(" ");
    let public_api = options.public_api;

    // Until 2024, the course's tester was part of the package, so its source shows its rules. That
    // of 2021 ignores a command that is applied twice. Those of 2021 and 2022 call
    // `CondInstallSnapshot` before they install a snapshot.
    let allows_repeats = sources
        .values()
        .any(|text| text.contains("m.CommandIndex > lastApplied"));
    let calls_cond_install = sources
        .get(&directory.join("config.go"))
        .is_some_and(|tester| tester.contains(".CondInstallSnapshot("));

    format!(
        "package main

import (
	\"raftworks/lab\"

	raft {path:?}
)

func main() {{
	lab.Main(lab.Options{{
		Make: raft.{make}, Package: {path:?}, Version: {version:?},
		AllowsRepeats: {allows_repeats}, CallsCondInstall: {calls_cond_install},
		Parts: {parts}, Fields: {fields:?}, PublicAPI: {public_api},
	}})
}}
"
    )
}

/// Returns `Make`, or else the name of an exported function that has its parameters.
fn constructor(sources: &Overlay) -> Option<&str> {
    sources
        .values()
        .flat_map(|text| text.split("\nfunc "))
        .filter_map(constructor_name)
        // `false` sorts first, so `Make` wins over any other candidate.
        .min_by_key(|&name| name != "Make")
}

fn constructor_name(function: &str) -> Option<&str> {
    let (signature, _) = function.split_once(')')?;
    let (name, parameters) = signature.split_once('(')?;

    let is_exported = name.starts_with(char::is_uppercase);
    let fits = ["ClientEnd", "Persister", "chan"]
        .iter()
        .all(|word| parameters.contains(word));
    (name == "Make" || (is_exported && fits)).then_some(name)
}

/// Returns the file of `labrpc` that defines `ClientEnd`, with a `Call` that we control.
fn divert_calls(labrpc: &Path) -> Result<(PathBuf, String), String> {
    const TYPE: &str = "type ClientEnd struct {";
    let field = format!("{TYPE} RaftworksCall func(string, interface{{}}, interface{{}}) bool;");

    let diverted = go_files(labrpc)?.into_iter().find_map(|(path, text)| {
        let text = replace_once(&text, TYPE, &field)?;
        let text = replace_once(&text, "*ClientEnd) Call(", "*ClientEnd) originalCall(")?;
        Some((path, text + CALL))
    });
    diverted.ok_or_else(|| format!("{} does not define `ClientEnd.Call`", labrpc.display()))
}

/// Disables the functions with which a solution annotates the tester's timeline, since 2025. They
/// share their state between servers.
fn without_annotations(tester: &Path) -> Result<Overlay, String> {
    let mut files = Overlay::new();
    for (path, text) in go_files(tester)? {
        // Skip functions with results, in which a bare `return` may not compile.
        let is_annotation = |line: &&str| {
            line.starts_with("func Annotate") && line.ends_with(") {") && !line.contains(") (")
        };
        for line in text.lines().filter(is_annotation) {
            let current = files.get(&path).unwrap_or(&text);
            if let Some(edited) = enter(current, line, "if true { return }") {
                files.insert(path.clone(), edited);
            }
        }
    }
    Ok(files)
}

/// Returns the source files in a directory, without the tests.
fn go_files(directory: &Path) -> Result<Overlay, String> {
    fs::read_dir(directory)
        .map_err(|error| io_error("read", directory, &error))?
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| is_source(path))
        .map(|path| read(&path).map(|text| (path, text)))
        .collect()
}

fn is_source(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    // Go ignores these names, which editors use for locks and backups.
    let is_ignored = name.starts_with(['.', '_']);
    path.extension().is_some_and(|extension| extension == "go")
        && !is_ignored
        && !name.ends_with("_test.go")
}
