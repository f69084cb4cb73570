//! The Build tab's entries in the command palette and the help dialog.

use raftworks_stages::task::Task;
use raftworks_stages::{Stage, t};
use raftworks_view::app::commands::{BuildCommand, CommandCategory, CommandItem, UiCommand};
use raftworks_view::app::state::{Tab, UiChange};

use super::file::FILE_NAME;
use crate::platform;

/// Returns the palette's commands.
pub(crate) fn commands() -> Vec<CommandItem> {
    let item = |name: &str, keywords, shortcut, command| CommandItem {
        name: name.to_owned(),
        keywords,
        shortcut,
        category: CommandCategory::View,
        command,
    };

    let open = UiCommand::Ui(UiChange::SwitchTab(Tab::Build));
    let run = UiCommand::Build(BuildCommand::RunTests);
    let open_file = UiCommand::Build(BuildCommand::OpenFile);
    let download = UiCommand::Build(BuildCommand::Download);
    let commands = [
        item(t!("tab-open"), t!("tab-open.also"), "", open),
        item(t!("tab-run"), "", run_key(), run),
        item(t!("tab-open-file"), t!("tab-open-file.also"), "", open_file),
        item(&t!("tab-download", name = FILE_NAME), "", "", download),
    ];

    let stages = Stage::ALL.map(|stage| {
        let name = t!("tab-open-stage", stage, title = Task::of(stage).title);
        let command = UiCommand::Build(BuildCommand::OpenStage(stage.number()));
        item(&name, "", "", command)
    });
    commands.into_iter().chain(stages).collect()
}

/// Returns the keys that are specific to the tab, each with its effect.
pub(crate) fn keys() -> [(&'static str, &'static str); 5] {
    [
        (run_key(), t!("tab-run")),
        ("F1", t!("code-show-documentation")),
        ("Esc", t!("tab-key-leave")),
        ("Shift+→", t!("tab-key-next-step")),
        ("Shift+←", t!("tab-key-previous-step")),
    ]
}

/// Returns the name of the shortcut that runs the tests.
pub(super) fn run_key() -> &'static str {
    if platform::has_command_key() {
        "⌘+Enter"
    } else {
        t!("tab-key-run")
    }
}
