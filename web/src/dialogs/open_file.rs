//! Opens recordings, and files that are dropped on the page.

use raftworks_view::app::state::Dialog;
use raftworks_view::t;
use yew::prelude::*;

use crate::platform;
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

/// Opens a dropped `.raft` file as a scenario, and any other file as a recording, because bug
/// trackers make people rename their attachments.
#[hook]
pub(super) fn use_dropped_file_opener(
    player: &Player,
    dropped: Option<&web_sys::File>,
    open_recording: &Callback<Source>,
) {
    let player = player.clone();
    let open_recording = open_recording.clone();
    use_effect_with(dropped.cloned(), move |dropped| match dropped.clone() {
        Some(file) if has_extension(&file, "raft") => {
            wasm_bindgen_futures::spawn_local(open_scenario_file(player, file));
        }
        Some(file) => open_recording.emit(Source::File(file)),
        None => {}
    });
}

fn has_extension(file: &web_sys::File, wanted: &str) -> bool {
    file.name()
        .rsplit_once('.')
        .is_some_and(|(_, extension)| extension.eq_ignore_ascii_case(wanted))
}

/// Opens a scenario file in Explore. If it is invalid, reports why and leaves the run unchanged.
async fn open_scenario_file(player: Player, file: web_sys::File) {
    // One byte more than the limit is enough for the parser to reject the file.
    let limit = raftworks_scenario::MAX_TEXT_BYTES as f64 + 1.0;
    let start = file.slice_with_f64_and_f64(0.0, limit).ok();
    let bytes = match start {
        Some(start) => platform::read_file(&start).await,
        None => None,
    };
    let Some(bytes) = bytes else {
        return player.notify(t!("recording-error-read").to_owned());
    };

    match player.open_text(&String::from_utf8_lossy(&bytes)) {
        Ok(()) => player.autoplay(),
        Err(error) => player.notify(t!("player-dropped-scenario", name = file.name(), error)),
    }
}
