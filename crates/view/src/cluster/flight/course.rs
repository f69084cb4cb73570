//! Chooses the form of a message, and its way across the picture.
//!
//! A message moves along a *span* of its route, in step with its progress through the network. The
//! span is chosen once, when the message appears, so that it covers neither the servers nor the
//! messages that are already in flight. The requests of a broadcast thus set out from different
//! distances, and nothing has to be resolved frame by frame.

use raftworks_sim::{DeliveryOutcome, InFlightMessage};

use super::forms::{dot, is_injected, wordings};
use crate::cluster::Viewport;
use crate::cluster::context::Context;
use crate::cluster::geometry::{RoundedBox, Route, Span, point};
use crate::cluster::layout::{CardOwner, Layout, TWO_LINE_HEIGHT};
use crate::cluster::links::{blocked_route, one_way_bar};
use crate::cluster::message::MessageShape;
use crate::controls::is_cut;
use crate::markup::svg::Point;
use crate::timeline::ShownMessage;

/// The fractions of its free way that a message may leave out at each end.
const TRIMS: [f64; 7] = [0.0, 0.1, 0.2, 0.3, 0.42, 0.55, 0.7];
/// The bound that the trims at both ends must stay below together.
const MAX_TOTAL_TRIM: f64 = 0.8;
/// The number of steps in which a span is checked for overlaps.
const SAMPLES: u32 = 8;
/// The cost of leaving out the whole way, in pixels of overlap.
const TRIM_COST: f64 = 12.0;
/// The weight of an overlap at the start. Playback slows down while the sender's decision is shown,
/// so a message spends much of its screen time there.
const START_WEIGHT: f64 = 4.0;
/// The cost above which words are too covered to be read.
const MAX_COST: f64 = 30.0;

/// The length of a link on which words have room to travel, in ems (multiples of the font size).
const MIN_WAY_EMS: f64 = 6.0;
/// The distance that a message should be able to move. If it cannot, a narrower form is tried.
const MIN_TRAVEL_EMS: f64 = 2.0;
/// The most messages with words in a ring.
const MAX_WORDED_IN_RING: usize = 3;
/// The share of the network's width above which a narrower form is tried. Wide messages would cover
/// each other where several meet at one server.
const MAX_WIDTH_SHARE: f64 = 0.34;
/// The same share for up to [`SMALL_CLUSTER`] servers.
const MAX_WIDTH_SHARE_IF_SMALL: f64 = 0.55;
const SMALL_CLUSTER: usize = 3;

/// The bend of a detour, in widths of the message, and the greatest width that counts for it.
const DETOUR_BEND: f64 = 1.4;
const MAX_DETOUR_WIDTH_EMS: f64 = 4.0;
/// The amount by which a turn to the right along a wall may be cut short.
const REACH_SLACK_EMS: f64 = 1.5;

// The room that a message tries to leave around itself, in pixels.
const EDGE_MARGIN: f64 = 2.0;
const END_CLEARANCE: f64 = 2.0;
const WORDS_CLEARANCE: f64 = 1.5;
const WALL_CLEARANCE: f64 = 3.0;
const TURN_CLEARANCE: f64 = 3.5;
const BAR_RADIUS: f64 = 4.0;

/// The form and the way of a message.
///
/// `visible`, `span` and `body` are derived from `shape` and `route`. After either of those
/// changes, [`Course::fit`] must compute them again.
#[derive(Clone)]
pub(in crate::cluster) struct Course {
    pub(in crate::cluster) shape: MessageShape,
    pub(super) route: Route,
    /// The positions on the route at which its arrow starts and ends.
    pub(super) visible: Span,
    /// The positions on the route at which the message starts and ends.
    span: Span,
    /// The outline of the message, around the origin.
    body: RoundedBox,
    /// The boxes of the sender and the receiver.
    ends: [RoundedBox; 2],
    /// Whether the message will be dropped because its link is cut.
    is_cut: bool,
    /// Whether the receiver is a server that was down when the course was planned.
    is_futile: bool,
    /// The position on the route at which a cut has its bar.
    bar: f64,
    /// The row below the first wall on the way.
    wall: Option<usize>,
    /// The virtual times at which the message is sent and would arrive, in microseconds.
    sent_us: f64,
    arrives_us: f64,
}

