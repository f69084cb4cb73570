//! Checks the guide and the reference for library authors against the code.

use raftworks_harness::{Capabilities, Status};

use crate::fixtures::{Textbook, harness_for};

const GUIDE: &str = include_str!("../../../docs/test-your-raft.md");
const REFERENCE: &str = include_str!("../../../docs/harness-reference.md");
const PROTOCOL: &str = concat!(
    include_str!("../../sim/src/external/protocol.rs"),
    include_str!("../../sim/src/message/external.rs"),
);

/// Returns the leading identifier of each line of `text` that starts with `prefix`.
fn names<'a>(text: &'a str, prefix: &'a str) -> impl Iterator<Item = &'a str> {
    let lines = text
        .lines()
        .filter_map(move |line| line.strip_prefix(prefix));
    let names = lines.filter_map(|line| {
        line.split(|c: char| !c.is_alphanumeric() && c != '_')
            .next()
    });
    names.filter(|name| !name.is_empty())
}

/// Returns the body of the item in the protocol that starts with `header`.
fn item(header: &str) -> &'static str {
    let (_, rest) = PROTOCOL.split_once(header).expect(header);
    rest.split_once("\n}").expect(header).0
}

#[test]
fn the_reference_names_every_input_call_field_and_capability() {
    let fields = format!("{:#?}\n{:#?}", Capabilities::NONE, Status::default());
    let variants = [
        "pub enum Input<",
        "pub enum Change ",
        "pub enum MessageInfo ",
        "pub enum EntryKind ",
    ];
    let groups = [
        names(&fields, "    ").collect::<Vec<_>>(),
        variants
            .into_iter()
            .flat_map(|start| names(item(start), "    "))
            .collect(),
        names(item("pub struct Setup "), "    pub ").collect(),
        names(include_str!("../src/node/io.rs"), "    pub fn ").collect(),
    ];
    for group in groups {
        assert!(group.len() > 10, "{group:?}");
        for name in group {
            let is_named = ["`", "(", " {"]
                .iter()
                .any(|end| REFERENCE.contains(&format!("`{name}{end}")));
            assert!(is_named, "the reference does not mention `{name}`");
        }
    }
}

#[test]
fn the_guide_shows_the_real_report() {
    let report = harness_for::<Textbook<true>>().fuzz().to_string();
    let (_, shown) = GUIDE.split_once("```text\ntextbook").unwrap();
    let mut lines = report.lines();
    for shown in shown.split_once("```").unwrap().0.lines().skip(1) {
        let start = shown.split('…').next().unwrap();
        assert!(
            lines.any(|line| line.starts_with(start)),
            "no {shown:?} in:\n{report}"
        );
    }
}
