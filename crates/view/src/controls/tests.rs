//! Performs every line of the table, and the typed lines that have no control.

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::notation::{LIMIT_KEYWORDS, VERBS};
use raftworks_sim::{ServerId, Time};

use super::table::*;
use super::target::Target;
use super::*;
use crate::run_of;
use crate::selection::Selection;

const SERVER: Selection = Selection::Server(ServerId(2));
const LINK: Selection = Selection::Link(ServerId(2), ServerId(3));

/// Returns a cluster that S1 leads, with heartbeats in flight. Semicolons separate the `lines`.
fn cluster(lines: &str) -> Run {
    let text = format!("servers 4;at 1ms campaign 1;{lines}").replace(';', "\n");
    let mut run = run_of(&text, 1_000_000);
    while run.world().in_flight_messages().next().is_none() {
        run.step_forward();
    }
    run
}

fn message(run: &Run) -> Selection {
    Selection::Message(run.world().in_flight_messages().next().unwrap().id)
}

fn perform(run: &mut Run, actions: &[Action]) {
    assert_eq!(refusal(run.world(), actions), None, "{actions:?}");
    for action in actions {
        run.act(run.world().now(), action.clone());
    }
}

fn picker(run: &Run, selection: Selection, key: &str) -> Picker {
    pickers(run.world(), selection)
        .into_iter()
        .find(|picker| picker.key == key)
        .unwrap()
}

fn current(picker: &Picker) -> Vec<&'static str> {
    picker
        .choices
        .iter()
        .filter(|choice| choice.is_current)
        .map(|choice| choice.label)
        .collect()
}

#[test]
fn every_button_has_an_effect_in_some_situation() {
    let mut runs = [
        "",
        "at 1s write x=1",
        "at 1s crash 2",
        "at 1s pause 2;at 1s isolate 2",
        "members 1 3 4",
        "loss 1%",
        "members 1 3 4 learners 2",
        "at 500ms wipe 2;then restart 2",
    ]
    .map(cluster);
    let id = runs[0].world().in_flight_messages().next().unwrap().id;
    perform(&mut runs[0], &[Action::Hold(id)]);

    for (rows, selection) in [
        (SERVER_BUTTONS, Some(SERVER)),
        (LINK_BUTTONS, Some(LINK)),
        (CLIENT_BUTTONS, Some(Selection::Client(0))),
        (COMMON_FAULTS, Some(Selection::Cluster)),
        (MESSAGE_BUTTONS, None),
    ] {
        for (index, row) in rows.iter().enumerate() {
            let has_effect = runs.iter().any(|run| {
                let target = Target::new(run.world(), selection.unwrap_or(message(run)));
                let button = row.button(target.unwrap());
                button.is_some_and(|button| refusal(run.world(), &button.actions).is_none())
            });
            assert!(has_effect, "row {index} of {selection:?}");
        }
    }
}

#[test]
fn every_choice_replaces_every_other() {
    for (selection, rows) in [
        (SERVER, SERVER_PICKERS),
        (LINK, LINK_PICKERS),
        (Selection::Cluster, CLUSTER_PICKERS),
    ] {
        let all = pickers(cluster("").world(), selection);
        assert_eq!(all.len(), rows.len());
        for initial in all {
            assert!(initial.choices[0].is_current, "{initial:?}");
            let mut run = cluster("");

            // Visiting both choices of each ordered pair covers every transition.
            let count = initial.choices.len();
            for index in (0..count * count).flat_map(|pair| [pair / count, pair % count]) {
                let choice = picker(&run, selection, initial.key).choices.remove(index);
                perform(&mut run, &choice.actions);
                assert_eq!(
                    current(&picker(&run, selection, initial.key)),
                    [choice.label]
                );
            }
        }
    }
}

