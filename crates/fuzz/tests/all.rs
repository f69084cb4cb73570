//! Integration tests, built as one binary so that they link once.

mod rules;
mod shrink;
mod swarm;
