//! Formatter for scenario text.
//!
//! It normalizes spacing, puts link and client clauses in canonical order, and removes leading,
//! trailing and repeated blank lines. Line order, line ends, comments and the units of times are
//! preserved. `S3`, capitals in keywords and `150-300 ms` get their standard spellings.

use raftworks_sim::Action;

use super::error::ParseError;
use super::keywords::{CLIENT_CLAUSES, LINK_CLAUSES};
use super::lexer::{Lexeme, Role, Token};
use super::lines::{line_end, lines};
use super::syntax::{Quoted, parse_line, respell_time};
use super::{Scenario, ScenarioStep};

/// Formats scenario text. Formatting is idempotent and does not change the scenario's meaning.
///
/// # Errors
///
/// Returns the first parse error if `text` is not a valid scenario.
pub fn format(text: &str) -> Result<String, ParseError> {
    let scenario = Scenario::parse(text)?;
    let names = scenario.server_like_names();
    let line_end = line_end(text);

    let mut out = String::with_capacity(text.len());
    let mut pending_blank_line = false;
    for text in lines(text) {
        let (parsed, line) = parse_line(text, &names)?;
        let words: Vec<String> = line.lexemes().iter().map(spelling).collect();
        let mut tokens: Vec<&str> = words.iter().map(String::as_str).collect();

        // A blank line is written only once another line follows, which drops trailing ones.
        if tokens.is_empty() && line.comment().is_none() {
            pending_blank_line = !out.is_empty();
            continue;
        }
        if pending_blank_line {
            out.push_str(line_end);
            pending_blank_line = false;
        }

        sort_clauses(&mut tokens, &parsed);
        write_tokens(&mut out, &tokens);
        if let Some(comment) = line.comment() {
            out.push_str(if tokens.is_empty() { "" } else { "  " });
            out.push_str(comment.trim_end());
        }
        out.push_str(line_end);
    }
    Ok(out)
}

/// Returns one line in the standard spelling, with its words in their order and without its
/// comment. It need not be complete or valid.
///
/// ```
/// let line = raftworks_scenario::respell("Client near S2 pause 30-60 ms");
/// assert_eq!(line, "client near 2 pause 30ms..60ms");
/// ```
pub fn respell(text: &str) -> String {
    let Ok((_, line)) = parse_line(text, &[]) else {
        return text.to_owned();
    };
    let words: Vec<String> = line.lexemes().iter().map(spelling).collect();
    words.join(" ")
}

/// Returns the standard spelling of a token. That of a string includes its quotes, so it never
/// equals a keyword or a symbol.
fn spelling(lexeme: &Lexeme<'_>) -> String {
    match &lexeme.token {
        Token::Symbol(symbol) => (*symbol).to_owned(),
        Token::Text(text) => Quoted(text).to_string(),
        Token::Word(word) => match lexeme.role {
            Role::Plain => word.to_ascii_lowercase(),
            Role::Server => word.trim_start_matches(['S', 's']).to_owned(),
            Role::Time => respell_time(word),
            Role::Data | Role::Property => (*word).to_owned(),
        },
    }
}

/// Sorts the clauses of a link or client line into canonical order. `parsed` is the result of
/// parsing that line in isolation.
fn sort_clauses(tokens: &mut [&str], parsed: &Scenario) {
    let sets_link =
        |step: &ScenarioStep| matches!(step.directive.action(), Some(Action::SetLink { .. }));

    if !parsed.cluster.clients.is_empty() {
        sort_by_keyword(&mut tokens[1..], &CLIENT_CLAUSES);
    } else if !parsed.links.is_empty() || parsed.steps.iter().any(sets_link) {
        // Skip the selector after the arrow, which may have the same name as a clause keyword.
        let arrow = tokens
            .iter()
            .position(|token| matches!(*token, "->" | "<->"));
        if let Some(rest) = arrow.and_then(|arrow| tokens.get_mut(arrow + 2..)) {
            sort_by_keyword(rest, &LINK_CLAUSES.map(|(word, _)| word));
        }
    }
}

/// Sorts clauses into the order of `keywords`. A clause is a keyword and the tokens up to the next
/// one. The tokens before the first keyword stay in place.
fn sort_by_keyword(tokens: &mut [&str], keywords: &[&'static str]) {
    let rank = |token: &str| keywords.iter().position(|word| *word == token);
    let Some(start) = tokens.iter().position(|token| rank(token).is_some()) else {
        return;
    };
    let tail = &mut tokens[start..];

    let mut clauses: Vec<(usize, Vec<&str>)> = Vec::new();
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
fn write_tokens(out: &mut String, tokens: &[&str]) {
    let mut may_add_space = false;
    for token in tokens {
        if may_add_space && !matches!(*token, "=" | ":") {
            out.push(' ');
        }
        out.push_str(token);
        may_add_space = *token != "=";
    }
}
