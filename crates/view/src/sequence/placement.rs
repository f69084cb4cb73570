//! Places the labels of the sequence diagram so that none covers another label, the end of a
//! message that has not arrived, or the time axis.

use super::Plot;
use super::axis::{AXIS_HEIGHT, TIME_LABEL_BOTTOM};
use super::display_list::{DisplayList, Layer, Paint, Rect, ShapeStyle};
use crate::describe::Tone;
use crate::markup::svg::Point;
use crate::server_names;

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
/// Total space to the left and right of the text in a badge, in pixels.
const PADDING: f64 = 12.0;
/// Distance from the middle of a badge to the baseline of its text, in pixels.
const BASELINE_OFFSET: f64 = 4.0;
const OUTLINE_WIDTH: f64 = 1.2;

/// The shape behind a label, as in the cluster view.
#[derive(Clone, Copy)]
pub(super) enum Badge {
    /// A pill in this color, with text in the color of the background.
    Filled(Paint),
    /// The outline of a pill, in the same color as its text.
    Hollow(Paint),
    /// A solid rectangle in the foreground color.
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
    fn draw(self, list: &mut DisplayList, rect: Rect) -> Paint {
        let fill = |paint| ShapeStyle::fill(Layer::Badges, paint);
        match self {
            Badge::Filled(paint) => {
                draw_pill(list, fill(paint), rect, 0.0);
                Paint::Surface
            }
            Badge::Hollow(paint) => {
                let interior = ShapeStyle::fill(Layer::BadgeInteriors, Paint::Surface);
                draw_pill(list, fill(paint), rect, 0.0);
                draw_pill(list, interior, rect, OUTLINE_WIDTH);
                paint
            }
            Badge::Refusal => {
                list.rect(fill(Paint::Ink), rect);
                Paint::Surface
            }
            Badge::Note => {
                list.rect(fill(Paint::Surface).opacity_percent(90), rect);
                Paint::Muted
            }
        }
    }
}

/// Draws a rectangle with round ends, `inset` pixels inside `bounds`.
fn draw_pill(list: &mut DisplayList, style: ShapeStyle, bounds: Rect, inset: f64) {
    let radius = bounds.height / 2.0;
    let body = Rect {
        left: bounds.left + radius,
        top: bounds.top + inset,
        width: bounds.width - bounds.height,
        height: bounds.height - 2.0 * inset,
    };
    list.rect(style, body);

    let y = bounds.top + radius;
    for x in [body.left, bounds.left + bounds.width - radius] {
        list.dot(style, Point { x, y }, radius - inset);
    }
}

/// The rectangles that labels and symbols occupy so far.
#[derive(Default)]
pub(super) struct LabelPlacer {
    taken: Vec<Rect>,
}

impl LabelPlacer {
    /// Keeps later labels off a symbol that extends `reach` pixels from its `center`.
    pub(super) fn keep_clear(&mut self, center: Point, reach: f64) {
        self.taken.push(Rect {
            left: center.x - reach,
            top: center.y - reach,
            width: 2.0 * reach,
            height: 2.0 * reach,
        });
    }

    /// Draws `text` at the first of `positions` that is free, and returns that position. Draws
    /// nothing if they are all taken, out of view or on the time axis. Names are shortened if there
    /// is no room for them.
    pub(super) fn place(
        &mut self,
        list: &mut DisplayList,
        text: &str,
        badge: Badge,
        positions: &[Point],
    ) -> Option<Point> {
        let short = server_names::current().abbreviate(text);
        if short != text
            && badge_width(text) <= list.width
            && let Some(position) = self.place_verbatim(list, text, badge, positions)
        {
            return Some(position);
        }
        self.place_verbatim(list, &short, badge, positions)
    }

    fn place_verbatim(
        &mut self,
        list: &mut DisplayList,
        text: &str,
        badge: Badge,
        positions: &[Point],
    ) -> Option<Point> {
        let width = badge_width(text);
        for &Point { x, y } in positions {
            let left = (x - width / 2.0).min(list.width - width).max(0.0);
            let rect = Rect {
                left,
                top: y - HEIGHT / 2.0,
                width,
                height: HEIGHT,
            };
            let is_in_view = (0.0..=list.width).contains(&x) && y + HEIGHT / 2.0 <= list.height;
            let covers_axis = rect.top < TIME_LABEL_BOTTOM;
            if !is_in_view || covers_axis || self.taken.iter().any(|other| overlap(rect, *other)) {
                continue;
            }

            self.taken.push(rect);
            let paint = badge.draw(list, rect);
            let middle = left + width / 2.0;
            let label = list.label(paint, middle, y + BASELINE_OFFSET, text.to_owned());
            label.centered = true;
            return Some(Point { x, y });
        }
        None
    }
}

/// Estimates the width of the badge for `text`, which must fit closely even if it is one word.
pub(super) fn badge_width(text: &str) -> f64 {
    // Approximate widths of narrow, slim, wide and ordinary characters, in units of the font size.
    let ems = text.chars().map(|letter| match letter {
        ' ' | 'i' | 'j' | 'l' | 'I' | ':' | ',' | '’' => 0.27,
        'f' | 'r' | 't' | '1' => 0.4,
        'm' | 'w' | 'M' | 'W' | '…' => 0.88,
        '\u{2E80}'.. => 1.0,
        _ => 0.61,
    });
    (ems.sum::<f64>() * FONT_SIZE + PADDING).max(HEIGHT)
}

/// Returns whether two rectangles overlap, or are less than [`GAP`] apart.
pub(super) fn overlap(one: Rect, other: Rect) -> bool {
    one.left < other.left + other.width + GAP
        && other.left < one.left + one.width + GAP
        && one.top < other.top + other.height + GAP
        && other.top < one.top + one.height + GAP
}

/// Returns the points of an arrow that can take a label, from `near` to `far`.
pub(super) fn along_arrow(plot: &Plot<'_>, near: Point, far: Point) -> Vec<Point> {
    // In low rows, the clearance shrinks so that a step's height remains between two lanes.
    let row = plot.row_height();
    let clearance = LANE_CLEARANCE.min(row / 2.0 - STEP / 2.0);
    // A lane's line runs through the middle of its row.
    let is_between_lanes = |y: f64| ((y - AXIS_HEIGHT) % row - row / 2.0).abs() >= clearance;

    let rise = (far.y - near.y).abs();
    (1..(rise / STEP) as u32)
        .map(|step| near.lerp(far, f64::from(step) * STEP / rise))
        .filter(|point| is_between_lanes(point.y))
        .collect()
}
