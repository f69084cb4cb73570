//! Draws the lanes and bars of a [`HistoryDiagram`].

use raftworks_sim::Time;

use super::{BarStatus, HistoryDiagram, Lane, OperationBar};
use crate::markup::svg::Point;
use crate::selection::Selection;
use crate::sequence::Highlight;
use crate::sequence::axis::{draw_axis, draw_playhead};
use crate::sequence::display_list::{DisplayList, Layer, Paint, Rect, ShapeStyle};
use crate::sequence::viewport::ViewWindow;

/// Height of a bar, in pixels.
const BAR_HEIGHT: f64 = 20.0;
/// Approximate width of a character, in pixels.
const CHAR_WIDTH: f64 = 6.6;

/// Offset of a label from the left edge of its lane or bar, in pixels.
const LABEL_INDENT: f64 = 6.0;
/// Space that a bar needs beside its label, in pixels.
const LABEL_PADDING: f64 = 14.0;
/// Distance to a label's baseline from the top of a lane, and from the middle of a bar, in pixels.
const LANE_LABEL_BASELINE: f64 = 13.0;
const BAR_LABEL_BASELINE: f64 = 4.0;

const MIN_BAR_WIDTH: f64 = 2.0;
/// Distance beyond the diagram's edges at which bars are cut off, in pixels.
const OVERHANG: f64 = 20.0;
/// Length of the dashes after an abandoned operation, in pixels.
const TRAIL_LENGTH: f64 = 60.0;
/// Radius of a linearization point, and the distance by which its tick exceeds the bar, in pixels.
const POINT_RADIUS: f64 = 4.2;
const TICK_OVERHANG: f64 = 3.0;

/// Stroke widths, in pixels.
const OUTLINE_WIDTH: f64 = 1.3;
const BOLD_OUTLINE_WIDTH: f64 = 2.6;
const TICK_WIDTH: f64 = 1.6;
/// Opacity of the fill of a write's bar.
const WRITE_OPACITY_PERCENT: u8 = 16;

impl HistoryDiagram {
    /// Draws the diagram with the playhead at `now`.
    pub fn draw(
        &self,
        window: ViewWindow,
        (width, height): (f64, f64),
        highlight: Highlight,
        now: Time,
    ) -> DisplayList {
        let mut list = DisplayList::new(width, height);
        draw_axis(&mut list, window);
        for lane in self.lanes() {
            let name = self.names[lane.client as usize].clone();
            draw_lane(&mut list, &lane, name, highlight.selection);
        }

        let x_of = |us: u64| window.x_of(us, width);
        for bar in &self.bars {
            self.draw_bar(&mut list, bar, &x_of, highlight.hover == Some(bar.number));
        }

        draw_playhead(&mut list, window, now);
        list.finish();
        list
    }

    /// Draws one bar: filled for a write, hollow for a read, dashed if it had no effect, and open
    /// on the right if it is pending or its outcome is unknown.
    fn draw_bar(
        &self,
        list: &mut DisplayList,
        bar: &OperationBar,
        x_of: &impl Fn(u64) -> f64,
        is_highlighted: bool,
    ) {
        let top = self.y_of(bar) - BAR_HEIGHT / 2.0;
        let max_right = list.width + OVERHANG;
        let left = x_of(bar.from_us).max(-OVERHANG);
        let right = bar
            .to_us
            .map_or(max_right, x_of)
            .clamp(left + MIN_BAR_WIDTH, max_right);
        let rect = Rect {
            left,
            top,
            width: right - left,
            height: BAR_HEIGHT,
        };

        let outline = outline_style(bar, is_highlighted);
        if !bar.is_read {
            let fill = ShapeStyle::fill(Layer::Spans, outline.paint)
                .opacity_percent(WRITE_OPACITY_PERCENT);
            list.rect(fill, rect);
        }
        match bar.status {
            BarStatus::Succeeded | BarStatus::NoEffect => list.rect(outline, rect),
            BarStatus::Pending | BarStatus::Unknown => {
                // An abandoned operation may still take effect, so extend its bar with dashes.
                let bottom = top + BAR_HEIGHT;
                let trail_end = if bar.status == BarStatus::Unknown {
                    list.vertical_line(outline, right, top..bottom);
                    max_right.min(right + TRAIL_LENGTH)
                } else {
                    right
                };
                list.vertical_line(outline, left, top..bottom);
                for y in [top, bottom] {
                    list.horizontal_line(outline, y, left..right);
                    list.horizontal_line(outline.dashed(), y, right..trail_end);
                }
            }
        }

        if let Some(time_us) = bar.linearized_at_us {
            draw_linearization_point(list, x_of(time_us), top);
        }

        if rect.width > bar.label.chars().count() as f64 * CHAR_WIDTH + LABEL_PADDING {
            let x = left.max(0.0) + LABEL_INDENT;
            let y = top + BAR_HEIGHT / 2.0 + BAR_LABEL_BASELINE;
            list.label(outline.paint, x, y, bar.label.clone()).has_halo = true;
        }
    }
}

fn draw_lane(list: &mut DisplayList, lane: &Lane, name: String, selection: Selection) {
    let Lane {
        client,
        top,
        height,
    } = *lane;
    let width = list.width;
    if selection == Selection::Client(client) {
        let background = Rect {
            left: 0.0,
            top,
            width,
            height,
        };
        list.rect(ShapeStyle::fill(Layer::Background, Paint::Soft), background);
    }

    let edge = ShapeStyle::stroke(Layer::Lanes, Paint::Line);
    list.horizontal_line(edge, top, 0.0..width);

    let label = list.label(Paint::Muted, LABEL_INDENT, top + LANE_LABEL_BASELINE, name);
    label.has_halo = true;
}

fn outline_style(bar: &OperationBar, is_highlighted: bool) -> ShapeStyle {
    let layer = if is_highlighted {
        Layer::Markers
    } else {
        Layer::Activity
    };
    let paint = if bar.violating {
        Paint::Bad
    } else {
        Paint::Ink
    };
    let width_px = if is_highlighted || bar.violating {
        BOLD_OUTLINE_WIDTH
    } else {
        OUTLINE_WIDTH
    };

    let style = ShapeStyle::stroke(layer, paint).width_px(width_px);
    if bar.status == BarStatus::NoEffect {
        style.dashed()
    } else {
        style
    }
}

fn draw_linearization_point(list: &mut DisplayList, x: f64, top: f64) {
    let tick = ShapeStyle::stroke(Layer::Dividers, Paint::Muted).width_px(TICK_WIDTH);
    let bottom = top + BAR_HEIGHT;
    list.vertical_line(tick, x, top - TICK_OVERHANG..bottom + TICK_OVERHANG);

    let dot = ShapeStyle::fill(Layer::Markers, Paint::Muted);
    let y = top + BAR_HEIGHT / 2.0;
    list.dot(dot, Point { x, y }, POINT_RADIUS);
}
