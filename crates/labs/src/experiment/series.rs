//! The units of work in an experiment. A *trial* is one simulation run with one seed, a *series* is
//! the trials of one scenario over a range of seeds, and a *batch* is a group of trials that is
//! sent to a worker.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::critical_path::LatencyBreakdown;
use super::idle_cluster::{crash_leader, watch_leader};
use super::metric::{Metric, success_share, workload_seconds};
use super::no_measurement::{milestones, progress};
use super::outage::{ElectionEnd, first_election, heartbeat_phase};
use super::statistics::Sample;

/// The measurement that is taken in a trial.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum Probe {
    /// The values of a metric.
    Metric(Metric),
    /// The values of a [`LatencyBreakdown`].
    CriticalPath,
    /// The milestones that explain a [`NoMeasurement`](super::no_measurement::NoMeasurement).
    Milestones,
    /// A score from 0 to 3 for how far a run got. It is 0 if nothing was committed. Otherwise,
    /// injecting a fault and ending with a leader each add a point.
    Progress,
    /// The share of requests that succeeded, among those that had enough time to.
    SuccessShare,
    /// The time from the end of the warm-up to the end of the run, in seconds.
    WorkloadSeconds,
    /// The failover time after [`crash_leader`], in milliseconds. It is infinite if the run ends
    /// first, or if there never was a leader to crash.
    LeaderCrash,
    /// Two values: the number of spurious timeouts, and the seconds for which a leader was watched.
    HealthyLeader,
    /// Two values for a scenario that starts without a leader: the election time in milliseconds
    /// (infinite if no leader is elected), and the number of messages sent.
    FirstElection {
        /// The event that ends the election.
        end: ElectionEnd,
        /// The time after its last heartbeat within which the old leader crashes. The scenario
        /// starts at that heartbeat, and the time until the crash is not counted.
        crash_window_us: u64,
    },
}

impl Probe {
    /// Runs one trial and returns its values.
    pub fn run(self, scenario: &Arc<Scenario>, seed: u64) -> Vec<f64> {
        match self {
            Probe::Metric(metric) => metric.measure(scenario, seed),
            Probe::CriticalPath => LatencyBreakdown::measure(scenario, seed).to_values(),
            Probe::Milestones => milestones(scenario, seed),
            Probe::Progress => vec![progress(scenario, seed)],
            Probe::SuccessShare => success_share(scenario, seed).into_iter().collect(),
            Probe::WorkloadSeconds => vec![workload_seconds(scenario, seed)],
            Probe::LeaderCrash => {
                let failover_us = crash_leader(scenario, seed).and_then(|crash| crash.failover_us);
                vec![failover_us.map_or(f64::INFINITY, |us| us as f64 / 1_000.0)]
            }
            Probe::HealthyLeader => {
                let (timed_out, watched_us) = watch_leader(scenario, seed).unwrap_or_default();
                vec![f64::from(u8::from(timed_out)), watched_us as f64 / 1e6]
            }
            Probe::FirstElection {
                end,
                crash_window_us,
            } => {
                let election = first_election(scenario, seed, end);
                let crash_ms = heartbeat_phase(seed) * (crash_window_us as f64 / 1_000.0);
                let failover_ms = election.duration_us.map_or(f64::INFINITY, |us| {
                    (us as f64 / 1_000.0 - crash_ms).max(0.0)
                });
                vec![failover_ms, election.messages as f64]
            }
        }
    }

    /// Returns the largest useful batch. Long trials go in small batches, so that all workers
    /// finish at about the same time.
    pub(super) fn max_batch_size(self) -> usize {
        match self {
            Probe::Metric(_)
            | Probe::CriticalPath
            | Probe::Milestones
            | Probe::Progress
            | Probe::SuccessShare
            | Probe::HealthyLeader => 5,
            Probe::FirstElection { .. } | Probe::LeaderCrash | Probe::WorkloadSeconds => 20,
        }
    }
}

/// The trials of one scenario, one for each seed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Series {
    /// The scenario to run.
    #[serde(with = "scenario_as_text")]
    pub scenario: Arc<Scenario>,
    /// The measurement to take.
    pub probe: Probe,
    /// The seeds to run.
    pub seeds: Range<u64>,
}

impl Series {
    /// Returns the number of trials.
    pub fn trial_count(&self) -> u64 {
        self.seeds.end.saturating_sub(self.seeds.start)
    }
}

/// The results of a series' finished trials. Cloning is cheap.
#[derive(Clone, PartialEq, Debug)]
pub struct SeriesResults {
    pub(super) by_seed: Arc<BTreeMap<u64, Vec<f64>>>,
    pub(super) trial_count: u64,
}

impl SeriesResults {
    /// Returns whether all trials have finished.
    pub fn is_complete(&self) -> bool {
        self.by_seed.len() as u64 == self.trial_count
    }

    /// Returns the seed and the values of each finished trial, ordered by seed.
    pub fn trials(&self) -> impl Iterator<Item = (u64, &[f64])> {
        let trials = self.by_seed.iter();
        trials.map(|(seed, values)| (*seed, values.as_slice()))
    }

    /// Pools the values of all trials, or returns `None` if some have not finished.
    pub fn complete_sample(&self) -> Option<Sample> {
        let runs = self.trials().map(|(_, values)| values.iter().copied());
        self.is_complete().then(|| Sample::from_runs(runs))
    }
}

/// Consecutive trials of a series: the unit of work for a thread or a Web Worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct TrialBatch {
    /// The cache ID of the series that the trials belong to.
    pub series_id: u64,
    /// The series, narrowed to the seeds of this batch.
    pub trials: Series,
}

impl TrialBatch {
    /// Runs the trials.
    pub fn run(&self) -> BatchResults {
        let Series {
            scenario,
            probe,
            seeds,
        } = &self.trials;
        BatchResults {
            series_id: self.series_id,
            trials: seeds
                .clone()
                .map(|seed| (seed, probe.run(scenario, seed)))
                .collect(),
        }
    }
}

/// The results of a [`TrialBatch`].
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct BatchResults {
    /// The [`TrialBatch::series_id`] of the batch.
    pub series_id: u64,
    /// The seed and the values of each trial.
    pub trials: Vec<(u64, Vec<f64>)>,
}

/// Serializes a scenario in the scenario language.
mod scenario_as_text {
    use std::sync::Arc;

    use raftworks_scenario::Scenario;
    use serde::de::Error as _;
    use serde::{Deserialize, Deserializer, Serializer};

    pub(super) fn serialize<S: Serializer>(scenario: &Scenario, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&scenario.to_string())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        from: D,
    ) -> Result<Arc<Scenario>, D::Error> {
        let text = String::deserialize(from)?;
        Scenario::parse(&text)
            .map(Arc::new)
            .map_err(D::Error::custom)
    }
}
