//! Drawing state of the sequence diagram: canvas, visible range, filter and highlight.
//!
//! It is shared between the Yew component and the player's frame callback, hence the interior
//! mutability.

use std::cell::{Cell, RefCell};

use raftworks_sim::{Address, DeliveryOutcome, MessageId, Run};
use raftworks_view::describe;
use raftworks_view::selection::{Selection, lane_of};
use raftworks_view::sequence::display_list::{DisplayList, LabelBackground, Paint, TextLabel};
use raftworks_view::sequence::viewport::ViewWindow;
use raftworks_view::sequence::{
    DiagramFilter, DiagramPlayhead, EventCategory, EventGeometry, Highlight, InFlightArrow, Plot,
    axis_end, draw,
};
use wasm_bindgen::JsCast;
use web_sys::HtmlCanvasElement;
use yew::NodeRef;

use super::receiver_lane;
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
    colours: RefCell<canvas::PaletteCache>,
}

/// Returns the highlight for a selection. `last_message` locates a message that is no longer in
/// flight.
pub(super) fn highlight_for(
    selection: Selection,
    run: &Run,
    last_message: Option<(MessageId, (u64, usize))>,
) -> Highlight {
    let servers = run.world().hosts().len();
    let mut chosen = Highlight::default();
    match selection {
        Selection::Server(id) => chosen.lane = Some(lane_of(id)),
        Selection::Client(client) => chosen.lane = Some(servers + client as usize),
        Selection::Link(a, b) => chosen.link = Some((lane_of(a), lane_of(b))),
        Selection::Message(id) => {
            let flight = run.world().in_flight_message(id);
            let in_flight = flight.map(|flight| (flight.sent_in, receiver_lane(id, servers)));
            let remembered = last_message
                .filter(|(last_message, _)| *last_message == id)
                .map(|(_, position)| position);
            chosen.message = in_flight.or(remembered);
        }
        Selection::Cluster | Selection::Nothing => {}
    }
    chosen
}

impl DiagramSurface {
    fn plot<'a>(&self, run: &'a Run, choice: &'a DiagramFilter, width: f64) -> Option<Plot<'a>> {
        let lanes = run.world().hosts().len() + run.world().clients().len();
        let size = (width, self.size.get().1, AXIS_HEIGHT_PX);
        let mut plot = Plot::new(run.event_index()?, self.window.get(), choice, lanes, size);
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
        if let Some(picture) = self.picture(run, now_us) {
            canvas::refresh_palette(&canvas, &mut self.colours.borrow_mut());
            canvas::paint(
                &canvas,
                &picture,
                &self.colours.borrow().1,
                platform::pixel_ratio(),
            );
        }
    }

    fn picture(&self, run: &Run, now_us: u64) -> Option<DisplayList> {
        let choice = self.filter.borrow();
        let plot = self.plot(run, &choice, self.size.get().0)?;
        let now = DiagramPlayhead {
            moment: run.moment(),
            time_us: now_us,
        };
        let chosen = Highlight {
            hover: self.hover.get(),
            external_hover: crate::components::hover::hovered(),
            ..self.highlight.get()
        };
        Some(draw(
            &plot,
            chosen,
            now,
            &in_flight_arrows(run, now_us, &choice),
        ))
    }

    /// Returns the display list with lane labels added, for export.
    fn labelled_picture(&self, run: &Run, now_us: u64) -> Option<DisplayList> {
        let mut picture = self.picture(run, now_us)?;
        let choice = self.filter.borrow();
        let plot = self.plot(run, &choice, picture.width)?;
        let servers = run.world().hosts().len();
        for (lane, y) in plot.lanes() {
            picture.labels.push(TextLabel {
                x: 8.0 - LABEL_MARGIN_PX,
                y: y + 4.0,
                text: describe::lane(lane, servers),
                paint: Paint::Ink,
                centred: false,
                background: LabelBackground::Transparent,
            });
        }
        picture.margin = LABEL_MARGIN_PX;
        Some(picture)
    }

