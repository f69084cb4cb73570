//! Static checks: formatting, lints, documentation and manifests.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::TaskResult;
use crate::ci::{adapters, release};
use crate::install::tools;
use crate::process::{cargo, output, run};

/// Checks the Rust version and the contents of the published packages.
pub(crate) fn manifests() -> TaskResult {
    rust_version()?;
    release::check_packages()
}

/// Checks the formatting of all Cargo workspaces.
pub(crate) fn rustfmt() -> TaskResult {
    tools::rustup("component", "rustfmt", "needed to check formatting")?;
    run(&mut cargo(&["fmt", "--all", "--check"]))?;
    benchmark_formatting()?;
    adapters::check_formatting()
}

/// Checks the formatting of style sheets, scripts and JSON files.
pub(crate) fn prettier() -> TaskResult {
    let mut prettier = Command::new(tools::prettier()?);
    run(prettier.args(["--check", "**/*.{css,js,mjs,ts,tsx,json}"]))
        .map_err(|error| format!("{error}\nTo format the files, replace --check with --write."))
}

/// Lints JavaScript and TypeScript.
pub(crate) fn oxlint() -> TaskResult {
    let mut oxlint = Command::new(tools::oxlint()?);
    run(oxlint.args(["--deny-warnings", "--ignore-path", ".prettierignore"]))
}

/// Lints Python, and checks its formatting.
pub(crate) fn ruff() -> TaskResult {
    let ruff = tools::ruff()?;
    run(Command::new(&ruff).args(["check", "--no-cache"]))?;
    run(Command::new(&ruff).args(["format", "--no-cache", "--check"]))
}

/// Checks the formatting of Go.
pub(crate) fn gofmt() -> TaskResult {
    // `gofmt` lists the files that it would change, but still succeeds.
    let files = output(Command::new("gofmt").args(["-l", "adapters", "crates"]));
    let files = files.ok_or("failed: gofmt -l adapters crates")?;
    if !files.is_empty() {
        return Err(format!("run `gofmt -w` on these files:\n{files}"));
    }
    Ok(())
}

/// Lints all crates for the host, and the playground for WebAssembly too.
pub(crate) fn clippy() -> TaskResult {
    tools::rustup("component", "clippy", "needed to run the lints")?;
    tools::wasm_target()?;
    run(&mut cargo(&[
        "clippy",
        "--workspace",
        "--all-targets",
        "--quiet",
        "--",
        "-D",
        "warnings",
    ]))?;
    let for_page = [
        "clippy",
        "--package",
        "raftworks-web",
        "--all-targets",
        "--target",
        tools::WASM,
    ];
    run(cargo(&for_page).args(["--quiet", "--", "-D", "warnings"]))
}

/// Builds the API documentation with warnings denied.
pub(crate) fn docs() -> TaskResult {
    let docs = [
        "doc",
        "--workspace",
        "--no-deps",
        "--quiet",
        "--exclude",
        "xtask",
        "--exclude",
        "e2e",
    ];
    run(cargo(&docs).env("RUSTDOCFLAGS", "-D warnings"))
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

/// Checks that our `rust-version` equals the highest one that any dependency requires. A lower one
/// would be wrong, and a higher one needlessly strict.
fn rust_version() -> TaskResult {
    let packages = packages()?;
    let version_of = |package: &Value| package["rust_version"].as_str().map(parse_version);
    let ours = packages
        .iter()
        .find(|package| package["name"] == "raftworks-sim");
    let ours = ours
        .and_then(version_of)
        .ok_or("raftworks-sim does not specify a rust-version")?;
    let others = packages
        .iter()
        .filter(|package| !package["source"].is_null());
    let required = others.filter_map(|package| {
        let name = package["name"].as_str().unwrap_or_default().to_owned();
        version_of(package).map(|version| (version, name))
    });
    let (highest, name) = required
        .max()
        .ok_or("no dependency specifies a rust-version")?;
    if ours == highest {
        println!(
            "rust-version {}.{} matches the version that {name} requires",
            ours.0, ours.1
        );
        return Ok(());
    }
    Err(format!(
        "rust-version is {}.{}, but {name} requires {}.{}; update Cargo.toml",
        ours.0, ours.1, highest.0, highest.1
    ))
}

/// Returns Cargo's metadata for the workspace's packages and all their dependencies.
fn packages() -> Result<Vec<Value>, String> {
    let mut metadata = cargo(&["metadata", "--format-version", "1"]);
    let text = output(&mut metadata).ok_or("cargo metadata failed; is Cargo.lock up to date?")?;
    let metadata: Value = serde_json::from_str(&text).map_err(|error| error.to_string())?;
    Ok(metadata["packages"].as_array().cloned().unwrap_or_default())
}

fn parse_version(text: &str) -> (u32, u32) {
    let mut parts = text.split('.').map(|part| part.parse().unwrap_or(0));
    (parts.next().unwrap_or(0), parts.next().unwrap_or(0))
}
