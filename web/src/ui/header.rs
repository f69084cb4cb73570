//! The header: where the reader is, and what concerns the whole page.

use raftworks_view::command::{Command, Offer, offers};
use raftworks_view::page::{Change, Dialog, ROOMS};
use raftworks_view::words;
use yew::prelude::*;

use super::Ui;
use super::icons::{Icon, icon, logo};
use super::menu::menu;
use crate::browser;

/// The header.
pub fn header(ui: &Ui) -> Html {
    let words = words::player();
    let rooms = ROOMS.into_iter().map(|room| {
        let is_here = ui.page.room.is_in(room);
        html! {
            <button type="button" key={room.key()} class="room" data-room={room.key()}
                aria-current={is_here.then_some("page")} onclick={ui.change(Change::Room(room))}>{ words::room(room) }</button>
        }
    });
    let more: Vec<Offer> = offers(|words| {
        vec![
            words.lecture,
            words.traces,
            words.save_svg,
            words.save_png,
            words.theme,
            words.language,
            words.help,
            words.docs,
        ]
    });
    html! {
        <header class="header">
            <p class="brand">{ logo() }<span>{ words::NAME }</span></p>
            <nav class="rooms" aria-label={words.rooms}>{ for rooms }</nav>
            <div class="rest">
                <button type="button" class="find" data-does="find" aria-label={words.find} onclick={ui.change(Change::Open(Dialog::Find))}>
                    { icon(Icon::Find) }<span>{ words.find }</span><kbd aria-hidden="true">{ "/" }</kbd>
                </button>
                <a class="docs" href={browser::BOOK} target="_blank" rel="noopener">{ words::page().docs }</a>
                <button type="button" class="share" data-does="share" onclick={ui.press(Command::Page(Change::Open(Dialog::Share)))}>{ words.share }</button>
                { menu(ui, "more", words.more, icon(Icon::More), &more) }
            </div>
        </header>
    }
}
