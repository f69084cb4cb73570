//! `cargo xtask mutants`: runs mutation testing. It introduces deliberate bugs into the core Raft
//! library and checks that the tests catch them.

use clap::Args;

use super::bench::run_package;
use crate::TaskResult;

/// Options of `cargo xtask mutants`.
#[derive(Args)]
#[expect(clippy::struct_excessive_bools, reason = "command-line flags")]
pub(crate) struct MutantsArguments {
    /// Use the hand-written mutants instead, and measure how soon the fuzzer finds each
    #[arg(long, group = "handwritten")]
    subtle: bool,
    /// Like --subtle, with mutants that were written without knowledge of the fuzzer
    #[arg(long, group = "handwritten")]
    unseen: bool,
    /// Only check that each unseen mutant fails its witness test
    #[arg(long, requires = "unseen", conflicts_with_all = ["subtle", "list"])]
    witnesses: bool,
    /// List the hand-written mutants
    #[arg(long, requires = "handwritten")]
    list: bool,
    /// Modules of core/src or lines (e.g. read:70), or names of hand-written mutants [default: all]
    names: Vec<String>,
}

/// Runs `cargo xtask mutants`.
pub(crate) fn run(arguments: &MutantsArguments) -> TaskResult {
    let flags = [
        ("--subtle", arguments.subtle),
        ("--unseen", arguments.unseen),
        ("--witnesses", arguments.witnesses),
        ("--list", arguments.list),
    ];
    let flags = flags.into_iter().filter(|&(_, is_set)| is_set);
    let mut forwarded: Vec<String> = flags.map(|(flag, _)| flag.to_owned()).collect();
    forwarded.extend_from_slice(&arguments.names);
    mutants(&forwarded)
}

/// Runs the mutation testing tool with the given command-line arguments.
pub(crate) fn mutants(arguments: &[String]) -> TaskResult {
    run_package("mutants", arguments)
}
