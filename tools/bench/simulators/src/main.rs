//! Benchmarks the simulator against madsim and turmoil, and measures its memory use.
//!
//! Each simulator exchanges the same messages between five nodes on one thread. Results are the
//! median CPU time of five rounds after a warm-up. The work is not identical: madsim and turmoil
//! can run arbitrary async code, whereas Raftworks runs Raft with simulated disks and checks its
//! properties after every event. The feature `monitor` adds the step monitor.

mod baselines;
mod heartbeats;
mod memory;
mod raftworks;

use std::process::ExitCode;

fn main() -> ExitCode {
    if !cfg!(madsim) {
        eprintln!("build with RUSTFLAGS='--cfg madsim', or run `cargo xtask bench --libraries`");
        return ExitCode::FAILURE;
    }

    if let Err(error) = heartbeats::print() {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    raftworks::print_commits();
    memory::print();
    ExitCode::SUCCESS
}
