//! Compares the speed of Raftworks and other simulators on a workload of heartbeats. Every 50 ms,
//! one of five nodes sends a message to the other four, and each responds. The one-way latency is 8
//! to 12 ms.

use std::time::Duration;

use cpu_time::ThreadTime;

use crate::{baselines, raftworks};

/// Cluster size, including the leader.
pub const NODES: usize = 5;
/// Time between the leader's broadcasts.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(50);
/// Minimum one-way latency.
pub const MIN_LATENCY: Duration = Duration::from_millis(8);
/// Maximum one-way latency.
pub const MAX_LATENCY: Duration = Duration::from_millis(12);

/// Number of timed rounds. Round 0, the warm-up, precedes them.
const ROUNDS: usize = 5;
/// Largest accepted deviation from the expected number of messages.
const TOLERANCE_PERCENT: u128 = 2;

struct Row {
    name: &'static str,
    simulated: Duration,
    messages: u64,
    /// Median over all rounds except the warm-up.
    cpu_time: Duration,
}

impl Row {
    fn messages_per_second(&self) -> f64 {
        self.messages as f64 / self.cpu_time.as_secs_f64()
    }
}

fn measure(
    name: &'static str,
    simulated: Duration,
    run: impl Fn(Duration) -> u64,
) -> Result<Row, String> {
    let mut messages = 0;
    let mut times = Vec::new();
    for round in 0..=ROUNDS {
        let start = ThreadTime::now();
        messages = run(simulated);
        if round > 0 {
            times.push(start.elapsed());
        }
    }

    // One request and one response per follower and interval.
    let expected = simulated.as_micros() / HEARTBEAT_INTERVAL.as_micros() * 2 * (NODES as u128 - 1);
    let deviation = u128::from(messages).abs_diff(expected);
    if deviation * 100 > expected * TOLERANCE_PERCENT {
        return Err(format!(
            "{name}: {messages} messages arrived instead of about {expected}"
        ));
    }

    times.sort();
    Ok(Row {
        name,
        simulated,
        messages,
        cpu_time: times[ROUNDS / 2],
    })
}

/// Runs the workload in each simulator and prints the throughput. Fails if a simulator's message
/// count is more than 2% off the expected one.
pub fn print() -> Result<(), String> {
    println!("five nodes, a heartbeat and its response every 50 ms; CPU time of one thread\n");
    println!(
        "{:<44} {:>10} {:>14} {:>14} {:>8}",
        "simulator", "messages", "messages/s", "x real time", "ratio"
    );

    let hour = Duration::from_secs(3_600);
    let five_minutes = Duration::from_secs(300);
    let ours = if cfg!(feature = "monitor") {
        "raftworks: Raft, disks, all checks"
    } else {
        "raftworks: without the step monitor"
    };
    let rows = [
        measure(ours, hour, raftworks::idle)?,
        measure("madsim 0.2.34: messages only", hour, baselines::madsim)?,
        measure(
            "turmoil 0.7.2: UDP messages only",
            five_minutes,
            baselines::turmoil,
        )?,
    ];

    for row in &rows {
        println!(
            "{:<44} {:>10} {:>14.0} {:>14.0} {:>8.2}",
            row.name,
            row.messages,
            row.messages_per_second(),
            row.simulated.as_secs_f64() / row.cpu_time.as_secs_f64(),
            rows[0].messages_per_second() / row.messages_per_second()
        );
    }
    println!("\nratio: the throughput of raftworks divided by that of the simulator\n");
    Ok(())
}
