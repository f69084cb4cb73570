//! Paints diagrams on an HTML canvas. Both the sequence diagram and the diagram of client
//! operations use it.
//!
//! Shapes are painted in batches, so that each style is set only once.

use raftworks_view::sequence::display_list::{DiagramShape, DisplayList, PAINTS, Paint};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement};

use crate::platform;

const FONT: &str = "500 11px Inter, -apple-system, \"Segoe UI\", Roboto, Arial, sans-serif";

/// Cached palette, keyed by the theme that it was read for.
pub(super) type PaletteCache = ((Option<String>, bool), Vec<String>);

/// Re-reads the palette from CSS if the cache is empty or the theme has changed.
fn refresh_palette(element: &Element, cache: &mut PaletteCache) {
    let theme = platform::theme();
    if cache.1.is_empty() || cache.0 != theme {
        *cache = (theme, platform::custom_properties(element, &PAINTS));
    }
}

/// Paints a display list. Returns `None` if the canvas has no 2D context.
pub(super) fn paint(
    canvas: &HtmlCanvasElement,
    list: &DisplayList,
    palette: &mut PaletteCache,
) -> Option<()> {
    refresh_palette(canvas, palette);
    let (_, colors) = &*palette;
    let ratio = platform::pixel_ratio();
    let context = canvas.get_context("2d").ok().flatten()?;
    let context: CanvasRenderingContext2d = context.dyn_into().ok()?;
    let (width, height) = (
        (list.width * ratio).round() as u32,
        (list.height * ratio).round() as u32,
    );
    // Resizing clears and reallocates the canvas, so only do it when necessary.
    if (canvas.width(), canvas.height()) != (width, height) {
        canvas.set_width(width);
        canvas.set_height(height);
    }
    let color = |paint: Paint| colors.get(paint.index()).map_or("", String::as_str);
    let _ = context.set_transform(ratio, 0.0, 0.0, ratio, 0.0, 0.0);
    context.set_global_alpha(1.0);
    context.set_fill_style_str(color(Paint::Surface));
    context.fill_rect(0.0, 0.0, list.width, list.height);
    let (solid, dashed) = (dashes(&[]), dashes(&[4.0, 3.0]));
    for (style, shapes) in list.batches() {
        context.set_global_alpha(f64::from(style.opacity_percent) / 100.0);
        context.begin_path();
        for shape in shapes {
            add_to_path(&context, shape);
        }
        if style.width_tenths == 0 {
            context.set_fill_style_str(color(style.paint));
            context.fill();
        } else {
            context.set_stroke_style_str(color(style.paint));
            context.set_line_width(f64::from(style.width_tenths) / 10.0);
            let _ = context.set_line_dash(if style.dashed { &dashed } else { &solid });
            context.stroke();
        }
    }
    let _ = context.set_line_dash(&solid);
    context.set_global_alpha(1.0);
    context.set_font(FONT);
    context.set_line_width(3.5);
    context.set_line_join("round");
    context.set_stroke_style_str(color(Paint::Surface));
    for label in &list.labels {
        context.set_text_align(if label.centered { "center" } else { "start" });
        if label.has_halo {
            let _ = context.stroke_text(&label.text, label.x, label.y);
        }
        context.set_fill_style_str(color(label.paint));
        let _ = context.fill_text(&label.text, label.x, label.y);
    }
    Some(())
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
