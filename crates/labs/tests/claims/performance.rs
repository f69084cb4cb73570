//! Checks the results of benchmarks and load tests against plain runs of the scenario.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use raftworks_check::history::OperationStatus;
use raftworks_labs::experiment::metric::Metric;
use raftworks_labs::experiment::no_measurement::NoMeasurement;
use raftworks_labs::experiment::outage::{trial_scenario, workload_start_us};
use raftworks_labs::experiment::run_all;
use raftworks_labs::experiment::variant::ScenarioVariant;
use raftworks_labs::performance::benchmark::Benchmark;
use raftworks_labs::performance::load_test::LoadTest;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::Note;

use crate::clusters::{cluster_seeds, random_cluster, random_cluster_text};

const SEEDS: Range<u64> = 0..12;

/// The totals of some runs.
#[derive(Default, Debug)]
struct Observed {
    had_leader: bool,
    committed: bool,
    crashed: bool,
    requests: usize,
    /// The total time for which the clients sent requests.
    workload_us: u64,
    /// The latency of each successful request, in ascending order.
    latencies_us: Vec<u64>,
}

fn observe(scenario: &Scenario, seeds: Range<u64>) -> Observed {
    let mut seen = Observed::default();
    for seed in seeds {
        let scenario = trial_scenario(scenario, seed);
        let mut world = ScenarioWorld::new(Arc::clone(&scenario), seed);
        while let Some(event) = world.next_event_by(scenario.until) {
            seen.committed |= event
                .notes
                .iter()
                .any(|(_, note)| matches!(note, Note::CommitAdvanced { .. }));
            seen.had_leader = seen.had_leader || world.leader().is_some();
        }

        seen.workload_us += scenario.until.0 - workload_start_us(&scenario);
        seen.crashed |= world.hosts().iter().any(|host| !host.is_up());
        for record in world.history().records() {
            seen.requests += 1;
            if let OperationStatus::Completed { at, .. } = record.status {
                seen.latencies_us.push(at.time.0 - record.invoked.time.0);
            }
        }
    }

    seen.latencies_us.sort_unstable();
    seen
}

/// Calls `check` with each cluster's seed, its text and its shortest election timeout. The runs
/// last 15 of those timeouts.
fn check_clusters(check: impl Fn(u64, &str, u64) -> Result<String, String>) {
    let mut outcomes = BTreeMap::new();
    let mut failures = Vec::new();
    for seed in cluster_seeds(6) {
        let timeout_us = random_cluster(seed).cluster.election_timeout.min_us;
        let until = format!("until {}us", 15 * timeout_us);
        let variant = ScenarioVariant::new(&random_cluster_text(seed), &until).unwrap();
        let text = variant.scenario.to_string();
        match check(seed, &text, timeout_us) {
            Ok(label) => *outcomes.entry(label).or_insert(0) += 1,
            Err(problem) => failures.push(format!("cluster {seed}: {problem}\n{text}")),
        }
    }

    println!("{outcomes:?}");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_benchmark_reports_what_happened_or_why_nothing_did() {
    check_clusters(|seed, text, timeout_us| {
        let metric = if seed % 2 == 1 {
            Metric::Latency
        } else {
            Metric::Failover
        };
        let crash = format!("at {}us crash leader", 6 * timeout_us);
        let variant = ScenarioVariant::new(text, &crash).unwrap();
        let seen = observe(&variant.scenario, SEEDS);

        let benchmark = Benchmark {
            metric,
            variants: vec![variant],
            swept: None,
            seeds: SEEDS,
        };
        let report = benchmark.report(&run_all(&benchmark.series()));
        let median_ms = report.samples[0].quantile(0.5);

        let holds = match report.failures[0] {
            Some(NoMeasurement::NoLeader { .. }) => !seen.had_leader,
            Some(NoMeasurement::NoCommit) => seen.had_leader && !seen.committed,
            Some(NoMeasurement::NoFault) => false,
            Some(NoMeasurement::FaultNotInjected) => !seen.crashed,
            Some(NoMeasurement::NoRequests) => seen.requests == 0,
            Some(NoMeasurement::NoResponses) => seen.requests > 0 && seen.latencies_us.is_empty(),
            None if metric == Metric::Latency && median_ms.is_finite() => {
                // Half of the requests succeed within the median, apart from those still in flight.
                let within = seen
                    .latencies_us
                    .partition_point(|us| *us as f64 / 1e3 <= median_ms);
                2 * within >= report.samples[0].values().len() && within > 0
            }
            None if metric == Metric::Latency => 2 * seen.latencies_us.len() < seen.requests,
            Some(NoMeasurement::NoOutage | NoMeasurement::NoRecovery) | None => seen.committed,
        };

        let label = format!("{metric:?} {:?}", report.failures[0]);
        if !holds {
            return Err(format!("{label}, median {median_ms} ms"));
        }
        Ok(label)
    });
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_rate_below_the_knee_is_served_on_fresh_seeds() {
        check_clusters(|_, text, timeout_us| {
            let mut scenario = Scenario::parse(text).unwrap();
            // A slow state machine keeps the rates, and with them the runs, small.
            let apply_us = timeout_us / 15;
            scenario.cluster.options.apply_latency.apply_us = apply_us;
            scenario.cluster.clients.clear();
            let test = LoadTest {
                scenario: Arc::new(scenario),
                seeds: 0..10,
            };

            // Rates far beyond the limit of the state machine only take time.
            let mut series = test.series();
            let useful = series
                .iter()
                .take_while(|series| {
                    series.scenario.cluster.clients[0].think_time.max_us >= apply_us / 2
                })
                .count();
            series.truncate(useful.max(1));

            let report = test.report(&run_all(&series));
            let Some(rate) = report.last_below_knee().map(|level| level.rate) else {
                return Ok(format!("overloaded: {:?}", report.failure));
            };

            let seen = observe(&test.series_at(rate).scenario, 1_000..1_050);
            let offered = rate as f64 * seen.workload_us as f64 / 1e6;
            let served = seen.latencies_us.len() as f64;
            // The margin allows for sampling error, and for the requests in flight at the end.
            if served < 0.7 * offered - 3.0 * offered.sqrt() {
                return Err(format!(
                    "{served} of {offered} requests succeed at {rate} per second"
                ));
            }
            Ok(format!("below the knee: {rate}"))
        });
    }
}
