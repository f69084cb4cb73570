//! Virtualized list: only the visible rows are in the DOM, and a spacer gives the scroll bar its
//! full range.
//!
//! Call [`use_list`] to learn how many rows fit, build those rows, and then call
//! [`use_scroll_sync`].

use std::cell::Cell;
use std::rc::Rc;

use raftworks_view::panels::virtual_list::VirtualList;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::platform::SizeWatcher;

/// Padding below the last row, in CSS pixels.
///
/// Without it, the browser moves a fully scrolled list whenever its container grows, for example
/// when the caption above gets shorter. That would be mistaken for scrolling by the user.
const BOTTOM_PADDING_PX: f64 = 120.0;
/// The largest change of the scroll offset that does not count as scrolling by the user.
const SCROLL_TOLERANCE_PX: f64 = 1.5;
/// Number of rows to render until the container has been measured.
const INITIAL_ROWS: u64 = 12;

/// DOM references and scroll state of a virtualized list.
#[derive(Clone)]
pub(crate) struct ListHandle {
    /// The scrolling container.
    pub container: NodeRef,
    /// The spacer element, whose height gives the scroll bar its range.
    spacer: NodeRef,
    /// First visible row, if the user has scrolled. `None` follows the playhead.
    pub first: UseStateHandle<Option<u64>>,
    /// Number of rows that fit in the container.
    pub count: u64,
    /// The height of a row, in CSS pixels.
    pub row_px: f64,
    /// Last known scroll offset, used to distinguish programmatic scrolling from the user's.
    last_scroll_top: Rc<Cell<f64>>,
}

/// Creates the state for a list whose rows are `row_px` CSS pixels tall.
#[hook]
pub(crate) fn use_list(row_px: f64) -> ListHandle {
    let container = use_node_ref();
    let spacer = use_node_ref();
    let first = use_state_eq(|| None::<u64>);
    let count = use_state_eq(|| INITIAL_ROWS);
    let last_scroll_top = use_memo((), |()| Cell::new(0.0));

    let watched = container.clone();
    let set_count = count.setter();
    use_effect_with((), move |()| {
        let watcher = watched.cast::<Element>().and_then(|element| {
            SizeWatcher::watch(&element, move |_, height| {
                // One extra row may be partly visible.
                set_count.set((height / row_px).floor().max(1.0) as u64 + 1);
            })
        });
        move || drop(watcher)
    });

    ListHandle {
        container,
        spacer,
        first,
        count: *count,
        row_px,
        last_scroll_top,
    }
}

impl ListHandle {
    /// Returns the list's geometry for `total` rows.
    pub(crate) fn rows(&self, total: u64) -> VirtualList {
        VirtualList {
            total,
            visible: self.count,
            row_px: self.row_px,
        }
    }

    /// Wraps the visible rows in the spacer element.
    pub(crate) fn wrap_rows(&self, shown: Html) -> Html {
        html! {
            <div class="rows-whole" ref={self.spacer.clone()}>
                <div class="rows-shown">{ shown }</div>
            </div>
        }
    }

    /// Returns a handler that updates the first visible row when the user scrolls.
    pub(crate) fn onscroll(&self, total: u64) -> Callback<Event> {
        let rows = self.rows(total);
        let first = self.first.clone();
        let last_scroll_top = Rc::clone(&self.last_scroll_top);

        Callback::from(move |event: Event| {
            if let Some(container) = event.target_dyn_into::<Element>() {
                let top = f64::from(container.scroll_top());
                if (top - last_scroll_top.get()).abs() > SCROLL_TOLERANCE_PX {
                    last_scroll_top.set(top);
                    first.set(Some(rows.first_row_at(top)));
                }
            }
        })
    }

    /// Resizes the spacer and moves the scroll bar to the rendered rows.
    ///
    /// Leaves the scroll bar alone if the user has just scrolled, because that scroll event is
    /// still to come.
    fn sync_scroll(&self, total: u64, shown_first: u64) {
        let Some(container) = self.container.cast::<Element>() else {
            return;
        };

        // Measure this first, because resizing the spacer can move the scroll bar too.
        let moved_px = (f64::from(container.scroll_top()) - self.last_scroll_top.get()).abs();
        let user_scrolled = moved_px > SCROLL_TOLERANCE_PX;

        let rows = self.rows(total);
        if let Some(spacer) = self.spacer.cast::<HtmlElement>() {
            let height = format!("{}px", (rows.height_px() + BOTTOM_PADDING_PX) as u64);
            let _ = spacer.style().set_property("height", &height);
        }

        if user_scrolled {
            return;
        }
        let scroll_top = f64::from(container.scroll_top());
        if rows.first_row_at(scroll_top) != shown_first {
            container.set_scroll_top(rows.scroll_offset_px(shown_first) as i32);
        }
        self.last_scroll_top.set(f64::from(container.scroll_top()));
    }
}

/// Keeps the scroll bar in sync with the rendered rows. Call it after [`use_list`], once the rows
/// are known.
#[hook]
pub(crate) fn use_scroll_sync(list: &ListHandle, total: u64, first: u64) {
    let list = list.clone();
    use_effect_with((total, first, list.count), move |(total, first, _)| {
        list.sync_scroll(*total, *first);
    });
}
