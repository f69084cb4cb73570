//! Defines the metrics that an experiment can measure in any scenario, such as request latency,
//! throughput and time without a leader, and computes them from a simulation run.

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::Time;
use serde::{Deserialize, Serialize};

use super::Trial;
use super::no_measurement::Milestones;
use super::outage::{failovers, is_at_event_limit, run_to_end, trial_scenario, workload_start_us};
use super::skipped::SkippedRequests;
use super::statistics::{Sample, Statistic};

/// A quantity that is measured in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Metric {
    /// The length of each [outage](raftworks_check::downtime) that a new leader ends, in
    /// milliseconds.
    Failover,
    /// The latency of each client request, in milliseconds. It is infinite for a request that
    /// was refused, abandoned or is overdue when the run ends.
    Latency,
    /// Completed requests per second, from the time at which the clients start.
    Throughput,
}

impl Metric {
    /// All metrics.
    pub const ALL: [Metric; 3] = [Metric::Failover, Metric::Latency, Metric::Throughput];

    /// Returns the metric's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Metric::Failover => "failover",
            Metric::Latency => "latency",
            Metric::Throughput => "throughput",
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

    /// Pools the values of some trials, and withholds the statistics that
    /// [skipped requests](super::skipped) could change.
    pub fn sample(self, trials: &[Trial]) -> Sample {
        let sample = Sample::of(trials);
        let skipped = Trial::skipped_in(trials);
        match self {
            Metric::Latency => sample.withhold_above(skipped.sent_share()),
            Metric::Throughput if !skipped.offered_the_load() => sample.withhold_all(),
            Metric::Throughput | Metric::Failover => sample,
        }
    }

    /// Runs a scenario once and measures the metric.
    pub(super) fn measure(self, scenario: &Scenario, seed: u64) -> Trial {
        let scenario = trial_scenario(scenario, seed);
        let mut reached = Milestones::default();
        let start_us = workload_start_us(&scenario);
        let mut requests = Requests::default();
        let world = run_to_end(&scenario, seed, |world| {
            reached.observe(world);
            for record in world.history().just_forgotten() {
                requests.add(record, self, start_us);
            }
        });
        for record in world.history().remembered() {
            requests.add(record, self, start_us);
        }

        let seconds = end_of(&world).0.saturating_sub(start_us).max(1) as f64 / 1e6;
        let skipped = SkippedRequests::new(&world, requests.sent);
        let values = match self {
            Metric::Failover => failovers(&world).into_iter().map(to_ms).collect(),
            Metric::Latency => requests.into_latencies_ms(end_of(&world)),
            Metric::Throughput => vec![requests.completed as f64 / seconds],
        };
        Trial {
            values,
            seconds,
            reached,
            skipped,
            event_limit_at_us: is_at_event_limit(&world).then(|| world.now().0),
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

/// The outcomes of a run's requests. They outlast the history, which evicts its oldest records.
#[derive(Default)]
struct Requests {
    /// Number of requests, whatever their outcome.
    sent: u64,
    /// Number of requests that succeeded once the clients had started.
    completed: u64,
    /// The latency of each request that has ended. Kept only for [`Metric::Latency`].
    latencies_ms: Vec<f64>,
    /// The longest latency of a request that succeeded.
    slowest_us: u64,
    /// The start of each request that is still pending.
    pending: Vec<Time>,
}

impl Requests {
    fn add(&mut self, record: &OperationRecord, metric: Metric, start_us: u64) {
        self.sent += 1;
        let latency_us = match record.status {
            OperationStatus::Pending => return self.pending.push(record.invoked.time),
            OperationStatus::Completed { at, .. } => {
                self.completed += u64::from(at.time.0 >= start_us);
                Some(at.time.0.saturating_sub(record.invoked.time.0))
            }
            OperationStatus::Abandoned { .. } | OperationStatus::Failed { .. } => None,
        };

        self.slowest_us = self.slowest_us.max(latency_us.unwrap_or(0));
        if metric == Metric::Latency {
            self.latencies_ms.push(to_ms(latency_us));
        }
    }

    /// Returns the latency of each request. One that is still pending at `end` is left out, unless
    /// it has already waited more than twice as long as any that succeeded.
    fn into_latencies_ms(mut self, end: Time) -> Vec<f64> {
        for start in self.pending {
            if end.0.saturating_sub(start.0) > 2 * self.slowest_us {
                self.latencies_ms.push(f64::INFINITY);
            }
        }
        self.latencies_ms
    }
}

/// Converts a duration to milliseconds. One that never ended becomes infinite.
pub(super) fn to_ms(us: Option<u64>) -> f64 {
    us.map_or(f64::INFINITY, |us| us as f64 / 1_000.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::variant::ScenarioVariant;

    #[test]
    fn the_first_election_is_not_measured() {
        for client in ["pause 20ms", "every 5ms outstanding 1000"] {
            let measure = |metric: Metric, timeout: &str| {
                let text = format!(
                    "servers 3\nuntil 3s\nlatency 1ms\ndisk 2ms\nelection-timeout {timeout}\nclient {client}\n"
                );
                let scenario = Scenario::parse(&text).unwrap();
                Sample::from_runs((0..10).map(|seed| metric.measure(&scenario, seed).values))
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
    fn metrics_reflect_a_slower_network() {
        let text = "servers 3\nuntil 5s\nclient pause 10ms\nwhen leader after 1s crash leader\n";
        let typical = |metric: Metric, settings| {
            let scenario = ScenarioVariant::new(text, settings).unwrap().scenario;
            let runs = (0..20).map(|seed| metric.measure(&scenario, seed).values);
            Sample::from_runs(runs).get(metric.statistic())
        };

        let (near, far) = ("latency 1ms", "latency 20ms");
        assert!(typical(Metric::Latency, near) + 30.0 < typical(Metric::Latency, far));
        assert!(typical(Metric::Throughput, near) > 2.0 * typical(Metric::Throughput, far));
        assert!((100.0..400.0).contains(&typical(Metric::Failover, near)));
    }
}
