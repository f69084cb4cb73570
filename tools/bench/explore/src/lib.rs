//! Defines a model of a small cluster for the Stateright model checker to explore. The servers in
//! the model run the real `raftworks-core` code.
//!
//! [`node`] models a server and its disk, [`model`] adds the network and the transitions, and
//! [`cases`] lists the bounds to check the model within.

pub mod cases;
pub mod model;
pub mod node;
mod properties;
