//! Random numbers for the fuzzer. They decide what a generated scenario contains, and play no part
//! in replaying it.

use raftworks_sim::rng::{KeyedRng, Purpose};

/// A stream of random numbers that depends only on its seed.
#[derive(Clone, Debug)]
pub(super) struct SwarmRng {
    rng: KeyedRng,
    /// Number of draws so far, which is the key of the latest one. An extra draw therefore changes
    /// all later ones.
    count: u64,
}

impl SwarmRng {
    pub(super) fn new(seed: u64) -> SwarmRng {
        SwarmRng {
            rng: KeyedRng(seed),
            count: 0,
        }
    }

    /// Returns an independent stream.
    pub(super) fn split(&mut self) -> SwarmRng {
        self.count += 1;
        SwarmRng::new(self.rng.bits(Purpose::Swarm, [self.count, 0, 0, 0]))
    }

    /// Returns a uniformly distributed number in `low..=high`.
    pub(super) fn between(&mut self, low: u64, high: u64) -> u64 {
        self.count += 1;
        let key = [self.count, 0, 0, 0];
        self.rng.between(Purpose::Swarm, key, low, high)
    }

    /// Returns a number in `low..=high`, with every order of magnitude about equally likely. `low`
    /// must be positive.
    pub(super) fn log_uniform(&mut self, low: u64, high: u64) -> u64 {
        let doublings = self.between(0, (high / low).ilog2().saturating_sub(1).into());
        let from = low << doublings;
        // The last interval also takes the remainder that is too short for another doubling.
        let to = if from * 4 > high { high } else { from * 2 };
        self.between(from, to)
    }

    /// Returns `true` with a probability of `percent`%.
    pub(super) fn percent(&mut self, percent: u64) -> bool {
        self.between(0, 99) < percent
    }

    /// Returns a random index into a list of `len` elements, or `None` if it is empty.
    pub(super) fn index(&mut self, len: usize) -> Option<usize> {
        let last = len.checked_sub(1)?;
        Some(self.between(0, last as u64) as usize)
    }

    /// Returns a random element of `options`, or `None` if there is none.
    pub(super) fn pick<T: Copy>(&mut self, options: &[T]) -> Option<T> {
        Some(options[self.index(options.len())?])
    }

    /// Returns one of a fixed list of equally likely options.
    pub(super) fn choose<T: Copy, const N: usize>(&mut self, options: [T; N]) -> T {
        options[self.between(0, N as u64 - 1) as usize]
    }

    /// Returns the value of one of the `(value, weight)` pairs, with a probability in proportion to
    /// its weight.
    pub(super) fn weighted<T: Copy>(&mut self, options: &[(T, u64)]) -> T {
        let total: u64 = options.iter().map(|&(_, weight)| weight).sum();
        let mut roll = self.between(0, total - 1);
        for &(value, weight) in options {
            if roll < weight {
                return value;
            }
            roll -= weight;
        }
        unreachable!("the roll is below the total weight")
    }

    /// Keeps each element of `all` with a probability of `percent`%.
    pub(super) fn subset<T: Copy>(&mut self, all: &[T], percent: u64) -> Vec<T> {
        all.iter()
            .copied()
            .filter(|_| self.percent(percent))
            .collect()
    }
}
