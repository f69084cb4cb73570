//! The what-if overlay, with which a lab shows hypothetical failures and quorums in the cluster
//! view.

use raftworks_sim::{ServerId, World};

use super::layout::Layout;
use super::svg::{Drawing, path_through};
use super::{Look, Part};

/// A hypothetical cluster state, drawn in place of the actual one.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Imagined {
    /// Servers to draw as down. All others are drawn as up.
    pub off: Vec<ServerId>,
    /// Labels that replace the servers' roles.
    pub labels: Vec<(ServerId, String)>,
    /// Sets of servers to outline as quorums.
    pub together: Vec<Vec<ServerId>>,
    /// Whether the quorums are unsafe and should be drawn as an error.
    pub is_wrong: bool,
    /// Directed links whose state is inverted: cut if they actually work, and vice versa.
    pub links: Vec<(ServerId, ServerId)>,
}

impl Look<'_> {
    /// Returns whether the link from `from` to `to` is cut, taking the overlay into account.
    pub(super) fn is_cut(&self, world: &World, from: ServerId, to: ServerId) -> bool {
        let is_cut = world.link(from, to).is_some_and(|link| link.cut);
        let turned = |imagined: &Imagined| imagined.links.contains(&(from, to));
        is_cut != self.what_if.is_some_and(turned)
    }
}

/// Draws an outline around each quorum of the overlay.
pub(super) fn together(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Part> {
    let Some(imagined) = look.what_if else {
        return Vec::new();
    };
    let term = world.leader().and_then(|id| world.host(id));
    let term = term.map_or(raftworks_sim::Term(0), |host| host.node().term());
    let wrong = if imagined.is_wrong { " is-wrong" } else { "" };
    let class = ["needed ", &crate::term_class(term), wrong].concat();
    let around = |(place, servers): (usize, &Vec<ServerId>)| {
        let places = servers.iter().map(|id| layout.server(*id).0);
        let wide = 2.0 * (layout.radius + 14.0 * layout.scale);
        let mut drawing = Drawing::default();
        drawing.path("around", &path_through(places, true), Some(wide));
        let key = match place {
            0 => "needed".to_owned(),
            _ => format!("needed-{place}"),
        };
        Part::drawn(&key, &class, drawing.into_text())
    };
    let sets = imagined.together.iter().filter(|set| !set.is_empty());
    sets.enumerate().map(around).collect()
}
