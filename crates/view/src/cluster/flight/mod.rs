//! Keeps track of the messages in the picture, and draws each with its arrow.

mod course;
mod forms;

use std::rc::Rc;

use raftworks_scenario::Details;
use raftworks_sim::{DeliveryOutcome, InFlightMessage, MessageId};

use self::course::Course;
use super::context::{Context, tone_class};
use super::geometry::Span;
use super::{Pose, SvgPart, classes};
use crate::describe::{self, MessageWords, WordsKind};
use crate::markup::svg::Drawing;
use crate::markup::term_colors::term_class;
use crate::selection::Selection;
use crate::t;
use crate::timeline::ShownMessage;

/// The number of messages above which only a sample of the dots is drawn.
const MAX_DOTS: usize = 128;
/// The opacity of routine messages while something else deserves attention.
const BACKGROUND_OPACITY: f64 = 0.4;

/// Everything that can change the look of a message while it is on screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is drawn on its own")]
struct FlightState {
    has_words: bool,
    is_cut: bool,
    is_lost: bool,
    is_held: bool,
    is_selected: bool,
}

/// A message in the picture.
pub(super) struct Flight {
    pub(super) id: MessageId,
    /// The message's position among those of the pacer.
    pub(super) position: usize,
    pub(super) course: Course,
    /// The message, around the origin. `draw` renews it and `arrow` whenever `state` changes.
    pub(super) part: Rc<SvgPart>,
    /// The arrow along its route.
    pub(super) arrow: Option<Rc<SvgPart>>,
    state: FlightState,
    /// The words for which `course` was planned.
    words: MessageWords,
}

/// Returns the flights of the messages to draw, in the pacer's order. Those in `known` keep their
/// way as long as it suits their message.
pub(super) fn update(cx: &Context<'_>, mut known: Vec<Flight>) -> Vec<Flight> {
    let messages: Vec<ShownMessage<'_>> = cx.pacer.messages().collect();

    // With powers of two, a dot that is drawn at one stride is also drawn at every smaller one.
    let stride = messages.len().div_ceil(MAX_DOTS).next_power_of_two() as u64;

    let mut flights = Vec::new();
    let mut unplanned: Vec<(usize, Course)> = Vec::new();
    for (position, shown) in messages.iter().enumerate() {
        let state = FlightState::new(cx, shown);
        if !is_drawn(cx, shown, state, stride) || is_buried(shown, &messages[position + 1..]) {
            continue;
        }

        let continued = known
            .iter()
            .position(|flight| flight.continues_as(shown, state));
        if let Some(index) = continued {
            let mut flight = known.swap_remove(index);
            flight.position = position;
            if flight.state != state {
                flight.state = state;
                flight.draw(cx, shown);
            }
            flights.push(flight);
        } else if let Some(dot) = Course::of_dot(cx, shown) {
            // Short routes have the least room to give way, so they choose first.
            let rank =
                unplanned.partition_point(|(_, other)| other.route.length() <= dot.route.length());
            unplanned.insert(rank, (position, dot));
        }
    }

    // New messages are planned last, so that they can avoid all that keep their way.
    for (position, dot) in unplanned {
        let flight = Flight::new(cx, &messages[position], position, dot, &flights);
        let rank = flights.partition_point(|other| other.position < position);
        flights.insert(rank, flight);
    }
    flights
}

/// Returns whether a message is in the picture. Of the dots, only one in `stride` is.
fn is_drawn(cx: &Context<'_>, shown: &ShownMessage<'_>, state: FlightState, stride: u64) -> bool {
    if shown.words.kind == WordsKind::Hidden
        || !cx.shows(Details::NETWORK)
        || !cx.options.arrows.is_empty()
    {
        return false;
    }
    if state.has_words || state.is_selected {
        return true;
    }

    let flickers = cx.viewport.is_playing && (cx.viewport.reduced_motion || cx.pacer.is_skipping());
    if flickers && !shown.is_important && !state.is_held {
        return false;
    }

    // Sampling by ID keeps the same dots from one repaint to the next.
    let id = shown.message.id;
    let link = id
        .servers()
        .map_or(0, |(from, to)| from.0.wrapping_add(to.0));
    link.wrapping_add(id.number.into()).is_multiple_of(stride)
}

/// Returns whether `shown` is lost, and the words of a `later` loss on its link would cover its own.
fn is_buried(shown: &ShownMessage<'_>, later: &[ShownMessage<'_>]) -> bool {
    let ends = |shown: &ShownMessage<'_>| {
        let id = shown.message.id;
        (shown.has_words && shown.loss.is_some()).then_some((id.from, id.to))
    };
    ends(shown).is_some() && later.iter().any(|other| ends(other) == ends(shown))
}

impl FlightState {
    fn new(cx: &Context<'_>, shown: &ShownMessage<'_>) -> FlightState {
        FlightState {
            has_words: shown.has_words,
            is_cut: shown.message.outcome == DeliveryOutcome::Cut,
            is_lost: shown.loss.is_some(),
            is_held: shown.message.held_at.is_some(),
            is_selected: cx.options.selection == Selection::Message(shown.message.id),
        }
    }
}

