//! Components in the initial download: header, caption, cluster view, playback controls and
//! timeline.
//!
//! Components receive a [`UiContext`], and change the UI state only by emitting commands through
//! it.

mod button;
pub mod cluster;
pub mod dropped;
pub mod header;
mod hooks;
pub mod icons;
pub mod invitation;
pub mod menu;
mod parts;
pub mod picture;
pub mod pointing;
mod question;
pub mod status;
pub mod thumb;
pub mod time;
pub mod transport;
pub mod words;

use std::rc::Rc;

use raftworks_view::Selection;
use raftworks_view::command::Command;
use raftworks_view::page::{Change, Page};
use yew::prelude::*;

use crate::player::Player;
pub use button::{button, button_if};
pub use hooks::{use_size, use_view, use_words};

/// Context passed to components: the player, the UI state and the command dispatcher.
#[derive(Clone, PartialEq, Properties)]
pub struct Ui {
    /// Shared player handle.
    pub player: Player,
    /// Current UI state.
    pub page: Rc<Page>,
    /// Executes a command.
    pub run: Callback<Command>,
}

impl Ui {
    /// Returns a click handler that runs `command`.
    pub fn press(&self, command: Command) -> Callback<MouseEvent> {
        self.run.reform(move |_: MouseEvent| command.clone())
    }

    /// Returns a click handler that applies `change` to the UI state.
    pub fn change(&self, change: Change) -> Callback<MouseEvent> {
        self.press(Command::Page(change))
    }

    /// Returns a callback that sets the selection.
    pub fn select(&self) -> Callback<Selection> {
        self.run
            .reform(|selection| Command::Page(Change::Select(selection)))
    }
}
