//! The sequence (space-time) diagram: one lane per server and client, with arrows for messages and
//! markers for other events.
//!
//! A [`ViewWindow`] selects the visible part of the run, and a [`Plot`] maps it to pixels. [`draw`]
//! reads the run's event index and produces a [`DisplayList`], which can be painted on a canvas or
//! written as SVG. If there is more than one event per pixel, it draws a histogram of activity
//! instead of individual events.

mod density;
mod events;
mod lanes;
pub mod picture;
mod plot;
pub mod window;

#[cfg(test)]
mod tests;

use raftworks_sim::{Brief, Marks, MessageKind, ServerId, What};

use super::pointed::Pointed;
use picture::{Paint, Picture, Style};
pub use plot::{Plot, Spot};
use window::Window;

/// All event categories.
pub const KINDS: [Kind; 7] = [
    Kind::Votes,
    Kind::Entries,
    Kind::Heartbeats,
    Kind::Snapshots,
    Kind::Reads,
    Kind::Clients,
    Kind::Disks,
];

/// A category of events that the user can hide.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u8)]
pub enum Kind {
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
pub struct Choice {
    /// Indexes of the hidden lanes.
    pub hidden: Vec<usize>,
    /// Bit set of the hidden categories, indexed by [`EventCategory`].
    pub without: u8,
    /// Whether to show only events that involve the selected lane.
    pub partner: bool,
}

impl Choice {
    /// Returns whether events in this category are shown.
    pub fn shows(&self, kind: Kind) -> bool {
        self.without & (1 << kind as u8) == 0
    }

    /// Toggles the visibility of a category.
    pub fn toggle(&mut self, kind: Kind) {
        self.without ^= 1 << kind as u8;
    }

    /// Toggles the visibility of a lane.
    pub fn toggle_lane(&mut self, lane: usize) {
        match self.hidden.iter().position(|&hidden| hidden == lane) {
            Some(place) => drop(self.hidden.remove(place)),
            None => self.hidden.push(lane),
        }
    }
}

/// The selected and hovered elements, which the diagram emphasizes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Chosen {
    /// The lane of the selected server or client.
    pub lane: Option<usize>,
    /// Lanes at the two ends of the selected link.
    pub link: Option<(usize, usize)>,
    /// The selected message, as the index of the event that sent it and the receiver's lane.
    pub message: Option<(u64, usize)>,
    /// Index of the event under the pointer.
    pub hover: Option<u64>,
    /// The element hovered in another view.
    pub pointed: Option<Pointed>,
}

/// Position of the playhead on both kinds of axis.
#[derive(Clone, Copy, Debug)]
pub struct Now {
    /// Number of events before the playhead.
    pub moment: u64,
    /// Simulated time, in microseconds.
    pub time_us: u64,
}

/// A message that is still in flight after the last indexed event.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Underway {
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
    /// The message's term, which determines its colour.
    pub term: u64,
}

/// Renders the visible part of the run.
pub fn draw(plot: &Plot<'_>, chosen: Chosen, now: Now, underway: &[Underway]) -> Picture {
    let mut picture = Picture::new(plot.width, plot.height);
    lanes::draw(&mut picture, plot, chosen);
    if plot.is_dense() {
        density::draw(&mut picture, plot);
    } else {
        events::draw(&mut picture, plot, chosen, now, underway);
    }
    draw_now(&mut picture, plot, now);
    picture.finish();
    picture
}

/// Draws the playhead and dims everything after it.
fn draw_now(picture: &mut Picture, plot: &Plot<'_>, now: Now) {
    let x = plot.x_now(now);
    if x < plot.width {
        let left = x.max(0.0);
        let veil = Style::fill(7, Paint::Surface, 60);
        picture.rect(
            veil,
            [left, plot.top, plot.width - left, plot.height - plot.top],
        );
    }
    if (-1.0..=plot.width + 1.0).contains(&x) {
        picture.line(
            Style::stroke(8, Paint::Ink, 20, 100),
            [x, 0.0, x, plot.height],
        );
        picture.dot(Style::fill(8, Paint::Ink, 100), x, 4.0, 4.0);
    }
}

/// Returns the colour of a term. Terms from 1 up cycle through eight colours.
fn paint_of(term: u64) -> Paint {
    match term {
        0 => Paint::Term(0),
        n => Paint::Term(((n - 1) % 8 + 1) as u8),
    }
}

/// Returns the event's category, or `None` if it cannot be hidden. `heartbeat` is called for
/// `AppendEntries` replies and reports whether the request was a heartbeat.
fn kind_of(brief: &Brief, heartbeat: impl FnOnce() -> bool) -> Option<Kind> {
    let Some(message) = brief.message() else {
        return (brief.what == What::Written && !brief.marks.has(Marks::COMMIT))
            .then_some(Kind::Disks);
    };
    Some(match message {
        MessageKind::RequestVote
        | MessageKind::RequestVoteReply
        | MessageKind::RequestPreVote
        | MessageKind::RequestPreVoteReply
        | MessageKind::TimeoutNow => Kind::Votes,
        MessageKind::AppendEntries if brief.count() > 0 => Kind::Entries,
        MessageKind::AppendEntries => Kind::Heartbeats,
        MessageKind::AppendEntriesReply if heartbeat() => Kind::Heartbeats,
        MessageKind::AppendEntriesReply => Kind::Entries,
        MessageKind::InstallSnapshot | MessageKind::InstallSnapshotReply => Kind::Snapshots,
        MessageKind::ReadIndex | MessageKind::ReadIndexReply => Kind::Reads,
        MessageKind::Request | MessageKind::Response => Kind::Clients,
        MessageKind::KeyRequest | MessageKind::KeyReply => return None,
    })
}

/// Returns the zero-based lane index of a server.
pub fn lane_of(server: ServerId) -> usize {
    (server.0 as usize).saturating_sub(1)
}

/// Returns the end of the run in the window's unit: events or microseconds.
pub fn end_of(window: &Window, frontier: u64, frontier_us: u64) -> f64 {
    if window.compact {
        frontier as f64
    } else {
        frontier_us as f64
    }
}
