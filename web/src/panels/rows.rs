//! Virtualized list: only the visible rows are in the DOM, and a spacer gives the scroll bar its
//! full range.
//!
//! Call [`use_list`] to learn how many rows fit, build those rows, and then call
//! [`use_scroll_sync`].

use std::cell::Cell;
use std::rc::Rc;

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::browser::Resized;
use raftworks_view::rows::Rows;

/// Padding below the last row, in CSS pixels.
///
/// Without it, the browser moves a fully scrolled list whenever its container grows, for example
/// when the caption above gets shorter. That would be mistaken for scrolling by the user.
const BELOW_PX: f64 = 120.0;

/// DOM references and scroll state of a virtualized list.
pub(crate) struct List {
    /// The scrolling container.
    pub place: NodeRef,
    /// The spacer element, which is as tall as all rows together.
    whole: NodeRef,
    /// First visible row, if the user has scrolled. `None` follows the playhead.
    pub first: UseStateHandle<Option<u64>>,
    /// Number of rows that fit in the container.
    pub count: u64,
    row_px: f64,
    /// Last known scroll offset, used to distinguish programmatic scrolling from the user's.
    set_to: Rc<Cell<f64>>,
}

/// Creates the state for a list whose rows are `row_px` CSS pixels tall.
#[hook]
pub(crate) fn use_list(row_px: f64) -> List {
    let (place, whole) = (use_node_ref(), use_node_ref());
    let first = use_state_eq(|| None::<u64>);
    let count = use_state_eq(|| 12_u64);
    let set_to = use_memo((), |()| Cell::new(0.0));
    {
        let (place, count) = (place.clone(), count.setter());
        use_effect_with((), move |()| {
            let element = place.cast::<Element>();
            let watch = element.and_then(|element| {
                Resized::watch(&element, move |_, height| {
                    // One extra row may be partly visible.
                    count.set((height / row_px).floor().max(1.0) as u64 + 1);
                })
            });
            move || drop(watch)
        });
    }
    List {
        place,
        whole,
        first,
        count: *count,
        row_px,
        set_to,
    }
}

impl List {
    /// Returns the list's geometry for `total` rows.
    pub(crate) fn rows(&self, total: u64) -> Rows {
        Rows {
            total,
            count: self.count,
            row_px: self.row_px,
        }
    }

    /// Wraps the visible rows in the spacer element. Call this last.
    pub(crate) fn scrolled(&self, shown: Html) -> Html {
        html! {
            <div class="rows-whole" ref={self.whole.clone()}><div class="rows-shown">{ shown }</div></div>
        }
    }

    /// Returns a handler that updates the first visible row when the user scrolls.
    pub(crate) fn onscroll(&self, total: u64) -> Callback<Event> {
        let rows = self.rows(total);
        let (first, set_to) = (self.first.clone(), Rc::clone(&self.set_to));
        Callback::from(move |event: Event| {
            if let Some(place) = event.target_dyn_into::<Element>() {
                let top = f64::from(place.scroll_top());
                if (top - set_to.get()).abs() > 1.5 {
                    set_to.set(top);
                    first.set(Some(rows.first_at(top)));
                }
            }
        })
    }

    /// Resizes the spacer and moves the scroll bar to the rendered rows.
    ///
    /// Leaves the scroll bar alone if the user has just scrolled, because that scroll event is
    /// still to come.
    fn settle(&self, total: u64, shown_first: u64) {
        let Some(place) = self.place.cast::<Element>() else {
            return;
        };
        let by_reader = (f64::from(place.scroll_top()) - self.set_to.get()).abs() > 1.5;
        let rows = self.rows(total);
        if let Some(whole) = self.whole.cast::<HtmlElement>() {
            let height = format!("{}px", (rows.height_px() + BELOW_PX) as u64);
            let _ = whole.style().set_property("height", &height);
        }
        if by_reader {
            return;
        }
        let here = f64::from(place.scroll_top());
        if rows.first_at(here) != shown_first {
            place.set_scroll_top(rows.top_of(shown_first) as i32);
        }
        self.set_to.set(f64::from(place.scroll_top()));
    }
}

/// Keeps the scroll bar in sync with the rendered rows. Call it after [`use_list`], once the rows
/// are known.
#[hook]
pub(crate) fn use_settled(list: &List, total: u64, first: u64) {
    let again = List {
        place: list.place.clone(),
        whole: list.whole.clone(),
        first: list.first.clone(),
        count: list.count,
        row_px: list.row_px,
        set_to: Rc::clone(&list.set_to),
    };
    use_effect_with((total, first, list.count), move |(total, first, _)| {
        again.settle(*total, *first);
    });
}
