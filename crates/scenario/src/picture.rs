//! The settings with which a scenario chooses how its cluster is drawn. They never affect the run.

use bitflags::bitflags;

bitflags! {
    /// A set of the optional parts of the cluster's picture.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub struct Details: u16 {
        /// The value in each server's state machine.
        const VALUES = 1;
        /// The logs.
        const LOGS = 1 << 1;
        /// The log indexes and the no-op entries. Without them, a log is a list of writes.
        const INDEXES = 1 << 2;
        /// The term numbers.
        const TERMS = 1 << 3;
        /// The election timers.
        const TIMERS = 1 << 4;
        /// The difference between leaders, followers and candidates.
        const ROLES = 1 << 5;
        /// Heartbeats and the replies to them.
        const HEARTBEATS = 1 << 6;
        /// The links, the messages and the clients.
        const NETWORK = 1 << 7;
        /// The number of voters and the size of a quorum.
        const QUORUM = 1 << 8;
    }
}

impl Default for Details {
    /// Returns everything except the values and the quorum.
    fn default() -> Details {
        Details::all() - Details::VALUES - Details::QUORUM
    }
}
