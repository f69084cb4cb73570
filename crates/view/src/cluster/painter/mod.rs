//! Assembles the parts of the cluster view. `poses` moves them from frame to frame, and `hit_test`
//! finds what is under the pointer.
//!
//! An event changes only a few parts. Most elements are first described by a small value, and are
//! drawn again only if that value differs from last time.

mod hit_test;
mod poses;

use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::analysis::faults::active_faults;
use raftworks_scenario::{Details, Scenario, ScenarioWorld};
use raftworks_sim::{Host, ServerId};

use super::client::{CardView, add_cards};
use super::context::Context;
use super::flight::{self, Flight};
use super::geometry::RoundedBox;
use super::layout::Layout;
use super::links::{self, LinkView};
use super::logs::{self, LogView};
use super::material::Material;
use super::seating::Seating;
use super::server::{self, ServerView};
use super::status::{Status, StatusView};
use super::timers::ElectionTimers;
use super::window::LogWindow;
use super::{Control, DisplayOptions, LogScroll, SvgPart, Viewport, annotations, quorum};
use crate::mentions::Mentions;
use crate::panels::members::effective_configuration;
use crate::selection::Selection;
use crate::server_names;
use crate::timeline::Pacer;

/// Draws the cluster view. It remembers the seats, the window on the logs and the parts.
#[derive(Default)]
pub struct Painter {
    /// The scenario that the other fields belong to. They are reset when it changes.
    scenario: Option<Arc<Scenario>>,
    viewport: Viewport,
    pub(super) layout: Rc<Layout>,
    pub(super) window: LogWindow,
    /// The messages in the picture. `items` refers to them by index, so both are rebuilt together.
    pub(super) flights: Vec<Flight>,
    reseating: Option<Reseating>,
    timers: ElectionTimers,
    /// The state that `items` shows. `None` before the first paint, and after the logs are
    /// scrolled.
    painted: Option<Version>,
    /// The parts from back to front, all drawn for `layout`.
    items: Vec<Item>,
    /// During a repaint, the items from last time that may still be reused, in reverse order.
    reusable: Vec<Item>,
}

/// The order of the lanes and the scroll position of the logs. They depend on a picture's history,
/// not only on the state of the run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Arrangement {
    seating: Seating,
    window: LogWindow,
}

impl Arrangement {
    /// Returns the same order of the lanes, with logs that follow the run.
    #[must_use]
    pub fn unscrolled(&self) -> Arrangement {
        Arrangement {
            seating: self.seating.clone(),
            window: LogWindow::default(),
        }
    }
}

/// A move of the servers to new seats that is in progress.
struct Reseating {
    from: Rc<Layout>,
    /// The screen time at which the servers set out.
    since_ms: f64,
}

/// Tells apart the states of one run that need different parts.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Version {
    pacer_revision: u64,
    events: u64,
}

impl Version {
    fn of(world: &ScenarioWorld, pacer: &Pacer) -> Version {
        Version {
            pacer_revision: pacer.revision(),
            events: world.events(),
        }
    }
}

/// A part, the description from which it was drawn, and the way in which it moves.
struct Item {
    part: Rc<SvgPart>,
    /// `None` if the part is not reused by comparing views.
    view: Option<View>,
    motion: Motion,
}

/// All inputs of a cached part, apart from the layout.
#[derive(PartialEq)]
enum View {
    Lane(ServerId, String),
    Link(LinkView),
    Walls,
    Log(LogView),
    Status(StatusView),
    Timer(ServerId, &'static str),
    Server(ServerView),
    Card(CardView, RoundedBox),
}

/// The source of a part's [`Pose`](super::Pose).
#[derive(Clone, Copy)]
enum Motion {
    Fixed,
    /// The part slides with a server to its new seat.
    Seat(ServerId),
    /// The part slides vertically, with a server's lane.
    Row(ServerId),
    Timer(ServerId),
    /// The message of the flight at this index.
    Message(usize),
    /// The arrow of the flight at this index.
    Arrow(usize),
    Clock,
}

/// The two layers of messages. Dots pass behind the servers, and words in front of them.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MessageLayer {
    Dots,
    Words,
}

impl Item {
    fn uncached(part: Rc<SvgPart>, motion: Motion) -> Item {
        Item {
            part,
            view: None,
            motion,
        }
    }
}

impl View {
    fn draw(&self, layout: &Layout) -> SvgPart {
        match self {
            View::Lane(id, class) => server::lane(layout, *id, class),
            View::Link(link) => {
                let (a, b) = link.ends;
                let ends = [layout.server(a), layout.server(b)];
                link.draw(layout.link(a, b), ends, layout.font)
            }
            View::Walls => annotations::walls(layout),
            View::Log(log) => log.draw(layout),
            View::Status(status) => status.draw(layout),
            View::Timer(id, class) => {
                server::timer(*id, layout.server(*id).center, layout.radius, class)
            }
            View::Server(server) => server.draw(layout.radius),
            View::Card(card, area) => card.draw(*area),
        }
    }
}

