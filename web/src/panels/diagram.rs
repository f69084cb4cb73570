//! A canvas with a time axis, which the user can zoom, drag and click. The sequence diagram and the
//! requests diagram are each a [`Chart`] on it.
//!
//! It is repainted from the player's frame callback, outside the virtual DOM.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::selection::Selection;
use raftworks_view::sequence::Highlight;
use raftworks_view::sequence::display_list::DisplayList;
use raftworks_view::sequence::viewport::ViewWindow;
use raftworks_view::t;
use web_sys::Element;
use yew::prelude::*;

use super::canvas::{self, PaletteCache};
use crate::components::{UiContext, button};
use crate::platform::{self, Listener, SizeWatcher};
use crate::player::{Playback, Player};

/// Zoom factor per button press.
const ZOOM_STEP: f64 = 1.6;
/// The wheel's delta is divided by this. A larger value zooms more slowly.
const WHEEL_ZOOM_DIVISOR: f64 = 600.0;
/// Bound on the divided delta, which limits one wheel event to a zoom factor of 1.5.
const MAX_WHEEL_STEP: f64 = 0.2;
/// Distance beyond which a pointer movement is a drag instead of a click, in CSS pixels.
const DRAG_THRESHOLD_PX: f64 = 4.0;
/// A narrower canvas is not painted, such as one that has not been measured yet.
const MIN_WIDTH_PX: f64 = 2.0;
/// The value of `MouseEvent.button` for the main, usually left, button.
const MAIN_BUTTON: i16 = 0;
/// The distance by which a finger and a mouse may miss an item, in CSS pixels.
const TOUCH_REACH_PX: f64 = 18.0;
const MOUSE_REACH_PX: f64 = 9.0;

/// The contents of a diagram. Its *items*, events or requests, are identified by their numbers.
pub(super) trait Chart {
    /// Returns the scale at which the diagram opens.
    fn initial_us_per_px(&self) -> f64;

    /// Returns the time to keep in view while the playhead is at `now`.
    fn followed_us(&self, run: &Run, now: Time) -> u64;

    fn draw(&self, diagram: &Diagram, run: &Run, now: Time) -> Option<DisplayList>;

    /// Returns the nearest item within `reach` pixels of a point.
    fn item_at(&self, diagram: &Diagram, run: &Run, at: (f64, f64), reach: f64) -> Option<u64>;

    /// Returns the moment to seek to and the thing to select, after a click on `item` at `time_us`.
    fn destination(&self, run: &Run, item: u64, time_us: u64) -> Option<(u64, Selection)>;
}

/// The state that a diagram's component shares with the frame callback.
pub(super) struct Diagram {
    pub(super) canvas: NodeRef,
    /// The canvas's width and height in CSS pixels.
    pub(super) size: Cell<(f64, f64)>,
    pub(super) window: Cell<ViewWindow>,
    pub(super) highlight: Cell<Highlight>,
    pub(super) player: Player,
    chart: Rc<dyn Chart>,
    component: UseForceUpdateHandle,
    /// The time that the last frame followed, or `None` before the first.
    followed_us: Cell<Option<u64>>,
    press: Cell<Option<Press>>,
    palette: RefCell<PaletteCache>,
}

/// A pressed pointer, which is a click until it has moved far enough. `x` is where a click began,
/// or where a drag was last seen, in CSS pixels.
#[derive(Clone, Copy)]
enum Press {
    Click { x: f64 },
    Drag { x: f64 },
}

/// Returns a diagram that paints `chart` for as long as the component is mounted.
#[hook]
pub(super) fn use_diagram(ui: &UiContext, chart: Rc<dyn Chart>) -> Rc<Diagram> {
    let component = use_force_update();
    let diagram = use_memo((), |()| Diagram {
        canvas: NodeRef::default(),
        size: Cell::default(),
        window: Cell::default(),
        highlight: Cell::default(),
        chart,
        player: ui.player.clone(),
        component,
        followed_us: Cell::default(),
        press: Cell::default(),
        palette: RefCell::default(),
    });
    let mounted = Rc::clone(&diagram);
    use_effect_with((), move |()| mounted.attach());

    // Whatever makes the component render, such as a selection, also shows on the canvas.
    let mut highlight = diagram.highlight.get();
    highlight.selection = ui.state.selection;
    diagram.highlight.set(highlight);
    ui.player.request_redraw();
    diagram
}

