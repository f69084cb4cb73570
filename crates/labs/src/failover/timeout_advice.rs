//! Recommends election timeouts for a cluster.
//!
//! The shortest timeout is calculated: it must outlast enough lost or late heartbeats that there is
//! at most one spurious timeout per year. The width of the range is found by simulation, as the
//! candidate with the lowest mean failover time. The winner is then compared with the current range
//! on fresh seeds, and recommended only if it is better.

use raftworks_sim::{Action, Setting};
use raftworks_view::i18n;

use super::cluster::{Cluster, MAX_TIME_US};
use super::etcd::{EtcdTimers, MIN_HEARTBEATS};
use super::leader_crash::TimeoutRange;
use super::spurious_timeouts::spurious_timeouts_per_year;
use crate::experiment::charts::{
    AxisScale, AxisTitles, AxisUnit, Band, Bar, Chart, ChartSize, threshold_chart, with_bars,
};
use crate::experiment::csv::{CsvWriter, format_number};
use crate::experiment::statistics::{SECONDS_PER_YEAR, Sample, Statistic};
use crate::experiment::{Experiment, ExperimentReport, Probe, Series, TrialSource};
use crate::t;

/// The highest acceptable number of spurious timeouts per year.
pub const MAX_SPURIOUS_PER_YEAR: f64 = 1.0;

/// The highest ratio of median failover times that justifies a change.
const MAX_FAILOVER_RATIO: f64 = 0.9;
/// The candidate widths of the timeout range, as multiples of the time that a vote takes.
const RANGE_WIDTHS: [u64; 5] = [4, 8, 12, 16, 24];
/// The limit of the search for the shortest timeout.
const MAX_MIN_TIMEOUT_MS: u64 = 60_000;
/// The message loss that a recommendation tolerates even if the cluster loses nothing.
const MIN_LOSS_PPM: u32 = 1_000;
/// The number of runs in which a healthy leader is watched.
const WATCHED_RUNS: u64 = 10;

/// The experiment that looks for a better election timeout.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TimeoutSearch {
    /// The cluster to simulate.
    pub cluster: Cluster,
    /// Whether the cluster's own election timeout is in use, and is to be compared.
    pub has_current: bool,
    /// Whether to consider only ranges that etcd's flags can express.
    pub for_etcd: bool,
    /// The number of crashes for each reported range. Each candidate gets half as many.
    pub crashes: u64,
}

/// The conclusion of a [`TimeoutSearch`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeoutAdvice {
    /// Use the best candidate. There is no current range to compare it with.
    Use,
    /// Switch, because only the best candidate stays within [`MAX_SPURIOUS_PER_YEAR`].
    FewerSpuriousTimeouts,
    /// Switch, because the median failover time is significantly and at least 10% lower.
    FasterFailover,
    /// Keep the current range. It stays within [`MAX_SPURIOUS_PER_YEAR`], most of its failovers
    /// complete, and the best candidate is not clearly faster.
    Keep,
    /// No advice: the cluster has no quorum left once its leader has crashed.
    NoQuorumAfterCrash,
    /// No advice: no candidate stays within [`MAX_SPURIOUS_PER_YEAR`].
    Unreliable,
    /// No advice: even with the best candidate, most failovers did not complete.
    NoFailover,
}

/// The result of a [`TimeoutSearch`].
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutReport {
    /// The conclusion.
    pub advice: TimeoutAdvice,
    /// The best candidate, if there is a usable one.
    pub best: Option<TimeoutAssessment>,
    /// The range in use, if there is one.
    pub current: Option<TimeoutAssessment>,
}

/// The behavior of a cluster with one timeout range.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutAssessment {
    /// The cluster with that range.
    pub cluster: Cluster,
    /// A pessimistic estimate of how often a server times out although the leader is healthy: the
    /// calculated bound, or the simulated rate if that is higher.
    pub spurious_per_year: f64,
    /// The failover times after a crash of the leader.
    pub failover_ms: Sample,
}

impl TimeoutSearch {
    /// Returns the cluster that the candidates are applied to. The advice for etcd includes one
    /// heartbeat interval for all servers.
    fn base(&self) -> Cluster {
        let mut cluster = self.cluster.clone();
        if self.for_etcd {
            cluster.set_heartbeat(cluster.heartbeat_us());
        }
        cluster
    }

