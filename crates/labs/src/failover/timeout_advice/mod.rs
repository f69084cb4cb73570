//! Recommends election timeouts for a cluster.
//!
//! The shortest timeout is calculated: it must outlast enough lost or late heartbeats that there is
//! at most one spurious timeout per year. The width of the range is found by simulation, as the
//! candidate with the lowest mean failover time. The winner is then compared with the current range
//! on fresh seeds, and recommended only if it is better. Both ends of a candidate are rounded up,
//! because the inputs are estimates.
//!
//! No candidate is shorter than the timeout in use, which may allow for pauses and stalls that the
//! model does not have.

mod report;

pub use self::report::{MAX_SPURIOUS_PER_YEAR, TimeoutAdvice, TimeoutAssessment, TimeoutReport};
use super::cluster::{Cluster, MAX_TIME_US};
use super::etcd::{EtcdTimers, MIN_HEARTBEATS};
use super::leader_crash::TimeoutRange;
use super::spurious_timeouts::spurious_timeouts_per_year;
use crate::experiment::statistics::{SECONDS_PER_YEAR, Sample};
use crate::experiment::{Probe, Series, Trial};

/// The candidate widths of the timeout range, as multiples of the time that a vote takes.
const RANGE_WIDTHS: [u64; 5] = [4, 8, 12, 16, 24];
/// The limit of the search for the shortest timeout.
const MAX_MIN_TIMEOUT_MS: u64 = 60_000;
/// The message loss that a recommendation tolerates even if the cluster loses nothing.
const MIN_LOSS_PPM: u32 = 1_000;
/// The number of runs in which a healthy leader is watched.
const WATCHED_RUNS: u64 = 10;
/// The least time that those runs count for, which avoids a division by zero.
const MIN_WATCHED_SECONDS: f64 = 1e-6;

/// A function that runs series, and returns the trials of each.
pub type RunTrials = fn(&[Series]) -> Result<Vec<Vec<Trial>>, String>;

/// The experiment that looks for a better election timeout.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TimeoutSearch {
    /// The cluster to simulate.
    pub cluster: Cluster,
    /// Whether the cluster's own election timeout is in use, and is to be compared.
    pub has_current: bool,
    /// Whether to consider only ranges that etcd's flags can express. The cluster's timeout is then
    /// a lower bound even if it is not compared.
    pub for_etcd: bool,
    /// The number of crashes for each reported range. Each candidate gets half as many.
    pub crashes: u64,
}

impl TimeoutSearch {
    /// Performs the search. It fails only if `run` does.
    pub fn report(&self, run: RunTrials) -> Result<TimeoutReport, String> {
        if !self.cluster.has_quorum_without_leader() {
            return Ok(TimeoutReport {
                advice: TimeoutAdvice::NoQuorumAfterCrash,
                best: None,
                current: None,
            });
        }

        let current = if self.has_current {
            Some(self.assess(self.cluster.clone(), run)?)
        } else {
            None
        };
        let fastest = match self.fastest(&self.candidates(), run)? {
            Some(cluster) => Some(self.assess(cluster, run)?),
            None => None,
        };

        Ok(TimeoutReport::new(fastest, current))
    }

    /// Returns the cluster that the candidates are applied to. The advice for etcd includes one
    /// heartbeat interval for all servers.
    fn base_cluster(&self) -> Cluster {
        let mut cluster = self.cluster.clone();
        if self.for_etcd {
            cluster.set_heartbeat(cluster.heartbeat_us());
        }
        cluster
    }

    /// Returns the lowest minimum and maximum that shorten no voter's timeout.
    fn lower_bounds(&self) -> TimeoutRange {
        if !self.has_current && !self.for_etcd {
            return (0, 0);
        }

        let mut min_us = 0;
        let mut max_us = 0;
        for id in self.cluster.voters() {
            let config = self.cluster.settings.server_config(id);
            min_us = min_us.max(config.election_timeout_min_us);
            max_us = max_us.max(config.election_timeout_max_us);
        }
        (min_us, max_us)
    }

    /// Returns the ranges to choose from, which is none if too many heartbeats are lost or late.
    fn candidates(&self) -> Vec<TimeoutRange> {
        let poll_us = self.cluster.settings.options.poll_delay_us;
        // A vote takes a round trip, and a disk write and a poll delay at each end.
        let vote_us = self.cluster.round_trip_us() + 2 * (self.cluster.disk_us() + poll_us);

        let floor_us = vote_us.max(self.base_cluster().longest_heartbeat_us());
        let Some(safe_us) = self.shortest_safe_timeout_us(floor_us) else {
            return Vec::new();
        };

        if self.for_etcd {
            self.etcd_candidates(safe_us)
        } else {
            self.rounded_candidates(safe_us, vote_us)
        }
    }

