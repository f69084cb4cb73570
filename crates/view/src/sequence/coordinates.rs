//! Computes the pixel position of each event in the sequence diagram, and finds the event that is
//! under the pointer.

use std::ops::Range;

use raftworks_scenario::{EventFlags, EventIndex, EventSummary, EventTag, Run};
use raftworks_sim::{Action, InFlightMessage, Time};

use super::axis::AXIS_HEIGHT;
use super::viewport::ViewWindow;
use crate::markup::svg::Point;
use crate::selection::lane_of_address;

/// Limits on the search past the end of the window for messages that were sent inside it.
const LOOKAHEAD_US: f64 = 200_000.0;
const MAX_LOOKAHEAD_EVENTS: u64 = 2_000;
/// Distance by which hit testing favors a marker, and disfavors a cluster-wide event, in pixels.
const HIT_BIAS: f64 = 2.0;
/// Maximum distance from the end of a lost or held message to its receiver's lane, in pixels.
const MAX_SHORTFALL: f64 = 9.0;

/// Maps the visible part of a run to pixel coordinates.
pub struct Plot<'a> {
    pub(super) run: &'a Run,
    /// Index of the run's events.
    pub event_index: &'a EventIndex,
    /// The visible range.
    pub window: ViewWindow,
    /// Whether to draw an arrow for each idle heartbeat, rather than only count them.
    pub unfolds_heartbeats: bool,
    /// Width of the drawing area, in pixels.
    pub width: f64,
    /// Height of the drawing area, in pixels.
    pub height: f64,
    lane_count: usize,
}

/// The position of an event in the diagram, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum EventGeometry {
    /// A message, drawn as an arrow.
    Arrow {
        /// The point where the message was sent.
        from: Point,
        /// The point where the message was delivered or lost.
        to: Point,
    },
    /// A marker on a single lane.
    Mark(Point),
    /// A cluster-wide event at this x coordinate.
    ClusterWide(f64),
}

impl<'a> Plot<'a> {
    /// Creates a plot whose lanes share the height below the axis, if the run has an event index.
    pub fn new(run: &'a Run, window: ViewWindow, (width, height): (f64, f64)) -> Option<Plot<'a>> {
        Some(Plot {
            run,
            event_index: run.event_index()?,
            window,
            unfolds_heartbeats: false,
            width,
            height,
            lane_count: run.server_lanes() + run.world().clients().len(),
        })
    }

    /// Returns the height of a lane, in pixels.
    pub fn row_height(&self) -> f64 {
        (self.height - AXIS_HEIGHT) / self.lane_count as f64
    }

    /// Returns the index and y coordinate of each lane.
    pub fn lanes(&self) -> impl Iterator<Item = (usize, f64)> {
        (0..self.lane_count).filter_map(|lane| Some((lane, self.y_of(lane)?)))
    }

    /// Returns the y coordinate of a lane's center line, or `None` if it does not exist yet.
    pub fn y_of(&self, lane: usize) -> Option<f64> {
        (lane < self.lane_count).then(|| AXIS_HEIGHT + (lane as f64 + 0.5) * self.row_height())
    }

    /// Returns the x coordinate of `time`.
    pub fn x_at(&self, time: Time) -> f64 {
        self.window.x_of(time.0, self.width)
    }

    /// Returns the indexes of the events inside the window. Its left edge is excluded, except at
    /// the start of the run.
    pub fn range(&self) -> Range<u64> {
        let ViewWindow { from, span } = self.window;
        let start = if from > 0.0 { self.number_at(from) } else { 0 };
        start..self.number_at(from + span)
    }

    /// Returns [`range`](Self::range) extended by up to 2,000 later events, to include messages
    /// that were sent inside the window but arrive after it.
    pub fn range_with_lookahead(&self) -> Range<u64> {
        let ViewWindow { from, span } = self.window;
        let visible = self.range();
        let end = self.number_at(from + span + LOOKAHEAD_US);
        visible.start..end.min(visible.end + MAX_LOOKAHEAD_EVENTS)
    }

    pub(super) fn summary(&self, number: u64) -> Option<&'a EventSummary> {
        self.event_index.summaries().get(number as usize)
    }

    fn number_at(&self, position: f64) -> u64 {
        self.event_index.moment_at(Time(position.max(0.0) as u64))
    }

    /// Returns whether the window holds more than one event per pixel.
    pub fn is_dense(&self) -> bool {
        let visible = self.range();
        (visible.end - visible.start) as f64 > self.width
    }

