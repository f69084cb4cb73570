//! Draws individual events in the sequence diagram when it is zoomed in far enough to tell them
//! apart. Messages are drawn as arrows, and decisions as labels.

mod labels;

use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::{DeliveryOutcome, InFlightMessage, Term, Time};

use self::labels::{label_arrows, label_decisions, label_ends};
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
/// Half the width of the cross at the end of a lost message, and half the height of the bars at the
/// end of a held one, in pixels.
const CROSS_REACH: f64 = 4.0;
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
    end: End,
}

/// The fate of a message, which the end of its arrow shows.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    /// It has arrived, or is in flight.
    Normal,
    /// The network has lost it, or its receiver was down.
    Lost,
    /// An action has dropped it.
    Dropped,
    /// An action or a clogged link is holding it.
    Held,
}

impl End {
    fn of(summary: &EventSummary) -> End {
        match summary.tag {
            EventTag::Lost if summary.flags.intersects(EventFlags::ACTION) => End::Dropped,
            EventTag::Lost | EventTag::ReceiverDown => End::Lost,
            _ => End::Normal,
        }
    }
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

    for (message, from, to) in plot.held_messages() {
        if let Some(words) = replay.in_flight(message.id) {
            let arrow = Arrow {
                words,
                sent_in: message.sent_in,
                from,
                to,
                end: End::Held,
            };
            let is_selected = highlight.selection == Selection::Message(message.id);
            draw_arrow(list, &arrow, is_selected);
            if message.sent_in < plot.run.moment() {
                arrows.push(arrow);
            }
        }
    }

    // The most important things get the first choice of room. A partition loses so many heartbeats
    // that their crosses would leave none for the decisions.
    let mut placer = LabelPlacer::default();
    let (minor, major): (Vec<_>, Vec<_>) = arrows
        .iter()
        .filter(|arrow| arrow.end != End::Normal)
        .partition(|arrow| arrow.end == End::Lost && arrow.words.kind.is_routine());
    for arrow in &major {
        placer.keep_clear(arrow.to, CROSS_REACH);
    }
    label_ends(list, &mut placer, &major);
    label_decisions(list, plot, replay, &mut placer);
    for arrow in minor {
        placer.keep_clear(arrow.to, CROSS_REACH);
    }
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
            end: End::of(summary),
        };
        draw_arrow(list, &arrow, is_highlighted);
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

/// Draws a message arrow. Routine messages are faint, unless an action has singled them out. Lost
/// ones are dashed and end in a cross, and held ones in a pause symbol.
fn draw_arrow(list: &mut DisplayList, arrow: &Arrow<'_>, is_highlighted: bool) {
    let words = arrow.words;
    let paint = match arrow.end {
        End::Normal | End::Held => paint_of(words.tone, words.term),
        End::Lost | End::Dropped => Paint::Muted,
    };
    let style = if is_highlighted {
        HIGHLIGHTED_ARROW
    } else if words.kind.is_routine() && matches!(arrow.end, End::Normal | End::Lost) {
        arrow_style(paint).opacity_percent(ROUTINE_OPACITY_PERCENT)
    } else {
        arrow_style(paint)
    };

    if arrow.end == End::Normal {
        list.line(style, arrow.from, arrow.to);
        return draw_arrowhead(list, style.filled(), arrow);
    }

    list.line(style.dashed(), arrow.from, arrow.to);
    let layer = style.layer.max(Layer::Dividers);
    if arrow.end == End::Held {
        draw_bars(list, layer, arrow.to);
    } else {
        draw_cross(list, layer, arrow.to);
    }
}

fn arrow_style(paint: Paint) -> ShapeStyle {
    ShapeStyle::stroke(Layer::Activity, paint)
        .width_px(1.2)
        .opacity_percent(90)
}

/// Draws the two bars of a pause symbol.
fn draw_bars(list: &mut DisplayList, layer: Layer, center: Point) {
    let style = ShapeStyle::stroke(layer, Paint::Ink).width_px(2.0);
    for dx in [-CROSS_REACH / 2.0, CROSS_REACH / 2.0] {
        let top = center.offset(dx, -CROSS_REACH);
        list.line(style, top, center.offset(dx, CROSS_REACH));
    }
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
    if message.held_at.is_some() || plot.folds_in_flight(message) {
        return None;
    }

    let words = replay.in_flight(message.id)?;
    let (from, receiver) = plot.ends_of(message, now)?;

    let mut progress = message.progress_permille(now) as f64 / 1000.0;
    if message.outcome != DeliveryOutcome::Arrives {
        progress = progress.min(MAX_LOST_PROGRESS);
    }

    let to = Point {
        y: from.y + (receiver.y - from.y) * progress,
        ..receiver
    };

    Some(Arrow {
        words,
        sent_in: message.sent_in,
        from,
        to,
        end: End::Normal,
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
