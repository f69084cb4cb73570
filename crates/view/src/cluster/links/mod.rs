//! Draws the links between the servers, and names their faults.
//!
//! A healthy link is usually hidden, unless it joins a leader and its follower. It appears when the
//! user selects one of its ends, for example, so that any link can be selected.

mod faults;
mod labels;

use std::cmp::Ordering;

use raftworks_scenario::{CaptionTopic, Details};
use raftworks_sim::{Host, ServerId};

use self::faults::FaultKind;
pub(super) use self::faults::Faults;
pub(super) use self::labels::{fault_labels, free_place};
use super::context::Context;
use super::geometry::{RoundedBox, Route};
use super::layout::Layout;
use super::{SvgPart, classes};
use crate::controls::is_cut;
use crate::markup::svg::{Drawing, curve_to, polyline};
use crate::selection::Selection;
use crate::server_names::server_name;
use crate::t;

/// The place of the bar on a one-way cut, as a fraction of the way between the two servers.
const ONE_WAY_BAR: f64 = 0.85;
/// The length of a bar and of an arrowhead, in ems (multiples of the font size).
const BAR_EMS: f64 = 1.1;
const ARROWHEAD_EMS: f64 = 0.55;
/// The distance from an arrowhead to its bar, in pixels.
const ARROW_GAP: f64 = 2.5;
/// The distance from the middle of a link that is cut both ways to each of its bars, in pixels.
const BAR_OFFSET: f64 = 3.5;
/// The least length of each half of such a link, as a fraction of the whole.
const MIN_DEAD_END: f64 = 0.1;
/// The bend of a blocked route, and the room that it needs to swerve to the left.
const SWERVE_EMS: f64 = 1.3;
const SWERVE_ROOM_EMS: f64 = 5.0;
/// The distance between two corners of a slow link's wave, and their distance from the route.
const WAVE_STEP_EMS: f64 = 0.75;
const WAVE_SWING_EMS: f64 = 0.35;

/// Returns the route of a direction that is cut, which runs beside the one that still works.
pub(super) fn blocked_route(route: Route, font: f64) -> Route {
    // Servers are closer on the right of the picture, so it swerves to the left if it can.
    let has_room = route.at(0.5).x > SWERVE_ROOM_EMS * font;
    let is_downward = route.at(1.0).y > route.at(0.0).y;
    let bend_ems = if is_downward == has_room {
        SWERVE_EMS
    } else {
        -SWERVE_EMS
    };
    route.bent(bend_ems * font)
}

/// Returns the position of the bar on a blocked route. It is near the receiver, so that even a
/// short link has room for the arrow and a message.
pub(super) fn one_way_bar(route: Route, ends: [RoundedBox; 2]) -> f64 {
    route.free_span(RoundedBox::default(), ends).at(ONE_WAY_BAR)
}

/// The prominence of a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Emphasis {
    /// A wall shows that the link is cut.
    Walled,
    Idle,
    /// The link joins a leader and its follower, or the scenario is a challenge.
    Used,
    /// The caption is about links, or the selected server or link shares an end with this one.
    Offered,
    Selected,
}

/// The appearance of a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LinkView {
    pub(super) ends: (ServerId, ServerId),
    /// The faults of the forward and of the reverse direction.
    pub(super) faults: [Faults; 2],
    pub(super) emphasis: Emphasis,
}

/// Returns the links to draw.
pub(super) fn links(cx: &Context<'_>) -> Vec<LinkView> {
    let mut links = Vec::new();
    if !cx.shows(Details::NETWORK) {
        return links;
    }

    // A ring has too many links to offer all at once. There, the user selects a server first.
    let offers_all = !cx.options.is_figure && cx.layout.ring.is_none();
    let hosts = cx.world.hosts();
    for (index, a) in hosts.iter().enumerate() {
        for b in &hosts[index + 1..] {
            let link = LinkView {
                ends: (a.id(), b.id()),
                faults: [
                    Faults::new(cx.world, a.id(), b.id()),
                    Faults::new(cx.world, b.id(), a.id()),
                ],
                emphasis: emphasis(cx, a, b),
            };
            let stands_out = !matches!(link.emphasis, Emphasis::Idle | Emphasis::Walled);
            if offers_all || link.shows_fault() || stands_out {
                links.push(link);
            }
        }
    }
    links
}

fn emphasis(cx: &Context<'_>, a: &Host, b: &Host) -> Emphasis {
    let seating = &cx.layout.seating;
    let is_end = |id| id == a.id() || id == b.id();
    let follows = |host: &Host, leader: &Host| {
        leader.is_leader() && host.is_up() && host.node().leader() == Some(leader.id())
    };
    let is_walled = is_cut(cx.world, a.id(), b.id())
        && seating
            .wall_between(seating.row(a.id()), seating.row(b.id()))
            .is_some();

    match cx.options.selection {
        Selection::Link(one, other) if is_end(one) && is_end(other) => Emphasis::Selected,
        _ if is_walled => Emphasis::Walled,
        Selection::Server(id) if is_end(id) => Emphasis::Offered,
        Selection::Link(one, other) if is_end(one) || is_end(other) => Emphasis::Offered,
        _ if cx.is_about(CaptionTopic::Links) => Emphasis::Offered,
        _ if follows(a, b) || follows(b, a) => Emphasis::Used,
        // A challenge may be won by cutting links, and a finger cannot hover.
        _ if cx.world.scenario().is_challenge() => Emphasis::Used,
        _ => Emphasis::Idle,
    }
}

impl LinkView {
    fn shows_fault(&self) -> bool {
        self.emphasis != Emphasis::Walled && self.faults != [Faults::default(); 2]
    }

