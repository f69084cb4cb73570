//! Summarizes the cluster's status in a few sentences.
//!
//! Each sentence states the current state, or arithmetic on it, and is rendered from a typed
//! [`Claim`]. None predicts anything. The test `crates/view/tests/claims` checks each kind of claim
//! against an independent oracle, at random moments of fuzzed runs.
//!
//! - `claim`: the statements, and their text.
//! - `faults`: the statements about faults.
//! - `summary`: chooses the statements.
//! - `external`: the status of an external implementation.

mod claim;
mod external;
mod faults;
mod summary;

pub use claim::Claim;
pub use external::observed_status;
pub use faults::Route;
pub(super) use faults::fault_claim;
pub(super) use summary::obstacles;
pub use summary::{ClusterStatus, cluster_status};
