//! Draws the lines between the servers in the cluster view: the network links and, after a property
//! is violated, arrows for the messages that led to the violation.

use std::cmp::Ordering;

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::notation::Percent;
use raftworks_sim::{DelayDistribution, DistributionShape, Host, Link, Role, ServerId};

use super::partitions::sides;
use super::{ClusterLayout, DrawOptions, Motion, SvgPart};
use crate::i18n::duration;
use crate::markup::svg::{Anchor, Drawing, Point, curve_to, polyline, text_width};
use crate::markup::term_colours;
use crate::selection::hover::HoverTarget;
use crate::selection::{Selection, lane_of};
use crate::t;

/// Multiple of the cluster's configured latency from which a link counts as slow.
const SLOW_FACTOR: u64 = 2;
/// Probability of loss from which a link is drawn as lossy even if all links are, in parts per million.
const NOTABLE_LOSS_PPM: u32 = 50_000;
/// Maximum number of faulty links that are labelled.
const MAX_LABELS: usize = 6;

/// The state of a link that affects how it is drawn. Each pair holds the forward and the reverse
/// direction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LinkView {
    pub(super) ends: (ServerId, ServerId),
    pub(super) is_cut: (bool, bool),
    pub(super) is_flapping: (bool, bool),
    /// Probability of loss, in parts per million, in each direction that loses more messages than
    /// the cluster's setting, or at least [`NOTABLE_LOSS_PPM`].
    pub(super) loss_ppm: (Option<u32>, Option<u32>),
    /// Typical latency in each direction that is slow.
    pub(super) slow_us: (Option<u64>, Option<u64>),
    /// Whether to label the link with its most serious fault.
    pub(super) has_label: bool,
    /// Whether the link works and has a leader or candidate at one end.
    pub(super) is_active: bool,
    pub(super) is_selected: bool,
}

