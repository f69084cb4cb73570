//! Locates the workspace and Cargo's target folder, which a user may have moved elsewhere.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use serde::Deserialize;

use crate::TaskResult;

static FOLDERS: LazyLock<TaskResult<Folders>> = LazyLock::new(ask_cargo);

/// The part of `cargo metadata` that names the folders.
#[derive(Deserialize)]
struct Folders {
    workspace_root: PathBuf,
    target_directory: PathBuf,
}

/// Changes the working directory to the workspace root.
pub(crate) fn enter() -> TaskResult {
    // This asks Cargo while still in the user's directory, to which `CARGO_TARGET_DIR` may be
    // relative.
    let root = &FOLDERS.as_ref()?.workspace_root;
    std::env::set_current_dir(root).map_err(|error| format!("{}: {error}", root.display()))
}

/// Returns the absolute path of Cargo's target folder.
pub(crate) fn target_directory() -> &'static Path {
    let folders = FOLDERS.as_ref().expect("`enter` has reported the error");
    &folders.target_directory
}

/// Returns the absolute path of a file or folder in Cargo's target folder.
pub(crate) fn target(path: impl AsRef<Path>) -> PathBuf {
    target_directory().join(path)
}

fn ask_cargo() -> TaskResult<Folders> {
    let metadata = Command::new("cargo")
        .args(["metadata", "--no-deps", "--format-version=1"])
        .output()
        .map_err(|error| format!("cannot run cargo: {error}"))?;
    serde_json::from_slice(&metadata.stdout)
        .map_err(|_| String::from_utf8_lossy(&metadata.stderr).into_owned())
}