impl Flight {
    fn new(
        cx: &Context<'_>,
        shown: &ShownMessage<'_>,
        position: usize,
        dot: Course,
        others: &[Flight],
    ) -> Flight {
        let worded: Vec<&Course> = others
            .iter()
            .map(|other| &other.course)
            .filter(|course| course.shape.has_words())
            .collect();

        let mut flight = Flight {
            id: shown.message.id,
            position,
            course: dot.with_words(cx, shown, &worded).unwrap_or(dot),
            part: Rc::default(),
            arrow: None,
            state: FlightState::new(cx, shown),
            words: shown.words.clone(),
        };
        flight.draw(cx, shown);
        flight
    }

    /// Returns the key of the part. A lost message is a new part, behind those in flight.
    fn key(&self) -> String {
        let prefix = if self.state.is_lost { "lost " } else { "" };
        format!("{prefix}{}", self.id)
    }

    /// Returns whether the flight's course still suits `shown`. After the user has rewound and
    /// changed the run, the same ID can belong to a message with other words.
    fn continues_as(&self, shown: &ShownMessage<'_>, state: FlightState) -> bool {
        self.id == shown.message.id
            && self.words == *shown.words
            && self.state.has_words == state.has_words
            && self.state.is_cut == state.is_cut
    }

    /// Returns the pose of the message. `is_busy` says that something else deserves attention.
    pub(super) fn pose(&self, shown: &ShownMessage<'_>, is_busy: bool) -> Pose {
        let is_background =
            is_busy && !shown.is_important && !self.state.has_words && !self.state.is_selected;
        let opacity = if is_background {
            BACKGROUND_OPACITY
        } else {
            1.0
        };

        // A lost message stays solid for two thirds of its time.
        let fade = shown
            .loss
            .map_or(1.0, |loss| (3.0 * (1.0 - loss.fade)).min(1.0));
        Pose::At(self.course.area(shown.progress).center, opacity * fade)
    }

    /// Returns the pose of the arrow, which is colored as far as the message has come.
    pub(super) fn arrow_pose(&self, progress: f64) -> Pose {
        let Span { start, end } = self.course.visible;
        let covered = (self.course.place(progress) - start) / (end - start).max(f64::EPSILON);
        Pose::Stroke(covered.clamp(0.0, 1.0))
    }

    fn draw(&mut self, cx: &Context<'_>, shown: &ShownMessage<'_>) {
        self.part = Rc::new(self.draw_message(shown.message));

        let has_arrow = self.course.shape.has_words()
            || (self.state.has_words && cx.layout.ring.is_none())
            || self.state.is_selected;
        self.arrow = has_arrow.then(|| Rc::new(self.draw_arrow()));
    }

    fn draw_message(&self, message: &InFlightMessage) -> SvgPart {
        let state = self.state;
        let shape = &self.course.shape;

        let mut drawing = Drawing::default();
        shape.draw(&mut drawing);
        if state.is_lost {
            shape.draw_cross(&mut drawing);
        } else if state.is_held && shape.has_words() {
            shape.draw_note(&mut drawing, t!("drawing-held"));
        }

        let states = [
            (state.is_lost, "lost"),
            (state.is_held, "held"),
            (message.tampering.is_some(), "forged"),
            (state.is_selected, "chosen"),
        ];
        let class = classes(&[&shape.class()], &states);

        let mut part = if state.is_lost {
            SvgPart::decorative(self.key(), class, drawing)
        } else {
            let target = Selection::Message(self.id);
            SvgPart::button(
                self.key(),
                class,
                drawing,
                target,
                &accessible_name(message),
            )
        };
        part.is_transient = true;
        part
    }

    /// Draws the route, which shows where the message is going even in a still frame.
    fn draw_arrow(&self) -> SvgPart {
        let shape = &self.course.shape;
        let Span { start, end } = self.course.visible;
        let route = self.course.route.section(start, end);

        let mut drawing = Drawing::default();
        if !self.state.is_lost && !self.state.is_cut {
            drawing.path("line", &route.path(), None);
            drawing.path("tip", &route.arrowhead(0.3 * shape.font + 3.5), None);
        }
        drawing.unit_path("trail", &route.path(), 0.135 * shape.font);

        let always = ["route", &term_class(shape.color), tone_class(shape.tone)];
        let class = classes(&always, &[(self.state.is_lost, "is-broken-off")]);
        SvgPart {
            is_transient: true,
            ..SvgPart::decorative(format!("route-{}", self.key()), class, drawing)
        }
    }
}

fn accessible_name(message: &InFlightMessage) -> String {
    let mut name = match message.tampering {
        Some(tampering) => describe::tampered_message(message.id, tampering),
        None => describe::message(message.id),
    };
    if message.held_at.is_some() {
        name.push_str(t!("cluster-held"));
    }
    if message.outcome != DeliveryOutcome::Arrives {
        name.push_str(t!("cluster-will-not-arrive"));
    }
    name
}
