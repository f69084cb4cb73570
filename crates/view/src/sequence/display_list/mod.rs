//! Represents the sequence diagram as a list of shapes and text labels. The same list can be drawn
//! on a canvas or written as SVG.
//!
//! Shapes are batched by style, so that a canvas sets each style once and an SVG file needs one
//! path per style. Tests inspect the list directly.

mod svg;

use std::ops::Range;

use crate::markup::svg::Point;

/// A semantic color. The theme maps it to an actual color.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Paint {
    /// Grid and lane lines.
    Line,
    /// Subtle background of the selected lane.
    Soft,
    /// Secondary text and de-emphasized shapes.
    Muted,
    /// Primary foreground.
    Ink,
    /// Selected or hovered elements.
    Accent,
    /// Property violations only.
    Bad,
    /// Background of the diagram.
    Surface,
    /// A term color, from 0 to 8.
    Term(u8),
}

/// The CSS custom property for each color, indexed by [`Paint::index`].
pub const PAINTS: [&str; 16] = [
    "--line", "--soft", "--muted", "--ink", "--ink", "--bad", "--page", "--t0", "--t1", "--t2",
    "--t3", "--t4", "--t5", "--t6", "--t7", "--t8",
];

impl Paint {
    /// Returns this color's index in [`PAINTS`].
    pub fn index(self) -> usize {
        match self {
            Paint::Line => 0,
            Paint::Soft => 1,
            Paint::Muted => 2,
            Paint::Ink => 3,
            Paint::Accent => 4,
            Paint::Bad => 5,
            Paint::Surface => 6,
            Paint::Term(term) => 7 + usize::from(term.min(8)),
        }
    }
}

/// The stacking order of shapes, from back to front.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Layer {
    /// The grid, and the background of the selected lane.
    Background,
    /// The lines of the lanes.
    Lanes,
    /// Periods on a lane: roles, folded heartbeats and the fill of operations.
    Spans,
    /// Arrows, histograms, the outlines of operations, and the dashes of a server that is down.
    Activity,
    /// Lines that cross other shapes, such as the start of a partition.
    Dividers,
    /// Markers of single events, such as pins, and the outline of a highlighted operation.
    Markers,
    /// Highlighted events, and violations.
    Emphasis,
    /// The veil that dims everything after the playhead.
    Future,
    /// The playhead, and the tips of the messages in flight.
    Playhead,
    /// The shapes behind labels.
    Badges,
    /// The insides of hollow badges.
    BadgeInteriors,
}

/// Fill or stroke style of a shape.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ShapeStyle {
    /// Stacking order. This field comes first because styles are sorted into drawing order.
    pub layer: Layer,
    /// Fill or stroke color.
    pub paint: Paint,
    /// Stroke width in tenths of a pixel, or 0 to fill the shape.
    pub width_tenths: u8,
    /// Opacity, in percent.
    pub opacity_percent: u8,
    /// Whether the stroke is dashed.
    pub dashed: bool,
}

impl ShapeStyle {
    /// Creates an opaque fill.
    pub const fn fill(layer: Layer, paint: Paint) -> ShapeStyle {
        ShapeStyle::stroke(layer, paint).filled()
    }

    /// Creates a solid, opaque stroke that is one pixel wide.
    pub const fn stroke(layer: Layer, paint: Paint) -> ShapeStyle {
        ShapeStyle {
            layer,
            paint,
            width_tenths: 10,
            opacity_percent: 100,
            dashed: false,
        }
    }

    /// Returns this style with the given stroke width, rounded to a tenth of a pixel.
    #[must_use]
    pub const fn width_px(self, width_px: f64) -> ShapeStyle {
        ShapeStyle {
            width_tenths: (width_px * 10.0 + 0.5) as u8,
            ..self
        }
    }

    /// Returns this style with an opacity from 0 (invisible) to 100 (opaque).
    #[must_use]
    pub const fn opacity_percent(self, opacity_percent: u8) -> ShapeStyle {
        ShapeStyle {
            opacity_percent,
            ..self
        }
    }

    /// Returns this style as a fill, which discards the stroke width.
    #[must_use]
    pub const fn filled(self) -> ShapeStyle {
        ShapeStyle {
            width_tenths: 0,
            ..self
        }
    }

    /// Returns whether shapes are filled, as opposed to stroked.
    pub const fn is_fill(self) -> bool {
        self.width_tenths == 0
    }

    /// Returns this style with a dashed stroke.
    #[must_use]
    pub const fn dashed(self) -> ShapeStyle {
        ShapeStyle {
            dashed: true,
            ..self
        }
    }
}

