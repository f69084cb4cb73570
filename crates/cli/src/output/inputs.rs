//! Keeps a command from writing over a file that it reads.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{env, fs};

use same_file::Handle;

use crate::STANDARD_INPUT;
use crate::diagnostic::with_help;

/// The files that Go reads in a package's directory or above it, besides the source code.
const GO_MODULE_FILES: [&str; 3] = ["go.mod", "go.sum", "go.work"];

/// The files that a command reads. Check each output against them before the work starts.
#[derive(Default)]
pub(crate) struct Inputs {
    paths: Vec<PathBuf>,
    has_standard_input: bool,
}

impl Inputs {
    /// Adds the command's file argument, in which `-` is standard input.
    pub(crate) fn file(mut self, path: Option<&Path>) -> Inputs {
        match path {
            Some(path) if path == Path::new(STANDARD_INPUT) => self.has_standard_input = true,
            _ => self.paths.extend(path.map(Path::to_owned)),
        }
        self
    }

    /// Adds the files that a program's command line names, as in `python3 raft.py` or `go run .`.
    pub(crate) fn program(mut self, command: &[OsString]) -> Inputs {
        if let Some(program) = command.first() {
            let search_path = env::var_os("PATH").unwrap_or_default();
            let candidates = env::split_paths(&search_path).map(|folder| folder.join(program));
            self.paths.extend(candidates);
        }
        for word in command {
            self.paths.push(word.into());
            self = self.go_package(Path::new(word));
        }
        self
    }

    /// Adds the Go files in `directory`, if it is one, and the files of their module.
    pub(crate) fn go_package(mut self, directory: &Path) -> Inputs {
        let (Ok(entries), Ok(absolute)) = (fs::read_dir(directory), directory.canonicalize())
        else {
            return self;
        };
        let files = entries.flatten().map(|entry| entry.path());
        self.paths
            .extend(files.filter(|file| file.extension() == Some("go".as_ref())));
        for folder in absolute.ancestors() {
            self.paths
                .extend(GO_MODULE_FILES.map(|name| folder.join(name)));
        }
        self
    }

    /// Returns the paths that may be inputs. They need not exist.
    pub(crate) fn paths(&self) -> &[PathBuf] {
        &self.paths
    }

    /// Fails if `output`, the value of `option`, is one of the inputs under any name.
    pub(crate) fn refuse(&self, option: &str, output: Option<&Path>) -> Result<(), String> {
        match output {
            Some(path) if self.contains(path) => Err(with_help(
                &format!(
                    "refusing to overwrite {}, which is an input of this command",
                    path.display()
                ),
                &format!("give {option} the name of another file"),
            )),
            _ => Ok(()),
        }
    }

    fn contains(&self, path: &Path) -> bool {
        let Some(output) = open_regular_file(path) else {
            return false;
        };
        if self.has_standard_input && Handle::stdin().is_ok_and(|input| input == output) {
            return true;
        }
        let mut inputs = self.paths.iter().filter_map(|path| open_regular_file(path));
        inputs.any(|input| input == output)
    }
}

/// Opens only a regular file: a terminal can be both input and output, and opening a pipe blocks.
fn open_regular_file(path: &Path) -> Option<Handle> {
    if !path.is_file() {
        return None;
    }
    Handle::from_path(path).ok()
}
