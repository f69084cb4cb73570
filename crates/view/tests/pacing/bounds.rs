//! Checks the pacer's promises in all kinds of runs: words can be read, waits are short, and the run
//! itself is unchanged.

use std::fs;
use std::path::{Path, PathBuf};

use raftworks_builtin_scenarios::{ATTACKS, CHALLENGES, CHAPTERS, CRDT, EXAMPLES, RULES};
use raftworks_scenario::Scenario;
use raftworks_scenario::recording::Recording;
use raftworks_view::recording::examples;
use raftworks_view::timeline::{Plan, Position, Stop};

use super::film::{EPSILON_MS, Film, ms, new_run};
use crate::claims::runs::{Rng, generate};

const MIN_MESSAGE_MS: f64 = 1_000.0;
const MIN_LABEL_MS: f64 = 1_200.0;
const MAX_WAIT_MS: f64 = 2_500.0;
/// Number of events after which a generated run is cut short, to keep the tests quick.
const MAX_GENERATED_EVENTS: u64 = 1_500;

/// Plays `scenario` at 1×, checks the bounds, and returns how many labels and messages it has timed.
fn check(name: &str, scenario: Scenario, max_events: u64) -> usize {
    let plan = Plan::to(Stop::End(Position::at(scenario.until)));
    let mut unpaced = new_run(scenario.clone());
    let mut film = Film::new(new_run(scenario), ms(0));
    film.play(plan, |film| film.run.moment() >= max_events);
    println!(
        "{name}: {:.1} s, {:.1} s held, {} events",
        film.elapsed_ms / 1e3,
        film.held_ms / 1e3,
        film.run.moment()
    );

    for seen in film
        .messages
        .past
        .iter()
        .filter(|seen| seen.ended_on_delivery)
    {
        assert!(
            seen.shown_ms > MIN_MESSAGE_MS - EPSILON_MS,
            "{name}: {seen:?}"
        );
    }
    for seen in &film.labels.past {
        assert!(
            seen.shown_ms > MIN_LABEL_MS - EPSILON_MS,
            "{name}: {seen:?}"
        );
    }

    let wait_ms = film.longest_wait_ms;
    assert!(wait_ms <= MAX_WAIT_MS, "{name}: a wait of {wait_ms} ms");

    unpaced.seek(film.run.moment());
    assert_eq!(
        film.run.world().digest(),
        unpaced.world().digest(),
        "{name}"
    );
    film.messages.past.len() + film.labels.past.len()
}

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

#[test]
fn article_figures_can_be_read() {
    let mut timed = 0;
    for path in crate::files::files_in(&repository().join("static/article"), "raft") {
        let scenario = Scenario::parse(&fs::read_to_string(&path).unwrap()).unwrap();
        timed += check(&path.to_string_lossy(), scenario, u64::MAX);
    }
    assert!(timed > 100, "{timed}");
}

#[test]
fn recordings_can_be_read() {
    for example in examples::EXAMPLES {
        let text = fs::read_to_string(repository().join("docs").join(example.path())).unwrap();
        let scenario = Recording::parse(&text).unwrap().scenario();
        assert!(check(example.key, Scenario::clone(&scenario), u64::MAX) > 0);
    }
}

#[test]
fn extreme_settings_can_be_read() {
    let table = [
        "latency 0ms\ndisk 0ms",
        "latency 0ms..1ms",
        "latency 1us",
        "latency 60s",
        "heartbeat 1us",
        "heartbeat 100s\nelection-timeout 1000s..2000s",
        "loss 100%",
        "duplicate 100%",
        "servers 1",
        "servers 25",
        "client every 1ms",
        "at 0s crash all",
        "at 0s clock all rate 0%",
        "at 0s slow all 30ms",
        "at 300ms pause followers",
        "at 300ms clog all -> all",
        "at 1ms every 1ms timeout 1",
    ];

    for lines in table {
        let text = format!("{lines}\nuntil 3000s\nat 400ms write x=1\nat 500ms crash leader\n");
        let scenario = Scenario::parse(&text).unwrap_or_else(|error| panic!("{lines}: {error}"));
        check(lines, scenario, MAX_GENERATED_EVENTS);
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn random_scenarios_can_be_read() {
        let mut timed = 0;
        for seed in 0..200 {
            let (scenario, until) = generate(seed, &mut Rng::new(seed));
            let scenario = Scenario {
                seed,
                until,
                ..scenario
            };
            timed += check(&format!("seed {seed}"), scenario, MAX_GENERATED_EVENTS);
        }
        assert!(timed > 4_000, "{timed}");
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn built_in_scenarios_can_be_read() {
        let mut timed = 0;
        for folder in [EXAMPLES, CHAPTERS, CHALLENGES, RULES, ATTACKS, CRDT] {
            for name in folder.names() {
                let mut scenario = Scenario::parse(folder.get(name).unwrap()).unwrap();
                scenario.until = scenario.until.min(crate::BUILT_IN_LIMIT);
                timed += check(name, scenario, u64::MAX);
            }
        }
        assert!(timed > 4_000, "{timed}");
    }
}
