//! The fuzzer, which simulates random scenarios to find runs that fail a correctness check. The
//! rest of the simulator does not depend on this module.
//!
//! - [`swarm`]: generates a whole scenario from a seed.
//! - [`external`]: fuzzes another Raft implementation.
//! - [`shrink`]: minimizes a failing scenario.

pub mod external;
pub mod shrink;
pub mod swarm;
mod verdict;

pub use verdict::{Verdict, VerdictCounts};
