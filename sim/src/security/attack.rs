//! Attacks on the links between servers: eavesdropping, replay, tampering and forgery.
//!
//! The attacker controls the network and can steal servers' keys. This module defines the attacks
//! and builds forged messages. Whether a receiver accepts them depends on the cluster's transport
//! protection.

use raftworks_core::{Body, Entry, Index, Message, Payload, Round, ServerId, Term};

use crate::client::ClientId;
use crate::net::message::MessageKind;
use crate::node::command::Command;
use crate::node::state::SimNode;
use crate::security::protection::Seal;
use crate::world::action::{MemberChange, Selector};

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

/// The way in which an attacker produced a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tampering {
    /// A captured message was resent.
    Replayed,
    /// A captured message was sent to a different receiver.
    Redirected,
    /// A genuine message was modified in transit.
    Altered,
    /// The attacker created the message.
    Forged,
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

impl Forgery {
    fn payload(&self) -> Option<Payload<Command>> {
        let (key, value) = self.entry.as_ref()?;
        // No client submitted this command.
        let command = Command::new(ClientId(0), 0, key, value);
        Some(Payload::Command(command))
    }

    /// Builds a forged message of the given kind.
    ///
    /// The state of `receiver` stands in for everything that the attacker could have learned by
    /// eavesdropping.
    pub(crate) fn forge(
        &self,
        kind: MessageKind,
        (from, to): (ServerId, ServerId),
        receiver: &SimNode,
    ) -> Message<Command> {
        let last = receiver.log().last();
        let term = self.term.unwrap_or(match kind {
            MessageKind::RequestVote => Term(receiver.term().0 + 1),
            _ => receiver.term(),
        });
        let body = match kind {
            MessageKind::RequestVote => Body::RequestVote {
                last,
                transfer: false,
            },
            MessageKind::RequestVoteReply => Body::RequestVoteReply { granted: true },
            MessageKind::RequestPreVote => Body::RequestPreVote {
                term: Term(term.0 + 1),
                last,
            },
            MessageKind::RequestPreVoteReply => Body::RequestPreVoteReply {
                term: Term(term.0 + 1),
                granted: true,
            },
            MessageKind::AppendEntriesReply => Body::AppendEntriesAccepted {
                match_index: last.index,
                // The leader treats this as its latest round.
                round: Round(u64::MAX),
            },
            MessageKind::TimeoutNow => Body::TimeoutNow,
            _ => {
                let index = last.index.next();
                let payload = self.payload();
                let entries: Vec<_> = payload
                    .map(|payload| Entry {
                        index,
                        term,
                        payload,
                    })
                    .into_iter()
                    .collect();
                Body::AppendEntries {
                    previous: last,
                    commit: self.commit(last.index, &entries, receiver.commit_index()),
                    entries,
                    round: Round(0),
                }
            }
        };
        Message {
            from,
            to,
            term,
            body,
        }
    }

    /// Writes the false content into `message`. Returns whether the message changed.
    pub(crate) fn alter(&self, message: &mut Message<Command>) -> bool {
        let before = message.clone();
        message.term = self.term.unwrap_or(message.term);
        match &mut message.body {
            Body::AppendEntries {
                previous,
                entries,
                commit,
                ..
            } => {
                if let Some(payload) = self.payload() {
                    let commands = entries.iter_mut().filter(|e| e.command().is_some());
                    commands.for_each(|entry| entry.payload = payload.clone());
                }
                *commit = self.commit(previous.index, entries, *commit);
            }
            Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                *granted = true;
            }
            _ => {}
        }
        *message != before
    }

    fn commit(&self, previous: Index, entries: &[Entry<Command>], commit: Index) -> Index {
        if self.committed {
            entries.last().map_or(previous, |entry| entry.index)
        } else {
            commit
        }
    }
}

/// The most recently captured message of one kind on one directed link.
#[derive(Clone, Debug)]
pub(crate) struct CapturedMessage {
    pub(crate) message: Message<Command>,
    pub(crate) seal: Option<Seal>,
}
