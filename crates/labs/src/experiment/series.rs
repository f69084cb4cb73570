//! The units of work in an experiment: a trial is one run, and a series is many runs of one
//! scenario.

use std::ops::Range;
use std::sync::Arc;

use raftworks_scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::idle_cluster::{crash_leader, watch_leader};
use super::metric::{Metric, to_ms};
use super::no_measurement::Milestones;
use super::outage::{ElectionEnd, first_election, heartbeat_phase};
use super::skipped::SkippedRequests;

/// The measurement that is taken in a trial.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum Probe {
    /// The values of a metric.
    Metric(Metric),
    /// The failover time of an idle cluster, in milliseconds. It is infinite if the run ends
    /// first, or if there never was a leader to crash.
    LeaderCrash,
    /// The number of spurious timeouts under a healthy leader. The first one ends the run.
    HealthyLeader,
    /// The election time in a scenario that starts without a leader, in milliseconds. It is
    /// infinite if no leader is elected.
    FirstElection {
        /// The event that ends the election.
        end: ElectionEnd,
        /// The time after its last heartbeat within which the old leader crashes. The scenario
        /// starts at that heartbeat, and the time until the crash is not counted.
        crash_window_us: u64,
    },
}

/// The result of one run.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Trial {
    /// The measured values. A duration that never ended is infinite.
    pub values: Vec<f64>,
    /// The simulated time for which requests or spurious timeouts were counted.
    pub(crate) seconds: f64,
    /// The progress of a run that measured a [`Metric`].
    pub(super) reached: Milestones,
    /// The requests that the clients of such a run skipped.
    pub(super) skipped: SkippedRequests,
    /// The time at which such a run reached the limit on its events. The values end there.
    pub event_limit_at_us: Option<u64>,
}

impl Trial {
    /// Sums up the requests that the clients of some trials skipped.
    pub(crate) fn skipped_in(trials: &[Trial]) -> SkippedRequests {
        trials.iter().map(|trial| trial.skipped).sum()
    }

    fn single(value: f64) -> Trial {
        Trial {
            values: vec![value],
            ..Trial::default()
        }
    }
}

impl Probe {
    fn run(self, scenario: &Arc<Scenario>, seed: u64) -> Trial {
        match self {
            Probe::Metric(metric) => metric.measure(scenario, seed),
            Probe::LeaderCrash => Trial::single(to_ms(crash_leader(scenario, seed))),
            Probe::HealthyLeader => {
                // A run without a leader adds neither timeouts nor time to the measured rate.
                let observation = watch_leader(scenario, seed).unwrap_or_default();
                Trial {
                    seconds: observation.watched_us as f64 / 1e6,
                    ..Trial::single(f64::from(observation.timed_out))
                }
            }
            Probe::FirstElection {
                end,
                crash_window_us,
            } => {
                let crash_ms = heartbeat_phase(seed) * (crash_window_us as f64 / 1_000.0);
                let elected_ms = to_ms(first_election(scenario, seed, end));
                Trial::single((elected_ms - crash_ms).max(0.0))
            }
        }
    }

    /// Returns the number of trials in a job. Short trials are batched to save messages.
    pub(super) fn batch_size(self) -> u64 {
        match self {
            Probe::Metric(_) | Probe::HealthyLeader => 1,
            Probe::FirstElection { .. } | Probe::LeaderCrash => 20,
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
    /// Runs the trials on this thread.
    pub fn run(&self) -> Vec<Trial> {
        self.seeds
            .clone()
            .map(|seed| self.probe.run(&self.scenario, seed))
            .collect()
    }

    /// Returns the number of trials.
    pub fn trial_count(&self) -> u64 {
        self.seeds.end.saturating_sub(self.seeds.start)
    }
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
