//! Static checks: formatting, lints and documentation.

use std::path::Path;
use std::process::Command;

use crate::TaskResult;
use crate::ci::adapters;
use crate::install::{pinned, tools};
use crate::process::{cargo, command, output, run};
use crate::workspace::target;

const BINDINGS: &str = "tools/pinned/bindings/Cargo.toml";

/// Checks the formatting of all Cargo workspaces.
pub(crate) fn rustfmt() -> TaskResult {
    tools::rustup_component("rustfmt", "needed to check formatting")?;
    run(&mut cargo(&["fmt", "--all", "--check"]))?;
    run(cargo(&["fmt", "--check", "--manifest-path"]).arg(BINDINGS))?;
    benchmark_formatting()?;
    adapters::check_formatting()
}

/// Checks the formatting of style sheets, scripts and JSON files.
pub(crate) fn prettier() -> TaskResult {
    run(command(tools::prettier()?).args(["--check", "**/*.{css,js,mjs,ts,tsx,json}"]))
        .map_err(|error| format!("{error}\nTo format the files, replace --check with --write."))
}

/// Lints JavaScript and TypeScript.
pub(crate) fn oxlint() -> TaskResult {
    run(command(tools::oxlint()?).args(["--deny-warnings", "--ignore-path", ".prettierignore"]))
}

/// Lints Python, and checks its formatting.
pub(crate) fn ruff() -> TaskResult {
    let ruff = tools::ruff()?;
    run(command(&ruff).args(["check", "--no-cache"]))?;
    run(command(&ruff).args(["format", "--no-cache", "--check"]))
}

/// Checks the functions of the Python client that have type hints.
pub(crate) fn mypy() -> TaskResult {
    run(command(tools::mypy()?)
        .arg("--cache-dir")
        .arg(target("mypy"))
        .arg("clients/python/raftworks.py"))
}

/// Checks the formatting of Go.
pub(crate) fn gofmt() -> TaskResult {
    // `gofmt` lists the files that it would change, but still succeeds.
    let files = output(command("gofmt").args(["-l", "adapters", "crates"]))
        .ok_or("failed: gofmt -l adapters crates")?;
    if !files.is_empty() {
        return Err(format!("run `gofmt -w` on these files:\n{files}"));
    }
    Ok(())
}

/// Lints all crates for the host, and the playground for WebAssembly too.
pub(crate) fn clippy() -> TaskResult {
    tools::rustup_component("clippy", "needed to run the lints")?;
    tools::wasm_target()?;

    let deny_warnings = ["--quiet", "--", "-D", "warnings"];
    run(cargo(&["clippy", "--workspace", "--all-targets"]).args(deny_warnings))?;
    run(cargo(&["clippy", "--package", "raftworks-web"])
        .args(["--all-targets", "--target", tools::WASM])
        .args(deny_warnings))
}

/// Returns the command that lints another workspace, in `folder` inside Cargo's target folder.
/// Further arguments go to Clippy.
pub(crate) fn clippy_outside(manifest: impl AsRef<Path>, folder: &str) -> TaskResult<Command> {
    tools::rustup_component("clippy", "needed to run the lints")?;

    let mut clippy = cargo(&[
        "clippy",
        "--workspace",
        "--all-targets",
        "--locked",
        "--quiet",
    ]);
    clippy.arg("--manifest-path").arg(manifest.as_ref());
    clippy.arg("--target-dir").arg(target(folder));
    clippy.args(["--", "-D", "warnings"]);
    Ok(clippy)
}

/// Lints the stand-in for wasm-bindgen, and the adapters.
pub(crate) fn clippy_for_other_workspaces() -> TaskResult {
    run(&mut clippy_outside(pinned::MANIFEST, "pinned")?)?;
    adapters::all_manifests()?
        .iter()
        .try_for_each(|manifest| run(&mut clippy_outside(manifest, adapters::TARGET)?))
}

/// Builds the API documentation with warnings denied.
pub(crate) fn docs() -> TaskResult {
    run(cargo(&["doc", "--workspace", "--no-deps", "--quiet"])
        .args(["--exclude", "xtask", "--exclude", "e2e"])
        .env("RUSTDOCFLAGS", "-D warnings"))
}

/// Checks the formatting of `bench/`, which is a separate workspace.
fn benchmark_formatting() -> TaskResult {
    let root = Path::new("tools/bench");
    let folders = std::fs::read_dir(root).map_err(|error| format!("tools/bench/: {error}"))?;
    let inner = folders.flatten().map(|folder| folder.path());
    for folder in inner.chain([root.to_owned()]) {
        let manifest = folder.join("Cargo.toml");
        if manifest.exists() {
            run(cargo(&["fmt", "--check", "--manifest-path"]).arg(manifest))?;
        }
    }
    Ok(())
}
