//! Benchmarks native simulator throughput, with all checks enabled, and seek latency.
//!
//! Run it with `cargo run --release -p raftworks-scenario --example events`.
//!
//! Each throughput figure is the median of five fixed-size runs. The workload is five servers and
//! five clients that write continuously, with 2% message loss and 1% duplication.

use std::sync::Arc;
use std::time::Instant;

use mimalloc::MiMalloc;
use raftworks_scenario::{Run, Scenario, ScenarioWorld};

/// Uses the same allocator as the CLI.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

const EVENTS: u64 = 400_000;
const RUNS: u64 = 5;
const SEEK_EVENTS: u64 = 100_000;
const SEEKS: u64 = 200;
/// 2^64 divided by the golden ratio. Its multiples scatter the seeks over the run.
const SCATTER: u64 = 0x9E37_79B9_7F4A_7C15;

fn busy_cluster() -> Arc<Scenario> {
    let scenario = Scenario::parse(include_str!("busy.raft"));
    Arc::new(scenario.expect("the example is a scenario"))
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

/// Measures events per second with all checks and without recording.
fn step_throughput(scenario: &Arc<Scenario>) -> f64 {
    let rates = (0..RUNS).map(|seed| {
        let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
        world.omit_packets();

        let start = Instant::now();
        for _ in 0..EVENTS {
            assert!(world.step().is_some());
        }
        assert!(world.violations().is_empty());
        EVENTS as f64 / start.elapsed().as_secs_f64()
    });
    median(rates.collect())
}

/// Measures events per second while recording the checkpoints and marks needed for seeking.
fn recorded_throughput(scenario: &Arc<Scenario>) -> f64 {
    let rates = (0..RUNS).map(|seed| {
        let mut run = Run::new(Arc::clone(scenario), seed);

        let start = Instant::now();
        run.seek(EVENTS);
        assert_eq!(run.moment(), EVENTS);
        assert!(run.world().violations().is_empty());
        EVENTS as f64 / start.elapsed().as_secs_f64()
    });
    median(rates.collect())
}

fn report_seek_latency(scenario: Arc<Scenario>) {
    let mut run = Run::new(scenario, 7);
    run.seek(SEEK_EVENTS);
    let simulated_s = run.frontier_time().0 / 1_000_000;

    let mut latencies_ms = Vec::new();
    for seek in 0..SEEKS {
        let moment = seek.wrapping_mul(SCATTER) % SEEK_EVENTS;
        let start = Instant::now();
        run.seek(moment);
        latencies_ms.push(start.elapsed().as_secs_f64() * 1e3);
    }

    latencies_ms.sort_by(f64::total_cmp);
    let p50 = latencies_ms[latencies_ms.len() / 2];
    let p99 = latencies_ms[latencies_ms.len() * 99 / 100];
    println!(
        "seek in a run of {SEEK_EVENTS} events ({simulated_s} s): p50 {p50:.2} ms, p99 {p99:.2} ms"
    );
}

/// Runs a fixed amount of work, for tools that count instructions.
fn run_fixed_work(scenario: Arc<Scenario>) {
    let mut world = ScenarioWorld::new(scenario, 1);
    world.omit_packets();
    for _ in 0..EVENTS {
        assert!(world.step().is_some());
    }
    println!("{} events, digest {}", world.events(), world.digest());
}

fn main() {
    let scenario = busy_cluster();
    if std::env::args().any(|word| word == "--count") {
        return run_fixed_work(scenario);
    }

    let rate = step_throughput(&scenario);
    println!("events per second, native, all checks: {rate:.0}");
    println!("the same, recorded: {:.0}", recorded_throughput(&scenario));
    report_seek_latency(scenario);
}
