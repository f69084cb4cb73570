//! Analyzes a simulation run to explain to the user what happened in it.
//!
//! - [`causes`]: the recorded causes of an event, such as an election.
//! - [`health_check`]: the voters and entries that would be missing after an action.
//! - [`action_impact`]: the downtime and other costs of one action.
//! - [`replicas`]: the differences between the members' logs and state machines.
//! - [`faults`]: the faults that are active, and the actions that undo them.
//! - [`report`]: a serializable snapshot of a cluster.

pub mod action_impact;
pub mod causes;
pub mod faults;
pub mod health_check;
pub mod replicas;
pub mod report;
