//! Words the [health check](raftworks_scenario::analysis::health_check) as a short note, which
//! menus show beside an action.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::health_check::{HealthNote, QuorumKind, health_check};
use raftworks_sim::Action;

use crate::t;

/// Returns the note about performing `actions` now, if there is one.
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_scenario::parse_action;
/// use raftworks_scenario::{Scenario, ScenarioWorld};
/// use raftworks_view::explain::health_check::health_note;
///
/// let world = ScenarioWorld::new(Arc::new(Scenario::parse("servers 2\n").unwrap()), 1);
/// let note = health_note(&world, &[parse_action("crash 2").unwrap()]);
/// assert_eq!(note.unwrap(), "Leaves no majority");
/// ```
pub fn health_note(world: &ScenarioWorld, actions: &[Action]) -> Option<String> {
    let text = match health_check(world, actions)? {
        HealthNote::LeavesNo(QuorumKind::Majority) => t!("health-no-majority"),
        HealthNote::LeavesNo(QuorumKind::JointMajority) => t!("health-no-joint-majority"),
        HealthNote::LeavesNo(QuorumKind::Commit) => t!("health-no-commit-quorum"),
        HealthNote::LeavesNo(QuorumKind::Election) => t!("health-no-election-quorum"),
        HealthNote::OthersKeepQuorum => t!("health-others-keep-quorum"),
        HealthNote::LeaderLosesQuorum(leader) => {
            return Some(t!("health-leader-loses-quorum", leader));
        }
        HealthNote::Behind { server, entries } => {
            return Some(t!("health-behind", server, count = entries));
        }
    };
    Some(text.to_owned())
}
