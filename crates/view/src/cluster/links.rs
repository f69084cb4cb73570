//! Draws the links between the servers, and names their faults.
//!
//! A healthy link is visible only between a leader and its follower. The others appear when the user
//! points at the picture or selects one of their ends, so that any link can be selected.

use std::cmp::Ordering;

use raftworks_scenario::{CaptionTopic, Details, ScenarioWorld};
use raftworks_sim::notation::Percent;
use raftworks_sim::{DelayDistribution, DistributionShape, Host, ServerId};

use super::context::Context;
use super::geometry::{ORIGIN, RoundedBox, Route};
use super::layout::Layout;
use super::text::{self, TextBox};
use super::{SvgPart, classes};
use crate::controls::is_cut;
use crate::i18n::duration;
use crate::markup::svg::{Drawing, curve_to, polyline};
use crate::selection::Selection;
use crate::t;

/// Multiple of the cluster's configured latency from which a link counts as slow.
const SLOW_FACTOR: u64 = 2;
/// Probability of loss from which a link is drawn as lossy even if all links are, in parts per million.
const NOTABLE_LOSS_PPM: u32 = 50_000;
/// The place of the bar on a one-way cut, as a fraction of the way between the two servers.
const ONE_WAY_BAR: f64 = 0.85;
/// Maximum number of faulty links that are labeled.
const MAX_LABELS: usize = 4;
/// The positions on a route that a label tries, in order.
const LABEL_POSITIONS: [f64; 7] = [0.5, 0.56, 0.62, 0.7, 0.42, 0.34, 0.26];

/// The faults of one direction of a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Faults {
    pub(super) is_cut: bool,
    pub(super) is_clogged: bool,
    pub(super) is_flapping: bool,
    /// Probability of loss, in parts per million, if it is notable. Otherwise 0.
    pub(super) loss_ppm: u32,
    /// Typical latency, if the link is slow. Otherwise 0.
    pub(super) slow_us: u64,
}

