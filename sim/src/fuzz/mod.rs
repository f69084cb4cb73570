//! The fuzzer, which simulates random scenarios to find runs that fail a correctness check. The
//! rest of the simulator does not depend on this module.
//!
//! - [`swarm`]: generates a whole scenario from a seed.
//! - [`fork_search`]: fuzzes forks of an existing run.
//! - [`external`]: fuzzes another Raft implementation.
//! - [`shrink`]: minimizes a failing scenario.

pub mod external;
pub mod fork_search;
pub mod shrink;
pub mod swarm;
