//! What an attacker does who sits on the links between servers, or has a server's keys.
//!
//! This file says what can be done. What comes of it is in `world/attacker`, how it is
//! written in `scenario/print_fault` and `scenario/parse/attack`.

use raftworks_core::{Body, Entry, Index, Message, Payload, Round, ServerId, Term};

use crate::action::{MemberChange, Selector};
use crate::client::ClientId;
use crate::command::Command;
use crate::flight::MessageKind;
use crate::node::SimNode;
use crate::protection::Seal;

/// One step of an attacker, or of those who keep it out.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Attack {
    /// Read what these servers say to each other from now on, one direction.
    Tap {
        /// Senders.
        from: Selector,
        /// Receivers.
        to: Selector,
    },
    /// Send once more what was read last.
    Replay(Passing),
    /// Send to somebody else what was read last. To its sender, it comes as if from its
    /// receiver.
    Redirect {
        /// What.
        message: Passing,
        /// To whom.
        to: Selector,
    },
    /// Change such messages from now on, as they pass.
    Alter {
        /// Which ones.
        message: Passing,
        /// What they say instead.
        lie: Lie,
    },
    /// Send what nobody has said.
    Forge {
        /// In whose name, and to whom.
        message: Passing,
        /// What it says.
        lie: Lie,
    },
    /// Ask the leader for other members, as only an administrator may.
    ForgeChange(MemberChange),
    /// Stop the latest such message where it is.
    Hold(Passing),
    /// Let the one go on that has been held for longest.
    Release(Passing),
    /// Have the keys that these servers have now, until they are renewed.
    StealKeys(Selector),
    /// Everybody who takes part has new keys.
    RenewKeys,
}

impl Attack {
    /// Whether somebody hears what is not true.
    pub fn is_lie(&self) -> bool {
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

/// Messages, by what they are and where they pass.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Passing {
    /// What.
    pub kind: MessageKind,
    /// From whom.
    pub from: Selector,
    /// To whom.
    pub to: Selector,
}

/// What a message says that is not true. Where nothing is said, it is what the receiver
/// believes most easily.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Lie {
    /// The sender's term.
    pub term: Option<Term>,
    /// A key and its value, which the log has in an entry.
    pub entry: Option<(String, String)>,
    /// That all of it is committed.
    pub committed: bool,
}

/// How an attacker made a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trick {
    /// It was sent before.
    Replayed,
    /// It was meant for somebody else.
    Redirected,
    /// It said something else.
    Altered,
    /// Nobody sent it.
    Forged,
}

/// The kinds of messages that can be forged.
pub const FORGED_KINDS: [MessageKind; 7] = [
    MessageKind::RequestVote,
    MessageKind::RequestVoteReply,
    MessageKind::AppendEntries,
    MessageKind::AppendEntriesReply,
    MessageKind::RequestPreVote,
    MessageKind::RequestPreVoteReply,
    MessageKind::TimeoutNow,
];

impl Lie {
    fn payload(&self) -> Option<Payload<Command>> {
        let (key, value) = self.entry.as_ref()?;
        // Nobody asked for it.
        let command = Command::new(ClientId(0), 0, key, value);
        Some(Payload::Command(command))
    }

    /// A message that says it. `receiver` is what the attacker knows of whom it is for,
    /// which is all that was ever said on the links.
    pub(crate) fn tell(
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
                priority: 0,
                transfer: false,
            },
            MessageKind::RequestVoteReply => Body::RequestVoteReply { granted: true },
            MessageKind::RequestPreVote => Body::RequestPreVote {
                term: Term(term.0 + 1),
                last,
                priority: 0,
            },
            MessageKind::RequestPreVoteReply => Body::RequestPreVoteReply {
                term: Term(term.0 + 1),
                granted: true,
            },
            MessageKind::AppendEntriesReply => Body::AppendEntriesAccepted {
                match_index: last.index,
                // The leader takes it for its latest one.
                round: Round(u64::MAX),
                lacks_commands: false,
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

    /// Makes a message say it. Says whether it is another message then.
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

/// What was read last of one kind on one direction of a link.
#[derive(Clone, Debug)]
pub(crate) struct Overheard {
    pub(crate) message: Message<Command>,
    pub(crate) seal: Option<Seal>,
}
