//! Scripted runs. True words are not enough: they must also tell the whole story, and no more.

use std::fmt::Write as _;
use std::sync::Arc;

use expect_test::expect_file;
use raftworks_scenario::{Run, Scenario};
use raftworks_view::describe::Narrator;

/// Situations that random runs seldom reach, as actions on three servers that S1 leads.
const RARE_SITUATIONS: &str = include_str!("rare.txt");

pub(super) fn rare_situations() -> impl Iterator<Item = String> {
    RARE_SITUATIONS.lines().map(script)
}

/// Expands `settings / action; action` to a scenario with 100 ms between its actions. `+` joins
/// settings, or simultaneous actions.
fn script(line: &str) -> String {
    let (settings, actions) = line.split_once('/').unwrap_or(("", line));
    let mut text = format!(
        "servers 3\n{}\nat 1ms campaign 1\n",
        settings.replace(" + ", "\n")
    );

    let mut at_ms = 100;
    for group in actions.split(';') {
        for action in group.split('+').filter(|action| !action.trim().is_empty()) {
            writeln!(text, "at {at_ms}ms {action}").unwrap();
        }
        at_ms += 100;
    }
    writeln!(text, "until {at_ms}ms").unwrap();
    text
}

/// Returns the labels of a run and the messages that are not routine, one event per line.
fn retell(text: &str) -> String {
    let scenario = Arc::new(Scenario::parse(text).unwrap());
    let until = scenario.until;
    let mut run = Run::new(scenario, 1).with_event_index();
    let mut narrator = Narrator::new(run.world());
    let mut story = String::new();

    while run.next_event_by(until).is_some() {
        let world = run.world();
        narrator.observe(world);

        let mut parts = Vec::new();
        for label in narrator.labels(world) {
            parts.push(format!("{} ({:?})", label.sentence(), label.kind));
        }
        for &id in &world.event().sent {
            let words = narrator.message_words(world, world.in_flight_message(id).unwrap());
            if !words.kind.is_routine() {
                parts.push(format!("{}: “{}” ({:?})", id.from, words.text, words.kind));
            }
        }

        parts.dedup();
        if !parts.is_empty() {
            writeln!(story, "{}", parts.join(" ")).unwrap();
        }
    }
    story
}

#[test]
fn the_words_retell_a_run() {
    let mut stories = String::new();
    for line in [
        "log 3: 1 + log 1: term 1 + disk 5ms / write x=1 to 2; read x to 1; read x to 2",
        "isolate 1 + write x=1 to 1; campaign 2; heal;;",
        "hide indexes terms heartbeats / write x=1; crash 1;;",
        "client every 10ms / ; write y=1; crash 3; restart 3",
        "add server;; transfer 4; remove 4",
    ] {
        writeln!(stories, "# {line}\n{}", retell(&script(line))).unwrap();
    }
    expect_file!["stories.txt"].assert_eq(&stories);
}
