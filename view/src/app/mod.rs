//! TODO-DOC

pub mod commands;
pub mod embedding;
pub mod counterexample_search;
pub mod share_link;
pub mod state;
pub mod branches;
