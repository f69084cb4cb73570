//! Measures the simulator's speed with raft-rs: `cargo run --release --example events [SEEDS]`.

use raft_rs_adapter::RaftRs;
use raftworks_harness::{Harness, RaftNode};

fn main() -> Result<(), std::num::ParseIntError> {
    let seeds = match std::env::args().nth(1) {
        Some(text) => text.parse()?,
        None => 2_000,
    };

    let report = Harness::new::<RaftRs>().seeds(0..seeds).threads(1).fuzz();
    report.assert_passed();

    let rate = report.events() as f64 / report.elapsed().as_secs_f64();
    println!("{}: {rate:.0} events/s", RaftRs::NAME);
    Ok(())
}
