//! The `cargo xtask` commands that run benchmarks and other slow jobs.
//!
//! - [`bench`](mod@bench): benchmarks.
//! - [`costs`]: those that measure the CLI with large inputs.
//! - [`model_check`] and [`mutants`]: model checking and mutation testing of the core.
//! - [`coverage`]: line coverage of the core under the fuzzer.

pub(crate) mod bench;
pub(crate) mod costs;
pub(crate) mod coverage;
pub(crate) mod model_check;
pub(crate) mod mutants;
