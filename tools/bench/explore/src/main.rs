//! Bounded model checking of the Raft core.
//!
//! Visits every reachable state of a cluster of up to three servers. Crashes lose pending disk
//! writes, and the network loses, duplicates and reorders messages. Five safety properties are
//! checked in each state. Some cases, such as those with membership changes, also check that a
//! leader can still be elected. `--all` adds the larger cases, some of which are limited to a
//! maximum number of steps.
//!
//! The transitions run the production code, so there is no separate specification of Raft.
//! [`node`] models a server and its disk, [`model`] adds the network and the transitions, and
//! [`cases`] lists the bounds to check the model within.

mod cases;
mod fingerprint;
mod model;
mod node;
mod properties;

use std::process::ExitCode;
use std::time::Instant;

use stateright::{Checker, Expectation, Model};

use crate::cases::{Case, cases};
use crate::model::Bounds;
use crate::node::DiskMode;

fn main() -> ExitCode {
    let all = match std::env::args().nth(1).as_deref() {
        None => false,
        Some("--all") => true,
        Some(_) => {
            eprintln!("usage: explore [--all]");
            return ExitCode::from(2);
        }
    };

    let mut passed = true;
    for case in cases().into_iter().filter(|case| all || !case.large) {
        passed &= explore(&case).is_empty();
    }
    passed &= run_control();

    if passed {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// Runs the positive control: the checker must find a violation of Election Safety if disks
/// acknowledge writes too early. Returns whether it does.
fn run_control() -> bool {
    let control = Case {
        name: "control: disks that acknowledge writes before persisting them",
        bounds: Bounds {
            elected: false,
            terms: 1,
            crashes: 1,
            disk_mode: DiskMode::Lying,
            ..Bounds::MINIMAL
        },
        large: false,
        max_steps: None,
    };

    let is_violated = explore(&control).contains(&"Election Safety");
    if !is_violated {
        println!("the control failed to violate Election Safety");
    }
    is_violated
}

/// Checks one case, prints statistics and returns the names of the violated properties.
fn explore(case: &Case) -> Vec<&'static str> {
    println!("{}", case.name);
    let start = Instant::now();

    let checker = case.bounds.clone().checker();
    let checker = match case.max_steps {
        // A parallel search may first reach a state by a longer path, so a depth limit needs a
        // single thread. Stateright's depth counts states, not steps, and the states at the limit
        // are not checked, hence the 2.
        Some(steps) => {
            println!("  limited to {steps} steps");
            checker.threads(1).target_max_depth(steps + 2)
        }
        None => checker.threads(std::thread::available_parallelism().map_or(1, usize::from)),
    };

    let checker = checker.spawn_bfs().join();
    println!(
        "  {} states, {} unique, depth {}, in {:.0} s",
        checker.state_count(),
        checker.unique_state_count(),
        checker.max_depth(),
        start.elapsed().as_secs_f64(),
    );

    let mut violated = Vec::new();
    for (name, path) in checker.discoveries() {
        let always =
            checker.model().properties().iter().any(|property| {
                property.name == name && property.expectation == Expectation::Always
            });

        let steps = path.into_actions();
        if always {
            println!(
                "  {name} is violated after {} steps: {steps:?}",
                steps.len()
            );
            violated.push(name);
        } else {
            println!("  {name}: reached after {} steps", steps.len());
        }
    }
    violated
}
