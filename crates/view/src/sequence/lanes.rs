//! Draws the background of the sequence diagram: the time axis, a horizontal line (a *lane*) for
//! each server and client, and each server's role over time.

use raftworks_scenario::RoleChange;
use raftworks_sim::{Role, Time};

use super::axis::draw_axis;
use super::display_list::{DisplayList, Paint, ShapeStyle};
use super::{Highlight, Plot, term_paint};
use crate::selection::{Selection, lane_of};
use crate::t;

pub(super) fn draw(list: &mut DisplayList, plot: &Plot<'_>, highlight: Highlight, now: Time) {
    draw_axis(list, plot.window);
    for (lane, y) in plot.lanes() {
        let height = plot.row_height();
        if highlight.selection == Selection::from_lane(lane, plot.run.server_lanes()) {
            let band = ShapeStyle::fill(0, Paint::Soft, 100);
            list.rect(band, [0.0, y - height / 2.0, plot.width, height]);
        }
        list.line(
            ShapeStyle::stroke(1, Paint::Line, 10, 100),
            [0.0, y, plot.width, y],
        );
    }
    draw_roles(list, plot, now);
}

/// Draws each server's role as a bar along its lane: thick for a leader, medium for a candidate,
/// thin for a follower, and dashed while the server is down.
fn draw_roles(list: &mut DisplayList, plot: &Plot<'_>, now: Time) {
    let index = plot.event_index;
    let mut open: Vec<Option<RoleChange>> = Vec::new();
    let end_of_window = plot.window.from + plot.window.span;
    for change in index.role_changes().iter() {
        if change.time.0 as f64 > end_of_window {
            break;
        }
        let lane = lane_of(change.server);
        if open.len() <= lane {
            open.resize(lane + 1, None);
        }
        if let Some(before) = open[lane].replace(*change) {
            draw_role_span(list, plot, &before, plot.x_at(change.time));
        }
    }
    let end = plot.x_at(plot.run.frontier_time().max(now)).min(plot.width);
    for change in open.into_iter().flatten() {
        draw_role_span(list, plot, &change, end);
    }
}

fn draw_role_span(list: &mut DisplayList, plot: &Plot<'_>, change: &RoleChange, to: f64) {
    let from = plot.x_at(change.time);
    let (left, right) = (from.max(0.0), to.min(plot.width));
    let Some(y) = plot.y_of(lane_of(change.server)) else {
        return;
    };
    if right < 0.0 || left >= plot.width || right - left < 0.3 {
        return;
    }
    let paint = term_paint(change.term.0);
    let (height, percent) = match change.role {
        None => {
            let eraser = ShapeStyle::stroke(2, Paint::Surface, 30, 100);
            list.line(eraser, [left, y, right, y]);
            list.line(
                ShapeStyle::stroke(3, Paint::Muted, 12, 80).dashed(),
                [left, y, right, y],
            );
            return;
        }
        Some(Role::Leader) => (13.0, 100),
        Some(Role::Candidate | Role::PreCandidate) => (5.0, 70),
        Some(Role::Follower) => (2.6, 60),
    };
    let percent = if change.paused { percent / 3 } else { percent };
    list.rect(
        ShapeStyle::fill(2, paint, percent),
        [left, y - height / 2.0, right - left, height],
    );
    let wide = right - left > 96.0 && !change.paused;
    if change.role == Some(Role::Leader) && wide {
        let text = t!("sequence-leads", term = change.term);
        list.label(Paint::Surface, left + 6.0, y + 4.0, text);
    }
}
