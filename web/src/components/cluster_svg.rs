//! Renders the cluster as SVG, outside Yew's virtual DOM, and handles input on it.
//!
//! The parts are painted only when the pacer has something new to show, or when the size or the
//! options change. Other frames merely move them.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_events::{EventListener, EventListenerOptions};
use raftworks_scenario::{MoveKind, Run};
pub use raftworks_view::cluster::DisplayOptions;
use raftworks_view::cluster::{Control, LogScroll, Painter, Viewport};
use raftworks_view::markup::svg::Point;
use raftworks_view::selection::Selection;
use raftworks_view::t;
use raftworks_view::timeline::Pacer;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::svg_patch::SvgPatcher;
use crate::platform::{self, SizeWatcher};
use crate::player::Player;

/// The distance by which a finger and a mouse may miss a message or a link, in CSS pixels.
const TOUCH_REACH_PX: f64 = 16.0;
const MOUSE_REACH_PX: f64 = 8.0;
/// A narrower container is hidden, or has not been measured yet.
const MIN_WIDTH_PX: f64 = 2.0;

/// Properties of [`ClusterSvg`].
#[derive(Properties, PartialEq)]
pub struct ClusterSvgProps {
    /// Shared player handle.
    pub player: Player,
    /// Display options and highlights.
    pub options: Rc<DisplayOptions>,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
    /// Fixed sizes for a figure. The first that fits is scaled up to the box.
    /// If none does, the drawing is laid out for the box itself.
    #[prop_or_default]
    pub sizes: &'static [(f64, f64)],
    /// Elements that share the drawing's box.
    #[prop_or_default]
    pub children: Html,
}

/// The animated cluster drawing, with pointer and keyboard selection.
#[component]
pub fn ClusterSvg(props: &ClusterSvgProps) -> Html {
    let surface = use_memo(props.player.clone(), |player| {
        Surface::new(player.clone(), props.sizes)
    });
    use_effect_with(props.player.clone(), {
        let surface = Rc::clone(&surface);
        move |_| surface.attach()
    });
    use_effect_with((props.player.clone(), Rc::clone(&props.options)), {
        let surface = Rc::clone(&surface);
        move |(_, options)| surface.set_options(options)
    });

    // Take the selection from the props: `surface` gets it in an effect, and a key can arrive
    // before the effects run.
    let selected = props.options.selection;
    let onkeydown = handler(&surface, props, move |surface, event| {
        surface.on_key(event, selected)
    });

    html! {
        <section class="stage" data-part="cluster" role="group" ref={surface.container.clone()} aria-label={t!("cluster-cluster")}>
            <svg
                ref={surface.svg.clone()}
                class={classes!("cluster", (!props.options.is_figure).then_some("is-selectable"))}
                role="group"
                aria-label={t!("cluster-cluster")}
                onclick={handler(&surface, props, Surface::on_click)}
                // The shortcuts for links and messages focus and select them at once.
                onselect={handler(&surface, props, Surface::target)}
                {onkeydown}
            >
            </svg>
            if props.options.is_figure {
                <p class="tap-hint">{ t!("figure-hint") }</p>
            }
            { props.children.clone() }
        </section>
    }
}

/// Returns a callback that lets `handle` process an event, and selects whatever it returns.
fn handler<E>(
    surface: &Rc<Surface>,
    props: &ClusterSvgProps,
    handle: impl Fn(&Surface, &E) -> Option<Selection> + 'static,
) -> Callback<E> {
    let surface = Rc::clone(surface);
    let select = props.select.clone();
    Callback::from(move |event| {
        if let Some(selection) = handle(&surface, &event) {
            select.emit(selection);
        }
    })
}

/// Rendering state, shared between the component and the frame callback.
struct Surface {
    player: Player,
    container: NodeRef,
    svg: NodeRef,
    sizes: &'static [(f64, f64)],
    viewport: Cell<Viewport>,
    options: RefCell<Rc<DisplayOptions>>,
    painter: RefCell<Painter>,
    patcher: RefCell<SvgPatcher>,
    /// The player's generation at the last repaint, unless the options have changed since.
    painted_generation: Cell<Option<u64>>,
    drag: Cell<Option<Drag>>,
    /// Movement of the logs that has not yet added up to a column, in columns.
    pending_scroll: Cell<f64>,
}

/// A press on the servers' logs, which scroll sideways as the pointer moves.
#[derive(Clone, Copy)]
struct Drag {
    last_x: f64,
    column_width: f64,
    /// Whether the logs have moved. If so, the click that ends the drag selects nothing.
    has_scrolled: bool,
}

