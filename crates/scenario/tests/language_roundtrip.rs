//! Property tests for the scenario language: printing and formatting round-trip, no input makes the
//! parser panic, and every valid scenario runs safely.

use std::sync::Arc;

use proptest::prelude::*;
use raftworks_check::{Property, Violation};
use raftworks_scenario::{Run, RunAction, Scenario, format, parse_action, parse_run_action};
use raftworks_sim::{Action, Attack, EventKind, Fault, ServerOverride, Setting};

use crate::generate::{action, scenario, time};

/// Clears the source line numbers, which are not part of a scenario's meaning.
fn without_lines(mut scenario: Scenario) -> Scenario {
    for step in &mut scenario.steps {
        step.line = 0;
    }
    for expectation in &mut scenario.expectations {
        expectation.line = 0;
    }
    scenario
}

/// Adds irregular whitespace and comments to `text`, leaving quoted strings unchanged.
fn scramble_layout(text: &str, spaces: &[&str]) -> String {
    let mut spaces = spaces.iter().cycle();
    let mut space = || spaces.next().copied().unwrap_or(" ");

    let mut out = String::new();
    let mut quoted = false;
    let mut escaped = false;
    for c in text.chars() {
        quoted ^= c == '"' && !escaped;
        escaped = c == '\\' && !escaped;
        match c {
            ' ' if !quoted => out.push_str(space()),
            '=' | ':' if !quoted => {
                out.push_str(space());
                out.push(c);
                out.push_str(space());
            }
            '\n' if !quoted => out.push_str([" # = \"\n", "\n", "\n\n\n#a\n"][space().len() % 3]),
            c => out.push(c),
        }
    }
    out
}

/// Returns whether `action` can make a correct Raft implementation violate any safety property.
///
/// A replayed message is only a late duplicate, and a forged request for a membership change is
/// handled like a genuine one, so Raft must tolerate both.
fn breaks_fault_model(action: &Action) -> bool {
    match action {
        Action::Wipe(_)
        | Action::ForceMembers { .. }
        | Action::Attack(Attack::Redirect { .. } | Attack::Alter { .. } | Attack::Forge { .. }) => {
            true
        }
        Action::Fault(fault) => fault.is_outside_fault_model(),
        _ => false,
    }
}

/// Returns whether leases were enabled while servers could disagree on how long a lease lasts.
fn has_unsafe_leases(scenario: &Scenario, actions: &[Action]) -> bool {
    let options = &scenario.cluster.options;
    let mut has_leases = options.lease_drift_ppm.is_some();
    let affects_leases = |value: &ServerOverride| {
        matches!(
            value,
            ServerOverride::ElectionTimeout(_) | ServerOverride::Stickiness(_)
        )
    };
    let mut has_skew = options
        .overrides
        .iter()
        .any(|(_, value)| affects_leases(value));

    for action in actions {
        match action {
            Action::Switch(Setting::Lease(Some(_))) => has_leases = true,
            Action::Switch(Setting::Override(_, value)) => has_skew |= affects_leases(value),
            Action::Fault(Fault::Clock { .. }) => has_skew = true,
            _ => {}
        }
    }
    has_leases && has_skew
}

/// Returns the violations that no departure from Raft's assumptions explains. Only actions that
/// took effect count, and unsafe leases excuse only a violation of linearizability.
fn unexcused_violations<'a>(scenario: &Scenario, run: &'a Run) -> Vec<&'a Violation> {
    let violations = run.world().violations();
    if violations.is_empty() || !run.world().ever_disabled_rules().is_empty() {
        return Vec::new();
    }

    let actions: Vec<Action> = (0..run.moment())
        .filter_map(|number| match run.event_at(number)?.kind {
            EventKind::Acted {
                action,
                skipped: None,
                ..
            } => Some(action),
            _ => None,
        })
        .collect();
    if actions.iter().any(breaks_fault_model) {
        return Vec::new();
    }

    let allows_stale_reads = has_unsafe_leases(scenario, &actions);
    violations
        .iter()
        .filter(|violation| {
            !(allows_stale_reads && violation.property == Property::Linearizability)
        })
        .collect()
}

