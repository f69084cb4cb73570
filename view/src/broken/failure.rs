//! At which event time stops: where harm is done, and not where the first property fails.

use std::cmp::Reverse;
use std::sync::Arc;

use raftworks_sim::{Property, Rule, Run, Scenario, Time, Violation, World};

use crate::rules::example;

/// How long harm may take after the first property has failed, in virtual microseconds.
const LOOK_AHEAD_US: u64 = 5_000_000;
/// And in how many events, so that the page need not wait.
const MOST_AHEAD: usize = 20_000;

/// How much it means that a property fails.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Weight {
    /// A server did what it must not, and nothing has come of it.
    Step,
    /// Something is wrong that can be seen, and nobody has noticed.
    Damage,
    /// Two leaders, a lost write, a wrong answer.
    Harm,
}

fn weight(property: Property) -> Weight {
    match property {
        Property::ElectionSafety
        | Property::LeaderCompleteness
        | Property::StateMachineSafety
        | Property::ExactlyOnce
        | Property::RealTimeOrder
        | Property::Linearizability
        | Property::RunsOn => Weight::Harm,
        Property::LeaderAppendOnly
        | Property::LogMatching
        | Property::CommitJustified
        | Property::CommitConsistent
        | Property::NoCommittedTruncation
        | Property::AckTruthful
        | Property::MatchTruthful => Weight::Damage,
        Property::OneVotePerTerm
        | Property::VoteDurable
        | Property::UpToDateVote
        | Property::LeadershipQuorum
        | Property::TermMonotonicity
        | Property::IndexOrder
        | Property::AppendsFromLeaders
        | Property::ConfigurationRules
        | Property::OverlapHazard
        | Property::SnapshotConsistency => Weight::Step,
    }
}

/// The first violation that does harm, or else the first one that comes nearest to it.
pub fn worst(world: &World) -> Option<&Violation> {
    let all = world.violations().iter().enumerate();
    let worst = all.max_by_key(|(place, violation)| (weight(violation.property), Reverse(*place)));
    worst.map(|(_, violation)| violation)
}

/// The first harm, or what comes nearest to it.
pub(super) fn found(run: &Run) -> Option<Violation> {
    let known = run.latest().violations();
    let first = known.first()?;
    let harmful = |all: &[Violation]| {
        let mut all = all.iter();
        all.find(|violation| weight(violation.property) == Weight::Harm)
            .cloned()
    };
    if let Some(violation) = harmful(known) {
        return Some(violation);
    }
    let until = Time(first.time.0.saturating_add(LOOK_AHEAD_US));
    let mut ahead = run.fork();
    ahead.seek(run.frontier());
    for _ in 0..MOST_AHEAD {
        if ahead.next_event_by(until).is_none() {
            break;
        }
        if let Some(violation) = harmful(ahead.world().violations()) {
            return Some(violation);
        }
    }
    let modified = !run.latest().modified().is_empty();
    let least = if modified {
        Weight::Damage
    } else {
        Weight::Step
    };
    let mut known = known.iter();
    known
        .find(|violation| weight(violation.property) >= least)
        .cloned()
}

/// The property whose failure is the harm that a rule prevents, as in its example. Nothing for
/// a rule that only keeps a cluster going.
pub fn failure_without(rule: Rule) -> Option<Property> {
    let scenario = Arc::new(Scenario::parse(example(rule)).ok()?);
    let (seed, until) = (scenario.seed, scenario.until);
    let mut run = Run::new(scenario, seed);
    run.seek_time(until);
    found(&run).map(|violation| violation.property)
}
