//! Measures how quickly the fuzzer finds bugs that were planted on purpose. These bugs, called
//! mutants, are written by hand and listed in `catalog` and `unseen`.
//!
//! The mutants of a list are compiled into one fuzzer binary and activated one at a time.

mod catalog;
mod unseen;
mod witnesses;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

use catalog::{HandwrittenMutant, MUTANTS};

use crate::project::{self, Outcome};

/// Number of seeds within which a mutant must be detected. They take one or two CPU minutes.
const SEED_LIMIT: u64 = 20_000;
/// CPU time after which a mutant is taken to loop forever.
const HANG_SECONDS: u64 = 600;
/// Share of the unseen mutants that the fuzzer must find.
const REQUIRED_PERCENT: usize = 90;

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

/// Fuzzes the named mutants, or all of them if `names` is empty. With `list`, only prints them.
///
/// Fails if a mutant goes undetected. Of the unseen
/// mutants, only [`REQUIRED_PERCENT`] must be detected.
pub fn run(root: &Path, suite: Suite, names: &[String], list: bool) -> Outcome {
    let all: &[HandwrittenMutant] = match suite {
        Suite::Subtle => &MUTANTS,
        Suite::Unseen | Suite::WitnessesOnly => unseen::UNSEEN,
    };
    if let Some(name) = names
        .iter()
        .find(|name| all.iter().all(|m| m.name != **name))
    {
        return Err(format!(
            "unknown mutant {name}; use --list to see all names"
        ));
    }
    let files = mutated_sources(root, all)?;
    let is_selected =
        |mutant: &HandwrittenMutant| names.is_empty() || names.iter().any(|n| n == mutant.name);
    let mutants = (1..).zip(all).filter(|(_, mutant)| is_selected(mutant));
    if list {
        mutants.for_each(|(_, mutant)| println!("{:<35} {}", mutant.name, mutant.description));
        return Ok(());
    }
    let folder = copy_sources(root, &files)?;
    if suite != Suite::Subtle {
        witnesses::verify(&folder, mutants.clone())?;
    }
    if suite == Suite::WitnessesOnly {
        return Ok(());
    }
    let program = build(root, &folder)?;
    let total = mutants.clone().count();
    let mut missed = Vec::new();
    for (id, mutant) in mutants {
        let found = search(&program, id)?;
        let outcome = match &found {
            Some(Detection { seed, failure, .. }) => format!("{failure}, seed {seed}"),
            None => "NOT FOUND".to_owned(),
        };
        let seconds = found
            .as_ref()
            .map(|found| format!("{:.1} s", found.seconds));
        let seconds = seconds.unwrap_or_default();
        println!("{:<35} {seconds:>6}  {outcome}", mutant.name);
        if found.is_none() {
            missed.push(mutant.name);
        }
    }
    if suite == Suite::Unseen {
        check_detection_rate(total - missed.len(), total)
    } else if missed.is_empty() {
        Ok(())
    } else {
        Err(format!("not found: {}", missed.join(", ")))
    }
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
fn mutated_sources(
    root: &Path,
    all: &[HandwrittenMutant],
) -> Outcome<BTreeMap<&'static str, String>> {
    let mut files = BTreeMap::new();
    for first in all {
        let (file, original) = (first.file, first.original);
        let same = |(_, other): &(u32, &HandwrittenMutant)| {
            (other.file, other.original) == (file, original)
        };
        let alternatives: Vec<(u32, &HandwrittenMutant)> = (1..).zip(all).filter(same).collect();
        if !std::ptr::eq(alternatives[0].1, first) {
            continue;
        }
        if !files.contains_key(file) {
            files.insert(file, project::read(&source(root, file))?);
        }
        let text = files.entry(file).or_default();
        let occurrences = text.matches(original).count();
        if occurrences != 1 {
            return Err(format!(
                "cannot apply mutant {}: `{original}` occurs {occurrences} times in core/src/{file}.rs",
                first.name
            ));
        }
        let arms = alternatives
            .iter()
            .map(|(id, mutant)| format!("{id} => {{ {} }}", mutant.replacement));
        let arms: String = arms.collect();
        let switch =
            format!("{{ match crate::mutant::active() {{ {arms} _ => {{ {original} }} }} }}");
        *text = text.replacen(original, &switch, 1);
    }
    Ok(files)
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

fn build(root: &Path, folder: &Path) -> Outcome<PathBuf> {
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

/// Fuzzes a mutant until a seed fails or time runs out. Returns an error if that seed also fails
/// without the mutant.
fn search(program: &Path, id: u32) -> Outcome<Option<Detection>> {
    let text = fuzz(program, id, 0, SEED_LIMIT)?;
    let mut words = text.trim().splitn(3, ' ');
    let mut next = || words.next().unwrap_or_default();
    let (Ok(seed), Ok(seconds), failure) = (next().parse(), next().parse(), next().to_owned())
    else {
        return Ok(None);
    };
    let control = fuzz(program, 0, seed, 1)?;
    if control.is_empty() {
        Ok(Some(Detection {
            seed,
            seconds,
            failure,
        }))
    } else {
        Err(format!(
            "the unmutated core fails too: seed {}",
            control.trim()
        ))
    }
}

/// Runs the fuzzer and returns its output: `SEED SECONDS FAILURE`, or nothing if all seeds passed.
fn fuzz(program: &Path, id: u32, first: u64, count: u64) -> Outcome<String> {
    // A mutant may loop forever or allocate without bound.
    let limited =
        format!("ulimit -t {HANG_SECONDS}; ulimit -v 4000000; exec \"$0\" {first} {count}");
    let output = Command::new("sh")
        .args(["-c", &limited])
        .arg(program)
        .env("RAFTWORKS_MUTANT", id.to_string())
        .output()
        .map_err(|error| format!("sh: {error}"))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Ok(format!("{first} {HANG_SECONDS} timeout"))
    }
}
