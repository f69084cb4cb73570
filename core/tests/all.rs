//! Integration tests for the Raft core, built as one binary so that shared helpers compile once.

mod catch_up;
mod common;
mod durability;
mod elections;
mod hostile;
mod large_state;
mod limits;
mod members;
mod memory;
mod mutant_witnesses;
mod network;
mod notes;
mod old_answers;
mod paper;
mod properties;
mod queries;
mod quorums;
mod random;
mod recovery;
mod rounds;
#[cfg(feature = "serde")]
mod serial;
mod slow_disk;
mod slow_links;
mod snapshots;
mod storage;
mod transcripts;
