//! Explains what happened in a Raft cluster, simulated or real.
//!
//! - [`analysis`]: the causes of an event, the active faults and the health of a simulated cluster.
//! - [`trace`]: checks the logs of a real etcd or raft-rs cluster.

pub mod analysis;
pub mod trace;