/// Drawing.
impl Surface {
    fn new(player: Player, sizes: &'static [(f64, f64)]) -> Surface {
        Surface {
            player,
            container: NodeRef::default(),
            svg: NodeRef::default(),
            sizes,
            viewport: Cell::default(),
            options: RefCell::default(),
            painter: RefCell::default(),
            patcher: RefCell::default(),
            painted_generation: Cell::default(),
            drag: Cell::default(),
            pending_scroll: Cell::default(),
        }
    }

    /// Subscribes to frames, resizing and gestures. Returns a function that unsubscribes.
    fn attach(self: Rc<Self>) -> impl FnOnce() {
        let surface = Rc::clone(&self);
        let frames = self
            .player
            .on_frame(Rc::new(move |run: &Run, pacer: &Pacer| {
                surface.render_frame(run, pacer);
            }));

        let surface = Rc::clone(&self);
        let resizes = self.container.cast::<Element>().and_then(|container| {
            SizeWatcher::watch(&container, move |width, height| {
                surface.resize(width, height);
            })
        });

        let gestures = [
            self.listen("pointerdown", Surface::on_press),
            self.listen("pointermove", Surface::on_drag),
            self.listen("wheel", Surface::on_wheel),
        ];

        move || {
            drop((frames, resizes, gestures));
            if let Some(svg) = self.svg.cast::<Element>() {
                self.patcher.borrow_mut().patch(&svg, Vec::new());
            }
        }
    }

    /// Listens on the drawing itself. Yew's listeners are passive, so they cannot keep a sideways
    /// swipe from navigating back.
    fn listen(
        self: &Rc<Self>,
        name: &'static str,
        handle: fn(&Surface, &MouseEvent),
    ) -> Option<EventListener> {
        let svg = self.svg.get()?;
        let surface = Rc::clone(self);
        let options = EventListenerOptions::enable_prevent_default();
        Some(EventListener::new_with_options(
            &svg,
            name,
            options,
            move |event| handle(&surface, event.unchecked_ref()),
        ))
    }

    fn resize(&self, width: f64, height: f64) {
        let fitting = self
            .sizes
            .iter()
            .find(|(fixed_width, fixed_height)| *fixed_width <= width && *fixed_height <= height);
        let (width, height) = fitting.copied().unwrap_or((width, height));

        // With a view box, the browser scales a drawing of fixed size up to its container.
        if let Some(svg) = self.svg.cast::<Element>() {
            let _ = match fitting {
                Some(_) => svg.set_attribute(
                    "viewBox",
                    &format!("0 0 {} {}", width as u32, height as u32),
                ),
                None => svg.remove_attribute("viewBox"),
            };
        }

        let reduced_motion = platform::prefers_reduced_motion();
        self.viewport.set(Viewport {
            width,
            height,
            reduced_motion,
            is_playing: false,
        });
        self.player.redraw_now();
    }

    fn set_options(&self, options: &Rc<DisplayOptions>) {
        self.options.replace(Rc::clone(options));
        self.painted_generation.set(None);
        self.player.redraw_now();
    }

    fn render_frame(&self, run: &Run, pacer: &Pacer) {
        let viewport = Viewport {
            is_playing: self.player.is_playing(),
            ..self.viewport.get()
        };

        if viewport.width < MIN_WIDTH_PX {
            return;
        }

        let mut painter = self.painter.borrow_mut();
        let mut patcher = self.patcher.borrow_mut();
        let generation = Some(self.player.generation());
        let painted_generation = self.painted_generation.replace(generation);
        let is_current =
            painted_generation == generation && painter.is_current(run.world(), pacer, viewport);
        if !is_current && let Some(svg) = self.svg.cast::<Element>() {
            let options = self.options.borrow();
            let parts = painter.paint(run.world(), pacer, viewport, &options);
            patcher.patch(&svg, parts);
        }

        patcher.apply_poses(painter.poses(run.world(), pacer));
    }
}

