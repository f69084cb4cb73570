//! Analyzes a simulation run to explain to the user what happened in it. The simulation itself does
//! not depend on this module.
//!
//! - [`causes`]: causal explanations, such as why an election started.
//! - [`action_impact`]: the downtime and other costs of one action.
//! - [`replicas`]: the differences between the members' logs and state machines.
//! - [`diagnosis`]: whether writes will complete, the causes of a stall, and suggested repairs.
//! - `report`: a serializable snapshot of a cluster (requires the `report` feature).

pub mod action_impact;
pub mod causes;
pub mod diagnosis;
pub mod replicas;
#[cfg(feature = "report")]
pub mod report;
