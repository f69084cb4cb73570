//! Turns clicks, keys, drags and the wheel into selections and into scrolling of the logs.

use raftworks_scenario::MoveKind;
use raftworks_view::cluster::{Control, LogScroll};
use raftworks_view::markup::svg::Point;
use raftworks_view::selection::Selection;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::Surface;
use crate::platform;

/// The distance by which a finger and a mouse may miss a message or a link, in CSS pixels.
const TOUCH_REACH_PX: f64 = 16.0;
const MOUSE_REACH_PX: f64 = 8.0;

/// A press on the servers' logs, which scroll sideways as the pointer moves.
#[derive(Clone, Copy)]
pub(super) struct Drag {
    last_x: f64,
    column_width: f64,
    /// Whether the pointer has moved far enough to scroll. If so, the final click selects nothing.
    has_scrolled: bool,
}

impl Surface {
    pub(super) fn on_click(&self, event: &MouseEvent) -> Option<Selection> {
        // The browser also reports the end of a drag as a click.
        let ended_drag = self.drag.take();
        if ended_drag.is_some_and(|drag| drag.has_scrolled) {
            return None;
        }

        // The position means nothing if assistive technology has clicked (`detail` is 0), and may
        // be off in a figure, which can be scaled.
        let is_figure = self.options.borrow().is_figure;
        let goes_by_element = event.detail() == 0 || is_figure;
        if goes_by_element && let Some(target) = self.target_selection(event) {
            return Some(target);
        }

        let at = self.pointer_position(event);
        let reach = if platform::has_coarse_pointer() {
            TOUCH_REACH_PX
        } else {
            MOUSE_REACH_PX
        };

        let scroll = self.painter.borrow().scroll_at(at, reach);
        if let Some(scroll) = scroll {
            self.scroll_logs(scroll);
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

    pub(super) fn on_key(&self, event: &KeyboardEvent, selected: Selection) -> Option<Selection> {
        let is_closed = self.expanded.get() == Some(Selection::Nothing);
        let selection = match (self.target_control(event)?, event.key().as_str()) {
            // Enter on the current selection bubbles up to the global shortcut, unless a move has
            // closed its menu.
            (Control::Select(target), "Enter" | " ") if target != selected || is_closed => {
                Some(target)
            }
            (Control::Select(_), _) => return None,
            (Control::LogSlider { .. }, key) => {
                self.scroll_logs(scroll_for_key(key)?);
                None
            }
        };

        event.prevent_default();
        event.stop_propagation();
        selection
    }

    pub(super) fn on_press(&self, event: &MouseEvent) {
        let at = self.pointer_position(event);
        let column_width = self.painter.borrow().column_width_at(at);
        self.drag.set(column_width.map(|column_width| Drag {
            last_x: at.x,
            column_width,
            has_scrolled: false,
        }));
        self.pending_scroll.set(0.0);
    }

    pub(super) fn on_drag(&self, event: &MouseEvent) {
        let Some(mut drag) = self.drag.take() else {
            return;
        };
        // Nothing listens for `pointerup`, so a movement without a button ends the drag.
        if event.buttons() == 0 {
            return;
        }

        let x = self.pointer_position(event).x;
        let has_moved = self.scroll_gradually((drag.last_x - x) / drag.column_width);
        drag.has_scrolled |= has_moved;
        drag.last_x = x;
        self.drag.set(Some(drag));
    }

    /// Moves the logs for a sideways turn of the wheel. A vertical one is left to the page.
    pub(super) fn on_wheel(&self, event: &MouseEvent) {
        let wheel: &WheelEvent = event.unchecked_ref();
        let distance = match (wheel.delta_x(), wheel.delta_y()) {
            (x, y) if x.abs() > y.abs() => x,
            (_, y) if event.shift_key() => y,
            _ => return,
        };

        let column_width = self
            .painter
            .borrow()
            .column_width_at(self.pointer_position(event));
        if let Some(column_width) = column_width {
            event.prevent_default();
            self.scroll_gradually(distance / column_width);
        }
    }

    /// Adds up fractions of `columns`, and returns whether the sum was enough to scroll.
    fn scroll_gradually(&self, columns: f64) -> bool {
        let total = self.pending_scroll.get() + columns;
        let whole = total.round_ties_even() as i64;
        self.pending_scroll.set(total - whole as f64);

        if whole != 0 {
            self.scroll_logs(LogScroll::By(whole));
        }
        whole != 0
    }

    fn scroll_logs(&self, scroll: LogScroll) {
        self.painter.borrow_mut().scroll_logs(scroll);
        self.player.redraw_now();
    }

    /// Returns the position of the pointer in the drawing.
    fn pointer_position(&self, event: &MouseEvent) -> Point {
        let Some(svg) = self.svg.cast::<Element>() else {
            return Point::default();
        };
        let area = svg.get_bounding_client_rect();
        Point {
            x: f64::from(event.client_x()) - area.left(),
            y: f64::from(event.client_y()) - area.top(),
        }
    }

    fn target_control(&self, event: &Event) -> Option<Control> {
        self.patcher
            .borrow()
            .control(event.target()?.unchecked_ref())
    }

    /// Returns what the target of `event` selects.
    pub(super) fn target_selection(&self, event: &Event) -> Option<Selection> {
        match self.target_control(event)? {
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
