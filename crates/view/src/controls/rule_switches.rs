//! The user can turn off individual rules of Raft to see what breaks. This module provides the list
//! of those rules, and the text of a badge that marks a run in which a rule was turned off.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Rule;

use crate::scenarios::{chapter_count, chapter_rule};
use crate::{describe, t};

/// Returns all rules, grouped under headings. The first group holds the rules that the course
/// demonstrates.
pub fn rules() -> Vec<(&'static str, Vec<Rule>)> {
    let course_rules: Vec<Rule> = (1..=chapter_count()).filter_map(chapter_rule).collect();
    let mut groups = vec![(t!("rules-first"), course_rules.clone())];

    let others = Rule::all()
        .into_iter()
        .filter(|rule| !course_rules.contains(rule));
    for rule in others {
        let heading = describe::rule_group(rule.group());
        match groups.last_mut() {
            Some((last_heading, group)) if *last_heading == heading => group.push(rule),
            _ => groups.push((heading, vec![rule])),
        }
    }
    groups
}

/// Returns the badge text for a run in which a rule is or was disabled, or `None` for unmodified
/// Raft.
pub fn modified_badge(world: &ScenarioWorld) -> Option<String> {
    let rules = |count: usize| t!("page-rules", count);
    match (
        world.disabled_rules().len(),
        world.ever_disabled_rules().len(),
    ) {
        (0, 0) => None,
        (0, earlier) => Some(t!("page-without-before", rules = rules(earlier))),
        (now, _) => Some(t!("page-without", rules = rules(now))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn every_rule_is_in_one_group() {
        // The course's rules, and five headings for the others.
        assert_eq!(rules().len(), 6);
        let all = rules().into_iter().flat_map(|(_, group)| group);
        assert_eq!(all.count(), Rule::all().len());
    }

    #[test]
    fn badge_counts_disabled_rules() {
        let run = run_of("rule noop off\nrule one-vote off\n", 0);
        assert_eq!(modified_badge(run.world()).unwrap(), "Raft without 2 rules");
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
}
