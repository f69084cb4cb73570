//! Explains what happened in a Raft cluster, simulated or real.
//!
//! - [`incident`]: the report on leaders, outages and their causes.
//! - [`logs`] and [`simulation`]: the two sources of that report.
//! - [`analysis`]: the causes of an event, the active faults and the health of a simulated cluster.

pub mod analysis;
pub mod incident;
pub mod logs;
mod observation;
pub mod simulation;

pub use observation::{Observations, System};
