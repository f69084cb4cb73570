//! Draws a server, its election timer and its lane.
//!
//! The shape shows the role, and the color and the number show the term. Badges mark faults, and
//! a tag has the author's label for the server, and its part in a joint configuration. Names that
//! all fit take the place of the numbers instead.

use std::f64::consts::TAU;
use std::ops::Range;

use raftworks_scenario::{CaptionTopic, Details};
use raftworks_sim::{Address, Host, Role, ServerId, Term};

use super::context::Context;
use super::geometry::{ORIGIN, RoundedBox, point};
use super::layout::{Layout, TIMER_RADIUS};
use super::status::{Status, list};
use super::text::{self, MIN_FONT, TextBox};
use super::timers::election_deadline;
use super::{SvgPart, classes, translate};
use crate::markup::number::{Fixed, tenths};
use crate::markup::svg::{Drawing, Point, polyline};
use crate::markup::term_colors::term_class;
use crate::panels::members::MemberRole;
use crate::selection::Selection;
use crate::t;

/// The least radius of a server that has its term written on it.
pub(super) const MIN_RADIUS_FOR_TERM: f64 = 24.0;
/// The least radius into which the term is squeezed while a label displaces it from the lane.
const MIN_RADIUS_FOR_DISPLACED_TERM: f64 = 18.0;
/// The radius for which the icons of badges are drawn.
const ICON_RADIUS: f64 = 13.0;
/// The part of a badge's radius that is the same on every server.
const BADGE_BASE_RADIUS_PX: f64 = 4.5;

/// The width that a tag's plate adds to its text.
const TAG_PADDING_EM: f64 = 0.8;
/// The padding that remains when the text is too long for the plate.
const MIN_TAG_PADDING_PX: f64 = 4.0;
const TAG_HEIGHT_EM: f64 = 1.3;

// The following lengths are multiples of the server's radius.

/// The radius of the outline that can mark a server as selected or focused.
const MARK_RADIUS: f64 = 1.33;
/// The distance from a leader's center to the corners of its hexagon.
const HEXAGON_RADIUS: f64 = 1.12;
const CANDIDATE_BODY_RADIUS: f64 = 0.88;
const CANDIDATE_EDGE_RADIUS: f64 = 0.93;
const CANDIDATE_EDGE_WIDTH: f64 = 0.15;
const TIMER_STROKE_WIDTH: f64 = 0.1;

const TEXT_WIDTH: f64 = 1.55;
/// The width for a name that has been cut down to its number.
const NUMBER_WIDTH: f64 = 1.85;
const NAME_Y: f64 = -0.29;
const NAME_FONT: f64 = 0.56;
/// The font size of a name that has no term below it.
const LONE_NAME_FONT: f64 = 0.7;
const TERM_Y: f64 = 0.24;
const TERM_FONT: f64 = 0.35;
const TAG_Y: f64 = 1.08;
const TAG_FONT: f64 = 0.36;

/// The centers of a server's badges. Further badges are not drawn.
const BADGE_POSITIONS: [(f64, f64); 3] = [(0.98, -0.72), (-0.9, -0.8), (1.05, 0.85)];
/// The part of a badge's radius that grows with the server.
const BADGE_GROWTH: f64 = 0.27;

/// A sign for the part of a server that is faulty.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Badge {
    Disk,
    Clock,
    Paused,
    Key,
    Other,
}

impl Badge {
    fn icon(self) -> &'static str {
        match self {
            Badge::Disk => "M-6-4a6 2.6 0 0 1 12 0v8a6 2.6 0 0 1-12 0zM-6-4a6 2.6 0 0 0 12 0",
            Badge::Clock => "M0-7a7 7 0 0 1 0 14a7 7 0 0 1 0-14M0-4V0L3 2",
            Badge::Paused => "M-3-5V5h1V-5zM2-5V5h1V-5z",
            Badge::Key => "M-1 0a3 3 0 0 1-6 0a3 3 0 0 1 6 0h8v4M3.5 0v3",
            Badge::Other => "M0-6V2M0 5.5V6",
        }
    }
}

