//! Wraps the simulator in a WebAssembly module so that `cargo xtask bench` can measure its speed in
//! a browser. This build is optimized for speed. It checks all of Raft's correctness properties but
//! records no history.

use std::cell::RefCell;
use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioWorld};

const BUSY: &str = include_str!("../../../../crates/scenario/examples/busy.raft");

thread_local! {
    static WORLD: RefCell<Option<ScenarioWorld>> = const { RefCell::new(None) };
}

/// Starts a new simulation with the given seed.
#[unsafe(no_mangle)]
pub extern "C" fn reset(seed: u64) {
    let world = Scenario::parse(BUSY).ok().map(|busy| {
        let mut world = ScenarioWorld::new(Arc::new(busy), seed);
        world.omit_packets();
        world
    });
    WORLD.replace(world);
}

/// Simulates up to `events` more events. Returns the total so far, or 0 if a property was violated.
#[unsafe(no_mangle)]
pub extern "C" fn advance(events: u32) -> u64 {
    WORLD.with_borrow_mut(|world| {
        let Some(world) = world else { return 0 };
        for _ in 0..events {
            if world.step().is_none() {
                break;
            }
        }
        if world.violations().is_empty() {
            world.events()
        } else {
            0
        }
    })
}
