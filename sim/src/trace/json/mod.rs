//! Import and export of traces as JSON Lines. The formats are described in `docs/trace.md`.
//!
//! [`TraceWriter`] exports a run. [`TraceImporter`] checks a trace from any implementation, and
//! also replays traces that came from Raftworks.
//!
//! Traces are untrusted input, so size limits are enforced before decoding. This module does no
//! I/O: the caller supplies the lines.

mod error;
mod etcd;
mod events;
mod file;
mod import;
mod lines;
mod observation;
mod replay;
mod unknown_fields;
mod writer;

pub use error::{OtherFormat, TraceError, TraceErrorKind};
pub use etcd::etcd_line;
pub use events::json_line;
pub use import::{ImportResult, TraceImporter};
pub use lines::{MAX_EVENTS, MAX_LINE_BYTES, decode};
pub use replay::{MAX_ACTIONS, MismatchKind, ReplayMismatch, ReplayResult};
pub use unknown_fields::UnknownField;
pub use writer::{TraceWriter, VERSION, caption_count};