/// Returns the links to draw. Those that cross a partition are omitted, and in the largest clusters
/// and among arcs also those that are idle and healthy. A selected link is always drawn.
pub(super) fn links(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<LinkView> {
    if !layout.details.contains(Details::NETWORK) {
        return Vec::new();
    }
    let hosts = world.hosts();
    let sides = sides(world);
    let mut links = Vec::new();
    for (index, a) in hosts.iter().enumerate() {
        for b in &hosts[index + 1..] {
            let link = LinkView::new(world, options, a, b);
            let crosses_partition = sides[lane_of(a.id())] != sides[lane_of(b.id())];
            if link.is_selected || !crosses_partition {
                links.push(link);
            }
        }
    }
    let has_few_faults = links.iter().filter(|link| link.is_faulty()).count() <= MAX_LABELS;
    let has_arcs = layout.rows.as_ref().is_some_and(|rows| !rows.is_triangle);
    if !layout.labels_all() || has_arcs {
        links.retain(|link| {
            let is_notable = link.is_cut != (false, false) || (has_few_faults && link.is_faulty());
            link.is_selected || link.is_active || is_notable
        });
    }
    let mut labels: Vec<LinkLabel> = Vec::new();
    for link in &mut links {
        let mut arrows = options.violation_arrows.iter();
        let has_arrow = arrows.any(|&(from, to, ..)| link.ends == (from.min(to), from.max(to)));
        if (has_few_faults || link.is_selected)
            && !has_arrow
            && let Some(label) = link.label(layout)
            && !labels.iter().any(|other| label.overlaps(other))
        {
            link.has_label = true;
            labels.push(label);
        }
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
    fn new(world: &ScenarioWorld, options: &DrawOptions<'_>, a: &Host, b: &Host) -> LinkView {
        let ends = (a.id(), b.id());
        let is_cut = (
            super::partitions::is_cut(world, a.id(), b.id()),
            super::partitions::is_cut(world, b.id(), a.id()),
        );
        // The other faults of a direction do not matter while it is cut.
        let forward = world.link(a.id(), b.id()).filter(|_| !is_cut.0);
        let reverse = world.link(b.id(), a.id()).filter(|_| !is_cut.1);
        let threshold_us = typical_us(world.settings().link.latency).saturating_mul(SLOW_FACTOR);
        let slow_us = |link: &Link| {
            let latency_us = typical_us(link.settings.latency);
            (latency_us >= threshold_us.max(1)).then_some(latency_us)
        };
        let usual_loss_ppm = world.settings().link.loss_ppm.min(NOTABLE_LOSS_PPM - 1);
        let loss_ppm =
            |link: &Link| Some(link.settings.loss_ppm).filter(|ppm| *ppm > usual_loss_ppm);
        let is_flapping = |link: &Link| link.flaps.is_some();
        let is_busy = |host: &Host| host.node().role() != Role::Follower;
        let works = a.is_up() && b.is_up() && is_cut == (false, false);
        LinkView {
            ends,
            is_cut,
            is_flapping: (
                forward.is_some_and(is_flapping),
                reverse.is_some_and(is_flapping),
            ),
            loss_ppm: (forward.and_then(loss_ppm), reverse.and_then(loss_ppm)),
            slow_us: (forward.and_then(slow_us), reverse.and_then(slow_us)),
            has_label: false,
            is_active: works && (is_busy(a) || is_busy(b)) && options.violation_arrows.is_empty(),
            is_selected: options.selection == Selection::Link(a.id(), b.id()),
        }
    }

    fn is_slow(&self) -> bool {
        self.slow_us != (None, None)
    }

    fn is_faulty(&self) -> bool {
        self.is_cut != (false, false)
            || self.is_flapping != (false, false)
            || self.loss_ppm != (None, None)
            || self.is_slow()
    }

    /// Describes a fault with its direction, unless both directions are equally affected. If they
    /// differ, describes the worse one.
    fn directed<T: Ord>(
        &self,
        (forward, reverse): (Option<T>, Option<T>),
        describe: impl Fn(T) -> String,
    ) -> Option<String> {
        let (a, b) = self.ends;
        match forward.cmp(&reverse) {
            Ordering::Equal => forward.map(describe),
            Ordering::Greater => Some(format!("S{a}→S{b} {}", describe(forward?))),
            Ordering::Less => Some(format!("S{b}→S{a} {}", describe(reverse?))),
        }
    }

    fn flag_text(&self, (forward, reverse): (bool, bool), word: &str) -> Option<String> {
        self.directed((forward.then_some(()), reverse.then_some(())), |()| {
            word.to_owned()
        })
    }

    fn flapping_text(&self) -> Option<String> {
        self.flag_text(self.is_flapping, t!("cluster-flapping"))
    }

    fn loss_text(&self) -> Option<String> {
        self.directed(self.loss_ppm, |ppm| {
            t!("cluster-loss", share = Percent(ppm))
        })
    }

    fn latency_text(&self) -> Option<String> {
        self.directed(self.slow_us, duration)
    }

    /// Lays out the name of the most serious fault. Returns `None` if the link is healthy, or if
    /// there is no room.
    fn label(&self, layout: &ClusterLayout) -> Option<LinkLabel> {
        if !self.is_faulty() {
            return None;
        }
        let text = self
            .flag_text(self.is_cut, t!("cluster-cut"))
            .or_else(|| self.flapping_text())
            .or_else(|| self.loss_text())
            .or_else(|| self.latency_text())?;
        let size = (12.0 * layout.scale).max(11.0);
        let width = text_width(&text, size) + size;
        if let Some(arc) = layout.arc(self.ends.0, self.ends.1) {
            let mut centre = on_arc(arc, 0.48).offset(0.0, -1.2 * size);
            centre.x = centre.x.max(width / 2.0 + 4.0);
            return (!layout.narrow).then_some(LinkLabel {
                text,
                centre,
                width,
                size,
            });
        }
        let (from, to) = link_endpoints(layout, self.ends.0, self.ends.1);
        // The label would hide most of the link.
        if (to.x - from.x).abs() < width + 16.0 && (to.y - from.y).abs() < 4.0 * size {
            return None;
        }
        let mut centre = from.lerp(to, mark_position(layout, from, to));
        if self.is_cut != (false, false) {
            // Keep the bars visible. The outside of the ring belongs to the servers' labels.
            let (dx, dy) = normal(from, to);
            let reach = dx.abs() * width / 2.0 + dy.abs() * 0.7 * size;
            let distance = reach + 12.0 * layout.scale;
            let [one, other] = [distance, -distance].map(|by| centre.offset(dx * by, dy * by));
            let is_inward = one.distance(layout.centre) < other.distance(layout.centre);
            centre = if is_inward { one } else { other };
        }
        if layout.is_near_label(centre, (width / 2.0, 0.7 * size)) {
            return None;
        }
        Some(LinkLabel {
            text,
            centre,
            width,
            size,
        })
    }

    /// Returns the name for screen readers, which states the cut directions and all other faults.
    fn accessible_name(&self) -> String {
        let (a, b) = self.ends;
        let connection = match self.is_cut {
            (false, false) => t!("cluster-open").to_owned(),
            (true, true) => t!("cluster-cut-both-ways").to_owned(),
            (true, false) => t!("cluster-cut-one-way", from = a, to = b),
            (false, true) => t!("cluster-cut-one-way", from = b, to = a),
        };
        let slow = self
            .latency_text()
            .map(|latency| t!("cluster-slow", latency));
        let states = [
            Some(connection),
            self.flapping_text(),
            self.loss_text(),
            slow,
        ];
        let states: Vec<String> = states.into_iter().flatten().collect();
        t!("cluster-link", a, b, state = states.join(", "))
    }

    pub(super) fn draw(&self, layout: &ClusterLayout) -> SvgPart {
        let (a, b) = self.ends;
        let states = [
            (self.is_active, " used"),
            (self.is_cut == (true, true), " cut"),
            (self.is_cut.0 != self.is_cut.1, " one-way"),
            (self.is_flapping != (false, false), " flapping"),
            (self.loss_ppm != (None, None), " lossy"),
            (self.is_slow(), " slow"),
            (self.is_selected, " chosen"),
        ];
        let mut drawing = Drawing::default();
        self.draw_line(&mut drawing, layout);
        if self.has_label
            && let Some(label) = self.label(layout)
        {
            label.draw(&mut drawing);
        }
        SvgPart {
            key: format!("link-{a}-{b}"),
            class: super::with_states("link".to_owned(), &states),
            accessible_name: self.accessible_name(),
            selection: Selection::Link(a, b),
            hover_target: HoverTarget::between(lane_of(a), lane_of(b)).to_string(),
            markup: drawing.into_markup(),
            motion: Motion::Static,
        }
    }

    /// Draws the link without its label. A direction that is cut ends at a bar.
    fn draw_line(&self, drawing: &mut Drawing, layout: &ClusterLayout) {
        if let Some(arc) = layout.arc(self.ends.0, self.ends.1) {
            return self.draw_arc(drawing, arc);
        }
        let k = layout.scale;
        let (from, to) = link_endpoints(layout, self.ends.0, self.ends.1);
        let mark = from.lerp(to, mark_position(layout, from, to));
        let (dx, dy) = normal(from, to);
        let across = |at: Point, by: f64| at.offset(dx * by * k, dy * by * k);
        let bar = |at: Point| polyline([across(at, -7.0), across(at, 7.0)], false);
        if self.is_cut == (true, true) {
            let stop =
                |end: Point| mark.lerp(end, (7.0 * k / mark.distance(end).max(1.0)).min(1.0));
            let halves = [from, to].map(|end| polyline([end, stop(end)], false));
            drawing.path("line", &halves.concat(), None);
            drawing.path("stop", &[from, to].map(|end| bar(stop(end))).concat(), None);
            return;
        }
        if self.is_slow() {
            drawing.path("line", &wave(from, to, k), None);
        } else {
            drawing.line("line", from, to);
        }
        if self.is_cut.0 != self.is_cut.1 {
            // The sender gets a lane of its own, beside the direction that still works.
            let sender = if self.is_cut.0 { from } else { to };
            let is_outward =
                across(mark, 1.0).distance(layout.centre) > mark.distance(layout.centre);
            let shift = if is_outward { 10.0 } else { -10.0 };
            let (start, stop) = (across(sender, shift), across(mark, shift));
            drawing.path("stop", &(polyline([start, stop], false) + &bar(stop)), None);
        }
    }

    /// Draws the link as an arc. In a direction that is cut, the sender's half ends at a bar.
    fn draw_arc(&self, drawing: &mut Drawing, arc: [Point; 3]) {
        let [from, control, to] = arc;
        if self.is_cut == (false, false) {
            let path = polyline([from], false) + &curve_to(control, to);
            return drawing.path("line", &path, None);
        }
        for (end, stop, is_cut) in [(from, 0.48, self.is_cut.0), (to, 0.52, self.is_cut.1)] {
            let stop = on_arc(arc, stop);
            let half = polyline([end], false) + &curve_to(end.lerp(control, 0.48), stop);
            drawing.path("line", &half, None);
            if is_cut {
                let bar = polyline([stop.offset(-7.0, 0.0), stop.offset(7.0, 0.0)], false);
                drawing.path("stop", &bar, None);
            }
        }
    }
}

/// Returns the point at `fraction` of a quadratic curve, given its start, control point and end.
pub(super) fn on_arc([from, control, to]: [Point; 3], fraction: f64) -> Point {
    let (near, far) = (from.lerp(control, fraction), control.lerp(to, fraction));
    near.lerp(far, fraction)
}

/// The text on a faulty link, and the plate behind it.
struct LinkLabel {
    text: String,
    centre: Point,
    width: f64,
    /// Font size.
    size: f64,
}

impl LinkLabel {
    fn overlaps(&self, other: &LinkLabel) -> bool {
        (self.centre.x - other.centre.x).abs() < f64::midpoint(self.width, other.width)
            && (self.centre.y - other.centre.y).abs() < 1.4 * self.size
    }

    fn draw(&self, drawing: &mut Drawing) {
        let half_height = 0.7 * self.size;
        let corner = self.centre.offset(-self.width / 2.0, -half_height);
        drawing.rectangle(
            "behind",
            corner,
            (self.width, 2.0 * half_height),
            half_height,
        );
        let baseline = self.centre.offset(0.0, 0.35 * self.size);
        drawing.text("note", baseline, self.size, Anchor::Middle, &self.text);
    }
}

/// Returns the position of a link's label or cut, as a fraction of its length.
pub(super) fn mark_position(layout: &ClusterLayout, from: Point, to: Point) -> f64 {
    // Several links can cross in the centre of the ring.
    let is_central = from.lerp(to, 0.5).distance(layout.centre) < 12.0 * layout.scale;
    if is_central { 0.3 } else { 0.5 }
}

/// Returns a unit vector at a right angle to the line between two points.
fn normal(from: Point, to: Point) -> (f64, f64) {
    let length = from.distance(to).max(1.0);
    ((from.y - to.y) / length, (to.x - from.x) / length)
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