    /// Returns the ranges to choose from, which is none if too many heartbeats are lost or late.
    fn candidates(&self) -> Vec<TimeoutRange> {
        let heartbeat_us = self.cluster.heartbeat_us();
        let poll_us = self.cluster.settings.options.poll_delay_us;
        let vote_us = self.cluster.round_trip_us() + 2 * (self.cluster.disk_us() + poll_us);
        let floor_us = vote_us.max(self.base().longest_heartbeat_us());
        let Some(min_us) = self.shortest_safe_timeout_us(floor_us) else {
            return Vec::new();
        };
        if self.for_etcd {
            // The width equals the minimum, so only a longer timeout reduces split votes.
            let ticks = min_us.div_ceil(heartbeat_us).max(MIN_HEARTBEATS);
            let heartbeat_ms = heartbeat_us / 1_000;
            let timers = [ticks, ticks * 3 / 2, ticks * 2, ticks * 4]
                .map(|ticks| EtcdTimers::new(heartbeat_ms, ticks * heartbeat_ms));
            return timers
                .into_iter()
                .flatten()
                .map(EtcdTimers::range)
                .collect();
        }
        let ranges = RANGE_WIDTHS.map(|width| {
            let max_us = min_us + (width * vote_us).next_multiple_of(1_000);
            (min_us, max_us.min(MAX_TIME_US))
        });
        ranges.into()
    }

    /// Finds the shortest whole number of milliseconds above `floor_us` that is safe as a timeout.
    fn shortest_safe_timeout_us(&self, floor_us: u64) -> Option<u64> {
        let mut lossy = self.base();
        lossy.change_links(|link| link.loss_ppm = link.loss_ppm.max(MIN_LOSS_PPM));
        let is_safe = |ms: u64| {
            let cluster = lossy
                .clone()
                .with_election_timeout((ms * 1_000, ms * 1_000));
            spurious_timeouts_per_year(&cluster) <= MAX_SPURIOUS_PER_YEAR
        };
        let (mut too_short_ms, mut safe_ms) = (floor_us / 1_000, MAX_MIN_TIMEOUT_MS);
        if too_short_ms >= safe_ms || !is_safe(safe_ms) {
            return None;
        }
        while too_short_ms + 1 < safe_ms {
            let ms = too_short_ms.midpoint(safe_ms);
            *(if is_safe(ms) {
                &mut safe_ms
            } else {
                &mut too_short_ms
            }) = ms;
        }
        Some(safe_ms * 1_000)
    }

    /// Returns the candidate with the fewest incomplete failovers, and then the lowest mean.
    /// Returns `None` while trials are pending.
    fn fastest(&self, ranges: &[TimeoutRange], trials: &mut dyn TrialSource) -> Option<Cluster> {
        let with_range = |range: &TimeoutRange| self.base().with_election_timeout(*range);
        let seeds = self.crashes..self.crashes + self.crashes / 2;
        let series = ranges
            .iter()
            .map(|range| with_range(range).series(Probe::LeaderCrash, seeds.clone()));
        let mut costs = Vec::new();
        for (results, range) in trials
            .results(&series.collect::<Vec<Series>>())
            .iter()
            .zip(ranges)
        {
            let sample = results.complete_sample()?;
            let finite = sample.values().iter().filter(|ms| ms.is_finite());
            let incomplete = sample.values().len() - finite.clone().count();
            costs.push((incomplete, finite.sum::<f64>() as u64, range));
        }
        costs.into_iter().min().map(|(.., range)| with_range(range))
    }

    fn assess(&self, cluster: Cluster, trials: &mut dyn TrialSource) -> Option<TimeoutAssessment> {
        let results = trials.results(&[
            cluster.series(Probe::LeaderCrash, 0..self.crashes),
            cluster.series(Probe::HealthyLeader, 0..WATCHED_RUNS),
        ]);
        let [crashes, watched] = &results[..] else {
            return None;
        };
        // The bound misses causes other than the network, such as a limit on the message rate.
        let total = |index: usize| {
            watched
                .trials()
                .map(|(_, values)| values[index])
                .sum::<f64>()
        };
        let simulated_per_year = total(0) / total(1).max(1e-6) * SECONDS_PER_YEAR;
        Some(TimeoutAssessment {
            failover_ms: crashes
                .complete_sample()
                .filter(|_| watched.is_complete())?,
            spurious_per_year: spurious_timeouts_per_year(&cluster).max(simulated_per_year),
            cluster,
        })
    }
}

impl Experiment for TimeoutSearch {
    type Report = TimeoutReport;

    fn evaluate(&self, trials: &mut dyn TrialSource) -> Option<TimeoutReport> {
        let mut report = TimeoutReport {
            advice: TimeoutAdvice::NoQuorumAfterCrash,
            best: None,
            current: None,
        };
        if !self.cluster.has_quorum_without_leader() {
            return Some(report);
        }
        if self.has_current {
            report.current = Some(self.assess(self.cluster.clone(), trials)?);
        }
        let candidates = self.candidates();
        report.advice = TimeoutAdvice::Unreliable;
        if !candidates.is_empty() {
            let best = self.assess(self.fastest(&candidates, trials)?, trials)?;
            if !best.fails_over() {
                report.advice = TimeoutAdvice::NoFailover;
            } else if best.is_stable() {
                report.advice = compare(&best, report.current.as_ref());
                report.best = Some(best);
            }
        }
        let is_fine =
            |assessment: &TimeoutAssessment| assessment.is_stable() && assessment.fails_over();
        if report.best.is_none() && report.current.as_ref().is_some_and(is_fine) {
            report.advice = TimeoutAdvice::Keep;
        }
        Some(report)
    }
}

