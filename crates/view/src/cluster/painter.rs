//! Assembles the parts of the cluster view, moves them from frame to frame, and finds what is under
//! the pointer.
//!
//! An event changes only a few parts. Each element is first described by a small value, and is drawn
//! again only if that value differs from last time.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::analysis::faults::active_faults;
use raftworks_scenario::{CaptionTopic, Scenario, ScenarioWorld};
use raftworks_sim::{Host, ServerId, Time};

use super::client::{CardView, add_cards};
use super::context::Context;
use super::flight::{self, Flight};
use super::geometry::{RoundedBox, Route, point};
use super::layout::{CardOwner, Layout};
use super::links::{self, Emphasis, LinkView};
use super::logs::{self, LogView};
use super::server::{self, ServerView};
use super::status::{Status, StatusView};
use super::timers::ElectionTimers;
use super::window::LogWindow;
use super::{Control, DisplayOptions, LogScroll, Pose, SvgPart, Viewport, annotations};
use crate::markup::svg::Point;
use crate::mentions::Mentions;
use crate::selection::Selection;
use crate::timeline::{Pacer, ShownMessage};

/// The screen time in which servers change seats, in milliseconds.
const RESEATING_MS: f64 = 700.0;
/// The number of steps in which a timer drains with reduced motion.
const TIMER_STEPS: f64 = 4.0;
/// The distance by which a click may miss a lane, in pixels.
const LANE_REACH: f64 = 2.0;
/// The factor by which a link that is not visible counts as farther from the pointer.
const HIDDEN_LINK_PENALTY: f64 = 1.5;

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
    /// The state that `items` shows. `None` before the first paint, and after the logs are scrolled.
    painted: Option<Version>,
    /// The parts from back to front, all drawn for `layout`.
    items: Vec<Item>,
    /// During a repaint, the items from last time that may still be reused, in reverse order.
    reusable: Vec<Item>,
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

/// The source of a part's [`Pose`].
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

