//! The fuzzer, which simulates random scenarios to find runs that fail a correctness check.
//! Threads and files are left to the caller.
//!
//! This is an internal crate. Its API is not stable.
//!
//! - [`swarm`]: generates a whole scenario from a seed.
//! - [`external`]: fuzzes another Raft implementation.
//! - [`shrink`]: minimizes a failing scenario.
//! - [`Verdict`]: the result of a run or a search.

pub mod external;
pub mod shrink;
pub mod swarm;
mod target;
mod verdict;

pub use swarm::SwarmProfile;
pub use verdict::{
    Account, AccountMonitor, InconclusiveReason, Scope, UntestedLine, Verdict, VerdictCounts,
    is_waived, is_waiver, must_check_recovery,
};
