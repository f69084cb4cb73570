//! Paints the sequence diagram on a canvas. The module keeps the state needed for painting, such as
//! which part of the run is visible and what is highlighted.
//!
//! It is shared between the Yew component and the player's frame callback, hence the interior
//! mutability.

use std::cell::{Cell, RefCell};

use raftworks_scenario::Run;
use raftworks_sim::{MessageId, Time};
use raftworks_view::selection::hover::lane_of_address;
use raftworks_view::selection::{Selection, lane_of};
use raftworks_view::sequence::viewport::ViewWindow;
use raftworks_view::sequence::{EventGeometry, Highlight, Plot, Transcript, draw};
use web_sys::HtmlCanvasElement;
use yew::NodeRef;

use crate::panels::canvas;
use crate::platform;
use crate::player::Playhead;

/// Height of the axis above the lanes, in CSS pixels.
pub(super) const AXIS_HEIGHT_PX: f64 = 22.0;
/// The scale at which the diagram opens. It leaves room for the words on a typical message.
const INITIAL_US_PER_PX: f64 = 250.0;

/// The diagram's canvas, and the state needed to paint it.
#[derive(Default)]
pub(super) struct DiagramSurface {
    pub(super) canvas: NodeRef,
    /// The canvas's width and height in CSS pixels.
    pub(super) size: Cell<(f64, f64)>,
    window: Cell<ViewWindow>,
    /// The time of the playhead in the last frame, or `None` before the first.
    drawn_us: Cell<Option<u64>>,
    transcript: RefCell<Transcript>,
    pub(super) unfolds_heartbeats: Cell<bool>,
    pub(super) highlight: Cell<Highlight>,
    /// Index of the event under the pointer.
    pub(super) hover: Cell<Option<u64>>,
    /// The last selected message, with its send event and its receiver's lane. Kept so that the
    /// message stays highlighted when it is no longer in flight.
    pub(super) last_message: Cell<Option<(MessageId, (u64, usize))>>,
    palette: RefCell<canvas::PaletteCache>,
}

/// Returns the highlight for a selection. `last_message` locates a message that is no longer in
/// flight.
pub(super) fn highlight_for(
    selection: Selection,
    run: &Run,
    last_message: Option<(MessageId, (u64, usize))>,
) -> Highlight {
    let servers = run.server_lanes();
    let mut highlight = Highlight::default();
    match selection {
        Selection::Server(id) => highlight.lane = Some(lane_of(id)),
        Selection::Client(client) => highlight.lane = Some(servers + client as usize),
        Selection::Link(a, b) => highlight.link = Some((lane_of(a), lane_of(b))),
        Selection::Message(id) => {
            let message = run.world().in_flight_message(id);
            let in_flight =
                message.map(|message| (message.sent_in, lane_of_address(id.to, servers)));
            let remembered = last_message
                .filter(|(last_message, _)| *last_message == id)
                .map(|(_, position)| position);
            highlight.message = in_flight.or(remembered);
        }
        Selection::Cluster | Selection::Nothing => {}
    }
    highlight
}

impl DiagramSurface {
    fn plot<'a>(&self, run: &'a Run) -> Option<Plot<'a>> {
        let (width, height) = self.size.get();
        let mut plot = Plot::new(run, self.window.get(), (width, height, AXIS_HEIGHT_PX))?;
        plot.unfolds_heartbeats = self.unfolds_heartbeats.get();
        Some(plot)
    }

    /// Paints the diagram, if the canvas is mounted and has a size.
    pub(super) fn draw(&self, run: &Run, now_us: u64) {
        let Some(canvas) = self.canvas.cast::<HtmlCanvasElement>() else {
            return;
        };
        let (width, height) = self.size.get();
        if width < 2.0 || height < 2.0 {
            return;
        }
        self.follow(now_us);
        let Some(plot) = self.plot(run) else {
            return;
        };

        let highlight = Highlight {
            hover: self.hover.get(),
            external_hover: crate::components::hover::hovered(),
            ..self.highlight.get()
        };
        let list = draw(
            &plot,
            &mut self.transcript.borrow_mut(),
            highlight,
            Time(now_us),
        );
        canvas::refresh_palette(&canvas, &mut self.palette.borrow_mut());
        canvas::paint(
            &canvas,
            &list,
            &self.palette.borrow().1,
            platform::pixel_ratio(),
        );
    }

    /// Brings the playhead into view if it has moved. While it rests, the user can look elsewhere.
    fn follow(&self, now_us: u64) {
        let mut window = self.window.get();
        match self.drawn_us.replace(Some(now_us)) {
            Some(drawn_us) if drawn_us == now_us => return,
            Some(_) => {}
            None => window.span = self.size.get().0 * INITIAL_US_PER_PX,
        }
        window.reveal(now_us as f64);
        self.window.set(window);
    }

    /// Returns the index of the nearest event within `radius` pixels of a point.
    pub(super) fn nearest(&self, run: &Run, x: f64, y: f64, radius: f64) -> Option<u64> {
        self.plot(run)?.nearest(x, y, radius)
    }

    /// Returns whether `x` is closer to the start of an event's message arrow than to its end.
    pub(super) fn is_near_start(&self, run: &Run, number: u64, x: f64) -> bool {
        let plot = self.plot(run);
        let geometry = plot.and_then(|plot| {
            let summary = plot.event_index.summaries().get(number as usize)?;
            plot.geometry(summary)
        });
        matches!(geometry, Some(EventGeometry::Arrow { from, to }) if x < f64::midpoint(from.0, to.0))
    }

    /// Returns the simulated time at an x coordinate, in microseconds.
    pub(super) fn time_at(&self, run: &Run, x: f64) -> u64 {
        self.plot(run).map_or(0, |plot| plot.position_at(x) as u64)
    }

    /// Zooms around the x coordinate `at`. Defaults to the playhead if it is visible, and otherwise
    /// to the center.
    pub(super) fn zoom(&self, factor: f64, at: Option<f64>, run: &Run, playhead: Playhead) {
        let mut window = self.window.get();
        let now = playhead.time_us as f64;
        let middle = window.from + window.span / 2.0;
        let is_visible = (window.from..=window.from + window.span).contains(&now);
        let width = self.size.get().0.max(1.0);
        let around = match at {
            Some(x) => window.from + x / width * window.span,
            None if is_visible => now,
            None => middle,
        };
        window.zoom(factor, around, run.frontier_time().0 as f64);
        self.window.set(window);
    }

    /// Pans by a fraction of the visible range.
    pub(super) fn pan(&self, fraction: f64, run: &Run) {
        let mut window = self.window.get();
        window.pan(fraction, run.frontier_time().0 as f64);
        self.window.set(window);
    }

    /// Zooms to fit the whole run.
    pub(super) fn fit(&self, run: &Run) {
        let mut window = self.window.get();
        window.fit(run.frontier_time().0 as f64);
        self.window.set(window);
    }
}
