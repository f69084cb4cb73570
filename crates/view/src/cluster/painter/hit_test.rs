//! Finds what is under the pointer in the picture that was painted last.

use raftworks_sim::ServerId;

use super::{Painter, View};
use crate::cluster::geometry::RoundedBox;
use crate::cluster::layout::{CardOwner, Layout};
use crate::cluster::links::Emphasis;
use crate::cluster::{LogScroll, logs};
use crate::markup::svg::Point;
use crate::selection::Selection;
use crate::timeline::Pacer;

/// The distance by which a click may miss a lane, in pixels.
const LANE_REACH: f64 = 2.0;
/// The factor by which an idle or walled link counts as farther from the pointer.
const HIDDEN_LINK_PENALTY: f64 = 1.5;

struct Target {
    selection: Selection,
    distance: f64,
}

impl Painter {
    /// Returns what a click selects. Messages and links may be missed by `reach` pixels.
    pub fn selection_at(&self, pacer: &Pacer, at: Point, reach: f64) -> Selection {
        let pointer = RoundedBox::disc(at, 0.0);
        let bodies = self.body_targets(pacer, pointer);
        let links = self.link_targets(at);
        let lanes = self.server_targets(pointer, Layout::lane);

        // Links end at the servers and run under the messages. A body (a server, card or message)
        // wins if the click is close to it, and gets a second chance if no link is within reach.
        nearest(&bodies, reach / 2.0)
            .or_else(|| nearest(&links, reach))
            .or_else(|| nearest(&bodies, reach))
            .or_else(|| nearest(&lanes, LANE_REACH))
            .unwrap_or_default()
    }

    /// Returns the nearest link within `reach` pixels, even if something else is nearer.
    pub fn link_at(&self, at: Point, reach: f64) -> Option<Selection> {
        nearest(&self.link_targets(at), reach)
    }

    fn server_targets(
        &self,
        pointer: RoundedBox,
        area: fn(&Layout, ServerId) -> RoundedBox,
    ) -> Vec<Target> {
        self.layout
            .seating
            .order
            .iter()
            .map(|&id| Target {
                selection: Selection::Server(id),
                distance: area(&self.layout, id).gap(pointer),
            })
            .collect()
    }

    fn body_targets(&self, pacer: &Pacer, pointer: RoundedBox) -> Vec<Target> {
        let mut targets = self.server_targets(pointer, Layout::server);

        for card in &self.layout.cards {
            if let CardOwner::Clients { first, .. } = card.owner {
                targets.push(Target {
                    selection: Selection::Client(first),
                    distance: card.area.gap(pointer),
                });
            }
        }

        for shown in pacer.messages().filter(|shown| shown.loss.is_none()) {
            let id = shown.message.id;
            if let Some(flight) = self.flights.iter().find(|flight| flight.id == id) {
                targets.push(Target {
                    selection: Selection::Message(id),
                    distance: flight.course.area(shown.progress).gap(pointer),
                });
            }
        }
        targets
    }

    fn link_targets(&self, at: Point) -> Vec<Target> {
        let mut targets = Vec::new();
        for item in &self.items {
            let Some(View::Link(link)) = &item.view else {
                continue;
            };
            let (a, b) = link.ends;
            let mut distance = self.layout.link(a, b).distance_to(at);

            // A link that the user cannot see must not take a tap that was meant for a lane.
            if matches!(link.emphasis, Emphasis::Walled | Emphasis::Idle) {
                distance *= HIDDEN_LINK_PENALTY;
            }
            targets.push(Target {
                selection: Selection::Link(a, b),
                distance,
            });
        }
        targets
    }

    /// Returns how a click on the heading of the logs moves them, or `None` for a click elsewhere.
    pub fn scroll_at(&self, at: Point, reach: f64) -> Option<LogScroll> {
        let pointer = RoundedBox::disc(at, 0.0);
        if self.window.is_pinned && logs::follow_button(&self.layout).gap(pointer) <= reach {
            return Some(LogScroll::Follow);
        }

        let slider = logs::slider(&self.layout);
        if self.column_width_at(at).is_none() || slider.gap(pointer) > 0.0 {
            return None;
        }
        let pages = if at.x < slider.center.x { -1 } else { 1 };
        Some(LogScroll::Pages(pages))
    }

    /// Returns the width of a column if `at` is over logs that can be moved.
    pub fn column_width_at(&self, at: Point) -> Option<f64> {
        // Indexes start at 1, so a window that starts there and shows the end has nowhere to go.
        let logs_fit = self.window.max_first <= 1;
        if logs_fit {
            return None;
        }

        let is_over_logs = at.x >= self.layout.logs_left;
        is_over_logs.then(|| self.layout.logs_width() / self.window.columns as f64)
    }
}

fn nearest(targets: &[Target], reach: f64) -> Option<Selection> {
    let target = targets
        .iter()
        .min_by(|a, b| a.distance.total_cmp(&b.distance))?;
    (target.distance <= reach).then_some(target.selection)
}
