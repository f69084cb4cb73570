//! Draws the time axis and the playhead of a diagram.

use raftworks_sim::Time;

use super::display_list::{DisplayList, Paint, ShapeStyle};
use super::viewport::{ViewWindow, axis_step};
use crate::describe;

/// Height of the time axis above the lanes, in pixels.
pub(crate) const AXIS_HEIGHT: f64 = 22.0;

/// Draws the time axis and its grid lines.
pub(crate) fn draw_axis(list: &mut DisplayList, window: ViewWindow) {
    let grid = ShapeStyle::stroke(0, Paint::Line, 10, 60);
    let step = axis_step(window.span, (list.width / 90.0).max(2.0));
    let mut position = (window.from / step).ceil() * step;
    while position <= window.from + window.span {
        let x = window.x_of(position as u64, list.width);
        list.line(grid, [x, AXIS_HEIGHT, x, list.height]);
        let text = describe::axis_time(position as u64, step as u64);
        list.label(Paint::Muted, x + 3.0, 14.0, text);
        position += step;
    }
}

/// Draws the playhead and dims everything after it.
pub(crate) fn draw_playhead(list: &mut DisplayList, window: ViewWindow, now: Time) {
    let DisplayList { width, height, .. } = *list;
    let x = window.x_of(now.0, width);
    if x < width {
        let left = x.max(0.0);
        let future = [left, AXIS_HEIGHT, width - left, height - AXIS_HEIGHT];
        list.rect(ShapeStyle::fill(7, Paint::Surface, 60), future);
    }
    if (-1.0..=width + 1.0).contains(&x) {
        let needle = ShapeStyle::stroke(8, Paint::Ink, 20, 100);
        list.line(needle, [x, 0.0, x, height]);
        list.dot(ShapeStyle::fill(8, Paint::Ink, 100), x, 4.0, 4.0);
    }
}
