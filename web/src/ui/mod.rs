//! The page's parts that are there from the first picture on: header, words, picture,
//! transport and the bar of time. Each is given a [`Ui`] and changes nothing by itself: it runs
//! a command.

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

/// What every part of the page is given.
#[derive(Clone, PartialEq, Properties)]
pub struct Ui {
    /// The player.
    pub player: Player,
    /// What the page shows.
    pub page: Rc<Page>,
    /// Does whatever a reader can do.
    pub run: Callback<Command>,
}

impl Ui {
    /// Runs a command when something is pressed.
    pub fn press(&self, command: Command) -> Callback<MouseEvent> {
        self.run.reform(move |_: MouseEvent| command.clone())
    }

    /// Changes the page when something is pressed.
    pub fn change(&self, change: Change) -> Callback<MouseEvent> {
        self.press(Command::Page(change))
    }

    /// Selects something.
    pub fn select(&self) -> Callback<Selection> {
        self.run
            .reform(|selection| Command::Page(Change::Select(selection)))
    }
}
