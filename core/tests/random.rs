//! Property-based tests: arbitrary input to one server, random schedules of messages, writes and
//! crashes in a cluster, and randomly diverging logs.
//!
//! The default run takes a few seconds. Set `PROPTEST_CASES` to run more cases. A failure prints
//! the shrunk schedule and the effect of each step.

mod cluster;
mod logs;
mod one_server;
mod world;

use proptest::prelude::{Strategy, any};
use proptest::test_runner::Config;
use raftworks_core::ReadKind;

/// Returns a proptest configuration that runs `count` cases, unless `PROPTEST_CASES` overrides it.
fn cases(count: u32) -> Config {
    let default = Config::default();
    let overridden = std::env::var_os("PROPTEST_CASES").is_some();
    Config {
        cases: if overridden { default.cases } else { count },
        // Failures worth keeping become named tests instead of regression files.
        failure_persistence: None,
        ..default
    }
}

fn read_kind() -> impl Strategy<Value = ReadKind> {
    any::<bool>().prop_map(|is_lease| {
        if is_lease {
            ReadKind::Lease
        } else {
            ReadKind::Index
        }
    })
}
