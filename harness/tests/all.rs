//! All integration tests of the harness, in one binary so that they are linked only once.

mod core_adapter;
mod interrupted_step;
mod rules;
mod search;
mod simulator;
