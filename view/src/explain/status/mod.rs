//! Summarizes the cluster's status in a few sentences, and suggests actions that would repair it.
//!
//! Every sentence is rendered from a typed [`Claim`]. The test `view/tests/claims` checks each kind
//! of claim against an independent oracle, at random moments of fuzzed runs.
//!
//! - `claim`: the statements, and their text.
//! - `problems`: the statements about faults, and the labels of their repairs.
//! - `summary`: chooses the statements, based on the simulator's [`Diagnosis`].
//! - `observed`: the status of an external implementation, without predictions.
//! - `request`: explains an unanswered request.

mod claim;
mod observed;
mod problems;
mod request;
mod summary;

pub use claim::{Claim, RequestState};
pub use observed::observed_status;
pub use problems::{Route, problem_claims, remedy_label};
use raftworks_sim::analysis::diagnosis::{Diagnosis, Outlook, Problem, Remedy};
use raftworks_sim::{Action, World};
pub use request::describe_request;

use crate::t;

/// A plain-language summary of the cluster's status.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ClusterStatus {
    /// The main fact, and its consequence.
    pub headline: String,
    /// Further explanation.
    pub details: String,
    /// The statements that the headline and the details consist of.
    pub claims: Vec<Claim>,
    /// Suggested repairs, best first.
    pub suggestions: Vec<Suggestion>,
    /// Whether a leader is completing writes and no client request is stalled.
    pub is_serving: bool,
}

/// Actions that the user is advised to take.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Suggestion {
    /// The button label.
    pub label: String,
    /// The actions, to be performed together and in this order.
    pub actions: Vec<Action>,
    /// The intended effect of the actions.
    pub promise: Promise,
}

/// The effect that a [`Suggestion`] is meant to have.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Promise {
    /// These problems disappear, and writes resume.
    RestoresWrites(Vec<Problem>),
    /// These problems disappear.
    Repairs(Vec<Problem>),
    /// The user's pending request completes.
    CompletesRequest,
    /// The leader appends the new configuration, which ends joint consensus.
    LeavesJointConsensus,
}

impl From<&Remedy> for Suggestion {
    fn from(remedy: &Remedy) -> Suggestion {
        let problems = remedy.problems.clone();
        Suggestion {
            label: remedy_label(&problems),
            actions: remedy.actions.clone(),
            promise: if remedy.restores_writes {
                Promise::RestoresWrites(problems)
            } else {
                Promise::Repairs(problems)
            },
        }
    }
}

/// Returns the status of `world`, given its diagnosis.
pub fn cluster_status(world: &World, diagnosis: &Diagnosis) -> ClusterStatus {
    let mut suggestions: Vec<Suggestion> = diagnosis.remedies.iter().map(Into::into).collect();
    let mut is_serving = false;
    let mut summary = summary::summarize(world, diagnosis);
    if let Outlook::Serving(leader) | Outlook::Unsteady(leader) = diagnosis.outlook {
        let is_certain = diagnosis.outlook == Outlook::Serving(leader);
        if is_certain && let Some(leave) = summary::leave_joint_consensus(world, leader) {
            suggestions.push(Suggestion {
                label: t!("status-end-joint").to_owned(),
                actions: vec![leave],
                promise: Promise::LeavesJointConsensus,
            });
        }
        match request::stalled_request(world, diagnosis, leader) {
            Some((request, resend)) => {
                summary = request;
                suggestions.splice(0..0, resend.filter(|_| is_certain));
            }
            None => is_serving = true,
        }
    }
    let text = |claims: &[Claim]| crate::i18n::join(claims.iter().map(Claim::text), " ");
    ClusterStatus {
        headline: text(&summary.headline),
        details: text(&summary.details),
        claims: [summary.headline, summary.details].concat(),
        suggestions,
        is_serving,
    }
}
