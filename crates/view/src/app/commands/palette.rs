//! Collects the commands that the command palette (`/`) offers.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Action, Rule, ServerId, Setting};

use super::context_menu::{button_command, possible_commands, selection_buttons};
use super::{CommandCategory, CommandItem, UiCommand, global_commands};
use crate::app::state::{Tab, UiChange};
use crate::controls::pickers;
use crate::explain::why;
use crate::scenarios::{ScenarioCategory, ScenarioFile};
use crate::selection::Selection;
use crate::{describe, scenarios, t};

/// Returns every command that the palette can offer for the current state of `run` and `selection`.
///
/// `labs` supplies the commands of the labs, which are defined outside this crate.
///
/// A server's commands may have no effect now. Finding out takes a copy of the cluster for each, so
/// [`search`](super::search) tries only those that it is about to list.
pub fn all_commands(
    run: &Run,
    selection: Selection,
    labs: fn() -> Vec<CommandItem>,
) -> Vec<CommandItem> {
    let world = run.world();

    let mut items = possible_commands(world, selection_buttons(world, selection));
    for host in world.hosts() {
        items.extend(server_commands(world, host.id()));
    }

    items.extend(global_commands());
    name_new_server(&mut items, world);
    insert_labs(&mut items, labs());

    items.extend(
        Rule::all()
            .into_iter()
            .map(|rule| rule_command(world, rule)),
    );
    items.extend(why::selected_event(run).map(why_command));
    items.extend(scenarios::all().map(scenario_command));

    items.extend(choice_commands(world, Selection::Cluster));
    for host in world.hosts() {
        items.extend(choice_commands(world, Selection::Server(host.id())));
    }

    items.retain(|item| item.command.is_available(world.is_recording()));
    items.retain(|item| item.command.is_supported(world));
    items
}

/// Returns the commands for `server`, with labels that name it, such as "Crash: S2".
fn server_commands(world: &ScenarioWorld, server: ServerId) -> Vec<CommandItem> {
    let mut items = Vec::new();
    for button in selection_buttons(world, Selection::Server(server)) {
        let mut item = button_command(button);
        item.name = t!("command-to-server", command = item.name, server);
        // A shortcut acts on the selection, which may be another server.
        item.shortcut = "";
        items.push(item);
    }
    items
}

/// Puts the new server's number into the label of "Add server", so that a search for it succeeds.
fn name_new_server(items: &mut [CommandItem], world: &ScenarioWorld) {
    let add_server = UiCommand::Act(vec![Action::AddServer]);
    if let Ok(server) = world.next_server_id()
        && let Some(item) = items.iter_mut().find(|item| item.command == add_server)
    {
        item.name = t!("command-add-numbered-server", server);
    }
}

fn insert_labs(items: &mut Vec<CommandItem>, labs: Vec<CommandItem>) {
    let labs_tab = UiCommand::Ui(UiChange::SwitchTab(Tab::Labs));
    let index = items
        .iter()
        .position(|item| item.command == labs_tab)
        .map_or(items.len(), |index| index + 1);
    items.splice(index..index, labs);
}

fn why_command(event: u64) -> CommandItem {
    CommandItem {
        name: why::question(event),
        keywords: "",
        shortcut: "",
        category: CommandCategory::View,
        command: UiCommand::Ui(UiChange::AskWhy(Some(event))),
    }
}

fn scenario_command(file: &ScenarioFile) -> CommandItem {
    let name = match file.category {
        ScenarioCategory::Challenges => t!("player-try-challenge", title = file.title()),
        _ => file.title().to_owned(),
    };

    // A scenario inherits the keywords of its rule, so that a search for a symptom finds it.
    let rule = match scenarios::chapter(file.key) {
        Some(chapter) => scenarios::chapter_rule(chapter),
        None => scenarios::related_rule(file.key),
    };

    let keywords = match rule {
        Some(rule) => describe::rule_text(rule).keywords,
        None if file.key == scenarios::RANDOM_FAULTS => t!("command-random-faults-keywords"),
        None => "",
    };

    CommandItem {
        name,
        keywords,
        shortcut: "",
        category: match file.category {
            ScenarioCategory::Course => CommandCategory::Chapter,
            _ => CommandCategory::Scenario,
        },
        command: UiCommand::OpenScenario(file.key),
    }
}

/// Returns a command for each choice that `selection` does not have now, such as "Disk of S2:
/// Full".
fn choice_commands(world: &ScenarioWorld, selection: Selection) -> Vec<CommandItem> {
    let mut items = Vec::new();
    for setting in pickers(world, selection) {
        let picker = setting.name.name;
        for option in setting.choices {
            if option.is_current {
                continue;
            }

            let choice = option.label;
            items.push(CommandItem {
                name: match selection {
                    Selection::Server(server) => {
                        t!("choice-server-command", picker, server, choice)
                    }
                    _ => t!("choice-command", picker, choice),
                },
                keywords: setting.name.keywords,
                shortcut: "",
                category: CommandCategory::Setting,
                command: UiCommand::Act(option.actions),
            });
        }
    }
    items
}

/// Returns the command that toggles `rule`. Its keywords are the symptoms of disabling the rule.
fn rule_command(world: &ScenarioWorld, rule: Rule) -> CommandItem {
    let text = describe::rule_text(rule);
    let is_enabled = world.settings().options.rules.is_enabled(rule);
    CommandItem {
        name: text.sentence.to_owned(),
        keywords: text.keywords,
        shortcut: "",
        category: CommandCategory::Rule,
        command: if is_enabled {
            UiCommand::DisableRule(rule)
        } else {
            UiCommand::Act(vec![Action::Switch(Setting::Rule(rule, true))])
        },
    }
}
