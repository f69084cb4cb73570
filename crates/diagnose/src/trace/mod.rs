//! Checks the logs of a real etcd or raft-rs cluster against Raft's safety invariants.
//!
//! [`TraceImporter`] turns each Raft message in the logs into an [`Observation`], a partial record
//! of one server's state. The observations of all servers form a *trace*, which is checked against
//! each [`Invariant`]. This module does no I/O: the caller supplies the lines.
//!
//! - `import` and `error`: reads the files line by line.
//! - `logs`: the messages of etcd and raft-rs.
//! - `observation` and `imported`: the observations, and the files that they come from.
//! - `checker`: the checks.
//! - `invariant` and `violation_details`: the invariants, and the details of their results.
//! - `clocks`: estimates the skew between the servers' clocks.

mod checker;
mod clocks;
mod error;
mod import;
mod imported;
mod invariant;
mod logs;
mod observation;
mod violation_details;

pub use clocks::{ClockCorrection, ClockSkew};
pub use error::{OtherFormat, TraceError};
pub use import::{ImportResult, TraceImporter};
pub use imported::{ImportedObservation, TraceFile, TraceFiles, TraceFormat};
pub use invariant::{Inconclusive, Invariant, InvariantResult, InvariantStatus, TraceViolation};
pub use observation::{Observation, ObservedRole, ServerName};
pub use violation_details::{MissingData, ViolationEvidence};
