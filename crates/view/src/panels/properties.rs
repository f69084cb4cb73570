//! Computes the contents of the properties panel. The panel lists each property that the simulator
//! checks, such as Election Safety, with its first violation if there is one.

use raftworks_scenario::ScenarioWorld;

use crate::describe;

/// A checked property and its status, for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PropertyView {
    /// The property's identifying number.
    pub number: &'static str,
    /// The property's name.
    pub name: &'static str,
    /// Explanation of the property.
    pub meaning: &'static str,
    /// Additional search keywords.
    pub keywords: &'static str,
    /// Whether this is one of the guarantees that the Raft paper names. These are shown by name;
    /// the supporting invariants are shown by number.
    pub is_theorem: bool,
    /// Whether a violation is only a warning.
    pub is_warning: bool,
    /// The first violation, as the index of the event that caused it and a description.
    pub first_violation: Option<(u64, String)>,
}

/// Returns every checked property with its status in `world`.
pub fn properties(world: &ScenarioWorld) -> Vec<PropertyView> {
    let properties = raftworks_check::PROPERTIES.into_iter();
    properties
        .filter(|property| property.is_checked())
        .map(|property| {
            let mut violations = world.violations().iter().chain(world.warnings());
            let first = violations.find(|v| v.property == property);
            let text = describe::property_text(property);
            PropertyView {
                number: property.number(),
                is_theorem: property.is_theorem(),
                is_warning: property.severity() == raftworks_check::Severity::Warning,
                name: property.name(),
                meaning: text.meaning,
                keywords: text.keywords,
                first_violation: first.map(|v| (v.event, v.detail.to_string())),
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    #[test]
    fn properties_hold_until_one_is_violated() {
        let run = run_of("servers 3\n", 1_000_000);
        let checked = raftworks_check::PROPERTIES
            .into_iter()
            .filter(|p| p.is_checked());
        assert_eq!(properties(run.world()).len(), checked.count());
        assert!(
            properties(run.world())
                .iter()
                .all(|p| p.first_violation.is_none())
        );
        // No Raft execution can produce these two initial logs.
        let broken = run_of("servers 3\nlog 1: 1 2\nlog 2: 2 2\n", 0);
        let views = properties(broken.world());
        let bad = views
            .iter()
            .filter(|p| p.first_violation.is_some())
            .map(|p| p.name);
        assert_eq!(bad.collect::<Vec<_>>(), ["Log Matching"]);
    }
}
