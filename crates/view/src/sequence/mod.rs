//! The sequence (space-time) diagram: one lane per server and client, with arrows for messages and
//! labels for decisions, in the words of the cluster view.
//!
//! A [`viewport::ViewWindow`] selects the visible part of the run, and a [`Plot`] maps it to pixels. [`draw`]
//! reads the run's event index and produces a [`DisplayList`], which can be painted on a canvas or
//! written as SVG. If there is more than one event per pixel, it draws a histogram of activity
//! instead of individual events.
//!
//! - `lanes`, `events`, `density`: the background, the detailed view and the zoomed-out view.
//! - `viewport`, `coordinates`: zoom and pan, and the mapping to pixels.
//! - `display_list`: the output.
//! - `transcript`, `placement`: the words, and their positions and shapes.
//! - `heartbeats`: the folding of heartbeats that change nothing.

mod coordinates;
mod density;
pub mod display_list;
mod events;
mod heartbeats;
mod lanes;
mod placement;
mod transcript;
pub mod viewport;

#[cfg(test)]
mod tests;

pub use coordinates::{EventGeometry, Plot};
use display_list::{DisplayList, Paint, ShapeStyle};
use raftworks_sim::{Term, Time};
pub use transcript::Transcript;

use crate::markup::term_colours;
use crate::selection::hover::HoverTarget;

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

/// Renders the visible part of the run, with the playhead at `now`.
pub fn draw(
    plot: &Plot<'_>,
    transcript: &mut Transcript,
    highlight: Highlight,
    now: Time,
) -> DisplayList {
    let mut list = DisplayList::new(plot.width, plot.height);
    lanes::draw(&mut list, plot, highlight, now);
    if plot.is_dense() {
        density::draw(&mut list, plot);
    } else {
        let replay = transcript.cover(plot.run, plot.range_with_lookahead());
        events::draw(&mut list, plot, replay, highlight, now);
    }
    draw_playhead(&mut list, plot, now);
    list.finish();
    list
}

/// Draws the playhead and dims everything after it.
fn draw_playhead(list: &mut DisplayList, plot: &Plot<'_>, now: Time) {
    let x = plot.x_at(now);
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
