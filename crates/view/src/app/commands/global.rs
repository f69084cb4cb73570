//! Lists the playground commands that work even when nothing is selected, such as Undo. Each has a
//! label, a keyboard shortcut and a category.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Action;

use super::{CommandCategory, CommandItem, PlaybackCommand, UiCommand};
use crate::app::sandbox::DEFAULT_SERVERS;
use crate::app::state::{Dialog, MainView, Panel, Tab, UiChange};
use crate::controls::button_shortcuts;
use crate::describe::CommandName;
use crate::selection::Selection;
use crate::{command_name, t};

/// Returns the commands that are available regardless of the selection.
pub fn global_commands() -> Vec<CommandItem> {
    let groups = [
        action_commands(),
        cluster_setup_commands(),
        playback_commands(),
        navigation_commands(),
        view_commands(),
        run_commands(),
        theme_and_help_commands(),
    ];
    groups.into_iter().flatten().collect()
}

fn action_commands() -> Vec<CommandItem> {
    vec![
        action_item(&command_name!("command-write"), "W", UiCommand::Write),
        action_item(
            &command_name!("command-partition"),
            "X",
            UiCommand::Ui(UiChange::StartPartition),
        ),
        action_item(
            &command_name!("command-reconnect"),
            "H",
            UiCommand::Act(vec![Action::Heal]),
        ),
        action_item(
            &command_name!("command-add-server"),
            "A",
            UiCommand::Act(vec![Action::AddServer]),
        ),
        action_item(
            &command_name!("command-undo"),
            "U",
            UiCommand::Playback(PlaybackCommand::Undo),
        ),
        action_item(
            &command_name!("command-redo"),
            "Shift+U",
            UiCommand::Playback(PlaybackCommand::Redo),
        ),
    ]
}

fn cluster_setup_commands() -> Vec<CommandItem> {
    vec![
        view_item(
            &command_name!("command-new-cluster"),
            "",
            UiCommand::NewCluster(DEFAULT_SERVERS),
        ),
        view_item(
            &command_name!("command-open-in-explore"),
            "",
            UiCommand::OpenInExplore,
        ),
        view_item(
            &command_name!("command-settings"),
            "O",
            UiCommand::Ui(UiChange::ShowControls(Selection::Cluster)),
        ),
        view_item(
            &command_name!("command-members"),
            "",
            UiCommand::Ui(UiChange::ShowPanel(Panel::Members)),
        ),
    ]
}

fn playback_commands() -> Vec<CommandItem> {
    vec![
        view_item(
            &command_name!("command-play"),
            "Space",
            UiCommand::Playback(PlaybackCommand::Toggle),
        ),
        view_item(
            &command_name!("command-forward"),
            "→",
            UiCommand::Playback(PlaybackCommand::Forward),
        ),
        view_item(
            &command_name!("command-back"),
            "←",
            UiCommand::Playback(PlaybackCommand::Back),
        ),
        view_item(
            &command_name!("command-next-change"),
            ".",
            UiCommand::Playback(PlaybackCommand::NextChange),
        ),
        view_item(
            &command_name!("command-first"),
            "Home",
            UiCommand::Playback(PlaybackCommand::First),
        ),
        view_item(
            &command_name!("command-latest"),
            "End",
            UiCommand::Playback(PlaybackCommand::Latest),
        ),
        view_item(
            &command_name!("command-faster"),
            "]",
            UiCommand::Playback(PlaybackCommand::Faster),
        ),
        view_item(
            &command_name!("command-slower"),
            "[",
            UiCommand::Playback(PlaybackCommand::Slower),
        ),
    ]
}

fn navigation_commands() -> Vec<CommandItem> {
    vec![
        view_item(
            &command_name!("command-learn"),
            "",
            UiCommand::Ui(UiChange::SwitchTab(Tab::Learn)),
        ),
        view_item(
            &command_name!("command-explore"),
            "",
            UiCommand::Ui(UiChange::SwitchTab(Tab::Explore)),
        ),
        view_item(
            &command_name!("command-break-it"),
            "",
            UiCommand::Ui(UiChange::SwitchTab(Tab::BreakIt)),
        ),
        view_item(
            &command_name!("command-labs"),
            "",
            UiCommand::Ui(UiChange::SwitchTab(Tab::Labs)),
        ),
        view_item(
            &command_name!("command-contents"),
            "",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Contents)),
        ),
        view_item(
            &command_name!("command-recap"),
            "",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Recap)),
        ),
    ]
}

