//! Tests that the example scenario of each rule yields a correct counterexample.

use std::sync::Arc;

use raftworks_check::ViolationDetail;
use raftworks_scenario::Scenario;
use raftworks_sim::{Action, MessageKind, Setting, Time};

use super::*;
use crate::run_of;
use crate::scenarios::rule_examples::example;

fn run_example(rule: Rule) -> Run {
    let until = Scenario::parse(example(rule)).unwrap().until;
    crate::run_of(example(rule), until.0)
}

#[test]
fn every_rule_example_has_a_counterexample() {
    for rule in Rule::all() {
        let run = run_example(rule);
        let name = rule.name();
        let counterexample =
            find_counterexample(&run).unwrap_or_else(|| panic!("{name}: no counterexample"));
        assert_eq!(counterexample.further_assumptions().next(), None, "{name}");

        let count = counterexample.steps.len();
        // The failure may get an extra step if its event is also the decisive one.
        let max_steps = MAX_STEPS_WITH_CULPRIT + 1;
        assert!((2..=max_steps).contains(&count), "{name}: {count} steps");
        assert!(
            counterexample.steps.is_sorted_by_key(|step| step.event),
            "{name}"
        );

        let decisive_step = counterexample
            .steps
            .iter()
            .filter(|step| step.objection.is_some());
        assert_eq!(decisive_step.count(), 1, "{name}");
        assert_eq!(
            counterexample.steps.last().map(|step| step.event),
            failure_event(&run)
        );

        let decisive = counterexample
            .steps
            .iter()
            .find(|step| step.objection.is_some());
        let marks = counterexample.highlights_at(decisive.unwrap().event + 1);
        assert!(
            !marks.unwrap().servers.is_empty(),
            "{name}: no server is marked"
        );

        let sentences = counterexample.steps.iter().map(|step| &step.sentence);
        for text in sentences.chain([&counterexample.headline, &counterexample.details]) {
            assert!(text.ends_with('.') && !text.contains(['{', '}']), "{text}");
        }
    }
}

/// Enabling the rule just before the decisive step prevents the failure. Enabling it just after
/// does not.
#[test]
fn decisive_step_is_the_last_chance_to_enable_the_rule() {
    let mut tried = 0;
    for rule in Rule::all() {
        let run = run_example(rule);
        let Some(failure) = failure::failing_violation(&run) else {
            continue;
        };
        let counterexample = find_counterexample(&run).unwrap();
        let decisive_step = counterexample
            .steps
            .iter()
            .find(|step| step.objection.is_some())
            .unwrap()
            .event;

        let is_violated = |enable_at: u64| {
            let mut run = run.fork();
            run.seek(enable_at);
            let now = run.world().now();
            run.act(now, Action::Switch(Setting::Rule(rule, true)));
            run.seek_time(Time(failure.time.0 + decisive::GRACE_PERIOD_US));
            run.world()
                .violations()
                .iter()
                .any(|violation| violation.property == failure.property)
        };

        assert!(
            !is_violated(decisive_step),
            "{}: {decisive_step} is too late",
            rule.name()
        );
        assert!(
            is_violated(decisive_step + 1),
            "{}: {decisive_step} is early",
            rule.name()
        );
        tried += 1;
    }
    // The loop skips the rules that only stall the cluster, which must remain the exception.
    assert!(tried >= 50, "{tried} rules");
}

#[test]
fn failure_is_the_harmful_violation_not_the_first_one() {
    let rule = Rule::find("one-vote").unwrap();
    let run = run_example(rule);
    let first = run.world().violations()[0].event;
    let failure = failure_event(&run).unwrap();
    assert!(first < failure, "two votes come before two leaders");

    // The failure is found before the run has been simulated that far.
    let mut early = Run::new(Arc::clone(run.scenario()), run.seed()).with_event_index();
    early.seek(first + 1);
    assert_eq!(super::failure_event(&early), Some(failure));
    assert_eq!(find_counterexample(&early), find_counterexample(&run));
}

#[test]
fn harmless_violations_are_not_failures() {
    assert_eq!(find_counterexample(&run_of("servers 3\n", 1_000_000)), None);
    // Votes are not persisted, but no server crashes.
    let run = run_of("servers 3\nrule save-vote off\n", 1_000_000);
    assert!(!run.world().violations().is_empty());
    assert_eq!(failure_event(&run), None);
}

