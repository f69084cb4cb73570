//! Checks that a cluster makes progress again once a quorum of its servers is free of faults.
//!
//! A run has two phases. In the first, any fault may occur. Then
//! [`Action::Settle`](crate::Action::Settle) permanently heals a quorum of servers, which must meet
//! each [`LivenessRequirement`] within [`LivenessBounds`] derived from the cluster's settings.
//!
//! The guarantee covers only the healed quorum, and it relies on randomized election timeouts. If
//! the settings do not guarantee recovery, nothing is required.
//!
//! - `checker`: evaluates the requirements during a run.
//! - `verdict`: the requirements and their results.
//! - `bounds`: the time limits.
//! - `recovery`: starts the check when a quorum is healed.

mod bounds;
mod checker;
mod recovery;
mod verdict;

pub use bounds::{LivenessBounds, ReplicationLag};
pub use checker::LivenessChecker;
pub use recovery::RecoveryMonitor;
pub use verdict::{
    LivenessFailure, LivenessRequirement, LivenessVerdict, NAME, REQUIREMENTS, RequirementResult,
};
