//! Checks that mutants are harmful, by running the witness of each: a test with the mutant's name
//! that passes on the real core and fails with the mutant.

use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use super::catalog::PlantedMutant;
use super::{MEMORY_LIMIT_KIB, NO_MUTANT};
use crate::project::{self, Outcome};

/// CPU time after which a witness is taken to loop forever.
const HANG_SECONDS: u64 = 30;

/// Manifest of a package that contains only the witnesses, so that it builds quickly.
const MANIFEST: &str = r#"
[workspace]

[package]
name = "witnesses"
edition = "2024"

[lib]
path = "lib.rs"

[dependencies]
raftworks-core = { path = "../core" }

[profile.dev]
debug = false
"#;

/// Root module of that package: the witnesses and the test harness that they use.
const LIBRARY: &str = r#"
#[path = "../core/tests/common/mod.rs"]
mod common;
#[path = "../core/tests/mutant_witnesses/mod.rs"]
mod mutant_witnesses;
"#;

/// Checks that all witnesses pass without a mutant, and that each of `mutants` fails its own.
/// `folder` contains the mutated core.
pub fn verify(folder: &Path, mutants: &[(u32, &PlantedMutant)]) -> Outcome {
    let program = build_test_program(folder)?;
    let baseline = run(&program, NO_MUTANT, None)?;
    if !baseline.status.success() {
        let report = String::from_utf8_lossy(&baseline.stdout);
        return Err(format!("a witness fails without any mutant:\n{report}"));
    }

    let list = list_tests(&program)?;
    let mut unverified = Vec::new();
    for &(id, mutant) in mutants {
        let Some(witness) = find_witness(&list, mutant) else {
            unverified.push(mutant.name);
            continue;
        };
        let mutated = run(&program, id, Some(witness))?;
        if mutated.status.success() {
            unverified.push(mutant.name);
        }
    }

    let total = mutants.len();
    let verified = total - unverified.len();
    println!("{verified} of {total} witnesses verified");
    if unverified.is_empty() {
        Ok(())
    } else {
        let names = unverified.join(", ");
        Err(format!("the witness is missing or does not fail: {names}"))
    }
}

fn build_test_program(folder: &Path) -> Outcome<PathBuf> {
    let package = folder.join("witnesses");
    std::fs::create_dir_all(&package).map_err(|error| format!("{}: {error}", package.display()))?;
    project::write(&package.join("Cargo.toml"), MANIFEST)?;
    project::write(&package.join("lib.rs"), LIBRARY)?;

    let output = Command::new("cargo")
        .args(["test", "--lib", "--no-run", "--quiet"])
        .args(["--message-format", "json-render-diagnostics"])
        .env("RUSTFLAGS", "-A warnings")
        .env("CARGO_TARGET_DIR", folder.join("target"))
        .current_dir(&package)
        .stderr(Stdio::inherit())
        .output()
        .map_err(|error| format!("cargo: {error}"))?;

    String::from_utf8_lossy(&output.stdout)
        .lines()
        .find_map(executable)
        .ok_or_else(|| "the witnesses do not compile with these mutants".to_owned())
}

fn executable(line: &str) -> Option<PathBuf> {
    let message: Value = serde_json::from_str(line).ok()?;
    message["executable"].as_str().map(PathBuf::from)
}

/// Returns the program's list of tests, which has a line `NAME: test` for each.
fn list_tests(program: &Path) -> Outcome<String> {
    let output = Command::new(program)
        .arg("--list")
        .output()
        .map_err(|error| format!("{}: {error}", program.display()))?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn find_witness<'a>(list: &'a str, mutant: &PlantedMutant) -> Option<&'a str> {
    // The name of a test starts with its module.
    let suffix = format!("::{}", mutant.name.replace('-', "_"));
    list.lines()
        .filter_map(|line| line.strip_suffix(": test"))
        .find(|test| test.ends_with(&suffix))
}

/// Runs one witness, or all of them, with mutant `id` active.
fn run(program: &Path, id: u32, witness: Option<&str>) -> Outcome<Output> {
    let limits = format!("ulimit -t {HANG_SECONDS}; ulimit -v {MEMORY_LIMIT_KIB}");
    let limited = format!("{limits}; exec \"$0\" --test-threads 1 --exact \"$@\"");
    Command::new("sh")
        .args(["-c", &limited])
        .arg(program)
        .args(witness)
        .env("RAFTWORKS_MUTANT", id.to_string())
        .output()
        .map_err(|error| format!("sh: {error}"))
}