proptest! {
    #[test]
    fn formatting_preserves_meaning_and_is_idempotent(
        scenario in scenario(),
        spaces in prop::collection::vec(prop::sample::select(vec![" ", "  ", "\t ", "     "]), 1..9),
    ) {
        let text = scramble_layout(&scenario.to_string(), &spaces);
        let tidy = format(&text).map_err(|e| TestCaseError::fail(format!("{e}\n{text}")))?;
        let read = Scenario::parse(&tidy).map(without_lines);
        prop_assert_eq!(read, Ok(scenario), "{}", tidy);

        let comments = |text: &str| text.matches('#').count();
        prop_assert_eq!(comments(&tidy), comments(&text));
        prop_assert_eq!(format(&tidy), Ok(tidy));
    }

    #[test]
    fn what_is_printed_reads_back(scenario in scenario()) {
        let text = scenario.to_string();
        let read = Scenario::parse(&text).map_err(|e| TestCaseError::fail(format!("{e}\n{text}")))?;
        prop_assert_eq!(without_lines(read), scenario, "{}", text);
    }

    #[test]
    fn actions_read_back(number in any::<u32>(), time in time(), action in action()) {
        let read = parse_action(&action.to_string());
        prop_assert_eq!(read, Ok(action.clone()));

        let run_action = RunAction { number: u64::from(number), time, action };
        prop_assert_eq!(parse_run_action(&run_action.to_string()), Ok(run_action));
    }

    #[test]
    fn any_text_is_read_or_refused_with_a_place(text in "\\PC{0,60}(\n\\PC{0,40}){0,4}") {
        if let Err(error) = Scenario::parse(&text) {
            let line = text.lines().nth(error.line as usize - 1).unwrap_or_default();
            prop_assert!(error.column as usize <= line.chars().count() + 1);
        }
    }

    /// Shuffled keywords reach deeper into the parser than random text does.
    #[test]
    fn any_order_of_known_words_is_read_or_refused(
        words in prop::collection::vec(prop::sample::select(vec![
            "at", "1s", "then", "when", "leader", "crash", "3", "partition", "|", "->", "<->", "=",
            "write", "x", "to", "say", "\"hm\"", "name", "as", "old", "expect", "never", "commit",
            "on", "any", "majority", "all", "from", "by", "log", ":", "1", "term", "client", "pause", "set",
            "latency", "5ms..9ms", "loss", "2%", "drop", "append", "in", "link", "after", "#",
        ]), 0..14),
    ) {
        let text = words.join(" ");
        let errors = Scenario::check(&text);
        prop_assert_eq!(Scenario::parse(&text).err(), errors.first().cloned());
        if errors.is_empty() {
            let tidy = format(&text);
            let said = |text: &str| Scenario::parse(text).map(without_lines);
            prop_assert_eq!(tidy.as_deref().map(said), Ok(said(&text)));
        }
        let _ = parse_action(&words.join(" "));
    }

    /// Even a nonsensical scenario must not violate a property while Raft's assumptions hold.
    #[test]
    fn any_scenario_runs(scenario in scenario()) {
        let scenario = Arc::new(scenario);
        let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
        run.seek(300);
        let violations = unexcused_violations(&scenario, &run);
        prop_assert!(violations.is_empty(), "{:?}\n{}", violations, scenario);
    }
}

#[test]
fn forged_entry_excuses_violations() {
    let text = "servers 3\nuntil 2s\nat 1s every 40ms forge append from leader to follower entry x=1 committed";
    let scenario = Arc::new(Scenario::parse(text).expect(text));
    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    run.seek_time(scenario.until);
    assert!(!run.world().violations().is_empty());
    assert!(unexcused_violations(&scenario, &run).is_empty());
}

#[test]
fn tolerated_faults_are_within_the_fault_model() {
    for text in ["crash 1", "pause 1", "clock 3 rate 0%", "heal"] {
        let action = parse_action(text).expect(text);
        assert!(!breaks_fault_model(&action), "{text}");
    }
}

#[test]
fn every_action_on_a_link_can_name_both_directions() {
    let printed = |text: String| Scenario::parse(&text).expect(&text).to_string();
    for action in [
        "cut {} drop-in-flight",
        "restore {}",
        "set {} loss 5%",
        "clog {}",
        "unclog {}",
        "flap {} every 1s up 50%",
        "tap {}",
    ] {
        let [both, there, back] =
            ["1 <-> 2 3", "1 -> 2 3", "2 3 -> 1"].map(|links| action.replace("{}", links));
        for start in ["at 1s", "when leader after 5ms invite"] {
            assert_eq!(
                printed(format!("{start} {both}")),
                printed(format!("{start} {there}\nthen {back}"))
            );
        }
    }
}