#[test]
fn violation_with_all_rules_enabled_has_a_counterexample() {
    // Initial logs that no correct Raft execution can produce.
    let run = run_of(
        "servers 3\nlog 1: 1 2\nlog 2: 2 2\nexpect violates log-matching by 1ms\n",
        0,
    );
    let counterexample = find_counterexample(&run).unwrap();
    assert_eq!(counterexample.headline, "Two entries applied at index 1.");
    let first = &counterexample.steps[0];
    assert!(
        first.sentence.contains("an earlier one differs"),
        "{first:?}"
    );
    assert!(first.objection.is_some(), "{first:?}");
}

#[test]
fn marks_describe_the_state_that_is_shown() {
    let run = run_example(Rule::find("timer-after-append").unwrap());
    let counterexample = find_counterexample(&run).unwrap();
    let end = counterexample.failed_at() + 1;
    assert_eq!(
        counterexample.highlights_at(end),
        Some(&Highlights::default())
    );
    assert_eq!(counterexample.highlights_at(end + 1), None);

    let decisive = counterexample
        .steps
        .iter()
        .find(|step| step.objection.is_some());
    let moment = decisive.unwrap().event + 1;
    let marks = counterexample.highlights_at(moment).unwrap();
    let world = run.world_at(moment);
    let arrow = &marks.arrows[0];
    assert_eq!(
        (world.leader(), arrow.to),
        (Some(arrow.from), marks.servers[0].0)
    );

    // Both leaders and both votes belong to one term, so they share a picture.
    let counterexample =
        find_counterexample(&run_example(Rule::find("one-vote").unwrap())).unwrap();
    let marks = counterexample
        .highlights_at(counterexample.failed_at() + 1)
        .unwrap();
    assert_eq!(marks.servers.len(), 3, "two leaders and the double voter");
    assert_eq!(marks.arrows.len(), 2, "two votes");
}

/// A reader who follows the steps must never believe that a running server is down.
#[test]
fn steps_mention_the_restart_of_every_server_that_they_crash() {
    let mut mentioned = 0;
    for rule in Rule::all() {
        let run = run_example(rule);
        let mut believed_down: Vec<ServerId> = Vec::new();
        for step in find_counterexample(&run).unwrap().steps {
            let [before, after] = [step.event, step.event + 1].map(|number| run.world_at(number));
            for (before, after) in before.hosts().iter().zip(after.hosts()) {
                let id = after.id();
                let is_believed_down = believed_down.contains(&id);
                assert!(
                    !(is_believed_down && before.is_up()),
                    "{}: {step:?}",
                    rule.name()
                );
                // The decisive step describes the broken rule instead of its event.
                let is_restart = !before.is_up() && after.is_up() && step.objection.is_none();
                if is_restart || step.sentence.contains(&format!("S{id} restarts")) {
                    believed_down.retain(|other| *other != id);
                    mentioned += usize::from(!after.is_up());
                } else if before.is_up() && !after.is_up() {
                    believed_down.push(id);
                }
            }
        }
    }
    assert!(mentioned > 0);
}

#[test]
fn marks_are_drawn_only_at_their_step_and_match_its_state() {
    for rule in Rule::all() {
        let run = run_example(rule);
        let counterexample = find_counterexample(&run).unwrap();
        for (event, marks) in &counterexample.highlights {
            let step = counterexample.step_at(event + 1).unwrap();
            assert_eq!(counterexample.steps[step].event, *event);
            let world = run.world_at(event + 1);
            let append = describe::message_name(MessageKind::AppendEntries);
            // A message that arrives at this very step may be from a leader that is gone by now.
            let is_earlier = counterexample.steps[step].objection.is_none();
            for arrow in marks
                .arrows
                .iter()
                .filter(|arrow| is_earlier && arrow.label == append)
            {
                assert!(
                    world.host(arrow.from).unwrap().is_leader(),
                    "{}",
                    rule.name()
                );
            }
        }
    }
}

/// Returns the example of one of `rules`, with all of them disabled. One disabled rule can mask the
/// failure of another, so not every example still fails.
fn failing_example(rules: &[Rule]) -> Scenario {
    let mut examples = rules.iter().rev().map(|rule| {
        let mut scenario = Scenario::parse(example(*rule)).unwrap();
        for rule in rules {
            scenario.cluster.set(Setting::Rule(*rule, false));
        }
        scenario
    });
    let fails = |scenario: &Scenario| {
        failure_event(&run_of(&scenario.to_string(), scenario.until.0)).is_some()
    };
    examples.find(fails).unwrap_or_else(|| panic!("{rules:?}"))
}

