//! Integration tests of the view models, built as one binary to save compiling and linking.

mod catalogs;
mod challenges;
mod claims;
mod course;
mod demonstrations;
mod documents;
mod elections;
mod expectations;
mod figures;
mod files;
mod first_picture;
mod journal;
mod links;
mod long_runs;
mod pacing;
mod partition;
mod recordings;
mod saved_runs;
mod situations;
mod user_requests;
