//! Randomized search for failing runs. The simulation does not depend on it.
//!
//! - [`swarm`]: generates a whole scenario from a seed.
//! - [`fork_search`]: fuzzes forks of an existing run.
//! - [`shrink`]: minimizes a failing scenario.

pub mod fork_search;
pub mod shrink;
pub mod swarm;
