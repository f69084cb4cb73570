//! The sequence (space-time) diagram: one lane per server and client, with arrows for messages and
//! markers for other events.
//!
//! A [`ViewWindow`] selects the visible part of the run, and a [`Plot`] maps it to pixels. [`draw`]
//! reads the run's event index and produces a [`DisplayList`], which can be painted on a canvas or
//! written as SVG. If there is more than one event per pixel, it draws a histogram of activity
//! instead of individual events.
//!
//! - `lanes`, `events`, `density`: the background, the detailed view and the zoomed-out view.
//! - `viewport`, `coordinates`: zoom and pan, and the mapping to pixels.
//! - `display_list`: the output.
//! - `labels`, `placement`: text and legend, and the positions of labels.
//! - `heartbeats`: the folding of heartbeats that change nothing.

mod coordinates;
mod density;
pub mod display_list;
mod events;
mod heartbeats;
pub mod labels;
mod lanes;
mod placement;
pub mod viewport;

#[cfg(test)]
mod tests;

pub use coordinates::{EventGeometry, Plot};
use display_list::{DisplayList, Paint, ShapeStyle};
use raftworks_scenario::{EventFlags, EventSummary, EventTag};
use raftworks_sim::{MessageKind, Term};
use viewport::ViewWindow;

use crate::markup::term_colours;
use crate::selection::hover::HoverTarget;

/// All event categories.
pub const EVENT_CATEGORIES: [EventCategory; 7] = [
    EventCategory::Votes,
    EventCategory::Entries,
    EventCategory::Heartbeats,
    EventCategory::Snapshots,
    EventCategory::Reads,
    EventCategory::Clients,
    EventCategory::Disks,
];

/// A category of events that the user can hide.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u8)]
pub enum EventCategory {
    /// Election messages: `RequestVote`, `RequestPreVote`, their replies, and `TimeoutNow`.
    Votes,
    /// `AppendEntries` requests that carry entries, and their replies.
    Entries,
    /// Empty `AppendEntries` requests and their replies.
    Heartbeats,
    /// `InstallSnapshot` requests and their replies.
    Snapshots,
    /// `ReadIndex` requests and their replies.
    Reads,
    /// Client requests and responses.
    Clients,
    /// Completed disk writes, except those that advance the commit index.
    Disks,
}

/// The user's choice of which lanes and events to show.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct DiagramFilter {
    /// Indexes of the hidden lanes.
    pub hidden_lanes: Vec<usize>,
    /// Bit set of the hidden categories, indexed by [`EventCategory`].
    pub hidden_categories: u8,
    /// Whether to show only events that involve the selected lane.
    pub selected_lane_only: bool,
    /// Whether to draw an arrow for each idle heartbeat, rather than only count them.
    pub unfolds_heartbeats: bool,
}

impl DiagramFilter {
    /// Returns whether events in this category are shown.
    pub fn shows(&self, category: EventCategory) -> bool {
        self.hidden_categories & (1 << category as u8) == 0
    }

    /// Toggles the visibility of a category.
    pub fn toggle(&mut self, category: EventCategory) {
        self.hidden_categories ^= 1 << category as u8;
    }

    /// Toggles the visibility of a lane.
    pub fn toggle_lane(&mut self, lane: usize) {
        match self.hidden_lanes.iter().position(|&hidden| hidden == lane) {
            Some(index) => drop(self.hidden_lanes.remove(index)),
            None => self.hidden_lanes.push(lane),
        }
    }
}

/// The selected and hovered elements, which the diagram emphasizes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Highlight {
    /// The lane of the selected server or client.
    pub lane: Option<usize>,
    /// Lanes at the two ends of the selected link.
    pub link: Option<(usize, usize)>,
    /// The selected message, as the index of the event that sent it and the receiver's lane.
    pub message: Option<(u64, usize)>,
    /// Index of the event under the pointer.
    pub hover: Option<u64>,
    /// The element hovered in another view.
    pub external_hover: Option<HoverTarget>,
}

