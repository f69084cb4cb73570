//! The pauses that a node reports after a [`Stall`](super::Stall).

use std::fmt;

use raftworks_core::{ServerId, Time};

/// A pause of one thread of an external node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StalledThread {
    /// The time at which the pause began.
    pub time: Time,
    /// The server whose thread was paused.
    pub server: ServerId,
    /// The length of the pause, in microseconds.
    pub duration_us: u64,
    /// The scheduling point, in the node's words.
    pub place: String,
}

impl fmt::Display for StalledThread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ms = self.duration_us.saturating_add(500) / 1_000;
        let (server, place) = (self.server, &self.place);
        write!(f, "a thread of server {server} paused for {ms} ms {place}")
    }
}
