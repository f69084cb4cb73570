//! Newtypes for server IDs, terms, log indexes, times and other basic values.

use core::fmt;

/// The permanent, unique ID of a server. Zero is not a valid ID.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ServerId(pub u64);

/// A term number, Raft's logical clock (§5.1). Each term has at most one leader.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Term(pub u64);

impl Term {
    /// Returns the next term, or `None` on overflow. A message can carry any term, and terms must
    /// never wrap around.
    pub fn checked_next(self) -> Option<Term> {
        self.0.checked_add(1).map(Term)
    }
}

/// The index of a log entry. The first entry has index 1, and 0 stands for an empty log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Index(pub u64);

impl Index {
    /// The index before the first entry.
    pub const ZERO: Index = Index(0);

    /// Returns the next index, saturating at the maximum.
    #[must_use]
    pub fn next(self) -> Index {
        Index(self.0.saturating_add(1))
    }

    /// Returns the previous index, saturating at zero.
    #[must_use]
    pub fn previous(self) -> Index {
        Index(self.0.saturating_sub(1))
    }

    /// Returns the index `count` entries later, saturating at the maximum.
    #[must_use]
    pub fn plus(self, count: u64) -> Index {
        Index(self.0.saturating_add(count))
    }
}

/// The term and index that together identify a log entry.
///
/// Positions are ordered by term and then by index. Comparing the last positions of two logs
/// therefore shows which log is more up to date (§5.4.1).
///
/// # Examples
///
/// ```
/// use raftworks_core::{Index, Position, Term};
///
/// let longer = Position { term: Term(2), index: Index(9) };
/// let newer = Position { term: Term(3), index: Index(5) };
/// assert!(newer > longer);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Position {
    /// The entry's term.
    pub term: Term,
    /// The entry's index.
    pub index: Index,
}

/// A time on a server's local clock, in microseconds since an origin of your choice. Servers do not
/// need synchronized clocks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Time(pub u64);

impl Time {
    /// Returns the time `span_us` microseconds later, saturating at the maximum.
    #[must_use]
    pub fn after_us(self, span_us: u64) -> Time {
        Time(self.0.saturating_add(span_us))
    }
}

/// The sequence number of a leader's heartbeat round, which starts over in each term.
///
/// Every AppendEntries and InstallSnapshot carries the current round, and the reply echoes it. A
/// reply therefore proves that its sender still accepted the leader after that round started.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Round(pub u64);

impl Round {
    /// Returns the next round.
    #[must_use]
    pub fn next(self) -> Round {
        Round(self.0.saturating_add(1))
    }
}

/// The ID of a read, assigned by [`Server::read`](crate::Server::read).
///
/// A running server never reuses an ID, and after a restart it picks a new range from its seed. A
/// delayed reply to an old read is therefore not mistaken for the reply to a newer one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ReadId(pub u64);

/// The ID of a disk write.
///
/// IDs increase with each write, so the completion of an old write cannot be mistaken for that of a
/// newer one. They start over when the server restarts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct WriteId(pub u64);

impl WriteId {
    /// Returns the next write ID.
    #[must_use]
    pub fn next(self) -> WriteId {
        WriteId(self.0.saturating_add(1))
    }
}

impl fmt::Display for ServerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl fmt::Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl fmt::Display for Index {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}