impl Course {
    /// Routes a message as a dot. Returns `None` if one of its ends is not in the picture.
    pub(super) fn of_dot(cx: &Context<'_>, shown: &ShownMessage<'_>) -> Option<Course> {
        let layout = cx.layout;
        let message = shown.message;
        let (from, from_row) = origin(layout, message)?;
        let (to, to_row) = layout.endpoint(message.id.to)?;
        let wall = layout.seating.wall_between(from_row, to_row);

        let servers = message.id.servers();
        let is_blocked_one_way = servers
            .is_some_and(|(from, to)| is_cut(cx.world, from, to) && !is_cut(cx.world, to, from));
        let is_card_beside_server =
            servers.is_none() && from_row == to_row && from.gap(to) < MIN_WAY_EMS * layout.font;

        let mut route = layout.route(from.center, to.center);
        let mut bar = 0.5;
        if is_blocked_one_way {
            route = blocked_route(route, layout.font);
            bar = one_way_bar(route, [from, to]);
        } else if is_card_beside_server {
            // Words would fill the gap between the two, and could not move.
            route = bent_inward(layout, route);
        }

        let receiver = servers.and_then(|(_, to)| cx.world.host(to));
        let mut course = Course {
            is_futile: receiver.is_some_and(|host| !host.is_up()),
            bar,
            shape: dot(cx, shown),
            route,
            visible: Span::WHOLE,
            span: Span::WHOLE,
            body: RoundedBox::default(),
            ends: [from, to],
            is_cut: message.outcome == DeliveryOutcome::Cut,
            wall,
            sent_us: message.sent_at.0 as f64,
            arrives_us: message.arrives_at.0 as f64,
        };
        course.fit(cx, &[]);
        Some(course)
    }

    /// Gives a dot its words, on a way that avoids the words of the `others`. Returns `None` if it
    /// is to remain a dot.
    pub(super) fn with_words(
        &self,
        cx: &Context<'_>,
        shown: &ShownMessage<'_>,
        others: &[&Course],
    ) -> Option<Course> {
        // In a ring, the words go to whichever messages have room for them.
        let is_ring = cx.layout.ring.is_some();
        let has_words = if is_ring {
            shown.is_important && others.len() < MAX_WORDED_IN_RING
        } else {
            shown.has_words
        };
        if !has_words {
            return None;
        }

        let mut course = Course {
            shape: self.fitting_shape(cx, shown)?,
            ..self.clone()
        };
        course.turn_along_wall(cx.layout);
        let mut cost = course.fit(cx, others);

        // A message that would ride on another, as a duplicate does, passes beside it.
        if cost > MAX_COST && !self.is_cut && others.iter().any(|other| other.ends == self.ends) {
            (course, cost) = self.best_detour(cx, course, cost, others);
        }

        // Where messages pile up (in a ring, as small cells, or at a cut), one whose words would be
        // covered stays a dot, so that the others remain legible.
        let is_cramped = cx.layout.cell_height < TWO_LINE_HEIGHT && !shown.words.entries.is_empty();
        let is_dispensable = is_ring || is_cramped || (self.is_cut && !others.is_empty());
        (cost <= MAX_COST || !is_dispensable).then_some(course)
    }

    fn best_detour(
        &self,
        cx: &Context<'_>,
        mut best: Course,
        mut best_cost: f64,
        others: &[&Course],
    ) -> (Course, f64) {
        for side in [DETOUR_BEND, -DETOUR_BEND] {
            let mut detour = best.clone();
            let bend = side * best.body.width.min(MAX_DETOUR_WIDTH_EMS * cx.layout.font);
            detour.route = self.route.bent(bend);
            let cost = detour.fit(cx, others);

            let right = detour.route.at(0.5).x + detour.body.width / 2.0;
            if cost < best_cost && right <= cx.layout.status_left {
                best = detour;
                best_cost = cost;
            }
        }
        (best, best_cost)
    }

