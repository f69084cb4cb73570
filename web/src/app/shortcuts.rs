//! Global keyboard shortcuts.
//!
//! One `keydown` listener serves the whole page and ignores keys that the focused control handles
//! itself. Shortcuts come from the command table; commands for the current selection take
//! precedence.

use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_view::app::commands::{
    BuildCommand, PlaybackCommand, UiCommand, context_commands, global_commands,
};
use raftworks_view::app::state::{Dialog, Tab, UiChange};
use raftworks_view::selection::Selection;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

use crate::components::UiContext;
use crate::components::action_bar::apply_partition;
use crate::platform;
use crate::platform::Listener;
use crate::player::Playback;

/// Selectors for messages and links. There are too many of these for the Tab order, so they have
/// their own shortcuts.
const MESSAGE_SELECTOR: &str = ".cluster .message[tabindex]";
const LINK_SELECTOR: &str = ".cluster .link";

/// Handles all of the playground's shortcuts for the lifetime of the component.
#[hook]
pub(crate) fn use_shortcuts(ui: &UiContext) {
    use_key_listener(ui, handle_key);
}

/// Handles only the keys of the selection's menu. An embed has no tabs or dialogs, and leaves the
/// keys that scroll to the page around it.
#[hook]
pub(crate) fn use_menu_shortcuts(ui: &UiContext) {
    use_key_listener(ui, handle_menu_key);
}

#[hook]
fn use_key_listener(ui: &UiContext, handle: fn(&UiContext, &KeyboardEvent) -> bool) {
    // The listener is installed only once, so it reads the current context from here.
    let latest = use_mut_ref(|| ui.clone());
    *latest.borrow_mut() = ui.clone();

    use_effect_with((), move |()| {
        let listener = platform::document().map(|document| {
            let latest = Rc::clone(&latest);
            let options = gloo_events::EventListenerOptions::enable_prevent_default();
            Listener::new_with_options(&document, "keydown", options, move |event| {
                let ui = latest.borrow().clone();
                if let Some(event) = event.dyn_ref::<KeyboardEvent>()
                    && handle(&ui, event)
                {
                    event.prevent_default();
                }
            })
        });
        move || drop(listener)
    });
}

/// Handles a key press in an embed. Returns `false` to leave the key to the browser.
fn handle_menu_key(ui: &UiContext, event: &KeyboardEvent) -> bool {
    let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
    if has_modifier || !ui.state.allows_actions() || target_handles_key(event) {
        return false;
    }

    let name = shortcut_name(&platform::latin_key(event), event.shift_key());
    let menu = ui
        .player
        .with(|run, _| context_commands(run.world(), ui.state.selection));
    let command = match menu.into_iter().find(|item| item.shortcut == name) {
        Some(item) => item.command,
        None if name == "Escape" => UiCommand::Ui(UiChange::Back),
        None if name == "Enter" => return apply_partition(ui),
        None => return false,
    };
    ui.run.emit(command);
    true
}

/// Handles a key press. Returns `false` to leave the key to the browser.
fn handle_key(ui: &UiContext, event: &KeyboardEvent) -> bool {
    let control = platform::has_control(event);
    let key = platform::latin_key(event);

    if platform::is_composing(event) && target_handles_key(event) {
        // Escape cancels the composition, and must not also close the dialog around the field.
        return key == "Escape";
    }

    // These two shortcuts also work while the user types in a field.
    if control && matches!(key.as_str(), "k" | "K") {
        // The palette would take the place of a dialog that has unfinished work.
        if platform::query_selector("dialog[open] [data-unfinished]").is_none() {
            open_palette(ui);
        }
        return true;
    }
    if control && key == "Enter" && ui.state.tab == Tab::Build && ui.state.dialog.is_none() {
        // The focused control may have handled this key press already.
        if event.default_prevented() {
            return false;
        }
        ui.run.emit(UiCommand::Build(BuildCommand::RunTests));
        return true;
    }

    if target_handles_key(event) {
        return false;
    }
    if (ui.state.dialog.is_some() || platform::is_typing_ahead()) && key != "Escape" {
        if control {
            return false;
        }
        // The dialog is still loading. Buffer the key for its input field.
        return platform::push_type_ahead(&event.key());
    }

    // Many layouts need Option or AltGr to type punctuation such as `[`.
    let is_punctuation = matches!(key.as_bytes(), [mark] if mark.is_ascii_punctuation());

    // Ctrl+Z is an alias of U, the shortcut of Undo. Other combinations belong to the browser.
    let name = if control && matches!(key.as_str(), "z" | "Z") {
        if event.shift_key() { "Shift+U" } else { "U" }.to_owned()
    } else if control || (event.alt_key() && !is_punctuation) {
        return false;
    } else {
        shortcut_name(&key, event.shift_key())
    };

    let mut commands = ui
        .player
        .with(|run, _| context_commands(run.world(), ui.state.selection));
    commands.extend(global_commands());
    let Some(item) = commands.into_iter().find(|item| item.shortcut == name) else {
        return handle_unlisted_key(ui, &name, event);
    };
    ui.run.emit(item.command);
    true
}

