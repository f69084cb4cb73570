//! The root component of the web application. It renders either the full playground or the
//! *embedded player*, a compact view of a simulation for use in other web pages.
//!
//! The shared UI state is one `AppState` value, updated by a reducer. Components never change it
//! directly: they emit commands, which the root executes.
//!
//! - `shortcuts`: keyboard shortcuts.
//! - `announcer`, `focus_rescue`: speech for screen readers, and a focus that is never lost.
//! - `url_sync`: keeps the URL in sync with the UI.
//! - `embedded`: the embedded player.
//! - `js_api`: `window.raftworks`.
//! - `worker`: the entry point for Web Workers.
//! - `playground`: the layout of the full playground.
//! - `execute_command`: executes the commands.

pub(crate) mod announcer;
mod embedded;
mod execute_command;
pub(crate) mod focus_rescue;
pub mod js_api;
mod playground;
mod shortcuts;
pub(crate) mod url_sync;
pub mod worker;

use std::rc::Rc;

use embedded::EmbeddedPlayer;
use execute_command::execute_command;
use playground::Playground;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{AppState, UiChange};
use yew::prelude::*;

use crate::components::status_bar::StatusBar;
use crate::components::{UiContext, use_view_model};
use crate::player::{Player, UpdateRate};

/// Properties of [`App`].
#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// Shared player handle.
    pub player: Player,
    /// Initial UI state.
    pub state: AppState,
}

/// Wrapper that lets Yew's `use_reducer` hold the UI state.
#[derive(Clone, PartialEq, Default)]
struct StateStore(Rc<AppState>);

impl Reducible for StateStore {
    type Action = UiChange;

    fn reduce(self: Rc<Self>, change: UiChange) -> Rc<Self> {
        Rc::new(StateStore(Rc::new(self.0.with_change(&change))))
    }
}

/// Root component of both the playground and the embedded player.
#[component]
pub fn App(props: &AppProps) -> Html {
    let store = use_reducer_eq(|| StateStore(Rc::new(props.state.clone())));

    // A live cluster offers other commands. A new callback makes every component render again.
    let is_live = use_view_model(
        &props.player,
        UpdateRate::EveryFrame,
        props.player.clone(),
        |player, _, _| player.live().is_some(),
    );
    let run = {
        let player = props.player.clone();
        let state = Rc::clone(&store.0);
        let store = store.clone();
        use_callback((state, *is_live), move |command: UiCommand, _| {
            // The handle also has the changes that have yet to be rendered.
            let latest = Rc::clone(&store.0);
            execute_command(&player, &latest, &store.dispatcher(), command);
        })
    };

    let ui = UiContext::new(props.player.clone(), Rc::clone(&store.0), run);
    let status = html! { <StatusBar ..ui.clone() /> };
    let content = match &ui.state.embedding {
        None => html! { <Playground ..ui /> },
        Some(embedding) => {
            html! { <EmbeddedPlayer ui={ui.clone()} embedding={embedding.clone()} /> }
        }
    };
    html! { <>{ content }{ status }</> }
}
