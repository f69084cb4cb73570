//! Exports and checks traces. A trace is a recording of how the servers' states changed during a
//! run. The checker accepts traces from any Raft implementation, not just from this simulator.
//!
//! An [`Observation`] is a partial, implementation-neutral record of one server's state.
//! [`ClusterObserver`] produces observations from a simulated cluster, and [`TraceChecker`] checks
//! any sequence of them against each [`Invariant`]. [`EtcdTrace`] and [`ShiViz`] convert a run for
//! other tools.
//!
//! This module does no I/O. JSON import and export need the `json` feature.
//!
//! - `observation` and `observer`: the observation type, and observing a simulated cluster.
//! - `checker` and `observed_server`: the trace checker, and its reconstruction of each server.
//! - `invariant` and `violation_details`: the invariants, and the details of their results.
//! - `imported` and `logs`: the observations of imported files, and the logs of etcd and raft-rs.
//! - `json`: import, export and replay of JSON Lines.
//! - `playback`: plays an imported trace in the simulator.
//! - `etcd`, `etcd_event` and `shiviz`: the formats of other tools.

mod checker;
mod etcd;
mod etcd_event;
#[cfg(feature = "json")]
mod imported;
mod invariant;
#[cfg(feature = "json")]
pub mod json;
#[cfg(feature = "json")]
mod logs;
mod observation;
mod observed_server;
mod observer;
#[cfg(feature = "json")]
pub mod playback;
mod shiviz;
mod violation_details;

use std::sync::Arc;

pub use checker::TraceChecker;
pub use etcd::EtcdTrace;
pub use etcd_event::{ConfChange, ConfChangeBody, EtcdEvent, EtcdMessage, EtcdState, SingleChange};
#[cfg(feature = "json")]
pub use imported::{ImportedObservation, TraceFile, TraceFiles, TraceFormat};
pub use invariant::{
    INVARIANTS, Inconclusive, Invariant, InvariantResult, InvariantStatus, TraceViolation,
};
pub use observation::{
    AppliedCommand, LogSuffix, Observation, ObservedRole, ObservedVoters, ServerName, SnapshotEnd,
};
pub use observer::ClusterObserver;
pub use shiviz::{SHIVIZ_HEADER, ShiViz};
pub use violation_details::{MissingData, ViolationEvidence};

use crate::replay::digest::Digest;
use crate::replay::run::Run;
use crate::scenario::Scenario;

/// A scenario that exercises many features. Its digest distinguishes simulator versions that would
/// replay a trace differently.
const FINGERPRINT_SCENARIO: &str = "servers 3\nseed 5\nloss 3%\nduplicate 3%\nclient pause 1ms..9ms\n\
                     option pre-vote on\noption snapshots 20\nat 500ms crash leader\n\
                     at 800ms restart down\nat 900ms read x\nat 1s isolate leader\n\
                     at 1.4s heal\nat 1.5s transfer follower\nuntil 2s\n";

/// Returns a fingerprint of the simulator's behavior: the digest of a fixed scenario. Builds that
/// can replay each other's runs return the same value.
///
/// # Panics
///
/// Only if the built-in scenario fails to parse, which the tests rule out.
pub fn engine_digest() -> Digest {
    let scenario = Scenario::parse(FINGERPRINT_SCENARIO).expect("the built-in scenario is valid");
    let until = scenario.until;
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed);
    run.seek_time(until);
    run.world().digest()
}
