//! Assembles the parts of the cluster view, moves them from frame to frame, and finds what is under
//! the pointer.
//!
//! An event changes only a few parts. Each element is first described by a small value, and is drawn
//! again only if that value differs from last time.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::analysis::faults::active_faults;
use raftworks_scenario::{CaptionTopic, Scenario, ScenarioWorld};
use raftworks_sim::{ServerId, Time};

use super::client::{CardView, add_cards};
use super::context::Context;
use super::flight::{self, Flight};
use super::geometry::{RoundedBox, Route, point};
use super::layout::Layout;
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

/// Draws the cluster view. It remembers the seats, the window on the logs and the parts.
#[derive(Default)]
pub struct Painter {
    scenario: Option<Arc<Scenario>>,
    viewport: Viewport,
    pub(super) layout: Rc<Layout>,
    pub(super) window: LogWindow,
    pub(super) flights: Vec<Flight>,
    /// The layout that the servers are moving away from, and the screen time at which they set out.
    reseating: Option<(Rc<Layout>, f64)>,
    timers: ElectionTimers,
    /// The pacer's revision and the number of events that the parts show, unless they are
    /// known to be outdated.
    painted: Option<(u64, u64)>,
    items: Vec<Item>,
    /// During a repaint, the items from last time that may still be reused, in reverse order.
    reusable: Vec<Item>,
}

/// A part, the description from which it was drawn, and the way in which it moves.
struct Item {
    part: Rc<SvgPart>,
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
    Seat(ServerId),
    Row(ServerId),
    Timer(ServerId),
    /// The message of the flight at this position, or its arrow.
    Message(usize),
    Arrow(usize),
    Clock,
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
        self.painted == Some((pacer.revision(), world.events()))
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
        self.painted = Some((pacer.revision(), world.events()));

        self.reusable = self.items.drain(..).rev().collect();
        self.add_background(cx);
        self.add_messages(false);
        self.add_participants(cx);
        self.add_messages(true);
        self.add_foreground(cx);

