//! Detects timer settings that make elections unstable.

use raftworks_sim::World;

use super::Consequence;
use super::hint_values::{min_election_timeout_us, vote_us};

/// Returns a warning if the timer settings are likely to cause repeated elections.
pub fn timer_warning(world: &World) -> Option<TimerWarning> {
    let min_timeout = min_election_timeout_us(world);
    if world.settings().heartbeat_us * 2 > min_timeout {
        return Some(TimerWarning::Heartbeat);
    }
    let is_slow = Consequence::round_trip(world).is_warning();
    is_slow.then(|| TimerWarning::RoundTrip {
        round_trip_us: vote_us(world),
        min_timeout_us: min_timeout,
    })
}

/// Returns whether the election timeouts differ by less than the time of a vote, so that split
/// votes can repeat for a long time.
pub fn has_narrow_timeouts(world: &World) -> bool {
    let timeout = world.settings().election_timeout;
    timeout.max_us - timeout.min_us < vote_us(world)
}

/// A reason why the timer settings may cause repeated elections.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimerWarning {
    /// The heartbeat interval is so long that a single lost heartbeat can trigger an election.
    Heartbeat,
    /// The round-trip time is so long that votes may arrive after the election timeout.
    RoundTrip {
        /// The longest round trip, including a disk write on each side.
        round_trip_us: u64,
        /// The minimum election timeout.
        min_timeout_us: u64,
    },
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn unstable_timer_settings_produce_a_warning() {
        let warning = |text: &str| timer_warning(run_of(text, 0).world());
        assert_eq!(warning("servers 3\n"), None);
        assert_eq!(
            warning("servers 3\nheartbeat 100ms\n"),
            Some(TimerWarning::Heartbeat)
        );
        assert!(matches!(
            warning("servers 3\nlatency 60ms\n"),
            Some(TimerWarning::RoundTrip { round_trip_us, .. }) if round_trip_us >= 120_000
        ));
    }
}
