//! The Build tab, in which the user writes a Raft server and tests it in eight stages. This module
//! is loaded on demand.
//!
//! A failure plays in the ordinary player, without the user's code. The editor's marks, the call
//! panel and the cluster view are all derived from the playhead, so they move together.
//!
//! - `view`: the layout, which contains `stage_menu`, `brief`, `editor` and `call_panel`.
//! - `controller`: connects the `state` to the browser.
//! - `tested_run`: the run of a result, and the call at each of its events.
//! - `file`, `open_file`, `share`: the saved file, files from the user's device, and links with code.
//! - `runner`, `worker`, `sandbox`, `bundles`: run the tests in Web Workers.
//! - `play`: opens Explore on the user's code.
//! - `commands`: the tab's entries in the command palette and the help dialog.

mod brief;
mod bundles;
mod call_panel;
mod commands;
mod controller;
mod editor;
mod editor_texts;
mod file;
mod open_file;
mod play;
mod runner;
mod sandbox;
mod scenario_list;
mod share;
mod stage_menu;
mod state;
mod tested_run;
mod text;
mod view;
mod worker;

use std::rc::Rc;

pub(crate) use commands::{commands, keys};
use controller::Direction;
use raftworks_stages::Stage;
use raftworks_view::app::commands::{BuildCommand, UiCommand};
use raftworks_view::app::state::{LabState, Tab, UiChange};
use share::SharedCode;
use state::State;
use view::Workspace;
pub(crate) use worker::serve_request;
use yew::prelude::*;

use crate::components::UiContext;
use crate::player::Player;

/// The style sheet of everything in this module.
const STYLE_SHEET: &str = "build.css";

/// Renders the contents of the tab.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <Workspace ..ui.clone() /> }
}

/// Renders the contents of the Share dialog.
pub(crate) fn share_dialog() -> Html {
    let state = controller::state();
    let code = controller::code(&state);
    let trial = controller::known_failure(&state);
    share::dialog(&SharedCode::new(code.stage, code.source, trial))
}

/// Executes a command of the tab.
pub(crate) fn execute(player: &Player, command: BuildCommand) {
    match command {
        BuildCommand::OpenStage(number) => {
            if let Some(stage) = Stage::new(number) {
                controller::open_stage(stage);
            }
        }
        BuildCommand::RunTests => controller::run_tests(player),
        BuildCommand::OpenFile => open_file::choose(player),
        BuildCommand::Download => file::SavedFile::get().download(),
        BuildCommand::NextStep => controller::seek_step(player, Direction::Forward),
        BuildCommand::PreviousStep => controller::seek_step(player, Direction::Backward),
    }
}

/// Keeps the player on the run of the result, and the URL on the shared code. Like a
/// lab, the tab receives a link as `pending_lab_query`, and publishes its parameters as a
/// [`LabState`].
#[hook]
fn use_run_and_url(ui: &UiContext, state: &State) {
    let query = use_memo(state.shared().cloned(), |shared| url_query(shared.as_ref()));
    let ui = ui.clone();
    use_effect(move || {
        // The player changes tabs before the UI state does.
        if ui.player.tab() != Tab::Build {
            return;
        }

        controller::open_run(&ui.player);

        if let Some(link) = &ui.state.pending_lab_query {
            controller::open_link(&ui.player, link);
            // This replaces the pending link in one step, so the URL never lacks the shared code.
            publish_query(&ui, url_query(controller::state().shared()));
        } else if ui.state.lab_query() != *query {
            publish_query(&ui, (*query).clone());
        }
    });
}

fn publish_query(ui: &UiContext, query: String) {
    let state = LabState {
        tab: Tab::Build,
        query,
        parameters: Rc::new(()),
    };
    ui.run.emit(UiCommand::Ui(UiChange::SetLabState(state)));
}

/// Returns the URL's parameters. They never name the user's own stage, because a bookmark or a
/// restored browser tab would later switch back to it.
fn url_query(shared: Option<&SharedCode>) -> String {
    shared.map_or_default(SharedCode::query)
}
