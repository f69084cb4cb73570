//! `cargo xtask mutants`: runs mutation testing. It introduces deliberate bugs into the core Raft
//! library, and checks that they are caught.
//!
//! `cargo-mutants` generates mutants for the core's own tests, as configured in
//! `.cargo/mutants.toml`. `tools/bench/mutants` has planted ones for the fuzzer.

use clap::Args;

use super::bench::run_package;
use crate::TaskResult;
use crate::install::tools;
use crate::process::{command, format_command};

const CARGO_MUTANTS: &str = "27.1.0";
/// Exit code of `cargo-mutants` if a mutant passed the tests.
const EXIT_MISSED: i32 = 2;
/// Exit code of `cargo-mutants` if a mutant made the tests time out.
const EXIT_TIMEOUT: i32 = 3;

/// Options of `cargo xtask mutants`.
#[derive(Args)]
#[expect(clippy::struct_excessive_bools, reason = "command-line flags")]
pub(crate) struct MutantsArguments {
    /// Use the planted mutants instead, and measure how soon the fuzzer finds each
    #[arg(long, group = "planted")]
    subtle: bool,
    /// Like --subtle, with mutants that were written without knowledge of the fuzzer
    #[arg(long, group = "planted")]
    unseen: bool,
    /// Only check that each unseen mutant fails its witness test
    #[arg(long, requires = "unseen", conflicts_with_all = ["subtle", "list"])]
    witnesses: bool,
    /// List the planted mutants
    #[arg(long, requires = "planted")]
    list: bool,
    /// Names of planted mutants [default: all]
    #[arg(requires = "planted")]
    names: Vec<String>,
    /// Options for cargo-mutants, e.g. --file read.rs
    #[arg(last = true, conflicts_with = "planted")]
    options: Vec<String>,
}

/// Runs `cargo xtask mutants`.
pub(crate) fn run(arguments: &MutantsArguments) -> TaskResult {
    if !arguments.subtle && !arguments.unseen {
        return generated(&arguments.options);
    }

    let flags = [
        ("--subtle", arguments.subtle),
        ("--unseen", arguments.unseen),
        ("--witnesses", arguments.witnesses),
        ("--list", arguments.list),
    ];
    let mut forwarded: Vec<String> = flags
        .into_iter()
        .filter(|&(_, is_set)| is_set)
        .map(|(flag, _)| flag.to_owned())
        .collect();
    forwarded.extend_from_slice(&arguments.names);
    planted(&forwarded)
}

/// Runs `cargo-mutants` on the core, with additional command-line `options`.
pub(crate) fn generated(options: &[String]) -> TaskResult {
    let name = "cargo-mutants";
    let reason = "needed for mutation testing";
    let folder = tools::install_crate(name, CARGO_MUTANTS, name, reason, &["--locked"])?;

    let mut command = command(folder.join(name));
    command.args(["mutants", "--package", "raftworks-core"]);
    command.args(options);
    let line = format_command(&command);
    println!("$ {line}");
    let status = command
        .status()
        .map_err(|error| format!("cannot run {line}: {error}"))?;

    match status.code() {
        Some(0) => Ok(()),
        // Some mutants do not change behavior, so a survivor needs a review and is no failure.
        Some(EXIT_MISSED | EXIT_TIMEOUT) => {
            println!("Compare the missed mutants with core/tests/MUTANTS.md.");
            Ok(())
        }
        _ => Err(format!("failed: {line}")),
    }
}

/// Runs `tools/bench/mutants` with the given command-line arguments.
pub(crate) fn planted(arguments: &[String]) -> TaskResult {
    run_package("mutants", arguments)
}

/// Checks that the planted mutants still apply to the core's source.
pub(crate) fn check() -> TaskResult {
    planted(&["--check".to_owned()])
}
