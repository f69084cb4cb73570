//! The reasons for which an action is skipped.

use std::fmt;

use raftworks_core::{ChangeRefusal, ConfigError, ConfigurationError, ServerId, TransferRefusal};

use crate::action::Selector;
use crate::kv::ClientId;
use crate::message::MessageId;

/// The reason why an action was skipped. A skipped action is recorded as an event but has no
/// effect.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SkipReason {
    /// The selector currently matches no server.
    NoMatch(Selector),
    /// The selector matches several servers, but the action needs exactly one.
    Ambiguous(Selector),
    /// No server has this ID.
    NoSuchServer(ServerId),
    /// No message with this ID is in flight.
    NoSuchMessage(MessageId),
    /// The action would change nothing, such as crashing a server that is already down.
    NothingToDo,
    /// A precondition of the action does not hold.
    NotPossible(FailedPrecondition),
    /// The server's disk is corrupt.
    CorruptDisk(ServerId),
    /// The disks of several servers are corrupt.
    CorruptDisks(Vec<ServerId>),
    /// The client has too many pending requests.
    ClientBusy,
    /// The server refused the request.
    Refused(AdminRefusal),
}

impl SkipReason {
    /// Returns whether the action reached a server, which turned it down by a rule of Raft.
    pub fn is_refusal(&self) -> bool {
        use FailedPrecondition::{LeaseActive, MayNotLead};
        matches!(
            self,
            SkipReason::Refused(AdminRefusal::Change(_) | AdminRefusal::Transfer(_))
                | SkipReason::NotPossible(MayNotLead(_) | LeaseActive(_))
        )
    }
}

/// An unmet precondition that prevents an action from being performed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailedPrecondition {
    /// The server is down.
    Down(ServerId),
    /// The server is paused.
    Paused(ServerId),
    /// The server is the leader, so it has no election timeout.
    IsLeader(ServerId),
    /// The server is not eligible to become leader, so it does not start elections.
    MayNotLead(ServerId),
    /// The server promised not to campaign during the leader's lease.
    LeaseActive(ServerId),
    /// The server has applied no entries since its last snapshot.
    NothingApplied(ServerId),
    /// The action names a link from this server to itself.
    SelfLink(ServerId),
    /// No set of servers could be healed so that progress is guaranteed.
    NoViableQuorum,
    /// The server's disk has no backup.
    NoBackup(ServerId),
    /// The user's client has no request to resend or abandon.
    NoRequest,
    /// The client is waiting for a response, or has a workload of its own.
    ClientUnavailable(ClientId),
    /// The client cannot be created before this one, which has the next unused number.
    ClientOutOfOrder(ClientId),
    /// No matching message has been captured, is in flight or is being held.
    NoSuchMessage,
    /// There are already this many servers, which is the simulator's limit.
    ServerLimit(u64),
    /// The implementation lacks the feature that the action needs.
    Unsupported,
}

/// The reason why an administrative request was refused.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AdminRefusal {
    /// The server refused to transfer leadership.
    Transfer(TransferRefusal),
    /// The server refused the membership change.
    Change(ChangeRefusal),
    /// The requested members do not form a valid configuration.
    Members(ConfigurationError),
    /// The requested settings are invalid.
    Settings(ConfigError),
}

impl fmt::Display for AdminRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AdminRefusal::Transfer(refusal) => refusal.fmt(f),
            AdminRefusal::Change(ChangeRefusal::Configuration(error))
            | AdminRefusal::Members(error)
                if matches!(error, ConfigurationError::LockedOut { .. }) =>
            {
                write!(f, "{error}; replace it with \u{201c}add server\u{201d}")
            }
            AdminRefusal::Change(refusal) => refusal.fmt(f),
            AdminRefusal::Members(error) => error.fmt(f),
            AdminRefusal::Settings(error) => error.fmt(f),
        }
    }
}

/// Returns an error unless an action has `changed` something.
pub(crate) fn require_change(changed: bool) -> Result<(), SkipReason> {
    if changed {
        Ok(())
    } else {
        Err(SkipReason::NothingToDo)
    }
}
