//! Checks that the book's reference pages match the code.

use raftworks_sim::Rule;
use raftworks_view::describe::rule_text;

#[test]
fn the_rules_page_matches_the_playground() {
    let document = include_str!("../../../docs/rules.md");
    let rows: Vec<Vec<&str>> = document
        .lines()
        .filter(|line| line.starts_with("| `"))
        .map(|line| line.split('|').map(str::trim).collect())
        .collect();

    assert_eq!(rows.len(), Rule::all().len());
    for (rule, row) in Rule::all().into_iter().zip(&rows) {
        let text = rule_text(rule);
        assert_eq!(row[1], format!("`{}`", rule.name()));
        assert_eq!((row[2], row[3]), (text.sentence, text.section));
    }
}
