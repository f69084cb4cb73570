//! Paints the sequence diagram on a canvas. The module keeps the state needed for painting, such as
//! which part of the run is visible and what is highlighted.
//!
//! It is shared between the Yew component and the player's frame callback, hence the interior
//! mutability.

use std::cell::{Cell, RefCell};

use raftworks_scenario::Run;
use raftworks_sim::{Address, DeliveryOutcome, MessageId};
use raftworks_view::describe;
use raftworks_view::selection::hover::lane_of_address;
use raftworks_view::selection::{Selection, lane_of};
use raftworks_view::sequence::display_list::{DisplayList, LabelBackground, Paint, TextLabel};
use raftworks_view::sequence::viewport::ViewWindow;
use raftworks_view::sequence::{
    DiagramFilter, DiagramPlayhead, EventCategory, EventGeometry, Highlight, InFlightArrow, Plot,
    axis_end, draw,
};
use web_sys::HtmlCanvasElement;
use yew::NodeRef;

use crate::panels::canvas;
use crate::platform;
use crate::player::Playhead;

/// Height of the axis above the lanes, in CSS pixels.
pub(super) const AXIS_HEIGHT_PX: f64 = 22.0;
/// Width of the lane labels in exported images, in CSS pixels.
const LABEL_MARGIN_PX: f64 = 64.0;

/// The diagram's canvas, and the state needed to paint it.
#[derive(Default)]
pub(super) struct DiagramSurface {
    pub(super) canvas: NodeRef,
    /// The canvas's width and height in CSS pixels.
    pub(super) size: Cell<(f64, f64)>,
    pub(super) window: Cell<ViewWindow>,
    pub(super) filter: RefCell<DiagramFilter>,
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
    fn plot<'a>(&self, run: &'a Run, filter: &'a DiagramFilter, width: f64) -> Option<Plot<'a>> {
        let lanes = run.server_lanes() + run.world().clients().len();
        let size = (width, self.size.get().1, AXIS_HEIGHT_PX);
        let mut plot = Plot::new(run.event_index()?, self.window.get(), filter, lanes, size);
        plot.selected_lane = self.highlight.get().lane;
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
        let mut window = self.window.get();
        if window.follows_playhead {
            let position = if window.compact {
                run.moment() as f64
            } else {
                now_us as f64
            };
            window.reveal(position);
            self.window.set(window);
        }
        if let Some(list) = self.display_list(run, now_us) {
            canvas::refresh_palette(&canvas, &mut self.palette.borrow_mut());
            canvas::paint(
                &canvas,
                &list,
                &self.palette.borrow().1,
                platform::pixel_ratio(),
            );
        }
    }

    fn display_list(&self, run: &Run, now_us: u64) -> Option<DisplayList> {
        let filter = self.filter.borrow();
        let plot = self.plot(run, &filter, self.size.get().0)?;
        let now = DiagramPlayhead {
            moment: run.moment(),
            time_us: now_us,
        };
        let highlight = Highlight {
            hover: self.hover.get(),
            external_hover: crate::components::hover::hovered(),
            ..self.highlight.get()
        };
        Some(draw(
            &plot,
            highlight,
            now,
            &in_flight_arrows(run, now_us, &filter),
        ))
    }

    /// Returns the display list with lane labels added, for export.
    fn labeled_display_list(&self, run: &Run, now_us: u64) -> Option<DisplayList> {
        let mut list = self.display_list(run, now_us)?;
        let filter = self.filter.borrow();
        let plot = self.plot(run, &filter, list.width)?;
        let servers = run.server_lanes();
        for (lane, y) in plot.lanes() {
            list.labels.push(TextLabel {
                x: 8.0 - LABEL_MARGIN_PX,
                y: y + 4.0,
                text: describe::lane(lane, servers),
                paint: Paint::Ink,
                centred: false,
                background: LabelBackground::Transparent,
            });
        }
        list.margin = LABEL_MARGIN_PX;
        Some(list)
    }

    /// Renders the visible range as an SVG document.
    pub(super) fn svg(&self, run: &Run, now_us: u64) -> String {
        let list = self.labeled_display_list(run, now_us).unwrap_or_default();
        list.to_svg(&self.palette.borrow().1)
    }

    /// Returns the index of the nearest event within `radius` pixels of a point.
    pub(super) fn nearest(&self, run: &Run, x: f64, y: f64, radius: f64) -> Option<u64> {
        let filter = self.filter.borrow();
        self.plot(run, &filter, self.size.get().0)?
            .nearest(x, y, radius)
    }

