//! Recommends election timeouts for a network.
//!
//! The shortest timeout is calculated: it must cover enough consecutive lost or late heartbeats
//! that there is at most one spurious election per year. The width of the range is found by
//! simulation, as the candidate with the lowest mean failover time.

use std::ops::RangeInclusive;

use raftworks_sim::world::settings::DistributionShape;
use raftworks_sim::{Action, DelayDistribution, Host, LinkSettings, World};
use raftworks_view::i18n;

use super::leader_crash::{ElectionTiming, FailoverCase, FailoverResults, TimeoutRange};
use super::set_timeouts;
use crate::experiment::charts::{AxisScale, AxisUnit, CdfCurve, Chart, ChartSize, cdf_chart};
use crate::experiment::csv::{CsvWriter, format_number};
use crate::experiment::statistics::{SECONDS_PER_YEAR, Sample, median_delay_us};
use crate::experiment::{Experiment, ExperimentReport, TrialSource};
use crate::t;

/// The supported mean round-trip times.
pub const ROUND_TRIP_RANGE_US: RangeInclusive<u64> = 1..=10_000_000;
/// The supported disk latencies.
pub const DISK_RANGE_US: RangeInclusive<u64> = 1..=10_000_000;
/// The supported heartbeat intervals.
pub const HEARTBEAT_RANGE_US: RangeInclusive<u64> = 1_000..=10_000_000;
/// The supported cluster sizes.
pub const SERVER_RANGE: RangeInclusive<u64> = 3..=25;

const YEAR_US: f64 = SECONDS_PER_YEAR * 1e6;
/// The candidate widths of the timeout range, as multiples of the time that a vote takes.
const RANGE_WIDTHS: [u64; 5] = [4, 8, 12, 16, 24];
/// The message loss that is assumed even for a lossless cluster.
const MIN_LOSS: f64 = 0.001;
/// The 99th percentile of the standard normal distribution.
const Z_99: f64 = 2.33;

/// The properties of a deployment that determine suitable election timeouts.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct NetworkConditions {
    /// The mean round-trip time between servers.
    pub round_trip_us: u64,
    /// The 99th percentile of the round-trip time.
    pub round_trip_p99_us: u64,
    /// The median latency of a disk write.
    pub disk_us: u64,
    /// The heartbeat interval.
    pub heartbeat_us: u64,
    /// The fraction of messages that are lost.
    pub loss: f64,
    /// The cluster size.
    pub servers: u64,
}

impl NetworkConditions {
    /// Takes the conditions from the slowest link and the slowest disk of a cluster.
    pub fn of(world: &World) -> NetworkConditions {
        let (hosts, settings) = (world.hosts(), world.settings());
        let ids = || hosts.iter().map(Host::id);
        let pairs = ids().flat_map(|from| ids().map(move |to| (from, to)));
        let both_ways = |(a, b)| Some([world.link(a, b)?.settings, world.link(b, a)?.settings]);
        let links: Vec<[LinkSettings; 2]> = pairs.filter_map(both_ways).collect();
        let max_round_trip_us = |one_way_us: fn(LinkSettings) -> u64| {
            let round_trips = links
                .iter()
                .map(|[there, back]| one_way_us(*there) + one_way_us(*back));
            round_trips.max().unwrap_or(0)
        };
        let round_trip_us = max_round_trip_us(|link| median_delay_us(link.latency));
        let disks_us = hosts
            .iter()
            .map(|host| median_delay_us(host.disk().latency().unwrap_or(settings.disk)));
        let loss_ppm = links
            .iter()
            .map(|[there, _]| there.loss_ppm)
            .max()
            .unwrap_or(0);
        let clamp =
            |value: u64, range: RangeInclusive<u64>| value.clamp(*range.start(), *range.end());
        NetworkConditions {
            round_trip_us: clamp(round_trip_us, ROUND_TRIP_RANGE_US),
            round_trip_p99_us: max_round_trip_us(latency_p99_us).max(round_trip_us).max(1),
            disk_us: clamp(disks_us.max().unwrap_or(0), DISK_RANGE_US),
            heartbeat_us: clamp(settings.heartbeat_us, HEARTBEAT_RANGE_US),
            loss: (f64::from(loss_ppm) / 1e6).max(MIN_LOSS),
            servers: clamp(hosts.len() as u64, SERVER_RANGE),
        }
    }

    /// Returns ranges of several widths that start at the shortest timeout with at most one
    /// spurious election per year. Returns none if too many messages are lost.
    pub fn candidates(&self) -> Vec<TimeoutRange> {
        let Some(misses) = (1..=100).find(|&misses| self.spurious_per_year(misses) <= 1.0) else {
            return Vec::new();
        };
        let round_up_to_ms = |us: u64| us.div_ceil(1_000).max(1) * 1_000;
        let min_us = round_up_to_ms(misses * self.heartbeat_us + self.round_trip_p99_us);
        let vote_us = self.round_trip_us + 2 * self.disk_us;
        RANGE_WIDTHS
            .map(|width| (min_us, min_us + round_up_to_ms(width * vote_us)))
            .into()
    }

