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
        if tokens.is_empty() && line.comment().is_none() {
            pending_blank_line = !out.is_empty();
            continue;
        }
        if std::mem::take(&mut pending_blank_line) {
            out.push('\n');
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
    let (keys, first) = if !parsed.cluster.clients.is_empty() {
        (CLIENT_CLAUSES.to_vec(), 1)
    } else if !parsed.links.is_empty() || parsed.steps.iter().any(sets_link) {
        // Skip the selector after the arrow, which may have the same name as a clause keyword.
        let arrow = tokens
            .iter()
            .position(|t| matches!(t, Token::Symbol("->" | "<->")));
        let keys = LINK_CLAUSES.map(|(word, _)| word);
        (keys.to_vec(), arrow.map_or(tokens.len(), |at| at + 2))
    } else {
        return;
    };
    let rank = |token: &Token<'_>| keys.iter().position(|key| *token == Token::Word(key));
    let start = tokens.iter().skip(first).position(|t| rank(t).is_some());
    let Some(tail) = start.and_then(|start| tokens.get_mut(first + start..)) else {
        return;
    };
    let mut clauses: Vec<(usize, Vec<&Token<'_>>)> = Vec::new();
    for token in tail.iter().copied() {
        match (rank(token), clauses.last_mut()) {
            (None, Some((_, clause))) => clause.push(token),
            (position, _) => clauses.push((position.unwrap_or_default(), vec![token])),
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
    let mut space = false;
    for token in tokens {
        let (before, after) = match token {
            Token::Symbol("=") => (false, false),
            Token::Symbol(":") => (false, true),
            _ => (true, true),
        };
        if space && before {
            out.push(' ');
        }
        match token {
            Token::Word(word) => out.push_str(word),
            Token::Symbol(symbol) => out.push_str(symbol),
            Token::Text(text) => out.push_str(&Quoted(text).to_string()),
        }
        space = after;
    }
}
