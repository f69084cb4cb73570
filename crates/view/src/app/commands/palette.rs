//! The command palette (`/`): collects all available commands and filters them by a search query.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Action, Rule, ServerId, Setting};

use super::clients::enqueue;
use super::context_menu::{possible_commands, selection_buttons};
use super::{CommandCategory, CommandItem, UiCommand, global_commands, select_global_commands};
use crate::app::state::{Tab, UiChange};
use crate::controls::{LineError, parse_line, pickers, refusal};
use crate::explain::why;
use crate::scenarios::{ScenarioCategory, ScenarioFile};
use crate::selection::Selection;
use crate::{command_name, describe, scenarios, t};

/// Returns every command that the palette can offer for the current state of `run` and `selection`.
///
/// `labs` supplies the commands of the labs, which are defined outside this crate.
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
    let mut items = possible_commands(world, selection_buttons(world, Selection::Server(server)));
    for item in &mut items {
        item.name = t!("command-to-server", command = item.name, server);
        // A shortcut acts on the selection, which may be another server.
        item.shortcut = "";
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

    CommandItem {
        name,
        keywords: rule.map_or("", |rule| describe::rule_text(rule).keywords),
        shortcut: "",
        category: file.command_category(),
        command: UiCommand::OpenScenario(file.key),
    }
}

/// Returns a command for each choice that `selection` does not have now, such as "Disk of S2: Full".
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

const MAX_RESULTS: usize = 60;

/// The palette's response to a query.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchResults {
    /// The commands. Enter runs the first.
    pub items: Vec<CommandItem>,
    /// The reason why the query cannot be performed, if it was meant as a scenario line.
    pub problem: Option<String>,
}

impl SearchResults {
    fn rejected(problem: String, remedies: Vec<CommandItem>) -> SearchResults {
        SearchResults {
            items: remedies,
            problem: Some(problem),
        }
    }
}

/// Reads `query` both as a scenario line and as a search among `commands`.
pub fn search(world: &ScenarioWorld, commands: &[CommandItem], query: &str) -> SearchResults {
    let mut items = matching_commands(commands, query);
    let line = parse_line(query);

    // A query that was meant as a scenario line gets an error instead of the matching commands.
    // "wipe disk" is a search, although it parses. "pause 1" is a line: if S1 is already paused,
    // Enter must not run the match "Pause: S10".
    let has_number = query
        .split_whitespace()
        .any(|word| word.parse::<u64>().is_ok());
    let is_line = items.is_empty() || (line.is_ok() && has_number);

    match line {
        Ok(actions) => match obstacle(world, &actions) {
            None => items.insert(0, line_command(query, unblocked(world, actions))),
            Some(problem) if is_line => return SearchResults::rejected(problem, Vec::new()),
            Some(_) => {}
        },
        Err(LineError::NotALine) => {}
        Err(_) if !is_line || is_prose(query) => {}
        Err(LineError::Syntax(error)) => {
            return SearchResults::rejected(describe::capitalize(&error.message()), Vec::new());
        }
        Err(LineError::NeedsEditor) => {
            let open_editor = select_global_commands(&[command_name!("command-edit")]);
            return SearchResults::rejected(t!("line-needs-editor").to_owned(), open_editor);
        }
    }

    SearchResults {
        items,
        problem: None,
    }
}

fn line_command(line: &str, actions: Vec<Action>) -> CommandItem {
    CommandItem {
        name: line.trim().to_owned(),
        keywords: "",
        shortcut: "",
        category: CommandCategory::Action,
        command: UiCommand::Act(actions),
    }
}

/// Returns whether `query` reads like a question, which may well start with a keyword such as "when".
fn is_prose(query: &str) -> bool {
    let has_digit = query.contains(|letter: char| letter.is_ascii_digit());
    query.contains('?') || (!has_digit && query.split_whitespace().count() > 2)
}

