//! Black-box tests for the rules of the Raft paper. Each test cites the section that it covers.
//!
//! Disk faults, invalid messages and randomized schedules are tested separately.

mod election;
mod figures;
mod replication;
