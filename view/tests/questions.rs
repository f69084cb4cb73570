//! Tests the ranking of the "Why?" questions that the playground suggests when the user selects
//! something in the cluster. Each case checks the top two suggestions.

use std::sync::Arc;

use raftworks_sim::{Run, Scenario, ServerId, Time};
use raftworks_view::explain::why;
use raftworks_view::explain::why::questions;
use raftworks_view::selection::Selection;

/// Scenario steps for five servers, time in milliseconds, selection, and expected questions.
type Case = (&'static str, u64, Selection, &'static [&'static str]);

const THREE_CRASH: &str = "at 1s crash 1\nat 1s crash 3\nat 1s crash 4\nat 1s write x = 9";

const CASES: &[Case] = &[
    ("", 1000, server(2), &["did server 2 start an election?"]),
    ("", 1000, server(1), &["did server 2 start an election?"]),
    ("at 1s crash 1", 1001, server(1), &["is server 1 down?"]),
    ("at 1s crash 1\nat 1100ms restart 1", 1101, server(1), &[]),
    (
        THREE_CRASH,
        1300,
        server(2),
        &["is nothing happening?", "did server 2 start an election?"],
    ),
    (
        THREE_CRASH,
        1300,
        Selection::Nothing,
        &["is nothing happening?", "is your client still waiting?"],
    ),
    (
        "at 1s partition leader | rest\nat 2s heal",
        2100,
        server(2),
        &["did server 2 step down?", "did server 2 start an election?"],
    ),
    (
        "at 1s read x",
        1100,
        Selection::Client(0),
        &["did your client read this value?"],
    ),
];

const fn server(id: u64) -> Selection {
    Selection::Server(ServerId(id))
}

#[test]
fn most_relevant_questions_come_first() {
    for &(steps, at_ms, selection, expected) in CASES {
        let scenario = Scenario::parse(&format!("servers 5\n{steps}\n"));
        let scenario = scenario.unwrap_or_else(|error| panic!("{steps}: {error}"));
        let seed = scenario.seed;
        let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
        run.seek_time(Time(at_ms * 1000));
        let actual = questions(&run, selection).into_iter().take(2);
        let actual: Vec<String> = actual.map(why::question_text).collect();
        assert_eq!(actual, expected, "{steps:?}, {selection:?}");
    }
}
