//! Prints the events per second on one thread. The optional argument is the number of seeds.

use raft_io_adapter::RaftIo;
use raftworks_harness::{Harness, RaftNode};

fn main() {
    let seeds = match std::env::args().nth(1) {
        Some(text) => text.parse().expect("expected a number of seeds"),
        None => 5_000,
    };

    let report = Harness::new::<RaftIo>()
        .seeds(0..seeds)
        .threads(1)
        .fail_fast(true)
        .count_failures();
    assert_eq!(report.error(), None);

    let rate = report.events() as f64 / report.elapsed().as_secs_f64();
    println!("{}: {rate:.0} events/s", RaftIo::NAME);
}
