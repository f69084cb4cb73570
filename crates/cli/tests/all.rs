//! All CLI integration tests, built as one binary so that shared code is compiled once.

mod captions;
mod common;
mod document;
mod earlier_results;
mod experiments;
mod explanations;
mod fixtures;
mod fmt;
mod fuzz;
mod gallery;
#[cfg(unix)]
mod go;
mod help;
mod hostile;
mod incident;
mod lab;
mod lab_output;
mod link;
mod long_runs;
mod mdbook;
mod omissions;
mod options;
mod outputs;
mod planted_files;
mod program_errors;
mod program_schema;
mod progress;
mod pysyncobj;
mod python;
mod rasterize;
mod regions;
mod render;
mod run;
mod shrink;
mod stages;
mod verdicts;
