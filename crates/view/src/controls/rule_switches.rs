//! The user can turn off individual rules of Raft to see what breaks. This module provides the list
//! of on/off switches, and the text of a badge that marks a run in which a rule was turned off.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Rule;

use crate::describe::RuleText;
use crate::scenarios::{chapter_count, chapter_rule};
use crate::{describe, t};

/// A rule and its current state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RuleView {
    /// The rule.
    pub rule: Rule,
    /// Whether the rule is enabled.
    pub on: bool,
    /// The description of the rule.
    pub text: RuleText,
}

/// Returns all rules, grouped under headings. The first group holds the rules that the tutorial
/// demonstrates.
pub fn rules(world: &ScenarioWorld) -> Vec<(&'static str, Vec<RuleView>)> {
    let enabled = world.settings().options.rules;
    let view = |rule: Rule| RuleView {
        rule,
        on: enabled.is_enabled(rule),
        text: describe::rule_text(rule),
    };
    let tutorial_rules: Vec<Rule> = (1..=chapter_count()).filter_map(chapter_rule).collect();
    let first = tutorial_rules.iter().copied().map(view).collect();
    let mut groups: Vec<(&'static str, Vec<RuleView>)> = vec![(describe::starter_rules(), first)];
    let others = Rule::all()
        .into_iter()
        .filter(|rule| !tutorial_rules.contains(rule));
    for rule in others {
        let view = view(rule);
        let heading = describe::rule_group(rule.group());
        match groups.last_mut().filter(|(other, _)| *other == heading) {
            Some((_, group)) => group.push(view),
            None => groups.push((heading, vec![view])),
        }
    }
    groups
}

/// Returns the badge text for a run in which a rule is or was disabled, or `None` for unmodified
/// Raft.
pub fn modified_badge(world: &ScenarioWorld) -> Option<String> {
    modified_label(&world.disabled_rules(), &world.ever_disabled_rules())
}

/// Returns the badge text that counts the rules that are disabled now (`off`) or, if there are
/// none, those that were disabled earlier (`ever_off`). Returns `None` if both are empty.
fn modified_label(off: &[Rule], ever_off: &[Rule]) -> Option<String> {
    let count_text = |rules: &[Rule]| match rules {
        [] => None,
        _ => Some(t!("page-rules", count = rules.len())),
    };
    let now = count_text(off).map(|rules| t!("page-without", rules));
    now.or_else(|| count_text(ever_off).map(|rules| t!("page-without-before", rules)))
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::run_of;

    #[test]
    fn every_rule_is_in_one_group_and_can_be_switched() {
        let run = run_of("servers 3\nrule one-vote off\n", 0);
        let groups = rules(run.world());
        assert_eq!(groups.len(), 6);
        let all: Vec<RuleView> = groups.into_iter().flat_map(|(_, group)| group).collect();
        assert_eq!(all.len(), Rule::all().len());
        for view in &all {
            assert_eq!(view.on, view.rule.name() != "one-vote");
            let text = format!("switch rule {} off", view.rule.name());
            parse_action(&text).unwrap_or_else(|error| panic!("{text}: {error}"));
        }
    }

    #[test]
    fn badge_remains_after_the_rule_is_enabled_again() {
        let text = "servers 3\nat 10ms switch rule noop off\nat 20ms switch rule noop on\n";
        let badge = |until_us: u64| modified_badge(run_of(text, until_us).world());
        assert_eq!(badge(5_000), None);
        assert_eq!(badge(15_000).as_deref(), Some("Raft without a rule"));
        let after = badge(25_000);
        assert_eq!(
            after.as_deref(),
            Some("Raft with a rule previously disabled")
        );
    }

    #[test]
    fn badge_counts_disabled_rules() {
        let all = Rule::all();
        assert_eq!(modified_label(&[], &[]), None);
        let one = modified_label(&all[..1], &all[..1]);
        assert_eq!(one.as_deref(), Some("Raft without a rule"));
        let two = modified_label(&all[..2], &all[..2]);
        assert_eq!(two.as_deref(), Some("Raft without 2 rules"));
        let before = modified_label(&[], &all[..2]);
        assert_eq!(
            before.as_deref(),
            Some("Raft with 2 rules previously disabled")
        );
    }
}
