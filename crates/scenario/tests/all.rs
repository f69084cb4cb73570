//! Integration tests, built as one binary so that they link once.

mod causes;
mod chapters;
mod convergence;
mod distance;
mod document;
mod editor_support;
mod error_messages;
mod event_index;
mod expectations;
mod export;
mod files;
mod generate;
mod initial_logs;
mod inspection;
mod interactive_steps;
mod labels;
mod language;
mod language_roundtrip;
mod scenarios;
mod spellings;
