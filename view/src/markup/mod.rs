//! TODO-DOC

pub mod escape;
pub mod number;
pub mod svg;
