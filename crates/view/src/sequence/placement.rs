//! Places the labels of the sequence diagram so that none overlaps another.

use super::Plot;
use super::axis::AXIS_HEIGHT;
use super::display_list::{DisplayList, Paint, ShapeStyle};
use crate::describe::Tone;

/// Distance that an arrow's label keeps from the lanes and their markers, in pixels.
const LANE_CLEARANCE: f64 = 15.0;
/// Vertical distance between the positions that are tried along an arrow, in pixels.
const STEP: f64 = 7.0;
/// Minimum gap between two labels, in pixels.
const GAP: f64 = 2.0;
/// Font size of a label, in pixels.
const FONT_SIZE: f64 = 11.0;
/// Height of a label's badge, in pixels.
const HEIGHT: f64 = 16.0;
/// Stacking level of the badges, which is above the playhead.
const LEVEL: u8 = 9;

/// The shape behind a label, as in the cluster view.
#[derive(Clone, Copy)]
pub(super) enum Badge {
    Filled(Paint),
    Hollow(Paint),
    Refusal,
    /// Gray text without an outline.
    Note,
}

impl Badge {
    pub(super) fn of(tone: Tone, paint: Paint) -> Badge {
        match tone {
            Tone::Request => Badge::Filled(paint),
            Tone::Agreement => Badge::Hollow(paint),
            Tone::Refusal => Badge::Refusal,
        }
    }

    /// Draws the badge, and returns the color for its text.
    fn draw(self, list: &mut DisplayList, rect: [f64; 4]) -> Paint {
        match self {
            Badge::Filled(paint) => {
                draw_pill(list, ShapeStyle::fill(LEVEL, paint, 100), rect, 0.0);
                Paint::Surface
            }
            Badge::Hollow(paint) => {
                draw_pill(list, ShapeStyle::fill(LEVEL, paint, 100), rect, 0.0);
                draw_pill(
                    list,
                    ShapeStyle::fill(LEVEL + 1, Paint::Surface, 100),
                    rect,
                    1.2,
                );
                paint
            }
            Badge::Refusal => {
                list.rect(ShapeStyle::fill(LEVEL, Paint::Ink, 100), rect);
                Paint::Surface
            }
            Badge::Note => {
                list.rect(ShapeStyle::fill(LEVEL, Paint::Surface, 90), rect);
                Paint::Muted
            }
        }
    }
}

fn draw_pill(
    list: &mut DisplayList,
    style: ShapeStyle,
    [x, y, width, height]: [f64; 4],
    inset: f64,
) {
    let radius = height / 2.0;
    list.rect(
        style,
        [x + radius, y + inset, width - height, height - 2.0 * inset],
    );
    list.dot(style, x + radius, y + radius, radius - inset);
    list.dot(style, x + width - radius, y + radius, radius - inset);
}

/// The rectangles that labels occupy so far.
#[derive(Default)]
pub(super) struct LabelPlacer {
    taken: Vec<[f64; 4]>,
}

impl LabelPlacer {
    /// Centers `text` on the first of `positions` that is free, and returns that position.
    pub(super) fn place(
        &mut self,
        list: &mut DisplayList,
        text: &str,
        badge: Badge,
        positions: &[(f64, f64)],
    ) -> Option<(f64, f64)> {
        let width = badge_width(text);
        for &(x, y) in positions {
            let left = (x - width / 2.0).min(list.width - width).max(0.0);
            let rect = [left, y - HEIGHT / 2.0, width, HEIGHT];
            let is_in_view = (0.0..=list.width).contains(&x) && y + HEIGHT / 2.0 <= list.height;
            if !is_in_view || self.taken.iter().any(|other| overlap(rect, *other)) {
                continue;
            }
            self.taken.push(rect);
            let paint = badge.draw(list, rect);
            let text = text.to_owned();
            list.label(paint, left + width / 2.0, y + 4.0, text)
                .centered = true;
            return Some((x, y));
        }
        None
    }
}

/// Estimates the width of the badge for `text`, which must fit closely even if it is one word.
pub(super) fn badge_width(text: &str) -> f64 {
    let ems = text.chars().map(|letter| match letter {
        ' ' | 'i' | 'j' | 'l' | 'I' | ':' | ',' | '’' => 0.27,
        'f' | 'r' | 't' | '1' => 0.4,
        'm' | 'w' | '…' => 0.88,
        _ => 0.61,
    });
    (ems.sum::<f64>() * FONT_SIZE + 12.0).max(HEIGHT)
}

/// Returns whether two rectangles, each given as `[left, top, width, height]`, are too close.
pub(super) fn overlap([x, y, width, height]: [f64; 4], other: [f64; 4]) -> bool {
    x < other[0] + other[2] + GAP
        && other[0] < x + width + GAP
        && y < other[1] + other[3] + GAP
        && other[1] < y + height + GAP
}

/// Returns the points of an arrow that can take a label, from `near` to `far`.
pub(super) fn along_arrow(plot: &Plot<'_>, near: (f64, f64), far: (f64, f64)) -> Vec<(f64, f64)> {
    let (row, rise) = (plot.row_height(), (far.1 - near.1).abs());
    let clearance = LANE_CLEARANCE.min(row / 2.0 - STEP / 2.0);
    let is_between_lanes = |y: f64| ((y - AXIS_HEIGHT) % row - row / 2.0).abs() >= clearance;
    let fractions = (1..(rise / STEP) as u32).map(|step| f64::from(step) * STEP / rise);
    let points = fractions.map(|fraction| {
        (
            near.0 + (far.0 - near.0) * fraction,
            near.1 + (far.1 - near.1) * fraction,
        )
    });
    points.filter(|(_, y)| is_between_lanes(*y)).collect()
}
