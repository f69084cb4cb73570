//! What a laboratory shows of servers and links, instead of what they do.

use raftworks_sim::{ServerId, World};

use super::layout::Layout;
use super::svg::{Drawing, path_through};
use super::{Look, Part};

/// The cluster as it would be.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Imagined {
    /// Servers that take no part.
    pub off: Vec<ServerId>,
    /// What stands beside servers.
    pub labels: Vec<(ServerId, String)>,
    /// Servers that decide together.
    pub together: Vec<Vec<ServerId>>,
    /// Whether they do harm by it.
    pub is_wrong: bool,
    /// Directions of links that are the other way round: cut where they are open.
    pub links: Vec<(ServerId, ServerId)>,
}

impl Look<'_> {
    /// Whether nothing gets from one server to another.
    pub(super) fn is_cut(&self, world: &World, from: ServerId, to: ServerId) -> bool {
        let is_cut = world.link(from, to).is_some_and(|link| link.cut);
        let turned = |imagined: &Imagined| imagined.links.contains(&(from, to));
        is_cut != self.what_if.is_some_and(turned)
    }
}

/// What is around those who decide together.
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
