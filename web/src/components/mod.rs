//! The core Yew components: header, caption, cluster view, playback controls and timeline. Unlike
//! the lazily loaded panels and dialogs, they are part of the initial download.
//!
//! Components receive a [`UiContext`], and change the UI state only by emitting commands through
//! it.

pub mod action_bar;
pub mod bets_and_invitations;
mod button;
pub mod caption;
pub(crate) mod cluster_menu;
pub mod cluster_pane;
pub mod cluster_svg;
pub(crate) mod copied_link;
pub(crate) mod figure_controls;
pub mod file_drop;
pub mod header;
mod hooks;
pub mod icons;
pub mod menu;
pub mod playback_controls;
mod quiz_question;
pub mod status_bar;
pub mod step_controls;
mod svg_patch;
pub mod timeline;
mod timeline_playhead;
pub mod toolbar;

use std::rc::Rc;

pub use button::{button, button_if, file_button, text_button, with_tooltip};
pub use hooks::{use_free_play, use_player, use_size, use_style_sheet, use_view_model};
use raftworks_scenario::ScenarioWorld;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{AppState, Tab, UiChange};
use raftworks_view::selection::Selection;
use yew::prelude::*;

use crate::player::{LivePart, Playback, Player};

/// Context passed to components: the player, the UI state and the command dispatcher.
#[derive(Clone, PartialEq, Properties)]
pub struct UiContext {
    /// Shared player handle.
    pub player: Player,
    /// Current UI state.
    pub state: Rc<AppState>,
    /// Executes a command.
    pub run: Callback<UiCommand>,
    /// The list of saved runs for the title's menu, once its code has been downloaded.
    pub saved_runs: Html,
}

impl UiContext {
    /// Creates a context without the list of saved runs.
    pub fn new(player: Player, state: Rc<AppState>, run: Callback<UiCommand>) -> UiContext {
        UiContext {
            player,
            state,
            run,
            saved_runs: Html::default(),
        }
    }

    /// Returns whether the current tab and its run offer `command`.
    pub fn offers(&self, command: &UiCommand) -> bool {
        command.is_available(self.state.is_recording())
            && command.is_available_in(self.state.tab)
            && self.player.with(|run, _| command.is_supported(run.world()))
    }

    /// Returns whether the page shows Explore with all of its controls.
    pub fn is_sandbox(&self) -> bool {
        is_sandbox(&self.player, &self.state)
    }

    /// Returns whether the column beside the cluster shows panels, and with them the commands of
    /// the selection.
    pub fn has_panel_area(&self) -> bool {
        self.is_sandbox() || self.state.shows_panel()
    }

    /// Returns whether the user's own lesson is presented, which then looks like a chapter.
    pub fn presents_lesson(&self) -> bool {
        presents_lesson(&self.player, &self.state)
    }

    /// Returns whether presentation mode leaves only the caption beside the cluster. Explore keeps
    /// its usual column instead.
    pub fn shows_slides(&self) -> bool {
        self.state.is_presenting && !self.is_sandbox()
    }

    /// Renders a part of the live cluster, if the player shows one.
    pub fn live_part(&self, part: LivePart) -> Option<Html> {
        let live = self.player.live()?;
        Some(live.render(part, Rc::clone(&self.state), self.run.clone()))
    }

    /// Returns a click handler that runs `command`.
    pub fn run_on_click(&self, command: UiCommand) -> Callback<MouseEvent> {
        self.run.reform(move |_: MouseEvent| command.clone())
    }

    /// Returns a click handler that runs the command that `find` returns for the cluster at the
    /// time of the click, if any.
    ///
    /// Use it for every command that depends on the run. The screen lags behind the run, so a
    /// command from the last render could repeat the value of the previous write.
    pub fn find_on_click(
        &self,
        find: impl Fn(&ScenarioWorld) -> Option<UiCommand> + 'static,
    ) -> Callback<MouseEvent> {
        let player = self.player.clone();
        let execute = self.run.clone();
        Callback::from(move |_| {
            let command = player.with(|run, _| find(run.world()));
            if let Some(command) = command {
                execute.emit(command);
            }
        })
    }

    /// Returns a click handler that applies `change` to the UI state.
    pub fn change_on_click(&self, change: UiChange) -> Callback<MouseEvent> {
        self.run_on_click(UiCommand::Ui(change))
    }

    /// Returns a click handler that applies `update` to the playback.
    pub fn update_on_click(&self, update: fn(&mut Playback)) -> Callback<MouseEvent> {
        let player = self.player.clone();
        Callback::from(move |_| player.update(update))
    }

    /// Renders a button that looks like a link and runs `command`.
    pub fn plain_button(&self, name: &'static str, label: &str, command: UiCommand) -> Html {
        text_button("plain", name, label, self.run_on_click(command))
    }

    /// Returns a callback that sets the selection.
    pub fn select_callback(&self) -> Callback<Selection> {
        self.run
            .reform(|selection| UiCommand::Ui(UiChange::Select(selection)))
    }
}

/// Returns whether the page shows Explore with all of its controls.
pub(crate) fn is_sandbox(player: &Player, state: &AppState) -> bool {
    is_ordinary_run_in_explore(player, state) && !presents_lesson(player, state)
}

/// Returns whether the user's own lesson is presented.
pub(crate) fn presents_lesson(player: &Player, state: &AppState) -> bool {
    state.is_presenting
        && is_ordinary_run_in_explore(player, state)
        && player.live().is_none()
        && player.has_own_captions()
}

fn is_ordinary_run_in_explore(player: &Player, state: &AppState) -> bool {
    let is_restricted = state.is_embed() || player.shows_recording() || player.is_challenge();
    state.tab == Tab::Explore && !is_restricted
}
