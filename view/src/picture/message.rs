//! Messages on their way: what each looks like.

use std::borrow::Cow;

use raftworks_sim::{
    Answer, Body, Change, Fate, Flight, Invocation, MessageId, MessageKind, Packet,
};

use crate::pointed::Pointed;
use crate::{term_class, words};

/// A message as it is drawn. Where it is changes with each frame.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is drawn on its own")]
pub(super) struct MessageView {
    /// Its name.
    pub(super) id: MessageId,
    /// Whether it answers another one: then it is hollow.
    pub(super) reply: bool,
    /// What stands inside.
    pub(super) sign: Cow<'static, str>,
    /// Heartbeats and their answers are small.
    pub(super) small: bool,
    /// Whether it is between a client and a server.
    pub(super) client: bool,
    /// Whether it will not arrive.
    pub(super) doomed: bool,
    /// Whether it is held.
    pub(super) held: bool,
    /// Whether an attacker made it, or changed it.
    pub(super) forged: bool,
    /// Its ends, and what it carries.
    pub(super) of: Pointed,
}

impl MessageView {
    /// For those who hear the page.
    pub(super) fn name(&self) -> String {
        let mut name = words::message(self.id);
        if self.held {
            name.push_str(words::stage().held);
        }
        if self.forged {
            name.push_str(words::stage().forged);
        }
        if self.doomed {
            name.push_str(words::stage().will_not_arrive);
        }
        name
    }

    /// The class that colours it.
    pub(super) fn term_class(&self) -> String {
        if self.client {
            "of-client".to_owned()
        } else {
            term_class(self.id.term)
        }
    }
}

/// A message on its way.
pub(super) fn message(flight: &Flight, servers: usize) -> MessageView {
    let (sign, small) = sign(&flight.packet);
    let client = matches!(flight.id.kind, MessageKind::Request | MessageKind::Response);
    let doomed = flight.fate != Fate::Arrives;
    MessageView {
        id: flight.id,
        reply: flight.id.kind.is_reply(),
        sign,
        small,
        client,
        doomed,
        held: flight.held_at.is_some(),
        forged: flight.trick.is_some(),
        of: Pointed::flight(flight, servers),
    }
}

/// What stands inside a message, and whether it is small.
fn sign(packet: &Packet) -> (Cow<'static, str>, bool) {
    match packet {
        Packet::Raft(message) => match &message.body {
            Body::RequestVote { .. } => ("?".into(), false),
            Body::RequestVoteReply { granted: true } => ("+".into(), false),
            Body::AppendEntries { entries, .. } if entries.is_empty() => ("".into(), true),
            Body::AppendEntries { entries, .. } => (entries.len().to_string().into(), false),
            Body::AppendEntriesAccepted { .. }
            | Body::RequestPreVoteReply { granted: true, .. } => ("+".into(), true),
            Body::RequestVoteReply { granted: false }
            | Body::RequestPreVoteReply { granted: false, .. }
            | Body::ReadIndexReply { index: None, .. }
            | Body::AppendEntriesRejected { .. } => ("−".into(), false),
            Body::RequestPreVote { .. } => ("¿".into(), false),
            Body::InstallSnapshot { .. } => ("S".into(), false),
            Body::InstallSnapshotReply { installed, .. } => ("+".into(), !installed),
            Body::TimeoutNow => ("!".into(), false),
            Body::ReadIndex { .. } | Body::ReadIndexReply { .. } => ("R".into(), false),
        },
        Packet::Request(request) => match request.invocation {
            Invocation::Command(ref command) => match command.change() {
                Change::Set { .. } => ("W".into(), false),
                Change::CompareAndSet { .. } => ("C".into(), false),
                Change::Get => ("R".into(), false),
            },
            Invocation::Read { .. } => ("R".into(), false),
        },
        Packet::Response(response) => match response.answer {
            Answer::Done { .. } | Answer::Value { .. } => ("✓".into(), false),
            Answer::NotLeader { .. } => ("→".into(), false),
            Answer::Overwritten | Answer::Busy | Answer::Failed => ("−".into(), false),
        },
        Packet::Key { .. } => ("K".into(), false),
    }
}
