//! TODO-DOC

mod viewer;
pub(crate) mod dialog;
pub(crate) mod io;
