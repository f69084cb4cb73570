//! The failures and warnings of a report: one failure in full, and counts by kind.

use std::path::PathBuf;

use raftworks_check::{Property, Violation, ViolationDetail};
use raftworks_fuzz::external::{self, Cause, FailureKind};
use raftworks_scenario::Scenario;

use crate::Trial;
use crate::trial::ServerSummary;

/// A failure, with the means to reproduce it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The seed with which the failure was found. The shrunk scenario may use another.
    pub seed: u64,
    /// The category, such as the violated property.
    pub kind: FailureKind,
    /// The way in which a safety property or liveness is violated.
    pub cause: Option<Cause>,
    /// The text by which failures are grouped: the key of the cause, or the origin of a panic.
    pub key: String,
    /// A description, such as a panic message.
    pub detail: String,
    /// The reason for a violation, if more is known than `detail` says.
    pub explanation: Option<String>,
    /// The virtual time of the failure, in microseconds.
    pub time_us: u64,
    /// The smallest known scenario that fails in this way.
    pub scenario: Scenario,
    /// The number of steps before shrinking, or `None` if the scenario was not shrunk.
    pub original_steps: Option<usize>,
    /// The way in which a second run differed. Such a failure cannot be shrunk, but its recording
    /// is valid.
    pub nondeterminism: Option<String>,
    /// The path of the scenario file, unless it could not be written.
    pub scenario_path: Option<PathBuf>,
    /// The path of the recording, unless it could not be written.
    pub recording_path: Option<PathBuf>,
    /// The likely mistake in the adapter, if the conformance test failed.
    pub advice: Option<String>,
    /// Whether the run has a duplicated or reordered message, and the scenario passed over ordered
    /// connections. This is tested only after shrinking.
    pub needs_disorder: bool,
    /// Sentences about the input and the values at the time of the failure.
    pub(crate) circumstances: Vec<String>,
    /// The rules that were broken earlier in the run, if this failure is harm.
    pub broken_rules: Vec<external::Failure>,
    /// The names of the ignored failures that came first in the same run.
    pub(crate) earlier: Vec<&'static str>,
    /// A description of each server at the time of the failure.
    pub(crate) servers: Vec<ServerSummary>,
}

impl Failure {
    /// Describes the failure of a run, without confirming, shrinking or saving it.
    pub fn of_trial(trial: &Trial) -> Option<Failure> {
        Some(Failure::new(trial, trial.result.failure.as_ref()?))
    }

    /// Describes the failure `found` in `trial`, before it is shrunk or saved.
    pub(crate) fn new(trial: &Trial, found: &external::Failure) -> Failure {
        // The search for harm may have gone on after this failure.
        let ignored = trial
            .result
            .ignored
            .iter()
            .filter(|known| known.event <= found.event);
        let broken_rules = if found.kind.is_harm() {
            trial.result.broken_rules.clone()
        } else {
            Vec::new()
        };

        Failure {
            seed: trial.result.seed,
            kind: found.kind.clone(),
            detail: found.detail.clone(),
            cause: found.cause,
            key: found.key(),
            explanation: found.explanation.clone(),
            time_us: found.time.0,
            scenario: Scenario {
                is_generated: true,
                implementation: None,
                ..Scenario::clone(&trial.scenario)
            },
            original_steps: None,
            nondeterminism: None,
            scenario_path: None,
            recording_path: None,
            advice: None,
            needs_disorder: false,
            circumstances: trial.circumstances.clone(),
            broken_rules,
            earlier: ignored.map(|known| known.kind.name()).collect(),
            servers: trial.servers.clone(),
        }
    }

    /// Returns the number of steps in the [scenario](Failure::scenario).
    pub fn steps(&self) -> usize {
        self.scenario.steps.len()
    }
}

/// The runs that had one kind of failure. Each cause of a violation, and each way to miss
/// liveness, is counted separately.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct FailureCount {
    /// The kind of failure.
    pub kind: FailureKind,
    /// The way in which a safety property or liveness is violated.
    pub cause: Option<Cause>,
    /// The number of runs.
    pub runs: u64,
    /// The seed of the first of these runs.
    pub first_seed: u64,
    /// The description of the failure in that run.
    pub first_detail: String,
    /// The reason for the violation in that run, if the checker knows more than the description
    /// says.
    pub first_explanation: Option<String>,
}

/// The runs that had one kind of warning, which does not fail a test.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Warning {
    /// The property that the warning is about.
    pub property: Property,
    /// The number of runs.
    pub runs: u64,
    /// The seed of the first of these runs.
    pub first_seed: u64,
    /// The description in that run.
    pub first_detail: String,
    /// Whether it can only cost time. The text of a report omits such a warning.
    pub(super) is_safe: bool,
}

impl Warning {
    pub(super) fn new(seed: u64, first: &Violation) -> Warning {
        Warning {
            property: first.property,
            runs: 0,
            first_seed: seed,
            first_detail: first.detail.to_string(),
            is_safe: matches!(
                first.detail,
                ViolationDetail::NextOutOfRange { .. } | ViolationDetail::MatchDecreased { .. }
            ),
        }
    }
}

pub(super) fn count_by_cause(
    counts: &mut Vec<FailureCount>,
    seed: u64,
    failures: &[external::Failure],
) {
    for failure in failures {
        let is_same =
            |count: &&mut FailureCount| count.kind == failure.kind && count.cause == failure.cause;
        match counts.iter_mut().find(is_same) {
            Some(count) => count.runs += 1,
            None => counts.push(FailureCount {
                kind: failure.kind.clone(),
                cause: failure.cause,
                runs: 1,
                first_seed: seed,
                first_detail: failure.detail.clone(),
                first_explanation: failure.explanation.clone(),
            }),
        }
    }
}
