//! Static elements between the servers in the cluster view: links, the partition line, and arrows
//! for the messages that led to a violation.

use std::fmt::Write as _;

use raftworks_sim::{Host, Role, ServerId, World};

use super::sides::sides;
use super::svg::{Anchor, Drawing, path_through};
use super::{Layout, Look, Moves, Part, Point};
use crate::pointed::Pointed;
use crate::{Selection, diagram::lane_of, words};

/// The state of a link that affects how it is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LinkView {
    pub(super) ends: (ServerId, ServerId),
    /// Whether the link is cut in the forward and in the reverse direction.
    is_cut: (bool, bool),
    /// Whether the link works and has a leader or candidate at one end.
    used: bool,
    chosen: bool,
}

/// Returns the links to draw. Large clusters omit links that are idle, intact and not selected, to
/// avoid clutter.
pub(super) fn links(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<LinkView> {
    let hosts = world.hosts();
    let busy = |host: &Host| host.node().role() != Role::Follower;
    let mut links = Vec::new();
    for (place, a) in hosts.iter().enumerate() {
        for b in &hosts[place + 1..] {
            let there = look.is_cut(world, a.id(), b.id());
            let back = look.is_cut(world, b.id(), a.id());
            let works = a.is_up() && b.is_up() && !there && !back;
            links.push(LinkView {
                ends: (a.id(), b.id()),
                is_cut: (there, back),
                used: works && (busy(a) || busy(b)) && look.arrows.is_empty(),
                chosen: look.selection == Selection::Link(a.id(), b.id()),
            });
        }
    }
    if !layout.labels_all() {
        links.retain(|link| link.used || link.chosen || link.is_cut != (false, false));
    }
    links
}

impl LinkView {
    pub(super) fn draw(&self, layout: &Layout) -> Part {
        let ((a, b), (there, back)) = (self.ends, self.is_cut);
        let mut class = "link".to_owned();
        let states = [
            (self.used, " used"),
            (there && back, " cut"),
            (there != back, " one-way"),
            (self.chosen, " chosen"),
        ];
        for (_, name) in states.into_iter().filter(|(so, _)| *so) {
            class.push_str(name);
        }
        let (from, to) = ends_of_link(layout, a, b);
        let mut drawing = Drawing::default();
        drawing.line("line", from, to);
        if there != back {
            // The arrow points along the direction that still works.
            let (from, to) = if there { (to, from) } else { (from, to) };
            let tip = from.towards(to, 0.55);
            arrow_head(&mut drawing, "arrow", tip, from, layout.scale);
        }
        Part {
            key: format!("link-{a}-{b}"),
            class,
            name: words::link_name(a, b, there, back),
            selection: Selection::Link(a, b),
            of: Pointed::between(lane_of(a), lane_of(b)).to_string(),
            inside: drawing.into_text(),
            moves: Moves::Never,
        }
    }
}

fn ends_of_link(layout: &Layout, a: ServerId, b: ServerId) -> (Point, Point) {
    let (from, to) = (layout.server(a).0, layout.server(b).0);
    let gap = (layout.radius + 11.0 * layout.scale) / from.distance(to).max(1.0);
    let gap = gap.min(0.5);
    (from.towards(to, gap), to.towards(from, gap))
}

/// Draws an arrowhead at `tip` that points away from `from`.
fn arrow_head(drawing: &mut Drawing, class: &str, tip: Point, from: Point, scale: f64) {
    let length = from.distance(tip).max(1.0);
    let (ux, uy) = ((tip.x - from.x) / length, (tip.y - from.y) / length);
    let (long, wide) = (10.0 * scale, 6.0 * scale);
    let foot = tip.plus(-ux * long, -uy * long);
    let corners = [
        tip,
        foot.plus(-uy * wide, ux * wide),
        foot.plus(uy * wide, -ux * wide),
    ];
    drawing.path(class, &path_through(corners, true), None);
}

/// Draws the partition line, if there are exactly two sides and each is contiguous on the ring.
pub(super) fn cut(world: &World, layout: &Layout) -> Option<Part> {
    let sides = sides(world);
    let count = sides.len();
    let first = sides.first()?;
    let second = sides.iter().find(|side| *side != first)?;
    if sides.iter().any(|side| side != first && side != second) {
        return None;
    }
    let changes = (0..count).filter(|&place| sides[place] != sides[(place + 1) % count]);
    let changes: Vec<usize> = changes.collect();
    let [one, other] = changes.as_slice() else {
        return None;
    };
    let [from, middle, to] = layout.cut_line(*one, *other);
    let mut path = path_through([from], false);
    let number = crate::fixed::tenths;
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
    Some(Part::drawn("partition", "cut-line", drawing.into_text()))
}

/// Draws an arrow for each message that led to a violation.
pub(super) fn arrows(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Part> {
    let all = look.arrows.iter().enumerate();
    all.map(|(place, (from, to, label, guilty))| {
        let (near, tip) = ends_of_link(layout, *from, *to);
        let k = layout.scale;
        let foot = tip.towards(near, (9.0 * k / near.distance(tip).max(1.0)).min(1.0));
        let mut drawing = Drawing::default();
        drawing.line("vote", near, foot);
        arrow_head(&mut drawing, "vote-tip", tip, near, k);
        if !label.is_empty() && !layout.narrow {
            let (middle, size) = (near.towards(tip, 0.5), (15.0 * k).max(13.0));
            let half = label.chars().count() as f64 * size * 0.29 + 8.0;
            let corner = middle.plus(-half, -size * 0.8);
            drawing.rectangle("behind", corner, (2.0 * half, size * 1.6), 6.0);
            let line = middle.plus(0.0, size * 0.35);
            drawing.text("vote-word", line, size, Anchor::Middle, label);
        }
        let term = world.host(*from).map(|host| host.node().term());
        let term = crate::term_class(term.unwrap_or_default());
        let guilty = if *guilty { " guilty" } else { "" };
        let class = ["led-there ", &term, guilty].concat();
        Part::drawn(&format!("arrow-{place}"), &class, drawing.into_text())
    })
    .collect()
}
