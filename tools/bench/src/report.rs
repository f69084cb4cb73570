//! Runs every benchmark workload on every Raft library being compared, and prints one table of
//! results per workload.

use std::process::Command;

use cpu_time::ThreadTime;

use crate::allocations;
use crate::library::Library;
use crate::no_raft::NoRaft;
use crate::raft_io::RaftIo;
use crate::raft_rs::RaftRs;
use crate::raftworks::Raftworks;
use crate::workload::{self, WORKLOADS, Workload, WorkloadKind};

struct Row {
    library: &'static str,
    instructions: Option<f64>,
    messages: f64,
    allocations: f64,
    bytes: f64,
    nanoseconds: f64,
}

/// Runs the named workload on the named library. Returns `None` if either name is unknown.
pub fn run_workload(library: &str, name: &str, iterations: u64) -> Option<()> {
    let workload = WORKLOADS.iter().find(|workload| workload.name == name)?;
    match library {
        Raftworks::NAME => run::<Raftworks>(workload, iterations),
        RaftRs::NAME => run::<RaftRs>(workload, iterations),
        NoRaft::NAME => run::<NoRaft>(workload, iterations),
        RaftIo::NAME => run::<RaftIo>(workload, iterations),
        _ => return None,
    }
    Some(())
}

fn run<L: Library>(workload: &Workload, iterations: u64) {
    let mut cluster = workload::set_up::<L>(workload);
    for iteration in 1..=iterations {
        workload::run_iteration(&mut cluster, workload.kind, iteration);
    }
}

/// Runs all benchmarks and prints one table per workload.
pub fn print() {
    println!("cost per operation; ratios are relative to raftworks, and lower is better\n");
    let valgrind = has_valgrind();
    if !valgrind {
        println!("valgrind is not installed: instructions are not counted\n");
    }
    for workload in &WORKLOADS {
        println!("{}", workload.description);
        println!(
            "  {:<14} {:>13} {:>7} {:>9} {:>12} {:>10} {:>10} {:>7}",
            "library",
            "instructions",
            "ratio",
            "messages",
            "allocations",
            "bytes",
            "ns of CPU",
            "ratio"
        );
        let rows = [
            measure::<Raftworks>(workload, valgrind),
            measure::<RaftRs>(workload, valgrind),
            measure::<NoRaft>(workload, valgrind),
            measure::<RaftIo>(workload, valgrind),
        ];
        let baseline = &rows[0];
        for row in &rows {
            let instructions = row
                .instructions
                .map_or("-".to_owned(), |n| format!("{n:.0}"));
            let ratio = row.instructions.zip(baseline.instructions);
            let ratio = ratio.map_or("-".to_owned(), |(a, b)| format!("{:.2}", a / b));
            println!(
                "  {:<14} {instructions:>13} {ratio:>7} {:>9.2} {:>12.2} {:>10.0} {:>10.0} {:>7.2}",
                row.library,
                row.messages,
                row.allocations,
                row.bytes,
                row.nanoseconds,
                row.nanoseconds / baseline.nanoseconds
            );
        }
        println!();
    }
    println!("noraft's entries carry no commands, so its results exclude payloads");
    check_budgets();
}

fn has_valgrind() -> bool {
    Command::new("valgrind").arg("--version").output().is_ok()
}

fn measure<L: Library>(workload: &Workload, valgrind: bool) -> Row {
    let mut cluster = workload::set_up::<L>(workload);
    // Warm up, so that reusable buffers are already allocated.
    let warmup = (workload.iterations / 10).max(1);
    for iteration in 1..=warmup {
        workload::run_iteration(&mut cluster, workload.kind, iteration);
    }
    let (before, messages) = (allocations::totals(), cluster.messages());
    let mut samples: Vec<f64> = Vec::new();
    for sample in 0..5 {
        let start = ThreadTime::now();
        let per_sample = (workload.iterations / 5).max(1);
        for iteration in 1..=per_sample {
            workload::run_iteration(&mut cluster, workload.kind, sample * per_sample + iteration);
        }
        let elapsed_ns = start.elapsed().as_nanos() as f64;
        samples.push(elapsed_ns / (per_sample * workload.operations) as f64);
    }
    let operations = ((workload.iterations / 5).max(1) * 5 * workload.operations) as f64;
    let after = allocations::totals();
    samples.sort_by(f64::total_cmp);
    Row {
        library: L::NAME,
        instructions: valgrind.then(|| instructions(L::NAME, workload)).flatten(),
        messages: (cluster.messages() - messages) as f64 / operations,
        allocations: (after.0 - before.0) as f64 / operations,
        bytes: (after.1 - before.1) as f64 / operations,
        nanoseconds: samples[2],
    }
}

/// Counts instructions per operation with Callgrind. Subtracting a short run from one that is twice
/// as long cancels out the setup cost.
fn instructions(library: &str, workload: &Workload) -> Option<f64> {
    let short = match workload.kind {
        WorkloadKind::CatchUp { .. } => 1,
        WorkloadKind::Divergent { .. } => 2,
        // Run whole compaction cycles, so that their cost is amortized correctly.
        WorkloadKind::Commit { batch, .. } => 1_024 / batch as u64,
        _ => 256,
    };
    let count = |iterations: u64| -> Option<u64> {
        let program = std::env::current_exe().ok()?;
        let output = Command::new("valgrind")
            .args(["--tool=callgrind", "--callgrind-out-file=/dev/null"])
            .arg(program)
            .args(["--once", library, workload.name, &iterations.to_string()])
            .output()
            .ok()?;
        let text = String::from_utf8_lossy(&output.stderr).into_owned();
        let line = text.lines().find(|line| line.contains("Collected :"))?;
        line.split_whitespace().last()?.parse().ok()
    };
    let (base, doubled) = (count(short)?, count(2 * short)?);
    Some((doubled.saturating_sub(base)) as f64 / (short * workload.operations) as f64)
}

/// Prints the core's costs next to their budgets. Returns whether all were measured and met.
pub fn check_budgets() -> bool {
    let valgrind = has_valgrind();
    let find = |name: &str| WORKLOADS.iter().find(|workload| workload.name == name);
    let (Some(single), Some(batched)) = (find("commit-3-1-16"), find("commit-3-64-16")) else {
        return false;
    };
    let (single, batched) = (
        measure::<Raftworks>(single, valgrind),
        measure::<Raftworks>(batched, valgrind),
    );
    println!(
        "\n{:<44} {:>10} {:>8} {:>7}",
        "raftworks budgets for 3 servers", "measured", "budget", "ratio"
    );
    let mut are_met = single.instructions.is_some() && batched.instructions.is_some();
    let mut line = |description: &str, measured: f64, budget: f64| {
        // Allow for the heartbeat round that occurs about once per 1,000 commits.
        let verdict = if measured <= budget * 1.005 {
            ""
        } else {
            are_met = false;
            "  over budget"
        };
        println!(
            "{description:<44} {measured:>10.2} {budget:>8} {:>7.2}{verdict}",
            measured / budget
        );
    };
    if let (Some(single), Some(batched)) = (single.instructions, batched.instructions) {
        line("instructions per commit", single, 5_500.0);
        line("instructions per entry in a batch of 64", batched, 1_200.0);
    }
    line("messages per commit", single.messages, 4.0);
    line("allocations per commit", single.allocations, 5.0);
    are_met
}
