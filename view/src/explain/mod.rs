//! TODO-DOC

pub mod counterexample;
pub mod preflight;
pub mod narration;
pub mod action_report;
pub mod status;
pub mod why;