    fn etcd_candidates(&self, safe_us: u64) -> Vec<TimeoutRange> {
        let (lowest_min_us, lowest_max_us) = self.lower_bounds();
        let min_us = safe_us.max(lowest_min_us).max(lowest_max_us.div_ceil(2));

        let heartbeat_us = self.cluster.heartbeat_us();
        let heartbeat_ms = heartbeat_us / 1_000;
        let ticks = min_us.div_ceil(heartbeat_us).max(MIN_HEARTBEATS);

        // etcd's range runs from the timeout to twice the timeout, so the way to widen it, and to
        // reduce split votes, is a longer timeout.
        [ticks, ticks * 3 / 2, ticks * 2, ticks * 4]
            .into_iter()
            .filter_map(|ticks| EtcdTimers::new(heartbeat_ms, ticks * heartbeat_ms))
            .map(EtcdTimers::range)
            .collect()
    }

    fn rounded_candidates(&self, safe_us: u64, vote_us: u64) -> Vec<TimeoutRange> {
        let (lowest_min_us, lowest_max_us) = self.lower_bounds();
        let min_us = round_up_us(safe_us).max(lowest_min_us);

        let mut ranges = Vec::new();
        for width in RANGE_WIDTHS {
            let max_us = round_up_us(min_us + width * vote_us);
            ranges.push((min_us, max_us.min(MAX_TIME_US).max(lowest_max_us)));
        }
        ranges.dedup();
        ranges
    }

    /// Finds the shortest timeout above `floor_us`, in whole milliseconds, that stays within
    /// [`MAX_SPURIOUS_PER_YEAR`]. Returns `None` if there is none up to [`MAX_MIN_TIMEOUT_MS`].
    fn shortest_safe_timeout_us(&self, floor_us: u64) -> Option<u64> {
        let mut lossy = self.base_cluster();
        lossy.change_links(|link| link.loss_ppm = link.loss_ppm.max(MIN_LOSS_PPM));
        let is_safe = |ms: u64| {
            let cluster = lossy
                .clone()
                .with_election_timeout((ms * 1_000, ms * 1_000));
            spurious_timeouts_per_year(&cluster) <= MAX_SPURIOUS_PER_YEAR
        };

        let mut too_short_ms = floor_us / 1_000;
        let mut safe_ms = MAX_MIN_TIMEOUT_MS;
        if too_short_ms >= safe_ms || !is_safe(safe_ms) {
            return None;
        }

        while too_short_ms + 1 < safe_ms {
            let ms = too_short_ms.midpoint(safe_ms);
            if is_safe(ms) {
                safe_ms = ms;
            } else {
                too_short_ms = ms;
            }
        }
        Some(safe_ms * 1_000)
    }

    /// Returns the candidate with the fewest incomplete failovers, and then the lowest mean.
    fn fastest(&self, ranges: &[TimeoutRange], run: RunTrials) -> Result<Option<Cluster>, String> {
        // The winner is assessed on other seeds, so that its luck here does not count.
        let seeds = self.crashes..self.crashes + self.crashes / 2;
        let clusters: Vec<Cluster> = ranges
            .iter()
            .map(|range| self.base_cluster().with_election_timeout(*range))
            .collect();
        let series: Vec<Series> = clusters
            .iter()
            .map(|cluster| cluster.series(Probe::LeaderCrash, seeds.clone()))
            .collect();

        let best = clusters
            .into_iter()
            .zip(run(&series)?)
            .min_by_key(|(_, trials)| {
                let sample = Sample::of(trials);
                let (complete, incomplete) = sample.values().split_at(sample.finite_count());
                (incomplete.len(), complete.iter().sum::<f64>() as u64)
            });
        Ok(best.map(|(cluster, _)| cluster))
    }