fn view_commands() -> Vec<CommandItem> {
    vec![
        view_item(
            &command_name!("command-cluster"),
            "",
            UiCommand::Ui(UiChange::SetMainView(MainView::Cluster)),
        ),
        view_item(
            &command_name!("command-sequence"),
            "V",
            UiCommand::Ui(UiChange::SetMainView(MainView::Sequence)),
        ),
        view_item(
            &command_name!("command-events"),
            "",
            UiCommand::Ui(UiChange::ShowPanel(Panel::Events)),
        ),
        view_item(
            &command_name!("command-values"),
            "",
            UiCommand::Ui(UiChange::ShowPanel(Panel::Values)),
        ),
        view_item(
            &command_name!("command-requests"),
            "",
            UiCommand::Ui(UiChange::ShowPanel(Panel::Requests)),
        ),
        view_item(
            &command_name!("command-pending"),
            "",
            UiCommand::Ui(UiChange::ShowPanel(Panel::Next)),
        ),
        view_item(
            &command_name!("command-properties"),
            "",
            UiCommand::Ui(UiChange::ShowPanel(Panel::Properties)),
        ),
        view_item(
            &command_name!("command-presentation"),
            "F",
            UiCommand::Ui(UiChange::TogglePresentation),
        ),
    ]
}

fn run_commands() -> Vec<CommandItem> {
    vec![
        view_item(
            &command_name!("command-share"),
            "S",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Share)),
        ),
        view_item(
            &command_name!("command-caption"),
            "",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Caption)),
        ),
        view_item(
            &command_name!("command-edit"),
            "E",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Edit)),
        ),
        view_item(&command_name!("command-again"), "R", UiCommand::Replay),
        view_item(
            &command_name!("command-other-timing"),
            "Shift+R",
            UiCommand::Restart { new_seed: true },
        ),
        view_item(
            &command_name!("command-open-recording"),
            "",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Recordings)),
        ),
        view_item(
            &command_name!("command-close-recording"),
            "",
            UiCommand::CloseRecording,
        ),
    ]
}

fn theme_and_help_commands() -> Vec<CommandItem> {
    vec![
        view_item(&command_name!("command-theme"), "", UiCommand::CycleTheme),
        view_item(&command_name!("command-offline"), "", UiCommand::UseOffline),
        view_item(&command_name!("command-docs"), "", UiCommand::OpenDocs),
        view_item(
            &command_name!("command-help"),
            "?",
            UiCommand::Ui(UiChange::OpenDialog(Dialog::Help)),
        ),
    ]
}

fn action_item(label: &CommandName, shortcut: &'static str, command: UiCommand) -> CommandItem {
    CommandItem::new(label, shortcut, CommandCategory::Action, command)
}

fn view_item(label: &CommandName, shortcut: &'static str, command: UiCommand) -> CommandItem {
    CommandItem::new(label, shortcut, CommandCategory::View, command)
}

/// Returns the global commands with these names, in the order of `names`.
///
/// Names are compared by their translated labels, so the labels of the global commands must be
/// distinct in every language. A name without a match is skipped.
pub fn select_global_commands(names: &[CommandName]) -> Vec<CommandItem> {
    let all = global_commands();
    names
        .iter()
        .filter_map(|label| all.iter().find(|item| item.name == label.name))
        .cloned()
        .collect()
}

/// Returns the keyboard shortcuts that the help dialog lists, each with its effect.
pub fn shortcuts(world: &ScenarioWorld) -> Vec<(&'static str, String)> {
    // These keys are not in the command table. The front end binds them itself.
    let unlisted = [
        ("/, Ctrl+K", t!("keys-search")),
        ("Ctrl+Z", t!("command-undo")),
        ("PageDown", t!("command-forward")),
        ("PageUp", t!("command-back")),
        ("1 … 9", t!("keys-select-server")),
        ("L", t!("keys-next-link")),
        ("M", t!("keys-next-message")),
        ("Enter", t!("keys-confirm")),
        ("Escape", t!("keys-close")),
    ];

    global_commands()
        .into_iter()
        .filter(|item| !item.shortcut.is_empty() && item.command.is_supported(world))
        .map(|item| (item.shortcut, item.name))
        .chain(unlisted.map(|(key, effect)| (key, effect.to_owned())))
        .chain(button_shortcuts())
        .collect()
}
