//! Integration tests, built as one binary so that they link once.

mod fault_steps;
mod fingerprint;
mod rules;
mod shrink;
mod swarm;
