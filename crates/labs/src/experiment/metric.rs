//! Defines the metrics that an experiment can measure in any scenario, such as request latency,
//! throughput and time without a leader, and computes them from a simulation run.

use std::sync::Arc;

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Effect, Note, Time};
use serde::{Deserialize, Serialize};

use super::outage::{outages, run_to_end, with_heartbeat_phase};
use super::statistics::Statistic;

/// A quantity that is measured in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Metric {
    /// The length of each [outage](raftworks_check::downtime) after the first election, in milliseconds.
    Failover,
    /// The latency of each client request, in milliseconds. It is infinite for a request that
    /// was refused, abandoned or is overdue when the run ends.
    Latency,
    /// Completed requests per second.
    Throughput,
    /// Elections per run.
    Elections,
    /// Messages sent per second.
    Messages,
}

impl Metric {
    /// All metrics.
    pub const ALL: [Metric; 5] = [
        Metric::Failover,
        Metric::Latency,
        Metric::Throughput,
        Metric::Elections,
        Metric::Messages,
    ];

    /// Returns the metric's name in URLs and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Metric::Failover => "failover",
            Metric::Latency => "latency",
            Metric::Throughput => "throughput",
            Metric::Elections => "elections",
            Metric::Messages => "messages",
        }
    }

    /// Returns whether the metric is a duration. A run yields any number of durations, but exactly
    /// one value of any other metric.
    pub fn is_duration(self) -> bool {
        matches!(self, Metric::Failover | Metric::Latency)
    }

    /// Returns whether the metric measures client requests.
    pub fn needs_requests(self) -> bool {
        matches!(self, Metric::Latency | Metric::Throughput)
    }

    /// Returns the statistic by which settings are compared.
    pub fn statistic(self) -> Statistic {
        if self.is_duration() {
            Statistic::MEDIAN
        } else {
            Statistic::Mean
        }
    }

    /// Returns whether lower values are better.
    pub fn lower_is_better(self) -> bool {
        self != Metric::Throughput
    }

    /// Runs a scenario once and returns the metric's values.
    pub fn measure(self, scenario: &Scenario, seed: u64) -> Vec<f64> {
        let scenario = Arc::new(with_heartbeat_phase(scenario, seed));
        // Returns a total over all events, and the length of the run in seconds.
        let count = |count_in: fn(&ScenarioWorld) -> Option<usize>| {
            let mut total = 0;
            let world = run_to_end(&scenario, seed, |world| {
                total += count_in(world).unwrap_or(0);
            });
            (total as f64, end_of(&world).0.max(1) as f64 / 1e6)
        };
        let per_second = |(total, seconds): (f64, f64)| vec![total / seconds];
        match self {
            Metric::Failover => {
                let outages = outages(&scenario, seed).into_iter();
                outages.map(|us| us.map_or(f64::INFINITY, to_ms)).collect()
            }
            Metric::Latency => latencies_ms(&run_to_end(&scenario, seed, |_| {})),
            Metric::Throughput => per_second(count(requests_completed)),
            Metric::Elections => vec![count(elections_started).0],
            Metric::Messages => per_second(count(messages_sent)),
        }
    }
}

/// Returns the time at which a finished run ended, which is early if it was cut short.
fn end_of(world: &ScenarioWorld) -> Time {
    let until = world.scenario().until;
    let is_cut_short =
        world.abort_reason().is_some() || world.next_time().is_some_and(|time| time <= until);
    if is_cut_short { world.now() } else { until }
}

/// Returns the latency of each request. A request that is still pending is left out, unless it has
/// already waited more than twice as long as any that succeeded.
fn latencies_ms(world: &ScenarioWorld) -> Vec<f64> {
    let since = |record: &OperationRecord, end: Time| end.0.saturating_sub(record.invoked.time.0);
    let latency_us = |record: &OperationRecord| match record.status {
        OperationStatus::Completed { at, .. } => Some(since(record, at.time)),
        _ => None,
    };
    let records = || world.history().records();
    let overdue_us = 2 * records().filter_map(latency_us).max().unwrap_or(0);
    let end = end_of(world);
    records()
        .filter(|record| record.ended().is_some() || since(record, end) > overdue_us)
        .map(|record| latency_us(record).map_or(f64::INFINITY, to_ms))
        .collect()
}

/// Runs a scenario, and returns the share of its requests that succeeded, if any did. A pending
/// request counts as a failure once it has waited longer than the fastest one took.
pub(super) fn success_share(scenario: &Scenario, seed: u64) -> Option<f64> {
    let scenario = Arc::new(with_heartbeat_phase(scenario, seed));
    let world = run_to_end(&scenario, seed, |_| {});
    let mut successes_ms = latencies_ms(&world);
    successes_ms.retain(|ms| ms.is_finite());
    let fastest_ms = successes_ms.iter().copied().reduce(f64::min)?;
    let end = end_of(&world);
    let due = world.history().records().filter(|record| {
        record.ended().is_some() || to_ms(end.0.saturating_sub(record.invoked.time.0)) > fastest_ms
    });
    Some(successes_ms.len() as f64 / due.count() as f64)
}

fn requests_completed(world: &ScenarioWorld) -> Option<usize> {
    let effects = world.last_event()?.effects.iter();
    Some(
        effects
            .filter(|effect| matches!(effect, Effect::Completed { .. }))
            .count(),
    )
}

fn elections_started(world: &ScenarioWorld) -> Option<usize> {
    let notes = world.last_event()?.notes.iter();
    Some(
        notes
            .filter(|(_, note)| matches!(note, Note::ElectionStarted { .. }))
            .count(),
    )
}

fn messages_sent(world: &ScenarioWorld) -> Option<usize> {
    Some(world.last_event()?.sent.len())
}

fn to_ms(us: u64) -> f64 {
    us as f64 / 1_000.0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::statistics::Sample;
    use crate::experiment::variant::ScenarioVariant;

    #[test]
    fn metrics_reflect_a_slower_network() {
        let text = "servers 3\nuntil 5s\nclient pause 10ms\nwhen leader after 1s crash leader\n";
        let typical = |metric: Metric, settings| {
            let scenario = ScenarioVariant::new(text, settings).unwrap().scenario;
            let runs = (0..20).map(|seed| metric.measure(&scenario, seed));
            Sample::from_runs(runs).get(metric.statistic())
        };
        let (near, far) = ("latency 1ms", "latency 20ms");
        assert!(typical(Metric::Latency, near) + 30.0 < typical(Metric::Latency, far));
        assert!(typical(Metric::Throughput, near) > 2.0 * typical(Metric::Throughput, far));
        assert!(typical(Metric::Messages, near) > typical(Metric::Messages, far));
        // One election at the start, and one after the crash.
        assert!((2.0..4.0).contains(&typical(Metric::Elections, near)));
        assert!((100.0..400.0).contains(&typical(Metric::Failover, near)));
    }
}