#[test]
fn a_value_without_a_name_is_shown_and_can_be_replaced() {
    let all = Selection::Cluster;
    for (lines, selection, key, value) in [
        (
            "at 1s disk 2 stuck;then disk 2 lying",
            SERVER,
            "disk",
            "stuck, lying",
        ),
        ("at 1s disk 2 latency 7ms", SERVER, "disk", "latency 7ms"),
        ("at 1s clock 2 rate 99%", SERVER, "clock", "rate 99%"),
        ("at 1s clock 2 back 500ms", SERVER, "clock", "set back"),
        (
            "link 2 -> 3 loss 30%",
            SERVER,
            "network",
            "differs between links",
        ),
        (
            "link 2 <-> 3 loss 30% jitter 1ms",
            LINK,
            "quality",
            "loss 30% jitter 1ms",
        ),
        (
            "link 2 <-> 3 stragglers 1% 1s capacity 9",
            LINK,
            "quality",
            "stragglers 1% 1s capacity 9",
        ),
        ("loss 2%", all, "network", "loss 2%"),
        ("heartbeat 30ms", all, "heartbeat", "30ms"),
        ("option lease drift 5%", all, "lease", "drift 5%"),
    ] {
        let custom = picker(&cluster(lines), selection, key);
        assert_eq!(custom.detail, format!("Custom: {value}"));
        assert!(current(&custom).is_empty());

        for choice in custom.choices {
            let mut run = cluster(lines);
            perform(&mut run, &choice.actions);
            assert_eq!(current(&picker(&run, selection, key)), [choice.label]);
        }
    }

    let overridden = picker(&cluster("server 2 pre-vote on"), all, "pre-vote");
    assert_eq!(overridden.detail, "Custom: differs between servers");
}

#[test]
fn slow_is_slower_than_the_scenarios_own_latency() {
    let run = run_of("latency 100ms\ndisk 200ms", 0);
    let slow = |key| picker(&run, SERVER, key).choices[1].actions[0].to_string();
    assert_eq!(slow("network"), "set 2 -> all latency 500ms");
    assert_eq!(slow("disk"), "disk 2 latency 1s");
}

#[test]
fn a_learner_can_be_promoted_once_it_has_caught_up() {
    let mut run = cluster("members 1 3 4;at 1100ms add learner 2");
    let mut states = Vec::new();
    while run.next_event_by(Time(1_300_000)).is_some() {
        let all = buttons(run.world(), SERVER);
        let promote = all.iter().find(|button| button.key == "promote");
        states.push(promote.map(|button| refusal(run.world(), &button.actions).is_none()));
    }
    states.dedup();
    // The button is absent, then refused, and finally possible.
    assert_eq!(states, [None, Some(false), Some(true)]);
}

/// Lines to type. Each row is performed in order on a new cluster, and all must have an effect.
const TYPED: &[&str] = &[
    "crash 2 torn;restart 2;crash 2 keeping 1;pause 3;resume 3;slow 3 5ms;timeout 3;campaign all",
    "backup 2;rollback 2;wipe 3;disk 4 truncate 1;disk 1 lying;disk 1 failing;disk 1 corrupt",
    "disk 2 latency 20ms~80ms;disk all stuck;disk 5ms;snapshot 1;transfer 2",
    "clock 2 rate 99%;clock 2 ahead 100ms;clock all back 100ms;clock 2 reset",
    "cut leader -> all;restore 1 -> 2;clog 1 -> 2;unclog 1 -> 2;flap 1 -> 2 every 400ms up 50%",
    "isolate leader;partition majority | rest;bridge newest;ring;chain;heal;take-over;settle",
    "latency 5ms~15ms;loss 5%;duplicate 5%;link 1 <-> 2 jitter 5ms;link 1 -> 2 corrupt 1%",
    "set 1 -> 2 stragglers 5% 1s;set 1 -> 2 bandwidth 20000;set all -> all capacity 5",
    "duplicate {message};delay {message} by 1s;hold {message};release {message};drop {message}",
    "deliver {message};write color=\"deep blue\" to 2;duplicate request;abandon;cas x 1 2",
    "read x stale to 2;read x log;option lease drift 1%;read x lease",
    "add server;add learner 2",
    "remove 2;force members 1 2 on 1",
    "reconfigure 1 2 3 stay",
    "quorums 3 2",
    "load on;load off;write x=1;stop-retrying;submit read x",
    "election-timeout 300ms..600ms;heartbeat 75ms;rule one-vote off;switch rule one-vote on",
    "server 2 campaign off;server 2 election-timeout 1s..2s;option stickiness on",
    "option backoff exponential;option batch 1;option window 1;option catch-up off",
    "option trailing 5;option chunk 16;option apply 2ms;option load 50ms;option read-timeout 1s",
    "tap all -> all;forge vote-reply from 3 to 1;alter append from 1 to 3 entry x=2",
    "option protection mac;steal-keys 2;rotate-keys",
];

/// Lines that a healthy cluster of the built-in Raft understands, but refuses.
const REFUSED: &str = "leave;readmit 2;pause-apply 2;resume-apply 2;stall 2 12ms;\
    replay append from 1 to 2;redirect append from 1 to 2 to 3";