/// The appearance of a server.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct ServerView {
    pub(super) id: ServerId,
    /// The name or the number on the disc.
    pub(super) name: String,
    pub(super) class: String,
    /// The term, unless it is hidden or unknown, or has no room.
    pub(super) term: Option<Term>,
    /// The role, or `None` if the server is down.
    pub(super) role: Option<Role>,
    pub(super) badges: Vec<Badge>,
    /// The text on the plate below the server. Empty if there is no plate.
    pub(super) tag: String,
    /// The horizontal space for that plate, relative to the server.
    pub(super) tag_room: Range<f64>,
    pub(super) accessible_name: String,
}

impl ServerView {
    pub(super) fn new(
        cx: &Context<'_>,
        host: &Host,
        status: &Status,
        is_term_displaced: bool,
    ) -> ServerView {
        let id = host.id();

        // On a small server, the tag of a joint configuration would cover the term.
        let min_radius = if is_term_displaced && status.joint.is_none() {
            MIN_RADIUS_FOR_DISPLACED_TERM
        } else {
            MIN_RADIUS_FOR_TERM
        };
        let has_room_for_term = cx.layout.radius >= min_radius;

        ServerView {
            id,
            name: disc_name(cx.layout, id),
            class: server_class(cx, host, status),
            term: if has_room_for_term { status.term } else { None },
            role: status.role,
            badges: status.faults.iter().map(|(badge, _)| *badge).collect(),
            tag: tag_text(cx, id, status),
            tag_room: cx.layout.room_around(id),
            accessible_name: status.accessible_name(cx, host),
        }
    }

    /// Draws the server around the origin.
    pub(super) fn draw(&self, radius: f64) -> SvgPart {
        let mut drawing = Drawing::default();
        drawing.circle("mark", ORIGIN, MARK_RADIUS * radius, None);
        self.draw_body(&mut drawing, radius);
        self.draw_name(&mut drawing, radius);
        self.draw_tag(&mut drawing, radius);
        self.draw_badges(&mut drawing, radius);

        let key = format!("server-{}", self.id);
        SvgPart::button(
            key,
            self.class.clone(),
            drawing,
            Selection::Server(self.id),
            &self.accessible_name,
        )
    }

    fn draw_body(&self, drawing: &mut Drawing, radius: f64) {
        match self.role {
            Some(Role::Leader) => {
                drawing.path("body", &hexagon_path(HEXAGON_RADIUS * radius), None);
            }
            Some(Role::Candidate | Role::PreCandidate) => {
                drawing.circle("body", ORIGIN, CANDIDATE_BODY_RADIUS * radius, None);
                let edge = circle_path(ORIGIN, CANDIDATE_EDGE_RADIUS * radius);
                drawing.unit_path("edge", &edge, CANDIDATE_EDGE_WIDTH * radius);
            }
            Some(Role::Follower) | None => drawing.circle("body", ORIGIN, radius, None),
        }
    }

    fn draw_name(&self, drawing: &mut Drawing, radius: f64) {
        let name = &*self.name;
        let line = |y: f64, size: f64| {
            TextBox::centered(point(0.0, y * radius), size * radius, TEXT_WIDTH * radius)
        };

        if let Some(term) = self.term {
            // On a small server, the term moves down so that the two lines do not overlap.
            let term_y = f64::max(TERM_Y, MIN_FONT / radius + NAME_Y);
            let choices: [&str; 2] = [&t!("drawing-term", term), &term.to_string()];
            line(NAME_Y, NAME_FONT).draw(drawing, "name", name);
            line(term_y, TERM_FONT).draw_first(drawing, "term", &choices);
            return;
        }
        if 2.0 * radius < MIN_FONT {
            return;
        }

        let mut only_line = line(0.0, LONE_NAME_FONT);
        if name != numbered(self.id) {
            only_line = only_line.shrunk_to_fit(name);
        }
        if only_line.fits(name) {
            only_line.draw(drawing, "name", name);
        } else {
            let number = name.strip_prefix('S').unwrap_or(name);
            only_line.max_width = NUMBER_WIDTH * radius;
            only_line.draw_first(drawing, "name", &[number]);
        }
    }

