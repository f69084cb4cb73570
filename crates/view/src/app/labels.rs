//! Provides the titles of the playground's tabs and panels, and the section headings in
//! its command palette.

use super::commands::CommandCategory;
use super::state::{Panel, Tab};
use crate::selection::Selection;
use crate::{describe, t};

/// Returns the name of a tab. All labs share the name of the *Labs* tab.
pub fn tab(tab: Tab) -> &'static str {
    match tab {
        Tab::Learn => t!("player-learn"),
        Tab::Explore => t!("player-explore"),
        Tab::BreakIt => t!("player-break-it"),
        Tab::Labs | Tab::Lab(_) => t!("player-labs"),
        Tab::Build => t!("player-build"),
    }
}

/// Returns the title of a panel. The controls panel is named after `selection`.
pub fn panel(panel: Panel, selection: Selection) -> String {
    let name = match panel {
        Panel::More => t!("player-more"),
        Panel::History => t!("player-history"),
        Panel::Events => t!("player-events"),
        Panel::Values => t!("player-values"),
        Panel::Requests => t!("player-requests"),
        Panel::Next => t!("player-pending"),
        Panel::Members => t!("player-members"),
        Panel::Properties => t!("player-properties"),
        Panel::Steps => t!("recording-steps"),
        Panel::Controls => {
            return match selection {
                Selection::Server(id) => t!("inspector-server", server = id),
                Selection::Link(a, b) => t!("inspector-link-title", a, b),
                Selection::Message(id) => describe::message(id),
                Selection::Client(id) => describe::client_lane(id),
                Selection::Cluster | Selection::Nothing => t!("command-settings").to_owned(),
            };
        }
    };
    name.to_owned()
}

/// Returns the heading of a category in the command palette.
pub fn heading(category: CommandCategory) -> &'static str {
    match category {
        CommandCategory::Action => t!("player-category-action"),
        CommandCategory::View => t!("player-category-view"),
        CommandCategory::Chapter => t!("player-learn"),
        CommandCategory::Rule => t!("player-break-it"),
        CommandCategory::Scenario => t!("player-scenarios"),
        CommandCategory::Setting => t!("player-category-setting"),
    }
}
