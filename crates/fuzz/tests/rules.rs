//! Tests that every Raft rule is necessary: a run with the rule disabled violates a property or
//! stops making progress, and the same run with the rule enabled passes.
//!
//! `scenarios/rules/` has one scenario per rule, named after it and containing `rule NAME off`. The
//! control is the same scenario without that line. The expected failures come from the tables in
//! `docs/rules.md`.

use std::path::PathBuf;
use std::sync::Arc;

use raftworks_fuzz::{SwarmProfile, swarm};
use raftworks_scenario::{ExpectationChecker, ExpectationResult, Run, Scenario, ScenarioWorld};
use raftworks_sim::Rule;

/// The result of running a scenario to its end.
struct RunResult {
    /// Names of the violated properties, in order of violation.
    violated: Vec<&'static str>,
    verdicts: Vec<ExpectationResult>,
    abort_reason: Option<String>,
}

impl RunResult {
    fn failed_expectations(&self) -> Vec<String> {
        self.verdicts
            .iter()
            .filter(|verdict| !verdict.holds)
            .map(|verdict| verdict.text.clone())
            .collect()
    }
}

fn run_to_the_end(scenario: Scenario) -> RunResult {
    let scenario = Arc::new(scenario);

    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    let mut checker = ExpectationChecker::new(Arc::clone(&scenario));
    checker.observe(run.world());
    while run.next_event_by(scenario.until).is_some() {
        checker.observe(run.world());
    }

    let world = run.world();
    RunResult {
        violated: world
            .violations()
            .iter()
            .map(|violation| violation.property.name())
            .collect(),
        abort_reason: world.abort_reason().map(ToString::to_string),
        verdicts: checker.finish(world),
    }
}

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../scenarios/rules")
}

fn text_for(rule: Rule) -> String {
    let path = folder().join(rule.name()).with_extension("raft");
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns the scenario for `rule` with the rule disabled, and the control with it enabled.
fn scenario_and_control(rule: Rule) -> (Scenario, Scenario) {
    let text = text_for(rule);
    let line = format!("rule {} off", rule.name());
    assert!(text.lines().any(|other| other == line), "{}", rule.name());

    let parse = |text: &str| {
        Scenario::parse(text).unwrap_or_else(|error| panic!("{}: {error}", rule.name()))
    };
    (parse(&text), parse(&text.replace(&line, "")))
}

/// A row of the rule tables: the rule, the first property that fails without it, and a later one.
struct RuleRow {
    rule: Rule,
    first: String,
    then: String,
}

/// Parses the tables in `docs/rules.md`.
fn rows() -> Vec<RuleRow> {
    let document = include_str!("../../../docs/rules.md");
    document
        .lines()
        .filter(|line| line.starts_with("| `"))
        .map(parse_row)
        .collect()
}

fn parse_row(line: &str) -> RuleRow {
    let cells: Vec<&str> = line.split('|').map(str::trim).collect();
    let name = cells[1].trim_matches('`');
    let rule = Rule::find(name).unwrap_or_else(|| panic!("no rule is called {name}"));
    assert!(
        cells.len() == 8 && cells[1..7].iter().all(|cell| !cell.is_empty()),
        "{line}"
    );

    RuleRow {
        rule,
        first: cells[4].to_owned(),
        then: cells[5].to_owned(),
    }
}

#[test]
fn every_rule_is_documented_once_and_in_order() {
    let documented: Vec<Rule> = rows().iter().map(|row| row.rule).collect();
    assert_eq!(documented, Rule::all());
}

/// Runs a rule's scenario and its control, and returns any differences from the documented outcome.
fn discrepancies(row: &RuleRow) -> Vec<String> {
    let (scenario, control) = scenario_and_control(row.rule);
    let without = run_to_the_end(scenario);
    let with = run_to_the_end(control);

    let mut errors = Vec::new();
    let mut require = |condition: bool, message: String| {
        if !condition {
            errors.push(format!("{}: {message}", row.rule.name()));
        }
    };

    require(
        with.violated.is_empty(),
        format!("with the rule: {:?}", with.violated),
    );
    require(
        with.abort_reason.is_none(),
        format!("with the rule: {:?}", with.abort_reason),
    );
    let missed = with.failed_expectations();
    require(
        missed.is_empty(),
        format!("with the rule, these fail: {missed:?}"),
    );

    let violated = &without.violated;
    if row.first == "*liveness*" {
        let missed = without.failed_expectations();
        require(
            !missed.is_empty(),
            "without the rule, every expectation still holds".to_owned(),
        );
        require(
            violated.is_empty(),
            format!("without the rule: {violated:?}"),
        );
    } else {
        let first = violated.first() == Some(&&*row.first);
        let then = row.then == "\u{2014}" || violated.contains(&&*row.then);
        require(first && then, format!("without the rule: {violated:?}"));
    }
    errors
}

#[test]
fn disabling_each_rule_causes_the_documented_failure() {
    let errors: Vec<String> = rows().iter().flat_map(discrepancies).collect();
    assert!(errors.is_empty(), "{}", errors.join("\n"));
}

/// A server with rules disabled may misbehave, but it must not panic, even if the run continues
/// past the first violation.
///
/// To try more seeds, run `RULES_SEEDS=500 cargo test -p raftworks-fuzz rules::disabled_rules`.
#[test]
fn disabled_rules_never_cause_a_panic() {
    let seeds = std::env::var("RULES_SEEDS")
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or(2_u64);
    let profile = SwarmProfile {
        chaos_us: 3_000_000,
        ..SwarmProfile::default()
    };

    // Disable each rule alone, and then all of them at once.
    let all = Rule::all();
    let rule_sets = all.iter().map(std::slice::from_ref).chain([&all[..]]);
    for (disabled, index) in rule_sets.zip(0_u64..) {
        for seed in (0..seeds).map(|seed| index + 100 * seed) {
            let mut scenario = swarm::scenario(seed, &profile);
            for &rule in disabled {
                scenario.cluster.options.rules.set_enabled(rule, false);
            }

            let run = || {
                let until = scenario.until;
                let mut world = ScenarioWorld::new(Arc::new(scenario), seed);
                while world.now() < until && world.events() < 60_000 && world.step().is_some() {}
                world.events()
            };
            let events = std::panic::catch_unwind(run);
            assert!(
                events.is_ok_and(|count| count > 0),
                "seed {seed}, without {disabled:?}"
            );
        }
    }
}

/// Raft does not tolerate Byzantine servers. With three servers, one that votes twice can elect two
/// leaders. With four, any two majorities share two servers, so one is not enough.
#[test]
fn one_double_voter_breaks_election_safety_with_three_servers_but_not_four() {
    let text = |servers: u64| {
        format!(
            "servers {servers}\nserver 3 rule one-vote off\nlatency 10ms\ndisk 1ms\nuntil 1s\n\
             election-timeout 10s..11s\nat 0s cut 1 -> 2\nat 0s cut 2 -> 1\n\
             at 10ms timeout 1\nat 10ms timeout 2\n"
        )
    };
    let violated = |servers: u64| {
        let scenario = Scenario::parse(&text(servers)).expect("a scenario");
        run_to_the_end(scenario).violated
    };

    assert!(
        violated(3).contains(&"Election Safety"),
        "{:?}",
        violated(3)
    );
    assert!(!violated(4).contains(&"Election Safety"));

    let honest = text(3).replace("server 3 rule one-vote off\n", "");
    let honest = Scenario::parse(&honest).expect("a scenario");
    assert!(run_to_the_end(honest).violated.is_empty());
}
