//! Parses a text back into its phrase from the catalog and the phrase's arguments.

use std::cell::Cell;
use std::cmp::Reverse;

use raftworks_sim::{Index, ServerId};

const CATALOG: &str = include_str!("../../../locales/en/words.ftl");

/// The phrases of the catalog, with `#` for each argument, and whether each has been parsed.
pub(super) struct Phrases(Vec<(String, Cell<bool>)>);

/// A parsed text. The template is empty if the text is not from the catalog, such as `x=1`.
#[derive(Default)]
pub(super) struct Phrase<'a> {
    pub(super) template: &'a str,
    pub(super) arguments: Vec<&'a str>,
}

impl Phrase<'_> {
    pub(super) fn number(&self, position: usize) -> u64 {
        self.arguments[position].parse().unwrap()
    }

    pub(super) fn server(&self) -> ServerId {
        ServerId(self.number(0))
    }

    pub(super) fn index(&self) -> Index {
        Index(self.number(0))
    }
}

impl Phrases {
    pub(super) fn new() -> Phrases {
        let mut templates: Vec<String> = CATALOG.lines().filter_map(template).collect();
        // Try the most specific phrases first.
        templates.sort_by_key(|text| (text.starts_with('#'), Reverse(text.len()), text.clone()));
        templates.dedup();
        Phrases(
            templates
                .into_iter()
                .map(|text| (text, Cell::new(false)))
                .collect(),
        )
    }

    pub(super) fn parse<'a>(&'a self, text: &'a str) -> Phrase<'a> {
        for (template, is_seen) in &self.0 {
            if let Some(arguments) = arguments(template, text) {
                is_seen.set(true);
                return Phrase {
                    template,
                    arguments,
                };
            }
        }
        Phrase::default()
    }

    pub(super) fn unseen(&self) -> Vec<&str> {
        self.0
            .iter()
            .filter(|(_, is_seen)| !is_seen.get())
            .map(|(template, _)| template.as_str())
            .collect()
    }
}

fn template(line: &str) -> Option<String> {
    if line.ends_with("->") {
        return None;
    }
    let (_, text) = line.split_once(" = ").or_else(|| line.split_once("] "))?;
    let literals: Vec<&str> = text.split(['{', '}']).step_by(2).collect();
    Some(literals.join("#"))
}

fn arguments<'a>(template: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let first = template.as_bytes()[0];
    if first != b'#' && text.as_bytes().first() != Some(&first) {
        return None;
    }

    let mut literals = template.split('#');
    let mut rest = text.strip_prefix(literals.next()?)?;
    let mut arguments = Vec::new();
    for literal in literals {
        let (argument, after) = match literal {
            "" => (rest, ""),
            _ => rest.split_once(literal)?,
        };
        arguments.push(argument);
        rest = after;
    }
    rest.is_empty().then_some(arguments)
}
