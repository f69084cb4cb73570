//! The failover labs.

pub mod advice;
pub mod elections;
pub(crate) mod lines;
pub mod presets;
pub mod reproduction;
pub mod timeouts;
pub mod words;
