//! Global keyboard shortcuts.
//!
//! One `keydown` listener serves the whole page and ignores keys that the focused control handles
//! itself. Shortcuts come from the command table; commands for the current selection take
//! precedence.

use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_view::Selection;
use raftworks_view::command::{Command, always, verbs};
use raftworks_view::page::{Change, Dialog, Room};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

use crate::browser::{self, Listener};
use crate::ui::Ui;

/// Selectors for messages and links. There are too many of these for the Tab order, so they have
/// their own shortcuts.
const MESSAGES: &str = ".cluster .message";
const LINKS: &str = ".cluster .link";

/// Installs the keyboard listener for the lifetime of the component.
#[hook]
pub(crate) fn use_keys(ui: &Ui) {
    let latest = use_mut_ref(|| ui.clone());
    *latest.borrow_mut() = ui.clone();
    use_effect_with((), move |()| {
        let listener = browser::document().map(|document| {
            let latest = Rc::clone(&latest);
            let options = gloo_events::EventListenerOptions::enable_prevent_default();
            Listener::new_with_options(&document, "keydown", options, move |event| {
                let ui = latest.borrow().clone();
                if let Some(event) = event.dyn_ref::<KeyboardEvent>()
                    && press(&ui, event)
                {
                    event.prevent_default();
                }
            })
        });
        move || drop(listener)
    });
}

/// Handles a key press. Returns `false` to leave the key to the browser.
fn press(ui: &Ui, event: &KeyboardEvent) -> bool {
    let control = event.ctrl_key() || event.meta_key();
    let key = event.key();
    let run = |command: Command| {
        ui.run.emit(command);
        true
    };
    let change = |change: Change| run(Command::Page(change));
    let find = || {
        browser::await_field();
        change(Change::Open(Dialog::Find))
    };
    if control && matches!(key.as_str(), "k" | "K") {
        return find();
    }
    if is_typing(event) {
        return false;
    }
    if (ui.page.dialog.is_some() || browser::awaits_field()) && key != "Escape" {
        // The dialog is still loading. Buffer the key for its input field.
        return !control && browser::type_ahead(&key);
    }
    let name = if control && matches!(key.as_str(), "z" | "Z") {
        if event.shift_key() { "Shift+U" } else { "U" }.to_owned()
    } else if control || event.alt_key() {
        return false;
    } else {
        name_of(&key, event.shift_key())
    };
    let selection = ui.page.selection;
    let mut offers = ui.player.with(|run, _| verbs(run.world(), selection));
    offers.extend(always());
    if let Some(offer) = offers.into_iter().find(|offer| offer.key == name) {
        return run(offer.command);
    }
    match name.as_str() {
        "/" => find(),
        "Escape" => {
            browser::typed_ahead();
            browser::close_menus(None);
            ui.player.dismiss();
            ui.player.cancel_replay();
            change(Change::Back)
        }
        "Enter" if selection != Selection::Nothing => change(Change::Controls(selection)),
        "Enter" => do_what_is_asked(ui),
        "PageDown" => run(Command::Time(raftworks_view::command::Move::Forward)),
        "PageUp" => run(Command::Time(raftworks_view::command::Move::Back)),
        "M" | "Shift+M" => {
            browser::go_on(MESSAGES, event.shift_key());
            true
        }
        "L" | "Shift+L" => {
            browser::go_on(LINKS, event.shift_key());
            true
        }
        digit => {
            let id = digit.parse::<u64>().ok().filter(|id| *id > 0).map(ServerId);
            let exists = |id: &ServerId| ui.player.with(|run, _| run.world().host(*id).is_some());
            id.filter(exists)
                .is_some_and(|id| change(Change::Select(Selection::Server(id))))
        }
    }
}

/// Performs the action that the current chapter asks for, unless there are several possible
/// targets. Returns whether it did.
fn do_what_is_asked(ui: &Ui) -> bool {
    let asked = ui.player.with(|run, _| run.world().invitation());
    let asked = asked.filter(|_| ui.page.room == Room::Learn);
    let action = asked.and_then(|asked| match asked.servers[..] {
        [] => Some(asked.action),
        [one] => Some(asked.action.aimed_at(one)),
        _ => None,
    });
    action.is_some_and(|action| {
        ui.run.emit(Command::Act(vec![action]));
        true
    })
}

/// Converts a `KeyboardEvent.key` value to the shortcut name used in the command table.
fn name_of(key: &str, shift: bool) -> String {
    let name = match key {
        " " => "Space",
        "ArrowLeft" => "←",
        "ArrowRight" => "→",
        other => other,
    };
    let is_letter = name.len() == 1 && name.chars().all(|letter| letter.is_ascii_alphabetic());
    let name = if is_letter {
        name.to_ascii_uppercase()
    } else {
        name.to_owned()
    };
    let is_long = is_letter || name == "←" || name == "→";
    if shift && is_long {
        ["Shift+", &name].concat()
    } else {
        name
    }
}

/// Returns whether the focused element handles this key itself.
fn is_typing(event: &KeyboardEvent) -> bool {
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    let Some(element) = target else {
        return false;
    };
    // An open dialog handles all keys. Some browsers briefly leave the focus in a closed one.
    if let Some(dialog) = element.closest("dialog").ok().flatten() {
        return dialog.has_attribute("open");
    }
    let key = event.key();
    match element.tag_name().to_ascii_lowercase().as_str() {
        "input" if element.get_attribute("type").as_deref() == Some("range") => {
            !matches!(key.as_str(), " " | "[" | "]" | "?")
        }
        "input" if element.get_attribute("type").as_deref() == Some("checkbox") => key == " ",
        "input" | "textarea" | "select" => true,
        // These keys activate the focused element.
        "button" | "summary" | "a" => matches!(key.as_str(), " " | "Enter"),
        _ => false,
    }
}
