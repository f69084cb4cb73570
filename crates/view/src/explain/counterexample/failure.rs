//! Chooses where playback stops when a run violates several safety properties. It prefers the first
//! harmful violation, such as two leaders in one term. An earlier violation, such as a server
//! voting twice, may have done no harm yet.

use std::cmp::Reverse;

use raftworks_check::{Property, Violation};
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Time;

/// How far to simulate past the first violation in search of a harmful one, in virtual
/// microseconds.
const LOOK_AHEAD_US: u64 = 5_000_000;
/// Maximum number of events to simulate ahead, to keep the UI responsive.
const MAX_LOOK_AHEAD_EVENTS: usize = 20_000;

/// The impact of violating a property, from least to most serious.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Impact {
    /// A server broke the protocol, with no consequences so far.
    Precursor,
    /// Replicated state is damaged, but clients have not been affected yet.
    Damage,
    /// A core guarantee is broken: two leaders in a term, a lost write or a wrong response.
    Harm,
}

fn impact(property: Property) -> Impact {
    match property {
        Property::ElectionSafety
        | Property::LeaderCompleteness
        | Property::StateMachineSafety
        | Property::ExactlyOnce
        | Property::RealTimeOrder
        | Property::Linearizability
        | Property::ApiContract
        | Property::RunsOn => Impact::Harm,
        Property::LeaderAppendOnly
        | Property::LogMatching
        | Property::CommitJustified
        | Property::CommitConsistent
        | Property::NoCommittedTruncation
        | Property::AckTruthful
        | Property::MatchTruthful => Impact::Damage,
        Property::OneVotePerTerm
        | Property::VoteDurable
        | Property::UpToDateVote
        | Property::LeadershipQuorum
        | Property::TermMonotonicity
        | Property::IndexOrder
        | Property::AppendsFromLeaders
        | Property::ConfigurationRules
        | Property::OverlapHazard
        | Property::SnapshotConsistency
        | Property::ElectionRules
        | Property::ReplicationRules
        | Property::ReadRules
        | Property::StorageRules
        | Property::TimersAndLimits => Impact::Precursor,
    }
}

/// Returns the earliest of the most serious violations in `world`.
pub fn worst_violation(world: &ScenarioWorld) -> Option<&Violation> {
    most_serious(world.violations())
}

/// Returns the first of the most serious of `violations`.
pub(crate) fn most_serious<'a>(
    violations: impl IntoIterator<Item = &'a Violation>,
) -> Option<&'a Violation> {
    violations
        .into_iter()
        .enumerate()
        .max_by_key(|(index, violation)| (impact(violation.property), Reverse(*index)))
        .map(|(_, violation)| violation)
}

/// Returns the first harmful violation, simulating ahead if necessary.
///
/// If there is none, falls back to the first known violation. Precursors are ignored if a rule has
/// been disabled.
pub(super) fn failing_violation(run: &Run) -> Option<Violation> {
    let known = run.latest().violations();
    let first = known.first()?;
    if let Some(violation) = first_with_impact(known, Impact::Harm) {
        return Some(violation);
    }

    let until = Time(first.time.0.saturating_add(LOOK_AHEAD_US));
    if let Some(violation) = look_ahead_for_harm(run, until) {
        return Some(violation);
    }

    let min_impact = if run.latest().ever_disabled_rules().is_empty() {
        Impact::Precursor
    } else {
        Impact::Damage
    };
    first_with_impact(known, min_impact)
}

fn look_ahead_for_harm(run: &Run, until: Time) -> Option<Violation> {
    let mut ahead = run.fork();
    ahead.seek(run.frontier());

    for _ in 0..MAX_LOOK_AHEAD_EVENTS {
        ahead.next_event_by(until)?;
        if let Some(violation) = first_with_impact(ahead.world().violations(), Impact::Harm) {
            return Some(violation);
        }
    }
    None
}

fn first_with_impact(violations: &[Violation], min_impact: Impact) -> Option<Violation> {
    violations
        .iter()
        .find(|violation| impact(violation.property) >= min_impact)
        .cloned()
}