    /// Renders the visible range as an SVG document.
    pub(super) fn svg(&self, run: &Run, now_us: u64) -> String {
        let picture = self.labelled_picture(run, now_us).unwrap_or_default();
        picture.to_svg(&self.colours.borrow().1)
    }

    /// Renders the visible range to a new canvas, at twice the resolution.
    pub(super) fn export_canvas(&self, run: &Run, now_us: u64) -> Option<HtmlCanvasElement> {
        let canvas = platform::document()?.create_element("canvas").ok()?;
        let canvas: HtmlCanvasElement = canvas.dyn_into().ok()?;
        let picture = self.labelled_picture(run, now_us)?;
        canvas::paint(&canvas, &picture, &self.colours.borrow().1, 2.0)?;
        Some(canvas)
    }

    /// Returns the index of the nearest event within `radius` pixels of a point.
    pub(super) fn nearest(&self, run: &Run, x: f64, y: f64, radius: f64) -> Option<u64> {
        let choice = self.filter.borrow();
        self.plot(run, &choice, self.size.get().0)?
            .nearest(x, y, radius)
    }

    /// Returns whether `x` is closer to the start of an event's message arrow than to its end.
    pub(super) fn is_near_start(&self, run: &Run, number: u64, x: f64) -> bool {
        let choice = self.filter.borrow();
        let plot = self.plot(run, &choice, self.size.get().0);
        let spot = plot.and_then(|plot| {
            let brief = plot.event_index.summaries().get(number as usize)?;
            plot.geometry(number, brief)
        });
        matches!(spot, Some(EventGeometry::Arrow { from, to }) if x < f64::midpoint(from.0, to.0))
    }

    /// Returns the simulated time at an x coordinate, in microseconds.
    pub(super) fn time_at(&self, run: &Run, x: f64) -> u64 {
        let window = self.window.get();
        let position = window.from + x / self.size.get().0.max(1.0) * window.span;
        if !window.compact {
            return position.max(0.0) as u64;
        }
        let briefs = run.event_index().map(raftworks_sim::EventIndex::summaries);
        let brief =
            briefs.and_then(|briefs| briefs.get(position.max(0.0) as usize).or(briefs.last()));
        brief.map_or(0, |brief| brief.time.0)
    }

    fn end(&self, run: &Run) -> f64 {
        axis_end(&self.window.get(), run.frontier(), run.frontier_time().0)
    }

    /// Zooms around the x coordinate `at`. Defaults to the playhead if it is visible, and otherwise
    /// to the center.
    pub(super) fn zoom(&self, factor: f64, at: Option<f64>, run: &Run, head: Playhead) {
        let mut window = self.window.get();
        let now = if window.compact {
            run.moment() as f64
        } else {
            head.time_us as f64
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
    pub(super) fn set_compact(&self, compact: bool, run: &Run, head: Playhead) {
        if let Some(outline) = run.event_index() {
            let mut window = self.window.get();
            window.set_compact(compact, run.moment(), head.time_us, outline);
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
fn in_flight_arrows(run: &Run, now_us: u64, choice: &DiagramFilter) -> Vec<InFlightArrow> {
    if run.moment() < run.frontier() {
        return Vec::new();
    }
    let servers = run.world().hosts().len();
    let lane = |address: Address| match address {
        Address::Server(server) => lane_of(server),
        Address::Client(client) => servers + client.0 as usize,
    };
    let flights = run.world().in_flight_messages().filter(|flight| {
        let client = matches!(flight.id.from, Address::Client(_))
            || matches!(flight.id.to, Address::Client(_));
        !client || choice.shows(EventCategory::Clients)
    });
    flights
        .map(|flight| {
            let permille = flight.progress_permille(raftworks_sim::Time(now_us)) as f64;
            let max_progress = if flight.outcome == DeliveryOutcome::Arrives {
                1.0
            } else {
                0.5
            };
            InFlightArrow {
                cause: flight.sent_in,
                from: lane(flight.id.from),
                to: lane(flight.id.to),
                progress: (permille / 1000.0).min(max_progress),
                kind: flight.id.kind,
                term: flight.id.term.0,
            }
        })
        .collect()
}
