//! Explains why an experiment measured nothing.
//!
//! Each run records which milestones it reached, such as electing a leader. The explanation is the
//! first milestone that no run reached.

use raftworks_scenario::{Directive, Scenario, ScenarioWorld};
use raftworks_sim::{Action, DelayDistribution, EventKind, ServerId};
use serde::{Deserialize, Serialize};

use super::Trial;
use super::metric::Metric;
use super::outage::is_fault;
use super::statistics::Sample;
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
    /// Faults were injected, but none led to a failover.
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
    fn applies_to(sample: &Sample, metric: Metric) -> bool {
        let values = sample.values();
        match metric {
            Metric::Throughput => !values.iter().any(|rate| *rate > 0.0),
            Metric::Failover | Metric::Latency => !values.iter().any(|value| value.is_finite()),
        }
    }

    /// Explains the trials of a scenario, or returns `None` if they have a usable value.
    pub(crate) fn find(
        scenario: &Scenario,
        metric: Metric,
        trials: &[Trial],
    ) -> Option<NoMeasurement> {
        let sample = Sample::of(trials);
        if !NoMeasurement::applies_to(&sample, metric) {
            return None;
        }

        let elected = trials.iter().any(|trial| trial.reached.elected);
        let committed = trials.iter().any(|trial| trial.reached.committed);
        let injected = trials.iter().any(|trial| trial.reached.injected);
        let requested = trials.iter().any(|trial| trial.reached.requested);

        let has_faults = has_faults(scenario);
        let reason = if metric.needs_requests() && !has_requests(scenario) {
            NoMeasurement::NoRequests
        } else if !elected {
            NoMeasurement::NoLeader {
                fixed_timeout_us: fixed_timeout_us(scenario),
                missed_faults: has_faults && !injected,
            }
        } else if !committed {
            NoMeasurement::NoCommit
        } else if metric.needs_requests() && requested {
            NoMeasurement::NoResponses
        } else if metric.needs_requests() {
            NoMeasurement::NoRequests
        } else if !sample.values().is_empty() {
            // There were outages, but none of their durations is finite.
            NoMeasurement::NoRecovery
        } else if injected {
            NoMeasurement::NoOutage
        } else if has_faults {
            NoMeasurement::FaultNotInjected
        } else {
            NoMeasurement::NoFault
        };
        Some(reason)
    }

    /// Explains the reason to the user.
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

fn has_faults(scenario: &Scenario) -> bool {
    actions(scenario).any(is_fault)
}

/// Whether a run has elected a leader, committed an entry, injected a fault and sent a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Milestones {
    elected: bool,
    committed: bool,
    injected: bool,
    requested: bool,
}

impl Milestones {
    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        self.elected = self.elected || world.leader().is_some();
        self.committed = self.committed || world.hosts().iter().any(|host| host.committed().0 > 0);
        self.requested = self.requested || world.history().records().next().is_some();
        self.injected |= matches!(
            world.last_event().map(|event| &event.kind),
            Some(EventKind::Acted { action, skipped: None, .. }) if is_fault(action)
        );
    }
}

fn actions(scenario: &Scenario) -> impl Iterator<Item = &Action> {
    scenario
        .steps
        .iter()
        .map(|step| &step.directive)
        .filter_map(Directive::action)
}

fn has_requests(scenario: &Scenario) -> bool {
    !scenario.cluster.clients.is_empty() || actions(scenario).any(Action::is_request)
}

/// Returns the election timeout if there are several servers and all use the same single value,
/// which invites split votes.
fn fixed_timeout_us(scenario: &Scenario) -> Option<u64> {
    let cluster = &scenario.cluster;
    let us = cluster.election_timeout.min_us;
    let is_fixed = (1..=cluster.servers).all(|id| {
        let config = cluster.server_config(ServerId(id));
        config.election_timeout_min_us == us && config.election_timeout_max_us == us
    });
    (is_fixed && cluster.servers > 1).then_some(us)
}
