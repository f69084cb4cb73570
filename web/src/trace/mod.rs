//! Imports and exports traces: files that record the events of a run, either in this
//! simulator or in another Raft implementation.
//!
//! - `dialog`: the trace dialog.
//! - `import_export`: reads and writes traces without blocking the page.

pub(crate) mod dialog;
pub(crate) mod import_export;
