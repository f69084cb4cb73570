//! Tests that commands can be found by common search terms and that offered commands succeed.

use raftworks_sim::ServerId;

use super::*;
use crate::selection::Selection;
use crate::{command_name, run_of, t};

fn palette_items(text: &str) -> Vec<CommandItem> {
    all_commands(&run_of(text, 1_000_000), Selection::Nothing, Vec::new)
}

#[test]
fn search_finds_adding_a_server_by_its_number() {
    let run = run_of("servers 5\n", 1_000_000);
    let all = all_commands(&run, Selection::Nothing, Vec::new);
    for query in ["add server", "add 6", "new node"] {
        let first = search(run.world(), &all, query).items.remove(0);
        assert_eq!(first.command, UiCommand::Act(vec![Action::AddServer]));
    }
}

#[test]
fn search_ignores_a_hyphen() {
    let items = palette_items("servers 3");
    for query in ["pre-vote", "pre vote", "prevote"] {
        let found = matching_commands(&items, query);
        let scenario = UiCommand::OpenScenario("pre-vote");
        assert!(found.iter().any(|item| item.command == scenario), "{query}");
    }
}

#[test]
fn search_finds_the_editor_for_logs_from_a_textbook() {
    let run = run_of("servers 5\n", 0);
    let all = all_commands(&run, Selection::Nothing, Vec::new);
    for query in ["initial logs", "Figure 7"] {
        let items = search(run.world(), &all, query).items;
        let is_editor = |item: &CommandItem| item.name == command_name!("command-edit").name;
        assert!(items.iter().any(is_editor), "{query}: {items:?}");
    }
}

#[test]
fn a_query_is_a_line_a_search_or_an_explained_error() {
    let run = run_of("servers 10\nat 0s pause 1\n", 1_000_000);
    let all = all_commands(&run, Selection::Nothing, Vec::new);
    for (query, first, problem) in [
        ("partition 1 | 2 3", Some("partition 1 | 2 3"), None),
        ("loss 50%", Some("loss 50%"), None),
        ("wipe disk", Some("Wipe disk: S1"), None),
        ("crash S3", Some("crash S3"), None),
        ("Latency 50 ms", Some("Latency 50 ms"), None),
        ("Pause S1", None, Some("has no effect now")),
        ("latency 1,5ms", None, Some("a comma in a number")),
        ("he\u{200b}al", None, Some("U+200B")),
        ("no such thing", None, None),
        ("when does a term begin and end", None, None),
        ("when do 2 nodes suffice?", None, None),
        ("write acknowledged but then vanished", None, None),
        ("crsh 3", None, Some("did you mean “crash”?")),
        ("option lease drif 1%", None, Some("did you mean “drift”?")),
        ("set 1 -> 2 jitter soon", None, Some("found “soon”")),
        ("crash 11", None, Some("has no effect now")),
        ("pause 1", None, Some("has no effect now")),
        ("heartbeat 1s", None, Some("heartbeat")),
        ("servers 7", Some("Edit scenario"), Some("in the editor")),
    ] {
        let results = search(run.world(), &all, query);
        assert_eq!(
            results.items.first().map(|item| &*item.name),
            first,
            "{query}"
        );
        assert_eq!(results.problem.is_some(), problem.is_some(), "{query}");
        let text = results.problem.unwrap_or_default();
        assert!(text.contains(problem.unwrap_or_default()), "{text}");
    }
}

#[test]
fn help_lists_the_shortcuts_of_a_selection() {
    let all = shortcuts(run_of("", 0).world());
    for key in ["1 … 9", "L", "M", "I", "T", "P", "G", "D"] {
        assert_eq!(all.iter().filter(|(other, _)| *other == key).count(), 1);
    }
    assert!(all.contains(&("C", "Crash / Restart (selected server)".to_owned())));
}

#[test]
fn search_matches_common_terms_and_symptoms() {
    let all = palette_items("servers 3\nclient pause 20ms\nat 900ms crash 2\n");
    let first = |query: &str| {
        matching_commands(&all, query)
            .into_iter()
            .next()
            .map(|item| item.name)
    };
    for (query, expected) in [
        ("partition", command_name!("command-partition")),
        ("RECONNECT ALL", command_name!("command-reconnect")),
        ("seed", command_name!("command-other-timing")),
        ("prevote", command_name!("command-settings")),
        ("packet loss", command_name!("command-settings")),
    ] {
        assert_eq!(first(query).as_deref(), Some(expected.name), "{query}");
    }
    assert_eq!(first("slow disk 1").unwrap(), "Disk of S1: Slow");
    assert_eq!(first("slow disk server 3").unwrap(), "Disk of S3: Slow");

    let restart = matching_commands(&all, "restart 2");
    let is_restart = |item: &CommandItem| matches!(&item.command, UiCommand::Act(actions) if actions[0].to_string() == "restart 2");
    assert!(restart.iter().any(is_restart), "{restart:?}");

    for query in [
        "two leaders",
        "stale read",
        "lost write",
        "stuck",
        "power loss",
    ] {
        let rules = matching_commands(&all, query);
        let rule = rules
            .iter()
            .find(|item| item.category == CommandCategory::Rule);
        assert!(rule.is_some(), "{query}");
        let opens_scenario =
            |item: &CommandItem| matches!(item.command, UiCommand::OpenScenario(_));
        assert!(rules.iter().any(opens_scenario), "{query}");
        assert_ne!(rules[0].category, CommandCategory::Action, "{query}");
    }

    let is_partition = |item: &CommandItem| item.name == t!("command-partition");
    assert!(
        matching_commands(&all, "split brain")
            .iter()
            .any(is_partition)
    );
    assert!(first("why did").unwrap().starts_with("Why did event "));

    for query in [
        "kill",
        "crash",
        "stop",
        "disconnect",
        "partition",
        "freeze",
        "reboot",
        "heal",
    ] {
        let first = matching_commands(&all, query).into_iter().next();
        assert!(
            first.is_none_or(|first| first.category == CommandCategory::Action),
            "{query}"
        );
    }
}