/// An axis-aligned rectangle, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rect {
    /// The x coordinate of the left edge.
    pub left: f64,
    /// The y coordinate of the top edge.
    pub top: f64,
    /// Distance from the left edge to the right edge.
    pub width: f64,
    /// Distance from the top edge to the bottom edge.
    pub height: f64,
}

/// A geometric primitive, in pixel coordinates.
#[derive(Clone, PartialEq, Debug)]
pub enum DiagramShape {
    /// A line segment: `[x1, y1, x2, y2]`.
    Line([f64; 4]),
    /// A rectangle: `[left, top, width, height]`.
    Rect([f64; 4]),
    /// A circle: `[x, y, radius]`.
    Dot([f64; 3]),
    /// A closed polygon through these vertices.
    Poly(Vec<(f64, f64)>),
}

/// A positioned text label.
#[derive(Clone, PartialEq, Debug)]
pub struct TextLabel {
    /// Horizontal position of the text's center if `centered` is set, otherwise of its start.
    pub x: f64,
    /// Vertical position of the baseline.
    pub y: f64,
    /// The text, unescaped.
    pub text: String,
    /// Text color.
    pub paint: Paint,
    /// Whether the text is centered on `x`.
    pub centered: bool,
    /// Whether an outline keeps the text legible on top of other shapes.
    pub has_halo: bool,
}

/// The shapes and labels of a diagram.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct DisplayList {
    /// Width in pixels.
    pub width: f64,
    /// Height in pixels.
    pub height: f64,
    batches: Vec<(ShapeStyle, Vec<DiagramShape>)>,
    /// Text labels, drawn on top of all shapes.
    pub labels: Vec<TextLabel>,
}

impl DisplayList {
    /// Creates an empty display list of the given size.
    pub fn new(width: f64, height: f64) -> DisplayList {
        DisplayList {
            width,
            height,
            ..DisplayList::default()
        }
    }

    /// Adds a shape to the batch for its style.
    pub fn add(&mut self, style: ShapeStyle, shape: DiagramShape) {
        match self
            .batches
            .iter_mut()
            .rev()
            .find(|(other, _)| *other == style)
        {
            Some((_, shapes)) => shapes.push(shape),
            None => self.batches.push((style, vec![shape])),
        }
    }

    /// Adds a line.
    pub fn line(&mut self, style: ShapeStyle, from: Point, to: Point) {
        self.add(style, DiagramShape::Line([from.x, from.y, to.x, to.y]));
    }

    /// Adds a line at `y` that spans a range of x coordinates.
    pub fn horizontal_line(&mut self, style: ShapeStyle, y: f64, Range { start, end }: Range<f64>) {
        self.line(style, Point { x: start, y }, Point { x: end, y });
    }

    /// Adds a line at `x` that spans a range of y coordinates.
    pub fn vertical_line(&mut self, style: ShapeStyle, x: f64, Range { start, end }: Range<f64>) {
        self.line(style, Point { x, y: start }, Point { x, y: end });
    }

    /// Adds a rectangle.
    pub fn rect(&mut self, style: ShapeStyle, rect: Rect) {
        let shape = DiagramShape::Rect([rect.left, rect.top, rect.width, rect.height]);
        self.add(style, shape);
    }

    /// Adds a circle: a disk if `style` is a fill, and a ring if it is a stroke.
    pub fn dot(&mut self, style: ShapeStyle, center: Point, radius: f64) {
        self.add(style, DiagramShape::Dot([center.x, center.y, radius]));
    }

    /// Adds a triangle, as a [`DiagramShape::Poly`].
    pub fn triangle(&mut self, style: ShapeStyle, [a, b, c]: [Point; 3]) {
        let corners = vec![(a.x, a.y), (b.x, b.y), (c.x, c.y)];
        self.add(style, DiagramShape::Poly(corners));
    }

    /// Adds a label that starts at `x`, and returns it for further styling.
    pub fn label(&mut self, paint: Paint, x: f64, y: f64, text: String) -> &mut TextLabel {
        let index = self.labels.len();
        self.labels.push(TextLabel {
            x,
            y,
            text,
            paint,
            centered: false,
            has_halo: false,
        });
        &mut self.labels[index]
    }

    /// Sorts the batches into drawing order. Call this after adding the last shape.
    pub fn finish(&mut self) {
        self.batches.sort_by_key(|(style, _)| *style);
    }

    /// Returns the shapes, batched by style. They are in drawing order only after
    /// [`finish`](Self::finish).
    pub fn batches(&self) -> &[(ShapeStyle, Vec<DiagramShape>)] {
        &self.batches
    }

    /// Returns the total number of shapes.
    #[cfg(test)]
    pub(crate) fn shape_count(&self) -> usize {
        self.batches.iter().map(|(_, shapes)| shapes.len()).sum()
    }
}