/// Handles a shortcut that is not in the command table. Returns `false` to leave it to the browser.
fn handle_unlisted_key(ui: &UiContext, name: &str, event: &KeyboardEvent) -> bool {
    let selection = ui.state.selection;
    let run = |command: UiCommand| ui.run.emit(command);

    match name {
        "/" => open_palette(ui),
        "Escape" => escape(ui),
        "Enter" if ui.state.partition_side.is_some() => return apply_partition(ui),
        "Enter" if selection != Selection::Nothing => {
            run(UiCommand::Ui(UiChange::ShowControls(selection)));
        }
        "Enter" => return perform_invited_action(ui),
        "Shift+→" => run(UiCommand::Build(BuildCommand::NextStep)),
        "Shift+←" => run(UiCommand::Build(BuildCommand::PreviousStep)),
        "PageDown" => run(UiCommand::Playback(PlaybackCommand::Forward)),
        "PageUp" => run(UiCommand::Playback(PlaybackCommand::Back)),
        "M" | "Shift+M" => platform::cycle_focus(MESSAGE_SELECTOR, event.shift_key()),
        "L" | "Shift+L" => platform::cycle_focus(LINK_SELECTOR, event.shift_key()),
        _ => return select_server(ui, name),
    }
    true
}

fn open_palette(ui: &UiContext) {
    // Keep what the user types until the palette's field appears.
    platform::start_type_ahead("");
    ui.run
        .emit(UiCommand::Ui(UiChange::OpenDialog(Dialog::Palette)));
}

fn escape(ui: &UiContext) {
    platform::take_type_ahead();
    platform::close_menus(None);
    ui.player.dismiss_notice();
    ui.player.cancel_replay();
    ui.run.emit(UiCommand::Ui(UiChange::Back));
}

fn select_server(ui: &UiContext, key: &str) -> bool {
    let Ok(number @ 1..) = key.parse::<u64>() else {
        return false;
    };
    let id = ServerId(number);
    if ui.player.with(|run, _| run.world().host(id).is_none()) {
        return false;
    }

    let select = UiChange::Select(Selection::Server(id));
    ui.run.emit(UiCommand::Ui(select));
    true
}

/// Performs the action that the current chapter asks for, unless there are several possible
/// targets. Returns whether it did.
fn perform_invited_action(ui: &UiContext) -> bool {
    let Some(invitation) = ui.player.with(|run, _| run.world().invitation()) else {
        return false;
    };
    if ui.state.tab != Tab::Learn || ui.player.read(Playback::is_within_step) {
        return false;
    }

    let action = match invitation.servers[..] {
        // The action needs no choice of server.
        [] => invitation.action,
        [server] => invitation.action.with_target(server),
        _ => return false,
    };
    ui.run.emit(UiCommand::Act(vec![action]));
    true
}

/// Converts a `KeyboardEvent.key` value to the shortcut name used in the command table.
fn shortcut_name(key: &str, shift: bool) -> String {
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

    // Only letters and the left and right arrows get the prefix. For a key such as `?`, Shift has
    // already changed the character.
    let has_shift_variant = is_letter || name == "←" || name == "→";
    if shift && has_shift_variant {
        ["Shift+", &name].concat()
    } else {
        name
    }
}

/// Returns whether the focused element handles this key itself.
fn target_handles_key(event: &KeyboardEvent) -> bool {
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    let Some(element) = target else {
        return false;
    };

    // The code editor is in a shadow tree, for which the target is only the host.
    if event.composed_path().get(0) != JsValue::from(&element) {
        return true;
    }

    // An open dialog handles all keys. Some browsers briefly leave the focus in a closed one.
    if let Some(dialog) = element.closest("dialog").ok().flatten() {
        return dialog.has_attribute("open");
    }

    let key = platform::latin_key(event);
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