    /// Returns the number of consecutive heartbeats that a follower must miss to time out.
    pub(super) fn misses_until_timeout(&self, (min_us, _): TimeoutRange) -> u64 {
        min_us.saturating_sub(self.round_trip_p99_us) / self.heartbeat_us.max(1)
    }

    /// Returns an upper bound on spurious elections per year, if it takes `misses` consecutive
    /// missed heartbeats to time out. A heartbeat is missed if it is lost or slower than the 99th
    /// percentile, and each heartbeat to each follower may start such a streak.
    fn spurious_per_year(&self, misses: u64) -> f64 {
        let misses = i32::try_from(misses).unwrap_or(i32::MAX);
        let streak_probability = (self.loss + 0.01).min(1.0).powi(misses);
        let followers = self.servers.saturating_sub(1) as f64;
        followers * YEAR_US / self.heartbeat_us.max(1) as f64 * streak_probability
    }

    fn case(&self, election_timeout: TimeoutRange) -> FailoverCase {
        let timing = ElectionTiming {
            election_timeout,
            round_trip_us: self.round_trip_us,
            disk_us: self.disk_us,
        };
        timing.case(self.heartbeat_us)
    }
}

/// Estimates the 99th percentile of a link's one-way latency.
fn latency_p99_us(link: LinkSettings) -> u64 {
    let DelayDistribution { min_us, max_us, .. } = link.latency;
    let latency_us = match link.latency.shape {
        DistributionShape::Uniform => max_us,
        // The bounds of a log-normal delay are one standard deviation from its median.
        DistributionShape::LogNormal => {
            let deviation = (max_us as f64 / min_us.max(1) as f64).sqrt();
            (median_delay_us(link.latency) as f64 * deviation.powf(Z_99)) as u64
        }
    };
    let stragglers_reach_p99 = link.straggler_ppm >= 10_000;
    let straggler_us = if stragglers_reach_p99 {
        link.straggler.max_us
    } else {
        0
    };
    latency_us + link.jitter_us + straggler_us
}

/// The experiment that picks the timeout range with the lowest mean failover time.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutSearch {
    /// The network and disk conditions to simulate.
    pub conditions: NetworkConditions,
    /// The ranges to choose from. Ranges that give an invalid scenario are skipped.
    pub candidates: Vec<TimeoutRange>,
    /// The range that is in use, which is measured for comparison.
    pub current: Option<TimeoutRange>,
}

/// The result of a [`TimeoutSearch`].
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutReport {
    /// The network and disk conditions that were simulated.
    pub conditions: NetworkConditions,
    /// The best candidate.
    pub best: TimeoutAssessment,
    /// The assessment of the range in use, if it was measured.
    pub current: Option<TimeoutAssessment>,
}

/// The behavior of a cluster with one timeout range.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutAssessment {
    /// The election timeout range that was assessed.
    pub election_timeout: TimeoutRange,
    /// An upper bound on the elections per year that happen although the leader is healthy.
    pub spurious_per_year: f64,
    /// The failover times after a crash of the leader.
    pub failover_ms: Sample,
}

impl Experiment for TimeoutSearch {
    type Report = TimeoutReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<TimeoutReport> {
        let conditions = self.conditions;
        let is_valid = |range: &TimeoutRange| conditions.case(*range).series(None).is_ok();
        let current = self.current.filter(is_valid);
        let candidates = self.candidates.iter().copied().filter(is_valid);
        let ranges: Vec<TimeoutRange> = current.into_iter().chain(candidates).collect();
        let cases = ranges.iter().map(|range| conditions.case(*range)).collect();
        let results = FailoverResults::request(cases, None, trials)?;
        if !results.iter().all(|it| it.is_complete) {
            return None;
        }
        let mut assessments =
            ranges
                .into_iter()
                .zip(results)
                .map(|(range, results)| TimeoutAssessment {
                    election_timeout: range,
                    spurious_per_year: conditions
                        .spurious_per_year(conditions.misses_until_timeout(range)),
                    failover_ms: results.times_ms,
                });
        let current = current.and_then(|_| assessments.next());
        let best =
            assessments.min_by(|a, b| a.failover_ms.mean().total_cmp(&b.failover_ms.mean()))?;
        Some(TimeoutReport {
            conditions,
            best,
            current,
        })
    }
}

impl TimeoutReport {
    /// Returns whether the cluster already uses the best range.
    pub fn is_best_in_use(&self) -> bool {
        let current = self.current.as_ref();
        current.is_some_and(|it| it.election_timeout == self.best.election_timeout)
    }

    /// Returns the actions that switch a cluster to the best range, or `None` if it is in use.
    pub fn actions(&self) -> Option<Vec<Action>> {
        let actions = || set_timeouts(self.best.election_timeout, self.conditions.heartbeat_us);
        (!self.is_best_in_use()).then(actions)
    }
}

