//! Measures how much memory a recorded simulation uses, and how long it takes to jump to a random
//! point in it. The recordings have 100,000 and 1,000,000 events.

use std::alloc::{GlobalAlloc, Layout, System};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use cpu_time::ThreadTime;
use raftworks_scenario::{Run, Scenario};

/// Global allocator that tracks the number of live heap bytes.
struct CountingAllocator;

static IN_USE: AtomicU64 = AtomicU64::new(0);

// SAFETY: every call is forwarded unchanged to the system allocator.
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        IN_USE.fetch_add(layout.size() as u64, Relaxed);
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        IN_USE.fetch_sub(layout.size() as u64, Relaxed);
        unsafe { System.dealloc(pointer, layout) }
    }
}

#[global_allocator]
static ALLOCATOR: CountingAllocator = CountingAllocator;

const SEEKS: usize = 200;

fn busy() -> Arc<Scenario> {
    let scenario = Scenario::parse(include_str!(
        "../../../../crates/scenario/examples/busy.raft"
    ));
    Arc::new(scenario.expect("the example is a scenario"))
}

/// Records each run, seeks to random positions in it and prints the results.
pub fn print() {
    println!("memory use and seek time of a recorded run of five busy servers\n");
    println!(
        "{:>10} {:>16} {:>18} {:>12} {:>12}",
        "events", "memory", "bytes per event", "seek p50", "seek p99"
    );

    for events in [100_000, 1_000_000] {
        let before = IN_USE.load(Relaxed);
        let mut run = Run::new(busy(), 1);
        run.seek(events);
        let bytes = IN_USE.load(Relaxed) - before;

        let times_ms = seek_times_ms(&mut run, events);
        let p50 = times_ms[SEEKS / 2];
        let p99 = times_ms[SEEKS * 99 / 100];
        println!(
            "{events:>10} {:>13.1} MB {:>18.1} {p50:>9.2} ms {p99:>9.2} ms",
            bytes as f64 / 1e6,
            bytes as f64 / events as f64,
        );
    }
}

/// Seeks to random positions among the first `events`, and returns the sorted CPU times.
fn seek_times_ms(run: &mut Run, events: u64) -> Vec<f64> {
    let mut rng_state = 12_345_u64;
    let mut times_ms = Vec::with_capacity(SEEKS);
    for _ in 0..SEEKS {
        // A linear congruential generator, whose low bits are not random enough to use.
        rng_state = rng_state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        let position = (rng_state >> 33) % events;

        let start = ThreadTime::now();
        run.seek(position);
        times_ms.push(start.elapsed().as_secs_f64() * 1e3);
    }

    times_ms.sort_by(f64::total_cmp);
    times_ms
}
