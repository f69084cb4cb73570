//! The commands that run a list of named steps.
//!
//! - [`test`](mod@test): the test suite.
//! - [`campaign`]: the checks that take hours.
//! - [`steps`]: the runner that they share.

mod browser_tests;
pub(crate) mod campaign;
pub(crate) mod steps;
pub(crate) mod test;
