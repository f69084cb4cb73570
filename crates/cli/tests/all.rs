//! All CLI integration tests, built as one binary so that shared code is compiled once.

mod check;
mod common;
mod document;
mod experiments;
mod explanations;
mod fuzz;
mod gallery;
mod hostile;
mod incident;
mod lab;
mod lab_output;
mod link;
mod mdbook;
mod options;
mod program;
mod program_errors;
mod program_schema;
mod pysyncobj;
mod real_clusters;
mod render;
mod run;
mod stages;
mod trace_logs;
mod verdicts;
