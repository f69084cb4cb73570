//! Explains a refused line whose key or value needs quotes, as in `write user:1=alice`.

use std::ops::Range;

use raftworks_sim::notation::Quoted;

use super::Grammar;
use crate::error::ParseError;
use crate::lexer::{Role, TokenCursor};

/// The text that ends a word although it is no space.
const DELIMITERS: [&str; 5] = ["#", ":", "|", "=", "->"];

/// Returns the advice to add quotes, if they get the parser past `error` in the line `text`.
pub(super) fn advice(error: &ParseError, text: &str, grammar: Grammar) -> Option<String> {
    let Range { start, end } = unspaced_text(text, error.column)?;
    let typed = &text[start..end];
    // A lone symbol is punctuation, or the start of a comment.
    if typed.contains('"') || DELIMITERS.contains(&typed) {
        return None;
    }

    let quoted = match typed.split_once('=') {
        Some((key, value)) => format!("{}={}", quote(key), quote(value)),
        None => quote(typed),
    };
    let delimiter = DELIMITERS
        .iter()
        .find(|delimiter| typed.splitn(2, '=').any(|part| part.contains(**delimiter)))?;

    let head = [&text[..start], &quoted].concat();
    let corrected = [&head, &text[end..]].concat();
    let first_column = text[..start].chars().count() as u32 + 1;
    let columns = first_column..=head.chars().count() as u32;

    let mut line = TokenCursor::new(1, &corrected).ok()?;
    let is_past = match grammar(&mut line) {
        Ok(()) => true,
        // A line that now ends too early was meant otherwise: `write x:1` lacks its `=`.
        Err(next) => next.found.is_some() && next.column > *columns.end(),
    };
    let mut lexemes = line.lexemes().iter();
    let is_data = lexemes.any(|word| word.role == Role::Data && columns.contains(&word.column));
    if !is_past || !is_data {
        return None;
    }
    Some(format!(
        "a key or value with \u{201c}{delimiter}\u{201d} needs quotes, so write {quoted}"
    ))
}

/// Returns the byte range of the text without spaces that is at `column`, or else next after it.
fn unspaced_text(text: &str, column: u32) -> Option<Range<usize>> {
    let mut letters = text.char_indices().skip(column as usize - 1);
    let (at, _) = letters.find(|(_, letter)| !letter.is_whitespace())?;
    let is_unspaced = |letter: char| !letter.is_whitespace();
    let start = text[..at].trim_end_matches(is_unspaced).len();
    let end = text.len() - text[at..].trim_start_matches(is_unspaced).len();
    Some(start..end)
}

/// Puts `word` in quotes if it needs them.
fn quote(word: &str) -> String {
    if DELIMITERS.iter().any(|delimiter| word.contains(delimiter)) {
        return Quoted(word).to_string();
    }
    word.to_owned()
}
