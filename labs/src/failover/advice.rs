//! Which election timeouts suit a network and its disks?

use std::ops::RangeInclusive;

use raftworks_sim::settings::Distribution;
use raftworks_sim::{Host, LinkSettings, Span, World};

use crate::failover::presets::{Line, Outcome, Timing};
use crate::quorum::placement::middle;

/// How a cluster is connected, in microseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Conditions {
    /// To another server and back, on average.
    pub round_trip: u64,
    /// The same for one in a hundred messages: most are quicker.
    pub slow_round_trip: u64,
    /// The median of a write to disk.
    pub disk: u64,
    /// How often a leader says that it is there.
    pub heartbeat: u64,
    /// Which part of all messages is lost.
    pub loss: f64,
    /// How many servers there are.
    pub servers: u64,
}

/// What suits them.
#[derive(Clone, PartialEq, Debug)]
pub struct Advice {
    /// From when to when a follower should lose its patience, in microseconds.
    pub election_timeout: (u64, u64),
    /// At most so many elections a year happen although the leader is well.
    pub needless_a_year: f64,
    /// How long the cluster is without a leader when one crashes.
    pub without_leader: Outcome,
}

const YEAR_US: f64 = 365.25 * 24.0 * 3_600.0 * 1e6;
/// How many times as long as a vote takes the timeouts may differ: what is best is tried.
const WIDTHS: [u64; 5] = [4, 8, 12, 16, 24];

/// The round trips, writes and heartbeats that there can be, in microseconds.
pub const ROUND_TRIPS: RangeInclusive<u64> = 1..=10_000_000;
/// See [`ROUND_TRIPS`].
pub const DISKS: RangeInclusive<u64> = 1..=10_000_000;
/// See [`ROUND_TRIPS`].
pub const HEARTBEATS: RangeInclusive<u64> = 1_000..=10_000_000;
/// How many servers there can be.
pub const SERVERS: RangeInclusive<u64> = 3..=25;

/// A thousand crashes of a leader that says so often that it is there: what the page measures,
/// and the command line repeats.
pub fn crash(timing: Timing, heartbeat: u64) -> Line {
    let (from, to) = timing.election_timeout;
    // Whom ten elections do not help, nothing does.
    let until_s = (10 * to / 1_000_000).max(20);
    timing.line(
        heartbeat,
        Span::between(from, to).to_string(),
        1_000,
        until_s,
    )
}

/// More messages than these are lost in any network.
const LEAST_LOSS: f64 = 0.001;

/// What one in a hundred messages takes.
fn slow(link: LinkSettings) -> u64 {
    let Span { min_us, max_us, .. } = link.latency;
    let latency = match link.latency.shape {
        Distribution::Uniform => max_us,
        // One in a hundred is so many times as far from the middle as one in six.
        Distribution::LogNormal => {
            let apart = (max_us as f64 / min_us.max(1) as f64).sqrt();
            (middle(link.latency) as f64 * apart.powf(2.33)) as u64
        }
    };
    let is_often = link.straggler_ppm >= 10_000;
    let more = if is_often { link.straggler.max_us } else { 0 };
    latency + link.jitter_us + more
}

impl Conditions {
    /// Those of a cluster: of its slowest connection, and of its slowest disk.
    pub fn of(world: &World) -> Conditions {
        let (hosts, settings) = (world.hosts(), world.settings());
        let ids = || hosts.iter().map(Host::id);
        let pairs = ids().flat_map(|from| ids().map(move |to| (from, to)));
        let both = |(from, to)| {
            Some([
                world.link(from, to)?.settings,
                world.link(to, from)?.settings,
            ])
        };
        let links: Vec<[LinkSettings; 2]> = pairs.filter_map(both).collect();
        let slowest = |takes: fn(LinkSettings) -> u64| {
            let trips = links
                .iter()
                .map(|both| both.iter().copied().map(takes).sum());
            trips.max().unwrap_or(0)
        };
        let disks = hosts
            .iter()
            .map(|host| middle(host.disk().takes().unwrap_or(settings.disk)));
        let loss = links
            .iter()
            .map(|[there, _]| there.loss_ppm)
            .max()
            .unwrap_or(0);
        let round_trip: u64 = slowest(|link| middle(link.latency));
        let within =
            |us: u64, bounds: RangeInclusive<u64>| us.clamp(*bounds.start(), *bounds.end());
        Conditions {
            round_trip: within(round_trip, ROUND_TRIPS),
            slow_round_trip: slowest(slow).max(round_trip).max(1),
            disk: within(disks.max().unwrap_or(0), DISKS),
            heartbeat: within(settings.heartbeat_us, HEARTBEATS),
            loss: (f64::from(loss) / 1e6).max(LEAST_LOSS),
            servers: (hosts.len() as u64).clamp(*SERVERS.start(), *SERVERS.end()),
        }
    }

    /// How many heartbeats in a row have to be missing until a follower loses its patience.
    pub fn misses(&self, election_timeout: (u64, u64)) -> u64 {
        election_timeout.0.saturating_sub(self.slow_round_trip) / self.heartbeat.max(1)
    }

