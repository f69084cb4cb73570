//! Helpers for running external commands and copying files.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::TaskResult;

/// Changes the working directory to the workspace root.
pub(crate) fn enter_root() -> TaskResult {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    let root = root.ok_or("cannot find the workspace root")?;
    std::env::set_current_dir(root).map_err(|error| error.to_string())
}

/// Formats a command as it would be typed into a shell.
pub(crate) fn format_command(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let words = words.map(|word| {
        let word = word.to_string_lossy();
        if word.contains([' ', '*']) {
            format!("'{word}'")
        } else {
            word.into_owned()
        }
    });
    words.collect::<Vec<_>>().join(" ")
}

/// Prints and runs a command. The error message includes the command line.
pub(crate) fn run(command: &mut Command) -> TaskResult {
    println!("$ {}", format_command(command));
    let status = command.status();
    match status {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(format!("failed: {}", format_command(command))),
        Err(error) => Err(format!("cannot run {}: {error}", format_command(command))),
    }
}

/// Runs a command and returns its standard output, or `None` if it fails.
pub(crate) fn output(command: &mut Command) -> Option<String> {
    let output = command.stderr(Stdio::null()).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then_some(text)
}

/// Returns the host's target triple.
pub(crate) fn host_triple() -> TaskResult<String> {
    let version = output(Command::new("rustc").arg("-vV")).ok_or("rustc -vV failed")?;
    let mut lines = version.lines();
    let host_triple = lines.find_map(|line| line.strip_prefix("host: "));
    Ok(host_triple
        .ok_or("cannot find the host triple in the output of `rustc -vV`")?
        .to_owned())
}

/// Creates a `cargo` command with these arguments.
pub(crate) fn cargo(arguments: &[&str]) -> Command {
    let mut command = Command::new("cargo");
    command.args(arguments);
    command
}

/// Builds `target/debug/raftworks` and `target/debug/e2e` from the crates of the native tests.
///
/// Building either program alone would select other features, and compile the simulator again.
pub(crate) fn build_test_programs() -> TaskResult {
    let mut build = cargo(&["build", "--workspace", "--quiet", "--profile", "test"]);
    // Selecting any test enables the features of all development dependencies.
    run(build.args(["--test", "digests", "--bin", "raftworks", "--bin", "e2e"]))
}

/// Lists all files below a folder, sorted.
pub(crate) fn files_in(folder: impl AsRef<Path>) -> TaskResult<Vec<PathBuf>> {
    let folder = folder.as_ref();
    let failed = |error| format!("{}: {error}", folder.display());
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(failed)? {
        let path = entry.map_err(failed)?.path();
        if path.is_dir() {
            files.extend(files_in(&path)?);
        } else {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

/// Copies all files below `from` into `to`.
pub(crate) fn copy_folder(from: impl AsRef<Path>, to: &Path) -> TaskResult {
    for file in files_in(&from)? {
        let target = to.join(file.strip_prefix(&from).unwrap_or(&file));
        std::fs::create_dir_all(target.parent().unwrap_or(to))
            .and_then(|()| std::fs::copy(&file, &target))
            .map_err(|error| format!("{}: {error}", target.display()))?;
    }
    Ok(())
}
