//! All integration tests, built as one binary so that shared code is compiled once.

mod common;
mod formats;
mod incidents;
mod real_clusters;
mod safety;
mod sentences;
mod warnings;