    fn draw_badges(&self, drawing: &mut Drawing, radius: f64) {
        let size = BADGE_GROWTH * radius + BADGE_BASE_RADIUS_PX;
        for (badge, (x, y)) in self.badges.iter().zip(BADGE_POSITIONS) {
            let at = point(x * radius, y * radius);
            drawing.circle("badge", at, size, None);
            let transform = format!("{} scale({})", translate(at), Fixed(size / ICON_RADIUS, 2));
            drawing.transformed_path("badge-icon", badge.icon(), &transform);
        }
    }

    fn draw_tag(&self, drawing: &mut Drawing, radius: f64) {
        if self.tag.is_empty() {
            return;
        }

        // A long tag moves aside, to stay in the picture and off the logs and the clients.
        let Range { start, end } = self.tag_room;
        let size = (TAG_FONT * radius).max(MIN_FONT);
        let width = (text::width(&self.tag, size) + TAG_PADDING_EM * size).min(end - start);
        let x = (start + width / 2.0).max(0.0).min(end - width / 2.0);

        let plate = RoundedBox::new(point(x, TAG_Y * radius), width, TAG_HEIGHT_EM * size, size);
        plate.draw(drawing, "plate");
        let words = TextBox::centered(plate.center, size, width - MIN_TAG_PADDING_PX);
        words.draw(drawing, "words", &self.tag);
    }
}

fn server_class(cx: &Context<'_>, host: &Host, status: &Status) -> String {
    let id = host.id();
    let color = term_class(cx.color(host.node().term()));
    let role_class = match status.role {
        None => "down",
        Some(Role::Leader) => "leader",
        Some(Role::Follower) => "follower",
        Some(Role::Candidate) => "candidate",
        Some(Role::PreCandidate) => "candidate pre-candidate",
    };

    let is_invited = cx
        .world
        .invitation()
        .is_some_and(|invitation| invitation.servers.contains(&id));
    let states = [
        (host.is_paused(), "paused"),
        (status.membership == MemberRole::Learner, "learner"),
        (status.membership == MemberRole::NonMember, "outside"),
        (cx.violation_label(id).is_some(), "wrong"),
        (cx.options.selection == Selection::Server(id), "chosen"),
        (cx.options.partition_side.contains(&id), "on-side"),
        (is_invited && !cx.options.is_figure, "invited"),
        (cx.layout.ring.is_some(), "in-ring"),
    ];
    classes(&["server", &color, role_class], &states)
}

/// Returns the text of a server's tag. The label comes last, because the end may be truncated.
fn tag_text(cx: &Context<'_>, id: ServerId, status: &Status) -> String {
    // In a ring, neighbors would cover each other's labels.
    let has_room = cx.layout.ring.is_none() || cx.options.selection == Selection::Server(id);
    let has_room = has_room && !is_name_needless(cx.layout, id) && !has_names_on_discs(cx.layout);
    let labels = &cx.world.scenario().server_labels;
    let label = labels.iter().rfind(|(server, _)| has_room && *server == id);

    list(vec![
        status.joint.map_or("", |joint| joint.tag),
        label.map_or("", |(_, text)| text),
    ])
}

/// Returns whether the servers have names, all of which fit on the discs.
pub(super) fn has_names_on_discs(layout: &Layout) -> bool {
    let names = &layout.material.names;
    let line = TextBox::centered(
        ORIGIN,
        NAME_FONT * layout.radius,
        TEXT_WIDTH * layout.radius,
    );
    !names.is_empty() && names.iter().all(|(_, name)| line.fits(name))
}

/// Returns the name or the number on a server's disc.
fn disc_name(layout: &Layout, id: ServerId) -> String {
    let names = &layout.material.names;
    if has_names_on_discs(layout) {
        return names.name(id);
    }
    // With the labels S0, S1 and S2, a number would stand for two servers.
    if names.resemble_numbers() {
        return names.short_name(id);
    }
    numbered(id)
}

pub(super) fn numbered(id: ServerId) -> String {
    format!("S{id}")
}

