//! Selectors, with which an action names the servers that it acts on.

use raftworks_core::{Index, ServerId};

/// A set of servers, described by ID, role or state and resolved when an action runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selector {
    /// The server with this ID.
    Server(ServerId),
    /// The leader. If several servers are up and consider themselves leader, the one with the
    /// highest term.
    Leader,
    /// The lowest-numbered server that is up and is not a leader.
    Follower,
    /// All servers that are up and are not leaders.
    Followers,
    /// All crashed servers.
    Down,
    /// All servers.
    All,
    /// All servers that are up.
    Up,
    /// All paused servers.
    Paused,
    /// All candidates and pre-candidates that are up.
    Candidates,
    /// The voters in the leader's configuration or, if there is no leader, in the latest
    /// configuration on any server.
    Voters,
    /// The learners in the configuration used by [`Selector::Voters`].
    Learners,
    /// A minimal majority of the voters. Prefers the leader, then servers that are up, then lower
    /// IDs.
    Majority,
    /// The voters that are not in [`Selector::Majority`].
    Minority,
    /// The server with the most up-to-date log (§5.4.1) among those that are up. The lowest ID wins
    /// a tie.
    Newest,
    /// The server with the least up-to-date log among those that are up.
    Oldest,
    /// The servers that have an entry at this index, in the log or compacted into a snapshot.
    With(Index),
    /// The servers whose logs end before this index.
    Without(Index),
    /// In a partition, the servers that no group selects explicitly.
    Rest,
    /// The servers that the scenario bound to this name.
    Named(String),
    /// The union of several selectors.
    Several(Vec<Selector>),
}

impl From<ServerId> for Selector {
    fn from(id: ServerId) -> Selector {
        Selector::Server(id)
    }
}
