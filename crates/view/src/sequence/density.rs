//! Zoomed-out rendering of the sequence diagram, used when there is more than one event per pixel.
//!
//! Each lane becomes a histogram of event counts. Markers show new leaders, violations, crashes,
//! restarts, and links that are cut or healed. Apart from violations, the number of shapes depends
//! on the width rather than on the length of the run.

use raftworks_scenario::{EventFlags, EventSummary, EventTag};

use super::axis::AXIS_HEIGHT;
use super::display_list::{DisplayList, Layer, Paint, Rect, ShapeStyle};
use super::{Plot, VIOLATION_LINE, term_paint};
use crate::markup::svg::Point;

/// Width of a histogram bin, in pixels.
const BIN_WIDTH: f64 = 2.0;
/// Maximum number of events in the histograms. Longer ranges are sampled at a fixed stride.
const MAX_SAMPLED_EVENTS: u64 = 150_000;
/// Height of the tallest bar, as a fraction of a row.
const MAX_BAR_FRACTION: f64 = 0.62;
const MIN_BAR_HEIGHT: f64 = 2.0;

/// Minimum distance between two markers on a lane, in pixels. Violations are exempt.
const MIN_MARK_SPACING: f64 = 3.0;
/// Stands in for the previous marker of a lane that has none. It is well left of the diagram.
const NO_MARK_X: f64 = -9.0;
const LEADER_RADIUS: f64 = 4.5;
/// Half the height of a tick on a lane, such as that of a crash, in pixels.
const TICK_REACH: f64 = 7.0;

const TICK: ShapeStyle = ShapeStyle::stroke(Layer::Markers, Paint::Ink).width_px(2.0);
const CLUSTER_WIDE_LINE: ShapeStyle = ShapeStyle::stroke(Layer::Dividers, Paint::Muted)
    .width_px(1.2)
    .opacity_percent(80)
    .dashed();

/// The sampled events of one lane in one column.
#[derive(Clone, Copy, Default)]
struct Bin {
    events: u32,
    /// The highest term of those events.
    term: u64,
}

pub(super) fn draw(list: &mut DisplayList, plot: &Plot<'_>) {
    let columns = (plot.width / BIN_WIDTH).ceil().max(1.0) as usize;
    let lane_count = plot.lanes().count();
    let mut bins = vec![Bin::default(); columns * lane_count];

    let visible = plot.range();
    let stride = (visible.end - visible.start)
        .div_ceil(MAX_SAMPLED_EVENTS)
        .max(1);
    let mut number = visible.start;
    while number < visible.end {
        let Some(summary) = plot.summary(number) else {
            break;
        };

        let x = plot.x_at(summary.time);
        let column = (x / BIN_WIDTH) as usize;
        if let Some(lane) = summary.lane()
            && lane < lane_count
            && column < columns
        {
            let bin = &mut bins[lane * columns + column];
            bin.events += 1;
            bin.term = bin.term.max(summary.term().0);
        }

        number += stride;
    }

    draw_histograms(list, plot, &bins, columns);

    // Sampling would miss rare events, so the markers need a pass over all of them.
    let mut last_marks = vec![NO_MARK_X; lane_count + 1];
    let summaries = visible.map_while(|number| plot.summary(number));
    for summary in summaries.filter(|summary| has_mark(summary)) {
        draw_mark(list, plot, summary, &mut last_marks);
    }
}

/// `bins` holds `columns` bins for each lane in turn.
fn draw_histograms(list: &mut DisplayList, plot: &Plot<'_>, bins: &[Bin], columns: usize) {
    let max_events = bins.iter().map(|bin| bin.events).max().unwrap_or(0).max(1);
    for (lane, y) in plot.lanes() {
        for column in 0..columns {
            let Bin { events, term } = bins[lane * columns + column];
            if events == 0 {
                continue;
            }

            // The square root keeps quiet periods visible beside a burst.
            let fraction = (f64::from(events) / f64::from(max_events)).sqrt();
            let height = (fraction * plot.row_height() * MAX_BAR_FRACTION).max(MIN_BAR_HEIGHT);
            let bar = Rect {
                left: column as f64 * BIN_WIDTH,
                top: y - height / 2.0,
                width: BIN_WIDTH,
                height,
            };

            let paint = if term == 0 {
                Paint::Muted
            } else {
                term_paint(term)
            };
            let style = ShapeStyle::fill(Layer::Activity, paint).opacity_percent(42);
            list.rect(style, bar);
        }
    }
}

fn has_mark(summary: &EventSummary) -> bool {
    let marked_flags = EventFlags::VIOLATION | EventFlags::LEADER;
    summary.flags.intersects(marked_flags)
        || matches!(
            summary.tag,
            EventTag::Crash | EventTag::Restart | EventTag::Cut | EventTag::Heal
        )
}

/// `last_marks` holds the x coordinate of each lane's previous marker, to avoid overlaps. Its final
/// slot is for the events that have no lane.
fn draw_mark(
    list: &mut DisplayList,
    plot: &Plot<'_>,
    summary: &EventSummary,
    last_marks: &mut [f64],
) {
    let x = plot.x_at(summary.time);
    let is_violation = summary.flags.intersects(EventFlags::VIOLATION);
    let is_new_leader = summary.flags.intersects(EventFlags::LEADER);

    let cluster_slot = last_marks.len() - 1;
    let slot = summary.lane().unwrap_or(cluster_slot).min(cluster_slot);
    if x - last_marks[slot] < MIN_MARK_SPACING && !is_violation {
        return;
    }
    last_marks[slot] = x;

    if is_violation {
        list.vertical_line(VIOLATION_LINE, x, AXIS_HEIGHT..plot.height);
        return;
    }
    match summary.lane().and_then(|lane| plot.y_of(lane)) {
        Some(y) if is_new_leader => {
            let style = ShapeStyle::fill(Layer::Markers, term_paint(summary.term().0));
            list.dot(style, Point { x, y }, LEADER_RADIUS);
        }
        Some(y) => list.vertical_line(TICK, x, y - TICK_REACH..y + TICK_REACH),
        None => list.vertical_line(CLUSTER_WIDE_LINE, x, AXIS_HEIGHT..plot.height),
    }
}
