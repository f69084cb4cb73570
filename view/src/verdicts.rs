//! What can be said of a whole run beside its safety properties: whether clients could
//! tell that something is wrong, whether the cluster recovers when faults end, and
//! what was exercised at all.

use std::sync::Arc;

use raftworks_sim::check::liveness::{Bounds, Demand, Liveness, Missing};
use raftworks_sim::{
    Action, Answer, Covered, EventKind, Explanation, Record, ServerId, Time, Told, World,
};

/// Step limit of the linearizability search, per key.
const SEARCH_STEPS: u64 = 200_000;
/// Number of operations to show from the end of a linearization.
const SHOWN: usize = 6;
/// Maximum number of events to simulate in the recovery check.
const MOST_EVENTS: u64 = 300_000;

/// The result of checking the client history for linearizability.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Linear {
    /// The result for the whole history.
    pub told: Told,
    /// Number of operations in the history.
    pub operations: u64,
    /// The keys that needed a search, because log order is not a valid linearization for them.
    pub keys: Vec<KeyOrder>,
}

/// The result of the linearizability search for one key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyOrder {
    /// The key.
    pub key: Arc<str>,
    /// The result for this key.
    pub told: Told,
    /// Number of steps that the search took.
    pub steps: u64,
    /// The last operations of the longest valid linearization found.
    pub order: Vec<Heard>,
    /// Number of earlier operations omitted from `order`.
    pub before: usize,
    /// The operation whose response cannot be explained after `order`.
    pub stuck: Option<Heard>,
    /// The last write in the linearization, which conflicts with that response.
    pub conflict: Option<Heard>,
}

/// An operation as observed by its client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Heard {
    /// The client's id.
    pub client: u32,
    /// The formatted request, such as `x=5`.
    pub invocation: String,
    /// The formatted response, if one arrived.
    pub answer: Option<String>,
    /// The number of the event in which the operation was invoked.
    pub event: u64,
    /// Virtual time of the invocation, in microseconds.
    pub from_us: u64,
    /// Virtual time of the response, in microseconds.
    pub to_us: Option<u64>,
}

/// Checks the client history of `world` for linearizability.
pub fn linear(world: &World) -> Linear {
    let found = world.linearizability(SEARCH_STEPS);
    let keys = found.searched.into_iter();
    Linear {
        told: found.told,
        operations: world.history().len(),
        keys: keys.map(|(key, one)| key_order(world, key, &one)).collect(),
    }
}

fn key_order(world: &World, key: Arc<str>, one: &Explanation) -> KeyOrder {
    let operation = |number: &u64| world.history().get(*number).map(told);
    let before = one.order.len().saturating_sub(SHOWN);
    KeyOrder {
        key,
        told: one.told,
        steps: one.steps,
        order: one.order[before..].iter().filter_map(operation).collect(),
        before,
        stuck: one.stuck.as_ref().and_then(operation),
        conflict: one.conflict.as_ref().and_then(operation),
    }
}

fn told(record: &Record) -> Heard {
    use raftworks_sim::check::history::End;
    let answer = match &record.end {
        End::Answered { outcome, .. } => Some(crate::words::outcome(outcome)),
        End::Failed { .. } => Some(crate::words::answer_name(&Answer::Failed)),
        End::Open | End::GivenUp { .. } => None,
    };
    Heard {
        client: record.client.0,
        invocation: record.invocation.to_string(),
        answer,
        event: record.invoked.event,
        from_us: record.invoked.time.0,
        to_us: record.returned().map(|at| at.time.0),
    }
}

/// The result of checking that the cluster recovers once a quorum is healed permanently.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Recovery {
    /// The servers in the healed quorum.
    pub core: Vec<ServerId>,
    /// The overall outcome.
    pub end: RecoveryEnd,
    /// Each liveness requirement with its deadline and, if it was met, the time it took. Both are
    /// in microseconds since healing.
    pub demands: Vec<(Demand, u64, Option<u64>)>,
}

/// The outcome of the recovery phase.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RecoveryEnd {
    /// Every requirement was met in time.
    Recovered,
    /// A requirement was not met. Holds the state observed instead.
    Missing(Missing),
    /// Liveness is not guaranteed with these settings.
    NotPromised,
    /// No quorum could be healed.
    NoCore,
    /// The simulation ended without a result.
    Unknown,
}

/// Heals a quorum in a copy of `world` at time `at`, and simulates until the liveness check has a
/// result or the event limit is reached.
pub fn recovery(world: &World, at: Time) -> Recovery {
    let mut world = world.clone();
    world.act(at, Action::Settle);
    let done = matches!(
        world.last_event().map(|event| &event.kind),
        Some(EventKind::Acted { skipped: None, .. })
    );
    let Some(mut liveness) = Liveness::new(&world).filter(|_| done) else {
        return Recovery {
            core: Vec::new(),
            end: RecoveryEnd::NoCore,
            demands: Vec::new(),
        };
    };
    let bounds = liveness.bounds();
    let last = world.events() + MOST_EVENTS;
    while liveness.verdict().is_none() && world.events() < last && world.step().is_some() {
        liveness.observe(&world);
    }
    let core = world.calm().map_or(Vec::new(), |calm| calm.core.clone());
    let Some(verdict) = liveness.verdict() else {
        return Recovery {
            core,
            end: RecoveryEnd::Unknown,
            demands: Vec::new(),
        };
    };
    let mut missing = verdict
        .outcomes
        .iter()
        .filter_map(|outcome| outcome.missing.clone());
    let end = match missing.next() {
        Some(missing) => RecoveryEnd::Missing(missing),
        None if verdict.promised => RecoveryEnd::Recovered,
        None => RecoveryEnd::NotPromised,
    };
    let since = verdict.since.0;
    let demands = verdict.outcomes.iter().zip(bounds.iter().cycle());
    let demands = demands.map(|(outcome, bounds)| {
        let took = outcome.met_at.map(|at| at.0 - since);
        (outcome.demand, bound_of(outcome.demand, bounds), took)
    });
    Recovery {
        core,
        end,
        demands: demands.collect(),
    }
}

