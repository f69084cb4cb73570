//! Converts between election timeout ranges and etcd's `--heartbeat-interval` and
//! `--election-timeout` flags.
//!
//! etcd takes one number for the election timeout. It rounds that number down to a multiple of the
//! heartbeat interval, and picks each timeout at random between the result and twice the result.
//! Its default of 1000 ms is therefore the range `1s..2s`.

use std::fmt;

use super::leader_crash::TimeoutRange;

/// The longest election timeout that etcd accepts.
pub const MAX_ELECTION_TIMEOUT_MS: u64 = 50_000;
/// The shortest election timeout that etcd accepts, in heartbeat intervals.
pub const MIN_HEARTBEATS: u64 = 5;

/// Values of the two flags that etcd accepts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EtcdTimers {
    heartbeat_interval_ms: u64,
    election_timeout_ms: u64,
}

impl EtcdTimers {
    /// Returns `None` if etcd would refuse to start with these values.
    pub fn new(heartbeat_interval_ms: u64, election_timeout_ms: u64) -> Option<EtcdTimers> {
        let valid_ms = heartbeat_interval_ms.checked_mul(MIN_HEARTBEATS)?..=MAX_ELECTION_TIMEOUT_MS;
        if heartbeat_interval_ms == 0 || !valid_ms.contains(&election_timeout_ms) {
            return None;
        }
        Some(EtcdTimers {
            heartbeat_interval_ms,
            election_timeout_ms,
        })
    }

    /// Returns the flags that give exactly these timers, if there are any.
    pub fn matching(heartbeat_us: u64, range: TimeoutRange) -> Option<EtcdTimers> {
        let (min_us, _) = range;
        let timers = EtcdTimers::new(heartbeat_us / 1_000, min_us / 1_000)?;
        let is_exact = heartbeat_us.is_multiple_of(1_000) && timers.range() == range;
        is_exact.then_some(timers)
    }

    /// Returns the value of `--heartbeat-interval`.
    pub fn heartbeat_interval_ms(self) -> u64 {
        self.heartbeat_interval_ms
    }

    /// Returns the value of `--election-timeout`.
    pub fn election_timeout_ms(self) -> u64 {
        self.election_timeout_ms
    }

    /// Returns the range from which etcd picks its election timeouts.
    pub fn range(self) -> TimeoutRange {
        let ticks = self.election_timeout_ms / self.heartbeat_interval_ms;
        let min_us = ticks * self.heartbeat_interval_ms * 1_000;
        (min_us, 2 * min_us)
    }
}

impl fmt::Display for EtcdTimers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "--heartbeat-interval {} --election-timeout {}",
            self.heartbeat_interval_ms, self.election_timeout_ms
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_follow_the_rules_of_etcd() {
        let range = |heartbeat, timeout| EtcdTimers::new(heartbeat, timeout).map(EtcdTimers::range);
        assert_eq!(range(100, 1_000), Some((1_000_000, 2_000_000)));
        assert_eq!(range(100, 599), Some((500_000, 1_000_000)));
        for (heartbeat, timeout) in [(100, 499), (100, 50_001), (0, 1_000), (u64::MAX, 1_000)] {
            assert_eq!(range(heartbeat, timeout), None);
        }
        assert_eq!(EtcdTimers::matching(100_000, (1_000_000, 1_500_000)), None);
    }
}