#[test]
fn rules_are_found_by_symptom_or_wording() {
    let all = palette_items("servers 3\n");
    for query in ["stale read", "one candidate per term"] {
        let is_rule = |item: &CommandItem| item.category == CommandCategory::Rule;
        assert!(
            matching_commands(&all, query).iter().any(is_rule),
            "{query}"
        );
    }
}

#[test]
fn build_offers_playback_but_no_faults_or_panels() {
    let mut commands = global_commands();
    commands.retain(|item| item.command.is_available_in(Tab::Build) && !item.shortcut.is_empty());
    let keys: Vec<&str> = commands.iter().map(|item| item.shortcut).collect();
    assert_eq!(keys.join(" "), "Space → ← Home End ] [ S ?");
    let run_tests = UiCommand::Build(BuildCommand::RunTests);
    assert!(run_tests.is_available_in(Tab::Build) && !run_tests.is_available_in(Tab::Explore));
}

#[test]
fn shortcuts_are_unique_within_each_menu() {
    let run = run_of("servers 3\nclient pause 20ms\n", 1_000_000);
    let leader = run.world().leader().unwrap();
    let message = run.world().in_flight_messages().next().unwrap().id;
    for selection in [
        Selection::Nothing,
        Selection::Server(leader),
        Selection::Link(ServerId(1), ServerId(2)),
        Selection::Message(message),
        Selection::Client(0),
    ] {
        let menu = context_commands(run.world(), selection);
        assert!(menu.len() <= 7, "{menu:?}");
        assert_unique_shortcuts(&menu);
    }

    assert_unique_shortcuts(&global_commands());
}

fn assert_unique_shortcuts(menu: &[CommandItem]) {
    let mut keys: Vec<&str> = menu.iter().map(|item| item.shortcut).collect();
    keys.retain(|key| !key.is_empty());
    let count = keys.len();

    keys.sort_unstable();
    keys.dedup();
    assert_eq!(keys.len(), count, "{menu:?}");
}

#[test]
fn offered_server_actions_are_not_skipped() {
    let text = "servers 3\nclient pause 20ms\nat 900ms crash 2\nat 900ms pause 3\n";
    let run = run_of(text, 1_000_000);
    for id in 1..=3 {
        for item in context_commands(run.world(), Selection::Server(ServerId(id))) {
            let UiCommand::Act(actions) = &item.command else {
                continue;
            };
            let mut run = run.fork();
            let now = run.world().now();
            for action in actions {
                let event = run.act(now, action.clone()).unwrap();
                let applied = matches!(
                    &event.kind,
                    raftworks_sim::EventKind::Acted { skipped: None, .. }
                );
                assert!(applied, "{}: {action}", item.name);
            }
        }
    }
}

#[test]
fn server_menu_offers_only_what_is_possible() {
    let names = |text: &str, id| {
        let run = run_of(text, 1_000_000);
        let mut buttons = selection_buttons(run.world(), Selection::Server(ServerId(id)));
        buttons.retain(|button| crate::controls::refusal(run.world(), &button.actions).is_none());
        crate::i18n::join(buttons.iter().map(|button| button.key), " ")
    };

    let text = "servers 4\nmembers 1 2 3\nat 1ms campaign 1\n";
    let compacted = &format!("{text}at 900ms snapshot 1\n");
    let leaderless = &format!("{text}at 990ms crash 1\nat 990ms isolate 2\n");
    for (text, id, keys) in [
        (text, 1, "isolate snapshot wipe remove"),
        (
            text,
            2,
            "isolate start-election snapshot wipe remove transfer",
        ),
        (text, 4, "isolate wipe add-learner"),
        (compacted, 1, "isolate wipe remove"),
        (leaderless, 2, "rejoin start-election snapshot wipe"),
    ] {
        assert_eq!(
            names(text, id),
            format!("crash pause {keys} write-here read-here")
        );
    }
    assert_eq!(names(leaderless, 1), "restart isolate wipe");
}

#[test]
fn delivered_message_has_no_commands() {
    let mut run = crate::run_of("servers 3\nat 1ms campaign 1\n", 6_000);
    let message = Selection::Message(run.world().in_flight_messages().next().unwrap().id);
    assert_eq!(context_commands(run.world(), message).len(), 3);
    run.seek_time(raftworks_sim::Time(100_000));
    assert_eq!(context_commands(run.world(), message).len(), 0);
}

#[test]
fn link_to_a_server_that_is_not_there_yet_has_no_commands() {
    let link = Selection::Link(ServerId(1), ServerId(4));
    let commands = |time_us| {
        let run = run_of("servers 3\nat 1s add server\n", time_us);
        context_commands(run.world(), link)
    };
    assert!(commands(900_000).is_empty() && !commands(1_100_000).is_empty());
}
