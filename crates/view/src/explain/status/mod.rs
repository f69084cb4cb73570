//! Summarizes the cluster's status in a few sentences.
//!
//! Each sentence states the current state, or arithmetic on it, and is rendered from a typed
//! [`Claim`]. None predicts anything. The test `crates/view/tests/claims` checks each kind of claim against
//! an independent oracle, at random moments of fuzzed runs.
//!
//! - `claim`: the statements, and their text.
//! - `faults`: the statements about faults, and the labels of the buttons that undo them.
//! - `summary`: chooses the statements.
//! - `external`: the status of an external implementation.
//! - `request`: the state of the user's pending request.

mod claim;
mod external;
mod faults;
mod request;
mod summary;

pub use claim::{Claim, RequestState};
pub use external::observed_status;
pub use faults::Route;
pub(super) use faults::fault_claim;
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::faults::{ActiveFault, active_faults, undo};
use raftworks_sim::Action;
pub use request::describe_request;
pub(super) use request::truncate;
pub(super) use summary::obstacles;

/// A plain-language summary of the cluster's status.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterStatus {
    /// The main facts.
    pub headline: String,
    /// The remaining facts.
    pub details: String,
    /// The statements that the headline and the details consist of.
    pub claims: Vec<Claim>,
    /// A button for the first of the listed faults that is safe to undo.
    pub repair: Option<Repair>,
    /// Whether there is no outage, and the user has no overdue request.
    pub is_serving: bool,
}

/// A button that undoes a fault. It does not promise that writes resume.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Repair {
    /// The button label.
    pub label: String,
    /// The fault that the actions undo.
    pub fault: ActiveFault,
    /// The actions, to be performed together.
    pub actions: Vec<Action>,
}

/// Returns the status of `world`.
pub fn cluster_status(world: &ScenarioWorld) -> ClusterStatus {
    let faults = active_faults(world);
    let summary = summary::summarize(world, &faults);
    let text = |claims: &[Claim]| crate::i18n::join(claims.iter().map(Claim::text), " ");
    ClusterStatus {
        headline: text(&summary.headline),
        details: text(&summary.details),
        is_serving: summary.is_serving,
        claims: [summary.headline, summary.details].concat(),
        repair: faults.into_iter().find_map(|fault| repair(world, fault)),
    }
}

fn repair(world: &ScenarioWorld, fault: ActiveFault) -> Option<Repair> {
    Some(Repair {
        actions: undo(world, &fault)?,
        label: faults::repair_label(&fault)?,
        fault,
    })
}
