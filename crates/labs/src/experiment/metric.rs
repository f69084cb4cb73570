//! Defines the metrics that an experiment can measure in any scenario, such as request latency,
//! throughput and time without a leader, and computes them from a simulation run.

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Note, Time};
use serde::{Deserialize, Serialize};

use super::outage::{outages, run_to_end, trial_scenario, workload_start_us};
use super::statistics::Statistic;

/// A quantity that is measured in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Metric {
    /// The length of each [outage](raftworks_check::downtime) after the first election, in milliseconds.
    Failover,
    /// The latency of each client request, in milliseconds. It is infinite for a request that
    /// was refused, abandoned or is overdue when the run ends.
    Latency,
    /// Completed requests per second, from the time at which the clients start.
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
        let scenario = trial_scenario(scenario, seed);
        // Returns a total over all events, and the length of the run in seconds.
        let count = |count_in: fn(&ScenarioWorld) -> Option<usize>| {
            let mut total = 0;
            let world = run_to_end(&scenario, seed, |world| {
                total += count_in(world).unwrap_or(0);
            });
            (total as f64, end_of(&world).0.max(1) as f64 / 1e6)
        };
        match self {
            Metric::Failover => {
                let outages = outages(&scenario, seed).into_iter();
                outages.map(|us| us.map_or(f64::INFINITY, to_ms)).collect()
            }
            Metric::Latency => latencies_ms(&run_to_end(&scenario, seed, |_| {})),
            Metric::Throughput => vec![throughput(&run_to_end(&scenario, seed, |_| {}))],
            Metric::Elections => vec![count(elections_started).0],
            Metric::Messages => {
                let (total, seconds) = count(messages_sent);
                vec![total / seconds]
            }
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

/// Runs a scenario, and returns the share of its requests that succeeded, if it sent any. A
/// pending request counts as a failure once it has waited longer than the fastest one took.
pub(super) fn success_share(scenario: &Scenario, seed: u64) -> Option<f64> {
    let scenario = trial_scenario(scenario, seed);
    let world = run_to_end(&scenario, seed, |_| {});
    let mut successes_ms = latencies_ms(&world);
    successes_ms.retain(|ms| ms.is_finite());
    let Some(fastest_ms) = successes_ms.iter().copied().reduce(f64::min) else {
        return world.history().records().next().map(|_| 0.0);
    };
    let end = end_of(&world);
    let due = world.history().records().filter(|record| {
        record.ended().is_some() || to_ms(end.0.saturating_sub(record.invoked.time.0)) > fastest_ms
    });
    Some(successes_ms.len() as f64 / due.count() as f64)
}

fn throughput(world: &ScenarioWorld) -> f64 {
    let start_us = workload_start_us(world.scenario());
    let completed = world.history().records().filter(|record| {
        matches!(record.status, OperationStatus::Completed { at, .. } if at.time.0 >= start_us)
    });
    let duration_us = end_of(world).0.saturating_sub(start_us).max(1);
    completed.count() as f64 / (duration_us as f64 / 1e6)
}

/// Returns the time for which the clients of a trial send requests.
pub(super) fn workload_seconds(scenario: &Scenario, seed: u64) -> f64 {
    let start_us = workload_start_us(&trial_scenario(scenario, seed));
    (scenario.until.0 - start_us) as f64 / 1e6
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
    fn the_first_election_is_not_measured() {
        for client in ["pause 20ms", "every 5ms outstanding 1000"] {
            let measure = |metric: Metric, timeout: &str| {
                let text = format!(
                    "servers 3\nuntil 3s\nlatency 1ms\ndisk 2ms\nelection-timeout {timeout}\nclient {client}\n"
                );
                let scenario = Scenario::parse(&text).unwrap();
                Sample::from_runs((0..10).map(|seed| metric.measure(&scenario, seed)))
            };
            let (short, long) = ("150ms..300ms", "1s..2s");
            for timeout in [short, long] {
                let slowest_ms = measure(Metric::Latency, timeout).quantile(1.0);
                assert!(
                    slowest_ms < 20.0,
                    "{slowest_ms} ms with {client} and {timeout}"
                );
            }
            let ratio = measure(Metric::Throughput, long).mean()
                / measure(Metric::Throughput, short).mean();
            assert!((0.97..1.03).contains(&ratio), "{ratio} with {client}");
        }
    }

    #[test]
    fn the_warm_up_hides_no_fault_and_needs_no_entry() {
        let start_us = |lines: &str| {
            let scenario = Scenario::parse(&format!(
                "servers 3\nuntil 3s\nclient pause 20ms\n{lines}\n"
            ));
            workload_start_us(&trial_scenario(&scenario.unwrap(), 0))
        };
        assert_eq!(start_us("at 5ms partition 1 | 2 | 3\nat 2s heal"), 5_000);
        assert!((10_000..150_000).contains(&start_us("at 1ms timeout 1")));
        assert!((150_000..1_000_000).contains(&start_us("rule noop off")));
    }

    #[test]
    fn a_run_in_which_every_request_fails_has_a_success_share_of_zero() {
        let share = |text: &str| success_share(&Scenario::parse(text).unwrap(), 0);
        assert_eq!(share("until 1s\nloss 100%\nclient pause 20ms\n"), Some(0.0));
        assert_eq!(share("until 1s\nloss 100%\n"), None);
    }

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