#[test]
fn two_disabled_rules_have_a_counterexample_that_blames_one_of_them() {
    for pair in Rule::all().windows(2) {
        let scenario = Arc::new(failing_example(pair));
        let mut run = Run::new(Arc::clone(&scenario), scenario.seed).with_event_index();
        run.seek_time(scenario.until);
        assert_eq!(run.world().disabled_rules().len(), 2);
        let details = find_counterexample(&run)
            .unwrap_or_else(|| panic!("{pair:?}"))
            .details;

        // Enabling the rule that is blamed prevents the failure, although the other one stays off.
        let property = failure::failing_violation(&run).map(|violation| violation.property);
        for &rule in pair
            .iter()
            .filter(|rule| details.contains(&disabled_rule_text(**rule)))
        {
            let mut repaired = Scenario::clone(&scenario);
            repaired.cluster.set(Setting::Rule(rule, true));
            let repaired = run_of(&repaired.to_string(), scenario.until.0);
            let mut violations = repaired.world().violations().iter();
            let failed_at = run.world_at(failure_event(&run).unwrap() + 1).now();
            assert!(
                !violations
                    .any(|violation| Some(violation.property) == property
                        && violation.time <= failed_at),
                "{pair:?}"
            );
        }
    }
}

#[test]
fn an_example_is_recognized_by_its_content_and_not_by_its_title() {
    let rule = Rule::find("one-vote").unwrap();
    for (old, new, expected) in [
        ("A double vote", "My own vote", Some(rule)),
        ("latency 10ms", "latency 11ms", None),
        ("at 10ms timeout 3", "at 11ms timeout 3", None),
    ] {
        assert!(example(rule).contains(old), "{old}");
        let run = run_of(&example(rule).replace(old, new), 1_000_000);
        assert_eq!(decisive::demonstrated_rule(&run), expected, "{new}");
    }
}

#[test]
fn outside_its_example_a_disabled_rule_is_named_but_no_step_is_blamed_on_it() {
    let text = example(Rule::find("one-vote").unwrap()).replace("latency 10ms", "latency 11ms");
    let counterexample = find_counterexample(&run_of(&text, 1_000_000)).unwrap();

    let named = counterexample
        .assumptions
        .iter()
        .map(BrokenAssumption::text);
    assert_eq!(
        named.collect::<Vec<_>>(),
        ["This rule is disabled: a server votes for at most one candidate per term."]
    );

    let objections: Vec<String> = counterexample
        .steps
        .into_iter()
        .filter_map(|step| step.objection)
        .collect();
    assert!(
        matches!(&objections[..], [text] if text.contains("no longer holds")),
        "{objections:?}"
    );
}

/// Returns the counterexample of a run of three seconds. `lines` are separated by `;`.
fn counterexample_of(lines: &str) -> Counterexample {
    find_counterexample(&run_of(&lines.replace("; ", "\n"), 3_000_000)).unwrap()
}

#[test]
fn lost_data_is_named_and_the_election_is_not_called_wrong() {
    let wiped = "at 500ms write x=1; at 1s wipe 2 3; at 1100ms crash 1; at 1200ms restart 2 3";
    let lying = "at 400ms disk 1 2 lying; at 400ms crash 3; at 500ms write x=1; at 1s crash 1 2; \
                 at 1100ms restart down";
    for (faults, expected) in [
        (wiped, "The disks of S2 and S3 were wiped."),
        (lying, "The disks of S1 and S2 ignored fsync."),
    ] {
        let counterexample = counterexample_of(&format!("servers 3; at 10ms timeout 1; {faults}"));
        let texts: Vec<String> = counterexample
            .assumptions
            .iter()
            .map(BrokenAssumption::text)
            .collect();
        assert_eq!(texts, [format!("Broken assumption: {expected}")]);
        for step in &counterexample.steps {
            let objection = step.objection.as_deref();
            let is_neutral = objection.is_none_or(|text| text.contains("no longer holds"));
            assert!(is_neutral, "{step:?}");
        }

        let mut arrows = counterexample
            .highlights
            .iter()
            .flat_map(|(_, marks)| &marks.arrows);
        assert!(arrows.all(|arrow| !arrow.is_faulty), "{expected}");
    }
}