/// Input.
impl Surface {
    fn on_click(&self, event: &MouseEvent) -> Option<Selection> {
        // The browser also reports the end of a drag as a click.
        let ended_drag = self.drag.take();
        if ended_drag.is_some_and(|drag| drag.has_scrolled) {
            return None;
        }

        // The position means nothing if assistive technology has clicked (`detail` is 0), and may be
        // off in a figure, which can be scaled.
        let is_figure = self.options.borrow().is_figure;
        let goes_by_element = event.detail() == 0 || is_figure;
        if goes_by_element && let Some(target) = self.target(event) {
            return Some(target);
        }

        let at = self.position(event);
        let reach = if platform::has_coarse_pointer() {
            TOUCH_REACH_PX
        } else {
            MOUSE_REACH_PX
        };

        let scroll = self.painter.borrow().scroll_at(at, reach);
        if let Some(scroll) = scroll {
            self.scroll(scroll);
            return None;
        }
        if is_figure {
            return None;
        }

        let painter = self.painter.borrow();
        self.player.with_pacer(|run, pacer| {
            // If cutting links is a challenge's only move, a link in reach wins over a server.
            let prefers_links = run.scenario().challenge.moves == [MoveKind::Cut];
            if prefers_links && let Some(link) = painter.link_at(at, reach) {
                return Some(link);
            }
            Some(painter.selection_at(pacer, at, reach))
        })
    }

    fn on_key(&self, event: &KeyboardEvent, selected: Selection) -> Option<Selection> {
        let selection = match (self.control(event)?, event.key().as_str()) {
            // Enter on the current selection bubbles up to the global shortcut.
            (Control::Select(target), "Enter" | " ") if target != selected => Some(target),
            (Control::Select(_), _) => return None,
            (Control::LogSlider { .. }, key) => {
                self.scroll(scroll_for_key(key)?);
                None
            }
        };

        event.prevent_default();
        event.stop_propagation();
        selection
    }

    fn on_press(&self, event: &MouseEvent) {
        let at = self.position(event);
        let column_width = self.painter.borrow().column_width_at(at);
        self.drag.set(column_width.map(|column_width| Drag {
            last_x: at.x,
            column_width,
            has_scrolled: false,
        }));
        self.pending_scroll.set(0.0);
    }

    fn on_drag(&self, event: &MouseEvent) {
        let Some(mut drag) = self.drag.take() else {
            return;
        };
        // Nothing listens for `pointerup`, so a movement without a button ends the drag.
        if event.buttons() == 0 {
            return;
        }

        let x = self.position(event).x;
        let has_moved = self.scroll_gradually((drag.last_x - x) / drag.column_width);
        drag.has_scrolled |= has_moved;
        drag.last_x = x;
        self.drag.set(Some(drag));
    }

    /// Moves the logs for a sideways turn of the wheel. A vertical one is left to the page.
    fn on_wheel(&self, event: &MouseEvent) {
        let wheel: &WheelEvent = event.unchecked_ref();
        let distance = match (wheel.delta_x(), wheel.delta_y()) {
            (x, y) if x.abs() > y.abs() => x,
            (_, y) if event.shift_key() => y,
            _ => return,
        };

        let column_width = self.painter.borrow().column_width_at(self.position(event));
        if let Some(column_width) = column_width {
            event.prevent_default();
            self.scroll_gradually(distance / column_width);
        }
    }

    /// Adds up fractions of `columns`, and returns whether the logs have moved.
    fn scroll_gradually(&self, columns: f64) -> bool {
        let total = self.pending_scroll.get() + columns;
        let whole = total.round_ties_even() as i64;
        self.pending_scroll.set(total - whole as f64);

        if whole != 0 {
            self.scroll(LogScroll::By(whole));
        }
        whole != 0
    }

    fn scroll(&self, scroll: LogScroll) {
        self.painter.borrow_mut().scroll_logs(scroll);
        self.player.redraw_now();
    }

    /// Returns the position of the pointer in the drawing.
    fn position(&self, event: &MouseEvent) -> Point {
        let Some(svg) = self.svg.cast::<Element>() else {
            return Point::default();
        };
        let area = svg.get_bounding_client_rect();
        Point {
            x: f64::from(event.client_x()) - area.left(),
            y: f64::from(event.client_y()) - area.top(),
        }
    }

    fn control(&self, event: &Event) -> Option<Control> {
        self.patcher
            .borrow()
            .control(event.target()?.unchecked_ref())
    }

    /// Returns what the target of `event` selects.
    fn target(&self, event: &Event) -> Option<Selection> {
        match self.control(event)? {
            Control::Select(selection) => Some(selection),
            Control::LogSlider { .. } => None,
        }
    }
}

fn scroll_for_key(key: &str) -> Option<LogScroll> {
    Some(match key {
        "ArrowLeft" | "ArrowDown" => LogScroll::By(-1),
        "ArrowRight" | "ArrowUp" => LogScroll::By(1),
        "PageDown" => LogScroll::Pages(-1),
        "PageUp" => LogScroll::Pages(1),
        "Home" => LogScroll::Start,
        "End" | "Enter" => LogScroll::Follow,
        _ => return None,
    })
}
