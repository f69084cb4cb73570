//! Checks what the labs say about random clusters against independent oracles, one module per lab.
//!
//! `LAB_CLUSTERS=A..B` selects the seeds of the clusters. The attacks have clusters of their own,
//! and are run with these seeds.

mod clusters;
mod crdt;
mod crdt_totals;
mod cryptography;
mod failover;
mod measurements;
mod performance;
mod quorum;
mod security;
mod security_runs;
