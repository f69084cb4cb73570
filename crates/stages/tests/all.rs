//! All integration tests, in one binary so that they link only once.

mod book;
mod common;
mod explanations;
mod fairness;
mod javascript;
mod play;
mod scenarios;
mod session;
mod stage_files;
mod stages;
mod strength;
mod tasks;
mod trials;
mod variants;
