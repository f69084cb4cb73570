//! The tests of MIT 6.5840 lab 3, written from the descriptions on the course page and run on a
//! simulated clock.
//!
//! The tests keep their original names. Each runs with several seeds, both with plain Raft and with
//! PreVote, CheckQuorum and leader stickiness. Unlike in the lab, log indexes include each leader's
//! no-op entry.

mod agreement;
mod elections;
mod net;
mod persistence;
mod snapshots;

use net::Net;
use raftworks_core::Config;

const SEEDS: u64 = 3;

fn plain(_: &mut Config) {}

fn with_extensions(config: &mut Config) {
    config.pre_vote = true;
    config.check_quorum = true;
    config.leader_stickiness = true;
}

/// Runs `test` on a fresh cluster for each seed, with and without the optional features.
fn for_each_variant(servers: u64, test: impl Fn(&mut Net)) {
    for seed in 1..=SEEDS {
        test(&mut Net::new(servers, seed, plain));
        test(&mut Net::new(servers, seed + 100, with_extensions));
    }
}

/// Returns a distinct command for each number.
fn command(number: u64) -> Vec<u8> {
    number.to_string().into_bytes()
}
