//! The commands for a selected server, link, message or client.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, Recipient};

use super::clients::{read, write};
use super::{CommandCategory, CommandItem, UiCommand};
use crate::command_name;
use crate::controls::{Button, Prominence, buttons, refusal};
use crate::selection::Selection;

/// Returns the main commands for `selection` that are possible now. They have the keyboard
/// shortcuts, and the tabs without panels show them as a row of buttons.
pub fn context_commands(world: &ScenarioWorld, selection: Selection) -> Vec<CommandItem> {
    let mut buttons = selection_buttons(world, selection);
    buttons.retain(|button| button.prominence != Prominence::Minor);
    possible_commands(world, buttons)
}

/// Returns all buttons for `selection`: those in the table of controls and, for a server, the two
/// that send it a request.
pub fn selection_buttons(world: &ScenarioWorld, selection: Selection) -> Vec<Button> {
    let mut all = buttons(world, selection);
    let Selection::Server(id) = selection else {
        return all;
    };
    if world.is_recording() || !world.host(id).is_some_and(Host::is_up) {
        return all;
    }

    for (key, name, shortcut, actions) in [
        (
            "write-here",
            command_name!("command-write-here"),
            "W",
            write(world, Recipient::Server(id.into())),
        ),
        (
            "read-here",
            command_name!("command-read-here"),
            "",
            read(world, Recipient::Server(id.into())),
        ),
    ] {
        if UiCommand::Act(actions.clone()).is_supported(world) {
            all.push(Button {
                key,
                label: name.name.to_owned(),
                keywords: name.keywords,
                shortcut,
                prominence: Prominence::Request,
                is_on: None,
                actions,
            });
        }
    }
    all
}

/// Returns whether any link between two servers is cut.
pub fn has_cut_links(world: &ScenarioWorld) -> bool {
    world.links().any(|link| link.cut)
}

/// Returns a command for each of the `buttons` that would have an effect now.
pub(super) fn possible_commands(world: &ScenarioWorld, buttons: Vec<Button>) -> Vec<CommandItem> {
    buttons
        .into_iter()
        .filter(|button| refusal(world, &button.actions).is_none())
        .map(button_command)
        .collect()
}

pub(super) fn button_command(button: Button) -> CommandItem {
    CommandItem {
        name: button.label,
        keywords: button.keywords,
        shortcut: button.shortcut,
        category: CommandCategory::Action,
        command: UiCommand::Act(button.actions),
    }
}
