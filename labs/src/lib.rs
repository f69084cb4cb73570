//! Laboratories: questions about a Raft cluster that are answered by counting or by
//! experiment, for the page and for the command line.
//!
//! Nothing here knows how it is shown or said.

#![cfg_attr(
    not(test),
    deny(clippy::unwrap_used, clippy::expect_used, clippy::panic)
)]

pub mod advice;
pub mod bench;
pub mod crdt;
pub mod election;
pub mod experiment;
pub mod leader;
pub mod limits;
pub mod overlap;
pub mod plan;
pub mod quorum;
pub mod sample;
pub mod search;
pub mod threats;
pub mod timeouts;
pub mod worlds;
