//! Zoomed-out rendering of the sequence diagram, used when there is more than one event per pixel.
//!
//! Each lane becomes a histogram of event counts, with markers for new leaders, faults and
//! violations. The number of shapes depends on the width rather than on the length of the run.

use raftworks_scenario::{EventFlags, EventTag};

use super::axis::AXIS_HEIGHT;
use super::display_list::{DisplayList, Paint, ShapeStyle};
use super::{Plot, term_paint};

/// Width of a histogram bin, in pixels.
const BIN_WIDTH: f64 = 2.0;
/// Maximum number of events examined. Longer ranges are sampled at a fixed stride.
const MAX_SAMPLED_EVENTS: u64 = 150_000;

#[derive(Clone, Copy, Default)]
struct Bin {
    events: u32,
    term: u64,
}

pub(super) fn draw(list: &mut DisplayList, plot: &Plot<'_>) {
    let columns = (plot.width / BIN_WIDTH).ceil().max(1.0) as usize;
    let lanes: Vec<(usize, f64)> = plot.lanes().collect();
    let lane_count = lanes.iter().map(|(lane, _)| lane + 1).max().unwrap_or(0);
    let mut counts = vec![Bin::default(); columns * lane_count];
    let mut last_marks = vec![-9.0; lane_count + 1];
    let (first, end) = plot.range();
    let stride = (end - first).div_ceil(MAX_SAMPLED_EVENTS).max(1);
    let mut number = first;
    while number < end {
        let Some(summary) = plot.event_index.summaries().get(number as usize) else {
            break;
        };
        let x = plot.x_at(summary.time);
        let bin_index = (x / BIN_WIDTH) as usize;
        if let Some(lane) = summary.lane()
            && lane < lane_count
            && bin_index < columns
        {
            let bin = &mut counts[lane * columns + bin_index];
            bin.events += 1;
            bin.term = bin.term.max(summary.term().0);
        }
        draw_mark(list, plot, summary, x, &mut last_marks);
        number += stride;
    }
    let max_count = counts
        .iter()
        .map(|bin| bin.events)
        .max()
        .unwrap_or(1)
        .max(1);
    for (lane, y) in lanes {
        for bin_index in 0..columns {
            let Bin { events, term } = counts[lane * columns + bin_index];
            if events == 0 {
                continue;
            }
            let fraction = (f64::from(events) / f64::from(max_count)).sqrt();
            let height = (fraction * plot.row_height() * 0.62).max(2.0);
            let paint = if term == 0 {
                Paint::Muted
            } else {
                term_paint(term)
            };
            let x = bin_index as f64 * BIN_WIDTH;
            list.rect(
                ShapeStyle::fill(3, paint, 42),
                [x, y - height / 2.0, BIN_WIDTH, height],
            );
        }
    }
}

/// Draws a marker if the event is a new leader, a fault, a recovery or a violation. `last` holds
/// the x coordinate of each lane's previous marker, to avoid overlaps.
fn draw_mark(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    summary: &raftworks_scenario::EventSummary,
    x: f64,
    last: &mut [f64],
) {
    let cluster_slot = last.len() - 1;
    let slot = summary.lane().unwrap_or(cluster_slot).min(cluster_slot);
    let is_violation = summary.flags.intersects(EventFlags::VIOLATION);
    let is_notable = is_violation
        || summary.flags.intersects(EventFlags::LEADER)
        || matches!(
            summary.tag,
            EventTag::Crash | EventTag::Restart | EventTag::Cut | EventTag::Heal
        );
    if !is_notable || (x - last[slot] < 3.0 && !is_violation) {
        return;
    }
    last[slot] = x;
    if is_violation {
        list.line(
            ShapeStyle::stroke(6, Paint::Bad, 25, 100),
            [x, AXIS_HEIGHT, x, plot.height],
        );
        return;
    }
    match summary.lane().and_then(|lane| plot.y_of(lane)) {
        Some(y) if summary.flags.intersects(EventFlags::LEADER) => {
            list.dot(
                ShapeStyle::fill(5, term_paint(summary.term().0), 100),
                x,
                y,
                4.5,
            );
        }
        Some(y) => list.line(
            ShapeStyle::stroke(5, Paint::Ink, 20, 100),
            [x, y - 7.0, x, y + 7.0],
        ),
        None => {
            let divider = ShapeStyle::stroke(4, Paint::Muted, 12, 80).dashed();
            list.line(divider, [x, AXIS_HEIGHT, x, plot.height]);
        }
    }
}
