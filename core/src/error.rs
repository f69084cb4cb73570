//! Errors from starting a server, proposing a command and changing the configuration.

use core::fmt;

use crate::config::ConfigError;
use crate::configuration::DisjointQuorums;
use crate::types::{Index, Position, ServerId, Term};

/// An error returned by [`Server::new`](crate::Server::new).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum NewServerError {
    /// The settings are invalid.
    Config(ConfigError),
    /// The saved state is inconsistent, so a correct server cannot have written it.
    Restore(RestoreError),
}

impl fmt::Display for NewServerError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NewServerError::Config(error) => error.fmt(f),
            NewServerError::Restore(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for NewServerError {}

/// An error returned by [`Server::propose`](crate::Server::propose).
#[derive(Clone, PartialEq, Eq)]
pub struct ProposeError<C> {
    /// The reason for the refusal.
    pub reason: ProposeRefusal,
    /// The refused command, returned so that the caller can retry it.
    pub command: C,
}

// Not derived, because a command can be large and need not implement `Debug`.
impl<C> fmt::Debug for ProposeError<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ProposeError")
            .field("reason", &self.reason)
            .finish_non_exhaustive()
    }
}

impl<C> fmt::Display for ProposeError<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.reason.fmt(f)
    }
}

impl<C> core::error::Error for ProposeError<C> {}

/// The reason that a proposal was refused. Nothing was appended to the log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ProposeRefusal {
    /// This server is not the leader (§8).
    NotLeader {
        /// The current leader, if known. Retry there.
        leader: Option<ServerId>,
    },
    /// The command exceeds `max_command_bytes`.
    TooLarge {
        /// The command's size.
        size_bytes: u64,
    },
    /// The number of uncommitted entries has reached `max_uncommitted_entries`. Retry later.
    TooManyUncommitted,
    /// The uncommitted commands would exceed `max_uncommitted_bytes`. Retry later.
    TooManyUncommittedBytes,
    /// The log has reached `max_log_entries`. Take a snapshot to compact it.
    LogFull,
    /// A leadership transfer is in progress. Retry on the next leader.
    TransferUnderWay {
        /// The intended new leader.
        target: ServerId,
    },
}

impl fmt::Display for ProposeRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ProposeRefusal::NotLeader { leader } => write_not_leader(f, *leader),
            ProposeRefusal::TooLarge { size_bytes } => {
                write!(f, "a command of {size_bytes} bytes is too large")
            }
            ProposeRefusal::TooManyUncommitted => {
                f.write_str("there are too many uncommitted entries")
            }
            ProposeRefusal::TooManyUncommittedBytes => {
                f.write_str("the uncommitted entries exceed the size limit")
            }
            ProposeRefusal::LogFull => {
                f.write_str("the log is full; take a snapshot to compact it")
            }
            ProposeRefusal::TransferUnderWay { target } => {
                write!(f, "a leadership transfer to S{target} is in progress")
            }
        }
    }
}

impl core::error::Error for ProposeRefusal {}

/// The reason that a membership change was refused. Nothing was appended to the log.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ChangeRefusal {
    /// This server is not the leader.
    NotLeader {
        /// The current leader, if known. Retry there.
        leader: Option<ServerId>,
    },
    /// The leader has not committed an entry from its own term yet, so it may be unaware of a
    /// change that an earlier leader started.
    NothingCommittedYet {
        /// Index of the entry that must be committed first.
        first: Index,
    },
    /// The previous change is not committed yet.
    AnotherUnderWay {
        /// Index of the previous change's entry.
        index: Index,
    },
    /// A leadership transfer is in progress.
    TransferUnderWay,
    /// A new voter has not caught up with the log. Add it as a learner first and wait for it to
    /// catch up.
    NotCaughtUp {
        /// The lagging server.
        server: ServerId,
        /// Its current catch-up round, if it is a learner.
        round: Option<u32>,
    },
    /// The committed configuration already reflects the change. For a retried change, this means
    /// success.
    NoEffect,
    /// The cluster must leave its joint configuration first.
    Joint,
    /// There is no joint configuration to leave.
    NotJoint,
    /// The old and new configurations have disjoint quorums, so a single-step change is unsafe. Use
    /// joint consensus.
    Disjoint(DisjointQuorums),
    /// The resulting configuration would be invalid.
    Configuration(ConfigurationError),
}