impl Painter {
    /// Creates a painter for `world` that continues from the `arrangement` of another.
    pub fn arranged(world: &ScenarioWorld, arrangement: &Arrangement) -> Painter {
        let mut layout = Layout::default();
        layout.seating.clone_from(&arrangement.seating);
        layout.material = Rc::new(Material::of(world));

        let mut window = LogWindow::default();
        if arrangement.window.is_pinned {
            window = arrangement.window;
            window.copied_columns = window.columns;
        }
        Painter {
            scenario: Some(Arc::clone(world.scenario())),
            layout: Rc::new(layout),
            window,
            ..Painter::default()
        }
    }

    /// Returns the arrangement of the last picture.
    pub fn arrangement(&self) -> Arrangement {
        Arrangement {
            seating: self.layout.seating.clone(),
            window: self.window,
        }
    }

    /// Returns whether the last parts are still right, given that the run and the options are the
    /// same.
    pub fn is_current(&self, world: &ScenarioWorld, pacer: &Pacer, viewport: Viewport) -> bool {
        let has_just_settled = self.reseating.is_some() && self.reseating_progress(pacer) >= 1.0;
        self.painted == Some(Version::of(world, pacer))
            && self.viewport == viewport
            && !has_just_settled
    }

    /// Draws the cluster and returns the parts from back to front. Parts that persist between calls
    /// keep their relative order.
    pub fn paint(
        &mut self,
        world: &ScenarioWorld,
        pacer: &Pacer,
        viewport: Viewport,
        options: &DisplayOptions,
    ) -> Vec<Rc<SvgPart>> {
        let _names = server_names::enter(world.scenario());
        self.update_layout(world, pacer, viewport, options);
        let layout = Rc::clone(&self.layout);
        let cx = &Context {
            world,
            pacer,
            viewport,
            options,
            layout: &layout,
            mentions: Mentions::of(world),
        };

        self.window.update(cx);
        self.flights = flight::update(cx, std::mem::take(&mut self.flights));
        self.timers = ElectionTimers::new(world);
        self.painted = Some(Version::of(world, pacer));

        self.reusable = self.items.drain(..).rev().collect();
        self.add_background(cx);
        self.add_messages(MessageLayer::Dots);
        self.add_participants(cx);
        self.add_messages(MessageLayer::Words);
        self.add_foreground(cx);

        let mut parts: Vec<Rc<SvgPart>> = self
            .items
            .iter()
            .map(|item| Rc::clone(&item.part))
            .collect();
        if options.is_figure {
            keep_only_server_buttons(&mut parts, options.ignores_taps);
        }
        parts
    }

    /// Lays the picture out, and forgets whatever that makes invalid.
    fn update_layout(
        &mut self,
        world: &ScenarioWorld,
        pacer: &Pacer,
        viewport: Viewport,
        options: &DisplayOptions,
    ) {
        let is_same_scenario = self
            .scenario
            .as_ref()
            .is_some_and(|scenario| Arc::ptr_eq(scenario, world.scenario()));
        if !is_same_scenario {
            *self = Painter::arranged(world, &Arrangement::default());
        }

        let mut layout = Layout::new(
            viewport,
            options.is_presentation,
            self.layout.seating.updated(world),
            Rc::clone(&self.layout.material),
        );
        add_cards(&mut layout, world, options.has_user_client);
        if layout != *self.layout || viewport.reduced_motion != self.viewport.reduced_motion {
            self.replace_layout(layout, pacer);
        }

        self.viewport = viewport;
        let is_animated = viewport.is_playing && !viewport.reduced_motion;
        if !is_animated || self.reseating_progress(pacer) >= 1.0 {
            self.reseating = None;
        }
    }

    fn replace_layout(&mut self, layout: Layout, pacer: &Pacer) {
        let before = std::mem::replace(&mut self.layout, Rc::new(layout));
        let old = &before.seating.order;
        let new = &self.layout.seating.order;
        if old != new {
            // A server that has just joined has no seat to set out from.
            let can_slide = old.len() == new.len() && before.has_seats();
            self.reseating = can_slide.then_some(Reseating {
                from: before,
                since_ms: pacer.screen_ms(),
            });
        }

        // A `View` does not include the layout, so it cannot tell that its part is outdated.
        self.items.clear();
        self.flights.clear();
    }

