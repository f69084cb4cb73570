//! Autocompletion for scenario text.
//!
//! The candidates are the keywords that the parser would accept at the cursor, plus the names
//! defined in the text.

use raftworks_sim::notation::SELECTORS;

use super::lexer::{Token, TokenCursor};
use super::lines::lines;
use super::syntax::completions_after;

/// Completion candidates for the word at the cursor.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Completion {
    /// The part of the word typed so far. Empty after a space.
    pub prefix: String,
    /// Words that extend `prefix`, without duplicates. Names come first, then keywords in grammar
    /// order.
    pub words: Vec<String>,
}

/// Returns completions for the last word of `text`, which must end at the cursor.
pub fn complete(text: &str) -> Completion {
    let line = text.rsplit(['\n', '\r']).next().unwrap_or_default();
    let in_word = |c: char| c.is_ascii_alphanumeric() || c == '-';
    let before = line.trim_end_matches(in_word);
    let prefix = &line[before.len()..];

    let mut words: Vec<String> = Vec::new();
    let mut suggest = |word: &str| {
        let is_match = word.starts_with(prefix) && word != prefix;
        if is_match && words.iter().all(|existing| existing != word) {
            words.push(word.to_owned());
        }
    };

    let keywords = completions_after(before);
    // Where a name is valid, the parser suggests the whole table of selectors, so its last keyword
    // serves as a marker.
    let last_selector = SELECTORS[SELECTORS.len() - 1].0;
    if keywords.iter().any(|word| word == last_selector) {
        for name in lines(text).filter_map(defined_name) {
            suggest(&name);
        }
    }
    for word in &keywords {
        suggest(word);
    }

    Completion {
        prefix: prefix.to_owned(),
        words,
    }
}

fn defined_name(text: &str) -> Option<String> {
    let line = TokenCursor::new(1, text).ok()?;
    let after_as = line
        .tokens()
        .skip_while(|token| !matches!(token, Token::Word(word) if word.eq_ignore_ascii_case("as")))
        .nth(1);
    match after_as {
        Some(Token::Word(name)) => Some((*name).to_owned()),
        _ => None,
    }
}
