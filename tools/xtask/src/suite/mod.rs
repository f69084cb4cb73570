//! The commands that run a list of named steps.
//!
//! - [`test`](mod@test): the test suite.
//! - [`campaign`]: the checks that take hours.

pub(crate) mod campaign;
pub(crate) mod test;