/// Chooses between a usable candidate and the current range.
fn compare(best: &TimeoutAssessment, current: Option<&TimeoutAssessment>) -> TimeoutAdvice {
    let Some(current) = current else {
        return TimeoutAdvice::Use;
    };
    let ratio = best
        .failover_ms
        .ratio_to(&current.failover_ms, Statistic::MEDIAN);
    if !current.fails_over() {
        TimeoutAdvice::FasterFailover
    } else if !current.is_stable() {
        TimeoutAdvice::FewerSpuriousTimeouts
    } else if ratio.is_significant() && ratio.value <= MAX_FAILOVER_RATIO {
        TimeoutAdvice::FasterFailover
    } else {
        TimeoutAdvice::Keep
    }
}

impl TimeoutAdvice {
    /// Gives the reason for the advice.
    pub fn reason(self) -> &'static str {
        match self {
            TimeoutAdvice::Use => t!("timeouts-reason-best"),
            TimeoutAdvice::FewerSpuriousTimeouts => t!("timeouts-reason-spurious"),
            TimeoutAdvice::FasterFailover => t!("timeouts-reason-faster"),
            TimeoutAdvice::Keep => t!("timeouts-reason-keep"),
            TimeoutAdvice::NoQuorumAfterCrash => t!("timeouts-reason-no-quorum"),
            TimeoutAdvice::Unreliable => t!("timeouts-reason-unreliable"),
            TimeoutAdvice::NoFailover => t!("timeouts-reason-no-failover"),
        }
    }
}

impl TimeoutReport {
    /// Returns the range to switch to, if there is one.
    pub fn recommended(&self) -> Option<&TimeoutAssessment> {
        self.best
            .as_ref()
            .filter(|_| self.advice != TimeoutAdvice::Keep)
    }

    /// Returns the actions that give `running` the recommended timers, if there are any.
    pub fn actions(&self, running: &Cluster) -> Vec<Action> {
        let recommended = self.recommended();
        recommended.map_or(Vec::new(), |assessment| {
            running.switch_timers_to(&assessment.cluster)
        })
    }

    /// Returns the per-server timers of `running` that must be removed to follow the advice.
    pub fn obsolete_overrides(&self, running: &Cluster) -> Vec<Setting> {
        let Some(chosen) = self.recommended().or(self.current.as_ref()) else {
            return Vec::new();
        };
        let (mut overrides, kept) = (running.timer_overrides(), chosen.cluster.timer_overrides());
        overrides.retain(|setting| !kept.contains(setting));
        overrides
    }

    /// Says what the advice means for the per-server timers of `running`, each of which is
    /// formatted by `name`.
    pub fn describe_overrides(
        &self,
        running: &Cluster,
        name: fn(&Setting) -> String,
    ) -> Vec<String> {
        let (obsolete, mut kept) = (self.obsolete_overrides(running), running.timer_overrides());
        kept.retain(|setting| !obsolete.contains(setting));
        let list = |settings: Vec<Setting>| {
            let lines: Vec<String> = settings.iter().map(name).collect();
            (!lines.is_empty()).then(|| lines.join("; "))
        };
        let obsolete = list(obsolete).map(|settings| t!("timeouts-remove-overrides", settings));
        let kept = list(kept).map(|settings| t!("timeouts-keep-overrides", settings));
        obsolete.into_iter().chain(kept).collect()
    }

    /// Draws how often each timeout expires spuriously, with the assessed ranges as bands.
    fn spurious_chart(&self, chosen: &TimeoutAssessment, size: ChartSize) -> Chart {
        let bands = self
            .assessments()
            .into_iter()
            .map(|(label, assessment)| Band {
                label: t!("timeouts-band", label, count = assessment.spurious_text()),
                range: assessment.range_ms(),
                rate: assessment.spurious_bound(),
            });
        let bands: Vec<Band> = bands.collect();
        let ends: Vec<f64> = bands.iter().map(|band| band.range.1).collect();
        let scale = AxisScale::from_zero(&ends, AxisUnit::Milliseconds);
        let titles = AxisTitles {
            x: scale.title(t!("timeouts-axis")),
            y: t!("timeouts-spurious-chart").to_owned(),
        };
        let rate = |ms| chosen.spurious_with_fixed_timeout(ms);
        let limit = (MAX_SPURIOUS_PER_YEAR, t!("timeouts-limit"));
        threshold_chart(&titles, &scale, rate, limit, &bands, size)
    }

