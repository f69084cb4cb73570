//! Draws the in-flight messages in the cluster view.

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{
    Address, Body, CommandKind, DeliveryOutcome, Host, InFlightMessage, Invocation, MessageId,
    MessageKind, Packet, Payload, ResponseBody, Term,
};

use super::motion::{message_arc, message_path};
use super::{CaptionTopic, ClusterLayout, DrawOptions, Motion, SvgPart};
use crate::markup::svg::{Anchor, Drawing, Point, text_width};
use crate::markup::term_colours::term_class;
use crate::panels::logs::payload_label;
use crate::selection::Selection;
use crate::selection::hover::HoverTarget;
use crate::{describe, t};

/// The meaning of a message, which determines its symbol.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Symbol {
    RequestVote,
    RequestPreVote,
    Heartbeat,
    /// `AppendEntries` with entries. It looks like the cell of its last entry, whose label and term
    /// these are.
    Entries(String, Term),
    InstallSnapshot,
    TimeoutNow,
    Accepted,
    Refused,
    Read,
    Write,
    /// A client's write, labelled with its command.
    Command(String),
    CompareAndSet,
    Succeeded,
    Redirect,
    /// A message of an external implementation whose meaning is not reported.
    Other,
}

impl Symbol {
    fn text(&self) -> &str {
        match self {
            Symbol::RequestVote => "?",
            Symbol::RequestPreVote => "¿",
            Symbol::Heartbeat => "",
            Symbol::Entries(label, _) | Symbol::Command(label) => label,
            Symbol::InstallSnapshot => "S",
            Symbol::TimeoutNow => "!",
            Symbol::Accepted => "+",
            Symbol::Refused => "−",
            Symbol::Read => "R",
            Symbol::Write => "W",
            Symbol::CompareAndSet => "C",
            Symbol::Succeeded => "✓",
            Symbol::Redirect => "→",
            Symbol::Other => "…",
        }
    }
}

/// The appearance of an in-flight message. Its position is computed separately for each frame.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is drawn on its own")]
pub(super) struct MessageMarker {
    pub(super) id: MessageId,
    pub(super) symbol: Symbol,
    /// Whether the message will be lost.
    pub(super) will_be_lost: bool,
    /// Whether delivery is on hold.
    pub(super) held: bool,
    /// Whether an attacker forged or modified the message.
    pub(super) forged: bool,
    /// Whether to draw an explanatory note beside the message.
    pub(super) has_note: bool,
    pub(super) is_selected: bool,
    /// The message's endpoints and entries, for hover highlighting.
    pub(super) hover_target: HoverTarget,
}

impl MessageMarker {
    /// Creates the marker of an unselected message that will arrive.
    pub(super) fn new(id: MessageId, symbol: Symbol, hover_target: HoverTarget) -> MessageMarker {
        MessageMarker {
            id,
            symbol,
            will_be_lost: false,
            held: false,
            forged: false,
            has_note: false,
            is_selected: false,
            hover_target,
        }
    }

