//! Paints diagrams on an HTML canvas. Both the sequence diagram and the diagram of client
//! operations use it.
//!
//! Shapes are painted in batches, so that each style is set only once.

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::sequence::display_list::{
    DiagramShape, DisplayList, LabelBackground, PAINTS, Paint,
};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement};
use yew::Callback;

use crate::platform;
use crate::player::{Player, Subscription, UpdateRate};

const FONT: &str = "500 11px Inter, -apple-system, \"Segoe UI\", Roboto, Arial, sans-serif";

/// Zoom factor per button press.
pub(super) const ZOOM_STEP: f64 = 1.6;
/// Pan distance per button press, as a fraction of the visible range.
pub(super) const PAN_STEP: f64 = 0.35;
/// Distance beyond which a pointer movement is a drag instead of a click, in CSS pixels.
const DRAG_THRESHOLD_PX: f64 = 4.0;

/// A pressed pointer, which may turn out to be a click or a drag. Positions are in CSS pixels.
pub(super) struct Drag {
    start: (f64, f64),
    last_x: f64,
    has_moved: bool,
}

impl Drag {
    pub(super) fn new(start: (f64, f64)) -> Drag {
        Drag {
            start,
            last_x: start.0,
            has_moved: false,
        }
    }

    /// Moves the pointer to `x`. Returns the fraction of `width` to pan by, or `None` while this
    /// may still be a click.
    pub(super) fn move_to(&mut self, x: f64, width: f64) -> Option<f64> {
        self.has_moved |= (x - self.start.0).abs() > DRAG_THRESHOLD_PX;
        if !self.has_moved {
            return None;
        }
        let last_x = std::mem::replace(&mut self.last_x, x);
        Some((last_x - x) / width.max(1.0))
    }

    /// Releases the pointer. Returns the position of the click, unless it was a drag.
    pub(super) fn release(self) -> Option<(f64, f64)> {
        (!self.has_moved).then_some(self.start)
    }
}

/// Subscriptions that keep a canvas up to date with the player, the system theme and its
/// container's size.
pub(super) struct RedrawSubscriptions {
    player: Player,
    _subscriptions: [Subscription; 2],
    _theme: Option<platform::Listener>,
    size_watcher: Option<platform::SizeWatcher>,
}

impl RedrawSubscriptions {
    /// Calls `draw` on every frame with the simulated time in microseconds, and `changed` when the
    /// run changes.
    pub(super) fn new(
        player: &Player,
        draw: impl Fn(&Run, u64) + 'static,
        changed: Callback<()>,
    ) -> RedrawSubscriptions {
        let theme = {
            let player = player.clone();
            platform::on_system_theme(move || player.request_redraw())
        };
        RedrawSubscriptions {
            player: player.clone(),
            _subscriptions: [
                player.on_frame(Rc::new(move |run, pacer| draw(run, pacer.now().0))),
                player.on_change(UpdateRate::Throttled, changed),
            ],
            _theme: theme,
            size_watcher: None,
        }
    }

    /// Passes the width and height of `element` to `on_resize` whenever they change, and requests a
    /// redraw.
    pub(super) fn watch_size(
        &mut self,
        element: &Element,
        on_resize: impl Fn((f64, f64)) + 'static,
    ) {
        let player = self.player.clone();
        self.size_watcher = platform::SizeWatcher::watch(element, move |width, height| {
            on_resize((width, height));
            player.request_redraw();
        });
    }
}

/// Cached palette, keyed by the theme that it was read for.
pub(super) type PaletteCache = ((Option<String>, bool), Vec<String>);

/// Re-reads the palette from CSS if the cache is empty or the theme has changed.
pub(super) fn refresh_palette(element: &Element, cache: &mut PaletteCache) {
    let theme = platform::theme();
    if cache.1.is_empty() || cache.0 != theme {
        *cache = (theme, platform::custom_properties(element, &PAINTS));
    }
}

/// Paints a display list. `colors` must be in palette order, and `ratio` is device pixels per CSS
/// pixel.
///
/// Returns `None` if the canvas has no 2D context.
pub(super) fn paint(
    canvas: &HtmlCanvasElement,
    list: &DisplayList,
    colors: &[String],
    ratio: f64,
) -> Option<()> {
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
        context.set_text_align(if label.centred { "center" } else { "start" });
        if label.background != LabelBackground::Transparent {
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
