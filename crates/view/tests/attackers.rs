//! Checks that no text attributes an attacker's message to the server in whose name it came.

use std::sync::Arc;

use raftworks_builtin_scenarios::ATTACKS;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::{EventKind, Time};
use raftworks_view::describe::{self, Narrator};
use raftworks_view::explain::counterexample::find_counterexample;
use raftworks_view::explain::journal;

fn run_of(text: &str) -> Run {
    let scenario = Scenario::parse(text).unwrap();
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed).with_event_index()
}

/// Checks each text about each message of an attacker, and returns the number of such messages.
fn check(scenario: &str) -> usize {
    let mut run = run_of(scenario);
    let mut narrator = Narrator::new(run.world());
    let mut count = 0;
    while count < 30 && run.next_event_by(Time(1_500_000)).is_some() {
        let world = run.world();
        narrator.observe(world);
        let event = world.event();
        let (EventKind::Delivered { message, .. } | EventKind::Lost { message, .. }) = &event.kind
        else {
            continue;
        };
        if event.tampering.is_none() || message.from == message.to {
            continue;
        }
        count += 1;

        let sender = describe::address(message.from);
        let in_name = format!("in {sender}'s name");
        let mut texts = vec![
            describe::last_event_text(world),
            describe::event_with_terms(&run.world_at(event.number), world),
        ];
        assert!(
            texts.iter().all(|text| text.contains(&in_name)),
            "{texts:?}"
        );
        if message.is_injected() {
            texts.push(describe::message(*message));
        }

        texts.extend(narrator.labels(world).into_iter().map(|label| label.text));
        let [before, after] =
            [event.number, run.moment()].map(|end| run.journal().lines_before(end));
        let lines = journal::lines(&run, after).take_while(|line| line.index >= before);
        texts.extend(lines.map(|line| line.text));

        for text in texts {
            // The receiver's own vote is real, whoever has asked for it.
            let rest = text
                .replace(&in_name, "")
                .replace(&format!("votes for {sender}"), "");
            assert!(!rest.contains(&sender), "{text}\n{scenario}");
        }
    }
    count
}

#[test]
fn no_text_of_a_built_in_attack_blames_the_apparent_sender() {
    let names = ATTACKS.names();
    let counts = names
        .into_iter()
        .map(|name| check(ATTACKS.get(name).unwrap()));
    assert!(counts.sum::<usize>() > 50);
}

#[test]
fn no_text_of_any_forged_message_blames_the_apparent_sender() {
    for kind in [
        "append",
        "append-reply",
        "vote-request",
        "vote-reply",
        "timeout-now",
    ] {
        for route in ["from 2 to 1", "from 1 to 3", "from 2 to 3"] {
            for term in [1, 9] {
                let text = format!(
                    "servers 3\nat 0s timeout 1\nat 200ms forge {kind} {route} in term {term}\n"
                );
                assert_eq!(check(&text), 1, "{text}");
            }
        }
    }
}

#[test]
fn the_steps_of_an_attack_report_its_actions() {
    let mut run = run_of(ATTACKS.get("sybil").unwrap());
    run.seek_time(run.scenario().until);
    let steps = find_counterexample(&run).unwrap().steps;
    let expected = "S4, S5, S6 and S7 are reset to their backups.";
    assert!(
        steps.iter().any(|step| step.sentence.starts_with(expected)),
        "{steps:#?}"
    );
}
