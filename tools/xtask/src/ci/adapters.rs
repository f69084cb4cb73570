//! Tests and benchmarks the adapters for other Raft libraries.
//!
//! Each Rust adapter is a workspace of its own, because old releases cannot share a lock file with
//! their successors. They all build into one folder, so that the simulator is compiled only once.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::TaskResult;
use crate::install::browsers::apt_install;
use crate::process::{cargo, run};

const CURRENT: &str = "adapters";
const OLD: &str = "adapters/old";
const TARGET: &str = "target/adapters";

/// The adapter that the default test suite covers. Its library has no dependencies.
const SMALLEST: &str = "adapters/noraft/Cargo.toml";

/// The folder in which Debian installs the sources of Go libraries.
const DEBIAN_GOPATH: &str = "/usr/share/gocode";

/// Checks the formatting of all Rust adapters.
pub(crate) fn check_formatting() -> TaskResult {
    for manifest in [manifests(CURRENT)?, manifests(OLD)?].concat() {
        run(cargo(&["fmt", "--check", "--manifest-path"]).arg(manifest))?;
    }
    Ok(())
}

/// Runs the quick tests of one adapter.
pub(crate) fn test_one() -> TaskResult {
    run(&mut adapter_command("test", Path::new(SMALLEST)))
}

/// Runs the quick tests of the adapters for all current releases.
pub(crate) fn test_current() -> TaskResult {
    for manifest in manifests(CURRENT)? {
        run(&mut adapter_command("test", &manifest))?;
    }
    Ok(())
}

/// Runs all tests of all Rust adapters: each known bug is found and shrunk, and each fixed release
/// passes 20,000 seeds.
pub(crate) fn campaign() -> TaskResult {
    for manifest in [manifests(OLD)?, manifests(CURRENT)?].concat() {
        let mut test = adapter_command("test", &manifest);
        // Some tests limit the search by time, so they must not compete for a CPU core.
        run(test.args(["--release", "--", "--include-ignored", "--test-threads=1"]))?;
    }
    Ok(())
}

/// Prints the events per second of each current adapter, on one CPU core.
pub(crate) fn bench() -> TaskResult {
    for manifest in manifests(CURRENT)? {
        run(adapter_command("run", &manifest).args(["--release", "--example", "events"]))?;
    }
    Ok(())
}

fn adapter_command(subcommand: &str, manifest: &Path) -> Command {
    let mut command = cargo(&[subcommand, "--quiet", "--locked", "--target-dir", TARGET]);
    command.arg("--manifest-path").arg(manifest);
    command
}

/// Returns the manifests in the subfolders of `folder`, sorted.
fn manifests(folder: &str) -> TaskResult<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder).map_err(|error| format!("{folder}: {error}"))?;
    let manifests = entries.flatten().map(|it| it.path().join("Cargo.toml"));
    let mut manifests: Vec<PathBuf> = manifests.filter(|it| it.exists()).collect();
    manifests.sort();
    Ok(manifests)
}