    fn is_one_way(&self) -> bool {
        let [forward, reverse] = self.faults;
        forward.is_cut != reverse.is_cut
    }

    fn is_cut_both_ways(&self) -> bool {
        self.faults.iter().all(|faults| faults.is_cut)
    }

    fn route(&self, layout: &Layout) -> Route {
        let (a, b) = self.ends;
        layout.link(a, b)
    }

    /// Describes one kind of fault, if the link has it. Where the directions differ, names the
    /// worse.
    fn fault_text(&self, kind: FaultKind) -> Option<String> {
        let [a, b] = [self.ends.0, self.ends.1].map(server_name);
        let [forward, reverse] = self.faults.map(|faults| kind.amount(faults));
        match forward.cmp(&reverse) {
            Ordering::Equal if forward == 0 => None,
            Ordering::Equal => Some(kind.describe(forward)),
            Ordering::Greater => Some(format!("{a}→{b} {}", kind.describe(forward))),
            Ordering::Less => Some(format!("{b}→{a} {}", kind.describe(reverse))),
        }
    }

    fn worst_fault_text(&self) -> Option<String> {
        FaultKind::BY_SEVERITY
            .into_iter()
            .find_map(|kind| self.fault_text(kind))
    }

    fn accessible_name(&self) -> String {
        let (a, b) = self.ends;
        let connection = match self.faults.map(|faults| faults.is_cut) {
            [false, false] => t!("cluster-open").to_owned(),
            [true, true] => t!("cluster-cut-both-ways").to_owned(),
            [true, false] => t!("cluster-cut-one-way", from = a, to = b),
            [false, true] => t!("cluster-cut-one-way", from = b, to = a),
        };

        let mut states = vec![connection];
        for kind in FaultKind::BY_SEVERITY {
            if kind != FaultKind::Cut
                && let Some(text) = self.fault_text(kind)
            {
                states.push(text);
            }
        }
        t!("cluster-link", a, b, state = states.join(", "))
    }

    /// Draws the link along `route`, between the servers at its `ends`.
    pub(super) fn draw(&self, route: Route, ends: [RoundedBox; 2], font: f64) -> SvgPart {
        // A `Walled` link is drawn without faults, because the wall shows the cut.
        let [forward, reverse] = if self.shows_fault() {
            self.faults
        } else {
            Default::default()
        };
        let is_slow = forward.slow_us.max(reverse.slow_us) > 0;
        let line = route.between(ends);

        let mut drawing = Drawing::default();
        drawing.path("mark", &line.path(), None);
        match (forward.is_cut, reverse.is_cut) {
            (false, false) if is_slow => drawing.path("line", &wave(line, font), None),
            (false, false) => drawing.path("line", &line.path(), None),
            (true, true) => {
                draw_dead_end(&mut drawing, line, font);
                draw_dead_end(&mut drawing, line.reversed(), font);
            }
            (true, false) => draw_one_way(&mut drawing, route, ends, font),
            (false, true) => draw_one_way(&mut drawing, route.reversed(), [ends[1], ends[0]], font),
        }

        let states = [
            (self.emphasis == Emphasis::Walled, "walled"),
            (self.emphasis == Emphasis::Used, "used"),
            (self.emphasis == Emphasis::Offered, "offered"),
            (self.emphasis == Emphasis::Selected, "chosen"),
            (self.shows_fault(), "faulty"),
            (forward.is_cut && reverse.is_cut, "cut"),
            (forward.is_cut != reverse.is_cut, "one-way"),
            (forward.is_clogged || reverse.is_clogged, "clogged"),
            (forward.is_flapping || reverse.is_flapping, "flapping"),
            (forward.loss_ppm.max(reverse.loss_ppm) > 0, "lossy"),
            (is_slow, "slow"),
        ];

        let (a, b) = self.ends;
        SvgPart::button(
            format!("link-{a}-{b}"),
            classes(&["link"], &states),
            drawing,
            Selection::Link(a, b),
            &self.accessible_name(),
        )
    }
}

/// Draws the first half of `line`, which ends at a bar.
fn draw_dead_end(drawing: &mut Drawing, line: Route, font: f64) {
    let half = line.section(0.0, (0.5 - BAR_OFFSET / line.length()).max(MIN_DEAD_END));
    drawing.path("line", &half.path(), None);
    drawing.path("stop", &half.bar(BAR_EMS * font), None);
}

/// Draws a link that is cut only in the direction of `route`, as an arrow that runs into a bar.
/// Messages in the other direction pass beside the bar.
fn draw_one_way(drawing: &mut Drawing, route: Route, ends: [RoundedBox; 2], font: f64) {
    let route = blocked_route(route, font);
    let start = route.free_span(RoundedBox::default(), ends).start;
    let blocked = route.section(start, one_way_bar(route, ends));
    drawing.path("line", &blocked.path(), None);
    drawing.path("stop", &blocked.bar(BAR_EMS * font), None);

    let arrow = blocked.section(0.0, 1.0 - ARROW_GAP / blocked.length());
    drawing.path("tip", &arrow.arrowhead(ARROWHEAD_EMS * font), None);
}

/// Returns a wavy path, which makes a slow link look longer than the others.
fn wave(line: Route, font: f64) -> String {
    let corners = line.zigzag(WAVE_STEP_EMS * font, WAVE_SWING_EMS * font);
    let mut path = polyline([corners[0]], false);
    for pair in corners[1..].windows(2) {
        path += &curve_to(pair[0], pair[0].lerp(pair[1], 0.5));
    }
    path
}
