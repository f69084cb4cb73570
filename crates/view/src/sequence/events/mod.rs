//! Draws individual events in the sequence diagram when it is zoomed in far enough to tell them
//! apart. Messages are drawn as arrows, and decisions as labels.

mod labels;

use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::{DeliveryOutcome, InFlightMessage, Term, Time};

use self::labels::{label_arrows, label_decisions};
use super::axis::AXIS_HEIGHT;
use super::display_list::{DisplayList, Layer, Paint, ShapeStyle};
use super::heartbeats::Folds;
use super::placement::LabelPlacer;
use super::transcript::Replay;
use super::{EventGeometry, Highlight, Plot, VIOLATION_LINE, term_paint};
use crate::describe::{MessageWords, Tone};
use crate::markup::svg::Point;
use crate::selection::{Selection, lane_of, lane_of_address};

/// Length of the shortest arrow that gets a head, in pixels.
const MIN_LENGTH_FOR_HEAD: f64 = 12.0;
/// Length of an arrowhead, and of that of a routine message, in pixels.
const HEAD_LENGTH: f64 = 7.0;
const ROUTINE_HEAD_LENGTH: f64 = 5.0;
/// Half the width of an arrowhead, as a fraction of its length.
const HEAD_SPREAD: f64 = 0.42;
/// Half the width of the cross at the end of a lost message, in pixels.
const CROSS_REACH: f64 = 3.5;
/// Radius of the head of a pin, and of the tip of a message in flight, in pixels.
const DOT_RADIUS: f64 = 3.0;
/// Radius of the ring around a hovered event, in pixels.
const HOVER_RADIUS: f64 = 10.0;
const ROUTINE_OPACITY_PERCENT: u8 = 35;
/// The fraction of its link at which a message in flight stops if the network will lose it.
const MAX_LOST_PROGRESS: f64 = 0.5;

const HOVER_RING: ShapeStyle = ShapeStyle::stroke(Layer::Emphasis, Paint::Accent).width_px(2.0);
const HIGHLIGHTED_ARROW: ShapeStyle = ShapeStyle::stroke(Layer::Emphasis, Paint::Accent)
    .width_px(2.4)
    .opacity_percent(90);
const PARTITION_LINE: ShapeStyle = ShapeStyle::stroke(Layer::Dividers, Paint::Muted)
    .width_px(1.4)
    .dashed();

/// A message and the ends of its arrow.
struct Arrow<'a> {
    words: &'a MessageWords,
    /// Number of the event that sent the message.
    sent_in: u64,
    from: Point,
    to: Point,
}

pub(super) fn draw(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    replay: &Replay,
    highlight: Highlight,
    now: Time,
) {
    let (mut arrows, folds) = draw_events(list, plot, replay, highlight);

    // After a rewind, the index already has the ends of the messages in flight.
    if plot.run.moment() == plot.run.frontier() {
        for message in plot.run.world().in_flight_messages() {
            if let Some(arrow) = in_flight_arrow(plot, replay, message, now) {
                draw_in_flight(list, &arrow);
                arrows.push(arrow);
            }
        }
    }

    // The most important words get the first choice of room.
    let mut placer = LabelPlacer::default();
    label_decisions(list, plot, replay, &mut placer);
    label_arrows(list, plot, &mut placer, &arrows);
    folds.draw(list, plot, &mut placer);
}

/// Draws the events without their words. Returns what remains to be labeled: the arrows that start
/// before the playhead, and the heartbeats that were counted instead of drawn.
fn draw_events<'a>(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    replay: &'a Replay,
    highlight: Highlight,
) -> (Vec<Arrow<'a>>, Folds) {
    let mut arrows = Vec::new();
    let mut folds = Folds::default();
    for number in plot.range_with_lookahead() {
        let (Some(summary), Some(event)) = (plot.summary(number), replay.event(number)) else {
            break;
        };
        draw_divider(list, plot, summary);

        let is_hovered = highlight.hover == Some(number);
        let (from, to) = match plot.geometry(summary) {
            Some(EventGeometry::Arrow { from, to }) if from.x < plot.width => (from, to),
            Some(EventGeometry::Mark(at)) if is_hovered => {
                list.dot(HOVER_RING, at, HOVER_RADIUS);
                continue;
            }
            _ => continue,
        };
        let (Some(words), Some(sent_in)) = (&event.message, summary.cause()) else {
            continue;
        };

        let is_highlighted = is_hovered || is_selected(plot, summary, highlight.selection);
        if plot.is_folded(summary) && !is_highlighted {
            let has_ended_in_view = number < plot.run.moment() && to.x <= plot.width;
            if has_ended_in_view {
                folds.add(summary, from.x, to.x);
            }
            continue;
        }

        let arrow = Arrow {
            words,
            sent_in,
            from,
            to,
        };
        draw_arrow(list, summary, &arrow, is_highlighted);
        if sent_in < plot.run.moment() {
            arrows.push(arrow);
        }
    }
    (arrows, folds)
}

/// Returns the color of a message or label. It is the term's color, except for refusals and for
/// term 0, which client requests and responses also carry.
fn paint_of(tone: Tone, term: Term) -> Paint {
    if tone == Tone::Refusal || term == Term(0) {
        Paint::Ink
    } else {
        term_paint(term.0)
    }
}

