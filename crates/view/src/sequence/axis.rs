//! Draws the time axis and the playhead of a diagram.

use raftworks_sim::Time;

use super::display_list::{DisplayList, Layer, Paint, Rect, ShapeStyle};
use super::viewport::{ViewWindow, axis_step};
use crate::describe;
use crate::markup::svg::{Point, text_width};

/// Height of the time axis above the lanes, in pixels.
pub(crate) const AXIS_HEIGHT: f64 = 22.0;
/// Minimum distance between two grid lines, in pixels, unless the diagram is very narrow.
const MIN_GRID_SPACING: f64 = 90.0;
/// Offset of a time label from its grid line, and the y coordinate of its baseline, in pixels.
const LABEL_INDENT: f64 = 3.0;
const LABEL_BASELINE: f64 = 14.0;
/// The font size of a time label, in pixels.
const LABEL_FONT: f64 = 11.0;
/// The y coordinate above which a badge would touch the time labels, in pixels.
pub(super) const TIME_LABEL_BOTTOM: f64 = LABEL_BASELINE + 2.0;
const KNOB_RADIUS: f64 = 4.0;

const GRID: ShapeStyle = ShapeStyle::stroke(Layer::Background, Paint::Line).opacity_percent(60);
const VEIL: ShapeStyle = ShapeStyle::fill(Layer::Future, Paint::Surface).opacity_percent(60);
const PLAYHEAD: ShapeStyle = ShapeStyle::stroke(Layer::Playhead, Paint::Ink).width_px(2.0);

/// Draws the time axis and its grid lines.
pub(crate) fn draw_axis(list: &mut DisplayList, window: ViewWindow) {
    let max_ticks = (list.width / MIN_GRID_SPACING).max(2.0);
    let step = axis_step(window.span, max_ticks);

    let mut position = (window.from / step).ceil() * step;
    while position <= window.from + window.span {
        let x = window.x_of(position as u64, list.width);
        list.vertical_line(GRID, x, AXIS_HEIGHT..list.height);
        let text = describe::axis_time(position as u64, step as u64);
        if x + LABEL_INDENT + text_width(&text, LABEL_FONT) <= list.width {
            list.label(Paint::Muted, x + LABEL_INDENT, LABEL_BASELINE, text);
        }
        position += step;
    }
}

/// Draws the playhead and dims everything after it.
pub(crate) fn draw_playhead(list: &mut DisplayList, window: ViewWindow, now: Time) {
    let DisplayList { width, height, .. } = *list;
    let x = window.x_of(now.0, width);

    if x < width {
        let left = x.max(0.0);
        let future = Rect {
            left,
            top: AXIS_HEIGHT,
            width: width - left,
            height: height - AXIS_HEIGHT,
        };
        list.rect(VEIL, future);
    }

    // The line is two pixels wide, so part of it shows from just beyond an edge.
    if (-1.0..=width + 1.0).contains(&x) {
        let knob = Point { x, y: KNOB_RADIUS };
        list.vertical_line(PLAYHEAD, x, 0.0..height);
        list.dot(PLAYHEAD.filled(), knob, KNOB_RADIUS);
    }
}
