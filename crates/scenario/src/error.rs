//! Scenario parse errors, with source positions and "did you mean" suggestions.

use std::fmt;

use raftworks_sim::notation;

use super::expected_input::Expected;
use super::mistake::Mistake;

const MAX_QUOTED_CHARS: usize = 40;
/// The longest prefix of a word that is compared with the keywords. Computing the edit distance
/// takes time in proportion to the length, and no keyword is this long.
const MAX_COMPARED_CHARS: usize = 64;

/// An error in scenario text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ParseError {
    /// Line number, starting at 1.
    pub line: u32,
    /// Column in characters, starting at 1.
    pub column: u32,
    /// The offending token, or `None` at the end of the line.
    pub found: Option<String>,
    /// The input that the parser expected.
    pub expected: Expected,
    /// A known word that is similar to `found`, or the whole line in a form that is valid.
    pub suggestion: Option<String>,
    /// A clause that says what to write instead, if it takes more than `found` to tell.
    pub(crate) advice: Option<Box<str>>,
}

impl ParseError {
    /// Returns the error message without the position, for short inputs such as a single action.
    pub fn message(&self) -> String {
        let expected = &self.expected;
        if let Expected::PossibleLog(reason) = expected {
            return format!("impossible log: {reason}");
        }

        let found = match &self.found {
            Some(found) => format!("\u{201c}{found}\u{201d}"),
            None => "the end of the line".to_owned(),
        };
        if let Some(help) = self.help() {
            return format!("expected {expected}, found {found}; {help}");
        }
        match &self.suggestion {
            Some(word) => {
                format!("expected {expected}, found {found}; did you mean \u{201c}{word}\u{201d}?")
            }
            None => format!("expected {expected}, found {found}"),
        }
    }

    /// Returns a clause that says what to change. It explains more than the suggestion does.
    pub fn help(&self) -> Option<String> {
        match &self.advice {
            Some(advice) => Some(advice.to_string()),
            None => Some(self.mistake()?.to_string()),
        }
    }

    /// Returns the likely cause of the error, if the offending token shows it.
    pub fn mistake(&self) -> Option<Mistake> {
        Mistake::in_token(self.found.as_deref()?, &self.expected)
    }
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (line, column) = (self.line, self.column);
        let message = self.message();
        write!(f, "line {line}, column {column}: {message}")
    }
}

impl std::error::Error for ParseError {}

pub(super) fn shorten(word: &str) -> String {
    notation::shorten(word, MAX_QUOTED_CHARS)
}

/// Terms used by other tools or elsewhere in a scenario, each paired with the equivalent keyword.
const SYNONYMS: [(&str, &str); 18] = [
    ("kill", "crash"),
    ("stop", "crash"),
    ("shutdown", "crash"),
    ("start", "restart"),
    ("reboot", "restart"),
    ("recover", "restart"),
    ("freeze", "pause"),
    ("disconnect", "isolate"),
    ("block", "cut"),
    ("reconnect", "heal"),
    ("split", "partition"),
    ("join", "add"),
    ("nodes", "servers"),
    ("put", "write"),
    ("get", "read"),
    ("caption", "say"),
    ("option", "switch"),
    ("link", "set"),
];

/// Suggests a replacement for `found` from `words`: a synonym, or else the closest word if about
/// a third of it or less differs.
pub(super) fn nearest(found: &str, words: &[&str]) -> Option<String> {
    for (synonym, keyword) in SYNONYMS {
        if synonym.eq_ignore_ascii_case(found) && words.contains(&keyword) {
            return Some(keyword.to_owned());
        }
    }

    let mut prefix: String = found.chars().take(MAX_COMPARED_CHARS).collect();
    prefix.make_ascii_lowercase();
    // Break ties in favor of the word with the most similar length.
    let rank = |word: &str| {
        (
            strsim::levenshtein(&prefix, word),
            word.len().abs_diff(found.len()),
        )
    };
    let ((distance, _), word) = words.iter().map(|word| (rank(word), *word)).min()?;

    // A word of fewer than three letters may still have one typo.
    let is_close = distance > 0 && distance * 3 <= word.len().max(3);
    (is_close && !found.is_empty()).then(|| word.to_owned())
}
