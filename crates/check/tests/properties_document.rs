//! Checks that `docs/properties.md` matches the property definitions in the code.

use raftworks_check::{PROPERTIES, Property};

const DOCUMENT: &str = include_str!("../../../docs/properties.md");

/// Returns the section that documents `property`, without the heading marker.
fn section(property: Property) -> String {
    let source = match property.source() {
        "-" => String::new(),
        source => format!(" · Source: {source}"),
    };
    let class = format!("{:?}", property.class()).replace("Rule", "Invariant");
    format!(
        "{}: {}\n\n{}\n\nKey: `{}` · Class: {class}{source} · Checked on: {} · Cost: {}\n",
        property.number(),
        property.name(),
        property.statement(),
        property.key(),
        property.checked_at(),
        property.cost(),
    )
}

#[test]
fn every_property_is_documented_once_and_in_order() {
    let list = DOCUMENT
        .split("\n## ")
        .find(|part| part.starts_with("Properties\n"))
        .expect("the document has a Properties section");
    let sections: Vec<&str> = list.split("\n### ").skip(1).collect();
    assert_eq!(sections, PROPERTIES.map(section));
}
