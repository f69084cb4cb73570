//! Import, export and viewing of traces.
//!
//! - `dialog`: the trace dialog.
//! - `io`: reads and writes traces without blocking the page.
//! - `viewer`: steps through a trace from another Raft implementation.

pub(crate) mod dialog;
pub(crate) mod io;
mod viewer;
