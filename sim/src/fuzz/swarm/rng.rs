//! Random numbers for the fuzzer. Each number is computed from the seed and a key that names the
//! decision, such as how many servers to create. Adding a new kind of fault therefore does not
//! change the numbers for other decisions.

use crate::rng::{KeyedRng, MILLION, Purpose};

/// Domain separator for the fuzzer's random values. The discriminants determine what every seed
/// generates, so never change or reuse one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u64)]
pub(super) enum SwarmPurpose {
    Servers = 1,
    Loss = 2,
    Duplication = 3,
    Latency = 4,
    Disk = 5,
    Clients = 6,
    ClientPause = 7,
    Options = 8,
    Lease = 9,
    Sizes = 10,
    Snapshots = 11,
    Backoff = 12,
    Priority = 13,
    Members = 14,
    Workload = 15,
    ApiUsage = 19,
    Enabled = 20,
    Weight = 21,
    Period = 22,
    Gap = 23,
    Kind = 24,
    Target = 25,
    SecondTarget = 26,
    Duration = 27,
    Detail = 28,
    Heartbeat = 29,
    Links = 30,
    FailureDomain = 31,
    Timing = 32,
    StaleLeader = 33,
    Outage = 34,
    Heterogeneous = 35,
    Recovery = 60,
}

/// The source of all random decisions for one fuzzer seed.
#[derive(Clone, Copy, Debug)]
pub(in crate::fuzz) struct SwarmRng(KeyedRng);

impl SwarmRng {
    pub(in crate::fuzz) fn new(seed: u64) -> SwarmRng {
        SwarmRng(KeyedRng(seed))
    }

    /// Returns a uniformly distributed number in `low..=high`.
    pub(super) fn between(self, purpose: SwarmPurpose, count: u64, low: u64, high: u64) -> u64 {
        self.0
            .between(Purpose::Swarm, [purpose as u64, count, 0, 0], low, high)
    }

    /// Returns a random element of `options`, which must not be empty.
    pub(super) fn choose<T: Copy>(self, purpose: SwarmPurpose, count: u64, options: &[T]) -> T {
        options[self.between(purpose, count, 0, options.len() as u64 - 1) as usize]
    }

    /// Returns `true` with a probability of `percent`%.
    pub(super) fn percent(self, purpose: SwarmPurpose, count: u64, percent: u32) -> bool {
        let chance = percent * (MILLION / 100);
        self.0
            .chance(Purpose::Swarm, [purpose as u64, count, 1, 0], chance)
    }
}
