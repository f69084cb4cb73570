//! Builds unmodified Go code so that it runs deterministically, in virtual time.
//!
//! This is an internal crate. Its API is not stable.
//!
//! `go build -overlay` replaces files for one build without changing them on disk. This crate uses it
//! to patch Go's runtime, and to add the Go packages in this folder to the standard library. The
//! result is a program that speaks the process protocol, or one that runs a package's own tests.
//!
//! - `toolchain`: finds a supported release of Go.
//! - `patch`: the edits to the standard library.
//! - `package`: builds a package.
//! - `lab`: connects a solution of MIT's 6.5840 lab.
//! - `programs`: runs the results.
//!
//! Every error is a sentence for the user, which may be followed by the output of `go`.

mod lab;
mod package;
mod patch;
mod programs;
mod toolchain;

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::io;
use std::path::{Path, PathBuf};

pub use lab::{LAB_NAME_PREFIX, LabDescription, LabOptions, late_persistence, unreadable_log};
pub use package::Package;
pub use programs::{Program, TestProgram, TestResult, with_advice};
pub use toolchain::{RELEASES, Toolchain};

/// The new text of each file that a build replaces or adds.
type Overlay = BTreeMap<PathBuf, String>;

fn hash(value: &impl Hash) -> String {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

fn io_error(verb: &str, path: &Path, error: &io::Error) -> String {
    format!("cannot {verb} {}: {error}", path.display())
}

fn read(path: &Path) -> Result<String, String> {
    std::fs::read_to_string(path).map_err(|error| io_error("read", path, &error))
}
