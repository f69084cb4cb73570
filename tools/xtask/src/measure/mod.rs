//! Benchmarks and other long-running measurements.
//!
//! - [`bench`](mod@bench): benchmarks, model checking and mutation testing.
//! - [`campaign`]: the pre-release checks that take hours.
//! - [`pgo`]: the profile-guided build of the CLI.

pub(crate) mod bench;
pub(crate) mod campaign;
pub(crate) mod pgo;