/// Returns the position among `items` at which to list the questions, steps and glossary terms that
/// match `query`. These explain it better than a rule, or than a scenario without it in its title, so
/// they go before the first of those.
pub fn answer_position(items: &[CommandItem], query: &str) -> usize {
    let needle = query.trim().to_ascii_lowercase();
    let is_weaker = |item: &CommandItem| match item.command {
        UiCommand::OpenScenario(_) => !item.name.to_ascii_lowercase().contains(&needle),
        _ => item.category == CommandCategory::Rule,
    };
    items.iter().position(is_weaker).unwrap_or(items.len())
}

/// Queues a typed request as the buttons do, so that it does not wait behind one that never ends.
fn unblocked(world: &ScenarioWorld, actions: Vec<Action>) -> Vec<Action> {
    match &actions[..] {
        [request @ (Action::Write { .. } | Action::Read { .. } | Action::CompareAndSet { .. })] => {
            enqueue(world, request.clone())
        }
        _ => actions,
    }
}

/// Returns the reason why typed `actions` cannot be performed now, if there is one.
fn obstacle(world: &ScenarioWorld, actions: &[Action]) -> Option<String> {
    let challenge = &world.scenario().challenge;
    if world.is_recording() {
        return Some(t!("recording-note").to_owned());
    }
    if !actions.iter().all(|action| challenge.permits(action)) {
        return Some(t!("challenge-not-permitted").to_owned());
    }
    refusal(world, actions).map(|reason| t!("line-refused", reason))
}

/// Returns the items whose label or keywords contain every word of `query`, ignoring case.
pub fn matching_commands(items: &[CommandItem], query: &str) -> Vec<CommandItem> {
    let needle = query.trim().to_ascii_lowercase();
    let words = search_words(&needle);

    // Rules are too numerous to list for an empty query.
    let mut results: Vec<CommandItem> = items
        .iter()
        .filter(|item| !needle.is_empty() || item.category != CommandCategory::Rule)
        .filter(|item| contains_words(item, &words))
        .cloned()
        .collect();

    // If the query looks like a symptom, rank explanations above actions, so that pressing Enter
    // does not inject the fault into the user's cluster.
    let is_symptom = looks_like_symptom(&needle, &results);
    results.sort_by_key(|item| {
        let is_demoted = is_symptom && item.category == CommandCategory::Action;
        // Within each category, labels that start with the query come first.
        let is_prefix = item.name.to_ascii_lowercase().starts_with(&needle);
        (is_demoted, item.category, !is_prefix)
    });

    results.truncate(MAX_RESULTS);
    results
}

/// Returns whether each of the lowercase `words` is in the label or the keywords of `item`.
fn contains_words(item: &CommandItem, words: &[&str]) -> bool {
    let haystacks = [&*item.name, item.keywords].map(str::to_ascii_lowercase);
    words
        .iter()
        .all(|word| haystacks.iter().any(|text| text.contains(word)))
}

/// Returns whether `results` has a scenario other than a challenge, and no action whose label
/// contains `needle`. The user then probably describes a problem, such as "stale read".
fn looks_like_symptom(needle: &str, results: &[CommandItem]) -> bool {
    let is_explanation = |item: &CommandItem| match item.command {
        UiCommand::OpenScenario(key) => scenarios::challenges::position(key).is_none(),
        _ => false,
    };
    let is_named_action = |item: &CommandItem| {
        item.category == CommandCategory::Action && item.name.to_ascii_lowercase().contains(needle)
    };
    results.iter().any(is_explanation) && !results.iter().any(is_named_action)
}

/// Returns the words of `query` that a label must contain. Labels say "S2" for "server 2".
fn search_words(query: &str) -> Vec<&str> {
    let mut words: Vec<&str> = query.split_whitespace().collect();
    let has_number = words.iter().any(|word| word.parse::<u64>().is_ok());
    words.retain(|word| !(has_number && *word == "server"));
    words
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