/// Drawing.
impl Diagram {
    /// Renders the canvas, with `label` as its name for screen readers.
    pub(super) fn surface(self: &Rc<Self>, ui: &UiContext, label: String) -> Html {
        let select = ui.select_callback();
        html! {
            <div
                class="diagram-surface"
                onpointerdown={self.handler(Diagram::on_press)}
                onpointermove={self.handler(Diagram::on_move)}
                onpointerup={self.handler(move |diagram, event| diagram.on_release(event, &select))}
                onpointercancel={self.handler(Diagram::on_leave)}
                onpointerleave={self.handler(Diagram::on_leave)}
                onwheel={self.handler(Diagram::on_wheel)}
            >
                <canvas ref={self.canvas.clone()} role="img" aria-label={label}></canvas>
            </div>
        }
    }

    pub(super) fn zoom_buttons(self: &Rc<Self>) -> Html {
        let zoom_out = self.handler(|diagram, &()| diagram.zoom(ZOOM_STEP));
        let zoom_in = self.handler(|diagram, &()| diagram.zoom(1.0 / ZOOM_STEP));
        let fit = self.handler(|diagram, &()| diagram.move_window(ViewWindow::fit));
        html! {
            <>
                { button(t!("sequence-zoom-out"), "zoom-out", t!("sequence-zoom-out"), zoom_out) }
                { button(t!("sequence-zoom-in"), "zoom-in", t!("sequence-zoom-in"), zoom_in) }
                { button(t!("sequence-all"), "zoom-all", t!("sequence-zoom-all"), fit) }
            </>
        }
    }

    /// Subscribes to the player's frames, the theme and the canvas's size. Returns a
    /// function that unsubscribes.
    fn attach(self: Rc<Self>) -> impl FnOnce() {
        let diagram = Rc::clone(&self);
        let frames = self
            .player
            .on_frame(Rc::new(move |run, pacer| diagram.paint(run, pacer.now())));

        let player = self.player.clone();
        let themes = platform::on_system_theme(move || player.request_redraw());
        // Another browser tab switches the theme through local storage.
        let player = self.player.clone();
        let switches = platform::window()
            .map(|window| Listener::new(&window, "storage", move |_| player.request_redraw()));

        let sizes = self.canvas.cast::<Element>().and_then(|canvas| {
            SizeWatcher::watch(&canvas, move |width, height| {
                self.size.set((width, height));
                self.player.request_redraw();
            })
        });
        move || drop((frames, themes, switches, sizes))
    }

    fn paint(&self, run: &Run, now: Time) {
        let (width, _) = self.size.get();
        if width < MIN_WIDTH_PX {
            return;
        }

        let mut window = self.window.get();
        let followed_us = self.chart.followed_us(run, now);
        let previous_us = self.followed_us.replace(Some(followed_us));
        if previous_us.is_none() {
            window.span = width * self.chart.initial_us_per_px();
        }

        // The window follows only a time that moves, so that a paused user can look elsewhere.
        if previous_us != Some(followed_us) {
            window.reveal(followed_us as f64);
            self.window.set(window);
        }

        if let (Some(canvas), Some(list)) = (self.canvas.cast(), self.chart.draw(self, run, now)) {
            canvas::paint(&canvas, &list, &mut self.palette.borrow_mut());
        }
    }
}

/// Input.
impl Diagram {
    pub(super) fn handler<E>(
        self: &Rc<Self>,
        handle: impl Fn(&Diagram, &E) + 'static,
    ) -> Callback<E> {
        let diagram = Rc::clone(self);
        Callback::from(move |event| handle(&diagram, &event))
    }

    /// Highlights `item`, and lets the component describe it.
    pub(super) fn point_at(&self, item: Option<u64>) {
        let mut highlight = self.highlight.get();
        if highlight.hover != item {
            highlight.hover = item;
            self.highlight.set(highlight);
            self.component.force_update();
        }
    }