    fn add_background(&mut self, cx: &Context<'_>) {
        for host in cx.world.hosts() {
            self.add(
                View::Lane(host.id(), server::lane_class(cx, host.id())),
                Motion::Fixed,
            );
        }
        if cx.shows_logs() {
            self.add_fixed(logs::marked_columns(cx, self.window));
        }

        // Whatever lies between the seats appears once the servers have taken them.
        if self.reseating.is_some() {
            return;
        }

        for outline in annotations::caption_outlines(cx) {
            self.add_fixed(outline);
        }

        let links = links::links(cx);
        for &link in &links {
            self.add(View::Link(link), Motion::Fixed);
        }
        if !cx.layout.seating.walls().is_empty() {
            self.add(View::Walls, Motion::Fixed);
        }
        self.add_arrows();
        if let Some(labels) = links::fault_labels(cx, &links) {
            self.add_fixed(labels);
        }
    }

    fn add_arrows(&mut self) {
        for (index, flight) in self.flights.iter().enumerate() {
            if let Some(part) = flight.arrow.clone() {
                self.items.push(Item::uncached(part, Motion::Arrow(index)));
            }
        }
    }

    fn add_messages(&mut self, layer: MessageLayer) {
        let with_words = layer == MessageLayer::Words;
        for (index, flight) in self.flights.iter().enumerate() {
            if flight.course.shape.has_words() == with_words {
                let part = Rc::clone(&flight.part);
                self.items
                    .push(Item::uncached(part, Motion::Message(index)));
            }
        }
    }

    fn add_participants(&mut self, cx: &Context<'_>) {
        let faults = active_faults(cx.world);
        let configuration = effective_configuration(cx.world);
        for host in cx.world.hosts() {
            self.add_server(cx, host, &Status::new(cx, host, &faults, configuration));
        }

        if cx.shows(Details::QUORUM)
            && let Some(part) = configuration.and_then(|shown| quorum::draw(cx.layout, shown))
        {
            self.add_fixed(part);
        }
        for card in &cx.layout.cards {
            let view = View::Card(CardView::new(cx, &card.owner), card.area);
            self.add(view, Motion::Fixed);
        }
    }

    fn add_server(&mut self, cx: &Context<'_>, host: &Host, status: &Status) {
        let id = host.id();
        let line = cx
            .layout
            .has_row_text()
            .then(|| StatusView::new(cx, host, status));
        let is_term_displaced = line.as_ref().is_some_and(|line| line.displaces_term);

        // A timer is drawn at its server's new seat, and cannot slide there with it.
        if let Some(class) = server::timer_class(cx, host)
            && self.reseating.is_none()
        {
            self.add(View::Timer(id, class), Motion::Timer(id));
        }
        let server = ServerView::new(cx, host, status, is_term_displaced);
        self.add(View::Server(server), Motion::Seat(id));

        if cx.shows_logs() {
            let log = LogView::new(cx, self.window, host);
            self.add(View::Log(log), Motion::Row(id));
        }
        if let Some(line) = line {
            self.add(View::Status(line), Motion::Row(id));
        }
    }

    fn add_foreground(&mut self, cx: &Context<'_>) {
        for arrow in annotations::violation_arrows(cx) {
            self.add_fixed(arrow);
        }
        if cx.shows_logs() {
            self.add_fixed(logs::heading(cx, self.window));
        }
        self.add_fixed(annotations::omissions(cx));

        let clock = Rc::new(annotations::clock(cx.layout, cx.pacer.now().0));
        self.items.push(Item::uncached(clock, Motion::Clock));
    }

    /// Adds the part for `view`, and draws it only if it was not there last time.
    fn add(&mut self, view: View, motion: Motion) {
        let found = self
            .reusable
            .iter()
            .rposition(|item| item.view.as_ref() == Some(&view));

        // Parts keep their order, so those that were drawn before the match can be dropped.
        let part = match found.and_then(|index| self.reusable.drain(index..).next()) {
            Some(item) => item.part,
            None => Rc::new(view.draw(&self.layout)),
        };
        self.items.push(Item {
            part,
            view: Some(view),
            motion,
        });
    }

    /// Adds a part that is too cheap or too rare to be cached, unless it is empty.
    fn add_fixed(&mut self, part: SvgPart) {
        if !part.markup.is_empty() {
            self.items
                .push(Item::uncached(Rc::new(part), Motion::Fixed));
        }
    }

    /// Moves the window on the logs.
    pub fn scroll_logs(&mut self, scroll: LogScroll) {
        self.window.scroll(scroll);
        self.painted = None;
    }
}

fn keep_only_server_buttons(parts: &mut [Rc<SvgPart>], ignores_taps: bool) {
    for part in parts {
        if let Some(Control::Select(target)) = part.control
            && (ignores_taps || !matches!(target, Selection::Server(_)))
        {
            Rc::make_mut(part).control = None;
        }
    }
}
