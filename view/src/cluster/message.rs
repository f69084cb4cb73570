//! Draws the in-flight messages in the cluster view.

use std::borrow::Cow;

use raftworks_sim::{
    Address, Body, CommandKind, DeliveryOutcome, Host, InFlightMessage, Invocation, MessageId,
    MessageKind, Packet, ResponseBody, World,
};

use super::motion::message_path;
use super::{CaptionTopic, ClusterLayout, DrawOptions, Motion, SvgPart};
use crate::markup::svg::{Anchor, Drawing, Point};
use crate::markup::term_colours::term_class;
use crate::selection::Selection;
use crate::selection::hover::HoverTarget;
use crate::{describe, t};

/// The appearance of an in-flight message. Its position is computed separately for each frame.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is drawn on its own")]
pub(super) struct MessageMarker {
    id: MessageId,
    /// Whether the message is a reply. Replies are drawn hollow.
    reply: bool,
    /// Symbol drawn inside the circle.
    symbol: Cow<'static, str>,
    /// Whether the message is a client request or response.
    client: bool,
    /// Whether the message will be lost.
    will_be_lost: bool,
    /// Whether delivery is on hold.
    held: bool,
    /// Whether an attacker forged or modified the message.
    forged: bool,
    /// Whether the message carries log entries.
    has_entries: bool,
    /// Whether to draw an explanatory note beside the message.
    has_note: bool,
    is_selected: bool,
    /// The message's endpoints and entries, for hover highlighting.
    hover_target: HoverTarget,
}

impl MessageMarker {
    /// Draws the message at the origin: a circle with its symbol, and a trail that points back to
    /// the sender.
    pub(super) fn draw(&self, layout: &ClusterLayout) -> SvgPart {
        let k = layout.scale.max(0.75);
        let size = match (self.reply, self.symbol.is_empty()) {
            (_, true) => 7.0 * k,
            (true, _) => 9.0 * k,
            _ => 11.0 * k,
        };
        let [from, to] = message_path(layout, (self.id.from, self.id.to));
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
        if !self.symbol.is_empty() {
            let font_size = (13.0 * k).max(11.0);
            let below = Point {
                x: 0.0,
                y: font_size * 0.35,
            };
            drawing.text("sign", below, font_size, Anchor::Middle, &self.symbol);
        }
        if self.has_note && !layout.narrow {
            // Extend the note back over the trail, so that the receiver never covers it.
            let dx = layout.endpoint(self.id.to).0.x - layout.endpoint(self.id.from).0.x;
            let (x, anchor) = if dx < 0.0 {
                (-size, Anchor::Start)
            } else {
                (size, Anchor::End)
            };
            let note_at = Point {
                x,
                y: -size - 9.0 * k,
            };
            let note = t!("picture-in-flight");
            drawing.text("note", note_at, (14.0 * k).max(13.0), anchor, note);
        }
        SvgPart {
            key: self.id.to_string(),
            class: self.class(),
            accessible_name: self.accessible_name(),
            selection: Selection::Message(self.id),
            hover_target: self.hover_target.to_string(),
            markup: drawing.into_markup(),
            motion: Motion::Message(self.id),
        }
    }

    fn class(&self) -> String {
        let mut class = ["message ", &self.term_class()].concat();
        let states = [
            (self.reply, " reply"),
            (self.client, " client-message"),
            (self.will_be_lost, " doomed"),
            (self.held, " held"),
            (self.forged, " forged"),
            (self.has_entries, " carries"),
            (self.is_selected, " chosen"),
        ];
        for (_, name) in states.into_iter().filter(|(is_set, _)| *is_set) {
            class.push_str(name);
        }
        class
    }

