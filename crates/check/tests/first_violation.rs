//! Tests that, when a rule of Raft is disabled, the checker flags the first action that breaks the
//! rule, before that action causes damage such as a lost entry.
//!
//! The table lists the property that must fail first for scenarios in `scenarios/rules/`.

use std::path::PathBuf;
use std::sync::Arc;

use raftworks_check::Property;
use raftworks_scenario::{Run, Scenario};

/// Returns the properties that fail when the rule `name` is disabled, in order of first violation.
fn violated(name: &str) -> Vec<Property> {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join("../../scenarios/rules")
        .join(name)
        .with_extension("raft");
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{name}: {error}"));
    let scenario =
        Arc::new(Scenario::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}")));

    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    run.seek_time(scenario.until);

    let mut violated: Vec<Property> = Vec::new();
    for violation in run.world().violations() {
        if !violated.contains(&violation.property) {
            violated.push(violation.property);
        }
    }
    violated
}

#[test]
fn disabled_rule_violates_its_own_property_first() {
    let table = [
        ("apply-committed", "I14"),
        ("commit-majority", "I9"),
        ("confirm-reads", "I23"),
        ("count-voters-once", "I5"),
        ("keep-vote", "I2"),
        ("match-previous", "I8"),
        ("one-vote", "I2"),
        ("save-term", "I6"),
        ("save-vote", "I3"),
        ("strict-majority", "I5"),
        ("vote-after-write", "I6"),
        ("vote-by-last-term", "I4"),
        ("vote-for-self", "I3"),
        ("vote-up-to-date", "I4"),
        ("votes-of-this-term", "I5"),
    ];

    let mut mismatches = Vec::new();
    for (rule, number) in table {
        let violated = violated(rule);
        let first = violated
            .first()
            .map_or("nothing", |property| property.number());
        if first != number {
            let all: Vec<_> = violated.iter().map(|property| property.number()).collect();
            mismatches.push(format!("(\"{rule}\", \"{number}\"): {all:?}"));
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