/// Returns whether to leave a name to the server's lane, because a tag would crowd the picture.
pub(super) fn is_name_needless(layout: &Layout, id: ServerId) -> bool {
    let Some(name) = layout.material.names.get(id) else {
        return false;
    };
    let is_crowded = layout.radius < MIN_RADIUS_FOR_DISPLACED_TERM
        || text::width(name, MIN_FONT) > layout.status_left / 2.0;
    layout.is_column() || (layout.ring.is_none() && is_crowded)
}

/// Returns the path of a regular hexagon around the origin, with a corner at the top.
fn hexagon_path(radius: f64) -> String {
    let corners = (0..6).map(|corner| {
        let (sin, cos) = (TAU * f64::from(corner) / 6.0).sin_cos();
        point(radius * sin, radius * cos)
    });
    polyline(corners, true)
}

/// Returns the path of a circle that starts at the top and runs clockwise.
fn circle_path(at: Point, radius: f64) -> String {
    let [x, top, bottom, r] = [at.x, at.y - radius, at.y + radius, radius].map(tenths);
    format!("M{x} {top}A{r} {r} 0 0 1 {x} {bottom}A{r} {r} 0 0 1 {x} {top}")
}

/// Returns the CSS class of a server's election timer, or `None` if the timer is not drawn.
pub(super) fn timer_class(cx: &Context<'_>, host: &Host) -> Option<&'static str> {
    let is_running = election_deadline(host).is_some();
    // While repeated elections are skipped, the rings would only flicker.
    let flickers = cx.pacer.is_skipping() && cx.pacer.is_gray(host.node().term());
    if !cx.shows(Details::TIMERS) || !is_running || flickers {
        return None;
    }

    Some(if cx.is_about(CaptionTopic::ElectionTimer) {
        "timer is-topic"
    } else {
        "timer"
    })
}

/// Draws the ring that drains until a server's election timeout.
pub(super) fn timer(id: ServerId, at: Point, server_radius: f64, class: &str) -> SvgPart {
    let radius = TIMER_RADIUS * server_radius;
    let stroke_width = TIMER_STROKE_WIDTH * server_radius;

    let mut drawing = Drawing::default();
    drawing.circle("track", at, radius, Some(stroke_width));
    drawing.unit_path("election-timer", &circle_path(at, radius), stroke_width);
    SvgPart::decorative(format!("timer-{id}"), class, drawing)
}

/// Returns the CSS classes of a server's lane, which lights up when the server decides.
pub(super) fn lane_class(cx: &Context<'_>, id: ServerId) -> String {
    let has_outlines = cx
        .world
        .caption()
        .is_some_and(|caption| !caption.outlines.is_empty());
    let is_named = cx.mentions.servers.contains(&id) && !has_outlines;
    let is_deciding = cx
        .label(Address::Server(id))
        .is_some_and(|shown| shown.is_prominent);
    let is_chosen =
        cx.options.selection == Selection::Server(id) || cx.options.partition_side.contains(&id);

    let states = [
        (is_deciding, "is-deciding"),
        (is_named, "is-named"),
        (is_chosen, "is-chosen"),
    ];
    classes(&["lane"], &states)
}

/// Draws the band that joins a server to its log. It is round at the server's end.
pub(super) fn lane(layout: &Layout, id: ServerId, class: &str) -> SvgPart {
    let area = layout.lane(id);
    let mut drawing = Drawing::default();
    if layout.ring.is_some() {
        area.draw(&mut drawing, "band");
    } else {
        drawing.path("band", &lane_path(area), None);
    }
    SvgPart::decorative(format!("lane-{id}"), class, drawing)
}

/// Returns the outline of `area` with a semicircle as its left end.
fn lane_path(area: RoundedBox) -> String {
    let start = area
        .center
        .offset((area.height - area.width) / 2.0, -area.height / 2.0);
    let length = area.width - area.height / 2.0 - area.radius;
    let side = area.height - 2.0 * area.radius;

    // SVG scales up an arc whose radius is too small, so `A1 1` is a semicircle of any height.
    let [x, y, length, side, r] = [start.x, start.y, length, side, area.radius].map(tenths);
    format!("M{x} {y}h{length}q{r} 0 {r} {r}v{side}q0 {r}-{r} {r}H{x}A1 1 0 0 1 {x} {y}")
}
