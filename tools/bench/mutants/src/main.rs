//! Mutation testing of the Raft core: injects small bugs one at a time and reports those that the
//! tests miss.
//!
//! Unlike `cargo-mutants`, which builds once per mutant, this tool compiles all mutants into one
//! copy of the core in `target/mutants`. The `RAFTWORKS_MUTANT` environment variable selects the
//! active one.

mod mutate;
mod project;
mod runner;
mod subtle;

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;

use mutate::Mutant;
use runner::MutantStatus;
use subtle::Suite;

fn main() -> ExitCode {
    let mut filters: Vec<String> = std::env::args().skip(1).collect();
    let has = |option: &str| filters.iter().any(|argument| argument == option);
    let suite = match filters.first().map(String::as_str) {
        Some("--subtle") => Some(Suite::Subtle),
        Some("--unseen") if has("--witnesses") => Some(Suite::WitnessesOnly),
        Some("--unseen") => Some(Suite::Unseen),
        _ => None,
    };
    if let Some(suite) = suite {
        let list = has("--list");
        filters.retain(|argument| !argument.starts_with("--"));
        return exit_code(root().and_then(|root| subtle::run(root, suite, &filters, list)));
    }
    let is_named = |file: &&str| {
        let mut names = filters.iter().filter_map(|name| name.split(':').next());
        filters.is_empty() || names.any(|name| name == *file)
    };
    let files: Vec<&str> = project::FILES.into_iter().filter(is_named).collect();
    if files.is_empty() {
        eprintln!("usage: mutants [FILE | FILE:LINE]…");
        eprintln!("files: {}", project::FILES.join(" "));
        return ExitCode::from(2);
    }
    exit_code(run(&files, &filters))
}

fn exit_code(outcome: Result<(), String>) -> ExitCode {
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn root() -> Result<&'static Path, String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3);
    root.ok_or_else(|| "cannot find the repository root".to_owned())
}

/// Returns whether the mutant matches a `FILE` or `FILE:LINE` filter, or there are no filters.
fn is_selected(mutant: &Mutant, filters: &[String]) -> bool {
    let file = Path::new(&mutant.file).file_stem().unwrap_or_default();
    let file = file.to_string_lossy();
    let line = format!("{file}:{}", mutant.line);
    filters.is_empty() || filters.iter().any(|name| *name == file || *name == line)
}

fn run(files: &[&str], filters: &[String]) -> Result<(), String> {
    let project = project::prepare(root()?, files)?;
    let tests = runner::TestSuite::new(&project);
    tests.check_baseline()?;
    println!(
        "{} mutants, and {} more that do not compile",
        project.mutants.len(),
        project.unviable
    );
    let mut counts: BTreeMap<(&str, MutantStatus), usize> = BTreeMap::new();
    let mutants = project.mutants.iter();
    for mutant in mutants.filter(|mutant| is_selected(mutant, filters)) {
        let status = tests.test_mutant(mutant.id);
        *counts.entry((&mutant.file, status)).or_default() += 1;
        let label = match status {
            MutantStatus::Caught => continue,
            MutantStatus::Timeout => "timeout",
            MutantStatus::CaughtByRandomTests => "caught by randomized tests only",
            MutantStatus::Survived => "SURVIVED",
        };
        let (file, line, function) = (&mutant.file, mutant.line, &mutant.function);
        println!(
            "{label}: {file}:{line} in {function}: {}",
            mutant.description
        );
    }
    println!();
    for ((file, status), count) in counts {
        println!("{file:<28} {status:?} {count}");
    }
    Ok(())
}
