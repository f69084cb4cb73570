//! Formatter for scenario text.
//!
//! It normalizes spacing, puts link and client clauses in canonical order, and removes leading,
//! trailing and repeated blank lines. Line order, comments and the spelling of times are preserved.

use raftworks_sim::Action;

use super::error::ParseError;
use super::keywords::{CLIENT_CLAUSES, LINK_CLAUSES};
use super::lexer::Token;
use super::syntax::{Quoted, lines, parse_line};
use super::{Scenario, ScenarioStep};

/// Formats scenario text. Formatting is idempotent and does not change the scenario's meaning.
///
/// # Errors
///
/// Returns the first parse error if `text` is not a valid scenario.
pub fn format(text: &str) -> Result<String, ParseError> {
    Scenario::parse(text)?;

    let mut out = String::with_capacity(text.len());
    let mut pending_blank_line = false;
    for text in lines(text) {
        let (parsed, line) = parse_line(text)?;
        let mut tokens: Vec<&Token<'_>> = line.tokens().collect();

        // A blank line is written only once another line follows, which drops trailing ones.
        if tokens.is_empty() && line.comment().is_none() {
            pending_blank_line = !out.is_empty();
            continue;
        }
        if pending_blank_line {
            out.push('\n');
            pending_blank_line = false;
        }

        sort_clauses(&mut tokens, &parsed);
        write_tokens(&mut out, &tokens);
        if let Some(comment) = line.comment() {
            out.push_str(if tokens.is_empty() { "" } else { "  " });
            out.push_str(comment.trim_end());
        }
        out.push('\n');
    }
    Ok(out)
}

/// Sorts the clauses of a link or client line into canonical order. `parsed` is the result of
/// parsing that line in isolation.
fn sort_clauses(tokens: &mut [&Token<'_>], parsed: &Scenario) {
    let sets_link =
        |step: &ScenarioStep| matches!(step.directive.action(), Some(Action::SetLink { .. }));

    if !parsed.cluster.clients.is_empty() {
        sort_by_keyword(&mut tokens[1..], &CLIENT_CLAUSES);
    } else if !parsed.links.is_empty() || parsed.steps.iter().any(sets_link) {
        // Skip the selector after the arrow, which may have the same name as a clause keyword.
        let arrow = tokens
            .iter()
            .position(|token| matches!(token, Token::Symbol("->" | "<->")));
        if let Some(rest) = arrow.and_then(|arrow| tokens.get_mut(arrow + 2..)) {
            sort_by_keyword(rest, &LINK_CLAUSES.map(|(word, _)| word));
        }
    }
}

/// Sorts clauses into the order of `keywords`. A clause is a keyword and the tokens up to the next
/// one. The tokens before the first keyword stay in place.
fn sort_by_keyword(tokens: &mut [&Token<'_>], keywords: &[&'static str]) {
    let rank = |token: &Token<'_>| keywords.iter().position(|word| *token == Token::Word(word));
    let Some(start) = tokens.iter().position(|token| rank(token).is_some()) else {
        return;
    };
    let tail = &mut tokens[start..];

    let mut clauses: Vec<(usize, Vec<&Token<'_>>)> = Vec::new();
    for token in tail.iter().copied() {
        // `tail` starts with a keyword, so an argument always finds its clause.
        if let Some(position) = rank(token) {
            clauses.push((position, vec![token]));
        } else if let Some((_, clause)) = clauses.last_mut() {
            clause.push(token);
        }
    }
    clauses.sort_by_key(|(position, _)| *position);

    let ordered = clauses.into_iter().flat_map(|(_, clause)| clause);
    for (slot, token) in tail.iter_mut().zip(ordered) {
        *slot = token;
    }
}

/// Writes `tokens` separated by single spaces, with none around `=` or before `:`.
fn write_tokens(out: &mut String, tokens: &[&Token<'_>]) {
    let mut may_add_space = false;
    for token in tokens {
        if may_add_space && !matches!(token, Token::Symbol("=" | ":")) {
            out.push(' ');
        }
        match token {
            Token::Word(word) => out.push_str(word),
            Token::Symbol(symbol) => out.push_str(symbol),
            Token::Text(text) => out.push_str(&Quoted(text).to_string()),
        }
        may_add_space = !matches!(token, Token::Symbol("="));
    }
}
