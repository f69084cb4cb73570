//! Correctness checks for a simulated Raft cluster. They observe the cluster and never affect it.
//!
//! This is an internal crate. Its API is not stable.
//!
//! - [`Checks`]: the observer that runs the safety checks and counts coverage.
//! - [`safety`]: the invariants that are checked after every event.
//! - [`history`]: the recorded client operations.
//! - [`linearizability`]: the search for a valid order of those operations.
//! - [`liveness`]: recovery within a time limit once a quorum is healed.
//! - [`downtime`]: the periods without a working leader.
//! - [`coverage`]: counters of the situations that a run has exercised.
//!
//! # Features
//!
//! - `monitor` (default): compares each input and output of `raftworks-core` with its documentation
//!   (properties I25 to I30). Without it, those properties are never evaluated for the core.

mod checks;
pub mod coverage;
pub mod downtime;
pub mod history;
pub mod linearizability;
pub mod liveness;
pub mod safety;

pub use checks::Checks;
pub use coverage::{Coverage, CoverageItem};
pub use history::{History, KeyAnalysis, LinearizabilityResult, OperationRecord};
pub use safety::{
    CommitFault, ConfigurationRule, Linearizability, PROPERTIES, Promise, Property, PropertyClass,
    Requirement, Severity, SnapshotFault, Suspicion, Violation, ViolationDetail,
};
