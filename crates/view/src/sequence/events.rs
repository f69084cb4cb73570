//! Draws individual events in the sequence diagram when it is zoomed in far enough to tell them
//! apart. Messages are drawn as arrows, and decisions as labels.

use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::{DeliveryOutcome, InFlightMessage, Term, Time};

use super::axis::AXIS_HEIGHT;
use super::display_list::{DiagramShape, DisplayList, Paint, ShapeStyle};
use super::heartbeats::Folds;
use super::placement::{Badge, LabelPlacer, along_arrow, badge_width};
use super::transcript::Replay;
use super::{EventGeometry, Highlight, Plot, term_paint};
use crate::describe::{Label, MessageWords, Tone, WordsKind};
use crate::selection::{Selection, lane_of, lane_of_address};
use crate::t;

/// Maximum number of arrows in view that get their words.
const MAX_LABELED_ARROWS: usize = 200;
/// Distance from a lane to the middle of a decision's label, in pixels.
const LABEL_OFFSET: f64 = 17.0;

/// A message and the ends of its arrow.
struct Arrow<'a> {
    words: &'a MessageWords,
    sent_in: Option<u64>,
    from: (f64, f64),
    to: (f64, f64),
}

pub(super) fn draw(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    replay: &Replay,
    highlight: Highlight,
    now: Time,
) {
    let mut folds = Folds::default();
    let mut arrows = draw_events(list, plot, replay, highlight, &mut folds);
    // After a rewind, the index already has the ends of the messages in flight.
    if plot.run.moment() == plot.run.frontier() {
        let messages = plot.run.world().in_flight_messages();
        arrows.extend(
            messages.filter_map(|message| draw_in_flight(list, plot, replay, message, now)),
        );
    }

    // The most important words get the first choice of room.
    let mut placer = LabelPlacer::default();
    label_decisions(list, plot, replay, &mut placer);
    label_arrows(list, plot, &mut placer, &arrows);
    folds.draw(list, plot, &mut placer);
}

/// Draws the events without their words, and returns the arrows that start before the playhead.
fn draw_events<'a>(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    replay: &'a Replay,
    highlight: Highlight,
    folds: &mut Folds,
) -> Vec<Arrow<'a>> {
    let mut arrows = Vec::new();
    let (first, end) = plot.range_with_lookahead();
    for number in first..end {
        let (Some(summary), Some(event)) = (
            plot.event_index.summaries().get(number as usize),
            replay.event(number),
        ) else {
            break;
        };
        draw_divider(list, plot, summary);
        match (plot.geometry(summary), &event.message) {
            (Some(EventGeometry::Arrow { from, to }), Some(words)) if from.0 < plot.width => {
                let is_highlighted = highlight.hover == Some(number)
                    || is_selected(plot, summary, highlight.selection);
                if plot.is_folded(summary) && !is_highlighted {
                    if number < plot.run.moment() && to.0 <= plot.width {
                        folds.add(summary, from.0, to.0);
                    }
                    continue;
                }
                let arrow = Arrow {
                    words,
                    sent_in: summary.cause(),
                    from,
                    to,
                };
                draw_arrow(list, summary, &arrow, is_highlighted);
                if arrow.sent_in < Some(plot.run.moment()) {
                    arrows.push(arrow);
                }
            }
            (Some(EventGeometry::Mark(x, y)), _) if highlight.hover == Some(number) => {
                list.dot(ShapeStyle::stroke(6, Paint::Accent, 20, 100), x, y, 10.0);
            }
            _ => {}
        }
    }
    arrows
}

/// Returns the color of a message or label. Refusals and clients have that of no term.
fn paint_of(tone: Tone, term: Term) -> Paint {
    if tone == Tone::Refusal || term == Term(0) {
        Paint::Ink
    } else {
        term_paint(term.0)
    }
}

/// Returns whether the message that ends in this event is selected, or travels on the selected link.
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
    let &Arrow {
        words, from, to, ..
    } = arrow;
    let lost = matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown);
    let paint = match (is_highlighted, lost) {
        (true, _) => Paint::Accent,
        (_, true) => Paint::Muted,
        _ => paint_of(words.tone, words.term),
    };
    let percent = if words.kind.is_routine() && !is_highlighted {
        35
    } else {
        90
    };
    let level = if is_highlighted { 6 } else { 3 };
    let width = if is_highlighted { 24 } else { 12 };
    let mut style = ShapeStyle::stroke(level, paint, width, percent);
    if lost {
        style = style.dashed();
    }
    list.line(style, [from.0, from.1, to.0, to.1]);
    if lost {
        let (x, y) = to;
        let cross = ShapeStyle::stroke(level.max(4), Paint::Ink, 14, 100);
        list.line(cross, [x - 3.5, y - 3.5, x + 3.5, y + 3.5]);
        list.line(cross, [x - 3.5, y + 3.5, x + 3.5, y - 3.5]);
        return;
    }
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let length = (dx * dx + dy * dy).sqrt();
    if length < 12.0 {
        return;
    }
    let (ux, uy) = (dx / length, dy / length);
    let size = if words.kind.is_routine() { 5.0 } else { 7.0 };
    let base = (to.0 - ux * size, to.1 - uy * size);
    let half = size * 0.42;
    let head = vec![
        to,
        (base.0 - uy * half, base.1 + ux * half),
        (base.0 + uy * half, base.1 - ux * half),
    ];
    list.add(
        ShapeStyle::fill(level, paint, percent),
        DiagramShape::Poly(head),
    );
}