    /// Returns the accessible name, for screen readers.
    fn accessible_name(&self) -> String {
        let mut name = describe::message(self.id);
        if self.held {
            name.push_str(t!("cluster-held"));
        }
        if self.forged {
            name.push_str(t!("cluster-forged"));
        }
        if self.will_be_lost {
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
pub(super) fn messages(
    world: &World,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<MessageMarker> {
    let is_write = |in_flight: &&InFlightMessage| match in_flight.id.to {
        Address::Server(id) => {
            carries_entries(in_flight) && world.host(id).is_some_and(Host::is_up)
        }
        Address::Client(_) => false,
    };
    let annotated = world
        .in_flight_messages()
        .find(is_write)
        .map(|in_flight| in_flight.id);
    let annotated = annotated.filter(|_| options.topic == Some(CaptionTopic::Writes));
    let is_drawn = |end: Address| match end {
        Address::Server(_) => true,
        Address::Client(id) => layout.clients().contains(&id.0),
    };
    let messages = world.in_flight_messages();
    let messages =
        messages.filter(|in_flight| is_drawn(in_flight.id.from) && is_drawn(in_flight.id.to));
    let view = |in_flight: &InFlightMessage| MessageMarker {
        has_note: annotated == Some(in_flight.id),
        is_selected: options.selection == Selection::Message(in_flight.id),
        ..message(in_flight, world.hosts().len())
    };
    messages.map(view).collect()
}

fn carries_entries(in_flight: &InFlightMessage) -> bool {
    match &in_flight.packet {
        raftworks_sim::Packet::Raft(message) => match &message.body {
            raftworks_sim::Body::AppendEntries { entries, .. } => !entries.is_empty(),
            _ => false,
        },
        _ => false,
    }
}

/// Builds the view of a message, unselected and without a note.
fn message(in_flight: &InFlightMessage, servers: usize) -> MessageMarker {
    let client = matches!(
        in_flight.id.kind,
        MessageKind::Request | MessageKind::Response
    );
    let will_be_lost = in_flight.outcome != DeliveryOutcome::Arrives;
    MessageMarker {
        id: in_flight.id,
        reply: in_flight.id.kind.is_reply(),
        symbol: symbol(&in_flight.packet),
        client,
        will_be_lost,
        held: in_flight.held_at.is_some(),
        forged: in_flight.tampering.is_some(),
        has_entries: carries_entries(in_flight),
        has_note: false,
        is_selected: false,
        hover_target: HoverTarget::from_message(in_flight, servers),
    }
}

/// Returns the symbol for a packet.
fn symbol(packet: &Packet) -> Cow<'static, str> {
    match packet {
        Packet::Raft(message) => match &message.body {
            Body::RequestVote { .. } => "?".into(),
            Body::AppendEntries { entries, .. } if entries.is_empty() => "".into(),
            Body::AppendEntries { entries, .. } => entries.len().to_string().into(),
            Body::RequestVoteReply { granted: true }
            | Body::AppendEntriesAccepted { .. }
            | Body::InstallSnapshotReply { .. }
            | Body::RequestPreVoteReply { granted: true, .. } => "+".into(),
            Body::RequestVoteReply { granted: false }
            | Body::RequestPreVoteReply { granted: false, .. }
            | Body::ReadIndexReply { index: None, .. }
            | Body::AppendEntriesRejected { .. } => "−".into(),
            Body::RequestPreVote { .. } => "¿".into(),
            Body::InstallSnapshot { .. } => "S".into(),
            Body::TimeoutNow => "!".into(),
            Body::ReadIndex { .. } | Body::ReadIndexReply { .. } => "R".into(),
        },
        Packet::Request(request) => match request.invocation {
            Invocation::Command(ref command) => match command.kind() {
                CommandKind::Set { .. } => "W".into(),
                CommandKind::CompareAndSet { .. } => "C".into(),
                CommandKind::Get => "R".into(),
            },
            Invocation::Read { .. } => "R".into(),
        },
        Packet::Response(response) => match response.body {
            ResponseBody::Done { .. } | ResponseBody::Value { .. } => "✓".into(),
            ResponseBody::NotLeader { .. } => "→".into(),
            ResponseBody::Overwritten | ResponseBody::Busy | ResponseBody::Failed => "−".into(),
        },
        Packet::Key { .. } => "K".into(),
    }
}