    fn assess(&self, cluster: Cluster, run: RunTrials) -> Result<TimeoutAssessment, String> {
        let results = run(&[
            cluster.series(Probe::LeaderCrash, 0..self.crashes),
            cluster.series(Probe::HealthyLeader, 0..WATCHED_RUNS),
        ])?;
        let crashed = &results[0];
        let healthy = &results[1];

        // The bound misses causes other than the network, such as a limit on the message rate.
        let timeouts: f64 = healthy.iter().flat_map(|trial| &trial.values).sum();
        let seconds: f64 = healthy.iter().map(|trial| trial.seconds).sum();
        let simulated_per_year = timeouts / seconds.max(MIN_WATCHED_SECONDS) * SECONDS_PER_YEAR;

        Ok(TimeoutAssessment {
            failover_ms: Sample::of(crashed),
            spurious_per_year: spurious_timeouts_per_year(&cluster).max(simulated_per_year),
            cluster,
        })
    }
}

/// Rounds a timeout up to whole milliseconds in the series 100, 120, …, 200, 250, …, 1000, 1200.
fn round_up_us(us: u64) -> u64 {
    let power = 10_u64.pow(us.max(1).ilog10());
    let step = if us < 2 * power { power / 5 } else { power / 2 };
    us.next_multiple_of(step.max(1_000))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::run_all;

    fn report(text: &str) -> TimeoutReport {
        let search = TimeoutSearch {
            cluster: Cluster::at_start(raftworks_scenario::Scenario::parse(text).unwrap().into()),
            has_current: true,
            for_etcd: false,
            crashes: 50,
        };
        search.report(|series| Ok(run_all(series))).unwrap()
    }

    #[test]
    fn the_advice_is_rounded_up() {
        let rounded_ms =
            [3_100, 151_000, 200_000, 401_000, 1_010_000].map(|us| round_up_us(us) / 1_000);
        assert_eq!(rounded_ms, [4, 160, 200, 450, 1_200]);

        let best = report("latency 10ms..20ms\nloss 1%").best.unwrap();
        let (min_us, max_us) = best.cluster.election_timeout();
        // From 200 ms to 1 s, timeouts are rounded to multiples of 50 ms.
        assert_eq!((min_us % 50_000, max_us % 50_000), (0, 0));
    }

    #[test]
    fn worse_networks_need_longer_timeouts() {
        let best = |text| report(text).best.unwrap().cluster.election_timeout();
        let lan = best("latency 250us");
        assert!((150_000..350_000).contains(&lan.0), "{lan:?}");
        assert!(best("latency 250us\nloss 20%").0 > 2 * lan.0);
        let wan = best("latency 35ms");
        assert!(wan.1 - wan.0 > 200_000, "{wan:?}");
    }

    #[test]
    fn the_minimum_allows_for_late_heartbeats() {
        let min_us = |more: &str| {
            let best = report(&format!("servers 3\nlatency 1ms\nloss 1%\n{more}")).best;
            best.unwrap().cluster.election_timeout().0
        };
        assert!(min_us("server 2 heartbeat 140ms") > 4 * 140_000);
        assert!(min_us("option poll-delay 50ms") >= min_us("") + 50_000);
    }

    #[test]
    fn no_server_gets_a_shorter_timeout() {
        for (text, current) in [
            ("servers 3\nelection-timeout 1s", (1_000_000, 1_000_000)),
            ("loss 5%\nelection-timeout 150ms..2s", (150_000, 2_000_000)),
            (
                "loss 5%\nserver 2 election-timeout 2s..3s",
                (2_000_000, 3_000_000),
            ),
        ] {
            let advised = report(text)
                .recommended()
                .unwrap()
                .cluster
                .election_timeout();
            assert!(
                advised.0 >= current.0 && advised.1 >= current.1,
                "{text}: {advised:?}"
            );
        }
    }

    #[test]
    fn the_advice_depends_on_the_cluster() {
        for (text, advice) in [
            ("servers 5", TimeoutAdvice::Keep),
            ("loss 5%", TimeoutAdvice::FewerSpuriousTimeouts),
            ("election-timeout 1s..2s", TimeoutAdvice::Keep),
            (
                "servers 3\nelection-timeout 1s",
                TimeoutAdvice::FasterFailover,
            ),
            ("servers 2", TimeoutAdvice::NoQuorumAfterCrash),
            (
                "members 1 2 3 quorums 3 1",
                TimeoutAdvice::NoQuorumAfterCrash,
            ),
            ("servers 3\nloss 100%", TimeoutAdvice::Unreliable),
            (
                "servers 3\nserver 2 campaign off\nserver 3 campaign off",
                TimeoutAdvice::NoFailover,
            ),
        ] {
            assert_eq!(report(text).advice, advice, "{text}");
        }
    }
}
