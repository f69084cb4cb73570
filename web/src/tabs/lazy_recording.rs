//! Entry points to what an embedded recording needs, so that it does not download the panels and
//! the labs.
//!
//! Like the [`LazyModule`](super::lazy::LazyModule), the module holds the code that is reachable only
//! through its table.

use std::pin::Pin;

use yew::prelude::*;

use crate::components::UiContext;
use crate::player::Player;
use crate::recording;
use crate::tabs::counterexample::{self, Analyzer};

/// A recording that is being opened. The error is a message for the user.
type Opening = Pin<Box<dyn Future<Output = Result<(), String>>>>;

/// Entry points of the module for recordings.
#[derive(Clone, Copy)]
pub(crate) struct RecordingModule {
    /// Opens the recording that a URL names, given an ID from [`Player::begin_loading`].
    open: fn(Player, u64, String) -> Opening,
    /// Renders a part of the open recording.
    pub(crate) render: fn(&UiContext, recording::Part) -> Html,
    pub(crate) analyzer: Analyzer,
}

fn entry_points() -> RecordingModule {
    RecordingModule {
        open: |player, id, name| Box::pin(recording::open::open_named(player, id, name)),
        render: recording::render,
        analyzer: Analyzer(counterexample::analyze),
    }
}

/// The split point.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(recording, fallible)]
fn recording_split_point() -> Result<RecordingModule, wasm_split_helpers::SplitLoaderError> {
    Ok(entry_points())
}

/// Makes one attempt to download the module.
async fn fetch() -> Option<RecordingModule> {
    #[cfg(feature = "split")]
    return recording_split_point().await.ok();
    #[cfg(not(feature = "split"))]
    Some(entry_points())
}

/// Opens the recording that a URL names. The error is a message for the user.
pub(crate) fn open(
    player: &Player,
    name: String,
) -> impl Future<Output = Result<(), String>> + use<> {
    // This also keeps the URL from being overwritten during the download.
    let (id, player) = (player.begin_loading(), player.clone());
    async move {
        let module = player.download(fetch, || {}).await;
        (module.open)(player, id, name).await
    }
}

/// Returns the module while a recording is open, once it is loaded.
#[hook]
pub(crate) fn use_recording_module(ui: &UiContext) -> Option<RecordingModule> {
    let module = use_state(|| None);
    let (player, setter) = (ui.player.clone(), module.setter());
    use_effect_with(ui.state.is_recording, move |is_recording| {
        if *is_recording {
            wasm_bindgen_futures::spawn_local(async move {
                setter.set(Some(player.download(fetch, || {}).await));
            });
        }
    });
    module.filter(|_| ui.state.is_recording)
}