/// Position of the playhead on both kinds of axis.
#[derive(Clone, Copy, Debug)]
pub struct DiagramPlayhead {
    /// Number of events before the playhead.
    pub moment: u64,
    /// Simulated time, in microseconds.
    pub time_us: u64,
}

/// A message that is still in flight after the last indexed event.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct InFlightArrow {
    /// Index of the event that sent the message.
    pub cause: u64,
    /// The sender's lane.
    pub from: usize,
    /// The receiver's lane.
    pub to: usize,
    /// Fraction of the way travelled, from 0 to 1.
    pub progress: f64,
    /// Message type.
    pub kind: MessageKind,
    /// Whether the message carries log entries.
    pub has_entries: bool,
    /// The message's term, which determines its colour.
    pub term: u64,
}

/// Renders the visible part of the run.
pub fn draw(
    plot: &Plot<'_>,
    highlight: Highlight,
    now: DiagramPlayhead,
    in_flight: &[InFlightArrow],
) -> DisplayList {
    let mut list = DisplayList::new(plot.width, plot.height);
    lanes::draw(&mut list, plot, highlight);
    if plot.is_dense() {
        density::draw(&mut list, plot);
    } else {
        events::draw(&mut list, plot, highlight, now, in_flight);
    }
    draw_playhead(&mut list, plot, now);
    list.finish();
    list
}

/// Draws the playhead and dims everything after it.
fn draw_playhead(list: &mut DisplayList, plot: &Plot<'_>, now: DiagramPlayhead) {
    let x = plot.playhead_x(now);
    if x < plot.width {
        let left = x.max(0.0);
        let overlay = ShapeStyle::fill(7, Paint::Surface, 60);
        list.rect(
            overlay,
            [left, plot.top, plot.width - left, plot.height - plot.top],
        );
    }
    if (-1.0..=plot.width + 1.0).contains(&x) {
        list.line(
            ShapeStyle::stroke(8, Paint::Ink, 20, 100),
            [x, 0.0, x, plot.height],
        );
        list.dot(ShapeStyle::fill(8, Paint::Ink, 100), x, 4.0, 4.0);
    }
}

/// Returns the colour of a term.
fn term_paint(term: u64) -> Paint {
    Paint::Term(term_colours::colour_index(Term(term)))
}

/// Returns the event's category, or `None` if it cannot be hidden. `heartbeat` is called for
/// `AppendEntries` replies and reports whether the request was a heartbeat.
fn category_of(summary: &EventSummary, heartbeat: impl FnOnce() -> bool) -> Option<EventCategory> {
    let Some(message) = summary.message() else {
        return (summary.tag == EventTag::Written && !summary.flags.intersects(EventFlags::COMMIT))
            .then_some(EventCategory::Disks);
    };
    Some(match message {
        MessageKind::RequestVote
        | MessageKind::RequestVoteReply
        | MessageKind::RequestPreVote
        | MessageKind::RequestPreVoteReply
        | MessageKind::TimeoutNow => EventCategory::Votes,
        MessageKind::AppendEntries if summary.count() > 0 => EventCategory::Entries,
        MessageKind::AppendEntries => EventCategory::Heartbeats,
        MessageKind::AppendEntriesReply if heartbeat() => EventCategory::Heartbeats,
        MessageKind::AppendEntriesReply => EventCategory::Entries,
        MessageKind::InstallSnapshot | MessageKind::InstallSnapshotReply => {
            EventCategory::Snapshots
        }
        MessageKind::ReadIndex | MessageKind::ReadIndexReply => EventCategory::Reads,
        MessageKind::Request | MessageKind::Response => EventCategory::Clients,
        MessageKind::Other => return None,
    })
}

/// Returns the end of the run in the window's unit: events or microseconds.
pub fn axis_end(window: &ViewWindow, frontier: u64, frontier_us: u64) -> f64 {
    if window.compact {
        frontier as f64
    } else {
        frontier_us as f64
    }
}
