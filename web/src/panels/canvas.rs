//! Paints diagrams on an HTML canvas. Both the sequence diagram and the diagram of client
//! operations use it.
//!
//! Shapes are painted in batches, so that each style is set only once.

use raftworks_view::sequence::display_list::{DiagramShape, DisplayList, PAINTS, Paint};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement};

use crate::platform;

const FONT: &str = "500 11px Inter, -apple-system, \"Segoe UI\", Roboto, Arial, sans-serif";
/// The lengths of a dash and of the gap after it.
const DASH_PATTERN_PX: [f64; 2] = [4.0, 3.0];
/// The width of the outline, in the background's color, that keeps a label legible over lines.
const HALO_WIDTH_PX: f64 = 3.5;

/// The colors from the style sheet, which are read again only when the theme changes.
#[derive(Default)]
pub(super) struct PaletteCache {
    /// The value of [`platform::theme`] for which the colors were read.
    theme: (Option<String>, bool),
    /// A CSS color for each entry of [`PAINTS`]. Empty until [`paint`] first refreshes the cache.
    colors: Vec<String>,
}

impl PaletteCache {
    fn refresh(&mut self, element: &Element) {
        let theme = platform::theme();
        if self.colors.is_empty() || self.theme != theme {
            self.theme = theme;
            self.colors = platform::custom_properties(element, &PAINTS);
        }
    }

    /// Returns "" for a color that has not been read. A canvas ignores that as a style.
    fn color(&self, paint: Paint) -> &str {
        self.colors.get(paint.index()).map_or("", String::as_str)
    }
}

/// Paints a display list. Returns `None` if the canvas has no 2D context.
pub(super) fn paint(
    canvas: &HtmlCanvasElement,
    list: &DisplayList,
    palette: &mut PaletteCache,
) -> Option<()> {
    palette.refresh(canvas);
    let ratio = platform::pixel_ratio();
    let context: CanvasRenderingContext2d =
        canvas.get_context("2d").ok().flatten()?.dyn_into().ok()?;

    // Resizing clears and reallocates the canvas, so only do it when necessary.
    let width = (list.width * ratio).round() as u32;
    let height = (list.height * ratio).round() as u32;
    if (canvas.width(), canvas.height()) != (width, height) {
        canvas.set_width(width);
        canvas.set_height(height);
    }

    // The list is in CSS pixels, and the canvas in device pixels.
    let _ = context.set_transform(ratio, 0.0, 0.0, ratio, 0.0, 0.0);
    context.set_global_alpha(1.0);
    context.set_fill_style_str(palette.color(Paint::Surface));
    context.fill_rect(0.0, 0.0, list.width, list.height);

    paint_shapes(&context, list, palette);
    paint_labels(&context, list, palette);
    Some(())
}

fn paint_shapes(context: &CanvasRenderingContext2d, list: &DisplayList, palette: &PaletteCache) {
    let solid = dashes(&[]);
    let dashed = dashes(&DASH_PATTERN_PX);

    for (style, shapes) in list.batches() {
        context.set_global_alpha(f64::from(style.opacity_percent) / 100.0);
        context.begin_path();
        for shape in shapes {
            add_to_path(context, shape);
        }

        let is_filled = style.width_tenths == 0;
        if is_filled {
            context.set_fill_style_str(palette.color(style.paint));
            context.fill();
        } else {
            context.set_stroke_style_str(palette.color(style.paint));
            context.set_line_width(f64::from(style.width_tenths) / 10.0);
            let _ = context.set_line_dash(if style.dashed { &dashed } else { &solid });
            context.stroke();
        }
    }

    // The halos of the labels are strokes too, and must not inherit the last batch's style.
    let _ = context.set_line_dash(&solid);
    context.set_global_alpha(1.0);
}

fn paint_labels(context: &CanvasRenderingContext2d, list: &DisplayList, palette: &PaletteCache) {
    context.set_font(FONT);
    context.set_line_width(HALO_WIDTH_PX);
    context.set_line_join("round");
    context.set_stroke_style_str(palette.color(Paint::Surface));

    for label in &list.labels {
        context.set_text_align(if label.centered { "center" } else { "start" });
        if label.has_halo {
            let _ = context.stroke_text(&label.text, label.x, label.y);
        }
        context.set_fill_style_str(palette.color(label.paint));
        let _ = context.fill_text(&label.text, label.x, label.y);
    }
}

fn dashes(lengths: &[f64]) -> js_sys::Array {
    lengths
        .iter()
        .copied()
        .map(wasm_bindgen::JsValue::from)
        .collect()
}

fn add_to_path(context: &CanvasRenderingContext2d, shape: &DiagramShape) {
    match shape {
        DiagramShape::Line([x1, y1, x2, y2]) => {
            context.move_to(*x1, *y1);
            context.line_to(*x2, *y2);
        }
        DiagramShape::Rect([x, y, w, h]) => context.rect(*x, *y, *w, *h),
        DiagramShape::Dot([x, y, r]) => {
            context.move_to(x + r, *y);
            let _ = context.arc(*x, *y, *r, 0.0, std::f64::consts::TAU);
        }
        DiagramShape::Poly(corners) => {
            for (index, (x, y)) in corners.iter().enumerate() {
                if index == 0 {
                    context.move_to(*x, *y);
                } else {
                    context.line_to(*x, *y);
                }
            }
            context.close_path();
        }
    }
}
