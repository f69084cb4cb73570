//! The page header: tabs, command palette button, sharing and the main menu.

use raftworks_view::app::commands::{CommandItem, UiCommand, select_global_commands};
use raftworks_view::app::header::NAME;
use raftworks_view::app::state::{Dialog, HEADER_TABS, MainView, Tab, UiChange};
use raftworks_view::{app, command_name, t};
use yew::prelude::*;

use super::UiContext;
use super::icons::{Icon, icon, logo};
use super::menu::{item, menu_with, on_choice};
use crate::platform;

/// Renders the page header.
pub fn header(ui: &UiContext) -> Html {
    let tabs = HEADER_TABS.into_iter().map(|tab| {
        let is_active = ui.state.tab.belongs_to(tab);
        html! {
            <button
                type="button"
                key={tab.key()}
                class="nav-tab"
                data-nav={tab.key()}
                aria-current={is_active.then_some("page")}
                onclick={ui.change_on_click(UiChange::SwitchTab(tab))}
            >
                { app::labels::tab(tab) }
            </button>
        }
    });
    let mut more: Vec<CommandItem> = select_global_commands(&[
        command_name!("command-presentation"),
        command_name!("command-open-recording"),
        command_name!("command-theme"),
        command_name!("command-help"),
        command_name!("command-docs"),
    ]);
    more.retain(|item| ui.offers(&item.command));
    let more = html! {
        <><NarrowScreenItems ..ui.clone() />{ for more.iter().map(|entry| item(ui, entry)) }</>
    };
    html! {
        <header class="header">
            if ui.state.tab == Tab::Explore {
                <button type="button" class="skip pill" data-command="skip" onclick={focus_first_server}>
                    { t!("player-skip-to-cluster") }
                </button>
            }
            <a class="brand" href="#" aria-label={NAME}>{ logo() }<span>{ NAME }</span></a>
            <nav class="nav-tabs" aria-label={t!("player-tabs")}>{ for tabs }</nav>
            <div class="rest">
                <button
                    type="button"
                    class="find"
                    data-command="find"
                    aria-label={t!("player-find")}
                    onclick={ui.change_on_click(UiChange::OpenDialog(Dialog::Palette))}
                >
                    { icon(Icon::Search) }<span>{ t!("player-find") }</span><kbd aria-hidden="true">{ "/" }</kbd>
                </button>
                <a class="docs" href={platform::BOOK_URL} target="_blank" rel="noopener">{ t!("page-docs") }</a>
                <button
                    type="button"
                    class="share"
                    data-command="share"
                    onclick={ui.run_on_click(UiCommand::Ui(UiChange::OpenDialog(Dialog::Share)))}
                >
                    { t!("player-share") }
                </button>
                { menu_with("more", t!("player-more"), icon(Icon::More), more) }
            </div>
        </header>
    }
}

fn focus_first_server(_: MouseEvent) {
    let document = platform::document();
    let server =
        document.and_then(|document| document.query_selector(".stage [tabindex='0']").ok()?);
    if let Some(server) = server {
        platform::focus(&server);
    }
}

/// The menu items for the controls that narrow screens have no room for.
#[component]
fn NarrowScreenItems(ui: &UiContext) -> Html {
    let other_view = match ui.state.main_view {
        MainView::Cluster => command_name!("command-sequence"),
        MainView::Sequence => command_name!("command-cluster"),
    };
    let share = command_name!("command-share");
    let items = |mut entries: Vec<CommandItem>| {
        entries.retain(|entry| ui.offers(&entry.command));
        entries
            .iter()
            .map(|entry| item(ui, entry))
            .collect::<Html>()
    };
    html! {
        <div class="narrow-items">
            <button
                type="button"
                class="phone-only"
                data-command="find-in-menu"
                onclick={on_choice(ui.run.reform(|()| UiCommand::Ui(UiChange::OpenDialog(Dialog::Palette))))}
            >
                { t!("player-find") }
            </button>
            { items(select_global_commands(&[share, other_view])) }
            <hr />
        </div>
    }
}
