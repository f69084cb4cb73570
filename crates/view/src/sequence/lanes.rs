//! Draws the background of the sequence diagram: the time axis, a horizontal line (a *lane*) for
//! each server and client, and each server's role over time.

use raftworks_scenario::RoleChange;
use raftworks_sim::{Role, Time};

use super::axis::draw_axis;
use super::display_list::{DisplayList, Layer, Paint, Rect, ShapeStyle};
use super::{Highlight, Plot, term_paint};
use crate::selection::{Selection, lane_of};
use crate::t;

const MIN_BAR_WIDTH: f64 = 0.3;
/// Width that a leader's bar must exceed to get a label, in pixels.
const MIN_WIDTH_FOR_LABEL: f64 = 96.0;
/// Offset of that label from the left end of the bar, and of its baseline from the lane, in pixels.
const LABEL_INDENT: f64 = 6.0;
const BASELINE_OFFSET: f64 = 4.0;

const LANE_LINE: ShapeStyle = ShapeStyle::stroke(Layer::Lanes, Paint::Line);
const SELECTED_LANE: ShapeStyle = ShapeStyle::fill(Layer::Background, Paint::Soft);
/// Hides the lane's own line, which would show between the dashes of [`DOWN_LINE`].
const LANE_ERASER: ShapeStyle = ShapeStyle::stroke(Layer::Spans, Paint::Surface).width_px(3.0);
const DOWN_LINE: ShapeStyle = ShapeStyle::stroke(Layer::Activity, Paint::Muted)
    .width_px(1.2)
    .opacity_percent(80)
    .dashed();

pub(super) fn draw(list: &mut DisplayList, plot: &Plot<'_>, highlight: Highlight, now: Time) {
    draw_axis(list, plot.window);

    let height = plot.row_height();
    for (lane, y) in plot.lanes() {
        if highlight.selection == Selection::from_lane(lane, plot.run.server_lanes()) {
            let row = Rect {
                left: 0.0,
                top: y - height / 2.0,
                width: plot.width,
                height,
            };
            list.rect(SELECTED_LANE, row);
        }
        list.horizontal_line(LANE_LINE, y, 0.0..plot.width);
    }

    draw_roles(list, plot, now);
}

/// Draws each server's role as a bar along its lane: thick for a leader, medium for a candidate,
/// thin for a follower, and dashed while the server is down. It is faint during a pause.
fn draw_roles(list: &mut DisplayList, plot: &Plot<'_>, now: Time) {
    // A bar ends at the next change on its lane, so `open` holds each lane's latest change until
    // then.
    let mut open: Vec<Option<RoleChange>> = Vec::new();
    let end_of_window = plot.window.from + plot.window.span;
    for change in plot.event_index.role_changes().iter() {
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

    let end_x = plot.x_at(plot.run.frontier_time().max(now)).min(plot.width);
    for change in open.into_iter().flatten() {
        draw_role_span(list, plot, &change, end_x);
    }
}

fn draw_role_span(list: &mut DisplayList, plot: &Plot<'_>, change: &RoleChange, end_x: f64) {
    let Some(y) = plot.y_of(lane_of(change.server)) else {
        return;
    };
    let left = plot.x_at(change.time).max(0.0);
    let right = end_x.min(plot.width);
    let width = right - left;
    if right < 0.0 || left >= plot.width || width < MIN_BAR_WIDTH {
        return;
    }

    let Some(role) = change.role else {
        list.horizontal_line(LANE_ERASER, y, left..right);
        list.horizontal_line(DOWN_LINE, y, left..right);
        return;
    };

    let fill = ShapeStyle::fill(Layer::Spans, term_paint(change.term.0));
    let (height, mut style) = match role {
        Role::Leader => (13.0, fill),
        Role::Candidate | Role::PreCandidate => (5.0, fill.opacity_percent(70)),
        Role::Follower => (2.6, fill.opacity_percent(60)),
    };
    if change.paused {
        style.opacity_percent /= 3;
    }
    let bar = Rect {
        left,
        top: y - height / 2.0,
        width,
        height,
    };
    list.rect(style, bar);

    if role == Role::Leader && !change.paused && width > MIN_WIDTH_FOR_LABEL {
        let text = t!("sequence-leads", term = change.term);
        list.label(
            Paint::Surface,
            left + LABEL_INDENT,
            y + BASELINE_OFFSET,
            text,
        );
    }
}