    /// How many elections a year nobody needed, at most, if followers wait for so many
    /// heartbeats that are lost, or slower than all but one in a hundred. Each heartbeat to
    /// each follower may be the first of them.
    fn needless(&self, heartbeats: u64) -> f64 {
        let heartbeats = i32::try_from(heartbeats).unwrap_or(i32::MAX);
        let missed = (self.loss + 0.01).min(1.0).powi(heartbeats);
        let followers = self.servers.saturating_sub(1) as f64;
        followers * YEAR_US / self.heartbeat.max(1) as f64 * missed
    }

    /// The crashes that show how these election timeouts do, in microseconds.
    pub fn crashes(&self, election_timeout: (u64, u64)) -> Line {
        let timing = Timing {
            election_timeout,
            round_trip: self.round_trip,
            disk: self.disk,
        };
        crash(timing, self.heartbeat)
    }

    /// What there is to say of these election timeouts, once the crashes were measured.
    pub fn advise(&self, election_timeout: (u64, u64), without_leader: Outcome) -> Advice {
        Advice {
            election_timeout,
            needless_a_year: self.needless(self.misses(election_timeout)),
            without_leader,
        }
    }

    /// How these election timeouts do, in microseconds. The leader's heartbeats have to be closer
    /// together than the shortest one.
    pub fn judge(&self, election_timeout: (u64, u64)) -> Option<Advice> {
        let line = self.crashes(election_timeout);
        let scenario = line.scenario().ok()?;
        let crashes = (0..line.runs).map(|run| line.run(&scenario, run));
        Some(self.advise(election_timeout, Outcome::of(crashes)))
    }

    /// The shortest timeouts that cause at most one needless election a year, more and less far
    /// apart. None if too much is lost for that.
    pub fn candidates(&self) -> Vec<(u64, u64)> {
        let heartbeats = (1..=100).find(|&count| self.needless(count) <= 1.0);
        let shortest = heartbeats.map(|count| count * self.heartbeat + self.slow_round_trip);
        let vote = self.round_trip + 2 * self.disk;
        // Nobody sets them more exactly than to a millisecond.
        let round = |us: u64| us.div_ceil(1_000).max(1) * 1_000;
        let apart = |shortest: u64| {
            let shortest = round(shortest);
            WIDTHS.map(|width| (shortest, shortest + round(width * vote)))
        };
        shortest.into_iter().flat_map(apart).collect()
    }

    /// The best of the candidates. None if too much is lost for any.
    pub fn advice(&self) -> Option<Advice> {
        let all = self.candidates().into_iter();
        quickest(all.filter_map(|timeout| self.judge(timeout)))
    }
}

/// With which of these a cluster is without a leader for the shortest time, on average.
pub fn quickest(all: impl IntoIterator<Item = Advice>) -> Option<Advice> {
    let mean = |advice: &Advice| advice.without_leader.took.mean();
    all.into_iter().min_by(|a, b| mean(a).total_cmp(&mean(b)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NEAR: Conditions = Conditions {
        round_trip: 500,
        slow_round_trip: 2_000,
        disk: 2_000,
        heartbeat: 50_000,
        loss: 0.001,
        servers: 5,
    };

    #[test]
    fn worse_networks_need_more_patience() {
        let near = NEAR.advice().unwrap();
        let (from, to) = near.election_timeout;
        assert!(
            (150_000..350_000).contains(&from) && to > from + 10_000,
            "{near:?}"
        );
        assert!(near.needless_a_year <= 1.0);
        let lossy = Conditions { loss: 0.2, ..NEAR }.advice().unwrap();
        assert!(lossy.election_timeout.0 > 2 * from);
        let far = Conditions {
            round_trip: 70_000,
            slow_round_trip: 150_000,
            ..NEAR
        };
        let far = far.advice().unwrap();
        assert!(far.election_timeout.1 - far.election_timeout.0 > 200_000);
        assert!(far.without_leader.took.mean() > near.without_leader.took.mean());
    }

    #[test]
    fn ones_own_timeouts_are_judged() {
        let judge = |from, to| NEAR.judge((from, to)).unwrap();
        let (hasty, patient) = (judge(60_000, 120_000), judge(500_000, 1_000_000));
        assert!(hasty.needless_a_year > 1_000.0 && patient.needless_a_year < 1.0);
        let median = |advice: &Advice| advice.without_leader.took.quantile(0.5);
        assert!(median(&hasty) < median(&patient) / 3.0);
    }

    #[test]
    fn a_cluster_has_the_conditions_of_its_slowest_parts() {
        let text = "servers 3\nlatency 1ms..3ms\ndisk 1ms~4ms\nheartbeat 40ms\nloss 2%\nlink 1 <-> 2 latency 10ms\n";
        let scenario = raftworks_sim::Scenario::parse(text).unwrap();
        let own = Conditions::of(&World::new(std::sync::Arc::new(scenario), 1));
        let expected = Conditions {
            round_trip: 20_000,
            slow_round_trip: 20_000,
            disk: 2_000,
            heartbeat: 40_000,
            loss: 0.02,
            servers: 3,
        };
        assert_eq!(own, expected);
        // One in a hundred log-normal messages is later than this, and few are much later.
        let wide = LinkSettings {
            latency: Span::around(1_000, 4_000),
            ..LinkSettings::default()
        };
        assert!((9_000..11_000).contains(&slow(wide)), "{}", slow(wide));
    }

    #[test]
    fn nothing_helps_where_nothing_arrives() {
        assert_eq!(Conditions { loss: 1.0, ..NEAR }.advice(), None);
    }
}