    /// Changes the visible range. `change` also receives the end of the run, in microseconds.
    pub(super) fn move_window(&self, change: impl FnOnce(&mut ViewWindow, f64)) {
        let end = self.player.with(|run, _| run.frontier_time());
        let mut window = self.window.get();
        change(&mut window, end.0 as f64);
        self.window.set(window);
        self.player.request_redraw();
    }

    /// Zooms around the followed time if it is visible, and otherwise around the center.
    fn zoom(&self, factor: f64) {
        let ViewWindow { from, span } = self.window.get();
        let followed = self.followed_us.get().unwrap_or(0) as f64;
        let around = if (from..=from + span).contains(&followed) {
            followed
        } else {
            from + span / 2.0
        };
        self.move_window(|window, end| window.zoom(factor, around, end));
    }

    /// Pans the view. This pauses playback, which would otherwise pull it back to the playhead.
    fn pan(&self, distance_px: f64) {
        let fraction = distance_px / self.size.get().0.max(1.0);
        if self.player.is_playing() {
            self.player.update(Playback::idle);
        }
        self.move_window(|window, end| window.pan(fraction, end));
    }

    fn on_press(&self, event: &PointerEvent) {
        if let Some(canvas) = self.canvas.cast::<Element>()
            && event.button() == MAIN_BUTTON
        {
            let x = event.offset_x().into();
            self.press.set(Some(Press::Click { x }));
            let _ = canvas.set_pointer_capture(event.pointer_id());
        }
    }

    fn on_move(&self, event: &PointerEvent) {
        let to = f64::from(event.offset_x());
        match self.press.get() {
            None => self.point_at(self.item_at(event)),
            Some(Press::Click { x }) if (x - to).abs() <= DRAG_THRESHOLD_PX => {}
            Some(Press::Click { x } | Press::Drag { x }) => {
                self.press.set(Some(Press::Drag { x: to }));
                self.pan(x - to);
            }
        }
    }

    /// Handles a click by seeking to the nearest item, or else to the time under the pointer.
    fn on_release(&self, event: &PointerEvent, select: &Callback<Selection>) {
        let press = self.press.take();
        if !matches!(press, Some(Press::Click { .. })) {
            return;
        }

        let item = self.item_at(event);
        let time_us = self.position_at(event) as u64;
        let destination = self
            .player
            .with(|run, _| self.chart.destination(run, item?, time_us));

        self.player.pause();
        self.point_at(item);
        match destination {
            Some((moment, selection)) => {
                self.player.seek(moment);
                select.emit(selection);
            }
            None => self.player.seek_time(time_us),
        }
    }

    fn on_leave(&self, event: &PointerEvent) {
        self.press.set(None);
        // A finger leaves after every tap, before the description has been read.
        if event.pointer_type() != "touch" {
            self.point_at(None);
        }
    }

    /// Zooms on Ctrl+wheel and pans on horizontal scrolling. Vertical scrolling is left to the
    /// page.
    fn on_wheel(&self, event: &WheelEvent) {
        if event.ctrl_key() {
            event.prevent_default();
            // Approximates `exp(2 * half)`. This is close enough and compiles to less code.
            let half =
                (event.delta_y() / WHEEL_ZOOM_DIVISOR).clamp(-MAX_WHEEL_STEP, MAX_WHEEL_STEP);
            let factor = (1.0 + half) / (1.0 - half);
            self.move_window(|window, end| window.zoom(factor, self.position_at(event), end));
        } else if event.delta_x().abs() > event.delta_y().abs() {
            event.prevent_default();
            self.pan(event.delta_x());
        }
    }

    /// Returns the time under the pointer, in microseconds.
    fn position_at(&self, event: &MouseEvent) -> f64 {
        let x = event.offset_x().into();
        self.window.get().position_at(x, self.size.get().0)
    }

    fn item_at(&self, event: &PointerEvent) -> Option<u64> {
        let at = (event.offset_x().into(), event.offset_y().into());
        let reach = if event.pointer_type() == "touch" {
            TOUCH_REACH_PX
        } else {
            MOUSE_REACH_PX
        };
        self.player
            .with(|run, _| self.chart.item_at(self, run, at, reach))
    }
}
