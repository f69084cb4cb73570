//! Measures how quickly the fuzzer finds bugs that were planted on purpose. These bugs, called
//! mutants, are listed in `catalog` and `unseen`.
//!
//! The mutants of a list are compiled into one fuzzer binary and activated one at a time.

mod catalog;
mod unseen;
mod witnesses;

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;

use catalog::{MUTANTS, PlantedMutant};

use crate::project::{self, Outcome};

/// Number of seeds within which a mutant must be detected. They take one or two CPU minutes.
const SEED_LIMIT: u64 = 20_000;
/// CPU time after which a mutant is taken to loop forever.
const HANG_SECONDS: u64 = 600;
/// Virtual memory beyond which a mutant is taken to allocate without bound.
const MEMORY_LIMIT_KIB: u64 = 4_000_000;
/// Share of the unseen mutants that the fuzzer must find.
const REQUIRED_PERCENT: usize = 90;
/// Mutants are numbered from 1, so this ID activates none.
const NO_MUTANT: u32 = 0;

/// Manifest of a workspace that contains only the fuzzer, so that it builds quickly.
const FUZZER_WORKSPACE: &str = r#"
[workspace]
members = ["fuzzer"]

[profile.release]
debug = false
"#;

/// The list of mutants to use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Suite {
    /// The mutants in `catalog`.
    Subtle,
    /// The unseen mutants, whose witnesses are verified before fuzzing.
    Unseen,
    /// The unseen mutants, without fuzzing.
    WitnessesOnly,
}

/// The first failing seed for a mutant, and the CPU time that it took to reach it.
struct Detection {
    seed: u64,
    seconds: f64,
    failure: String,
}

impl Detection {
    /// Returns `None` for the empty output with which [`fuzz`] reports that all seeds passed.
    fn parse(output: &str) -> Option<Detection> {
        let mut words = output.trim().splitn(3, ' ');
        Some(Detection {
            seed: words.next()?.parse().ok()?,
            seconds: words.next()?.parse().ok()?,
            failure: words.next().unwrap_or_default().to_owned(),
        })
    }
}

/// Checks the named mutants, or all of them if `names` is empty. With `list`, only prints them.
///
/// The fuzzer must detect every subtle mutant, but only [`REQUIRED_PERCENT`] of the unseen ones.
pub fn run(root: &Path, suite: Suite, names: &[String], list: bool) -> Outcome {
    let all: &[PlantedMutant] = match suite {
        Suite::Subtle => &MUTANTS,
        Suite::Unseen | Suite::WitnessesOnly => unseen::UNSEEN,
    };
    let mutants = select(all, names)?;
    let files = mutated_sources(root, all)?;
    if list {
        for (_, mutant) in &mutants {
            println!("{:<35} {}", mutant.name, mutant.description);
        }
        return Ok(());
    }

    let folder = copy_sources(root, &files)?;
    if suite != Suite::Subtle {
        witnesses::verify(&folder, &mutants)?;
    }
    if suite == Suite::WitnessesOnly {
        return Ok(());
    }

    let program = build_fuzzer(root, &folder)?;
    let missed = search_all(&program, &mutants)?;
    if suite == Suite::Unseen {
        check_detection_rate(mutants.len() - missed.len(), mutants.len())
    } else if missed.is_empty() {
        Ok(())
    } else {
        Err(format!("not found: {}", missed.join(", ")))
    }
}

fn select<'a>(
    all: &'a [PlantedMutant],
    names: &[String],
) -> Outcome<Vec<(u32, &'a PlantedMutant)>> {
    for name in names {
        if !all.iter().any(|mutant| name == mutant.name) {
            return Err(format!(
                "unknown mutant {name}; use --list to see all names"
            ));
        }
    }

    let selected = (1..)
        .zip(all)
        .filter(|(_, mutant)| names.is_empty() || names.iter().any(|name| name == mutant.name));
    Ok(selected.collect())
}

/// Fuzzes each mutant and prints the result. Returns the names of those that were not detected.
fn search_all(program: &Path, mutants: &[(u32, &PlantedMutant)]) -> Outcome<Vec<&'static str>> {
    let mut missed = Vec::new();
    for &(id, mutant) in mutants {
        let detection = search(program, id).map_err(|error| format!("{}: {error}", mutant.name))?;
        let Some(found) = detection else {
            println!("{:<35} {:>6}  NOT FOUND", mutant.name, "");
            missed.push(mutant.name);
            continue;
        };

        let time = format!("{:.1} s", found.seconds);
        println!(
            "{:<35} {time:>6}  {}, seed {}",
            mutant.name, found.failure, found.seed
        );
    }
    Ok(missed)
}

/// Checks that every mutant's text still occurs exactly once in the core, without compiling it.
pub fn check(root: &Path) -> Outcome {
    mutated_sources(root, &MUTANTS)?;
    mutated_sources(root, unseen::UNSEEN)?;
    Ok(())
}

