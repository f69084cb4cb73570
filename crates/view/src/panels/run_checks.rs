//! View models for three checks that apply to a run as a whole: whether the client history is
//! linearizable, whether the cluster recovers once faults end, and which Raft behavior the run
//! exercised.

use std::sync::Arc;

use raftworks_check::linearizability::STEP_BUDGET;
use raftworks_check::liveness::{
    LivenessBounds, LivenessChecker, LivenessFailure, LivenessRequirement,
};
use raftworks_check::{CoverageItem, KeyAnalysis, LinearizabilityResult, OperationRecord};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, CommandResult, EventKind, ResponseBody, ServerId, Time};

use crate::describe::{liveness_failure, servers};
use crate::i18n::{duration, time};
use crate::{describe, t};

/// Number of operations to show from the end of a linearization.
const MAX_SHOWN_OPERATIONS: usize = 6;
/// Maximum number of events to simulate in the recovery check.
const MAX_RECOVERY_EVENTS: u64 = 300_000;

/// The result of checking the client history for linearizability.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LinearizabilityView {
    /// The result for the whole history.
    pub result: LinearizabilityResult,
    /// Number of operations in the history.
    pub operations: u64,
    /// The keys that needed a search, because log order is not a valid linearization for them.
    pub keys: Vec<KeyLinearization>,
}

/// The result of the linearizability search for one key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyLinearization {
    /// The key.
    pub key: Arc<str>,
    /// The result for this key.
    pub result: LinearizabilityResult,
    /// Number of steps that the search took.
    pub steps: u64,
    /// The last operations of the longest valid linearization found.
    pub order: Vec<ObservedOperation>,
    /// Number of earlier operations omitted from `order`.
    pub omitted: usize,
    /// The operation whose response cannot be explained after `order`.
    pub stuck: Option<ObservedOperation>,
    /// The last write in the linearization, which conflicts with that response.
    pub conflict: Option<ObservedOperation>,
}

/// An operation as observed by its client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ObservedOperation {
    /// The client's id.
    pub client: u32,
    /// The formatted request, such as `x=5`.
    pub invocation: String,
    /// The formatted response, if one arrived.
    pub response: Option<String>,
    /// Whether the response only confirms the request, and carries no value.
    pub is_plain_success: bool,
    /// The number of the event in which the operation was invoked.
    pub event: u64,
    /// Virtual time of the invocation, in microseconds.
    pub from_us: u64,
    /// Virtual time of the response, in microseconds.
    pub to_us: Option<u64>,
}

/// Checks the client history of `world` for linearizability.
pub fn check_linearizability(world: &ScenarioWorld) -> LinearizabilityView {
    let report = world.linearizability(STEP_BUDGET);
    let keys = report.searched.into_iter();
    LinearizabilityView {
        result: report.result,
        operations: world.history().len(),
        keys: keys
            .map(|(key, analysis)| key_linearization(world, key, &analysis))
            .collect(),
    }
}

fn key_linearization(
    world: &ScenarioWorld,
    key: Arc<str>,
    analysis: &KeyAnalysis,
) -> KeyLinearization {
    let operation = |number: &u64| world.history().get(*number).map(observed_operation);
    let omitted = analysis.order.len().saturating_sub(MAX_SHOWN_OPERATIONS);
    KeyLinearization {
        key,
        result: analysis.result,
        steps: analysis.steps,
        order: analysis.order[omitted..]
            .iter()
            .filter_map(operation)
            .collect(),
        omitted,
        stuck: analysis.stuck.as_ref().and_then(operation),
        conflict: analysis.conflict.as_ref().and_then(operation),
    }
}

fn observed_operation(record: &OperationRecord) -> ObservedOperation {
    use raftworks_check::history::OperationStatus;
    let response = match &record.status {
        OperationStatus::Completed { outcome, .. } => Some(describe::outcome(outcome)),
        OperationStatus::Failed { .. } => {
            Some(crate::describe::response_name(&ResponseBody::Failed))
        }
        OperationStatus::Pending | OperationStatus::Abandoned { .. } => None,
    };
    ObservedOperation {
        client: record.client.0,
        invocation: record.invocation.to_string(),
        response,
        is_plain_success: matches!(
            &record.status,
            OperationStatus::Completed {
                outcome: CommandResult::Done,
                ..
            }
        ),
        event: record.invoked.event,
        from_us: record.invoked.time.0,
        to_us: record.returned().map(|at| at.time.0),
    }
}