impl Faults {
    fn new(world: &ScenarioWorld, from: ServerId, to: ServerId) -> Faults {
        // The other faults of a direction do not matter while it is cut.
        let Some(link) = world.link(from, to).filter(|link| !link.cut) else {
            return Faults {
                is_cut: true,
                ..Faults::default()
            };
        };

        let usual = &world.settings().link;
        let latency_us = typical_us(link.settings.latency);
        let is_slow = latency_us >= typical_us(usual.latency).saturating_mul(SLOW_FACTOR);
        let is_lossy = link.settings.loss_ppm > usual.loss_ppm.min(NOTABLE_LOSS_PPM - 1);
        Faults {
            is_cut: false,
            is_clogged: link.clogged,
            is_flapping: link.flaps.is_some(),
            loss_ppm: if is_lossy { link.settings.loss_ppm } else { 0 },
            slow_us: if is_slow { latency_us } else { 0 },
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FaultKind {
    Cut,
    Clogged,
    Flapping,
    Lossy,
    Slow,
}

impl FaultKind {
    const BY_SEVERITY: [FaultKind; 5] = [
        FaultKind::Cut,
        FaultKind::Clogged,
        FaultKind::Flapping,
        FaultKind::Lossy,
        FaultKind::Slow,
    ];

    /// Returns how much of this fault a direction has. It is 0 if the direction is free of it.
    fn amount(self, faults: Faults) -> u64 {
        match self {
            FaultKind::Cut => faults.is_cut.into(),
            FaultKind::Clogged => faults.is_clogged.into(),
            FaultKind::Flapping => faults.is_flapping.into(),
            FaultKind::Lossy => faults.loss_ppm.into(),
            FaultKind::Slow => faults.slow_us,
        }
    }

    fn describe(self, amount: u64) -> String {
        match self {
            FaultKind::Cut => t!("cluster-cut").to_owned(),
            FaultKind::Clogged => t!("cluster-clogged").to_owned(),
            FaultKind::Flapping => t!("cluster-flapping").to_owned(),
            FaultKind::Lossy => t!("cluster-loss", share = Percent(amount as u32)),
            FaultKind::Slow => t!("cluster-slow", latency = duration(amount)),
        }
    }
}

/// Returns the median of a delay.
fn typical_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        DistributionShape::Uniform => u64::midpoint(delay.min_us, delay.max_us),
        DistributionShape::LogNormal => delay.min_us.saturating_mul(delay.max_us).isqrt(),
    }
}

/// Returns the route of a direction that is cut, which runs beside the one that still works.
pub(super) fn blocked_route(route: Route, font: f64) -> Route {
    // Servers are closer on the right of the picture, so it swerves to the left if it can.
    let has_room = route.at(0.5).x > 5.0 * font;
    let is_downward = route.at(1.0).y > route.at(0.0).y;
    route.bent(if is_downward == has_room { 1.3 } else { -1.3 } * font)
}

/// Returns the position of the bar on a blocked route. It is near the receiver, so that even a short
/// link has room for the arrow and a message.
pub(super) fn one_way_bar(route: Route, ends: [RoundedBox; 2]) -> f64 {
    route.free_span(RoundedBox::default(), ends).at(ONE_WAY_BAR)
}

/// The prominence of a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Emphasis {
    /// A wall shows that the link is cut.
    Walled,
    /// Nothing draws attention to the link.
    Idle,
    /// A follower hears from its leader over the link, or the scenario is a challenge.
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
            if offers_all
                || link.shows_fault()
                || !matches!(link.emphasis, Emphasis::Idle | Emphasis::Walled)
            {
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

    /// Describes one kind of fault, if the link has it. Where the directions differ, names the worse.
    fn fault_text(&self, kind: FaultKind) -> Option<String> {
        let (a, b) = self.ends;
        let [forward, reverse] = self.faults.map(|faults| kind.amount(faults));
        match forward.cmp(&reverse) {
            Ordering::Equal if forward == 0 => None,
            Ordering::Equal => Some(kind.describe(forward)),
            Ordering::Greater => Some(format!("S{a}→S{b} {}", kind.describe(forward))),
            Ordering::Less => Some(format!("S{b}→S{a} {}", kind.describe(reverse))),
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
        // A link through a wall is drawn without faults, because the wall shows the cut.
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
    let half = line.section(0.0, (0.5 - 3.5 / line.length()).max(0.1));
    drawing.path("line", &half.path(), None);
    drawing.path("stop", &half.bar(1.1 * font), None);
}

/// Draws a link that is cut only in the direction of `route`, as an arrow that runs into a bar.
/// Messages in the other direction pass beside the bar.
fn draw_one_way(drawing: &mut Drawing, route: Route, ends: [RoundedBox; 2], font: f64) {
    let route = blocked_route(route, font);
    let start = route.free_span(RoundedBox::default(), ends).start;
    let blocked = route.section(start, one_way_bar(route, ends));
    drawing.path("line", &blocked.path(), None);
    drawing.path("stop", &blocked.bar(1.1 * font), None);

    let arrow = blocked.section(0.0, 1.0 - 2.5 / blocked.length());
    drawing.path("tip", &arrow.arrowhead(0.55 * font), None);
}

/// Returns a wavy path, which makes a slow link look longer than the others.
fn wave(line: Route, font: f64) -> String {
    let corners = line.zigzag(0.75 * font, 0.35 * font);
    let mut path = polyline([corners[0]], false);
    for pair in corners[1..].windows(2) {
        path += &curve_to(pair[0], pair[0].lerp(pair[1], 0.5));
    }
    path
}

/// Names the most serious fault of each faulty link, if they are few and there is room.
pub(super) fn fault_labels(cx: &Context<'_>, links: &[LinkView]) -> Option<SvgPart> {
    let layout = cx.layout;

    // A one-way cut needs no label here, because the sender's status line names it.
    let faulty: Vec<&LinkView> = links
        .iter()
        .filter(|link| link.shows_fault() && !link.is_one_way())
        .collect();
    if !(1..=MAX_LABELS).contains(&faulty.len()) || !cx.options.arrows.is_empty() {
        return None;
    }

    // The bars of the cuts must stay visible.
    let mut taken: Vec<RoundedBox> = layout.obstacles().collect();
    for link in faulty.iter().filter(|link| link.is_cut_both_ways()) {
        let middle = link.route(layout).at(0.5);
        taken.push(RoundedBox::disc(middle, 0.6 * layout.font));
    }

    let mut drawing = Drawing::default();
    let size = layout.small_font();
    for link in faulty {
        // Two bars explain themselves, and a narrow picture needs its room for the messages.
        if layout.is_narrow() && link.is_cut_both_ways() {
            continue;
        }

        let Some(words) = link.worst_fault_text() else {
            continue;
        };
        let width = text::width(&words, size) + 0.8 * size;
        let plate = RoundedBox::new(ORIGIN, width, 1.4 * size, 3.0);
        if let Some(plate) = free_place(plate, link.route(layout), &taken, layout.status_left) {
            plate.draw(&mut drawing, "behind");
            let line = TextBox::centered(plate.center, size, plate.width - 4.0);
            line.draw(&mut drawing, "note", &words);
            taken.push(plate);
        }
    }
    Some(SvgPart::decorative("faults", "link-faults", drawing))
}

/// Moves `plate` to a place near the middle of `route` that is not `taken`, and is left of `right`.
pub(super) fn free_place(
    plate: RoundedBox,
    route: Route,
    taken: &[RoundedBox],
    right: f64,
) -> Option<RoundedBox> {
    let half = plate.width / 2.0;
    let places = LABEL_POSITIONS.map(|position| {
        let mut at = route.at(position);
        at.x = at.x.min(right - half).max(half + 2.0);
        plate.at(at)
    });
    places
        .into_iter()
        .find(|place| taken.iter().all(|other| place.gap(*other) >= 0.0))
}
