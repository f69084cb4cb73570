//! Attacks on the links between servers: eavesdropping, replay, tampering and forgery.
//!
//! The attacker controls the network and can steal servers' keys. Whether a receiver accepts its
//! messages depends on the cluster's [`Protection`](crate::Protection).

use raftworks_core::Term;

use crate::action::{MemberChange, Selector};
use crate::message::MessageKind;

/// An attacker's action, or a countermeasure against it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Attack {
    /// Starts eavesdropping on the links from `from` to `to`, in that direction only.
    Tap {
        /// The sending servers.
        from: Selector,
        /// The receiving servers.
        to: Selector,
    },
    /// Resends the most recently captured matching message.
    Replay(MessageFilter),
    /// Sends the most recently captured matching message to a different server. A message reflected
    /// to its sender appears to come from its original receiver.
    Redirect {
        /// The filter that selects the captured message.
        message: MessageFilter,
        /// The new receiver.
        to: Selector,
    },
    /// Tampers with all future matching messages in transit.
    Alter {
        /// The messages to tamper with.
        message: MessageFilter,
        /// The content to substitute.
        forgery: Forgery,
    },
    /// Injects a message that no server sent.
    Forge {
        /// The message's kind, claimed sender and receiver.
        message: MessageFilter,
        /// The message's content.
        forgery: Forgery,
    },
    /// Impersonates an administrator and asks the leader for a membership change.
    ForgeChange(MemberChange),
    /// Holds the most recently sent matching message.
    Hold(MessageFilter),
    /// Releases the oldest matching message that is being held.
    Release(MessageFilter),
    /// Steals the servers' current keys, which work until the next key rotation.
    StealKeys(Selector),
    /// Rotates the keys of all members.
    RenewKeys,
}

impl Attack {
    /// Returns whether the attack replays, redirects, alters or forges a message.
    pub fn is_tampering(&self) -> bool {
        matches!(
            self,
            Attack::Replay(_)
                | Attack::Redirect { .. }
                | Attack::Alter { .. }
                | Attack::Forge { .. }
                | Attack::ForgeChange(_)
        )
    }
}

/// A filter that matches messages by kind, sender and receiver.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessageFilter {
    /// The message kind.
    pub kind: MessageKind,
    /// The sending servers.
    pub from: Selector,
    /// The receiving servers.
    pub to: Selector,
}

/// The false content of a forged or altered message. Unspecified fields take the values that the
/// receiver is most likely to accept.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Forgery {
    /// The term that the sender appears to be in.
    pub term: Option<Term>,
    /// The key and value of a write to plant in the log.
    pub entry: Option<(String, String)>,
    /// Whether to claim that all entries up to the message's last one are committed.
    pub committed: bool,
}

/// The message kinds that an attacker can forge.
pub const FORGEABLE_KINDS: [MessageKind; 7] = [
    MessageKind::RequestVote,
    MessageKind::RequestVoteReply,
    MessageKind::AppendEntries,
    MessageKind::AppendEntriesReply,
    MessageKind::RequestPreVote,
    MessageKind::RequestPreVoteReply,
    MessageKind::TimeoutNow,
];
