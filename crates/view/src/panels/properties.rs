//! View model of the Properties panel: the five guarantees of the paper's Figure 3, and
//! linearizability. The invariants that support them appear only once they are violated.

use crate::server_names::named;
use raftworks_check::{LinearizabilityResult, PROPERTIES, Property, Violation};
use raftworks_scenario::ScenarioWorld;

/// The steps that each update of the panel may spend on the search for a linearization.
const SEARCH_BUDGET: u64 = 10_000;

/// The result of checking a property up to the playhead.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PropertyStatus {
    /// The property has been evaluated, and has always held.
    Holds,
    /// Leader Completeness has held for the entries that were committed by Raft's rules, but a server
    /// has also committed one against them, which that check does not cover.
    HoldsInPart,
    /// Nothing has happened that the property is about, or its check has reached no result.
    NotChecked,
    /// The property has been violated.
    Violated {
        /// The number of the first event that violated it.
        event: u64,
        /// A sentence that states what was observed.
        detail: String,
        /// Whether this is only a warning, which does not fail the run.
        is_warning: bool,
    },
}

/// Returns the properties to show for `world`, starting with the violated ones.
pub fn properties(world: &ScenarioWorld) -> Vec<(Property, PropertyStatus)> {
    let mut violated = Vec::new();
    let mut others = Vec::new();
    for property in PROPERTIES {
        match status(world, property) {
            status @ PropertyStatus::Violated { .. } => violated.push((property, status)),
            status if property.is_theorem() => others.push((property, status)),
            _ => {}
        }
    }

    violated.append(&mut others);
    violated
}

fn status(world: &ScenarioWorld, property: Property) -> PropertyStatus {
    let mut violations = world.violations().iter().chain(world.warnings());
    if let Some(first) = violations.find(|violation| violation.property == property) {
        return PropertyStatus::Violated {
            event: first.event,
            detail: named(&first.detail),
            is_warning: !world.violations().contains(first),
        };
    }

    // The search runs only if a response has contradicted the log.
    let is_undecided = property == Property::Linearizability
        && world.linearizability(SEARCH_BUDGET).result != LinearizabilityResult::Linearizable;
    if is_undecided || world.evaluations(property) == 0 {
        return PropertyStatus::NotChecked;
    }

    let is_unjustified = |violation: &Violation| violation.property == Property::CommitJustified;
    if property == Property::LeaderCompleteness && world.violations().iter().any(is_unjustified) {
        return PropertyStatus::HoldsInPart;
    }
    PropertyStatus::Holds
}

#[cfg(test)]
mod tests {
    use super::PropertyStatus::*;
    use super::*;
    use crate::run_of;

    #[test]
    fn a_property_holds_only_once_it_has_been_checked() {
        let statuses = |time_us| {
            let run = run_of("at 500ms read x stale\nat 1s write x=1\n", time_us);
            let all = properties(run.world()).into_iter();
            all.map(|(_, status)| status).collect::<Vec<_>>()
        };
        assert_eq!(statuses(0), vec![NotChecked; 6]);
        // The two that are unchecked before the write are Leader Append-Only and Linearizability.
        assert_eq!(
            statuses(900_000),
            [Holds, NotChecked, Holds, Holds, Holds, NotChecked]
        );
        assert_eq!(statuses(2_000_000), vec![Holds; 6]);
    }

    /// The oracle takes each server's word for what is committed.
    #[test]
    fn leader_completeness_never_simply_holds_if_a_leader_lacks_a_committed_entry() {
        let mut incomplete = 0;
        for rule in raftworks_sim::Rule::all() {
            let mut run = run_of(crate::scenarios::rule_examples::example(rule), 0);
            let mut commits = std::collections::BTreeSet::new();
            let mut is_lacking = false;
            while run.next_event_by(run.scenario().until).is_some() {
                let leaders = run.world().hosts().iter();
                for node in leaders
                    .filter(|host| host.is_leader())
                    .map(raftworks_sim::Host::node)
                {
                    let log = node.log();
                    let committed = log.get(node.commit_index());
                    commits.extend(committed.map(|entry| (node.term(), entry.position())));
                    is_lacking |= commits.iter().any(|&(term, entry)| {
                        term < node.term() && entry.index > log.base().index && !log.contains(entry)
                    });
                }
                let is_plain = || status(run.world(), Property::LeaderCompleteness) == Holds;
                assert!(!(is_lacking && is_plain()), "{}", rule.name());
            }
            incomplete += u32::from(is_lacking);
        }
        assert!(incomplete >= 7, "{incomplete}");
    }

    #[test]
    fn a_warning_is_shown_as_such() {
        let text = "servers 5\nmembers 1 2 3 4\nrule change-in-own-term off\noption catch-up off\n\
            latency 10ms\ndisk 1ms\nelection-timeout 10s..11s\n\
            at 10ms timeout 1\nat 100ms isolate 1\nat 110ms add voter 5 by 1\n\
            at 200ms timeout 2\nat 225ms remove 1 by 2\n";
        let mut all = properties(run_of(text, 300_000).world());
        all.retain(|(_, status)| matches!(status, Violated { is_warning, .. } if *is_warning));
        assert!(matches!(all[..], [(Property::OverlapHazard, _)]), "{all:?}");
    }

    #[test]
    fn a_supporting_invariant_appears_when_it_is_violated() {
        let run = run_of(
            "servers 3\nrule one-vote off\nat 1ms campaign 1 2\n",
            100_000,
        );
        let all = properties(run.world());
        assert!(matches!(
            all[0],
            (Property::ElectionSafety, Violated { .. })
        ));
        assert!(matches!(
            all[1],
            (Property::OneVotePerTerm, Violated { .. })
        ));
    }
}