/// Something that a click could select, and its distance from the pointer in pixels.
struct Target {
    selection: Selection,
    distance: f64,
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
                link.draw(
                    layout.link(a, b),
                    [layout.server(a), layout.server(b)],
                    layout.font,
                )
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
    /// Returns whether the last parts are still right, given that the run and the options are the same.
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
            keep_only_server_buttons(&mut parts);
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
            *self = Painter {
                scenario: Some(Arc::clone(world.scenario())),
                ..Painter::default()
            };
        }

        let mut layout = Layout::new(
            viewport,
            options.is_presentation,
            self.layout.seating.updated(world),
        );
        add_cards(&mut layout, world, options.has_user_client);
        if layout != *self.layout || viewport.reduced_motion != self.viewport.reduced_motion {
            let before = std::mem::replace(&mut self.layout, Rc::new(layout));
            let old = &before.seating.order;
            let new = &self.layout.seating.order;
            if old != new {
                // A server that has just joined has no seat to set out from.
                let can_slide = old.len() == new.len();
                self.reseating = can_slide.then_some(Reseating {
                    from: before,
                    since_ms: pacer.screen_ms(),
                });
            }

            // A `View` does not include the layout, so it cannot tell that its part is outdated.
            self.items.clear();
            self.flights.clear();
        }

        self.viewport = viewport;
        if !viewport.is_playing || viewport.reduced_motion || self.reseating_progress(pacer) >= 1.0
        {
            self.reseating = None;
        }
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
        for host in cx.world.hosts() {
            self.add_server(cx, host, &Status::new(cx, host, &faults));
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

    /// Returns the pose of each of the last parts, which must be [current](Painter::is_current).
    pub fn poses(&self, world: &ScenarioWorld, pacer: &Pacer) -> Vec<Pose> {
        let messages: Vec<ShownMessage<'_>> = pacer.messages().collect();
        let is_busy = has_news(world, pacer, &messages);
        self.items
            .iter()
            .map(|item| {
                self.pose(item.motion, world, pacer, &messages, is_busy)
                    .unwrap_or(Pose::Fixed)
            })
            .collect()
    }

    /// Returns the pose for `motion`, or `None` if its server or message no longer exists.
    fn pose(
        &self,
        motion: Motion,
        world: &ScenarioWorld,
        pacer: &Pacer,
        messages: &[ShownMessage<'_>],
        is_busy: bool,
    ) -> Option<Pose> {
        Some(match motion {
            Motion::Fixed => Pose::Fixed,
            Motion::Seat(id) => self.reseated(pacer, self.layout.radius, &|layout| {
                layout.server(id).center
            }),
            Motion::Row(id) => {
                self.reseated(pacer, 0.0, &|layout| point(0.0, layout.lane(id).center.y))
            }
            Motion::Timer(id) => self.timer_pose(self.timers.left(world.host(id)?, pacer.now().0)),
            Motion::Message(index) => {
                let flight = &self.flights[index];
                flight.pose(messages.get(flight.position)?, is_busy)
            }
            Motion::Arrow(index) => {
                let flight = &self.flights[index];
                flight.arrow_pose(messages.get(flight.position)?.progress)
            }
            // The clock shows whole milliseconds, so it stays the same in most frames.
            Motion::Clock => Pose::Clock(Time(pacer.now().0 / 1_000 * 1_000)),
        })
    }

    fn timer_pose(&self, left: f64) -> Pose {
        if self.viewport.reduced_motion {
            return Pose::Stroke((left * TIMER_STEPS).ceil() / TIMER_STEPS);
        }
        Pose::Stroke(left)
    }

    /// Returns how far the servers have moved to their new seats, from 0 to 1.
    fn reseating_progress(&self, pacer: &Pacer) -> f64 {
        let Some(Reseating { since_ms, .. }) = self.reseating else {
            return 1.0;
        };

        // If the screen time has gone back, the move counts as finished.
        if since_ms > pacer.screen_ms() {
            return 1.0;
        }
        ((pacer.screen_ms() - since_ms) / RESEATING_MS).min(1.0)
    }

    /// Returns the pose of something whose `place` depends on the seating. It swerves by `bend`
    /// pixels, so that two servers that swap seats pass each other.
    fn reseated(&self, pacer: &Pacer, bend: f64, place: &dyn Fn(&Layout) -> Point) -> Pose {
        let Some(reseating) = &self.reseating else {
            return Pose::At(place(&self.layout), 1.0);
        };

        // Smoothstep easing: the motion starts and ends at rest.
        let progress = self.reseating_progress(pacer);
        let eased = progress * progress * (3.0 - 2.0 * progress);
        let way = Route::straight(place(&reseating.from), place(&self.layout)).bent(bend);
        Pose::At(way.at(eased), 1.0)
    }

    /// Returns what a click selects. Messages and links may be missed by `reach` pixels.
    pub fn selection_at(&self, pacer: &Pacer, at: Point, reach: f64) -> Selection {
        let pointer = RoundedBox::disc(at, 0.0);
        let bodies = self.body_targets(pacer, pointer);
        let links = self.link_targets(at);
        let lanes = self.server_targets(pointer, Layout::lane);

        // Links end at the servers and run under the messages. A body (a server, card or message)
        // wins if the click is close to it, and gets a second chance if no link is within reach.
        nearest(&bodies, reach / 2.0)
            .or_else(|| nearest(&links, reach))
            .or_else(|| nearest(&bodies, reach))
            .or_else(|| nearest(&lanes, LANE_REACH))
            .unwrap_or_default()
    }

    /// Returns the nearest link within `reach` pixels, even if something else is nearer.
    pub fn link_at(&self, at: Point, reach: f64) -> Option<Selection> {
        nearest(&self.link_targets(at), reach)
    }

    fn server_targets(
        &self,
        pointer: RoundedBox,
        area: fn(&Layout, ServerId) -> RoundedBox,
    ) -> Vec<Target> {
        self.layout
            .seating
            .order
            .iter()
            .map(|&id| Target {
                selection: Selection::Server(id),
                distance: area(&self.layout, id).gap(pointer),
            })
            .collect()
    }

    fn body_targets(&self, pacer: &Pacer, pointer: RoundedBox) -> Vec<Target> {
        let mut targets = self.server_targets(pointer, Layout::server);

        for card in &self.layout.cards {
            if let CardOwner::Clients { first, .. } = card.owner {
                targets.push(Target {
                    selection: Selection::Client(first),
                    distance: card.area.gap(pointer),
                });
            }
        }

        for shown in pacer.messages().filter(|shown| shown.loss.is_none()) {
            let id = shown.message.id;
            if let Some(flight) = self.flights.iter().find(|flight| flight.id == id) {
                targets.push(Target {
                    selection: Selection::Message(id),
                    distance: flight.course.area(shown.progress).gap(pointer),
                });
            }
        }
        targets
    }

    fn link_targets(&self, at: Point) -> Vec<Target> {
        let mut targets = Vec::new();
        for item in &self.items {
            let Some(View::Link(link)) = &item.view else {
                continue;
            };
            let (a, b) = link.ends;
            let mut distance = self.layout.link(a, b).distance_to(at);

            // A link that the user cannot see must not take a tap that was meant for a lane.
            if matches!(link.emphasis, Emphasis::Walled | Emphasis::Idle) {
                distance *= HIDDEN_LINK_PENALTY;
            }
            targets.push(Target {
                selection: Selection::Link(a, b),
                distance,
            });
        }
        targets
    }

    /// Returns how a click on the heading of the logs moves them, or `None` for a click elsewhere.
    pub fn scroll_at(&self, at: Point, reach: f64) -> Option<LogScroll> {
        let pointer = RoundedBox::disc(at, 0.0);
        if self.window.is_pinned && logs::follow_button(&self.layout).gap(pointer) <= reach {
            return Some(LogScroll::Follow);
        }

        let slider = logs::slider(&self.layout);
        if self.column_width_at(at).is_none() || slider.gap(pointer) > 0.0 {
            return None;
        }
        let pages = if at.x < slider.center.x { -1 } else { 1 };
        Some(LogScroll::Pages(pages))
    }

    /// Returns the width of a column if `at` is over logs that can be moved.
    pub fn column_width_at(&self, at: Point) -> Option<f64> {
        let can_move = self.window.max_first > 1 && at.x >= self.layout.logs_left;
        can_move.then(|| self.layout.logs_width() / self.window.columns as f64)
    }

    /// Moves the window on the logs.
    pub fn scroll_logs(&mut self, scroll: LogScroll) {
        self.window.scroll(scroll);
        self.painted = None;
    }
}

fn keep_only_server_buttons(parts: &mut [Rc<SvgPart>]) {
    for part in parts {
        if let Some(Control::Select(target)) = part.control
            && !matches!(target, Selection::Server(_))
        {
            Rc::make_mut(part).control = None;
        }
    }
}

/// Returns whether something deserves more attention than the routine messages.
fn has_news(world: &ScenarioWorld, pacer: &Pacer, messages: &[ShownMessage<'_>]) -> bool {
    let topic = world.caption().and_then(|caption| caption.about);
    topic.is_some_and(|topic| !matches!(topic, CaptionTopic::Messages | CaptionTopic::Links))
        || pacer.labels().next().is_some()
        || messages.iter().any(|shown| shown.has_words)
}

fn nearest(targets: &[Target], reach: f64) -> Option<Selection> {
    let target = targets
        .iter()
        .min_by(|a, b| a.distance.total_cmp(&b.distance))?;
    (target.distance <= reach).then_some(target.selection)
}