/// Returns whether the message that ends in this event is selected, or travels on the selected
/// link. Messages that one event sent to the same receiver are not told apart.
fn is_selected(plot: &Plot<'_>, summary: &EventSummary, selection: Selection) -> bool {
    match selection {
        Selection::Link(a, b) => {
            let ends = [summary.lane(), summary.sender_lane()];
            ends.contains(&Some(lane_of(a))) && ends.contains(&Some(lane_of(b)))
        }
        Selection::Message(id) => {
            let receiver = lane_of_address(id.to, plot.run.server_lanes());
            let message = plot.run.world().in_flight_message(id);
            summary.lane() == Some(receiver)
                && message.is_some_and(|message| summary.cause() == Some(message.sent_in))
        }
        _ => false,
    }
}

/// Draws a message arrow. Routine messages are faint; lost ones are dashed and end in a cross.
fn draw_arrow(
    list: &mut DisplayList,
    summary: &EventSummary,
    arrow: &Arrow<'_>,
    is_highlighted: bool,
) {
    let words = arrow.words;
    let is_lost = matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown);
    let paint = if is_lost {
        Paint::Muted
    } else {
        paint_of(words.tone, words.term)
    };
    let style = if is_highlighted {
        HIGHLIGHTED_ARROW
    } else if words.kind.is_routine() {
        arrow_style(paint).opacity_percent(ROUTINE_OPACITY_PERCENT)
    } else {
        arrow_style(paint)
    };

    if is_lost {
        list.line(style.dashed(), arrow.from, arrow.to);
        draw_cross(list, style.layer.max(Layer::Dividers), arrow.to);
    } else {
        list.line(style, arrow.from, arrow.to);
        draw_arrowhead(list, style.filled(), arrow);
    }
}

fn arrow_style(paint: Paint) -> ShapeStyle {
    ShapeStyle::stroke(Layer::Activity, paint)
        .width_px(1.2)
        .opacity_percent(90)
}

fn draw_cross(list: &mut DisplayList, layer: Layer, center: Point) {
    let style = ShapeStyle::stroke(layer, Paint::Ink).width_px(1.4);
    for dy in [CROSS_REACH, -CROSS_REACH] {
        let left = center.offset(-CROSS_REACH, -dy);
        let right = center.offset(CROSS_REACH, dy);
        list.line(style, left, right);
    }
}

fn draw_arrowhead(list: &mut DisplayList, style: ShapeStyle, arrow: &Arrow<'_>) {
    let Arrow { from, to, .. } = *arrow;
    let length = from.distance(to);
    if length < MIN_LENGTH_FOR_HEAD {
        return;
    }

    let head_length = if arrow.words.kind.is_routine() {
        ROUTINE_HEAD_LENGTH
    } else {
        HEAD_LENGTH
    };
    let half_width = head_length * HEAD_SPREAD;

    let (dx, dy) = ((to.x - from.x) / length, (to.y - from.y) / length);
    let base = to.offset(-dx * head_length, -dy * head_length);
    let right = base.offset(-dy * half_width, dx * half_width);
    let left = base.offset(dy * half_width, -dx * half_width);
    list.triangle(style, [to, right, left]);
}

/// Draws a line across all lanes if the event violates a property, or cuts or restores links.
fn draw_divider(list: &mut DisplayList, plot: &Plot<'_>, summary: &EventSummary) {
    let style = if summary.flags.intersects(EventFlags::VIOLATION) {
        VIOLATION_LINE
    } else if matches!(summary.tag, EventTag::Cut | EventTag::Heal) {
        PARTITION_LINE
    } else {
        return;
    };
    list.vertical_line(style, plot.x_at(summary.time), AXIS_HEIGHT..plot.height);
}

/// Returns an arrow for the distance that a message has traveled by `now`, if it is to be drawn.
fn in_flight_arrow<'a>(
    plot: &Plot<'_>,
    replay: &'a Replay,
    message: &InFlightMessage,
    now: Time,
) -> Option<Arrow<'a>> {
    if plot.folds_in_flight(message) {
        return None;
    }

    let words = replay.in_flight(message.id)?;
    let servers = plot.run.server_lanes();
    let from_y = plot.y_of(lane_of_address(message.id.from, servers))?;
    let to_y = plot.y_of(lane_of_address(message.id.to, servers))?;

    let mut progress = message.progress_permille(now) as f64 / 1000.0;
    if message.outcome != DeliveryOutcome::Arrives {
        progress = progress.min(MAX_LOST_PROGRESS);
    }

    let from = Point {
        x: plot.x_at(message.sent_at),
        y: from_y,
    };
    let to = Point {
        x: plot.x_at(now),
        y: from_y + (to_y - from_y) * progress,
    };

    Some(Arrow {
        words,
        sent_in: message.sent_in,
        from,
        to,
    })
}

fn draw_in_flight(list: &mut DisplayList, arrow: &Arrow<'_>) {
    let paint = paint_of(arrow.words.tone, arrow.words.term);
    list.line(arrow_style(paint), arrow.from, arrow.to);
    list.dot(
        ShapeStyle::fill(Layer::Playhead, paint),
        arrow.to,
        DOT_RADIUS,
    );
}
