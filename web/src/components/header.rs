//! The page header: tabs, command palette button, sharing and the main menu.

use raftworks_view::app::commands::{CommandItem, UiCommand, select_global_commands};
use raftworks_view::app::header::NAME;
use raftworks_view::app::state::{Dialog, HEADER_TABS, UiChange};
use raftworks_view::{app, command_name, t};
use yew::prelude::*;

use super::UiContext;
use super::icons::{Icon, icon, logo};
use super::menu::menu;
use crate::platform;

/// Renders the page header.
pub fn header(ui: &UiContext) -> Html {
    let tabs = HEADER_TABS.into_iter().map(|tab| {
        let is_active = ui.state.tab.belongs_to(tab);
        html! {
            <button type="button" key={tab.key()} class="nav-tab" data-nav={tab.key()}
                aria-current={is_active.then_some("page")} onclick={ui.change_on_click(UiChange::SwitchTab(tab))}>{ app::labels::tab(tab) }</button>
        }
    });
    let more: Vec<CommandItem> = select_global_commands(&[
        command_name!("command-presentation"),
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
            <p class="brand">{ logo() }<span>{ NAME }</span></p>
            <nav class="nav-tabs" aria-label={t!("player-tabs")}>{ for tabs }</nav>
            <div class="rest">
                <button type="button" class="find" data-command="find" aria-label={t!("player-find")} onclick={ui.change_on_click(UiChange::OpenDialog(Dialog::Palette))}>
                    { icon(Icon::Search) }<span>{ t!("player-find") }</span><kbd aria-hidden="true">{ "/" }</kbd>
                </button>
                <a class="docs" href={platform::BOOK_URL} target="_blank" rel="noopener">{ t!("page-docs") }</a>
                <button type="button" class="share" data-command="share" onclick={ui.run_on_click(UiCommand::Ui(UiChange::OpenDialog(Dialog::Share)))}>{ t!("player-share") }</button>
                { menu(ui, "more", t!("player-more"), icon(Icon::More), &more) }
            </div>
        </header>
    }
}
