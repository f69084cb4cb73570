//! `cargo xtask mutants`: runs mutation testing. It introduces deliberate bugs into the core Raft
//! library and checks that the tests catch them.

use clap::Args;

use super::bench::run_package;
use crate::TaskResult;

/// Options of `cargo xtask mutants`.
#[derive(Args)]
pub(crate) struct MutantsArguments {
    /// Use the hand-written mutants instead, and measure how soon the fuzzer finds each
    #[arg(long)]
    subtle: bool,
    /// List the hand-written mutants
    #[arg(long, requires = "subtle")]
    list: bool,
    /// Modules of core/src or lines (e.g. read:70); with --subtle, mutant names [default: all]
    names: Vec<String>,
}

/// Runs `cargo xtask mutants`.
pub(crate) fn run(arguments: &MutantsArguments) -> TaskResult {
    if arguments.subtle {
        handwritten_mutants(&arguments.names, arguments.list)
    } else {
        mutants(&arguments.names)
    }
}

/// Runs mutation testing on the core.
pub(crate) fn mutants(files: &[String]) -> TaskResult {
    run_package("mutants", files)
}

/// Measures how soon the fuzzer finds each hand-written mutant, or lists the mutants.
pub(crate) fn handwritten_mutants(names: &[String], list: bool) -> TaskResult {
    let mut arguments = vec!["--subtle".to_owned()];
    arguments.extend(list.then(|| "--list".to_owned()));
    arguments.extend_from_slice(names);
    run_package("mutants", &arguments)
}
