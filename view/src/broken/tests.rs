//! Tests that the example scenario of each rule yields a correct counterexample.

use std::sync::Arc;

use super::*;
use crate::i18n::{self, LANGUAGES, Language};
use crate::rules::example;
use crate::run_of;
use raftworks_sim::{Action, Scenario, Setting, Time};

/// Runs the example scenario of `rule` to its end.
fn played(rule: Rule) -> Run {
    let scenario = Arc::new(Scenario::parse(example(rule)).unwrap());
    let (seed, until) = (scenario.seed, scenario.until);
    let mut run = Run::new(scenario, seed).with_outline();
    run.seek_time(until);
    run
}

#[test]
fn the_example_of_each_rule_tells_its_story_in_every_language() {
    for rule in Rule::all() {
        let run = played(rule);
        let name = rule.name();
        for language in LANGUAGES {
            i18n::set_language(language);
            let story = broken(&run).unwrap_or_else(|| panic!("{name}: no story"));
            let count = story.steps.len();
            assert!((2..=7).contains(&count), "{name}: {count} steps");
            assert!(story.steps.is_sorted_by_key(|step| step.event), "{name}");
            let guilty = story.steps.iter().filter(|step| step.says_no.is_some());
            assert_eq!(guilty.count(), 1, "{name}");
            assert_eq!(story.steps.last().map(|step| step.event), failure(&run));
            assert!(!story.wrong.is_empty(), "{name}: nobody is marked");
            let sentences = story.steps.iter().map(|step| &step.sentence);
            for text in sentences.chain([&story.headline, &story.more]) {
                assert!(text.ends_with('.') && !text.contains(['{', '}']), "{text}");
            }
        }
        i18n::set_language(Language::English);
    }
}

/// Enabling the rule just before the decisive step prevents the failure. Enabling it just after
/// does not.
#[test]
fn in_the_guilty_step_the_rule_would_have_decided_otherwise() {
    let mut tried = 0;
    for rule in Rule::all() {
        let run = played(rule);
        let Some(found) = failure::found(&run) else {
            continue;
        };
        let story = broken(&run).unwrap();
        let guilty = story.steps.iter().find(|step| step.says_no.is_some());
        let guilty = guilty.unwrap().event;
        let is_harmed = |back_at: u64| {
            let mut run = run.fork();
            run.seek(back_at);
            let now = run.world().now();
            run.act(now, Action::Switch(Setting::Rule(rule, true)));
            run.seek_time(Time(found.time.0 + 500_000));
            let mut all = run.world().violations().iter();
            all.any(|violation| violation.property == found.property)
        };
        assert!(!is_harmed(guilty), "{}: {guilty} is too late", rule.name());
        assert!(is_harmed(guilty + 1), "{}: {guilty} is early", rule.name());
        tried += 1;
    }
    assert!(tried >= 50, "{tried} rules");
}

#[test]
fn time_stops_at_the_harm_and_not_at_the_first_property_that_fails() {
    let rule = Rule::find("one-vote").unwrap();
    let run = played(rule);
    let first = run.world().violations()[0].event;
    let failure = failure(&run).unwrap();
    assert!(first < failure, "two votes come before two leaders");
    // The failure is found before the run has been simulated that far.
    let mut early = Run::new(Arc::clone(run.scenario()), run.seed()).with_outline();
    early.seek(first + 1);
    assert_eq!(super::failure(&early), Some(failure));
    assert_eq!(broken(&early), broken(&run));
}

#[test]
fn what_does_no_harm_stops_nothing() {
    assert_eq!(broken(&run_of("servers 3\n", 1_000_000)), None);
    // Votes are not persisted, but no server crashes.
    let run = run_of("servers 3\nrule save-vote off\n", 1_000_000);
    assert!(!run.world().violations().is_empty());
    assert_eq!(failure(&run), None);
}

#[test]
fn what_fails_with_every_rule_kept_is_told_too() {
    // Initial logs that no correct Raft execution can produce.
    let run = run_of("servers 3\nlog 1: 1 2\nlog 2: 2 2\n", 0);
    let story = broken(&run).unwrap();
    assert_eq!(story.headline, "Two servers disagree about entry 1.");
    let first = &story.steps[0];
    assert!(
        first.sentence.contains("earlier entries differ"),
        "{first:?}"
    );
    assert!(first.says_no.is_some(), "{first:?}");
}
