//! A minimal fuzzer. It runs one random simulation per seed, counting up from a given seed, until a
//! simulation fails or all seeds have run.
//!
//! Usage: `fuzzer FIRST-SEED COUNT`. On a failure, prints the seed, the CPU time in seconds and
//! the name of the failure. Mutation testing builds this program against a mutated core, because it
//! compiles faster than the full CLI.

use std::panic::catch_unwind;
use std::process::ExitCode;

use cpu_time::ProcessTime;
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::{SwarmProfile, swarm};

fn main() -> ExitCode {
    let numbers: Vec<u64> = std::env::args()
        .skip(1)
        .filter_map(|argument| argument.parse().ok())
        .collect();
    let &[first_seed, count] = &numbers[..] else {
        eprintln!("usage: fuzzer FIRST-SEED COUNT");
        return ExitCode::from(2);
    };

    // A panic is reported like any other failure, so silence its message.
    std::panic::set_hook(Box::new(|_| {}));

    let start = ProcessTime::now();
    for seed in first_seed..first_seed.saturating_add(count) {
        let outcome = catch_unwind(|| swarm::run(seed, &SwarmProfile::default()));
        let failure = match &outcome {
            Ok(outcome) => ShrinkTarget::from_swarm_result(outcome).map(ShrinkTarget::name),
            Err(_) => Some("a panic"),
        };

        let elapsed = start.elapsed().as_secs_f64();
        if let Some(name) = failure {
            println!("{seed} {elapsed:.2} {name}");
            return ExitCode::SUCCESS;
        }
    }
    ExitCode::SUCCESS
}
