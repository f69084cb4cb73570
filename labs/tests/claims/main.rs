//! Checks what the labs say about random clusters against independent oracles, one module per lab.
//!
//! Set the `LAB_CLUSTERS` environment variable to change the number of clusters.

mod clusters;
mod crdt;
mod failover;
mod performance;
mod quorum;
mod security;