    /// Returns the most explicit form of a message that has room to travel.
    fn fitting_shape(&self, cx: &Context<'_>, shown: &ShownMessage<'_>) -> Option<MessageShape> {
        let layout = cx.layout;
        let route = self.route;

        let share = if cx.world.hosts().len() <= SMALL_CLUSTER {
            MAX_WIDTH_SHARE_IF_SMALL
        } else {
            MAX_WIDTH_SHARE
        };

        // If no wording fits, the last and narrowest one remains.
        let mut shape = self.shape.clone();
        let mut way = 0.0;
        for contents in wordings(cx, shown) {
            shape.contents = contents;
            let body = shape.body();
            let Span { start, end } = route.free_span(body, self.ends);
            way = (end - start) * route.length();

            let middle = body.at(route.at(start.midpoint(end)));
            let is_clear = middle.center.x + body.width / 2.0 <= layout.status_left
                && layout.obstacles().all(|other| middle.gap(other) >= 0.0);
            if is_clear
                && way >= MIN_TRAVEL_EMS * layout.font
                && body.width <= share * layout.status_left
            {
                break;
            }
        }

        // If the words do not fit between the ends, a message to or from a client stays a dot. The
        // client's card shows the state of its request anyway.
        (way >= 0.0 || shown.message.id.servers().is_some()).then_some(shape)
    }

    /// Sends the message into the wall at a flat angle, if its sender is too close to the wall for
    /// the direct way.
    fn turn_along_wall(&mut self, layout: &Layout) {
        let Some(row) = self.wall else { return };
        if !self.is_cut || layout.ring.is_some() {
            return;
        }

        let body = self.shape.body();
        let hits_wall_at = barrier(layout, self.route, body, self.wall, self.bar);
        let leaves_sender_at = self.route.free_span(body, self.ends).start;
        if hits_wall_at >= leaves_sender_at {
            return;
        }

        // Head to the right, unless the logs leave too little room there.
        let from = self.ends[0].center;
        let reach = self.ends[0].width / 2.0 + body.width + layout.font;
        let right = (from.x + reach).min(layout.status_left - EDGE_MARGIN);
        let x = if right - from.x >= reach - REACH_SLACK_EMS * layout.font {
            right
        } else {
            from.x - reach
        };

        let wall_y = layout.wall(row)[0].y;
        let clearance = (body.height / 2.0 + TURN_CLEARANCE).min(layout.pitch / 2.0);
        let y = wall_y - (wall_y - from.y).signum() * clearance;
        let end = point(x - (x - from.x).signum() * body.width / 2.0, y);
        self.route = Route::straight(from, end);
    }

    /// Chooses the span for the current shape and route, and returns its cost.
    fn fit(&mut self, cx: &Context<'_>, others: &[&Course]) -> f64 {
        self.body = self.shape.body();
        self.visible = self.route.free_span(RoundedBox::default(), self.ends);

        let Span { start, end } = self
            .route
            .free_span(self.body.grown(END_CLEARANCE), self.ends);
        let free = if self.is_cut {
            let end = barrier(cx.layout, self.route, self.body, self.wall, self.bar);
            Span::new(start.min(end), end)
        } else {
            // If the body does not fit between the ends, this leaves only the middle.
            let middle = start.midpoint(end);
            Span::new(start.min(middle), end.max(middle))
        };

        let (span, cost) = self.best_span(cx, free, others);
        self.span = span;
        cost
    }

    /// Returns the part of `free` whose trims and overlaps cost the least, and that cost. With
    /// reduced motion, the part is a single position.
    fn best_span(&self, cx: &Context<'_>, free: Span, others: &[&Course]) -> (Span, f64) {
        let mut best = free;
        let mut best_cost = f64::MAX;
        for (span, trim) in self.candidate_spans(free, cx.viewport) {
            // An overlap can only add to the cost, so a candidate whose trim costs too much is out.
            if TRIM_COST * trim >= best_cost {
                continue;
            }

            let cost = TRIM_COST * trim + self.overlap(span, cx.layout, others);
            if cost < best_cost {
                best = span;
                best_cost = cost;
            }
        }
        (best, best_cost)
    }

    /// Returns the ways to shorten `free`, each with how far it departs from the ideal one.
    fn candidate_spans(&self, free: Span, viewport: Viewport) -> Vec<(Span, f64)> {
        let at = |fraction: f64| free.at(fraction.clamp(0.0, 1.0));
        // A dot may overlap anything, so it is never trimmed.
        let trims = if self.shape.has_words() {
            &TRIMS[..]
        } else {
            &TRIMS[..1]
        };

        let mut candidates = Vec::new();
        for &first in trims {
            if viewport.reduced_motion {
                let ideal = if self.is_cut { 1.0 } else { 0.5 };
                for rest in [ideal - first, ideal + first] {
                    candidates.push((Span::new(at(rest), at(rest)), first));
                }
            } else if self.is_cut || self.is_futile {
                // The message must reach the place where it is lost.
                candidates.push((Span::new(at(first), free.end), first));
            } else {
                for &last in trims.iter().filter(|&last| first + last < MAX_TOTAL_TRIM) {
                    candidates.push((Span::new(at(first), at(1.0 - last)), first + last));
                }
            }
        }
        candidates
    }

