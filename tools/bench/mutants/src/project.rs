//! Builds the test binaries for mutation testing. It copies `raftworks-core` and inserts all
//! mutants (small deliberate bugs) into the copy. `RAFTWORKS_MUTANT` selects the active mutant at
//! run time.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::mutate::{self, Mutant};

pub type Outcome<T = ()> = Result<T, String>;

/// Modules of the core to mutate, the most important first.
pub const FILES: [&str; 12] = [
    "election",
    "round",
    "replication",
    "append",
    "membership",
    "read",
    "transfer",
    "snapshot",
    "progress",
    "durability",
    "configuration",
    "log",
];

/// Source appended to the core's `lib.rs` to read the active mutant's ID from the environment.
const SWITCH: &str = r#"
extern crate std;
/// Run-time selection of the active mutant.
pub mod mutant {
    /// Returns the ID of the active mutant, or 0 for none.
    #[inline]
    pub fn active() -> u32 {
        static ACTIVE: std::sync::OnceLock<u32> = std::sync::OnceLock::new();
        *ACTIVE.get_or_init(|| {
            let number = std::env::var("RAFTWORKS_MUTANT").ok();
            number.and_then(|number| number.parse().ok()).unwrap_or(0)
        })
    }
}
"#;

/// A mutated copy of the core with its test binaries. `unviable` counts the mutants that were
/// dropped because they do not compile.
pub struct Project {
    pub folder: PathBuf,
    pub mutants: Vec<Mutant>,
    pub unviable: usize,
    pub tests: Vec<PathBuf>,
}

/// Copies and mutates the core, and builds its tests. Drops unviable mutants and retries until the
/// build succeeds.
pub fn prepare(root: &Path, files: &[&str]) -> Outcome<Project> {
    let folder = root.join("target/mutants");
    copy(root, &folder, &["core"])?;
    copy_folder(&root.join("scenarios"), &folder.join("scenarios"))?;
    let mut excluded: BTreeSet<usize> = BTreeSet::new();
    loop {
        let excluded_ids: Vec<usize> = excluded.iter().copied().collect();
        let mutants = write_mutants(root, &folder, files, &excluded_ids)?;
        match build(&folder)? {
            Ok(tests) => {
                return Ok(Project {
                    folder,
                    mutants,
                    unviable: excluded.len(),
                    tests,
                });
            }
            Err(more) => {
                let before = excluded.len();
                excluded.extend(more);
                if excluded.len() == before {
                    return Err("the mutated core does not compile".to_owned());
                }
            }
        }
    }
}

/// Copies `members` into a new workspace in `folder`, and adds [`SWITCH`] to the core.
pub fn copy(root: &Path, folder: &Path, members: &[&str]) -> Outcome {
    for member in members {
        let _ = fs::remove_dir_all(folder.join(member));
        copy_folder(&root.join(member), &folder.join(member))?;
    }
    let manifest = read(&root.join("Cargo.toml"))?;
    let members_line = format!("members = {members:?}");
    let lines = manifest.lines().filter_map(|line| {
        if line.starts_with("members = ") {
            return Some(members_line.as_str());
        }
        (!line.starts_with("exclude = ") && !line.starts_with("default-members")).then_some(line)
    });
    let lines: Vec<&str> = lines.collect();
    write(&folder.join("Cargo.toml"), &lines.join("\n"))?;
    write(&folder.join("Cargo.lock"), &read(&root.join("Cargo.lock"))?)?;
    let library = folder.join("core/src/lib.rs");
    let text = read(&library)?;
    write(&library, &(text + SWITCH))
}

pub fn copy_folder(from: &Path, to: &Path) -> Outcome {
    let failed = |error: std::io::Error| format!("{}: {error}", from.display());
    fs::create_dir_all(to).map_err(failed)?;
    for entry in fs::read_dir(from).map_err(failed)? {
        let path = entry.map_err(failed)?.path();
        let Some(name) = path.file_name() else {
            continue;
        };
        if path.is_dir() {
            copy_folder(&path, &to.join(name))?;
        } else {
            fs::copy(&path, to.join(name)).map_err(failed)?;
        }
    }
    Ok(())
}

pub fn read(path: &Path) -> Outcome<String> {
    fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))
}

pub fn write(path: &Path, text: &str) -> Outcome {
    fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
}

fn write_mutants(
    root: &Path,
    folder: &Path,
    files: &[&str],
    excluded: &[usize],
) -> Outcome<Vec<Mutant>> {
    let mut mutants = Vec::new();
    for (file, ordinal) in files.iter().zip(1..) {
        let name = format!("core/src/{file}.rs");
        let text = read(&root.join(&name))?;
        // Give each file its own range of 1,000 IDs, so that changes to one file do not renumber
        // others.
        let mutated = mutate::mutate(&name, &text, ordinal * 1_000, excluded);
        let (text, mut found) = mutated.map_err(|error| format!("{name}: {error}"))?;
        write(&folder.join(&name), &text)?;
        mutants.append(&mut found);
    }
    Ok(mutants)
}

/// Builds the tests. Returns the paths of the binaries, or the IDs of the mutants that do not
/// compile.
fn build(folder: &Path) -> Outcome<Result<Vec<PathBuf>, Vec<usize>>> {
    let output = Command::new("cargo")
        .args(["test", "--package", "raftworks-core", "--no-run", "--tests"])
        .args(["--message-format", "json", "--quiet"])
        .env("CARGO_PROFILE_DEV_DEBUG", "0")
        .env("CARGO_PROFILE_TEST_DEBUG", "0")
        .env("RUSTFLAGS", "-A warnings")
        .env("CARGO_TARGET_DIR", folder.join("target"))
        .current_dir(folder)
        .output()
        .map_err(|error| format!("cargo: {error}"))?;
    let mut tests = Vec::new();
    let mut unviable = Vec::new();
    for line in String::from_utf8_lossy(&output.stdout).lines() {
        let Ok(message) = serde_json::from_str::<Value>(line) else {
            continue;
        };
        if let Some(program) = message["executable"].as_str() {
            tests.push(PathBuf::from(program));
        }
        if message["message"]["level"] == "error" {
            for span in message["message"]["spans"].as_array().into_iter().flatten() {
                if span["is_primary"] == true {
                    unviable.extend(mutant_at(folder, span)?);
                }
            }
            if let Some(text) = message["message"]["rendered"].as_str()
                && unviable.is_empty()
            {
                eprintln!("{text}");
            }
        }
    }
    Ok(if output.status.success() {
        Ok(tests)
    } else {
        Err(unviable)
    })
}

/// Attributes a compiler error to a mutant by finding the closest ID at or before its line.
fn mutant_at(folder: &Path, span: &Value) -> Outcome<Option<usize>> {
    let file = span["file_name"].as_str().unwrap_or_default();
    let last = span["line_start"].as_u64().unwrap_or(0) as usize;
    let text = read(&folder.join(file))?;
    let lines: Vec<&str> = text.lines().take(last).collect();
    let id = |line: &&str| {
        let arm = line.split("=>").next().map(str::trim);
        let arm = arm.and_then(|arm| arm.strip_suffix("u32")?.parse().ok());
        // Matches `active() == 7u32` and `active() != 7u32`.
        let compared = line
            .split("active() ")
            .nth(1)
            .and_then(|rest| rest.get(3..));
        arm.or_else(|| compared?.split("u32").next()?.parse().ok())
    };
    Ok(lines.iter().rev().take(8).find_map(id))
}
