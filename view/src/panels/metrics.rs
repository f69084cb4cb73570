//! Time-series charts of a run: leadership, availability, commit latency, election rate and message
//! rate.
//!
//! Each event is counted once, into a fixed-width time bucket, so its cost does not depend on the
//! length of the run. The latency and rate charts are drawn from these buckets.

use std::fmt::Write as _;

use raftworks_sim::{EventFlags, EventTag, LeaderChange, Run, Time};

use crate::i18n::{decimal, duration};
use crate::markup::number::{Fixed, tenths};
use crate::timeline::WIDTH;
use crate::{describe, t};

/// Height of a chart, in SVG units.
pub const HEIGHT: f64 = 40.0;
/// Target number of columns in a chart.
const COLUMNS: u64 = 150;
/// Initial width of a bucket, in microseconds.
const INITIAL_BUCKET_US: u64 = 20_000;
/// Maximum number of buckets. Beyond it, adjacent pairs are merged.
const MAX_BUCKETS: usize = 20_000;
/// Length of the trailing window over which the current value is computed.
const CURRENT_WINDOW_US: u64 = 1_000_000;
const MINUTE_US: f64 = 60_000_000.0;

/// Counters for one interval of virtual time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct Bucket {
    messages: u32,
    elections: u32,
    commits: u32,
    total_latency_us: u64,
}

impl Bucket {
    fn add(&mut self, other: &Bucket) {
        self.messages += other.messages;
        self.elections += other.elections;
        self.commits += other.commits;
        self.total_latency_us += other.total_latency_us;
    }
}

/// Incrementally updated counters from which the charts of a run are drawn.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MetricsCollector {
    generation: u64,
    bucket_us: u64,
    buckets: Vec<Bucket>,
    events: usize,
    commits: usize,
}

impl Default for MetricsCollector {
    fn default() -> MetricsCollector {
        MetricsCollector {
            generation: 0,
            bucket_us: INITIAL_BUCKET_US,
            buckets: Vec::new(),
            events: 0,
            commits: 0,
        }
    }
}

/// The quantity that a chart plots.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RunMetric {
    /// Fraction of time during which there is a leader.
    Leader,
    /// Fraction of time during which a write could commit.
    Availability,
    /// Mean time from appending an entry on the leader to committing it.
    Latency,
    /// Elections started per minute.
    Elections,
    /// Messages delivered or lost per minute.
    Messages,
}

/// All metrics, in display order.
const METRICS: [RunMetric; 5] = [
    RunMetric::Leader,
    RunMetric::Availability,
    RunMetric::Latency,
    RunMetric::Elections,
    RunMetric::Messages,
];

/// A chart, ready to draw.
#[derive(Clone, PartialEq, Debug)]
pub struct MetricChart {
    /// The plotted metric.
    pub metric: RunMetric,
    /// SVG path of the area under the curve.
    pub path: String,
    /// Label for the top of the y-axis.
    pub max: String,
    /// Formatted value for the last second before the playhead.
    pub current: String,
    /// Formatted value from the start of the run to the playhead.
    pub overall: String,
}

/// The charts of the metrics panel.
#[derive(Clone, PartialEq, Debug)]
pub struct MetricsView {
    /// Virtual time at the right edge of the charts, in microseconds.
    pub duration_us: u64,
    /// One chart per metric.
    pub charts: Vec<MetricChart>,
}

impl MetricsCollector {
    /// Counts the events added since the last call. Starts over if `generation` has changed.
    pub fn update(&mut self, run: &Run, generation: u64) {
        let Some(index) = run.event_index() else {
            return;
        };
        if self.generation != generation {
            *self = MetricsCollector {
                generation,
                ..MetricsCollector::default()
            };
        }
        let (summaries, commits) = (index.summaries(), index.metrics().commits());
        for summary in summaries.iter_from(self.events) {
            let message = matches!(
                summary.tag,
                EventTag::Delivered | EventTag::Lost | EventTag::ReceiverDown
            );
            let election = summary.flags.intersects(EventFlags::ELECTION);
            if message || election {
                let bucket = self.bucket(summary.time.0);
                bucket.messages += u32::from(message);
                bucket.elections += u32::from(election);
            }
        }
        self.events = summaries.len();
        for commit in commits.iter_from(self.commits) {
            if let Some(latency_us) = commit.latency_us {
                let bucket = self.bucket(commit.time.0);
                bucket.commits += 1;
                bucket.total_latency_us += latency_us;
            }
        }
        self.commits = commits.len();
    }

    fn bucket(&mut self, time_us: u64) -> &mut Bucket {
        while time_us / self.bucket_us >= MAX_BUCKETS as u64 {
            let pairs = self.buckets.chunks(2).map(|pair| {
                let mut sum = Bucket::default();
                for bucket in pair {
                    sum.add(bucket);
                }
                sum
            });
            self.buckets = pairs.collect();
            self.bucket_us *= 2;
        }
        let index = (time_us / self.bucket_us) as usize;
        if self.buckets.len() <= index {
            self.buckets.resize(index + 1, Bucket::default());
        }
        &mut self.buckets[index]
    }