    /// Returns the cost of the overlaps of this message's words along `span`, in weighted pixels.
    fn overlap(&self, span: Span, layout: &Layout, others: &[&Course]) -> f64 {
        if !self.shape.has_words() {
            return 0.0;
        }

        let mut sum = 0.0;
        for step in 0..=SAMPLES {
            let progress = f64::from(step) / f64::from(SAMPLES);
            let time_us = self.sent_us + progress * (self.arrives_us - self.sent_us);
            let area = self.area_on(span, progress).grown(WORDS_CLEARANCE);

            let weight = if step == 0 { START_WEIGHT } else { 1.0 };
            let messages = others.iter().filter_map(|other| other.words_at(time_us));
            for other in messages.chain(layout.obstacles()) {
                sum += weight * (-area.gap(other)).max(0.0);
            }
        }
        sum
    }

    /// Returns the area that the message's words cover at a virtual time, if any.
    fn words_at(&self, time_us: f64) -> Option<RoundedBox> {
        // A message that runs into a barrier stays there for a while.
        let is_shown = self.sent_us <= time_us && (time_us <= self.arrives_us || self.is_cut);
        if !is_shown {
            return None;
        }

        let progress = (time_us - self.sent_us) / (self.arrives_us - self.sent_us).max(1.0);
        Some(self.area(progress))
    }

    /// Returns the position on the route at this `progress` through the network.
    pub(super) fn place(&self, progress: f64) -> f64 {
        self.place_on(self.span, progress)
    }

    fn place_on(&self, span: Span, progress: f64) -> f64 {
        // The simulator drops a message halfway, wherever the picture has the wall.
        let progress = if self.is_cut {
            2.0 * progress
        } else {
            progress
        };
        span.at(progress.min(1.0))
    }

    pub(in crate::cluster) fn area(&self, progress: f64) -> RoundedBox {
        self.area_on(self.span, progress)
    }

    fn area_on(&self, span: Span, progress: f64) -> RoundedBox {
        let mut at = self.route.at(self.place_on(span, progress));
        at.x = at.x.max(self.body.width / 2.0 + EDGE_MARGIN);
        self.body.at(at)
    }
}

/// Returns the box and the row from which a message sets out. The attacker sends in another's name.
fn origin(layout: &Layout, message: &InFlightMessage) -> Option<(RoundedBox, usize)> {
    match layout
        .cards
        .iter()
        .find(|card| card.owner == CardOwner::Attacker)
    {
        Some(attacker) if is_injected(message) => Some((attacker.area, attacker.row)),
        _ => layout.endpoint(message.id.from),
    }
}

fn bent_inward(layout: &Layout, route: Route) -> Route {
    let [one, other] = [0.5, -0.5].map(|side| route.bent(side * MIN_WAY_EMS * layout.font));
    let offset = |route: Route| (route.at(0.5).y - layout.height / 2.0).abs();
    if offset(one) < offset(other) {
        one
    } else {
        other
    }
}

/// Returns the position at which `body` runs into the wall above a row, or else a cut's `bar`.
fn barrier(layout: &Layout, route: Route, body: RoundedBox, wall: Option<usize>, bar: f64) -> f64 {
    let Some(row) = wall else {
        let cut = RoundedBox::disc(route.at(bar), BAR_RADIUS);
        let to_bar = route.section(0.0, bar);
        return bar * to_bar.search(&|at| body.at(at).gap(cut) <= 0.0);
    };

    // Messages cross the middle section of a wall.
    let corners = layout.wall(row);
    let left = corners[corners.len() / 2 - 1];
    let right = corners[corners.len() / 2];
    let depth = |at: Point| {
        let along = ((at.x - left.x) / (right.x - left.x)).clamp(0.0, 1.0);
        at.y - left.lerp(right, along).y
    };

    let side = depth(route.at(0.0)).signum();
    route.search(&|at| side * depth(at) <= body.height / 2.0 + WALL_CLEARANCE)
}
