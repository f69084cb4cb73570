//! State and behavior of the playground as a whole, independent of the UI framework.
//!
//! - `state`: the UI state and its reducer.
//! - `lab_edit`: a change to some of a lab's parameters.
//! - `commands`: everything that the user can trigger, with keyboard shortcuts and the command
//!   palette.
//! - `share_link`: the URL formats of share links and embeds.
//! - `embedding`: settings of the embedded player.
//! - `figure`: the steps of an embed with one button.
//! - `document`: everything that a user has made in a run, and its stored form.
//! - `saved_runs`: the words for a saved run.
//! - `branches`: the tree of alternative runs.
//! - `sandbox`: the runs that the Explore tab starts from.
//! - `history`: the steps of Undo and Redo.
//! - `header`, `labels`: the page header, and the names of tabs and panels.

pub mod branches;
pub mod caption_form;
pub mod commands;
pub mod document;
pub mod embedding;
pub mod figure;
pub mod header;
pub mod history;
pub mod lab_edit;
pub mod labels;
pub mod sandbox;
pub mod saved_runs;
pub mod share_link;
pub mod state;
