//! The page header: tabs, command palette button, sharing and the main menu.

use raftworks_view::command::{Command, Offer, offers};
use raftworks_view::command_name;
use raftworks_view::page::{Change, Dialog, ROOMS};
use raftworks_view::t;
use raftworks_view::words;
use yew::prelude::*;

use super::Ui;
use super::icons::{Icon, icon, logo};
use super::menu::menu;
use crate::browser;

/// Renders the page header.
pub fn header(ui: &Ui) -> Html {
    let rooms = ROOMS.into_iter().map(|room| {
        let is_here = ui.page.room.is_in(room);
        html! {
            <button type="button" key={room.key()} class="room" data-room={room.key()}
                aria-current={is_here.then_some("page")} onclick={ui.change(Change::Room(room))}>{ words::room(room) }</button>
        }
    });
    let more: Vec<Offer> = offers(&[
        command_name!("command-lecture"),
        command_name!("command-traces"),
        command_name!("command-save-svg"),
        command_name!("command-save-png"),
        command_name!("command-theme"),
        command_name!("command-language"),
        command_name!("command-help"),
        command_name!("command-docs"),
    ]);
    html! {
        <header class="header">
            <p class="brand">{ logo() }<span>{ words::NAME }</span></p>
            <nav class="rooms" aria-label={t!("player-tabs")}>{ for rooms }</nav>
            <div class="rest">
                <button type="button" class="find" data-does="find" aria-label={t!("player-find")} onclick={ui.change(Change::Open(Dialog::Find))}>
                    { icon(Icon::Find) }<span>{ t!("player-find") }</span><kbd aria-hidden="true">{ "/" }</kbd>
                </button>
                <a class="docs" href={browser::BOOK} target="_blank" rel="noopener">{ t!("page-docs") }</a>
                <button type="button" class="share" data-does="share" onclick={ui.press(Command::Page(Change::Open(Dialog::Share)))}>{ t!("player-share") }</button>
                { menu(ui, "more", t!("player-more"), icon(Icon::More), &more) }
            </div>
        </header>
    }
}
