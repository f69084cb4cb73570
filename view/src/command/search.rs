//! The command palette (`/`): collects all available commands and filters them by a search query.

use raftworks_sim::analysis::causes::Question;
use raftworks_sim::scenario::parse_action;
use raftworks_sim::{Action, Rule, Run, Setting, World};

use super::{Command, Kind, Offer, always, verbs};
use crate::controls::{Effect, Input, Scope, controls};
use crate::i18n;
use crate::page::{Change, Room};
use crate::t;
use crate::{Selection, scenarios, why, words};

/// Returns every command that the palette can offer for the current state of `run` and `selection`.
pub fn all(run: &Run, selection: Selection, labs: fn(&World) -> Vec<Offer>) -> Vec<Offer> {
    let mut all = all_named(run, selection, labs);
    if i18n::language() != i18n::Language::English {
        let english =
            i18n::with_language(i18n::Language::English, || all_named(run, selection, labs));
        for (offer, english) in all.iter_mut().zip(english) {
            offer.english = [&english.name, " ", english.also].concat();
        }
    }
    all
}

fn all_named(run: &Run, selection: Selection, labs: fn(&World) -> Vec<Offer>) -> Vec<Offer> {
    let world = run.world();
    let mut all: Vec<Offer> = verbs(world, selection);
    all.retain(|offer| matches!(offer.command, Command::Act(_)));
    for host in world.hosts() {
        let its = verbs(world, Selection::Server(host.id())).into_iter();
        all.extend(its.map(|offer| Offer {
            name: words::to_server(&offer.name, host.id()),
            key: "",
            ..offer
        }));
    }
    all.extend(always());
    all.extend(of_cluster(run));
    // The commands that open a lab follow the one that opens the Labs tab.
    let opens_lab = |offer: &Offer| matches!(offer.command, Command::Page(Change::Room(_)));
    let (openers, others): (Vec<Offer>, Vec<Offer>) = labs(world).into_iter().partition(opens_lab);
    let labs_tab = Command::Page(Change::Room(Room::Labs));
    let index = all.iter().position(|offer| offer.command == labs_tab);
    let index = index.map_or(all.len(), |index| index + 1);
    all.splice(index..index, openers);
    all.extend(others);
    all.extend(Rule::all().into_iter().map(|rule| of_rule(world, rule)));
    let questions = why::questions(run, selection).into_iter();
    all.extend(questions.map(|question| Offer {
        name: t!("why-asked", question = words::question(question)),
        also: if question == Question::Silence {
            t!("why-no-progress")
        } else {
            ""
        },
        english: String::new(),
        key: "",
        kind: Kind::Show,
        command: Command::Page(Change::Ask(Some(question))),
    }));
    // Chapters and scenarios inherit the keywords of their rule, so that a search for a symptom
    // finds them.
    let shown =
        |key| scenarios::chapter(key).map_or(scenarios::related_rule(key), scenarios::shown_rule);
    all.extend(scenarios::LIST.iter().map(|file| Offer {
        name: file.title().to_owned(),
        also: shown(file.key).map_or("", |rule| words::rule_text(rule).also),
        english: String::new(),
        key: "",
        kind: file.kind(),
        command: Command::Scenario(file.key),
    }));
    all
}

/// Returns the enabled buttons among the cluster-wide controls, such as preset partitions.
fn of_cluster(run: &Run) -> Vec<Offer> {
    let groups = controls(run, Selection::Cluster, Scope::default()).into_iter();
    let all = groups.flat_map(|group| group.controls);
    let buttons = all.filter_map(|control| match control.input {
        Input::Button(Effect::Act(actions)) if control.enabled => Some(Offer {
            name: control.label,
            also: control.also,
            english: String::new(),
            key: "",
            kind: Kind::Do,
            command: Command::Act(actions),
        }),
        _ => None,
    });
    // Healing is already a global command with a keyboard shortcut.
    let known = Command::Act(vec![Action::Heal]);
    buttons.filter(|offer| offer.command != known).collect()
}

/// Returns the command that toggles `rule`. Its keywords are the symptoms of disabling the rule.
fn of_rule(world: &World, rule: Rule) -> Offer {
    let text = words::rule_text(rule);
    let kept = world.settings().options.rules.keep(rule);
    Offer {
        name: text.sentence.to_owned(),
        also: text.also,
        english: String::new(),
        key: "",
        kind: Kind::BreakIt,
        command: if kept {
            Command::TakeAway(rule)
        } else {
            Command::Act(vec![Action::Switch(Setting::Rule(rule, true))])
        },
    }
}

/// Maximum number of search results.
const MOST_FOUND: usize = 60;

/// Returns the items whose label or keywords contain every word of `query`, ignoring case.
///
/// If `query` parses as an action of the scenario language, that action is the first result.
pub fn found(offers: &[Offer], typed: &str) -> Vec<Offer> {
    let wanted = i18n::fold_case(typed.trim());
    let fits = |offer: &Offer| {
        let known = [&*offer.name, offer.also, &*offer.english].map(i18n::fold_case);
        let mut parts = wanted.split_whitespace();
        parts.all(|word| known.iter().any(|text| text.contains(word)))
    };
    // Rules are too numerous to list for an empty query.
    let listed = |offer: &Offer| !wanted.is_empty() || offer.kind != Kind::BreakIt;
    let fitting = offers.iter().filter(|offer| listed(offer) && fits(offer));
    let mut found: Vec<Offer> = fitting.cloned().collect();
    // If the query looks like a symptom, rank explanations above actions, so that pressing Enter
    // does not inject the fault into the user's cluster.
    let is_named =
        |offer: &Offer| offer.kind == Kind::Do && i18n::fold_case(&offer.name).contains(&wanted);
    let is_explained = |offer: &Offer| matches!(offer.command, Command::Scenario(_));
    let is_symptom = found.iter().any(is_explained) && !found.iter().any(is_named);
    // Within each category, labels that start with the query come first.
    found.sort_by_key(|offer| {
        let begins = i18n::fold_case(&offer.name).starts_with(&wanted);
        (is_symptom && offer.kind == Kind::Do, offer.kind, !begins)
    });
    found.truncate(MOST_FOUND);
    if let Ok(action) = parse_action(typed.trim()) {
        let offer = Offer {
            name: typed.trim().to_owned(),
            also: "",
            english: String::new(),
            key: "",
            kind: Kind::Do,
            command: Command::Act(vec![action]),
        };
        found.insert(0, offer);
    }
    found
}
