//! Finds text that is valid, but is probably not what its author meant.

use std::fmt;

use raftworks_sim::sort_by_rank;

use crate::error::shorten;
use crate::lexer::{Role, Token};
use crate::lines::lines;
use crate::syntax::{ambiguous_servers, parse_line};

/// A probable slip: `write x=1;` stores `1;`, and `crash S1` ignores the label `S1`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Warning {
    /// Line number, starting at 1.
    pub line: u32,
    /// Column in characters, starting at 1.
    pub column: u32,
    /// The text in question.
    pub found: String,
    /// The problem, and what to write instead.
    reason: String,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (line, column) = (self.line, self.column);
        write!(f, "line {line}, column {column}: {}", self.reason)
    }
}

/// Returns the warnings about the scenario `text`, ordered by position.
pub fn warnings(text: &str) -> Vec<Warning> {
    let mut warnings = semicolons(text);
    for error in ambiguous_servers(text) {
        warnings.push(Warning {
            line: error.line,
            column: error.column,
            reason: error.help().unwrap_or_default(),
            found: error.found.unwrap_or_default(),
        });
    }
    sort_by_rank(&mut warnings, |warning| {
        (warning.line.into(), warning.column.into())
    });
    warnings
}

/// Finds the unquoted keys and values that end in a semicolon.
fn semicolons(text: &str) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for (text, number) in lines(text).zip(1..) {
        if !text.contains(';') {
            continue;
        }
        let Ok((_, line)) = parse_line(text, &[]) else {
            continue;
        };

        for lexeme in line.lexemes() {
            if let (Role::Data, Token::Word(word)) = (lexeme.role, &lexeme.token)
                && word.ends_with(';')
            {
                let found = shorten(word);
                let reason = format!(
                    "the semicolon is part of \u{201c}{found}\u{201d}; remove it, or add quotes to \
                     keep it"
                );
                warnings.push(Warning {
                    line: number,
                    column: lexeme.column,
                    found,
                    reason,
                });
            }
        }
    }
    warnings
}
