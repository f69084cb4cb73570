//! The CRDT lab: runs the same requests on a Raft cluster and on conflict-free replicated data
//! types, and compares the outcomes.

pub mod comparison;
mod parameters;
pub mod types;
pub mod view;

pub use parameters::CrdtParameters;