#[test]
fn every_action_and_setting_can_be_typed() {
    let limits = LIMIT_KEYWORDS.map(|(name, _)| format!("option limit {name} 5000"));
    let mut verbs = Vec::new();
    for lines in TYPED
        .iter()
        .copied()
        .chain(limits.iter().map(String::as_str))
    {
        let mut run = cluster("");
        let lines = Target::new(run.world(), message(&run)).unwrap().fill(lines);
        for line in lines.split(';') {
            let actions = parse_line(line, &Scenario::default()).expect(line);
            verbs.push(actions[0].verb());
            perform(&mut run, &actions);
        }
    }

    for line in REFUSED.split(';') {
        let actions = parse_line(line, &Scenario::default()).expect(line);
        verbs.push(actions[0].verb());
        assert!(refusal(cluster("").world(), &actions).is_some(), "{line}");
    }

    for verb in VERBS {
        assert!(verbs.contains(&verb), "no line has the verb {verb}");
    }
}

#[test]
fn a_link_line_can_name_both_directions() {
    assert_eq!(
        parse_line("cut 1 <-> 2", &Scenario::default())
            .unwrap()
            .len(),
        2
    );
    let actions = parse_line("link 1 <-> 2 loss 5%", &Scenario::default()).unwrap();
    assert_eq!(
        crate::i18n::join(actions, ";"),
        "set 1 -> 2 loss 5%;set 2 -> 1 loss 5%"
    );
}

#[test]
fn a_line_can_be_typed_in_any_spelling() {
    let parse = |line| parse_line(line, &Scenario::default());
    for (typed, clean) in [
        ("Loss 5%", "loss 5%"),
        ("Latency\u{a0}50 ms", "latency 50ms"),
        ("Disk 5-10 MS", "disk all latency 5ms..10ms"),
        ("Disk S1 latency 5 ms", "disk 1 latency 5ms"),
        ("DUPLICATE 5%", "set all -> all duplicate 5%"),
        ("Option Pre-Vote On", "switch pre-vote on"),
        ("crash S3 torn", "crash 3 torn"),
        ("Transfer s2", "transfer 2"),
    ] {
        assert_eq!(parse(typed), Ok(parse(clean).unwrap()), "{typed}");
    }
    assert_eq!(parse("Servers 7"), Err(LineError::NeedsEditor));

    let named = Scenario::parse("at 0s name 1 as s3").unwrap();
    assert_eq!(
        parse_line("crash s3", &named).unwrap()[0].to_string(),
        "crash s3"
    );
}

#[test]
fn the_initial_setup_is_left_to_the_editor() {
    for line in [
        "servers 25",
        "members 1 2 3",
        "reorder on",
        "server 3 label \"Virginia\"",
        "client pause 5ms timeout 1s keys 10 zipf reads 50% stale cas 10%",
        "client every 20ms outstanding 4 retry off duplicate 5% abandon 2%",
    ] {
        assert_eq!(
            parse_line(line, &Scenario::default()),
            Err(LineError::NeedsEditor)
        );
        Scenario::parse(line).expect(line);
    }
}

#[test]
fn every_example_has_an_effect() {
    let mut run = cluster("");
    for selection in [
        message(&run),
        SERVER,
        LINK,
        Selection::Client(0),
        Selection::Cluster,
    ] {
        let line = example_line(run.world(), selection).unwrap();
        perform(&mut run, &parse_line(&line, &Scenario::default()).unwrap());
    }
}

#[test]
fn the_users_client_offers_nothing_for_the_writes_that_prepare_a_cluster() {
    let offered = |run: &Run| -> Vec<String> {
        let all = buttons(run.world(), Selection::Client(0)).into_iter();
        all.filter(|button| refusal(run.world(), &button.actions).is_none())
            .map(|button| button.label)
            .collect()
    };

    let mut run = crate::run_of(&crate::app::sandbox::new_cluster_text(5), 0);
    while run.next_event_by(Time(600_000)).is_some() {
        assert_eq!(offered(&run), [""; 0], "at {:?}", run.world().now());
    }
    let resend = buttons(run.world(), Selection::Client(0)).pop().unwrap();
    assert_eq!(resend.label, "Resend request");

    let write = parse_line("submit write x=4", run.scenario()).unwrap();
    perform(&mut run, &write);
    run.seek_time(Time(1_000_000));
    assert_eq!(offered(&run), ["Resend write x = 4"]);
}

#[test]
fn a_refusal_is_a_sentence_without_advice_for_a_script() {
    let run = cluster("at 990ms crash 1");
    for (line, reason) in [
        ("pause 1", "S1 is down"),
        ("crash leader", "there is no leader"),
    ] {
        let actions = parse_line(line, run.scenario()).unwrap();
        assert_eq!(
            refusal_sentence(&refusal(run.world(), &actions).unwrap()),
            format!("This has no effect now: {reason}.")
        );
    }
}
