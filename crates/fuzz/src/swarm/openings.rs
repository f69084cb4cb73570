//! The handwritten scenarios that open a search of an external implementation.
//!
//! They set up situations that many implementations get wrong, and that random faults rarely
//! produce. Each replaces the random faults of one seed, so it is repeated, sharded and shrunk like
//! any other seed.
//!
//! An opening has no expectations, and injects only faults that Raft tolerates. If its situation
//! does not come about, it is merely an ordinary run. It selects servers by their roles, so that it
//! needs no forced elections, and its `servers` line is only a minimum. If the implementation
//! allows no such cluster, the seed keeps its random faults.

use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::external::External;

/// Returns the opening for `seed`, if there is one and `implementation` has the features for it.
pub(super) fn opening(implementation: &External, seed: u64) -> Option<Scenario> {
    let declared = implementation.capabilities();
    if !declared.reports_status || declared.elections_only {
        return None;
    }
    let text = match seed {
        0 if declared.reads => include_str!("../../openings/deposed-leader-read.raft"),
        1 if declared.reads => include_str!("../../openings/new-leader-read.raft"),
        2 if declared.snapshots => include_str!("../../openings/conflicting-suffix.raft"),
        3 if declared.snapshots => include_str!("../../openings/apply-order.raft"),
        // With this seed, no crash after the opening happens to rescue the follower.
        6 if declared.snapshots => include_str!("../../openings/follower-compacts-first.raft"),
        // With this seed and the next, a Go lab's calls wait longest.
        17 if declared.snapshots => include_str!("../../openings/late-snapshot.raft"),
        // With this seed, no crash rescues the follower either.
        18 if declared.snapshots => include_str!("../../openings/late-refusal.raft"),
        19 => include_str!("../../openings/leader-returns.raft"),
        _ => return None,
    };

    let mut scenario = Scenario::parse(text).expect("the openings are valid");
    scenario.seed = seed;
    scenario.implementation = Some(implementation.clone());
    scenario.steps.retain(|step| match &step.directive {
        Directive::Act(action) => implementation.supports(action),
        _ => true,
    });

    let needed = scenario.cluster.servers;
    let fewest = declared
        .cluster_sizes
        .map_or(needed, |[min, _]| min.max(needed));
    scenario.cluster.servers = (fewest..=fewest + 1).find(|&size| declared.supports_size(size))?;
    Some(scenario)
}