    /// Returns the assessed ranges with their labels, starting with the one to use.
    pub fn assessments(&self) -> Vec<(&'static str, &TimeoutAssessment)> {
        let current = self
            .current
            .iter()
            .map(|assessment| (t!("timeouts-current"), assessment));
        match self.recommended() {
            Some(best) => std::iter::once((t!("timeouts-recommended"), best))
                .chain(current)
                .collect(),
            None => current
                .chain(
                    self.best
                        .iter()
                        .map(|assessment| (t!("timeouts-alternative"), assessment)),
                )
                .collect(),
        }
    }
}

impl ExperimentReport for TimeoutReport {
    /// Draws both sides of the trade-off: the spurious timeouts, and the failover times below them.
    fn chart(&self, size: ChartSize) -> Option<Chart> {
        let assessments = self.assessments();
        let (_, chosen) = assessments.first()?;
        let bars = assessments.iter().map(|(label, assessment)| Bar {
            label: (*label).to_owned(),
            value: assessment.failover_ms.quantile(0.5),
            text: assessment.median_failover_text(),
        });
        let bars: Vec<Bar> = bars.collect();
        let spurious = |size| self.spurious_chart(chosen, size);
        Some(with_bars(
            t!("timeouts-failover-chart"),
            &bars,
            size,
            spurious,
        ))
    }

    fn reading(&self) -> Option<String> {
        let numbers = |assessment: &TimeoutAssessment| {
            (
                assessment.spurious_text(),
                assessment.median_failover_text(),
            )
        };
        Some(match (self.recommended(), &self.current) {
            (Some(best), Some(current)) => {
                let ((count, median), (old_count, old_median)) = (numbers(best), numbers(current));
                t!(
                    "timeouts-reading-change",
                    count,
                    median,
                    old_count,
                    old_median
                )
            }
            (best, current) => {
                let chosen = best.or(current.as_ref())?;
                let (count, median) = numbers(chosen);
                t!(
                    "timeouts-reading",
                    range = chosen.range_text(),
                    count,
                    median
                )
            }
        })
    }

    fn to_csv(&self) -> String {
        let mut csv = CsvWriter::with_header([
            "min_timeout_ms",
            "max_timeout_ms",
            "p50",
            "p90",
            "p99",
            "spurious_per_year",
        ]);
        for (_, assessment) in self.assessments() {
            let range_ms = <[f64; 2]>::from(assessment.range_ms());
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
    /// Formats the spurious timeouts per year, rounded up to two significant digits.
    pub fn spurious_text(&self) -> String {
        i18n::decimal(self.spurious_bound(), 1)
    }

    fn spurious_bound(&self) -> f64 {
        let unit = 10_f64.powf(self.spurious_per_year.max(1.0).log10().floor() - 1.0);
        (self.spurious_per_year / unit).ceil() * unit
    }

    /// Formats the range.
    pub(super) fn range_text(&self) -> String {
        self.cluster.election_timeout_text()
    }

    fn range_ms(&self) -> (f64, f64) {
        let (min_us, max_us) = self.cluster.election_timeout();
        (min_us as f64 / 1_000.0, max_us as f64 / 1_000.0)
    }

    fn median_failover_text(&self) -> String {
        AxisUnit::Milliseconds.format(self.failover_ms.quantile(0.5))
    }

    /// Returns the bound on spurious timeouts per year if every timeout were `timeout_ms`, or `None`
    /// if that is not longer than the heartbeat interval.
    fn spurious_with_fixed_timeout(&self, timeout_ms: f64) -> Option<f64> {
        let us = (timeout_ms * 1_000.0) as u64;
        (us > self.cluster.longest_heartbeat_us()).then(|| {
            spurious_timeouts_per_year(&self.cluster.clone().with_election_timeout((us, us)))
        })
    }

    fn is_stable(&self) -> bool {
        self.spurious_per_year <= MAX_SPURIOUS_PER_YEAR
    }

    fn fails_over(&self) -> bool {
        self.failover_ms.quantile(0.5).is_finite()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::report_of;

    fn report(text: &str) -> TimeoutReport {
        let search = TimeoutSearch {
            cluster: Cluster::of(crate::run_of(text, 0).world()),
            has_current: true,
            for_etcd: false,
            crashes: 50,
        };
        report_of::<TimeoutSearch>(search).unwrap()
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
        assert!(min_us("option poll-delay 30ms") >= min_us("") + 30_000);
    }

    #[test]
    fn the_advice_depends_on_the_cluster() {
        for (text, advice) in [
            ("servers 5", TimeoutAdvice::Keep),
            ("loss 5%", TimeoutAdvice::FewerSpuriousTimeouts),
            ("election-timeout 1s..2s", TimeoutAdvice::FasterFailover),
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
