//! The command palette (`/`): collects all available commands and filters them by a search query.

use raftworks_scenario::{Run, ScenarioWorld, parse_action};
use raftworks_sim::{Action, Rule, Selector, ServerId, Setting};

use super::{CommandCategory, CommandItem, UiCommand, context_commands, global_commands};
use crate::app::state::{Tab, UiChange};
use crate::controls::{ControlEffect, ControlInput, LinkScope, controls};
use crate::explain::why;
use crate::scenarios::{ScenarioCategory, ScenarioFile};
use crate::selection::Selection;
use crate::{describe, scenarios, t};

/// Returns every command that the palette can offer for the current state of `run` and `selection`.
///
/// `labs` supplies the commands of the labs, which are defined outside this crate.
pub fn all_commands(
    run: &Run,
    selection: Selection,
    labs: fn() -> Vec<CommandItem>,
) -> Vec<CommandItem> {
    let world = run.world();
    let mut items: Vec<CommandItem> = context_commands(world, selection);
    items.retain(|item| matches!(item.command, UiCommand::Act(_)));
    for host in world.hosts() {
        let server_items = context_commands(world, Selection::Server(host.id())).into_iter();
        items.extend(server_items.map(|item| CommandItem {
            name: label_with_server(&item.name, host.id()),
            shortcut: "",
            ..item
        }));
    }
    items.extend(global_commands());
    // Naming the new server lets a search for its number find the command.
    let add_server = UiCommand::Act(vec![Action::AddServer]);
    if let Ok(server) = world.next_server_id()
        && let Some(item) = items.iter_mut().find(|item| item.command == add_server)
    {
        item.name = t!("command-add-numbered-server", server);
    }
    items.extend(cluster_commands(run));
    // The commands that open a lab follow the one that opens the Labs tab.
    let labs_tab = UiCommand::Ui(UiChange::SwitchTab(Tab::Labs));
    let index = items.iter().position(|item| item.command == labs_tab);
    let index = index.map_or(items.len(), |index| index + 1);
    items.splice(index..index, labs());
    items.extend(
        Rule::all()
            .into_iter()
            .map(|rule| rule_command(world, rule)),
    );
    items.extend(why::selected_event(run).map(|event| CommandItem {
        name: why::question(event),
        keywords: "",
        shortcut: "",
        category: CommandCategory::View,
        command: UiCommand::Ui(UiChange::AskWhy(Some(event))),
    }));
    // Chapters and scenarios inherit the keywords of their rule, so that a search for a symptom
    // finds them.
    let rule_of =
        |key| scenarios::chapter(key).map_or(scenarios::related_rule(key), scenarios::chapter_rule);
    items.extend(scenarios::all().map(|file| CommandItem {
        name: match file.category {
            scenarios::ScenarioCategory::Challenges => {
                t!("player-try-challenge", title = file.title())
            }
            _ => file.title().to_owned(),
        },
        keywords: rule_of(file.key).map_or("", |rule| describe::rule_text(rule).keywords),
        shortcut: "",
        category: file.command_category(),
        command: UiCommand::OpenScenario(file.key),
    }));
    for host in world.hosts() {
        items.extend(server_settings(run, host.id()));
    }
    items.retain(|item| item.command.is_available(world.is_recording()));
    items.retain(|item| item.command.is_supported(world));
    items
}

/// Returns the enabled buttons among the cluster-wide controls, such as preset partitions.
fn cluster_commands(run: &Run) -> Vec<CommandItem> {
    let groups = controls(run, Selection::Cluster, LinkScope::default()).into_iter();
    let all_controls = groups.flat_map(|group| group.controls);
    let buttons = all_controls.filter_map(|control| match control.input {
        ControlInput::Button(ControlEffect::Act(actions)) if control.enabled => Some(CommandItem {
            name: control.label,
            keywords: control.keywords,
            shortcut: "",
            category: CommandCategory::Action,
            command: UiCommand::Act(actions),
        }),
        _ => None,
    });
    // Healing is already a global command with a keyboard shortcut.
    let heal = UiCommand::Act(vec![Action::Heal]);
    buttons.filter(|item| item.command != heal).collect()
}