impl ExperimentReport for TimeoutReport {
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let mut curves = vec![self.best.curve(t!("timeouts-these"))];
        let current = self.current.as_ref().filter(|_| !self.is_best_in_use());
        curves.extend(current.map(|current| current.curve(t!("elections-yours-now"))));
        let values = curves.iter().flat_map(|curve| curve.sample.values());
        let scale = AxisScale::fitting(values, AxisUnit::Milliseconds);
        Some(cdf_chart(
            t!("elections-over-after"),
            "",
            &curves,
            &scale,
            size,
        ))
    }

    fn to_csv(&self) -> String {
        let mut csv =
            CsvWriter::with_header(["from", "to", "p50", "p90", "p99", "needless_a_year"]);
        for assessment in std::iter::once(&self.best).chain(&self.current) {
            let (min_us, max_us) = assessment.election_timeout;
            let range_ms = [min_us, max_us].map(|us| us as f64 / 1_000.0);
            let quantiles =
                [0.5, 0.9, 0.99].map(|fraction| assessment.failover_ms.quantile(fraction));
            let numbers = range_ms
                .into_iter()
                .chain(quantiles)
                .chain([assessment.spurious_per_year]);
            csv.row(numbers.map(format_number));
        }
        csv.finish()
    }
}

impl TimeoutAssessment {
    /// Formats the range in the current language.
    pub(super) fn range_text(&self) -> String {
        let (min_us, max_us) = self.election_timeout;
        t!(
            "elections-from-to",
            duration = i18n::duration(min_us),
            other_duration = i18n::duration(max_us)
        )
    }

    fn curve(&self, name: &str) -> CdfCurve<'_> {
        CdfCurve::new(format!("{name}: {}", self.range_text()), &self.failover_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::report_of;

    const LAN: NetworkConditions = NetworkConditions {
        round_trip_us: 500,
        round_trip_p99_us: 2_000,
        disk_us: 2_000,
        heartbeat_us: 50_000,
        loss: 0.001,
        servers: 5,
    };

    fn best_of(
        conditions: NetworkConditions,
        candidates: Vec<TimeoutRange>,
    ) -> Option<TimeoutAssessment> {
        let search = TimeoutSearch {
            conditions,
            candidates,
            current: None,
        };
        Some(report_of::<TimeoutSearch>(search)?.best)
    }

    fn recommend(conditions: NetworkConditions) -> Option<TimeoutAssessment> {
        best_of(conditions, conditions.candidates())
    }

    #[test]
    fn worse_networks_need_longer_timeouts() {
        let lan = recommend(LAN).unwrap();
        let (min_us, max_us) = lan.election_timeout;
        assert!(
            (150_000..350_000).contains(&min_us) && max_us > min_us + 10_000,
            "{lan:?}"
        );
        assert!(lan.spurious_per_year <= 1.0);
        let lossy = recommend(NetworkConditions { loss: 0.2, ..LAN }).unwrap();
        assert!(lossy.election_timeout.0 > 2 * min_us);
        let wan = NetworkConditions {
            round_trip_us: 70_000,
            round_trip_p99_us: 150_000,
            ..LAN
        };
        let wan = recommend(wan).unwrap();
        assert!(wan.election_timeout.1 - wan.election_timeout.0 > 200_000);
        assert!(wan.failover_ms.mean() > lan.failover_ms.mean());
    }

    #[test]
    fn short_timeouts_trade_spurious_elections_for_fast_failover() {
        let assess = |range| best_of(LAN, vec![range]).unwrap();
        let (short, long) = (assess((60_000, 120_000)), assess((500_000, 1_000_000)));
        assert!(short.spurious_per_year > 1_000.0 && long.spurious_per_year < 1.0);
        assert!(short.failover_ms.quantile(0.5) < long.failover_ms.quantile(0.5) / 3.0);
    }

    #[test]
    fn conditions_come_from_the_slowest_link_and_disk() {
        let text = "servers 3\nlatency 1ms..3ms\ndisk 1ms~4ms\nheartbeat 40ms\nloss 2%\n\
                    link 1 <-> 2 latency 10ms\n";
        let expected = NetworkConditions {
            round_trip_us: 20_000,
            round_trip_p99_us: 20_000,
            disk_us: 2_000,
            heartbeat_us: 40_000,
            loss: 0.02,
            servers: 3,
        };
        assert_eq!(
            NetworkConditions::of(crate::run_of(text, 0).world()),
            expected
        );
        let log_normal = LinkSettings {
            latency: DelayDistribution::log_normal(1_000, 4_000),
            ..LinkSettings::default()
        };
        let p99_us = latency_p99_us(log_normal);
        assert!((9_000..11_000).contains(&p99_us), "{p99_us}");
    }

    #[test]
    fn there_is_no_recommendation_if_all_messages_are_lost() {
        assert_eq!(recommend(NetworkConditions { loss: 1.0, ..LAN }), None);
    }
}
