//! What measures, and what is done to the core alone: its states are explored, it is
//! broken in every small way, and rule by rule. Most of it are programs in `tools/bench/`, a
//! workspace of its own, which nothing depends on.

use std::process::Command;

use crate::Outcome;
use crate::build::{playground, size};
use crate::install::tools::WASM;
use crate::run::{cargo, run};

/// Flag that increases inlining for WebAssembly, where passing large values between functions is
/// unusually expensive.
const FOR_SPEED: &str = "-Cllvm-args=-inline-threshold=1200";

/// Flag that enables madsim's simulation mode. It applies to the whole build.
const FOR_MADSIM: &str = "--cfg madsim";

/// Runs the benchmarks whose results the README quotes.
pub(crate) fn figures() -> Outcome {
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
    println!("RUSTFLAGS={FOR_SPEED}");
    run(stepping.env("RUSTFLAGS", FOR_SPEED))?;
    let stepping = format!("target/bench/{WASM}/release/stepping.wasm");
    run(&mut playground::end_to_end(&[
        "figures",
        "--stepping",
        &stepping,
    ])?)
}

/// Compares the core with other Raft libraries, and the simulator with other simulators.
pub(crate) fn libraries() -> Outcome {
    program("bench", &[])?;
    let mut simulators = command("simulators", "target/bench-simulators");
    run(simulators.env("RUSTFLAGS", FOR_MADSIM))
}

/// Measures how long it takes to detect a disabled rule.
pub(crate) fn find(words: &[String]) -> Outcome {
    program("find", words)
}

/// Model-checks a small cluster. `all` selects larger bounds.
pub(crate) fn explore(all: bool) -> Outcome {
    let all = all.then(|| "--all".to_owned());
    program("explore", all.as_slice())
}

/// Runs mutation testing on the core.
pub(crate) fn mutants(files: &[String]) -> Outcome {
    program("mutants", files)
}

/// Measures how soon the fuzzer finds each hand-written mutant, or lists the mutants.
pub(crate) fn subtle(names: &[String], list: bool) -> Outcome {
    let mut words = vec!["--subtle".to_owned()];
    words.extend(list.then(|| "--list".to_owned()));
    words.extend_from_slice(names);
    program("mutants", &words)
}

/// Type-checks the `bench/` workspace, and checks that every hand-written mutant still applies to
/// the core.
pub(crate) fn compile() -> Outcome {
    subtle(&[], true)?;
    let mut check = cargo(&["check", "--workspace", "--quiet"]);
    check.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    check.args(["--target-dir", "target/bench-simulators"]);
    run(check.env("RUSTFLAGS", format!("{FOR_MADSIM} -Dwarnings")))
}

fn program(package: &str, words: &[String]) -> Outcome {
    run(command(package, "target/bench").arg("--").args(words))
}

fn command(package: &str, target: &str) -> Command {
    let mut command = cargo(&["run", "--release", "--quiet", "--package", package]);
    command.args(["--manifest-path", "tools/bench/Cargo.toml"]);
    command.args(["--target-dir", target]);
    command
}