    /// Returns the sum of the buckets that overlap the interval, and their total width in
    /// microseconds.
    fn sum(&self, from_us: u64, to_us: u64) -> (Bucket, f64) {
        let first = from_us / self.bucket_us;
        let last = (to_us.saturating_sub(1) / self.bucket_us).max(first);
        let mut sum = Bucket::default();
        let buckets = self.buckets.iter().skip(first as usize);
        for bucket in buckets.take((last - first + 1) as usize) {
            sum.add(bucket);
        }
        (sum, ((last - first + 1) * self.bucket_us) as f64)
    }

    /// Returns the charts for the time range `0..duration_us`, with the playhead at `now_us`. Call
    /// [`Self::update`] first.
    pub fn view(&self, run: &Run, duration_us: u64, now_us: u64) -> MetricsView {
        let changes: Vec<LeaderChange> = run.event_index().map_or_else(Vec::new, |index| {
            index.metrics().leader_changes().iter().copied().collect()
        });
        let frontier_us = run.frontier_time().0;
        let column_us = (duration_us / COLUMNS).max(self.bucket_us);
        let value = |metric: RunMetric, from_us: u64, to_us: u64| match metric {
            RunMetric::Leader => Some(leader_fraction(&changes, from_us, to_us)),
            RunMetric::Availability => {
                let downtime_us = run.downtime().between(Time(from_us), Time(to_us));
                Some(1.0 - downtime_us as f64 / (to_us - from_us).max(1) as f64)
            }
            _ => {
                let (sum, width_us) = self.sum(from_us, to_us);
                let per_minute = |count: u32| Some(f64::from(count) * MINUTE_US / width_us);
                match metric {
                    RunMetric::Latency if sum.commits == 0 => None,
                    RunMetric::Latency => {
                        Some(sum.total_latency_us as f64 / f64::from(sum.commits))
                    }
                    RunMetric::Elections => per_minute(sum.elections),
                    _ => per_minute(sum.messages),
                }
            }
        };
        let charts = METRICS.into_iter().map(|metric| {
            let columns = (0..frontier_us.div_ceil(column_us)).map(|column| {
                let from_us = column * column_us;
                let to_us = (from_us + column_us).min(frontier_us).max(from_us + 1);
                (from_us, to_us, value(metric, from_us, to_us))
            });
            let columns: Vec<_> = columns.collect();
            let values = columns.iter().filter_map(|column| column.2);
            let max = match metric {
                RunMetric::Leader | RunMetric::Availability => 1.0,
                _ => round_up(values.fold(0.0, f64::max)),
            };
            let formatted = |value: Option<f64>| {
                value.map_or(describe::NO_VALUE.to_owned(), |it| format_value(metric, it))
            };
            MetricChart {
                metric,
                path: path(&columns, max, duration_us),
                max: format_value(metric, max),
                current: formatted(value(
                    metric,
                    now_us.saturating_sub(CURRENT_WINDOW_US),
                    now_us.max(1),
                )),
                overall: formatted(value(metric, 0, now_us.max(1))),
            }
        });
        MetricsView {
            duration_us,
            charts: charts.collect(),
        }
    }
}

/// Returns the fraction of the interval during which there was a leader.
fn leader_fraction(changes: &[LeaderChange], from_us: u64, to_us: u64) -> f64 {
    let first = changes.partition_point(|it| it.time.0 <= from_us);
    let mut sum = 0;
    for index in first.saturating_sub(1)..changes.len() {
        let begins = changes[index].time.0.max(from_us);
        if begins >= to_us {
            break;
        }
        let ends = changes
            .get(index + 1)
            .map_or(to_us, |next| next.time.0.min(to_us));
        if changes[index].has_leader {
            sum += ends.saturating_sub(begins);
        }
    }
    sum as f64 / (to_us - from_us).max(1) as f64
}

/// Rounds up to 1, 2 or 5 times a power of ten.
fn round_up(max: f64) -> f64 {
    let mut step = 1.0;
    loop {
        for factor in [1.0, 2.0, 5.0] {
            if max <= step * factor {
                return step * factor;
            }
        }
        step *= 10.0;
    }
}

/// Returns the SVG path of a filled step chart.
fn path(columns: &[(u64, u64, Option<f64>)], max: f64, duration_us: u64) -> String {
    let x = |us: u64| tenths(us as f64 / duration_us.max(1) as f64 * WIDTH);
    let mut path = String::new();
    for &(from_us, to_us, value) in columns {
        let Some(value) = value.filter(|value| *value > 0.0) else {
            continue;
        };
        let y = tenths(HEIGHT - (value / max).min(1.0) * (HEIGHT - 2.0));
        let _ = write!(
            path,
            "M{} {HEIGHT}V{y}H{}V{HEIGHT}",
            x(from_us),
            x(to_us),
            HEIGHT = Fixed(HEIGHT, 0)
        );
    }
    path
}

