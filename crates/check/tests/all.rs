//! Integration tests, built as one binary so that they link once.

mod coverage;
mod differential;
mod downtime;
mod first_violation;
mod history;
mod linearizability;
mod liveness;
mod properties_document;
