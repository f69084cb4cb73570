//! Integration tests, built as one binary so that they link once.

mod account;
mod fingerprint;
mod rules;
mod shrink;
mod swarm;
