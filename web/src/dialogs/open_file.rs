//! Opens recordings, and files that are dropped on the page.

use raftworks_scenario::MAX_TEXT_BYTES;
use raftworks_scenario::recording::Recording;
use raftworks_view::app::state::Dialog;
use raftworks_view::t;
use yew::prelude::*;

use crate::platform::{self, ReadError};
use crate::player::Player;
use crate::recording::open::Source;

/// Returns a callback that opens a recording, and the reason why the last one could not be opened.
/// The Recordings dialog opens to show that reason, which is forgotten when it closes.
#[hook]
pub(super) fn use_recording_opener(
    player: &Player,
    shown: Option<Dialog>,
    open_dialog: &Callback<Dialog>,
) -> (Callback<Source>, Option<String>) {
    let error = use_state_eq(|| None::<String>);
    let set_error = error.setter();
    use_effect_with(shown == Some(Dialog::Recordings), move |&is_shown| {
        move || {
            if is_shown {
                set_error.set(None);
            }
        }
    });

    let player = player.clone();
    let open_dialog = open_dialog.clone();
    let set_error = error.setter();
    let open = Callback::from(move |source: Source| {
        set_error.set(None);

        let player = player.clone();
        let open_dialog = open_dialog.clone();
        let set_error = set_error.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let id = player.begin_loading();
            if let Err(message) = crate::recording::open::open(&player, id, source).await {
                set_error.set(Some(message));
                open_dialog.emit(Dialog::Recordings);
            }
        });
    });

    (open, (*error).clone())
}

/// Opens a dropped file as a scenario or a recording. The editor takes it instead while it is open.
#[hook]
pub(super) fn use_dropped_file_opener(
    player: &Player,
    shown: Option<Dialog>,
    dropped: Option<&web_sys::File>,
    open_recording: &Callback<Source>,
) {
    let player = player.clone();
    let open_recording = open_recording.clone();
    use_effect_with(dropped.cloned(), move |dropped| {
        if let Some(file) = dropped.clone()
            && shown != Some(Dialog::Edit)
        {
            wasm_bindgen_futures::spawn_local(open_dropped_file(player, file, open_recording));
        }
    });
}

/// Opens a file according to its contents, because bug trackers make people rename their
/// attachments. If it is invalid, reports why and leaves the run unchanged.
async fn open_dropped_file(player: Player, file: web_sys::File, open_recording: Callback<Source>) {
    let text = match read(&file).await {
        Ok(text) => text,
        Err(message) => return player.notify(message),
    };
    if Recording::is_recording(&text) {
        return open_recording.emit(Source::File(file));
    }

    match player.open_text(&text) {
        Ok(()) => player.autoplay(),
        Err(error) => player.notify(t!("player-dropped-scenario", name = file.name(), error)),
    }
}

/// Reads a scenario or a recording. Returns an error message unless `file` has text of a size that
/// fits its kind.
pub(super) async fn read(file: &web_sys::File) -> Result<String, String> {
    let name = file.name();
    let text = match platform::read_text(file, Recording::MAX_BYTES).await {
        Ok(text) => text,
        Err(ReadError::TooLarge) => return Err(too_large(&name)),
        Err(ReadError::Unreadable | ReadError::Binary) => {
            return Err(t!("editor-file-unreadable").to_owned());
        }
        Err(ReadError::Undecodable { line }) => return Err(t!("editor-file-encoding", line, name)),
    };

    if file.size() > MAX_TEXT_BYTES as f64 && !Recording::is_recording(&text) {
        return Err(too_large(&name));
    }
    if text.trim().is_empty() {
        return Err(t!("editor-file-empty", name));
    }
    Ok(text)
}

fn too_large(name: &str) -> String {
    let scenario = MAX_TEXT_BYTES >> 20;
    let recording = Recording::MAX_BYTES >> 20;
    t!("editor-file-too-large", name, scenario, recording)
}
