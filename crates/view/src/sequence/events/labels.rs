//! Puts words on the decisions and arrows of the sequence diagram, as far as there is room.
//!
//! A *decision* is something that a server or client does in an event, such as granting a vote. Its
//! label is attached to the lane by a *pin*. The *words* of a message are the text on its arrow.

use raftworks_scenario::EventTag;

use super::{Arrow, DOT_RADIUS, End, paint_of};
use crate::describe::{Label, Tone, WordsKind};
use crate::markup::svg::Point;
use crate::selection::lane_of_address;
use crate::sequence::Plot;
use crate::sequence::display_list::{DisplayList, Layer, Paint, ShapeStyle};
use crate::sequence::placement::{Badge, LabelPlacer, along_arrow, badge_width};
use crate::sequence::transcript::Replay;
use crate::t;

/// Maximum number of arrows in view that get their words.
const MAX_LABELED_ARROWS: usize = 200;
/// Distance from a lane to the middle of a decision's label, in pixels.
const LABEL_OFFSET: f64 = 17.0;
/// Distance by which a decision's label still extends past its pin when it moves aside, in pixels.
const LABEL_OVERHANG: f64 = 8.0;
/// Distance from the bottom edge to the middle of a partition's label, in pixels.
const PARTITION_LABEL_OFFSET: f64 = 9.0;
/// Distance from the end of an arrow to the edge of the label about its fate, in pixels.
const END_LABEL_GAP: f64 = 7.0;
/// Distance by which that label moves away from the receiver's lane, in pixels.
const END_LABEL_RISE: f64 = 5.0;

/// Names the fate of each dropped or held message, beside the end of its arrow.
pub(super) fn label_ends(list: &mut DisplayList, placer: &mut LabelPlacer, arrows: &[&Arrow<'_>]) {
    let mut labeled = Vec::new();
    for arrow in arrows {
        let text = match arrow.end {
            End::Dropped => t!("sequence-dropped"),
            End::Held => t!("sequence-held"),
            End::Normal | End::Lost => continue,
        };
        // The messages on a clogged link all end in one point.
        if labeled.contains(&arrow.to) {
            continue;
        }
        labeled.push(arrow.to);

        let reach = badge_width(text) / 2.0 + END_LABEL_GAP;
        let dy = END_LABEL_RISE.copysign(arrow.from.y - arrow.to.y);
        let positions = [-reach, reach].map(|dx| arrow.to.offset(dx, dy));
        placer.place(list, text, Badge::Note, &positions);
    }
}

/// Labels the decisions and partitions before the playhead.
pub(super) fn label_decisions(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    replay: &Replay,
    placer: &mut LabelPlacer,
) {
    let visible = plot.range();
    for number in visible.start..visible.end.min(plot.run.moment()) {
        let (Some(summary), Some(event)) = (plot.summary(number), replay.event(number)) else {
            break;
        };

        let x = plot.x_at(summary.time);
        for label in &event.labels {
            if let Some(y) = plot.y_of(lane_of_address(label.at, plot.run.server_lanes())) {
                pin_label(list, placer, label, Point { x, y });
            }
        }

        let text = match summary.tag {
            EventTag::Cut => t!("sequence-cut"),
            EventTag::Heal => t!("sequence-healed"),
            _ => continue,
        };
        let y = plot.height - PARTITION_LABEL_OFFSET;
        placer.place(list, text, Badge::Note, &[Point { x, y }]);
    }
}

/// Pins a label to a point of its lane. If there is no room for the words, only the pin is drawn.
fn pin_label(list: &mut DisplayList, placer: &mut LabelPlacer, label: &Label, at: Point) {
    let paint = paint_of(label.tone, label.term);
    let badge = match label.tone {
        Tone::Refusal => Badge::Refusal,
        // In black, a success would look like a refusal.
        _ if paint == Paint::Ink => Badge::Hollow(paint),
        _ => Badge::Filled(paint),
    };

    // Above the lane, try the left first, which leaves room for the arrows that follow from the
    // decision. Below the lane, try the right first, which keeps the labels in reading order.
    let reach = badge_width(&label.text) / 2.0 - LABEL_OVERHANG;
    let (left, right) = ((at.x - reach).max(0.0), (at.x + reach).min(list.width));
    let (above, below) = (at.y - LABEL_OFFSET, at.y + LABEL_OFFSET);
    let positions = [
        [left, at.x, right].map(|x| Point { x, y: above }),
        [right, at.x, left].map(|x| Point { x, y: below }),
    ];
    let placed = placer.place(list, &label.text, badge, positions.as_flattened());

    let head_y = placed.map_or(at.y - LABEL_OFFSET / 2.0, |position| position.y);
    let head = Point { y: head_y, ..at };
    let pin = ShapeStyle::stroke(Layer::Markers, paint).width_px(2.0);
    list.line(pin, at, head);
    list.dot(pin.filled(), head, DOT_RADIUS);
}

/// Labels as many arrows as there is room for, heartbeats last. Identical messages that one event
/// sent share a label.
pub(super) fn label_arrows(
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
    for arrow in important.chain(heartbeats).take(MAX_LABELED_ARROWS) {
        let key = (arrow.sent_in, &arrow.words.text);
        if labeled.contains(&key) {
            continue;
        }
        let had_room = label_arrow(list, plot, placer, arrow);
        if had_room {
            labeled.push(key);
        }
    }
}

/// Returns whether there was room for a label.
fn label_arrow(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    placer: &mut LabelPlacer,
    arrow: &Arrow<'_>,
) -> bool {
    let words = arrow.words;
    let badge = match words.kind {
        WordsKind::Heartbeat => Badge::Note,
        _ => Badge::of(words.tone, paint_of(words.tone, words.term)),
    };

    // The arrows of a broadcast and of its replies are furthest apart at the followers.
    let positions = if words.kind.is_reply() {
        along_arrow(plot, arrow.from, arrow.to)
    } else {
        along_arrow(plot, arrow.to, arrow.from)
    };

    if placer.place(list, &words.text, badge, &positions).is_some() {
        return true;
    }
    placer
        .place(list, &words.short_text, badge, &positions)
        .is_some()
}
