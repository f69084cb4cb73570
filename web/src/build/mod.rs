//! The Build tab, in which the user writes a Raft server and tests it in eight stages. This module
//! is loaded on demand.
//!
//! A link to the tab arrives in `AppState::pending_lab_query`. The tab parses it, and keeps its own
//! parameters in the URL with `UiChange::SetLabState`, as the labs do.
//!
//! - `commands`: the tab's entries in the command palette and the help dialog.
//! - `editor`: the code editor.
//! - `file`: the user's file and progress, in local storage.
//! - `share`: links with code.
//! - `play`: runs the code in Explore.
//! - `runner`: runs the tests of a stage on a pool of workers.
//! - `worker`: the Web Workers, their protocol and their watchdog.
//! - `sandbox`: the JavaScript engine inside a worker.
//! - `bundles`: loads the editor and the engine.

mod bundles;
mod commands;
mod editor;
mod file;
mod play;
mod runner;
mod sandbox;
mod share;
mod worker;

use std::rc::Rc;

pub(crate) use commands::{commands, keys};
use raftworks_view::app::commands::{BuildCommand, UiCommand};
use raftworks_view::app::state::{LabState, Tab, UiChange};
pub(crate) use worker::serve_request;
use yew::prelude::*;

use crate::components::UiContext;
use crate::platform;
use crate::player::Player;

/// The style sheet of everything in this module.
const STYLE_SHEET: &str = "build.css";

/// Renders the contents of the tab.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <Build ..ui.clone() /> }
}

/// Executes a command of the tab.
pub(crate) fn execute(player: &Player, command: BuildCommand) {
    match command {
        BuildCommand::NextStep => player.next_notable(),
        BuildCommand::PreviousStep => player.previous_notable(),
        _ => {}
    }
}

#[component]
fn Build(ui: &UiContext) -> Html {
    let run = ui.run.clone();
    use_effect_with(ui.state.pending_lab_query.clone(), move |_| {
        run.emit(UiCommand::Ui(UiChange::SetLabState(LabState {
            tab: Tab::Build,
            query: String::new(),
            parameters: Rc::new(()),
        })));
    });
    if !use_style_sheet(&ui.player) {
        return Html::default();
    }
    html! { <div class="work"><section class="code"></section></div> }
}

/// Downloads the style sheet, and returns whether it applies.
#[hook]
fn use_style_sheet(player: &Player) -> bool {
    let is_loaded = use_state(|| false);
    let (player, set_loaded) = (player.clone(), is_loaded.setter());
    use_effect_with((), move |()| {
        wasm_bindgen_futures::spawn_local(async move {
            let load = async || platform::load_style_sheet(STYLE_SHEET).await;
            player.download(load, || {}).await;
            set_loaded.set(true);
        });
    });
    *is_loaded
}
