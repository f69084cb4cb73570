//! Tasks that run the benchmarks, the model checker and mutation testing. Most of them launch
//! programs in `tools/bench/`, a separate workspace that nothing else depends on.

use std::process::Command;

use crate::TaskResult;
use crate::build::{playground, size};
use crate::install::tools::WASM;
use crate::process::{cargo, run};

/// Flag that increases inlining for WebAssembly, where passing large values between functions is
/// unusually expensive.
const WASM_SPEED_FLAGS: &str = "-Cllvm-args=-inline-threshold=1200";

/// Flag that enables madsim's simulation mode. It applies to the whole build.
const MADSIM_FLAGS: &str = "--cfg madsim";

/// Runs the benchmarks whose results the README quotes.
pub(crate) fn run_benchmarks() -> TaskResult {
    let mut events = cargo(&[
        "run",
        "--profile=dist",
        "--quiet",
        "--package",
        "raftworks-sim",
    ]);
    run(events.args(["--example", "events"]))?;
    playground::build()?;
    size::print()?;
    let mut stepping = cargo(&["build", "--release", "--quiet", "--package", "stepping"]);
    stepping.args(["--target", WASM, "--target-dir", "target/bench"]);
    stepping.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    println!("RUSTFLAGS={WASM_SPEED_FLAGS}");
    run(stepping.env("RUSTFLAGS", WASM_SPEED_FLAGS))?;
    let stepping = format!("target/bench/{WASM}/release/stepping.wasm");
    run(&mut playground::end_to_end(&[
        "figures",
        "--stepping",
        &stepping,
    ])?)
}

/// Compares the core with other Raft libraries, and the simulator with other simulators.
pub(crate) fn compare_libraries() -> TaskResult {
    run_package("bench", &[])?;
    let mut simulators = command("simulators", "target/bench-simulators");
    run(simulators.env("RUSTFLAGS", MADSIM_FLAGS))
}

/// Measures how long it takes to detect a disabled rule.
pub(crate) fn time_to_detection(arguments: &[String]) -> TaskResult {
    run_package("find", arguments)
}

/// Model-checks a small cluster. `all` selects larger bounds.
pub(crate) fn model_check(all: bool) -> TaskResult {
    let all = all.then(|| "--all".to_owned());
    run_package("explore", all.as_slice())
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

/// Type-checks the `tools/bench/` workspace, and checks that every hand-written mutant still applies to
/// the core.
pub(crate) fn compile() -> TaskResult {
    handwritten_mutants(&[], true)?;
    let mut check = cargo(&["check", "--workspace", "--quiet"]);
    check.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    check.args(["--target-dir", "target/bench-simulators"]);
    run(check.env("RUSTFLAGS", format!("{MADSIM_FLAGS} -Dwarnings")))
}

fn run_package(package: &str, arguments: &[String]) -> TaskResult {
    run(command(package, "target/bench").arg("--").args(arguments))
}

fn command(package: &str, target: &str) -> Command {
    let mut command = cargo(&["run", "--release", "--quiet", "--package", package]);
    command.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    command.args(["--target-dir", target]);
    command
}