/// Returns the title and description of a metric's chart.
pub fn chart_labels(metric: RunMetric) -> (&'static str, &'static str) {
    match metric {
        RunMetric::Leader => (
            t!("panel-chart-leader"),
            t!("panel-chart-leader.description"),
        ),
        RunMetric::Availability => (
            t!("panel-chart-availability"),
            t!("panel-chart-availability.description"),
        ),
        RunMetric::Latency => (
            t!("panel-chart-latency"),
            t!("panel-chart-latency.description"),
        ),
        RunMetric::Elections => (
            t!("panel-chart-elections"),
            t!("panel-chart-elections.description"),
        ),
        RunMetric::Messages => (
            t!("panel-chart-messages"),
            t!("panel-chart-messages.description"),
        ),
    }
}

/// Formats a value of `metric` with its unit. Fractions are shown as percentages.
fn format_value(metric: RunMetric, value: f64) -> String {
    match metric {
        RunMetric::Leader | RunMetric::Availability => decimal(value * 100.0, 1) + " %",
        RunMetric::Latency => duration(value as u64),
        RunMetric::Elections => decimal(value, 1) + "/min",
        RunMetric::Messages => decimal(value, 0) + "/min",
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Time;
    use raftworks_sim::scenario::parse_action;

    use super::*;
    use crate::run_of;

    const TEXT: &str = "servers 3\nclient pause 20ms\nat 2s partition leader | rest\nat 4s heal\nat 6s crash all\nuntil 8s\n";

    fn counted(run: &Run) -> MetricsCollector {
        let mut metrics = MetricsCollector::default();
        metrics.update(run, 0);
        metrics
    }

    #[test]
    fn incremental_and_batch_counts_agree() {
        let mut run = run_of(TEXT, 0);
        let mut incremental = MetricsCollector::default();
        for step in 1..=80 {
            run.seek_time(Time(step * 100_000));
            incremental.update(&run, 0);
            if step % 10 == 0 {
                // Seeking backwards does not change the counts.
                run.seek_time(Time(step * 10_000));
                incremental.update(&run, 0);
            }
        }
        assert_eq!(incremental, counted(&run));
        // A new generation is counted from scratch.
        run.seek_time(Time(1_000_000));
        run.act(Time(1_000_000), parse_action("crash all").unwrap());
        incremental.update(&run, 1);
        let once = MetricsCollector {
            generation: 1,
            ..counted(&run)
        };
        assert_eq!(incremental, once);
    }

    #[test]
    fn merging_buckets_preserves_counts() {
        let mut metrics = MetricsCollector::default();
        let times = (0..2_000_u64).map(|n| n * 997_123);
        for time in times {
            metrics.bucket(time).messages += 1;
        }
        assert!(metrics.buckets.len() <= MAX_BUCKETS && metrics.bucket_us > INITIAL_BUCKET_US);
        let all: u32 = metrics.buckets.iter().map(|bucket| bucket.messages).sum();
        assert_eq!(all, 2_000);
    }

    #[test]
    fn charts_reflect_partition_and_crashes() {
        let run = run_of(TEXT, 8_000_000);
        let metrics = counted(&run);
        let at = |us: u64, metric: RunMetric| {
            let view = metrics.view(&run, 8_000_000, us);
            view.charts
                .into_iter()
                .find(|it| it.metric == metric)
                .unwrap()
        };
        assert_eq!(at(2_000_000, RunMetric::Leader).current, "100 %");
        assert_eq!(at(7_500_000, RunMetric::Leader).current, "0 %");
        // The isolated leader cannot commit, so the cluster is unavailable until the others elect a
        // new one.
        let outage = run.downtime().outages().nth(1).unwrap();
        assert_eq!(outage.start, Time(2_000_000));
        let whole = at(8_000_000, RunMetric::Availability);
        let percent: f64 = whole.overall.trim_end_matches(" %").parse().unwrap();
        assert!((40.0..75.0).contains(&percent), "{percent}");
        assert_eq!(
            at(7_900_000, RunMetric::Latency).current,
            describe::NO_VALUE
        );
        assert_ne!(
            at(1_900_000, RunMetric::Latency).current,
            describe::NO_VALUE
        );
        assert!(at(1_900_000, RunMetric::Messages).path.starts_with('M'));
        let summaries = run.event_index().unwrap().summaries().iter();
        let elections = summaries
            .filter(|summary| summary.flags.intersects(EventFlags::ELECTION))
            .count() as f64;
        let formatted = at(8_000_000, RunMetric::Elections).overall;
        assert_eq!(
            formatted,
            format_value(RunMetric::Elections, elections * 60.0 / 8.0)
        );
    }

    #[test]
    fn column_count_is_bounded() {
        let run = run_of("servers 3\nclient pause 5ms\nuntil 1s\n", 60_000_000);
        let view = counted(&run).view(&run, 60_000_000, 1);
        for metric in view.charts {
            assert!(metric.path.matches('M').count() as u64 <= COLUMNS + 1);
        }
    }
}