    /// Draws the message at the origin: a circle with its symbol, and a trail that points back to
    /// the sender. Replies are hollow.
    pub(super) fn draw(&self, layout: &ClusterLayout) -> SvgPart {
        let k = layout.scale.max(0.75);
        let size = match (self.id.kind.is_reply(), &self.symbol) {
            (_, Symbol::Heartbeat) => 7.0 * k,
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
        // A straight trail would leave an arc.
        if message_arc(layout, (self.id.from, self.id.to)).is_none() {
            for (class, near, far) in [
                ("tail a", 0.0, 0.4),
                ("tail b", 0.4, 0.75),
                ("tail c", 0.75, 1.0),
            ] {
                drawing.line(class, back(size + tail * near), back(size + tail * far));
            }
        }
        self.draw_body(&mut drawing, size, (13.0 * k).max(11.0));
        if self.has_note && (self.forged || !layout.narrow) {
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
            let note = if self.forged {
                t!("drawing-attacker")
            } else {
                t!("drawing-in-flight")
            };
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

    /// Draws the circle and its symbol. A long symbol stretches the circle into a pill.
    fn draw_body(&self, drawing: &mut Drawing, radius: f64, font_size: f64) {
        let (origin, text) = (Point::default(), self.symbol.text());
        for (class, radius) in [("mark", radius + 4.0), ("body", radius)] {
            if text.chars().count() > 2 || text.starts_with('…') {
                let width = text_width(text, font_size) + 1.3 * radius;
                drawing.rectangle(
                    class,
                    origin.offset(-width / 2.0, -radius),
                    (width, 2.0 * radius),
                    radius,
                );
            } else {
                drawing.circle(class, origin, radius, None);
            }
        }
        if !text.is_empty() {
            drawing.text(
                "sign",
                origin.offset(0.0, font_size * 0.35),
                font_size,
                Anchor::Middle,
                text,
            );
        }
    }

    fn class(&self) -> String {
        let is_client = matches!(self.id.kind, MessageKind::Request | MessageKind::Response);
        let colour = if is_client {
            "of-client".to_owned()
        } else if let Symbol::Entries(_, term) = self.symbol {
            term_class(term)
        } else {
            term_class(self.id.term)
        };
        let states = [
            (self.id.kind.is_reply(), " reply"),
            (is_client, " client-message"),
            (self.will_be_lost, " doomed"),
            (self.held, " held"),
            (self.forged, " forged"),
            (matches!(self.symbol, Symbol::Entries(..)), " carries"),
            (self.is_selected, " chosen"),
        ];
        super::with_states(["message ", &colour].concat(), &states)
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
}

/// Returns the in-flight messages that are drawn.
pub(super) fn messages(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<MessageMarker> {
    let is_write = |in_flight: &&InFlightMessage| match in_flight.id.to {
        Address::Server(id) => {
            in_flight.packet.entry_range().is_some() && world.host(id).is_some_and(Host::is_up)
        }
        Address::Client(_) => false,
    };
    let annotated = world
        .in_flight_messages()
        .find(is_write)
        .map(|in_flight| in_flight.id);
    let annotated = annotated
        .filter(|_| options.topic == Some(CaptionTopic::Writes) && !layout.shows_commands());
    // The attacker has no place in the picture, so one of its messages says where it comes from.
    let mut forged = world
        .in_flight_messages()
        .filter(|message| message.tampering.is_some());
    let annotated = forged.next().map(|message| message.id).or(annotated);
    let messages = world.in_flight_messages();
    let messages = messages.filter(|in_flight| is_drawn(world, layout, in_flight));
    let view = |in_flight: &InFlightMessage| MessageMarker {
        has_note: annotated == Some(in_flight.id),
        is_selected: options.selection == Selection::Message(in_flight.id),
        will_be_lost: in_flight.outcome != DeliveryOutcome::Arrives,
        held: in_flight.held_at.is_some(),
        forged: in_flight.tampering.is_some(),
        ..MessageMarker::new(
            in_flight.id,
            symbol(in_flight, layout.details),
            HoverTarget::from_message(in_flight),
        )
    };
    messages.map(view).collect()
}

/// Returns whether the picture includes a message. It may omit heartbeats, or the client at one end.
pub(super) fn is_drawn(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    message: &InFlightMessage,
) -> bool {
    let is_shown = |end: Address| match end {
        Address::Server(_) => layout.details.contains(Details::NETWORK),
        Address::Client(id) => layout.clients().contains(&id.0),
    };
    let is_hidden_heartbeat = || {
        !layout.details.contains(Details::HEARTBEATS)
            && (symbol(message, layout.details) == Symbol::Heartbeat
                || acknowledges_nothing_new(world, message))
    };
    is_shown(message.id.from) && is_shown(message.id.to) && !is_hidden_heartbeat()
}

/// Returns whether `message` is an acknowledgment from a follower that the leader already knows to
/// be up to date.
fn acknowledges_nothing_new(world: &ScenarioWorld, message: &InFlightMessage) -> bool {
    let Packet::Raft(reply) = &message.packet else {
        return false;
    };
    let Body::AppendEntriesAccepted { match_index, .. } = reply.body else {
        return false;
    };
    let progress = world
        .host(reply.to)
        .and_then(|leader| leader.node().follower(reply.from));
    progress.is_none_or(|progress| progress.match_index >= match_index)
}

/// Returns the symbol for a message in a picture with these `details`.
fn symbol(message: &InFlightMessage, details: Details) -> Symbol {
    match &message.packet {
        Packet::Raft(message) => match &message.body {
            Body::RequestVote { .. } => Symbol::RequestVote,
            Body::AppendEntries { entries, .. } => match entries.last() {
                Some(last)
                    if details.contains(Details::INDEXES)
                        || !matches!(last.payload, Payload::Noop) =>
                {
                    let label = if details.contains(Details::COMMANDS) {
                        payload_label(&last.payload)
                    } else {
                        last.term.to_string()
                    };
                    let others = if entries.len() > 1 { "…" } else { "" };
                    Symbol::Entries([others, &label].concat(), last.term)
                }
                _ => Symbol::Heartbeat,
            },
            Body::RequestVoteReply { granted: true }
            | Body::AppendEntriesAccepted { .. }
            | Body::InstallSnapshotReply { .. }
            | Body::RequestPreVoteReply { granted: true, .. } => Symbol::Accepted,
            Body::RequestVoteReply { granted: false }
            | Body::RequestPreVoteReply { granted: false, .. }
            | Body::ReadIndexReply { index: None, .. }
            | Body::AppendEntriesRejected { .. } => Symbol::Refused,
            Body::RequestPreVote { .. } => Symbol::RequestPreVote,
            Body::InstallSnapshot { .. } => Symbol::InstallSnapshot,
            Body::TimeoutNow => Symbol::TimeoutNow,
            Body::ReadIndex { .. } | Body::ReadIndexReply { .. } => Symbol::Read,
        },
        Packet::Request(request) => match request.invocation {
            Invocation::Command(ref command) => match command.kind() {
                CommandKind::Set { .. } if details.contains(Details::COMMANDS) => {
                    Symbol::Command(payload_label(&Payload::Command(command.clone())))
                }
                CommandKind::Set { .. } => Symbol::Write,
                CommandKind::CompareAndSet { .. } => Symbol::CompareAndSet,
                CommandKind::Get => Symbol::Read,
            },
            Invocation::Read { .. } => Symbol::Read,
        },
        Packet::Response(response) => match response.body {
            ResponseBody::Done { .. } | ResponseBody::Value { .. } => Symbol::Succeeded,
            ResponseBody::NotLeader { .. } => Symbol::Redirect,
            ResponseBody::Overwritten | ResponseBody::Busy | ResponseBody::Failed => {
                Symbol::Refused
            }
        },
        Packet::External(external) => external_symbol(external.info, message.id.term),
    }
}

fn external_symbol(info: MessageInfo, term: Term) -> Symbol {
    match info {
        MessageInfo::RequestVote { .. } => Symbol::RequestVote,
        MessageInfo::RequestPreVote => Symbol::RequestPreVote,
        MessageInfo::AppendEntries { entries: 0, .. }
        | MessageInfo::Heartbeat { .. }
        | MessageInfo::HeartbeatReply => Symbol::Heartbeat,
        // The entries of an external message are not reported.
        MessageInfo::AppendEntries { .. } => Symbol::Entries("≡".to_owned(), term),
        MessageInfo::RequestVoteReply { granted: true, .. }
        | MessageInfo::RequestPreVoteReply { granted: true }
        | MessageInfo::AppendEntriesReply { success: true, .. }
        | MessageInfo::InstallSnapshotReply {
            match_index: Some(_),
            ..
        } => Symbol::Accepted,
        MessageInfo::RequestVoteReply { .. }
        | MessageInfo::RequestPreVoteReply { .. }
        | MessageInfo::AppendEntriesReply { .. } => Symbol::Refused,
        MessageInfo::InstallSnapshot { .. } | MessageInfo::InstallSnapshotReply { .. } => {
            Symbol::InstallSnapshot
        }
        MessageInfo::TimeoutNow => Symbol::TimeoutNow,
        MessageInfo::ReadIndex | MessageInfo::ReadIndexReply => Symbol::Read,
        MessageInfo::Other => Symbol::Other,
    }
}
