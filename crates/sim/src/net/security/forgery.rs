//! Builds the messages that an attacker forges or alters.

use raftworks_core::{Body, Entry, Index, Message, Payload, Round, ServerId, Term};

use crate::action::Forgery;
use crate::host::SimNode;
use crate::kv::{ClientId, Command};
use crate::message::{MessageKind, Seal};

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
        // A vote request needs a new term, because the receiver may have voted in its current one.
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
            // `AppendEntries` is the only one of the `FORGEABLE_KINDS` that remains.
            _ => self.forge_append(term, receiver),
        };

        Message {
            from,
            to,
            term,
            body,
        }
    }

    /// Builds an `AppendEntries` that continues the log of `receiver`, and so passes its
    /// consistency check.
    fn forge_append(&self, term: Term, receiver: &SimNode) -> Body<Command> {
        let last = receiver.log().last();
        let index = last.index.next();
        let entries = match self.payload() {
            Some(payload) => vec![Entry {
                index,
                term,
                payload,
            }],
            None => Vec::new(),
        };

        Body::AppendEntries {
            previous: last,
            commit: self.commit(last.index, &entries, receiver.commit_index()),
            entries,
            round: Round(0),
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
                    for entry in entries.iter_mut().filter(|entry| entry.command().is_some()) {
                        entry.payload = payload.clone();
                    }
                }
                *commit = self.commit(previous.index, entries, *commit);
            }
            Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                *granted = true;
            }
            // In the other messages, only the term is altered.
            _ => {}
        }

        *message != before
    }

    /// Returns the commit index to claim in a message with `entries`. `commit` is the true one.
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
