//! Measures which lines of the core the fuzzer reaches, without any tests or scenario files.

use crate::TaskResult;
use crate::install::tools;
use crate::process::{command, run};

const CARGO_LLVM_COV: &str = "0.8.5";
/// Regular expression for the source files to leave out of the report.
const OTHER_CRATES: &str = "/(crates|scenarios|fuzzer|registry|rustc|rustlib)/";

/// Fuzzes `COVERAGE_SEEDS` seeds (3,000 by default), then prints the line coverage of each file of
/// the core and the lines that were not reached.
pub(crate) fn measure() -> TaskResult {
    let reason = "needed to measure coverage";
    // `cargo llvm-cov` takes the LLVM tools from these variables, or else from rustup.
    if std::env::var_os("LLVM_COV").is_none() || std::env::var_os("LLVM_PROFDATA").is_none() {
        tools::rustup_component("llvm-tools", reason)?;
    }
    let name = "cargo-llvm-cov";
    let folder = tools::install_crate(name, CARGO_LLVM_COV, name, reason, &["--locked"])?;

    let seeds = std::env::var("COVERAGE_SEEDS").unwrap_or_else(|_| "3000".to_owned());
    let mut command = command(folder.join(name));
    command.args(["llvm-cov", "run", "--show-missing-lines"]);
    command.args(["--package", "fuzzer"]);
    command.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    // Instrument every crate, because the core's generic code is compiled into the simulator.
    command.args(["--no-rustc-wrapper", "--no-default-ignore-filename-regex"]);
    command.args(["--ignore-filename-regex", OTHER_CRATES]);
    command.env("CARGO_PROFILE_DEV_OPT_LEVEL", "1");

    let first_seed = "0";
    run(command.args(["--", first_seed, &seeds]))
}
