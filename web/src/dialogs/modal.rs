//! Keeps the browser's `<dialog>` element and the UI state in agreement on whether it is open.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::app::state::Dialog;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use crate::platform;
use crate::player::{Playback, Player};

/// Keeps the `<dialog>` element open for as long as a dialog is `shown`.
///
/// Returns a flag that is set when we close the element ourselves. The browser fires the `close`
/// event asynchronously, and its handler could not otherwise tell who caused it.
#[hook]
pub(super) fn use_modal(
    player: &Player,
    dialog_ref: &NodeRef,
    shown: Option<Dialog>,
) -> Rc<RefCell<bool>> {
    let is_closing = use_mut_ref(|| false);

    let player = player.clone();
    let dialog_ref = dialog_ref.clone();
    let closing = Rc::clone(&is_closing);
    use_effect_with(shown, move |shown| {
        let Some(dialog) = dialog_ref.cast::<HtmlDialogElement>() else {
            return;
        };
        if shown.is_some() && !dialog.open() {
            player.update(Playback::interrupt);
            if !platform::has_visible_focus() {
                // The browser would restore the focus to this button when the dialog closes.
                platform::blur_focused_button();
            }
            let _ = dialog.show_modal();
        } else if shown.is_none() && dialog.open() {
            *closing.borrow_mut() = true;
            dialog.close();
        }
    });

    is_closing
}

/// Returns the `cancel` handler. It routes Escape through our own close command, so that the state
/// is already updated if another dialog is opened at once.
pub(super) fn on_escape(dialog_ref: &NodeRef, close: &Callback<()>) -> Callback<Event> {
    let dialog_ref = dialog_ref.clone();
    let close = close.clone();
    Callback::from(move |event: Event| {
        // File inputs fire `cancel` events too, which bubble up to the dialog.
        let target = event.target_dyn_into::<HtmlDialogElement>();
        if target.is_some() && target == dialog_ref.cast::<HtmlDialogElement>() {
            event.prevent_default();
            close.emit(());
        }
    })
}

/// Returns the `close` handler, which updates the state if the browser closes the dialog on its
/// own.
pub(super) fn on_closed_by_browser(
    is_closing: Rc<RefCell<bool>>,
    close: &Callback<()>,
) -> Callback<Event> {
    let close = close.clone();
    Callback::from(move |_: Event| {
        // If we closed it ourselves, another dialog may have been requested since.
        let was_closed_by_us = is_closing.take();
        if !was_closed_by_us {
            close.emit(());
        }
    })
}

/// The handlers that close the dialog when its backdrop is clicked.
pub(super) struct BackdropHandlers {
    pub(super) onpointerdown: Callback<PointerEvent>,
    pub(super) onpointerup: Callback<PointerEvent>,
    pub(super) onclick: Callback<MouseEvent>,
}

/// Closes the dialog on a click that begins and ends on the backdrop.
///
/// The browser also reports a drag between the contents and the backdrop, such as a text selection,
/// as a click on the backdrop.
#[hook]
pub(super) fn use_backdrop(dialog_ref: &NodeRef, close: &Callback<()>) -> BackdropHandlers {
    let is_drag = use_mut_ref(|| false);

    let onpointerdown = {
        let dialog_ref = dialog_ref.clone();
        let is_drag = Rc::clone(&is_drag);
        Callback::from(move |event: PointerEvent| {
            *is_drag.borrow_mut() = !is_on_backdrop(&event, &dialog_ref);
        })
    };
    let onpointerup = {
        let dialog_ref = dialog_ref.clone();
        let is_drag = Rc::clone(&is_drag);
        Callback::from(move |event: PointerEvent| {
            *is_drag.borrow_mut() |= !is_on_backdrop(&event, &dialog_ref);
        })
    };

    let dialog_ref = dialog_ref.clone();
    let close = close.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        if !is_drag.take() && is_on_backdrop(&event, &dialog_ref) {
            close.emit(());
        }
    });

    BackdropHandlers {
        onpointerdown,
        onpointerup,
        onclick,
    }
}

/// Returns whether the target of `event` is the `<dialog>` element itself, as on the backdrop.
fn is_on_backdrop(event: &MouseEvent, dialog_ref: &NodeRef) -> bool {
    let target = event.target_dyn_into::<web_sys::Element>();
    target.is_some() && target == dialog_ref.cast::<web_sys::Element>()
}
