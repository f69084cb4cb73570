//! TODO-DOC

pub mod hover;
