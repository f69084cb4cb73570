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

/// Number of timed samples, of which the median is reported.
const SAMPLES: u64 = 5;
/// Factor by which a cost may exceed its budget. It allows for the heartbeat round that occurs
/// about once per 1,000 commits.
const BUDGET_TOLERANCE: f64 = 1.005;

/// One library's costs per operation of a workload.
struct Row {
    library: &'static str,
    /// `None` if Valgrind is missing or fails.
    instructions: Option<f64>,
    messages: f64,
    allocations: f64,
    /// Heap memory allocated.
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
        print_table(workload, valgrind);
    }
    check_budgets();
}

fn print_table(workload: &Workload, valgrind: bool) {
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
    for row in &rows {
        print_row(row, &rows[0]);
    }
    println!();
}

fn print_row(row: &Row, baseline: &Row) {
    let instructions = match row.instructions {
        Some(count) => format!("{count:.0}"),
        None => "-".to_owned(),
    };
    let ratio = match (row.instructions, baseline.instructions) {
        (Some(count), Some(baseline_count)) => format!("{:.2}", count / baseline_count),
        _ => "-".to_owned(),
    };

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

    let per_sample = (workload.iterations / SAMPLES).max(1);
    let before = allocations::totals();
    let messages_before = cluster.messages();
    let mut samples: Vec<f64> = Vec::new();
    for sample in 0..SAMPLES {
        let start = ThreadTime::now();
        for iteration in 1..=per_sample {
            workload::run_iteration(&mut cluster, workload.kind, sample * per_sample + iteration);
        }
        let elapsed_ns = start.elapsed().as_nanos() as f64;
        samples.push(elapsed_ns / (per_sample * workload.operations) as f64);
    }
    let after = allocations::totals();

    let operations = (per_sample * SAMPLES * workload.operations) as f64;
    samples.sort_by(f64::total_cmp);
    Row {
        library: L::NAME,
        instructions: if valgrind {
            instructions(L::NAME, workload)
        } else {
            None
        },
        messages: (cluster.messages() - messages_before) as f64 / operations,
        allocations: (after.count - before.count) as f64 / operations,
        bytes: (after.bytes - before.bytes) as f64 / operations,
        nanoseconds: samples[samples.len() / 2],
    }
}

/// Counts instructions per operation with Callgrind. Subtracting a short run from one that is twice
/// as long cancels out the setup cost.
fn instructions(library: &str, workload: &Workload) -> Option<f64> {
    let iterations = match workload.kind {
        WorkloadKind::Idle => 256,
        WorkloadKind::CatchUp { .. } => 1,
        WorkloadKind::Divergent { .. } => 2,
        // Run whole compaction cycles, so that their cost is amortized correctly.
        WorkloadKind::Commit { batch, .. } => workload::COMMANDS_PER_COMPACTION / batch as u64,
        WorkloadKind::Election => workload::ELECTIONS_PER_COMPACTION,
    };

    let base = run_callgrind(library, workload, iterations)?;
    let doubled = run_callgrind(library, workload, 2 * iterations)?;
    Some(doubled.saturating_sub(base) as f64 / (iterations * workload.operations) as f64)
}

fn run_callgrind(library: &str, workload: &Workload, iterations: u64) -> Option<u64> {
    let program = std::env::current_exe().ok()?;
    let output = Command::new("valgrind")
        .args(["--tool=callgrind", "--callgrind-out-file=/dev/null"])
        .arg(program)
        .args(["--once", library, workload.name, &iterations.to_string()])
        .output()
        .ok()?;

    let text = String::from_utf8_lossy(&output.stderr);
    let line = text.lines().find(|line| line.contains("Collected :"))?;
    line.split_whitespace().last()?.parse().ok()
}

/// Prints the core's costs next to their budgets. Returns whether all were measured and met.
pub fn check_budgets() -> bool {
    let valgrind = has_valgrind();
    let find = |name: &str| WORKLOADS.iter().find(|workload| workload.name == name);
    let [Some(single), Some(batched), Some(idle)] =
        ["commit-3-1-16", "commit-3-64-16", "idle-3"].map(find)
    else {
        return false;
    };
    let single = measure::<Raftworks>(single, valgrind);
    let batched = measure::<Raftworks>(batched, valgrind);
    let idle = measure::<Raftworks>(idle, valgrind);

    println!(
        "\n{:<44} {:>10} {:>8} {:>7}",
        "raftworks budgets for 3 servers", "measured", "budget", "ratio"
    );
    let instructions = [single.instructions, batched.instructions, idle.instructions];
    let mut are_met = instructions.iter().all(Option::is_some);
    if let [Some(single), Some(batched), Some(idle)] = instructions {
        are_met &= check_budget("instructions per commit", single, 5_400.0);
        are_met &= check_budget("instructions per entry in a batch of 64", batched, 1_200.0);
        are_met &= check_budget("instructions per heartbeat round", idle, 2_850.0);
    }
    are_met &= check_budget("messages per commit", single.messages, 4.0);
    are_met &= check_budget("allocations per commit", single.allocations, 5.0);
    are_met
}

fn check_budget(description: &str, measured: f64, budget: f64) -> bool {
    let is_met = measured <= budget * BUDGET_TOLERANCE;
    let verdict = if is_met { "" } else { "  over budget" };
    println!(
        "{description:<44} {measured:>10.2} {budget:>8} {:>7.2}{verdict}",
        measured / budget
    );
    is_met
}