/// Returns the deadline of a liveness requirement, in microseconds since healing.
fn bound_of(demand: Demand, bounds: &Bounds) -> u64 {
    let after_leader = match demand {
        Demand::Leader => 0,
        Demand::StableLeader => bounds.leads_us,
        Demand::Answers => bounds.answer_us,
        Demand::Convergence => bounds.convergence_us,
        Demand::LeavesJoint => bounds.convergence_us + bounds.answer_us,
    };
    bounds.leader_us + after_leader
}

/// The names of the coverage groups.
pub const GROUPS: [&str; 8] = [
    "message", "decision", "role", "action", "event", "effect", "property", "danger",
];

/// The coverage of one group of items.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Exercised {
    /// The group's name, one of [`COVERAGE_GROUPS`].
    pub group: &'static str,
    /// The items that occurred, with their counts.
    pub seen: Vec<(String, u64)>,
    /// The items that never occurred.
    pub missing: Vec<String>,
}

/// Returns the coverage of the run so far, by group.
pub fn exercised(world: &World) -> Vec<Exercised> {
    let mut groups: Vec<Exercised> = Vec::new();
    for item in world.coverage().items().filter(can_happen) {
        if groups.last().is_none_or(|last| last.group != item.group) {
            groups.push(Exercised {
                group: item.group,
                seen: Vec::new(),
                missing: Vec::new(),
            });
        }
        let Some(group) = groups.last_mut() else {
            continue;
        };
        let name = format!("{} {}", item.name, item.how).trim_end().to_owned();
        match item.count {
            0 => group.missing.push(name),
            count => group.seen.push((name, count)),
        }
    }
    groups
}

/// Excludes transitions from a role to itself, which cannot occur.
fn can_happen(item: &Covered) -> bool {
    item.group != "role" || item.name != item.how
}

#[cfg(test)]
mod tests {
    use super::super::run_of;
    use super::*;

    #[test]
    fn the_order_of_the_log_is_the_proof_of_a_good_history() {
        let run = run_of(
            "servers 3\nclient pause 10ms reads 30%\nclient pause 10ms\n",
            2_000_000,
        );
        let view = linear(run.world());
        assert_eq!((view.told, view.keys.len()), (Told::Linearizable, 0));
        assert!(view.operations > 50);
    }

    /// A stale lease read is reported together with the write that it conflicts with.
    #[test]
    fn a_bad_history_says_which_operations_conflict_and_which_order_was_tried() {
        let file = crate::scenarios::find("clock-out-of-bounds").unwrap();
        let run = run_of(file.text(), 10_000_000);
        let view = linear(run.world());
        assert_eq!(view.told, Told::NotLinearizable);
        let key = view.keys.iter().find(|key| key.told == view.told).unwrap();
        let (stuck, conflict) = (key.stuck.clone().unwrap(), key.conflict.clone().unwrap());
        assert!(
            stuck.invocation.ends_with('?') && stuck.answer.is_some(),
            "{stuck:?}"
        );
        assert!(conflict.invocation.contains('='), "{conflict:?}");
        assert!(!key.order.is_empty() && key.order.len() <= SHOWN);
        let text = crate::words::key_order(key);
        assert!(
            text.contains(&stuck.invocation) && text.contains(&conflict.invocation),
            "{text}"
        );
    }

    fn recovers(text: &str, until_us: u64) -> Recovery {
        let run = run_of(text, until_us);
        recovery(run.world(), Time(until_us))
    }

    #[test]
    fn a_cluster_whose_faults_end_recovers_within_its_bounds() {
        let view = recovers(
            "servers 5\nclient pause 20ms\nat 1s partition 1 2 | 3 4 | 5\nat 1s crash 3\n",
            2_000_000,
        );
        assert_eq!(view.end, RecoveryEnd::Recovered);
        assert!(view.core.len() >= 3 && view.demands.len() == 5, "{view:?}");
        for (demand, bound, took) in view.demands {
            assert!(took.unwrap() <= bound, "{demand:?}");
        }
    }

    #[test]
    fn what_cannot_be_healed_or_is_not_promised_is_said() {
        let none = recovers(
            "servers 3\nmembers 1 2 3\nelection-timeout 150ms\n",
            100_000,
        );
        assert_eq!(none.end, RecoveryEnd::NotPromised);
        let view = recovers(
            "servers 3\nrule random-timeouts off\nelection-timeout 150ms..300ms\n",
            100_000,
        );
        assert!(
            matches!(
                view.end,
                RecoveryEnd::Missing(_) | RecoveryEnd::NotPromised | RecoveryEnd::Recovered
            ),
            "{view:?}"
        );
    }

    #[test]
    fn what_was_exercised_and_what_not_are_all_there_is() {
        let run = run_of(
            "servers 3\nclient pause 20ms\nat 600ms crash leader\n",
            2_000_000,
        );
        let groups = exercised(run.world());
        let names: Vec<_> = groups.iter().map(|group| group.group).collect();
        assert_eq!(names, GROUPS);
        let all: usize = groups
            .iter()
            .map(|group| group.seen.len() + group.missing.len())
            .sum();
        let there_are = run.world().coverage().items().filter(can_happen).count();
        assert_eq!(all, there_are);
        let actions = &groups[3];
        assert_eq!(actions.seen, [("crash done".to_owned(), 1)]);
        assert!(actions.missing.contains(&"wipe done".to_owned()));
    }
}
