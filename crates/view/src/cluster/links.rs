//! Draws the lines between the servers in the cluster view: the network links and, after a property
//! is violated, arrows for the messages that led to the violation.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{DelayDistribution, DistributionShape, Host, Role, ServerId};

use super::partitions::connected_components;
use super::{ClusterLayout, DrawOptions, Motion, SvgPart};
use crate::i18n::duration;
use crate::markup::svg::{Anchor, Drawing, Point, curve_to, polyline, text_width};
use crate::markup::term_colours;
use crate::selection::hover::HoverTarget;
use crate::selection::{Selection, lane_of};
use crate::t;

/// Multiple of the cluster's configured latency from which a link counts as slow.
const SLOW_FACTOR: u64 = 2;
/// Maximum cluster size in which the links across a partition are drawn.
const MAX_SERVERS_WITH_ALL_LINKS: usize = 7;
/// Maximum number of slow links that are labelled with their latency.
const MAX_LATENCY_LABELS: usize = 6;

/// The state of a link that affects how it is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LinkView {
    pub(super) ends: (ServerId, ServerId),
    /// Whether the link is cut in the forward and in the reverse direction.
    pub(super) is_cut: (bool, bool),
    /// Typical latency in the forward and in the reverse direction, if that direction is slow.
    pub(super) slow_us: (Option<u64>, Option<u64>),
    /// Whether to label the link with its latency, if it is slow.
    pub(super) has_label: bool,
    /// Whether the link works and has a leader or candidate at one end.
    pub(super) is_active: bool,
    pub(super) is_selected: bool,
}

/// Returns the links to draw. To avoid clutter, larger clusters omit the links that cross a
/// partition, and the largest also those that are idle and healthy. A selected link is always drawn.
pub(super) fn links(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<LinkView> {
    let hosts = world.hosts();
    let is_busy = |host: &Host| host.node().role() != Role::Follower;
    let threshold_us = typical_us(world.settings().link.latency).saturating_mul(SLOW_FACTOR);
    let slow_us = |from: &Host, to: &Host| {
        let latency_us = typical_us(world.link(from.id(), to.id())?.settings.latency);
        (latency_us >= threshold_us.max(1)).then_some(latency_us)
    };
    let mut links = Vec::new();
    for (index, a) in hosts.iter().enumerate() {
        for b in &hosts[index + 1..] {
            let forward_cut = options.is_cut(world, a.id(), b.id());
            let reverse_cut = options.is_cut(world, b.id(), a.id());
            let works = a.is_up() && b.is_up() && !forward_cut && !reverse_cut;
            links.push(LinkView {
                ends: (a.id(), b.id()),
                is_cut: (forward_cut, reverse_cut),
                slow_us: (
                    slow_us(a, b).filter(|_| !forward_cut),
                    slow_us(b, a).filter(|_| !reverse_cut),
                ),
                has_label: true,
                is_active: works
                    && (is_busy(a) || is_busy(b))
                    && options.violation_arrows.is_empty(),
                is_selected: options.selection == Selection::Link(a.id(), b.id()),
            });
        }
    }
    if links.iter().filter(|link| link.is_slow()).count() > MAX_LATENCY_LABELS {
        for link in &mut links {
            link.has_label = link.is_selected;
        }
    }
    if hosts.len() > MAX_SERVERS_WITH_ALL_LINKS {
        let sides = connected_components(world, options);
        let side = |id: ServerId| sides.get(lane_of(id));
        links.retain(|link| {
            let is_faulty = link.is_cut != (false, false) || (link.is_slow() && link.has_label);
            let is_wanted = layout.labels_all() || link.is_active || is_faulty;
            link.is_selected || (is_wanted && side(link.ends.0) == side(link.ends.1))
        });
    }
    links
}

/// Returns the median of a delay.
fn typical_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        DistributionShape::Uniform => u64::midpoint(delay.min_us, delay.max_us),
        DistributionShape::LogNormal => delay.min_us.saturating_mul(delay.max_us).isqrt(),
    }
}

impl LinkView {
    fn is_slow(&self) -> bool {
        self.slow_us != (None, None)
    }

    /// Describes the latency of a slow link, with the direction unless both are equally slow.
    fn latency_label(&self) -> Option<String> {
        let (a, b) = self.ends;
        let (from, to, latency_us) = match self.slow_us {
            (Some(forward), Some(reverse)) if forward == reverse => return Some(duration(forward)),
            (forward, reverse) if forward >= reverse => (a, b, forward?),
            (_, reverse) => (b, a, reverse?),
        };
        Some(format!("S{from}→S{to} {}", duration(latency_us)))
    }

    pub(super) fn draw(&self, layout: &ClusterLayout) -> SvgPart {
        let ((a, b), (forward_cut, reverse_cut)) = (self.ends, self.is_cut);
        let states = [
            (self.is_active, " used"),
            (forward_cut && reverse_cut, " cut"),
            (forward_cut != reverse_cut, " one-way"),
            (self.is_slow(), " slow"),
            (self.is_selected, " chosen"),
        ];
        let class = super::with_states("link".to_owned(), &states);
        let (from, to) = link_endpoints(layout, a, b);
        let mut drawing = Drawing::default();
        let mut accessible_name = link_name(a, b, forward_cut, reverse_cut);
        if let Some(latency) = self.latency_label() {
            drawing.path("line", &wave(from, to, layout.scale), None);
            accessible_name += &t!("cluster-slow", latency);
            if self.has_label {
                draw_latency(&mut drawing, layout, (from, to), &latency);
            }
        } else {
            drawing.line("line", from, to);
        }
        if forward_cut != reverse_cut {
            // The arrow points along the direction that still works.
            let (from, to) = if forward_cut { (to, from) } else { (from, to) };
            let tip = from.lerp(to, 0.55);
            arrow_head(&mut drawing, "arrow", tip, from, layout.scale);
        }
        SvgPart {
            key: format!("link-{a}-{b}"),
            class,
            accessible_name,
            selection: Selection::Link(a, b),
            hover_target: HoverTarget::between(lane_of(a), lane_of(b)).to_string(),
            markup: drawing.into_markup(),
            motion: Motion::Static,
        }
    }
}

