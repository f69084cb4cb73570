//! Draws the lines between the servers in the cluster diagram: network links and the boundary of a
//! partition. After an invariant is violated, it also draws arrows for the messages that led to the
//! violation.

use std::fmt::Write as _;

use raftworks_sim::{Host, Role, ServerId, World};

use super::partitions::connected_components;
use super::{ClusterLayout, DrawOptions, Motion, SvgPart};
use crate::markup::svg::{Anchor, Drawing, Point, polyline};
use crate::markup::term_colours;
use crate::selection::hover::HoverTarget;
use crate::selection::{Selection, lane_of};
use crate::t;

/// The state of a link that affects how it is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LinkView {
    pub(super) ends: (ServerId, ServerId),
    /// Whether the link is cut in the forward and in the reverse direction.
    is_cut: (bool, bool),
    /// Whether the link works and has a leader or candidate at one end.
    is_active: bool,
    is_selected: bool,
}

/// Returns the links to draw. Large clusters omit links that are idle, intact and not selected, to
/// avoid clutter.
pub(super) fn links(
    world: &World,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<LinkView> {
    let hosts = world.hosts();
    let is_busy = |host: &Host| host.node().role() != Role::Follower;
    let mut links = Vec::new();
    for (index, a) in hosts.iter().enumerate() {
        for b in &hosts[index + 1..] {
            let forward_cut = options.is_cut(world, a.id(), b.id());
            let reverse_cut = options.is_cut(world, b.id(), a.id());
            let works = a.is_up() && b.is_up() && !forward_cut && !reverse_cut;
            links.push(LinkView {
                ends: (a.id(), b.id()),
                is_cut: (forward_cut, reverse_cut),
                is_active: works
                    && (is_busy(a) || is_busy(b))
                    && options.violation_arrows.is_empty(),
                is_selected: options.selection == Selection::Link(a.id(), b.id()),
            });
        }
    }
    if !layout.labels_all() {
        links.retain(|link| link.is_active || link.is_selected || link.is_cut != (false, false));
    }
    links
}

impl LinkView {
    pub(super) fn draw(&self, layout: &ClusterLayout) -> SvgPart {
        let ((a, b), (forward_cut, reverse_cut)) = (self.ends, self.is_cut);
        let mut class = "link".to_owned();
        let states = [
            (self.is_active, " used"),
            (forward_cut && reverse_cut, " cut"),
            (forward_cut != reverse_cut, " one-way"),
            (self.is_selected, " chosen"),
        ];
        for (_, name) in states.into_iter().filter(|(is_set, _)| *is_set) {
            class.push_str(name);
        }
        let (from, to) = link_endpoints(layout, a, b);
        let mut drawing = Drawing::default();
        drawing.line("line", from, to);
        if forward_cut != reverse_cut {
            // The arrow points along the direction that still works.
            let (from, to) = if forward_cut { (to, from) } else { (from, to) };
            let tip = from.lerp(to, 0.55);
            arrow_head(&mut drawing, "arrow", tip, from, layout.scale);
        }
        SvgPart {
            key: format!("link-{a}-{b}"),
            class,
            accessible_name: link_name(a, b, forward_cut, reverse_cut),
            selection: Selection::Link(a, b),
            hover_target: HoverTarget::between(lane_of(a), lane_of(b)).to_string(),
            markup: drawing.into_markup(),
            motion: Motion::Static,
        }
    }
}

fn link_endpoints(layout: &ClusterLayout, a: ServerId, b: ServerId) -> (Point, Point) {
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

/// Draws the partition line, if there are exactly two sides and each is contiguous on the ring.
pub(super) fn partition_line(world: &World, layout: &ClusterLayout) -> Option<SvgPart> {
    let sides = connected_components(world);
    let count = sides.len();
    let first = sides.first()?;
    let second = sides.iter().find(|side| *side != first)?;
    if sides.iter().any(|side| side != first && side != second) {
        return None;
    }
    let changes = (0..count).filter(|&index| sides[index] != sides[(index + 1) % count]);
    let changes: Vec<usize> = changes.collect();
    let [one, other] = changes.as_slice() else {
        return None;
    };
    let [from, middle, to] = layout.partition_curve(*one, *other);
    let mut path = polyline([from], false);
    let number = crate::markup::number::tenths;
    let _ = write!(
        path,
        "Q{} {} {} {}",
        number(middle.x),
        number(middle.y),
        number(to.x),
        number(to.y)
    );
    let mut drawing = Drawing::default();
    drawing.path("partition", &path, None);
    Some(SvgPart::decorative(
        "partition",
        "cut-line",
        drawing.into_markup(),
    ))
}

/// Draws an arrow for each message that led to a violation.
pub(super) fn violation_arrows(
    world: &World,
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
