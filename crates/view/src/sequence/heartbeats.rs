//! Folds idle heartbeats, which would otherwise bury every other message.
//!
//! A heartbeat is idle if the leader's timer sent it, it arrived, and it changed no term, role or
//! log. Idle heartbeats and their replies are not drawn. A bracket below the leader's lane counts
//! them instead.

use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::{InFlightMessage, MessageKind};

use super::Plot;
use super::display_list::{DisplayList, Layer, Paint, ShapeStyle};
use super::placement::{Badge, LabelPlacer};
use crate::markup::svg::Point;
use crate::t;

const BRACKET: ShapeStyle = ShapeStyle::stroke(Layer::Spans, Paint::Muted).opacity_percent(70);
/// Maximum distance from a lane to its bracket, in pixels.
const MAX_BRACKET_OFFSET: f64 = 17.0;
const BRACKET_HEIGHT: f64 = 4.0;
/// The positions that are tried for a bracket's label, as fractions of its width.
const LABEL_POSITIONS: [f64; 9] = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.1, 0.9];

/// The effects that make a heartbeat or its reply worth drawing.
const NOTABLE: [EventFlags; 8] = [
    EventFlags::TERM,
    EventFlags::STEP_DOWN,
    EventFlags::COMMIT,
    EventFlags::REFUSED,
    EventFlags::NEGATIVE,
    EventFlags::REMOVED,
    EventFlags::REPLY,
    EventFlags::VIOLATION,
];

impl Plot<'_> {
    /// Returns whether the event is the delivery of a folded heartbeat or of its reply.
    pub(super) fn is_folded(&self, summary: &EventSummary) -> bool {
        let is_notable = NOTABLE.iter().any(|flag| summary.flags.intersects(*flag));
        let (Some(kind), Some(cause)) = (summary.message(), summary.cause()) else {
            return false;
        };
        summary.tag == EventTag::Delivered
            && !is_notable
            && self.folds(kind, summary.count() > 0, cause)
    }

    /// Returns whether a message that is still in flight is folded.
    pub(super) fn folds_in_flight(&self, message: &InFlightMessage) -> bool {
        self.folds(
            message.id.kind,
            message.packet.entry_range().is_some(),
            message.sent_in,
        )
    }

    /// `sent_in` is the number of the event that sent the message.
    fn folds(&self, kind: MessageKind, has_entries: bool, sent_in: u64) -> bool {
        if self.unfolds_heartbeats {
            return false;
        }
        let Some(cause) = self.summary(sent_in) else {
            return false;
        };

        match kind {
            MessageKind::AppendEntries => !has_entries && cause.tag == EventTag::Deadline,
            // A reply is folded along with the heartbeat whose delivery caused it.
            MessageKind::AppendEntriesReply => self.is_folded(cause),
            _ => false,
        }
    }
}

/// The folded heartbeats of one leader in one term.
struct Fold {
    lane: usize,
    term: u64,
    from_x: f64,
    to_x: f64,
    count: usize,
}

/// The folds in view.
#[derive(Default)]
pub(super) struct Folds(Vec<Fold>);

impl Folds {
    /// Counts a folded event that was sent at `from_x` and delivered at `to_x`.
    pub(super) fn add(&mut self, summary: &EventSummary, from_x: f64, to_x: f64) {
        // Replies are folded too, but not counted.
        if summary.message() != Some(MessageKind::AppendEntries) {
            return;
        }
        let Some(lane) = summary.sender_lane() else {
            return;
        };

        let term = summary.term().0;
        let existing = self
            .0
            .iter_mut()
            .find(|fold| fold.lane == lane && fold.term == term);
        match existing {
            Some(fold) => {
                fold.to_x = to_x;
                fold.count += 1;
            }
            None => self.0.push(Fold {
                lane,
                term,
                from_x,
                to_x,
                count: 1,
            }),
        }
    }

    /// Draws a bracket for each fold, with its count wherever there is room.
    pub(super) fn draw(&self, list: &mut DisplayList, plot: &Plot<'_>, placer: &mut LabelPlacer) {
        for fold in &self.0 {
            let Some(lane_y) = plot.y_of(fold.lane) else {
                continue;
            };

            let (left, right) = (fold.from_x.max(0.0), fold.to_x);
            let y = lane_y + (plot.row_height() / 2.0).min(MAX_BRACKET_OFFSET);
            list.horizontal_line(BRACKET, y, left..right);
            for x in [left, right] {
                list.vertical_line(BRACKET, x, y - BRACKET_HEIGHT..y);
            }

            let text = t!("sequence-folded", count = fold.count);
            let positions = LABEL_POSITIONS.map(|fraction| Point {
                x: left + (right - left) * fraction,
                y,
            });
            placer.place(list, &text, Badge::Note, &positions);
        }
    }
}