/// The result of checking that the cluster recovers once a quorum is healed permanently.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecoveryView {
    /// The servers in the healed quorum.
    pub healed: Vec<ServerId>,
    /// The overall outcome.
    pub outcome: RecoveryOutcome,
    /// Each liveness requirement with its deadline and, if it was met, the time it took. Both are
    /// in microseconds since healing.
    pub requirements: Vec<(LivenessRequirement, u64, Option<u64>)>,
}

/// The outcome of the recovery phase.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RecoveryOutcome {
    /// Every requirement was met in time.
    Recovered,
    /// A requirement was not met. Holds the state observed instead.
    Failed(LivenessFailure),
    /// Liveness is not guaranteed with these settings.
    NotGuaranteed,
    /// No quorum could be healed.
    NoQuorum,
    /// The simulation ended without a result.
    Unknown,
}

/// Heals a quorum in a copy of `world` at time `at`, and simulates until the liveness check has a
/// result or the event limit is reached.
pub fn check_recovery(world: &ScenarioWorld, at: Time) -> RecoveryView {
    let mut world = world.clone();
    world.act(at, Action::Settle);
    let applied = matches!(
        world.last_event().map(|event| &event.kind),
        Some(EventKind::Acted { skipped: None, .. })
    );
    let Some(mut liveness) = LivenessChecker::new(&world).filter(|_| applied) else {
        return RecoveryView {
            healed: Vec::new(),
            outcome: RecoveryOutcome::NoQuorum,
            requirements: Vec::new(),
        };
    };
    let bounds = liveness.bounds();
    let last = world.events() + MAX_RECOVERY_EVENTS;
    while liveness.verdict().is_none() && world.events() < last && world.step().is_some() {
        liveness.observe(&world);
    }
    let healed = world
        .healed_quorum()
        .map_or(Vec::new(), |quorum| quorum.servers.clone());
    let Some(verdict) = liveness.verdict() else {
        return RecoveryView {
            healed,
            outcome: RecoveryOutcome::Unknown,
            requirements: Vec::new(),
        };
    };
    let mut missing = verdict
        .results
        .iter()
        .filter_map(|outcome| outcome.failure.clone());
    let recovery = match missing.next() {
        Some(missing) => RecoveryOutcome::Failed(missing),
        None if verdict.guaranteed => RecoveryOutcome::Recovered,
        None => RecoveryOutcome::NotGuaranteed,
    };
    let since = verdict.since.0;
    let requirements = verdict.results.iter().zip(bounds.iter().cycle());
    let requirements = requirements.map(|(outcome, bounds)| {
        let took = outcome.met_at.map(|at| at.0 - since);
        (
            outcome.requirement,
            deadline_us(outcome.requirement, bounds),
            took,
        )
    });
    RecoveryView {
        healed,
        outcome: recovery,
        requirements: requirements.collect(),
    }
}

/// Returns the deadline of a liveness requirement, in microseconds since healing.
fn deadline_us(requirement: LivenessRequirement, bounds: &LivenessBounds) -> u64 {
    let after_leader = match requirement {
        LivenessRequirement::Leader => 0,
        LivenessRequirement::StableLeader => bounds.stable_leader_us,
        LivenessRequirement::Responses => bounds.response_us,
        LivenessRequirement::Convergence => bounds.convergence_us,
        LivenessRequirement::LeavesJoint => bounds.convergence_us + bounds.response_us,
        // The operations are tried as soon as the other requirements are met.
        LivenessRequirement::Operations => bounds.convergence_us + 2 * bounds.response_us,
    };
    bounds.leader_us + after_leader
}

/// The names of the coverage groups.
pub const COVERAGE_GROUPS: [&str; 8] = [
    "message", "decision", "role", "action", "event", "effect", "property", "danger",
];

/// The coverage of one group of items.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CoverageGroupView {
    /// The group's name, one of [`COVERAGE_GROUPS`].
    pub group: &'static str,
    /// The items that occurred, with their counts.
    pub seen: Vec<(String, u64)>,
    /// The items that never occurred.
    pub missing: Vec<String>,
}

