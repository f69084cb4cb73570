//! All integration tests, in one binary so that they link only once.

mod common;
mod javascript;
mod stages;
