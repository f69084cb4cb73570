//! Autocompletion for scenario text.
//!
//! The candidates are the keywords that the parser would accept at the cursor, plus the names
//! defined in the text.

use raftworks_sim::notation::SELECTORS;

use super::error::ParseError;
use super::lexer::{Token, TokenCursor};
use super::syntax::{completions_after, lines};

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
    let line = text.rsplit('\n').next().unwrap_or_default();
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
    // A name is valid wherever all selector keywords are.
    if keywords
        .iter()
        .any(|word| word == SELECTORS[SELECTORS.len() - 1].0)
    {
        for name in names_in(text) {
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

/// Returns the names that `text` defines with `as`.
fn names_in(text: &str) -> Vec<String> {
    let name = |text: &str| -> Result<Option<String>, ParseError> {
        let line = TokenCursor::new(1, text)?;
        let mut after = line.tokens().skip_while(|t| **t != Token::Word("as"));
        Ok(match after.nth(1) {
            Some(Token::Word(name)) => Some((*name).to_owned()),
            _ => None,
        })
    };
    lines(text).filter_map(|text| name(text).ok()?).collect()
}
