//! A Stateright model of a small cluster that runs the real Raft core.
//!
//! [`node`] models a server and its disk, [`model`] adds the network and the transitions, and
//! [`cases`] lists the bounds to check the model within.

pub mod cases;
pub mod model;
pub mod node;
mod properties;
