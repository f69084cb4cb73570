//! Explains why an experiment measured nothing.
//!
//! The runs are repeated with a probe that records which milestones each one reached, such as
//! electing a leader. The explanation is the first milestone that no run reached.

use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::{Action, DelayDistribution, EventKind, Host, ServerId};

use super::metric::Metric;
use super::outage::{is_fault, run_to_end, trial_scenario};
use super::statistics::Sample;
use super::{Probe, Series, TrialSource};
use crate::t;

/// The reason why none of the runs of a scenario gave a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoMeasurement {
    /// No server ever became leader.
    NoLeader {
        /// The election timeout, if all servers use the same single value.
        fixed_timeout_us: Option<u64>,
        /// Whether the scenario has faults, none of which was injected.
        missed_faults: bool,
    },
    /// There were leaders, but no entry was committed.
    NoCommit,
    /// The scenario has no step that could cause a failover.
    NoFault,
    /// The scenario has such steps, but none took effect.
    FaultNotInjected,
    /// Faults were injected, but none interrupted a working leader.
    NoOutage,
    /// Every outage lasted until the end of its run.
    NoRecovery,
    /// No request was sent.
    NoRequests,
    /// Requests were sent, but none succeeded.
    NoResponses,
}

impl NoMeasurement {
    /// Returns whether a sample lacks a usable value of its metric.
    pub fn applies_to(sample: &Sample, metric: Metric) -> bool {
        let mut values = sample.values().iter();
        match metric {
            Metric::Throughput => !values.any(|rate| *rate > 0.0),
            _ => !values.any(|value| value.is_finite()),
        }
    }

    /// Explains a sample of `series`. Returns `Some(None)` if the sample has a usable value, and
    /// `None` while the trials for the explanation are pending.
    pub fn find(
        series: &Series,
        metric: Metric,
        sample: &Sample,
        trials: &mut dyn TrialSource,
    ) -> Option<Option<NoMeasurement>> {
        if !NoMeasurement::applies_to(sample, metric) {
            return Some(None);
        }
        let milestones = Series {
            probe: Probe::Milestones,
            ..series.clone()
        };
        let results = trials.results(&[milestones]).pop()?;
        let reached = |index: usize| results.trials().any(|(_, values)| values[index] > 0.0);
        let [elected, committed, injected, requested] = [0, 1, 2, 3].map(reached);
        let has_faults = has_faults(&series.scenario);
        let reason = if metric.needs_requests() && !has_requests(&series.scenario) {
            NoMeasurement::NoRequests
        } else if !elected {
            NoMeasurement::NoLeader {
                fixed_timeout_us: fixed_timeout_us(&series.scenario),
                missed_faults: has_faults && !injected,
            }
        } else if !committed {
            NoMeasurement::NoCommit
        } else if metric.needs_requests() && requested {
            NoMeasurement::NoResponses
        } else if metric.needs_requests() {
            NoMeasurement::NoRequests
        } else if !sample.values().is_empty() {
            NoMeasurement::NoRecovery
        } else if injected {
            NoMeasurement::NoOutage
        } else if has_faults {
            NoMeasurement::FaultNotInjected
        } else {
            NoMeasurement::NoFault
        };
        results.is_complete().then_some(Some(reason))
    }

    /// Describes the reason.
    pub fn describe(self) -> String {
        match self {
            NoMeasurement::NoLeader {
                fixed_timeout_us,
                missed_faults,
            } => {
                let observation = if missed_faults {
                    t!("experiment-no-leader-no-fault")
                } else {
                    t!("experiment-no-leader")
                };
                let Some(us) = fixed_timeout_us else {
                    return observation.to_owned();
                };
                let range = DelayDistribution::between(us, 2 * us);
                [observation, " ", &t!("experiment-fixed-timeout", range)].concat()
            }
            NoMeasurement::NoCommit => t!("experiment-no-commit").to_owned(),
            NoMeasurement::NoFault => t!("experiment-no-fault").to_owned(),
            NoMeasurement::FaultNotInjected => t!("experiment-fault-not-injected").to_owned(),
            NoMeasurement::NoOutage => t!("experiment-no-outage").to_owned(),
            NoMeasurement::NoRecovery => t!("experiment-no-recovery").to_owned(),
            NoMeasurement::NoRequests => t!("experiment-no-requests").to_owned(),
            NoMeasurement::NoResponses => t!("experiment-no-responses").to_owned(),
        }
    }
}

/// Returns whether a scenario has a step that could cause a failover.
pub(crate) fn has_faults(scenario: &Scenario) -> bool {
    actions(scenario).any(is_fault)
}

/// Runs a scenario, and returns 1 or 0 for whether a leader was elected, an entry was committed, a
/// fault was injected, a request was sent and a leader was running at the end.
pub(super) fn milestones(scenario: &Scenario, seed: u64) -> Vec<f64> {
    let (mut elected, mut committed, mut injected) = (false, false, false);
    let scenario = trial_scenario(scenario, seed);
    let world = run_to_end(&scenario, seed, |world| {
        elected = elected || world.leader().is_some();
        committed = committed || world.hosts().iter().any(|host| host.committed().0 > 0);
        injected |= matches!(
            world.last_event().map(|event| &event.kind),
            Some(EventKind::Acted { action, skipped: None, .. }) if is_fault(action)
        );
    });
    let requested = world.history().records().next().is_some();
    let has_leader = world
        .leader()
        .and_then(|id| world.host(id))
        .is_some_and(Host::is_running);
    let reached = [elected, committed, injected, requested, has_leader];
    reached
        .map(|is_reached| f64::from(u8::from(is_reached)))
        .into()
}

/// Runs a scenario, and returns the value of [`Probe::Progress`].
pub(super) fn progress(scenario: &Scenario, seed: u64) -> f64 {
    let reached = milestones(scenario, seed);
    let [committed, injected, has_leader] = [1, 2, 4].map(|index| reached[index]);
    committed * (1.0 + injected + has_leader)
}

fn actions(scenario: &Scenario) -> impl Iterator<Item = &Action> {
    let directives = scenario.steps.iter().map(|step| &step.directive);
    directives.filter_map(Directive::action)
}

fn has_requests(scenario: &Scenario) -> bool {
    !scenario.cluster.clients.is_empty() || actions(scenario).any(Action::is_request)
}

fn fixed_timeout_us(scenario: &Scenario) -> Option<u64> {
    let (cluster, us) = (&scenario.cluster, scenario.cluster.election_timeout.min_us);
    let is_fixed = (1..=cluster.servers).all(|id| {
        let config = cluster.server_config(ServerId(id));
        (
            config.election_timeout_min_us,
            config.election_timeout_max_us,
        ) == (us, us)
    });
    (is_fixed && cluster.servers > 1).then_some(us)
}
