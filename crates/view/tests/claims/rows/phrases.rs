//! Finds the oracle for a text, and records which oracles have been used.
//!
//! In a template, `#` stands for a number and `*` for any text.

use std::cell::Cell;
use std::cmp::Reverse;

/// A template, and the oracle for the texts that match it.
pub(super) type Phrase<Oracle> = (&'static str, Oracle);

/// The phrases that an oracle knows, and whether each has occurred.
pub(super) struct Phrases<Oracle>(Vec<(Phrase<Oracle>, Cell<bool>)>);

/// The values in a text, in order.
#[derive(Default)]
pub(super) struct Arguments<'a> {
    pub(super) numbers: Vec<u64>,
    pub(super) texts: Vec<&'a str>,
}

impl<Oracle: Copy> Phrases<Oracle> {
    pub(super) fn new(tables: &[&[Phrase<Oracle>]]) -> Phrases<Oracle> {
        let mut phrases = tables.concat();
        // Try the most specific phrases first.
        phrases.sort_by_key(|(template, _)| Reverse(template.len()));
        let unseen = |phrase| (phrase, Cell::new(false));
        Phrases(phrases.into_iter().map(unseen).collect())
    }

    /// Returns the oracle for `text` and its arguments, or `None` if the text is unknown.
    pub(super) fn parse<'a>(&self, text: &'a str) -> Option<(Oracle, Arguments<'a>)> {
        self.0.iter().find_map(|((template, oracle), is_seen)| {
            let arguments = arguments(template, text)?;
            is_seen.set(true);
            Some((*oracle, arguments))
        })
    }

    pub(super) fn templates(&self) -> impl Iterator<Item = &'static str> {
        self.0.iter().map(|((template, _), _)| *template)
    }

    pub(super) fn unseen(&self) -> impl Iterator<Item = &'static str> {
        let unseen = self.0.iter().filter(|(_, is_seen)| !is_seen.get());
        unseen.map(|((template, _), _)| *template)
    }
}

/// Returns the values in `text`, if it matches `template`.
pub(super) fn arguments<'a>(template: &str, text: &'a str) -> Option<Arguments<'a>> {
    let Some(position) = template.bytes().position(|c| matches!(c, b'#' | b'*')) else {
        return (template == text).then(Arguments::default);
    };
    let text = text.strip_prefix(&template[..position])?;
    let rest = &template[position + 1..];

    if template.as_bytes()[position] == b'#' {
        let length = text.bytes().take_while(u8::is_ascii_digit).count();
        let number = text[..length].parse().ok()?;
        let mut found = arguments(rest, &text[length..])?;
        found.numbers.insert(0, number);
        return Some(found);
    }

    // Most templates fail on their last words, which is quicker than trying every length.
    let literals = || rest.split(['#', '*']);
    if !text.ends_with(literals().next_back()?) || !text.contains(literals().next()?) {
        return None;
    }
    (1..=text.len()).find_map(|length| {
        let (value, after) = text.split_at_checked(length)?;
        let mut found = arguments(rest, after)?;
        found.texts.insert(0, value);
        Some(found)
    })
}

/// Returns the ID and the template of each message of `catalog`, with `*` for every argument. A
/// message with variants has a template for each.
pub(super) fn catalog_templates(catalog: &str) -> Vec<(&str, String)> {
    let mut templates = Vec::new();
    let mut id = "";
    for line in catalog.lines() {
        if line.starts_with(char::is_alphabetic) {
            id = line.split(' ').next().unwrap();
        }

        let text = match line.trim_start().chars().next() {
            Some('[' | '*') => line.split_once("] "),
            Some('a'..='z') if !line.ends_with("->") => line.split_once(" = "),
            _ => None,
        };
        if let Some((_, text)) = text {
            let literals: Vec<&str> = text.split(['{', '}']).step_by(2).collect();
            templates.push((id, literals.join("*")));
        }
    }
    templates
}
