//! Example scenarios from `scenarios/rules/`, one per rule, each showing what goes wrong when that
//! rule is disabled.

use raftworks_builtin_scenarios::RULES;
use raftworks_scenario::Scenario;
use raftworks_sim::Rule;

/// Returns the scenario that fails when `rule` is disabled.
pub fn example(rule: Rule) -> &'static str {
    // The test below checks that each rule has a file.
    RULES.get(rule.name()).unwrap_or_default()
}

/// Returns whether two scenarios have the same settings and steps, whatever their titles and seeds.
pub(crate) fn has_same_script(example: &Scenario, other: &Scenario) -> bool {
    // A link has the scenario as it is printed, where the steps are on other lines.
    let lines = |scenario: &Scenario| -> Vec<String> {
        scenario.steps.iter().map(ToString::to_string).collect()
    };
    example.cluster == other.cluster
        && example.links == other.links
        && lines(example) == lines(other)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_has_an_example() {
        assert_eq!(RULES.names().len(), Rule::all().len());
        for rule in Rule::all() {
            let scenario = Scenario::parse(example(rule)).unwrap();
            let off = &scenario.cluster.options.rules.disabled();
            assert_eq!(*off, [rule], "{}", rule.name());
            assert!(scenario.title.len() <= 56, "{}", scenario.title);
        }
    }
}