/// Returns a wavy path, which makes a slow link look longer than the others.
fn wave(from: Point, to: Point, scale: f64) -> String {
    let length = from.distance(to).max(1.0);
    let bends = (length / (9.0 * scale)).round().max(2.0);
    let swing = 5.5 * scale / length;
    let (mut dx, mut dy) = ((from.y - to.y) * swing, (to.x - from.x) * swing);
    let mut path = polyline([from], false);
    for bend in 0..bends as u32 {
        let at = |part: f64| from.lerp(to, (f64::from(bend) + part) / bends);
        path += &curve_to(at(0.5).offset(dx, dy), at(1.0));
        (dx, dy) = (-dx, -dy);
    }
    path
}

/// Labels a slow link, unless the label would hide most of it.
fn draw_latency(
    drawing: &mut Drawing,
    layout: &ClusterLayout,
    (from, to): (Point, Point),
    label: &str,
) {
    let size = (12.0 * layout.scale).max(11.0);
    let width = text_width(label, size) + size;
    if (to.x - from.x).abs() < width + 16.0 && (to.y - from.y).abs() < 4.0 * size {
        return;
    }
    // Several links can cross in the centre of the ring.
    let is_central = from.lerp(to, 0.5).distance(layout.centre) < size;
    let at = from.lerp(to, if is_central { 0.3 } else { 0.5 });
    drawing.rectangle(
        "behind",
        at.offset(-width / 2.0, -0.7 * size),
        (width, 1.4 * size),
        0.7 * size,
    );
    drawing.text(
        "note",
        at.offset(0.0, 0.35 * size),
        size,
        Anchor::Middle,
        label,
    );
}

pub(super) fn link_endpoints(layout: &ClusterLayout, a: ServerId, b: ServerId) -> (Point, Point) {
    let (from, to) = (layout.server(a).0, layout.server(b).0);
    let gap = (layout.radius + 11.0 * layout.scale) / from.distance(to).max(1.0);
    let gap = gap.min(0.5);
    (from.lerp(to, gap), to.lerp(from, gap))
}

/// Draws an arrowhead at `tip` that points away from `from`.
fn arrow_head(drawing: &mut Drawing, class: &str, tip: Point, from: Point, scale: f64) {
    let length = from.distance(tip).max(1.0);
    let (ux, uy) = ((tip.x - from.x) / length, (tip.y - from.y) / length);
    let (head_length, half_width) = (10.0 * scale, 6.0 * scale);
    let foot = tip.offset(-ux * head_length, -uy * head_length);
    let corners = [
        tip,
        foot.offset(-uy * half_width, ux * half_width),
        foot.offset(uy * half_width, -ux * half_width),
    ];
    drawing.path(class, &polyline(corners, true), None);
}

/// Draws an arrow for each message that led to a violation.
pub(super) fn violation_arrows(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<SvgPart> {
    let all = options.violation_arrows.iter().enumerate();
    all.map(|(index, (from, to, label, breaks_rule))| {
        let (near, tip) = link_endpoints(layout, *from, *to);
        let k = layout.scale;
        let foot = tip.lerp(near, (9.0 * k / near.distance(tip).max(1.0)).min(1.0));
        let mut drawing = Drawing::default();
        drawing.line("vote", near, foot);
        arrow_head(&mut drawing, "vote-tip", tip, near, k);
        if !label.is_empty() && !layout.narrow {
            let (middle, size) = (near.lerp(tip, 0.5), (15.0 * k).max(13.0));
            let half = label.chars().count() as f64 * size * 0.29 + 8.0;
            let corner = middle.offset(-half, -size * 0.8);
            drawing.rectangle("behind", corner, (2.0 * half, size * 1.6), 6.0);
            let line = middle.offset(0.0, size * 0.35);
            drawing.text("vote-word", line, size, Anchor::Middle, label);
        }
        let term = world.host(*from).map(|host| host.node().term());
        let term = term_colours::term_class(term.unwrap_or_default());
        let breaks_rule = if *breaks_rule { " decisive" } else { "" };
        let class = ["cause-arrow ", &term, breaks_rule].concat();
        SvgPart::decorative(&format!("arrow-{index}"), &class, drawing.into_markup())
    })
    .collect()
}

/// Returns the accessible name of a link, which states the directions that are cut.
fn link_name(a: ServerId, b: ServerId, a_to_b_cut: bool, b_to_a_cut: bool) -> String {
    let state = match (a_to_b_cut, b_to_a_cut) {
        (false, false) => t!("cluster-open").to_owned(),
        (true, true) => t!("cluster-cut-both-ways").to_owned(),
        (true, false) => t!("cluster-cut-one-way", from = a, to = b),
        (false, true) => t!("cluster-cut-one-way", from = b, to = a),
    };
    t!("cluster-link", a, b, state)
}
