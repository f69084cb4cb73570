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
    let playback_item = |label, key, playback| {
        let command = UiCommand::Playback(playback);
        CommandItem::new(label, key, CommandCategory::View, command)
    };
    let ui_item = |label, key, change| {
        CommandItem::new(label, key, CommandCategory::View, UiCommand::Ui(change))
    };
    let view_item =
        |label, key, command| CommandItem::new(label, key, CommandCategory::View, command);
    let action_item =
        |label, key, command| CommandItem::new(label, key, CommandCategory::Action, command);

    vec![
        action_item(&command_name!("command-write"), "W", UiCommand::Write),
        action_item(
            &command_name!("command-partition"),
            "X",
            UiCommand::Ui(UiChange::StartPartition),
        ),
        CommandItem::act(&command_name!("command-reconnect"), "H", [Action::Heal]),
        CommandItem::act(
            &command_name!("command-add-server"),
            "A",
            [Action::AddServer],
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
        ui_item(
            &command_name!("command-members"),
            "",
            UiChange::ShowPanel(Panel::Members),
        ),
        playback_item(
            &command_name!("command-play"),
            "Space",
            PlaybackCommand::Toggle,
        ),
        playback_item(
            &command_name!("command-forward"),
            "→",
            PlaybackCommand::Forward,
        ),
        playback_item(&command_name!("command-back"), "←", PlaybackCommand::Back),
        playback_item(
            &command_name!("command-next-change"),
            ".",
            PlaybackCommand::NextChange,
        ),
        playback_item(
            &command_name!("command-first"),
            "Home",
            PlaybackCommand::First,
        ),
        playback_item(
            &command_name!("command-latest"),
            "End",
            PlaybackCommand::Latest,
        ),
        playback_item(
            &command_name!("command-faster"),
            "]",
            PlaybackCommand::Faster,
        ),
        playback_item(
            &command_name!("command-slower"),
            "[",
            PlaybackCommand::Slower,
        ),
        ui_item(
            &command_name!("command-learn"),
            "",
            UiChange::SwitchTab(Tab::Learn),
        ),
        ui_item(
            &command_name!("command-explore"),
            "",
            UiChange::SwitchTab(Tab::Explore),
        ),
        ui_item(
            &command_name!("command-break-it"),
            "",
            UiChange::SwitchTab(Tab::BreakIt),
        ),
        ui_item(
            &command_name!("command-labs"),
            "",
            UiChange::SwitchTab(Tab::Labs),
        ),
        ui_item(
            &command_name!("command-contents"),
            "",
            UiChange::OpenDialog(Dialog::Contents),
        ),
        ui_item(
            &command_name!("command-recap"),
            "",
            UiChange::OpenDialog(Dialog::Recap),
        ),
        ui_item(
            &command_name!("command-cluster"),
            "",
            UiChange::SetMainView(MainView::Cluster),
        ),
        ui_item(
            &command_name!("command-sequence"),
            "V",
            UiChange::SetMainView(MainView::Sequence),
        ),
        ui_item(
            &command_name!("command-events"),
            "",
            UiChange::ShowPanel(Panel::Events),
        ),
        ui_item(
            &command_name!("command-values"),
            "",
            UiChange::ShowPanel(Panel::Values),
        ),
        ui_item(
            &command_name!("command-requests"),
            "",
            UiChange::ShowPanel(Panel::Requests),
        ),
        ui_item(
            &command_name!("command-pending"),
            "",
            UiChange::ShowPanel(Panel::Next),
        ),
        ui_item(
            &command_name!("command-properties"),
            "",
            UiChange::ShowPanel(Panel::Properties),
        ),
        ui_item(
            &command_name!("command-presentation"),
            "F",
            UiChange::TogglePresentation,
        ),
        ui_item(
            &command_name!("command-share"),
            "S",
            UiChange::OpenDialog(Dialog::Share),
        ),
        ui_item(
            &command_name!("command-edit"),
            "E",
            UiChange::OpenDialog(Dialog::Edit),
        ),
        view_item(
            &command_name!("command-again"),
            "R",
            UiCommand::Restart { new_seed: false },
        ),
        view_item(
            &command_name!("command-other-timing"),
            "Shift+R",
            UiCommand::Restart { new_seed: true },
        ),
        ui_item(
            &command_name!("command-open-recording"),
            "",
            UiChange::OpenDialog(Dialog::Recordings),
        ),
        view_item(
            &command_name!("command-close-recording"),
            "",
            UiCommand::CloseRecording,
        ),
        view_item(&command_name!("command-theme"), "", UiCommand::CycleTheme),
        view_item(&command_name!("command-docs"), "", UiCommand::OpenDocs),
        ui_item(
            &command_name!("command-help"),
            "?",
            UiChange::OpenDialog(Dialog::Help),
        ),
    ]
}

/// Returns the global commands with these names, in the order of `names`.
pub fn select_global_commands(names: &[CommandName]) -> Vec<CommandItem> {
    let all = global_commands();
    names
        .iter()
        .filter_map(|label| all.iter().find(|item| item.name == label.name))
        .cloned()
        .collect()
}

/// Returns every keyboard shortcut with its effect, for the help dialog.
pub fn shortcuts(world: &ScenarioWorld) -> Vec<(&'static str, String)> {
    // The front end binds these itself, because they depend on the focus or are alternatives to
    // another shortcut.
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
