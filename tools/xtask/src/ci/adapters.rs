//! Tests and benchmarks the adapters for other Raft libraries.
//!
//! Each Rust adapter is a workspace of its own, because old releases cannot share a lock file with
//! their successors. They all build into one folder, so that the simulator is compiled only once.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::TaskResult;
use crate::install::prerequisites::{GO, PROTOC, require};
use crate::install::tools;
use crate::process::{cargo, command, run};
use crate::workspace::target;

const CURRENT: &str = "adapters";
const OLD: &str = "adapters/old";
/// The adapters' folder inside Cargo's target folder.
pub(super) const TARGET: &str = "adapters";

/// Checks the formatting of all Rust adapters.
pub(crate) fn check_formatting() -> TaskResult {
    for manifest in all_manifests()? {
        run(cargo(&["fmt", "--check", "--manifest-path"]).arg(manifest))?;
    }
    Ok(())
}

/// Runs `go vet` on the code that `raftworks go` adds to a program, and on the adapter that uses it.
pub(crate) fn vet_go() -> TaskResult {
    let mut test = cargo(&["test", "--workspace", "--quiet", "--lib"]);
    run(test.args(["--", "--ignored", "our_go_code_passes_vet"]))
}

/// Tests the Go clients, and the adapters for etcd/raft and PySyncObj.
pub(crate) fn test_clients() -> TaskResult {
    build_etcd()?;

    run(command("go")
        .args(["test", "."])
        .current_dir("crates/go/client"))?;
    run(command("go")
        .args(["vet", "./..."])
        .current_dir("crates/cli/templates/go"))?;
    run_ignored_cli_tests("stages::go_")?;

    run(&mut go_in_etcd(&["vet", "."]))?;
    run(&mut go_in_etcd(&["test", "."]))?;

    test_pysyncobj()
}

/// Tests that `raftworks go` finds one planted bug.
pub(crate) fn go_quick() -> TaskResult {
    require(&[GO])?;
    run_ignored_cli_tests("go::quick::")
}

/// Tests the rest of `raftworks go`, with each supported release of Go, and the adapter that uses it.
pub(crate) fn go_full() -> TaskResult {
    require(&[GO])?;
    let mut patch = cargo(&["test", "--workspace", "--quiet", "--lib"]);
    run(patch.args(["--", "--ignored", "patch::"]))?;
    run_ignored_cli_tests("go::full::")?;
    run_ignored_cli_tests("go::hashicorp::")
}

/// Runs the ignored Go tests whose name contains `filter`, with an optimized CLI.
pub(crate) fn run_go_tests_optimized(filter: &str) -> TaskResult {
    require(&[GO])?;

    let mut test = cargo(&["test", "--release", "--package", "raftworks"]);
    test.args(["--test", "all"]);
    // The benchmark measures time, so it must not compete for a CPU core.
    run(test.args(["--", "--ignored", "--nocapture", "--test-threads=1", filter]))
}

/// Tests the adapter for PySyncObj, and reproduces its known bugs with and without the simulator.
fn test_pysyncobj() -> TaskResult {
    let folder = tools::python(&["pysyncobj==0.3.17"], "needed to test its adapter")?;
    let mut test = cargo(&["test", "--workspace", "--quiet", "--test", "all"]);
    test.env("PYSYNCOBJ_PYTHON", folder.join("python"));
    run(test.args(["--", "--ignored", "pysyncobj::"]))?;

    run(command(folder.join("python")).arg("adapters/pysyncobj/snapshot_chunk.py"))?;
    run(command(folder.join("python")).arg("adapters/pysyncobj/late_reply.py"))
}

/// Tests the solutions in Python and Go with all seeds of every stage.
pub(crate) fn stage_solutions() -> TaskResult {
    require(&[GO])?;
    run_ignored_cli_tests("stages::with_all_seeds_python_and_go")
}

fn run_ignored_cli_tests(filter: &str) -> TaskResult {
    // `--workspace` selects the same features as the native tests, so their build is reused.
    let mut test = cargo(&["test", "--workspace", "--quiet", "--test", "all"]);
    run(test.args(["--", "--ignored", filter]))
}

/// Returns the manifests of all Rust adapters.
pub(crate) fn all_manifests() -> TaskResult<Vec<PathBuf>> {
    Ok([manifests(CURRENT)?, manifests(OLD)?].concat())
}

/// Runs all tests of a Rust adapter: each known bug is found and shrunk, and long searches
/// find no others.
pub(crate) fn test(manifest: &Path) -> TaskResult {
    run(adapter_command("test", manifest).args(["--release", "--", "--include-ignored"]))
}

/// Fuzzes etcd/raft, except for the one known failure that has no workaround.
pub(crate) fn etcd_campaign() -> TaskResult {
    let known = "liveness/removed-voter";
    fuzz_etcd(&["--conformance"], &[])?;
    fuzz_etcd(&["--seeds", "0..20000", "--set-aside", known], &[])
}

/// Prints the events per second of each current adapter, on one CPU core.
pub(crate) fn bench() -> TaskResult {
    require(&[PROTOC])?;
    for manifest in manifests(CURRENT)? {
        run(adapter_command("run", &manifest).args(["--release", "--example", "events"]))?;
    }
    fuzz_etcd(
        &["--seeds", "0..300", "--threads", "1"],
        &["--fixed-members"],
    )?;
    run_go_tests_optimized("go::benchmark")
}

fn fuzz_etcd(options: &[&str], adapter_options: &[&str]) -> TaskResult {
    let adapter = build_etcd()?;
    run(cargo(&["run", "--release", "--quiet"])
        .args(["--package", "raftworks", "--", "fuzz"])
        .args(options)
        .arg("--")
        .arg(adapter)
        .args(adapter_options))
}

/// Builds the adapter for etcd/raft, and returns the program's path.
fn build_etcd() -> TaskResult<PathBuf> {
    require(&[GO])?;
    let program = target(TARGET).join("etcd-raft");
    run(go_in_etcd(&["build", "-o"]).arg(&program).arg("."))?;
    Ok(program)
}

fn go_in_etcd(arguments: &[&str]) -> Command {
    let mut go = command("go");
    go.args(arguments).current_dir("adapters/etcd");
    go
}

fn adapter_command(subcommand: &str, manifest: &Path) -> Command {
    let mut command = cargo(&[subcommand, "--quiet", "--locked"]);
    command.arg("--target-dir").arg(target(TARGET));
    command.arg("--manifest-path").arg(manifest);
    command
}

/// Returns the manifests in the subfolders of `folder`, sorted.
fn manifests(folder: &str) -> TaskResult<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder).map_err(|error| format!("{folder}: {error}"))?;
    let mut manifests: Vec<PathBuf> = entries
        .flatten()
        .map(|entry| entry.path().join("Cargo.toml"))
        .filter(|manifest| manifest.exists())
        .collect();
    manifests.sort();
    Ok(manifests)
}
