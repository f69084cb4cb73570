//! All integration tests, built as one binary so that shared code is compiled once.

mod causes;
mod common;
mod formats;
mod incidents;
mod oracle;
mod real_clusters;
mod safety;
