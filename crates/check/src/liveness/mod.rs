//! Checks that a cluster makes progress again once a quorum of its servers is free of faults.
//!
//! A run has two phases. In the first, any fault may occur. Then
//! [`Action::Settle`](raftworks_sim::Action::Settle) permanently heals a quorum of servers, which
//! must meet each [`LivenessRequirement`] within [`LivenessBounds`] derived from the cluster's
//! settings.
//!
//! [`Action::SettleAll`](raftworks_sim::Action::SettleAll) heals every server instead. Faults that
//! are injected after it may last, as long as the options promise to tolerate them.
//!
//! The guarantee covers only the healthy servers, and it relies on randomized election timeouts. If
//! the settings do not guarantee recovery, nothing is required. A narrow range of timeouts excuses
//! only a slow election.
//!
//! - `guarantee`: the servers that must make progress under the current faults.
//! - `checker`: evaluates the requirements during a run.
//! - `livelock`: recognizes elections that repeat themselves.
//! - `external`: the weaker requirements for an external implementation.
//! - `operations`: tries writes, reads and administrative operations on the recovered cluster.
//! - `verdict`: the requirements and their results.
//! - `bounds`: the time limits.
//! - `recovery`: starts the check when a quorum is healed.

mod bounds;
mod checker;
mod external;
mod guarantee;
mod livelock;
mod operations;
mod recovery;
mod verdict;

pub use bounds::{LivenessBounds, ReplicationLag};
pub use checker::LivenessChecker;
pub use recovery::RecoveryMonitor;
pub use verdict::{
    Excuse, LivenessFailure, LivenessRequirement, LivenessVerdict, NAME, Operation, REQUIREMENTS,
    RequirementResult,
};