/// Returns a command for each setting of a server, which opens the controls that contain it.
fn server_settings(run: &Run, id: ServerId) -> impl Iterator<Item = CommandItem> {
    let groups = controls(run, Selection::Server(id), LinkScope::default()).into_iter();
    groups
        .flat_map(|group| group.controls)
        .filter(|control| !matches!(control.input, ControlInput::Button(_)))
        .map(move |control| CommandItem {
            name: label_with_server(&control.label, id),
            keywords: control.keywords,
            shortcut: "",
            category: CommandCategory::Setting,
            command: UiCommand::Ui(UiChange::ShowControls(Selection::Server(id))),
        })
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

/// Maximum number of search results.
const MAX_RESULTS: usize = 60;

/// Returns the items whose label or keywords contain every word of `query`, ignoring case.
///
/// If `query` parses as an action of the scenario language, that action is the first result, or
/// the last if it refers to a server by name.
pub fn matching_commands(items: &[CommandItem], query: &str) -> Vec<CommandItem> {
    let needle = query.trim().to_ascii_lowercase();
    let words = search_words(&needle);
    // Only a form can take an amount, as in "loss 50%".
    let has_amount = needle.split_whitespace().any(is_amount);
    let is_form = |item: &CommandItem| matches!(item.command, UiCommand::Ui(_));
    let is_match = |item: &CommandItem| {
        let haystacks = [&*item.name, item.keywords].map(str::to_ascii_lowercase);
        let is_found = |word: &&str| haystacks.iter().any(|text| text.contains(word));
        words.iter().all(is_found) && (is_form(item) || !has_amount)
    };
    // Rules are too numerous to list for an empty query.
    let listed = |item: &CommandItem| !needle.is_empty() || item.category != CommandCategory::Rule;
    let matches = items.iter().filter(|item| listed(item) && is_match(item));
    let mut results: Vec<CommandItem> = matches.cloned().collect();
    // If the query looks like a symptom, rank explanations above actions, so that pressing Enter
    // does not inject the fault into the user's cluster.
    let is_named = |item: &CommandItem| {
        item.category == CommandCategory::Action && item.name.to_ascii_lowercase().contains(&needle)
    };
    let is_explanation = |item: &CommandItem| match item.command {
        UiCommand::OpenScenario(key) => scenarios::challenges::position(key).is_none(),
        _ => false,
    };
    let is_symptom = results.iter().any(is_explanation) && !results.iter().any(is_named);
    // Within each category, labels that start with the query come first.
    results.sort_by_key(|item| {
        let is_prefix = item.name.to_ascii_lowercase().starts_with(&needle);
        (
            is_symptom && item.category == CommandCategory::Action,
            item.category,
            !is_prefix,
        )
    });
    results.truncate(MAX_RESULTS);
    if let Ok(action) = parse_action(query.trim()) {
        // A label such as "Wipe disk" parses as an action on a named server.
        let has_name = matches!(action.selectors()[0], Some(Selector::Named(_)));
        let item = CommandItem {
            name: query.trim().to_owned(),
            keywords: "",
            shortcut: "",
            category: CommandCategory::Action,
            command: UiCommand::Act(vec![action]),
        };
        results.insert(if has_name { results.len() } else { 0 }, item);
    }
    results
}

/// Returns whether `word` is a number with a unit, such as `50%` or `90ms`.
fn is_amount(word: &str) -> bool {
    let unit = word.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
    unit.len() < word.len() && matches!(unit, "%" | "us" | "ms" | "s")
}

/// Returns the words of `query` that a label must contain. Labels say "S2" for "server 2".
fn search_words(query: &str) -> Vec<&str> {
    let mut words: Vec<&str> = query.split_whitespace().collect();
    let has_number = words.iter().any(|word| word.parse::<u64>().is_ok());
    words.retain(|word| !(is_amount(word) || (has_number && *word == "server")));
    words
}

/// Appends the target server to a command's label, as in "Crash: S2".
fn label_with_server(name: &str, id: ServerId) -> String {
    t!("command-to-server", command = name, server = id)
}

impl ScenarioFile {
    /// Returns the category under which the command palette lists this scenario.
    fn command_category(&self) -> CommandCategory {
        match self.category {
            ScenarioCategory::Course => CommandCategory::Chapter,
            _ => CommandCategory::Scenario,
        }
    }
}
