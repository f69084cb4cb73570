//! Keeps the browser's `<dialog>` element and the UI state in agreement on whether it is open.
//!
//! A dialog marks work that closing it would discard, such as a field with typed text, with the
//! attribute `data-unfinished`. A click outside then moves the focus there, and closes nothing.
//! Escape and the Close button always close the dialog.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::app::state::Dialog;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use crate::components::use_player;
use crate::platform;
use crate::player::{Playback, Player};

/// Keeps the `<dialog>` element open, and playback paused, for as long as a dialog is `shown`.
///
/// Returns a flag that is set when we close the element ourselves. The browser fires the `close`
/// event asynchronously, and its handler could not otherwise tell who caused it.
#[hook]
pub(super) fn use_modal(
    player: &Player,
    dialog_ref: &NodeRef,
    shown: Option<Dialog>,
) -> Rc<RefCell<bool>> {
    use_interruption(player, shown.is_some());
    let is_closing = use_mut_ref(|| false);

    let dialog_ref = dialog_ref.clone();
    let closing = Rc::clone(&is_closing);
    use_effect_with(shown, move |shown| {
        let Some(dialog) = dialog_ref.cast::<HtmlDialogElement>() else {
            return;
        };
        if shown.is_some() && !dialog.open() {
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

/// Pauses every run that a dialog covers, also one that starts behind it, as a dropped file does.
#[hook]
fn use_interruption(player: &Player, is_covered: bool) {
    let is_playing = *use_player(player, |_, _, playhead| playhead.playing);

    use_effect_with(
        (is_covered && is_playing, player.clone()),
        |(is_due, player)| {
            if *is_due {
                player.update(Playback::interrupt);
            }
        },
    );

    // A recording closes the dialog that has opened it, without a command that would resume it.
    let player = player.clone();
    use_effect_with(is_covered, move |&was_covered| {
        move || {
            if was_covered {
                player.update(Playback::resume);
            }
        }
    });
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

/// Closes the dialog on a click that begins and ends on the backdrop, unless it has unfinished work.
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
        if is_drag.take() || !is_on_backdrop(&event, &dialog_ref) {
            return;
        }
        match platform::query_selector("dialog[open] [data-unfinished]") {
            Some(work) => platform::focus(&work),
            None => close.emit(()),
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