    /// Returns the event's geometry, or `None` if one of its lanes does not exist yet.
    pub fn geometry(&self, summary: &EventSummary) -> Option<EventGeometry> {
        let x = self.x_at(summary.time);
        let Some(lane) = summary.lane() else {
            return Some(EventGeometry::ClusterWide(x));
        };

        let y = self.y_of(lane)?;
        let (Some(sender), Some(cause)) = (summary.sender_lane(), summary.cause()) else {
            return Some(EventGeometry::Mark(Point { x, y }));
        };
        let from = Point {
            x: self.x_at(self.summary(cause)?.time),
            y: self.origin_y(sender, summary.flags.contains(EventFlags::INJECTED))?,
        };

        let end_y = match summary.tag {
            EventTag::Lost => self.short_of(y, from),
            _ => y,
        };
        let to = Point { x, y: end_y };
        Some(EventGeometry::Arrow { from, to })
    }

    /// Returns the y coordinate at which a message starts. An attacker's comes from outside the lanes.
    fn origin_y(&self, sender: usize, is_injected: bool) -> Option<f64> {
        if is_injected {
            return Some(AXIS_HEIGHT);
        }
        self.y_of(sender)
    }

    /// Returns the y coordinate at which a message stops that does not reach the lane at `y`. It is
    /// much nearer to that lane than to any other, so that the receiver is clear.
    fn short_of(&self, y: f64, from: Point) -> f64 {
        let shortfall = MAX_SHORTFALL.min(self.row_height() / 4.0);
        y - shortfall.copysign(y - from.y)
    }

    /// Returns the point at which `message` was sent, and that on its receiver's lane at `now`.
    pub(super) fn ends_of(&self, message: &InFlightMessage, now: Time) -> Option<(Point, Point)> {
        let lane = |address| lane_of_address(address, self.run.server_lanes());
        let from = Point {
            // Releasing a message shifts its own `sent_at`.
            x: self.x_at(self.summary(message.sent_in)?.time),
            y: self.origin_y(lane(message.id.from), message.id.is_injected())?,
        };
        let to = Point {
            x: self.x_at(now),
            y: self.y_of(lane(message.id.to))?,
        };
        Some((from, to))
    }

    /// Returns the messages that are still held at the end of the run, with the ends of their
    /// arrows. Each waits beside its receiver.
    pub(super) fn held_messages(
        &self,
    ) -> impl Iterator<Item = (&'a InFlightMessage, Point, Point)> {
        let messages = self.run.latest().in_flight_messages();
        messages.filter_map(|message| {
            message.held_at?;
            if message.clogged && self.folds_in_flight(message) {
                return None;
            }
            let (from, to) = self.ends_of(message, self.run.frontier_time())?;
            // At the very end of the run, the playhead would cover its symbol.
            let x = (to.x - MAX_SHORTFALL).max(from.x);
            let y = self.short_of(to.y, from);
            Some((message, from, Point { x, y }))
        })
    }

    /// Returns the index of the visible event nearest to (`x`, `y`), within `reach` pixels.
    ///
    /// In a dense plot, returns the last event at or before `x`, ignoring `y` and `reach`.
    pub fn nearest(&self, x: f64, y: f64, reach: f64) -> Option<u64> {
        if self.is_dense() {
            let position = self.window.position_at(x, self.width).max(0.0);
            let number = self.number_at(position).saturating_sub(1);
            return self.summary(number).map(|_| number);
        }

        let mut best: Option<(f64, u64)> = None;
        for number in self.range_with_lookahead() {
            let Some(summary) = self.summary(number) else {
                break;
            };
            if self.is_folded(summary) {
                continue;
            }
            let Some(geometry) = self.geometry(summary) else {
                continue;
            };

            let distance = distance(geometry, Point { x, y });
            if distance <= reach && best.is_none_or(|(nearest, _)| distance < nearest) {
                best = Some((distance, number));
            }
        }

        // No event ends the arrow of a held message, so it stands for the action that held it.
        for (message, from, to) in self.held_messages() {
            let distance = distance(EventGeometry::Arrow { from, to }, Point { x, y });
            if distance <= reach && best.is_none_or(|(nearest, _)| distance < nearest) {
                let hold = Action::Hold(message.id);
                let held = self.run.actions().iter().find(|taken| taken.action == hold);
                best = Some((distance, held.map_or(message.sent_in, |taken| taken.number)));
            }
        }
        best.map(|(_, number)| number)
    }
}

/// Returns the distance from a point to an event. Markers get a small bonus, so that they win over
/// arrows that pass through them.
fn distance(geometry: EventGeometry, pointer: Point) -> f64 {
    match geometry {
        EventGeometry::Mark(at) => (at.distance(pointer) - HIT_BIAS).max(0.0),
        EventGeometry::ClusterWide(x) => (x - pointer.x).abs() + HIT_BIAS,
        EventGeometry::Arrow { from, to } => {
            // Unlike `Point::distance_to_segment`, this is exact for arrows shorter than a pixel.
            let (dx, dy) = (to.x - from.x, to.y - from.y);
            let length_squared = (dx * dx + dy * dy).max(1e-9);
            let along = ((pointer.x - from.x) * dx + (pointer.y - from.y) * dy) / length_squared;
            from.lerp(to, along.clamp(0.0, 1.0)).distance(pointer)
        }
    }
}
