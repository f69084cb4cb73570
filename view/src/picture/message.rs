//! Draws the in-flight messages in the cluster view.

use std::borrow::Cow;

use raftworks_sim::{
    Address, Answer, Body, Change, Fate, Flight, Host, Invocation, MessageId, MessageKind, Packet,
    World,
};

use super::moving::way;
use super::svg::{Anchor, Drawing};
use super::{Layout, Look, Moves, Part, Point, Topic};
use crate::pointed::Pointed;
use crate::t;
use crate::{Selection, term_class, words};

/// The appearance of an in-flight message. Its position is computed separately for each frame.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is drawn on its own")]
pub(super) struct MessageView {
    id: MessageId,
    /// Whether the message is a reply. Replies are drawn hollow.
    reply: bool,
    /// Symbol drawn inside the circle.
    sign: Cow<'static, str>,
    /// Whether the message is routine, such as a heartbeat or an acknowledgement.
    small: bool,
    /// Whether the message is a client request or response.
    client: bool,
    /// Whether the message will be lost.
    doomed: bool,
    /// Whether delivery is on hold.
    held: bool,
    /// Whether an attacker forged or modified the message.
    forged: bool,
    /// Whether the message carries log entries.
    carries: bool,
    /// Whether to draw an explanatory note beside the message.
    noted: bool,
    chosen: bool,
    /// The message's endpoints and entries, for hover highlighting.
    of: Pointed,
}

impl MessageView {
    /// Draws the message at the origin: a circle with its symbol, and a trail that points back to
    /// the sender.
    pub(super) fn draw(&self, layout: &Layout) -> Part {
        let k = layout.scale.max(0.75);
        let size = match (self.reply, self.sign.is_empty()) {
            (_, true) => 7.0 * k,
            (true, _) => 9.0 * k,
            _ => 11.0 * k,
        };
        let [from, to] = way(layout, (self.id.from, self.id.to));
        let length = from.distance(to).max(1.0);
        let (ux, uy) = ((to.x - from.x) / length, (to.y - from.y) / length);
        let back = |far: f64| Point {
            x: -ux * far,
            y: -uy * far,
        };
        let mut drawing = Drawing::default();
        let tail = (44.0 * k).min(length * 0.4);
        for (class, near, far) in [
            ("tail a", 0.0, 0.4),
            ("tail b", 0.4, 0.75),
            ("tail c", 0.75, 1.0),
        ] {
            drawing.line(class, back(size + tail * near), back(size + tail * far));
        }
        drawing.circle("mark", Point::default(), size + 4.0, None);
        drawing.circle("body", Point::default(), size, None);
        if !self.sign.is_empty() {
            let letter = (13.0 * k).max(11.0);
            let below = Point {
                x: 0.0,
                y: letter * 0.35,
            };
            drawing.text("sign", below, letter, Anchor::Middle, &self.sign);
        }
        if self.noted && !layout.narrow {
            // Extend the note back over the trail, so that the receiver never covers it.
            let across = layout.end(self.id.to).0.x - layout.end(self.id.from).0.x;
            let (x, anchor) = if across < 0.0 {
                (-size, Anchor::Start)
            } else {
                (size, Anchor::End)
            };
            let beside = Point {
                x,
                y: -size - 9.0 * k,
            };
            let words = t!("picture-in-flight");
            drawing.text("note", beside, (14.0 * k).max(13.0), anchor, words);
        }
        Part {
            key: self.id.to_string(),
            class: self.class(),
            name: self.name(),
            selection: Selection::Message(self.id),
            of: self.of.to_string(),
            inside: drawing.into_text(),
            moves: Moves::Message(self.id),
        }
    }

    fn class(&self) -> String {
        let mut class = ["message ", &self.term_class()].concat();
        let states = [
            (self.reply, " reply"),
            (self.client, " of-a-client"),
            (self.doomed, " doomed"),
            (self.held, " held"),
            (self.forged, " forged"),
            (self.carries, " carries"),
            (self.chosen, " chosen"),
        ];
        for (_, name) in states.into_iter().filter(|(so, _)| *so) {
            class.push_str(name);
        }
        class
    }

    /// Returns the accessible name, for screen readers.
    fn name(&self) -> String {
        let mut name = words::message(self.id);
        if self.held {
            name.push_str(t!("cluster-held"));
        }
        if self.forged {
            name.push_str(t!("cluster-forged"));
        }
        if self.doomed {
            name.push_str(t!("cluster-will-not-arrive"));
        }
        name
    }

    /// Returns the CSS class that sets the colour.
    fn term_class(&self) -> String {
        if self.client {
            "of-client".to_owned()
        } else {
            term_class(self.id.term)
        }
    }
}

/// Returns the in-flight messages, except those to or from clients that are not drawn.
pub(super) fn messages(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<MessageView> {
    let is_write = |flight: &&Flight| match flight.id.to {
        Address::Server(id) => carries_entries(flight) && world.host(id).is_some_and(Host::is_up),
        Address::Client(_) => false,
    };
    let noted = world.flights().find(is_write).map(|flight| flight.id);
    let noted = noted.filter(|_| look.about == Some(Topic::Writes));
    let is_drawn = |end: Address| match end {
        Address::Server(_) => true,
        Address::Client(id) => layout.clients().contains(&id.0),
    };
    let flights = world.flights();
    let flights = flights.filter(|flight| is_drawn(flight.id.from) && is_drawn(flight.id.to));
    let view = |flight: &Flight| MessageView {
        noted: noted == Some(flight.id),
        chosen: look.selection == Selection::Message(flight.id),
        ..message(flight, world.hosts().len())
    };
    flights.map(view).collect()
}

fn carries_entries(flight: &Flight) -> bool {
    match &flight.packet {
        raftworks_sim::Packet::Raft(message) => match &message.body {
            raftworks_sim::Body::AppendEntries { entries, .. } => !entries.is_empty(),
            _ => false,
        },
        _ => false,
    }
}

/// Builds the view of a message, unselected and without a note.
fn message(flight: &Flight, servers: usize) -> MessageView {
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
        carries: carries_entries(flight),
        noted: false,
        chosen: false,
        of: Pointed::flight(flight, servers),
    }
}

/// Returns the symbol for a packet, and whether the packet is routine.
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