#[test]
fn every_kind_of_broken_assumption_is_named() {
    let text = "servers 3\noption lease drift 1%\nat 10ms timeout 1\nat 400ms clock 2 rate 50%\n\
                at 500ms forge append from 1 to 2 in term 9\nat 600ms force members 3 on 3\n\
                at 700ms switch rule one-vote off\n";
    let texts = |text: &str| -> Vec<String> {
        let run = run_of(text, 800_000);
        let assumptions = broken_assumptions(&run, run.moment() - 1);
        assumptions.iter().map(BrokenAssumption::text).collect()
    };
    let expected = [
        "Broken assumption: The clock of S2 exceeded the drift bound of lease reads.",
        "Broken assumption: An attacker tampered with messages.",
        "Broken assumption: A configuration was forced on S3.",
        "This rule is disabled: a server votes for at most one candidate per term.",
    ];
    assert_eq!(texts(text), expected);
    // Without leases, Raft assumes nothing about clocks.
    let without_leases = text.replace("option lease drift 1%\n", "");
    assert_eq!(texts(&without_leases), expected[1..]);
}

#[test]
fn only_messages_that_pass_the_protection_break_an_assumption() {
    let tampered = "An attacker tampered with messages.";
    let held = "An attacker held the keys of S1, and sent false messages in its name.";
    let both = "An attacker held the keys of S1 and S3, and sent false messages in their names.";
    let posed = "An attacker posed as an administrator and requested a membership change.";

    let forge = "forge append from 1 3 to 2";
    let alter = "alter append from 1 to 2 in term 9";
    let replay = "tap 1 -> 2; after 100ms replay append from 1 to 2";
    let cases: [(&str, String, &[&str]); 13] = [
        ("off", forge.into(), &[tampered]),
        ("mac", forge.into(), &[]),
        ("encryption", "steal-keys 1".into(), &[]),
        ("encryption", format!("steal-keys 1; {forge}"), &[held]),
        ("encryption", format!("steal-keys 1 3; {forge}"), &[both]),
        ("encryption", format!("steal-keys 1; {alter}"), &[held]),
        ("off", format!("steal-keys 1; {forge}"), &[held, tampered]),
        (
            "mac",
            format!("steal-keys 1; rotate-keys; {forge}"),
            &[held],
        ),
        (
            "mac",
            format!("steal-keys 1; rotate-keys; after 150ms {forge}"),
            &[],
        ),
        (
            "mac",
            format!("{alter}; after 100ms switch protection off"),
            &[tampered],
        ),
        ("mac", format!("steal-keys 1; {replay}"), &[tampered]),
        ("anti-replay", replay.into(), &[]),
        ("encryption", "forge remove 3".into(), &[posed]),
    ];

    for (protection, steps, expected) in cases {
        let text = format!(
            "servers 3\nlatency 5ms\nelection-timeout 2s..3s\noption protection {protection}\n\
             at 10ms timeout 1\nat 400ms {}\n",
            steps.replace("; ", "\nthen ")
        );
        let run = run_of(&text, 800_000);
        let found: Vec<String> = broken_assumptions(&run, run.moment() - 1)
            .iter()
            .map(|broken| broken.text().replace("Broken assumption: ", ""))
            .collect();
        assert_eq!(found, expected, "{text}");
    }
}

#[test]
fn a_rejected_forgery_is_not_blamed_for_a_violation() {
    let text = "servers 3\nlatency 5ms\noption protection mac\nat 10ms timeout 1\n\
                at 400ms steal-keys 1\nthen alter append from 1 to 2 entry x=2\n\
                then write x=1 to 1\nthen after 1ms forge append from 3 to 2\n";
    let found = find_counterexample(&run_of(text, 800_000)).unwrap();
    let blamed = found.steps.iter().find(|step| step.objection.is_some());
    assert_eq!(
        blamed.unwrap().sentence,
        "An attacker starts tampering with messages from S1 to S2."
    );
}

#[test]
fn the_votes_of_an_attacker_are_drawn() {
    for (attack, expected) in [
        ("double-vote", "forged vote"),
        ("forge-votes", "forged vote"),
        ("redirect-vote", "redirected vote"),
    ] {
        let text = raftworks_builtin_scenarios::ATTACKS.get(attack).unwrap();
        let run = run_of(text, 1_000_000);
        let found = find_counterexample(&run).unwrap();
        let marks = found.highlights_at(found.failed_at() + 1).unwrap();

        let mut red = marks
            .arrows
            .iter()
            .filter(|arrow| arrow.is_faulty)
            .peekable();
        assert!(
            red.peek().is_some() && red.all(|arrow| arrow.label == expected),
            "{marks:?}"
        );
        // With its own vote, each leader has a majority in the picture.
        let servers = run.world().hosts().len();
        for leader in [1, 2].map(ServerId) {
            let votes = marks
                .arrows
                .iter()
                .filter(|arrow| arrow.to == leader)
                .count();
            assert!(2 * (votes + 1) > servers, "{attack}: {marks:?}");
        }
    }
}