fn check_detection_rate(found: usize, total: usize) -> Outcome {
    println!("{found} of {total} found");
    if found * 100 < total * REQUIRED_PERCENT {
        return Err(format!("fewer than {REQUIRED_PERCENT}% were found"));
    }
    Ok(())
}

/// Returns the mutated source of each affected file. Mutants that replace the same expression share
/// one `match`.
fn mutated_sources(root: &Path, all: &[PlantedMutant]) -> Outcome<BTreeMap<&'static str, String>> {
    let mut files: BTreeMap<&str, String> = BTreeMap::new();
    let mut replaced = BTreeSet::new();
    for mutant in all {
        let PlantedMutant { file, original, .. } = *mutant;
        let is_first_at_expression = replaced.insert((file, original));
        if !is_first_at_expression {
            continue;
        }

        let text = match files.entry(file) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(project::read(&source(root, file))?),
        };
        let occurrences = text.matches(original).count();
        if occurrences != 1 {
            return Err(format!(
                "cannot apply mutant {}: `{original}` occurs {occurrences} times in core/src/{file}.rs",
                mutant.name
            ));
        }

        *text = text.replacen(original, &switch(all, file, original), 1);
    }
    Ok(files)
}

/// Returns an expression that evaluates the active mutant's replacement for `original` in `file`,
/// or `original` itself if that mutant has none.
fn switch(all: &[PlantedMutant], file: &str, original: &str) -> String {
    let arms: String = (1_u32..)
        .zip(all)
        .filter(|(_, mutant)| mutant.file == file && mutant.original == original)
        .map(|(id, mutant)| format!("{id} => {{ {} }}", mutant.replacement))
        .collect();
    format!("{{ match crate::mutant::active() {{ {arms} _ => {{ {original} }} }} }}")
}

fn source(root: &Path, file: &str) -> PathBuf {
    root.join("core/src").join(file).with_extension("rs")
}

/// Copies the core and the simulator to the build folder, applies the mutants, and returns it.
fn copy_sources(root: &Path, files: &BTreeMap<&str, String>) -> Outcome<PathBuf> {
    let folder = root.join("target/mutants/subtle");
    let members = [
        "core",
        "crates/sim",
        "crates/check",
        "crates/scenario",
        "crates/fuzz",
        "scenarios",
    ];
    project::copy(root, &folder, &members)?;

    for (file, text) in files {
        project::write(&source(&folder, file), text)?;
    }
    Ok(folder)
}

fn build_fuzzer(root: &Path, folder: &Path) -> Outcome<PathBuf> {
    let workspace = folder.join("tools/bench");
    project::copy_folder(&root.join("tools/bench/fuzzer"), &workspace.join("fuzzer"))?;
    project::write(&workspace.join("Cargo.toml"), FUZZER_WORKSPACE)?;
    project::write(
        &workspace.join("Cargo.lock"),
        &project::read(&root.join("tools/bench/Cargo.lock"))?,
    )?;

    let target = folder.join("target");
    let status = Command::new("cargo")
        .args(["build", "--release", "--quiet", "--package", "fuzzer"])
        .env("RUSTFLAGS", "-A warnings")
        .env("CARGO_TARGET_DIR", &target)
        .current_dir(&workspace)
        .status();
    match status {
        Ok(status) if status.success() => Ok(target.join("release/fuzzer")),
        Ok(_) => Err("the core does not compile with these mutants".to_owned()),
        Err(error) => Err(format!("cargo: {error}")),
    }
}

/// Fuzzes a mutant until a seed fails, for at most [`SEED_LIMIT`] seeds. Returns an error if the
/// fuzzer dies, or if that seed also fails without the mutant.
fn search(program: &Path, id: u32) -> Outcome<Option<Detection>> {
    let Some(detection) = Detection::parse(&fuzz(program, id, 0, SEED_LIMIT)?) else {
        return Ok(None);
    };

    let control = fuzz(program, NO_MUTANT, detection.seed, 1)?;
    if !control.is_empty() {
        return Err(format!(
            "the unmutated core fails too: seed {}",
            control.trim()
        ));
    }
    Ok(Some(detection))
}

/// Runs the fuzzer and returns its output: `SEED SECONDS FAILURE`, or nothing if all seeds passed.
fn fuzz(program: &Path, id: u32, first: u64, count: u64) -> Outcome<String> {
    let limited = format!(
        "ulimit -t {HANG_SECONDS}; ulimit -v {MEMORY_LIMIT_KIB}; exec \"$0\" {first} {count}"
    );
    let output = Command::new("sh")
        .args(["-c", &limited])
        .arg(program)
        .env("RAFTWORKS_MUTANT", id.to_string())
        .output()
        .map_err(|error| format!("sh: {error}"))?;

    // The fuzzer catches panics and prints them as failures. If it dies, no seed is known to fail,
    // so that is not a detection.
    if !output.status.success() {
        return Err(format!(
            "the fuzzer ended without a result ({})",
            output.status
        ));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fuzzer_that_dies_has_detected_nothing() {
        let error = fuzz(Path::new("false"), 1, 0, 1).unwrap_err();
        assert!(error.contains("without a result"), "{error}");
    }
}