    /// Returns whether `x` is closer to the start of an event's message arrow than to its end.
    pub(super) fn is_near_start(&self, run: &Run, number: u64, x: f64) -> bool {
        let filter = self.filter.borrow();
        let plot = self.plot(run, &filter, self.size.get().0);
        let geometry = plot.and_then(|plot| {
            let summary = plot.event_index.summaries().get(number as usize)?;
            plot.geometry(number, summary)
        });
        matches!(geometry, Some(EventGeometry::Arrow { from, to }) if x < f64::midpoint(from.0, to.0))
    }

    /// Returns the simulated time at an x coordinate, in microseconds.
    pub(super) fn time_at(&self, run: &Run, x: f64) -> u64 {
        let window = self.window.get();
        let position = window.from + x / self.size.get().0.max(1.0) * window.span;
        if !window.compact {
            return position.max(0.0) as u64;
        }
        let summaries = run
            .event_index()
            .map(raftworks_scenario::EventIndex::summaries);
        let summary = summaries.and_then(|summaries| {
            summaries
                .get(position.max(0.0) as usize)
                .or(summaries.last())
        });
        summary.map_or(0, |summary| summary.time.0)
    }

    fn end(&self, run: &Run) -> f64 {
        axis_end(&self.window.get(), run.frontier(), run.frontier_time().0)
    }

    /// Zooms around the x coordinate `at`. Defaults to the playhead if it is visible, and otherwise
    /// to the center.
    pub(super) fn zoom(&self, factor: f64, at: Option<f64>, run: &Run, playhead: Playhead) {
        let mut window = self.window.get();
        let now = if window.compact {
            run.moment() as f64
        } else {
            playhead.time_us as f64
        };
        let middle = window.from + window.span / 2.0;
        let is_visible = (window.from..=window.from + window.span).contains(&now);
        let width = self.size.get().0.max(1.0);
        let around = match at {
            Some(x) => window.from + x / width * window.span,
            None if is_visible => now,
            None => middle,
        };
        window.zoom(factor, around, self.end(run));
        self.window.set(window);
    }

    /// Pans by a fraction of the visible range.
    pub(super) fn pan(&self, fraction: f64, run: &Run) {
        let mut window = self.window.get();
        window.pan(fraction, self.end(run));
        self.window.set(window);
    }

    /// Zooms to fit the whole run.
    pub(super) fn fit(&self, run: &Run) {
        let mut window = self.window.get();
        window.fit(self.end(run));
        self.window.set(window);
    }

    /// Toggles following the playhead.
    pub(super) fn toggle_follow(&self) {
        let mut window = self.window.get();
        window.follows_playhead = !window.follows_playhead;
        self.window.set(window);
    }

    /// Sets the axis to event indexes if `compact` is set, and otherwise to time.
    pub(super) fn set_compact(&self, compact: bool, run: &Run, playhead: Playhead) {
        if let Some(index) = run.event_index() {
            let mut window = self.window.get();
            window.set_compact(compact, run.moment(), playhead.time_us, index);
            self.window.set(window);
        }
    }

    pub(super) fn is_hidden(&self, lane: usize) -> bool {
        self.filter.borrow().hidden_lanes.contains(&lane)
    }

    pub(super) fn shows(&self, kind: EventCategory) -> bool {
        self.filter.borrow().shows(kind)
    }
}

/// Returns arrows for in-flight messages whose delivery has not been simulated yet.
fn in_flight_arrows(run: &Run, now_us: u64, filter: &DiagramFilter) -> Vec<InFlightArrow> {
    if run.moment() < run.frontier() {
        return Vec::new();
    }
    let servers = run.server_lanes();
    let lane = |address| lane_of_address(address, servers);
    let messages = run.world().in_flight_messages().filter(|message| {
        let client = matches!(message.id.from, Address::Client(_))
            || matches!(message.id.to, Address::Client(_));
        !client || filter.shows(EventCategory::Clients)
    });
    messages
        .map(|message| {
            let permille = message.progress_permille(raftworks_sim::Time(now_us)) as f64;
            let max_progress = if message.outcome == DeliveryOutcome::Arrives {
                1.0
            } else {
                0.5
            };
            InFlightArrow {
                cause: message.sent_in,
                from: lane(message.id.from),
                to: lane(message.id.to),
                progress: (permille / 1000.0).min(max_progress),
                kind: message.id.kind,
                has_entries: message.packet.entry_range().is_some(),
                term: message.id.term.0,
            }
        })
        .collect()
}
