//! Explains what happened in a Raft cluster, simulated or real.
//!
//! - [`incident`]: the report on leaders, outages and their causes.
//! - [`logs`] and [`simulation`]: the two sources of that report.

pub mod incident;
pub mod logs;
mod observation;
pub mod simulation;

pub use observation::{Observations, System};
