//! The settings with which a scenario chooses how its cluster is drawn. They never affect the run.

use std::ops::{BitOr, Sub};

/// A set of the optional parts of the cluster's picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Details(u16);

impl Details {
    /// The empty set.
    pub const NONE: Details = Details(0);
    /// The value in each server's state machine.
    pub const VALUES: Details = Details(1);
    /// The logs.
    pub const LOGS: Details = Details(1 << 1);
    /// The log indexes and the no-op entries. Without them, a log is a list of writes.
    pub const INDEXES: Details = Details(1 << 2);
    /// The term numbers.
    pub const TERMS: Details = Details(1 << 3);
    /// The election timers.
    pub const TIMERS: Details = Details(1 << 4);
    /// The difference between leaders, followers and candidates.
    pub const ROLES: Details = Details(1 << 5);
    /// Heartbeats and the replies to them.
    pub const HEARTBEATS: Details = Details(1 << 6);
    /// The links, the messages and the clients.
    pub const NETWORK: Details = Details(1 << 7);
    const ALL: Details = Details((1 << 8) - 1);

    /// Returns whether the set includes all of `other`.
    pub fn contains(self, other: Details) -> bool {
        self.0 & other.0 == other.0
    }
}

impl BitOr for Details {
    type Output = Details;

    fn bitor(self, other: Details) -> Details {
        Details(self.0 | other.0)
    }
}

impl Sub for Details {
    type Output = Details;

    fn sub(self, other: Details) -> Details {
        Details(self.0 & !other.0)
    }
}

impl Default for Details {
    /// Returns everything except the values.
    fn default() -> Details {
        Details::ALL - Details::VALUES
    }
}
