//! Detects timer settings that make elections unstable.

use raftworks_sim::World;

/// Returns a warning if the timer settings are likely to cause repeated elections.
pub fn timer_warning(world: &World) -> Option<TimerWarning> {
    let cluster = world.settings();
    let min_timeout = cluster.election_timeout.min_us;
    if cluster.heartbeat_us * 2 > min_timeout {
        return Some(TimerWarning::Heartbeat);
    }
    let links = world.hosts().iter().flat_map(|from| {
        let to = world.hosts().iter();
        to.filter_map(move |to| world.link(from.id(), to.id()))
    });
    let slowest = links.map(|link| link.settings.latency.max_us).max()?;
    let round_trip_us = 2 * slowest + 2 * cluster.disk.max_us;
    (round_trip_us * 2 > min_timeout).then_some(TimerWarning::RoundTrip {
        round_trip_us,
        min_timeout_us: min_timeout,
    })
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
