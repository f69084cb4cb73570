//! Summarizes the cluster's status in a sentence or two, and suggests actions that would repair it.
//!
//! The summary distinguishes three cases: a leader can commit, an election can succeed, or the
//! cluster is unavailable. Within each case it reports the most important fact. It depends only on
//! the current state, so it can be recomputed at any time.
//!
//! - `summary`: chooses the sentences.
//! - `unavailable_voters`: finds the unavailable voters.
//! - `request`: explains an unanswered request.
//! - `labels`: text for reasons and repairs.

pub mod labels;
mod request;
mod summary;
mod unavailable_voters;

use labels::remedy;
use raftworks_sim::{Action, ServerId};
pub use request::describe_request;
pub use summary::cluster_status;

/// A plain-language summary of the cluster's status.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ClusterStatus {
    /// The main statement, in one sentence or two short ones.
    pub headline: String,
    /// Further explanation.
    pub details: String,
    /// Suggested repairs as button labels and actions, best first.
    pub remedies: Vec<(String, Action)>,
    /// The servers that the summary refers to.
    pub servers: Vec<ServerId>,
    /// Whether writes are being committed and no client request is stalled.
    pub is_serving: bool,
}

impl ClusterStatus {
    fn new(headline: String, details: &[String], servers: Vec<ServerId>) -> ClusterStatus {
        let sentences = details.iter().filter(|text| !text.is_empty());
        let sentences: Vec<&str> = sentences.map(String::as_str).collect();
        ClusterStatus {
            headline,
            details: sentences.join(" "),
            remedies: Vec::new(),
            servers,
            is_serving: false,
        }
    }

    fn with_remedies(mut self, remedies: impl IntoIterator<Item = Action>) -> ClusterStatus {
        let remedies = remedies.into_iter().map(|action| (remedy(&action), action));
        self.remedies.extend(remedies);
        self
    }
}
