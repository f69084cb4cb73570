//! The calls to the core that its driver has postponed.

use std::sync::Arc;

use raftworks_core::{Index, Time, WriteId};

/// Calls that a host has postponed. A crash discards them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Caller {
    /// Time of the next poll, if the server may have outputs.
    pub(crate) poll_at: Option<Time>,
    /// Whether the last poll loop stopped before the server ran out of outputs.
    pub(crate) interrupted: bool,
    /// Oldest write that is durable but has not been reported.
    pub(crate) unreported_write: Option<WriteId>,
    /// Index and data of a snapshot that is being saved in the background.
    pub(crate) unreported_snapshot: Option<(Index, Arc<[u8]>)>,
    /// Number of random choices so far, which is the RNG key of the next one.
    pub(crate) choices: u64,
}