impl fmt::Display for ChangeRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ChangeRefusal::NotLeader { leader } => write_not_leader(f, *leader),
            ChangeRefusal::NothingCommittedYet { first } => {
                write!(
                    f,
                    "the leader has not yet committed entry {first}, the first of its term"
                )
            }
            ChangeRefusal::AnotherUnderWay { index } => {
                write!(
                    f,
                    "the membership change in entry {index} is not committed yet"
                )
            }
            ChangeRefusal::TransferUnderWay => f.write_str("a leadership transfer is in progress"),
            ChangeRefusal::NotCaughtUp {
                server,
                round: None,
            } => write!(f, "S{server} must first catch up as a learner"),
            ChangeRefusal::NotCaughtUp {
                server,
                round: Some(round),
            } => write!(f, "S{server} has not caught up yet (round {round})"),
            ChangeRefusal::NoEffect => f.write_str("the change would have no effect"),
            ChangeRefusal::Joint => f.write_str("the cluster must leave joint consensus first"),
            ChangeRefusal::NotJoint => f.write_str("the cluster is not in joint consensus"),
            ChangeRefusal::Disjoint(pair) => {
                write!(f, "{pair}, so this change requires joint consensus")
            }
            ChangeRefusal::Configuration(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for ChangeRefusal {}

/// An error caused by an invalid cluster configuration.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum ConfigurationError {
    /// There are no voters.
    NoVoters,
    /// A server ID is zero. IDs start at 1.
    IdIsZero,
    /// A server is listed twice, or as both a voter and a learner.
    Twice,
    /// A quorum size is zero or exceeds the number of voters.
    QuorumSize,
    /// A member is locked out and cannot rejoin.
    LockedOut {
        /// The locked-out server.
        server: ServerId,
    },
    /// The quorum sizes allow two disjoint quorums, which could make conflicting decisions.
    Disjoint(DisjointQuorums),
}

impl fmt::Display for ConfigurationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ConfigurationError::NoVoters => f.write_str("a configuration needs at least one voter"),
            ConfigurationError::IdIsZero => f.write_str("server IDs start at 1"),
            ConfigurationError::Twice => f.write_str("a server is listed twice"),
            ConfigurationError::QuorumSize => {
                f.write_str("a quorum size must be between 1 and the number of voters")
            }
            ConfigurationError::LockedOut { server } => {
                write!(f, "S{server} was locked out and cannot rejoin")
            }
            ConfigurationError::Disjoint(pair) => pair.fmt(f),
        }
    }
}

impl core::error::Error for ConfigurationError {}

impl fmt::Display for DisjointQuorums {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the quorums {")?;
        write_ids(f, &self.0)?;
        f.write_str("} and {")?;
        write_ids(f, &self.1)?;
        f.write_str("} do not overlap")
    }
}

/// An inconsistency in a server's saved state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum RestoreError {
    /// The entries are not contiguous from index 1 or from the end of the snapshot.
    Gap {
        /// Index of the first entry after the gap.
        at: Index,
    },
    /// An entry's term is zero or is lower than the previous entry's.
    TermDecreases {
        /// The entry's index.
        at: Index,
    },
    /// The last entry's term is higher than the saved term. A term is always persisted before or
    /// with its first entry.
    TermAhead {
        /// Position of the last entry.
        last: Position,
        /// The saved term.
        term: Term,
    },
    /// The applied index is past the end of the log.
    AppliedBeyondLog {
        /// The saved applied index.
        applied: Index,
        /// Position of the last entry.
        last: Position,
    },
}

impl fmt::Display for RestoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RestoreError::Gap { at } => {
                write!(f, "entry {at} does not follow the previous entry")
            }
            RestoreError::TermDecreases { at } => {
                write!(f, "entry {at} has a lower term than the previous entry")
            }
            RestoreError::TermAhead { last, term } => write!(
                f,
                "entry {} has term {}, but the persisted term is {term}",
                last.index, last.term
            ),
            RestoreError::AppliedBeyondLog { applied, last } => write!(
                f,
                "the applied index is {applied}, but the log ends at {}",
                last.index
            ),
        }
    }
}

impl core::error::Error for RestoreError {}

fn write_not_leader(f: &mut fmt::Formatter<'_>, leader: Option<ServerId>) -> fmt::Result {
    match leader {
        Some(leader) => write!(f, "this server is not the leader; the leader is S{leader}"),
        None => f.write_str("this server is not the leader, and the leader is unknown"),
    }
}

fn write_ids(f: &mut fmt::Formatter<'_>, ids: &[ServerId]) -> fmt::Result {
    for (i, id) in ids.iter().enumerate() {
        let separator = if i == 0 { "" } else { ", " };
        write!(f, "{separator}{id}")?;
    }
    Ok(())
}
