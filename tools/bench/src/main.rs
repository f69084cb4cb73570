//! Benchmarks `raftworks-core` against other Raft libraries, using one harness and the same
//! workloads.
//!
//! If Valgrind is installed, Callgrind counts instructions. The result is the difference between
//! two runs of different lengths, and is reproducible to within a few tenths of a percent. Message
//! and allocation counts are exact. Times are the median of five samples of thread CPU time.

mod allocations;
mod library;
mod no_raft;
mod raft_io;
mod raft_rs;
mod raftworks;
mod report;
mod workload;

use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match arguments.as_slice() {
        // The mode that runs under Callgrind: one workload on one library.
        [flag, library, workload, iterations] if flag == "--once" => {
            let iterations = iterations.parse().unwrap_or(1);
            match report::run_workload(library, workload, iterations) {
                Some(()) => ExitCode::SUCCESS,
                None => ExitCode::from(2),
            }
        }
        [flag] if flag == "--budgets" => {
            if report::check_budgets() {
                ExitCode::SUCCESS
            } else {
                eprintln!("a budget is exceeded, or Valgrind could not count the instructions");
                ExitCode::FAILURE
            }
        }
        [] => {
            report::print();
            ExitCode::SUCCESS
        }
        _ => {
            eprintln!("usage: bench [--budgets | --once LIBRARY WORKLOAD ITERATIONS]");
            ExitCode::from(2)
        }
    }
}