/// Draws a line across all lanes if the event violates a property, or cuts or restores links.
fn draw_divider(list: &mut DisplayList, plot: &Plot<'_>, summary: &EventSummary) {
    let style = if summary.flags.intersects(EventFlags::VIOLATION) {
        ShapeStyle::stroke(6, Paint::Bad, 25, 100)
    } else if matches!(summary.tag, EventTag::Cut | EventTag::Heal) {
        ShapeStyle::stroke(4, Paint::Muted, 14, 100).dashed()
    } else {
        return;
    };
    let x = plot.x_at(summary.time);
    list.line(style, [x, AXIS_HEIGHT, x, plot.height]);
}

/// Draws the part of its way that a message has traveled by `now`.
fn draw_in_flight<'a>(
    list: &mut DisplayList,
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
        progress = progress.min(0.5);
    }

    let from = (plot.x_at(message.sent_at), from_y);
    let to = (plot.x_at(now), from_y + (to_y - from_y) * progress);
    let paint = paint_of(words.tone, words.term);
    list.line(
        ShapeStyle::stroke(3, paint, 12, 90),
        [from.0, from.1, to.0, to.1],
    );
    list.dot(ShapeStyle::fill(8, paint, 100), to.0, to.1, 3.0);
    Some(Arrow {
        words,
        sent_in: Some(message.sent_in),
        from,
        to,
    })
}

/// Labels the decisions and partitions before the playhead.
fn label_decisions(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    replay: &Replay,
    placer: &mut LabelPlacer,
) {
    let (first, end) = plot.range();
    for number in first..end.min(plot.run.moment()) {
        let (Some(summary), Some(event)) = (
            plot.event_index.summaries().get(number as usize),
            replay.event(number),
        ) else {
            break;
        };
        let x = plot.x_at(summary.time);
        for label in &event.labels {
            if let Some(y) = plot.y_of(lane_of_address(label.at, plot.run.server_lanes())) {
                pin_label(list, placer, label, (x, y));
            }
        }
        let text = match summary.tag {
            EventTag::Cut => t!("sequence-cut"),
            EventTag::Heal => t!("sequence-healed"),
            _ => continue,
        };
        placer.place(list, text, Badge::Note, &[(x, plot.height - 9.0)]);
    }
}

/// Pins a label to a point of its lane. If there is no room for the words, only the pin is drawn.
fn pin_label(list: &mut DisplayList, placer: &mut LabelPlacer, label: &Label, (x, y): (f64, f64)) {
    let paint = paint_of(label.tone, label.term);
    let badge = match label.tone {
        Tone::Refusal => Badge::Refusal,
        // In black, a success would look like a refusal.
        _ if paint == Paint::Ink => Badge::Hollow(paint),
        _ => Badge::Filled(paint),
    };
    // Above the lane, the left leaves room for the consequences. Below it, the right keeps the
    // labels in reading order.
    let reach = badge_width(&label.text) / 2.0 - 8.0;
    let (left, right) = ((x - reach).max(0.0), (x + reach).min(list.width));
    let positions = [
        [left, x, right].map(|x| (x, y - LABEL_OFFSET)),
        [right, x, left].map(|x| (x, y + LABEL_OFFSET)),
    ];
    let placed = placer.place(list, &label.text, badge, positions.as_flattened());

    let head_y = placed.map_or(y - LABEL_OFFSET / 2.0, |(_, row)| row);
    list.line(ShapeStyle::stroke(5, paint, 20, 100), [x, y, x, head_y]);
    list.dot(ShapeStyle::fill(5, paint, 100), x, head_y, 3.0);
}

/// Labels as many arrows as there is room for, heartbeats last. Identical messages that one event
/// sent share a label.
fn label_arrows(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    placer: &mut LabelPlacer,
    arrows: &[Arrow<'_>],
) {
    let important = arrows.iter().filter(|arrow| !arrow.words.kind.is_routine());
    let heartbeats = arrows
        .iter()
        .filter(|arrow| arrow.words.kind == WordsKind::Heartbeat);
    let mut labeled = Vec::new();
    for &Arrow {
        words,
        sent_in,
        from,
        to,
    } in important.chain(heartbeats).take(MAX_LABELED_ARROWS)
    {
        if labeled.contains(&(sent_in, &words.text)) {
            continue;
        }
        // The arrows of a broadcast and of its replies are furthest apart at the followers.
        let positions = if words.kind.is_reply() {
            along_arrow(plot, from, to)
        } else {
            along_arrow(plot, to, from)
        };
        let badge = match words.kind {
            WordsKind::Heartbeat => Badge::Note,
            _ => Badge::of(words.tone, paint_of(words.tone, words.term)),
        };
        if placer.place(list, &words.text, badge, &positions).is_some()
            || placer
                .place(list, &words.short_text, badge, &positions)
                .is_some()
        {
            labeled.push((sent_in, &words.text));
        }
    }
}
