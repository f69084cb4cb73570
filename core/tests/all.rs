//! The tests of this folder, as one program: what they share is compiled once.

mod catch_up;
mod common;
mod durability;
mod elections;
mod hostile;
mod lab;
mod limits;
mod members;
mod memory;
mod network;
mod notes;
mod old_answers;
mod paper;
mod queries;
mod quorums;
mod random;
mod recovery;
mod rounds;
#[cfg(feature = "serde")]
mod serial;
mod snapshots;
mod storage;
mod transcripts;
