//! Draws a hypothetical state over the cluster view, such as failed servers, cut links and the
//! resulting quorums. It lets the user preview failures without changing the run.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::ServerId;

use super::layout::ClusterLayout;
use super::{DrawOptions, SvgPart};
use crate::markup::svg::{Drawing, polyline};
use crate::markup::term_colours;

/// A hypothetical cluster state, drawn in place of the actual one.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct WhatIfOverlay {
    /// Servers to draw as down. All others are drawn as up.
    pub down: Vec<ServerId>,
    /// Servers to draw as leaders, in place of the actual ones.
    pub leaders: Option<Vec<ServerId>>,
    /// Labels that replace the servers' roles.
    pub labels: Vec<(ServerId, String)>,
    /// Sets of servers to outline as quorums.
    pub quorums: Vec<Vec<ServerId>>,
    /// Whether the quorums are unsafe and should be drawn as an error.
    pub is_unsafe: bool,
    /// Whether to draw the servers' logs.
    pub shows_logs: bool,
    /// Directed links whose state is inverted: cut if they actually work, and vice versa.
    pub toggled_links: Vec<(ServerId, ServerId)>,
}

impl DrawOptions<'_> {
    /// Returns whether the link from `from` to `to` is cut, taking the overlay into account.
    pub(super) fn is_cut(&self, world: &ScenarioWorld, from: ServerId, to: ServerId) -> bool {
        let is_cut = world.link(from, to).is_some_and(|link| link.cut);
        let is_toggled = |overlay: &WhatIfOverlay| overlay.toggled_links.contains(&(from, to));
        is_cut != self.what_if.is_some_and(is_toggled)
    }
}

/// Draws an outline around each quorum of the overlay.
pub(super) fn quorum_outlines(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<SvgPart> {
    let Some(overlay) = options.what_if else {
        return Vec::new();
    };
    let term = world.leader().and_then(|id| world.host(id));
    let term = term.map_or(raftworks_sim::Term(0), |host| host.node().term());
    let unsafe_class = if overlay.is_unsafe { " is-wrong" } else { "" };
    let class = ["needed ", &term_colours::term_class(term), unsafe_class].concat();
    let outline = |(index, servers): (usize, &Vec<ServerId>)| {
        let centres = servers.iter().map(|id| layout.server(*id).0);
        let stroke_width = 2.0 * (layout.radius + 14.0 * layout.scale);
        let mut drawing = Drawing::default();
        drawing.path("around", &polyline(centres, true), Some(stroke_width));
        let key = match index {
            0 => "needed".to_owned(),
            _ => format!("needed-{index}"),
        };
        SvgPart::decorative(&key, &class, drawing.into_markup())
    };
    let sets = overlay.quorums.iter().filter(|set| !set.is_empty());
    sets.enumerate().map(outline).collect()
}