        let mut parts: Vec<Rc<SvgPart>> = self
            .items
            .iter()
            .map(|item| Rc::clone(&item.part))
            .collect();
        for part in &mut parts {
            if options.is_figure
                && let Some(Control::Select(target)) = part.control
                && !matches!(target, Selection::Server(_))
            {
                Rc::make_mut(part).control = None;
            }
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
        if !self
            .scenario
            .as_ref()
            .is_some_and(|scenario| Arc::ptr_eq(scenario, world.scenario()))
        {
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
            let (old, new) = (&before.seating.order, &self.layout.seating.order);
            if old != new {
                self.reseating = (old.len() == new.len()).then_some((before, pacer.screen_ms()));
            }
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
                self.items.push(Item {
                    part,
                    view: None,
                    motion: Motion::Arrow(index),
                });
            }
        }
    }

    /// Adds either the messages with words, or the dots.
    fn add_messages(&mut self, with_words: bool) {
        for (index, flight) in self.flights.iter().enumerate() {
            if flight.course.shape.has_words() == with_words {
                self.items.push(Item {
                    part: Rc::clone(&flight.part),
                    view: None,
                    motion: Motion::Message(index),
                });
            }
        }
    }

    fn add_participants(&mut self, cx: &Context<'_>) {
        let faults = active_faults(cx.world);
        for host in cx.world.hosts() {
            let id = host.id();
            let status = Status::new(cx, host, &faults);
            let line = cx
                .layout
                .has_row_text()
                .then(|| StatusView::new(cx, host, &status));
            let is_term_displaced = line.as_ref().is_some_and(|line| line.displaces_term);

            if let Some(class) = server::timer_class(cx, host).filter(|_| self.reseating.is_none())
            {
                self.add(View::Timer(id, class), Motion::Timer(id));
            }
            self.add(
                View::Server(ServerView::new(cx, host, &status, is_term_displaced)),
                Motion::Seat(id),
            );
            if cx.shows_logs() {
                self.add(
                    View::Log(LogView::new(cx, self.window, host)),
                    Motion::Row(id),
                );
            }
            if let Some(line) = line {
                self.add(View::Status(line), Motion::Row(id));
            }
        }
        for card in &cx.layout.cards {
            self.add(
                View::Card(CardView::new(cx, card), card.area),
                Motion::Fixed,
            );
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
        let part = Rc::new(annotations::clock(cx.layout, cx.pacer.now().0));
        self.items.push(Item {
            part,
            view: None,
            motion: Motion::Clock,
        });
    }

    /// Adds the part for `view`, and draws it only if it was not there last time.
    fn add(&mut self, view: View, motion: Motion) {
        let found = self
            .reusable
            .iter()
            .rposition(|item| item.view.as_ref() == Some(&view));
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
            self.items.push(Item {
                part: Rc::new(part),
                view: None,
                motion: Motion::Fixed,
            });
        }
    }

    /// Returns the pose of each of the last parts, which must be [current](Painter::is_current).
    pub fn poses(&self, world: &ScenarioWorld, pacer: &Pacer) -> Vec<Pose> {
        let messages: Vec<ShownMessage<'_>> = pacer.messages().collect();
        let topic = world.caption().and_then(|caption| caption.about);
        let is_busy = topic
            .is_some_and(|topic| !matches!(topic, CaptionTopic::Messages | CaptionTopic::Links))
            || pacer.labels().next().is_some()
            || messages.iter().any(|shown| shown.has_words);
        let pose = |motion| {
            Some(match motion {
                Motion::Fixed => Pose::Fixed,
                Motion::Seat(id) => self.reseated(pacer, self.layout.radius, &|layout| {
                    layout.server(id).center
                }),
                Motion::Row(id) => {
                    self.reseated(pacer, 0.0, &|layout| point(0.0, layout.lane(id).center.y))
                }
                Motion::Timer(id) => {
                    self.timer_pose(self.timers.left(world.host(id)?, pacer.now().0))
                }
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
        };
        self.items
            .iter()
            .map(|item| pose(item.motion).unwrap_or(Pose::Fixed))
            .collect()
    }

    fn timer_pose(&self, left: f64) -> Pose {
        if self.viewport.reduced_motion {
            return Pose::Stroke((left * TIMER_STEPS).ceil() / TIMER_STEPS);
        }
        Pose::Stroke(left)
    }

    fn reseating_progress(&self, pacer: &Pacer) -> f64 {
        match self.reseating {
            Some((_, since_ms)) if since_ms <= pacer.screen_ms() => {
                ((pacer.screen_ms() - since_ms) / RESEATING_MS).min(1.0)
            }
            _ => 1.0,
        }
    }

    /// Returns the pose of something whose `place` depends on the seating. It swerves by `bend`
    /// pixels, so that two servers that swap seats pass each other.
    fn reseated(&self, pacer: &Pacer, bend: f64, place: &dyn Fn(&Layout) -> Point) -> Pose {
        let Some((before, _)) = &self.reseating else {
            return Pose::At(place(&self.layout), 1.0);
        };
        let progress = self.reseating_progress(pacer);
        let eased = progress * progress * (3.0 - 2.0 * progress);
        let way = Route::straight(place(before), place(&self.layout)).bent(bend);
        Pose::At(way.at(eased), 1.0)
    }

    /// Returns what a click selects. Messages and links may be missed by `reach` pixels.
    pub fn selection_at(&self, pacer: &Pacer, at: Point, reach: f64) -> Selection {
        let layout = &self.layout;
        let pointer = RoundedBox::disc(at, 0.0);
        let servers = || layout.seating.order.iter().copied();

        let mut bodies: Vec<_> = servers()
            .map(|id| (layout.server(id).gap(pointer), Selection::Server(id)))
            .collect();
        for card in &layout.cards {
            bodies.extend(
                card.clients
                    .first()
                    .map(|&id| (card.area.gap(pointer), Selection::Client(id))),
            );
        }
        for shown in pacer.messages().filter(|shown| shown.loss.is_none()) {
            if let Some(flight) = self
                .flights
                .iter()
                .find(|flight| flight.id == shown.message.id)
            {
                bodies.push((
                    flight.course.area(shown.progress).gap(pointer),
                    Selection::Message(flight.id),
                ));
            }
        }

        let links = self.link_distances(at);
        let lanes: Vec<_> = servers()
            .map(|id| (layout.lane(id).gap(pointer), Selection::Server(id)))
            .collect();
        let layers = [
            (&bodies, reach / 2.0),
            (&links, reach),
            (&bodies, reach),
            (&lanes, 2.0),
        ];
        layers
            .into_iter()
            .find_map(|(layer, reach)| nearest(layer, reach))
            .unwrap_or_default()
    }

    /// Returns the nearest link within `reach` pixels, even if something else is nearer.
    pub fn link_at(&self, at: Point, reach: f64) -> Option<Selection> {
        nearest(&self.link_distances(at), reach)
    }

    fn link_distances(&self, at: Point) -> Vec<(f64, Selection)> {
        let mut links = Vec::new();
        for item in &self.items {
            if let Some(View::Link(LinkView {
                ends: (a, b),
                emphasis,
                ..
            })) = item.view
            {
                // A link that the user cannot see must not take a tap that was meant for a lane.
                let is_hidden = matches!(emphasis, Emphasis::Walled | Emphasis::Idle);
                let distance = self.layout.link(a, b).distance_to(at);
                links.push((
                    if is_hidden { 1.5 * distance } else { distance },
                    Selection::Link(a, b),
                ));
            }
        }
        links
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
        Some(LogScroll::Pages(if at.x < slider.center.x {
            -1
        } else {
            1
        }))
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

/// Returns the candidate with the least distance, if that is within `reach`.
fn nearest(candidates: &[(f64, Selection)], reach: f64) -> Option<Selection> {
    let (distance, selection) = candidates.iter().min_by(|a, b| a.0.total_cmp(&b.0))?;
    (*distance <= reach).then_some(*selection)
}
