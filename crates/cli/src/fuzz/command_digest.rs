//! Tells apart the command lines of a program, so that `--resume` notices a new argument or an
//! edited file even if the program reports the same version.
//!
//! `merge` ignores this, because paths and executables differ between machines.

use std::ffi::OsString;
use std::fs::File;
use std::io::{BufReader, Read as _};
use std::path::{Path, PathBuf};

use raftworks_sim::Digest;
use serde::{Deserialize, Serialize};

use super::result_file;
use crate::diagnostic::with_help;
use crate::output::Inputs;
use crate::program::ProgramArguments;

/// The digests of a program's command line, and of the files that it named when the search began.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct CommandDigest {
    arguments: String,
    /// The digest of each of the [`possible_paths`], or `None` if there was no such file. A file
    /// that appears later is the program's output, such as a log.
    files: Vec<Option<String>>,
}

impl CommandDigest {
    /// Reads the files that `program` names. Call this before starting it, since it may write them.
    pub(super) fn of(program: &ProgramArguments) -> Option<CommandDigest> {
        if program.command.is_empty() {
            return None;
        }

        // `go fuzz` builds the program, so its path in Go's cache is no choice of the user's.
        let mut arguments = Digest::new();
        if program.shell_code.is_none() {
            for word in &program.command {
                arguments.add(word.len() as u64);
                for &byte in word.as_encoded_bytes() {
                    arguments.add(byte.into());
                }
            }
        }

        let paths = possible_paths(&program.command);
        let files = paths.iter().enumerate().map(|(position, path)| {
            let inputs = match position {
                0 => Inputs::default().program(&program.command[..1]),
                _ => Inputs::default().file(Some(path)).go_package(path),
            };
            digest_of_files(inputs.paths())
        });
        Some(CommandDigest {
            arguments: arguments.to_string(),
            files: files.collect(),
        })
    }

    /// Checks that the results in `path` come from this command line of `program`. Returns the
    /// digest with which their search began.
    pub(super) fn resume(
        self,
        program: &ProgramArguments,
        path: &Path,
    ) -> Result<CommandDigest, String> {
        let paths = possible_paths(&program.command);
        let mut first = None;
        result_file::read(path, |record| {
            let Some(saved) = &record.command else {
                return Ok(());
            };
            if let Some(difference) = self.difference(saved, &paths) {
                return Err(with_help(
                    &format!("cannot resume from {}: {difference}", path.display()),
                    "to start over, name a new file after --json-lines, or delete this one first",
                ));
            }
            first.get_or_insert_with(|| saved.clone());
            Ok(())
        })?;
        Ok(first.unwrap_or(self))
    }

    fn difference(&self, saved: &CommandDigest, paths: &[PathBuf]) -> Option<String> {
        if self.arguments != saved.arguments {
            return Some("its search had another command line after --".to_owned());
        }

        for ((before, now), path) in saved.files.iter().zip(&self.files).zip(paths) {
            if before.is_some() && before != now {
                let path = path.display();
                return Some(format!("{path} has changed since its search began"));
            }
        }
        None
    }
}

/// Returns the words of `command`, followed by the parts of its arguments, which can name a file as
/// in `--config=raft.toml` or `sh -c 'python3 raft.py'`.
fn possible_paths(command: &[OsString]) -> Vec<PathBuf> {
    let is_separator = |c: char| c == '=' || c.is_whitespace();
    let mut paths: Vec<PathBuf> = command.iter().map(PathBuf::from).collect();
    for argument in command.iter().skip(1).filter_map(|word| word.to_str()) {
        if argument.contains(is_separator) {
            paths.extend(argument.split(is_separator).map(PathBuf::from));
        }
    }
    paths
}

/// Returns the digest of the regular files among `paths`, in any order, unless none can be read.
fn digest_of_files(paths: &[PathBuf]) -> Option<String> {
    let mut files: Vec<u64> = paths.iter().filter_map(|path| digest_of(path)).collect();
    if files.is_empty() {
        return None;
    }
    files.sort_unstable();
    files.dedup();

    let mut digest = Digest::new();
    digest.add_all(&files);
    Some(digest.to_string())
}

fn digest_of(path: &Path) -> Option<u64> {
    // Reading a pipe or a device could block, or take the program's input away.
    if !path.is_file() {
        return None;
    }

    let mut digest = Digest::new();
    for byte in BufReader::new(File::open(path).ok()?).bytes() {
        digest.add(byte.ok()?.into());
    }
    Some(digest.value())
}
