//! The sequence (space-time) diagram: one lane per server and client, with arrows for messages and
//! labels for decisions, in the words of the cluster view.
//!
//! A [`viewport::ViewWindow`] selects the visible part of the run, and a [`Plot`] maps it to
//! pixels. [`draw`] reads the run's event index and produces a [`DisplayList`], which can be
//! painted on a canvas or written as SVG. If there is more than one event per pixel, it draws a
//! histogram of activity instead of individual events.
//!
//! - `lanes`, `events`, `density`: the background, the detailed view and the zoomed-out view.
//! - `viewport`, `coordinates`: zoom and pan, and the mapping to pixels.
//! - `axis`: the time axis and the playhead, which the requests diagram has too.
//! - `display_list`, `image`: the output, and its form in an exported image.
//! - `transcript`, `placement`: the words, and their positions and shapes.
//! - `heartbeats`: the folding of heartbeats that change nothing.

pub(crate) mod axis;
mod coordinates;
mod density;
pub mod display_list;
mod events;
mod heartbeats;
pub mod image;
mod lanes;
mod placement;
mod transcript;
pub mod viewport;

#[cfg(test)]
mod tests;

use coordinates::EventGeometry;
pub use coordinates::Plot;
use display_list::{DisplayList, Layer, Paint, ShapeStyle};
use raftworks_scenario::Run;
use raftworks_sim::{Action, EventKind, Term, Time};
pub use transcript::Transcript;
use viewport::ViewWindow;

use crate::markup::term_colors;
use crate::selection::Selection;

/// The line across all lanes that marks a violation, at any zoom.
const VIOLATION_LINE: ShapeStyle = ShapeStyle::stroke(Layer::Emphasis, Paint::Bad).width_px(2.5);

/// The selected and hovered elements, which the diagram emphasizes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Highlight {
    /// The selected server, client, link or message.
    pub selection: Selection,
    /// Number of the event under the pointer or, in the requests diagram, of the operation.
    pub hover: Option<u64>,
}

/// The part of the diagram that the user sees.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Framing {
    /// The visible range.
    pub window: ViewWindow,
    /// Width of the drawing area, in pixels.
    pub width: f64,
    /// Whether each idle heartbeat has an arrow.
    pub unfolds_heartbeats: bool,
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

    axis::draw_playhead(&mut list, plot.window, now);
    list.finish();
    list
}

/// Returns the moment to seek to and the thing to select after a click on event `number`, at the
/// `clicked` time.
///
/// The arrow of a message leads to that message in flight. Only the second half of one that arrives
/// leads to its receiver.
pub fn destination(run: &Run, number: u64, clicked: Time) -> Option<(u64, Selection)> {
    let summaries = run.event_index()?.summaries();
    let event = run.event_at(number)?;

    // A moment counts events, so the one just after event `n` is `n + 1`.
    match event.kind {
        EventKind::Lost { message, .. }
        | EventKind::Acted {
            action: Action::Drop(message),
            skipped: None,
            ..
        } => return Some((number, Selection::Message(message))),
        EventKind::Acted {
            action: Action::Hold(message),
            skipped: None,
            ..
        } => {
            // Releasing the message in the past would start a branch.
            let is_in_flight = run.world().in_flight_message(message).is_some();
            let moment = if is_in_flight {
                run.moment()
            } else {
                number + 1
            };
            return Some((moment, Selection::Message(message)));
        }
        EventKind::Delivered { message, .. } => {
            if let Some(cause) = event.cause
                && clicked.0 < summaries.get(cause as usize)?.time.0.midpoint(event.time.0)
            {
                return Some((cause + 1, Selection::Message(message)));
            }
        }
        _ => {}
    }

    let lane = summaries.get(number as usize)?.lane();
    let selection = lane.map(|lane| Selection::from_lane(lane, run.server_lanes()));
    Some((number + 1, selection.unwrap_or_default()))
}

/// Returns the color of a term.
fn term_paint(term: u64) -> Paint {
    Paint::Term(term_colors::color_index(Term(term)))
}
