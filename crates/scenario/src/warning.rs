//! Finds text that is valid, but is probably not what its author meant.

use std::fmt;

use crate::error::shorten;
use crate::lexer::{Role, Token};
use crate::lines::lines;
use crate::syntax::parse_line;

/// An unquoted key or value that ends in a semicolon: `write x=1;` stores `1;`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Warning {
    /// Line number, starting at 1.
    pub line: u32,
    /// Column in characters, starting at 1.
    pub column: u32,
    /// The key or value.
    pub found: String,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "line {}, column {}: the semicolon is part of \u{201c}{}\u{201d}; remove it, or add \
             quotes to keep it",
            self.line, self.column, self.found
        )
    }
}

/// Returns the warnings about the scenario `text`, ordered by position.
pub fn warnings(text: &str) -> Vec<Warning> {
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
                warnings.push(Warning {
                    line: number,
                    column: lexeme.column,
                    found: shorten(word),
                });
            }
        }
    }
    warnings
}