/// Returns the coverage of the run so far, by group.
pub fn coverage_groups(world: &ScenarioWorld) -> Vec<CoverageGroupView> {
    let mut groups: Vec<CoverageGroupView> = Vec::new();
    for item in world.coverage().items().filter(can_happen) {
        if groups.last().is_none_or(|last| last.group != item.group) {
            groups.push(CoverageGroupView {
                group: item.group,
                seen: Vec::new(),
                missing: Vec::new(),
            });
        }
        let Some(group) = groups.last_mut() else {
            continue;
        };
        let name = format!("{} {}", item.name, item.qualifier)
            .trim_end()
            .to_owned();
        match item.count {
            0 => group.missing.push(name),
            count => group.seen.push((name, count)),
        }
    }
    groups
}

/// Excludes transitions from a role to itself, which cannot occur.
fn can_happen(item: &CoverageItem) -> bool {
    item.group != "role" || item.name != item.qualifier
}

/// Describes the result of the linearizability check.
pub fn linearizability_text(view: &LinearizabilityView) -> String {
    match view.result {
        LinearizabilityResult::Linearizable if view.keys.is_empty() => {
            t!("verdict-by-log", operations = view.operations)
        }
        LinearizabilityResult::Linearizable => {
            t!("verdict-by-search", operations = view.operations)
        }
        LinearizabilityResult::NotLinearizable => t!("verdict-not-linear").to_owned(),
        LinearizabilityResult::Unknown => t!("verdict-unknown-linear").to_owned(),
    }
}

/// Describes an operation and its response, as the client observed them.
fn operation_text(operation: &ObservedOperation) -> String {
    let (client, invocation) = (&operation.client, &operation.invocation);
    match &operation.response {
        Some(_) if operation.is_plain_success => t!("verdict-asked", client, invocation),
        Some(answer) => t!("verdict-answered", client, invocation, answer),
        None => t!("verdict-unanswered", client, invocation),
    }
}

/// Describes the longest linearization found for a key and, if the search failed, the operation
/// that could not be linearized.
pub fn linearization_text(view: &KeyLinearization) -> String {
    let order: Vec<String> = view.order.iter().map(operation_text).collect();
    let ellipsis = if view.omitted > 0 { "… " } else { "" };
    let text = t!(
        "verdict-order",
        key = view.key,
        steps = view.steps,
        order = format!("{ellipsis}{}", order.join("; "))
    );
    let Some(stuck) = &view.stuck else {
        return text;
    };
    let (description, invoked_at) = (operation_text(stuck), time(stuck.from_us));
    text + &match &view.conflict {
        Some(conflict) => t!(
            "verdict-stuck-by",
            operation = description,
            time = invoked_at,
            conflict = operation_text(conflict)
        ),
        None => t!("verdict-stuck", operation = description, time = invoked_at),
    }
}

/// Describes the outcome of the recovery check.
pub fn recovery_text(view: &RecoveryView) -> String {
    let healed = servers(&view.healed);
    match &view.outcome {
        RecoveryOutcome::Recovered => t!("verdict-recovered", healed),
        RecoveryOutcome::Failed(failure) => {
            t!(
                "verdict-missing",
                healed,
                missing = liveness_failure(failure)
            )
        }
        RecoveryOutcome::NotGuaranteed => t!("verdict-not-promised", healed),
        RecoveryOutcome::NoQuorum => t!("verdict-no-quorum").to_owned(),
        RecoveryOutcome::Unknown => t!("verdict-unknown-recovery", healed),
    }
}

/// Returns the label of a liveness requirement.
pub fn requirement_label(requirement: LivenessRequirement) -> &'static str {
    match requirement {
        LivenessRequirement::Leader => t!("verdict-liveness-leader"),
        LivenessRequirement::StableLeader => t!("verdict-liveness-stable-leader"),
        LivenessRequirement::Responses => t!("verdict-liveness-answers"),
        LivenessRequirement::Convergence => t!("verdict-liveness-convergence"),
        LivenessRequirement::LeavesJoint => t!("verdict-liveness-leaves-joint"),
        LivenessRequirement::Operations => t!("verdict-liveness-operations"),
    }
}

/// Describes how long a liveness requirement took to meet and its deadline, or that it was not met
/// if `took_us` is `None`.
pub fn deadline_text(bound_us: u64, took_us: Option<u64>) -> String {
    match took_us {
        Some(took) => t!(
            "verdict-met",
            duration = duration(took),
            bound = duration(bound_us)
        ),
        None => t!("verdict-late", duration = duration(bound_us)),
    }
}

