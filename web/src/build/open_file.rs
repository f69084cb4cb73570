//! Replaces the user's code with a file that they choose, or drop anywhere on the tab.

use std::cell::RefCell;

use gloo_events::{EventListenerOptions, EventListenerPhase};
use raftworks_scenario::Scenario;
use raftworks_stages::t;
use serde_json::Value;
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, File, HtmlInputElement};
use yew::prelude::*;

use super::controller::{self, change};
use super::file::SavedFile;
use super::state::Pane;
use crate::platform::{self, Listener, ReadError};
use crate::player::Player;

/// The size of the largest file that can be opened. The engine's limit is lower.
const MAX_FILE_BYTES: usize = 1_000_000;

thread_local! {
    /// The input of the last file dialog, which must outlive that dialog.
    static CHOOSER: RefCell<Option<Listener>> = const { RefCell::new(None) };
}

/// Shows the browser's file dialog, and opens the file that the user chooses.
pub(super) fn choose(player: &Player) {
    let input = platform::document().and_then(|document| document.create_element("input").ok());
    let Some(input) = input.map(JsCast::unchecked_into::<HtmlInputElement>) else {
        return;
    };
    input.set_type("file");

    let player = player.clone();
    let chooser = input.clone();
    CHOOSER.set(Some(Listener::new(&input, "change", move |_| {
        if let Some(file) = chooser.files().and_then(|files| files.get(0)) {
            wasm_bindgen_futures::spawn_local(open(player.clone(), file));
        }
    })));
    input.click();
}

/// Opens a dropped JavaScript file. The playground opens other files, such as recordings.
#[hook]
pub(super) fn use_drop(player: &Player) {
    use_effect_with(player.clone(), |player| {
        let player = player.clone();
        let on_drop = move |event: &Event| {
            if let Some(file) = dropped_javascript(event) {
                event.prevent_default();
                event.stop_propagation();
                wasm_bindgen_futures::spawn_local(open(player.clone(), file));
            }
        };

        // The window captures the event before the editor and the playground see it.
        let options = EventListenerOptions {
            phase: EventListenerPhase::Capture,
            passive: false,
        };
        let listener = platform::window()
            .map(|window| Listener::new_with_options(&window, "drop", options, on_drop));
        move || drop(listener)
    });
}

fn dropped_javascript(event: &Event) -> Option<File> {
    let files = event.dyn_ref::<DragEvent>()?.data_transfer()?.files()?;
    (0..files.length())
        .filter_map(|index| files.get(index))
        .find(|file| has_extension(&file.name(), &["js", "mjs", "cjs"]))
}

/// Returns whether `name` has one of `extensions`. Mail programs make people append another one, as
/// in `raft.js.txt`.
fn has_extension(name: &str, extensions: &[&str]) -> bool {
    let name = name.to_ascii_lowercase();
    let mut parts = name.split('.').skip(1);
    parts.any(|part| extensions.contains(&part))
}

async fn open(player: Player, file: File) {
    let name = file.name();
    let source = match read(&file).await {
        Ok(source) => source,
        Err(reason) => return notify(&player, t!("file-refused", name, reason)),
    };

    player.dismiss_notice();
    change(|state| state.show(None));
    let has_changed = SavedFile::get().open(&name, &source);
    if has_changed {
        controller::show_new_file();
    } else {
        notify(&player, t!("file-same", name));
    }
}

fn notify(player: &Player, text: String) {
    // The notice is part of the brief, which a narrow screen hides behind the code.
    change(|state| state.pane = Pane::Cluster);
    player.notify(text);
}

async fn read(file: &File) -> Result<String, String> {
    match platform::read_text(file, MAX_FILE_BYTES).await {
        Ok(text) => code_in(&file.name(), &text).map_err(str::to_owned),
        Err(ReadError::TooLarge) => Err(t!("file-refused.too-large").to_owned()),
        Err(ReadError::Unreadable) => Err(t!("file-refused.unreadable").to_owned()),
        Err(ReadError::Binary) => Err(t!("file-refused.binary").to_owned()),
        Err(ReadError::Undecodable { line }) => Err(t!("file-refused.not-text", line)),
    }
}

/// Returns the code in a file, with the line breaks of the editor, or the reason why it has none.
fn code_in(name: &str, text: &str) -> Result<String, &'static str> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");

    if has_extension(name, &["raftrec"]) || is_recording(&text) {
        return Err(t!("file-refused.recording"));
    }
    let is_scenario = !text.trim().is_empty() && Scenario::parse(&text).is_ok();
    if is_scenario
        || name
            .rsplit_once('.')
            .is_some_and(|(_, last)| last == "raft")
    {
        return Err(t!("file-refused.scenario"));
    }
    Ok(text)
}

fn is_recording(text: &str) -> bool {
    serde_json::from_str::<Value>(text).is_ok_and(|json| json["format"] == "raftworks-recording")
}

#[cfg(test)]
mod tests {
    use raftworks_stages::Stage;

    use super::*;

    #[test]
    fn code_is_opened_with_the_line_breaks_of_the_editor() {
        let opened = code_in("raft.txt", "let a;\r\nlet b;\r");
        assert_eq!(opened.as_deref(), Ok("let a;\nlet b;\n"));
        for source in Stage::ALL.map(Stage::starting_file) {
            assert_eq!(code_in("my.raft.js", source).as_deref(), Ok(source));
        }
    }

    #[test]
    fn other_files_are_refused_whatever_their_name() {
        let recording = include_str!("../../../docs/recordings/noraft-0.4.0.raftrec");
        for (name, text, reason) in [
            ("a.js", recording, "it is a recording, not JavaScript"),
            (
                "a.raftrec",
                &recording[..99],
                "it is a recording, not JavaScript",
            ),
            ("a.js", "servers 3\n", "it is a scenario, not JavaScript"),
            ("a.raft", "servrs 3\n", "it is a scenario, not JavaScript"),
        ] {
            assert_eq!(code_in(name, text), Err(reason), "{name}");
        }
    }
}