#[test]
fn stale_read_shows_the_isolation_and_both_writes() {
    let text = crate::scenarios::rule_examples::example(Rule::find("confirm-reads").unwrap());
    let found = find_counterexample(&crate::run_of(text, 2_000_000)).unwrap();
    let steps: Vec<&str> = found.steps.iter().map(|step| &*step.sentence).collect();
    for expected in [
        "write x = 1 succeeded",
        "S1 is isolated",
        "write x = 2 succeeded",
    ] {
        assert!(
            steps.iter().any(|step| step.contains(expected)),
            "{steps:#?}"
        );
    }
}

#[test]
fn a_disagreement_names_both_servers_and_what_each_applied() {
    let mut tried = 0;
    for rule in Rule::all() {
        let mut run = run_example(rule);
        let detail = failure::failing_violation(&run).map(|violation| violation.detail);
        let Some(ViolationDetail::AppliedDifferently { index, .. }) = detail else {
            continue;
        };
        let found = find_counterexample(&run).unwrap();
        let (claim, _) = found.details.split_once(". ").unwrap();
        let (first, second) = claim.split_once(", but later ").unwrap();

        let mut facts = Vec::new();
        for moment in 0..=found.failed_at() + 1 {
            run.seek(moment);
            for host in run.world().hosts() {
                if host.node().last_applied() >= index
                    && let Some(entry) = host.node().log().get(index)
                {
                    let (id, term) = (host.id(), entry.term);
                    let mut value = describe::payload(&entry.payload);
                    // No client wrote the values of an initial log.
                    if value == format!("x = {index}.{term}") {
                        value = format!("entry {index}");
                    }
                    facts.push(format!("S{id} applied {value} (term {term})"));
                }
            }
        }
        let applied = |claim: &str| claim["S1".len()..].to_owned();
        let when = |claim: &str| facts.iter().position(|fact| fact == claim).expect(claim);
        assert!(
            when(first) < when(second) && applied(first) != applied(second),
            "{claim}"
        );
        tried += 1;
    }
    // Guard against a change that makes the loop skip the examples.
    assert!(tried >= 13, "{tried} rules");
}

#[test]
fn a_wrong_result_is_stated_with_its_values() {
    // Each case ends with the server that has x = 1 at the failure.
    for (rule, expected, server) in [
        ("confirm-reads", "x = 2 succeeded, and then read x = 1.", 1),
        (
            "step-down-is-no-failure",
            "x = 1 failed, and then read x = 1.",
            2,
        ),
        ("apply-once", "x = 1 was applied again at index 4.", 1),
    ] {
        let run = run_example(Rule::find(rule).unwrap());
        let found = find_counterexample(&run).unwrap();
        assert!(found.details.contains(expected), "{}", found.details);
        let world = run.world_at(found.failed_at() + 1);
        assert_eq!(
            world.hosts()[server - 1].store().get("x"),
            Some("1"),
            "{rule}"
        );
    }
}

#[test]
fn every_story_ends_on_what_went_wrong() {
    let mut endings = Vec::new();
    for rule in Rule::all() {
        let mut steps = find_counterexample(&run_example(rule)).unwrap().steps;
        let last = steps.pop().unwrap();
        assert_eq!(last.objection, None, "{}", rule.name());
        endings.push(format!("{}: {}\n", rule.name(), last.sentence));
    }
    expect_test::expect_file!["endings.txt"].assert_eq(&endings.concat());
}

#[test]
fn a_message_is_red_only_if_sending_or_accepting_it_broke_the_rule() {
    let mut red = Vec::new();
    for rule in Rule::all() {
        let highlights = find_counterexample(&run_example(rule)).unwrap().highlights;
        for arrow in highlights.iter().flat_map(|(_, marks)| &marks.arrows) {
            let CauseArrow {
                from,
                to,
                label,
                is_faulty,
            } = arrow;
            let line = format!("{}: {label} from S{from} to S{to}\n", rule.name());
            if *is_faulty && !red.contains(&line) {
                red.push(line);
            }
        }
    }
    expect_test::expect_file!["red_messages.txt"].assert_eq(&red.concat());
}
