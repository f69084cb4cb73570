//! Writes a [`DisplayList`] as SVG: a `<path>` for each style, and a `<text>` for each label.

use std::fmt::Write as _;

use super::{DiagramShape, DisplayList, Paint, ShapeStyle, TextLabel};
use crate::markup::escape;
use crate::markup::number::tenths;

impl DisplayList {
    /// Renders the shapes and labels as SVG elements, without the enclosing `<svg>`. `colors` holds
    /// a CSS color for each entry of [`PAINTS`](super::PAINTS).
    pub fn to_svg_fragment(&self, colors: &[String]) -> String {
        let color = |paint: Paint| colors.get(paint.index()).map_or("black", String::as_str);

        let mut svg = String::new();
        for (style, shapes) in &self.batches {
            write_batch(&mut svg, *style, shapes, color(style.paint));
        }
        for label in &self.labels {
            write_label(&mut svg, label, color(label.paint), color(Paint::Surface));
        }
        svg
    }
}

fn write_batch(svg: &mut String, style: ShapeStyle, shapes: &[DiagramShape], color: &str) {
    if style.is_fill() {
        let _ = write!(svg, "<path fill=\"{color}\"");
    } else {
        let width = tenths(f64::from(style.width_tenths) / 10.0);
        let _ = write!(
            svg,
            "<path fill=\"none\" stroke=\"{color}\" stroke-width=\"{width}\""
        );
    }
    if style.opacity_percent < 100 {
        let _ = write!(svg, " opacity=\"0.{:02}\"", style.opacity_percent);
    }
    if style.dashed {
        svg.push_str(" stroke-dasharray=\"4 3\"");
    }

    svg.push_str(" d=\"");
    for shape in shapes {
        write_path(svg, shape);
    }
    svg.push_str("\"/>\n");
}

fn write_path(svg: &mut String, shape: &DiagramShape) {
    let _ = match shape {
        DiagramShape::Line(ends) => {
            let [x1, y1, x2, y2] = ends.map(tenths);
            write!(svg, "M{x1} {y1}L{x2} {y2}")
        }
        DiagramShape::Rect(rect) => {
            let [left, top, width, height] = rect.map(tenths);
            write!(svg, "M{left} {top}h{width}v{height}h-{width}z")
        }
        DiagramShape::Dot([x, y, radius]) => {
            let left = tenths(x - radius);
            let y = tenths(*y);
            let r = tenths(*radius);
            let d = tenths(2.0 * radius);

            // Clockwise like a rectangle, or their overlap would be a hole.
            write!(svg, "M{left} {y}a{r} {r} 0 1 1 {d} 0a{r} {r} 0 1 1 -{d} 0")
        }
        DiagramShape::Poly(corners) => {
            for (index, (x, y)) in corners.iter().enumerate() {
                let command = if index == 0 { 'M' } else { 'L' };
                let _ = write!(svg, "{command}{} {}", tenths(*x), tenths(*y));
            }
            write!(svg, "z")
        }
    };
}

fn write_label(svg: &mut String, label: &TextLabel, color: &str, surface: &str) {
    let (x, y) = (tenths(label.x), tenths(label.y));
    let anchor = if label.centered { "middle" } else { "start" };
    let _ = write!(
        svg,
        "<text x=\"{x}\" y=\"{y}\" font-size=\"11\" text-anchor=\"{anchor}\" fill=\"{color}\""
    );
    if label.has_halo {
        let _ = write!(
            svg,
            " stroke=\"{surface}\" stroke-width=\"3\" paint-order=\"stroke\""
        );
    }

    let text = escape::xml(&label.text);
    let _ = writeln!(svg, ">{text}</text>");
}
