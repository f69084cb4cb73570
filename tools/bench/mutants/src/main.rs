//! Runs the fuzzer against planted mutants of the Raft core. A mutant is a version of the code
//! with one deliberate bug.
//!
//! All mutants of a list are compiled into one copy of the core in `target/mutants`. The
//! `RAFTWORKS_MUTANT` environment variable selects the active one.

mod project;
mod subtle;

use std::path::Path;
use std::process::ExitCode;

use subtle::Suite;

fn main() -> ExitCode {
    let (options, names): (Vec<String>, Vec<String>) = std::env::args()
        .skip(1)
        .partition(|argument| argument.starts_with("--"));
    let has = |name: &str| options.iter().any(|option| option == name);

    let suite = match options.first().map(String::as_str) {
        Some("--check") => return exit_code(root().and_then(subtle::check)),
        Some("--subtle") => Suite::Subtle,
        Some("--unseen") if has("--witnesses") => Suite::WitnessesOnly,
        Some("--unseen") => Suite::Unseen,
        _ => {
            eprintln!(
                "usage: mutants --check | (--subtle | --unseen [--witnesses]) [--list] [NAME]…"
            );
            return ExitCode::from(2);
        }
    };
    exit_code(root().and_then(|root| subtle::run(root, suite, &names, has("--list"))))
}

fn exit_code(outcome: project::Outcome) -> ExitCode {
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn root() -> Result<&'static Path, String> {
    // This crate is in `tools/bench/mutants`.
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .ancestors()
        .nth(3)
        .ok_or_else(|| "cannot find the repository root".to_owned())
}
