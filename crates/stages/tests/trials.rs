//! Checks that a trial from a link cannot make a correct server fail, or run for long.

use raftworks_fuzz::Verdict;
use raftworks_scenario::Scenario;
use raftworks_stages::trial::Origin;
use raftworks_stages::{Stage, Trial};

use crate::common::{SEED_COUNT, outcomes, trials};

fn shrunk(stage: u8, text: &str) -> Trial {
    Trial {
        stage: Stage::new(stage).unwrap(),
        origin: Origin::Seed(1),
        shrunk: Some(text.replace("; ", "\n")),
    }
}

#[test]
fn every_trial_of_every_stage_has_a_plan() {
    for stage in Stage::ALL {
        for trial in trials(stage, SEED_COUNT) {
            assert!(trial.plan().is_some(), "{trial:?}");
        }
    }
}

#[test]
fn unfair_scenarios_have_no_plan() {
    let long = "at 1ms heal; ".repeat(2_000);
    for (stage, text) in [
        (8, "servers 2"),
        (8, "servers 25"),
        (8, "election-timeout 10s..11s"),
        (8, "heartbeat 1ms"),
        (8, "latency 0ms"),
        (8, "duplicate 100%"),
        (8, "link 1 -> 2 duplicate 100%"),
        (8, "log 1: 1 1"),
        (8, "members 1 2 3"),
        (8, "client every 1ms"),
        (8, "rule one-vote off"),
        (8, "until 1000s"),
        (8, "at 100s settle all"),
        (8, "when leader crash leader"),
        (8, "at 1ms heal; then heal"),
        (8, "at 2ms heal; at 1ms heal"),
        (8, "at 1ms clock 1 rate 0%"),
        (8, "at 1ms pause all"),
        (8, "at 1ms read x stale"),
        (8, "at 1ms write y=1"),
        (8, "at 1ms settle"),
        (8, "at 1ms settle all; at 1ms crash all"),
        (8, "at 1ms settle all; at 1ms partition 1 2 | rest"),
        (8, "at 1ms settle all; at 1ms partition all | rest"),
        (8, "at 1ms settle all; at 2ms partition 1 | rest"),
        (
            8,
            "at 1ms settle all; at 1ms partition 1 | rest; at 1ms partition 2 | rest",
        ),
        (8, &long),
        (7, "at 1ms read x"),
        (6, "at 1ms crash 1"),
        (4, "at 1ms timeout 2"),
        (4, "at 1ms settle all; at 1ms partition 1 | rest"),
        (2, "at 1ms write x=1"),
    ] {
        let trial = shrunk(stage, text);
        let parsed = Scenario::parse(trial.shrunk.as_ref().unwrap());
        assert!(parsed.is_ok() || text == long, "{text}: {parsed:?}");
        assert!(trial.plan().is_none(), "{text}");
    }
}

#[test]
fn unknown_or_edited_hand_written_scenarios_have_no_plan() {
    let trial = |stage, key: &str, shrunk: Option<&str>| Trial {
        stage,
        origin: Origin::Scenario(key.to_owned()),
        shrunk: shrunk.map(str::to_owned),
    };
    assert!(trial(Stage::Reads, "figure-8", None).plan().is_some());
    assert!(trial(Stage::Repair, "figure-8", None).plan().is_none());
    assert!(trial(Stage::Reads, "figure-8", Some("")).plan().is_none());
    assert!(trial(Stage::Reads, "../figure-8", None).plan().is_none());
    assert!(shrunk(8, "\0 at").plan().is_none());
    assert!(serde_json::from_str::<Trial>(r#"{"stage":9,"origin":{"Seed":1}}"#).is_err());
}

#[test]
fn the_solution_passes_the_harshest_scenarios_that_have_a_plan() {
    let texts = [
        "servers 3; until 1s",
        "loss 100%; at 1s settle all",
        "latency 10s; at 200ms write x=1; at 1s settle all",
        "link all <-> all stragglers 100% 10s; at 1s settle all",
        "at 400ms write x=1; at 410ms crash all; at 5s settle all",
        "at 1ms cut all -> all; at 1ms read x; at 1s settle all; at 1s partition 5 | rest",
    ];

    let trials = texts.map(|text| shrunk(8, text));
    for (trial, outcome) in outcomes(Stage::Reads.solution(), trials) {
        assert_eq!(outcome.failure, None, "{trial:?}");
        assert_eq!(outcome.verdict, Verdict::Passed, "{trial:?}");
    }
}