/// Returns the label of a link to event number `event`.
pub fn event_link_label(event: u64) -> String {
    t!("verdict-event", event)
}

/// Returns the heading of a coverage group, stating that `seen` of its `total` items occurred.
pub fn coverage_heading(group: &str, seen: usize, total: usize) -> String {
    let name = match group {
        "message" => t!("verdict-exercised-messages"),
        "decision" => t!("verdict-exercised-decisions"),
        "role" => t!("verdict-exercised-roles"),
        "action" => t!("verdict-exercised-actions"),
        "event" => t!("verdict-exercised-events"),
        "effect" => t!("verdict-exercised-effects"),
        "property" => t!("verdict-exercised-properties"),
        "danger" => t!("verdict-exercised-dangers"),
        other => other,
    };
    t!("verdict-exercised", name, seen, total)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn log_order_linearizes_a_correct_history() {
        let run = run_of(
            "servers 3\nclient pause 10ms reads 30%\nclient pause 10ms\n",
            2_000_000,
        );
        let view = check_linearizability(run.world());
        assert_eq!(
            (view.result, view.keys.len()),
            (LinearizabilityResult::Linearizable, 0)
        );
        assert!(view.operations > 50);
    }

    /// A stale lease read is reported together with the write that it conflicts with.
    #[test]
    fn non_linearizable_history_reports_the_conflicting_operations() {
        let file = crate::scenarios::find("clock-out-of-bounds").unwrap();
        let run = run_of(file.text(), 10_000_000);
        let view = check_linearizability(run.world());
        assert_eq!(view.result, LinearizabilityResult::NotLinearizable);
        let key = view
            .keys
            .iter()
            .find(|key| key.result == view.result)
            .unwrap();
        let (stuck, conflict) = (key.stuck.clone().unwrap(), key.conflict.clone().unwrap());
        assert!(
            stuck.invocation.ends_with('?') && stuck.response.is_some(),
            "{stuck:?}"
        );
        assert!(conflict.invocation.contains('='), "{conflict:?}");
        assert!(!key.order.is_empty() && key.order.len() <= MAX_SHOWN_OPERATIONS);
        let text = linearization_text(key);
        assert!(
            text.contains(&stuck.invocation) && text.contains(&conflict.invocation),
            "{text}"
        );
    }

    fn recovery_after(text: &str, until_us: u64) -> RecoveryView {
        let run = run_of(text, until_us);
        check_recovery(run.world(), Time(until_us))
    }

    #[test]
    fn cluster_recovers_within_the_deadlines() {
        let view = recovery_after(
            "servers 5\nclient pause 20ms\nat 1s partition 1 2 | 3 4 | 5\nat 1s crash 3\n",
            2_000_000,
        );
        assert_eq!(view.outcome, RecoveryOutcome::Recovered);
        assert!(
            view.healed.len() >= 3 && view.requirements.len() == 6,
            "{view:?}"
        );
        for (requirement, bound, took) in view.requirements {
            assert!(took.unwrap() <= bound, "{requirement:?}");
        }
    }

    #[test]
    fn recovery_is_not_guaranteed_with_a_fixed_election_timeout() {
        let none = recovery_after(
            "servers 3\nmembers 1 2 3\nelection-timeout 150ms\n",
            100_000,
        );
        assert_eq!(none.outcome, RecoveryOutcome::NotGuaranteed);
        assert_eq!(none.requirements, []);
        let randomized = recovery_after("servers 3\nelection-timeout 150ms..300ms\n", 100_000);
        assert_eq!(randomized.outcome, RecoveryOutcome::Recovered);
    }

    #[test]
    fn every_coverage_item_is_either_seen_or_missing() {
        let run = run_of(
            "servers 3\nclient pause 20ms\nat 600ms crash leader\n",
            2_000_000,
        );
        let groups = coverage_groups(run.world());
        let names: Vec<_> = groups.iter().map(|group| group.group).collect();
        assert_eq!(names, COVERAGE_GROUPS);
        let all: usize = groups
            .iter()
            .map(|group| group.seen.len() + group.missing.len())
            .sum();
        let expected = run.world().coverage().items().filter(can_happen).count();
        assert_eq!(all, expected);
        let actions = &groups[3];
        assert_eq!(actions.seen, [("crash done".to_owned(), 1)]);
        assert!(actions.missing.contains(&"wipe done".to_owned()));
    }
}
