//! Parses server IDs, and the selectors that pick servers, such as `leader` or `with 3`.

use raftworks_core::{Index, ServerId};
use raftworks_sim::Selector;
use raftworks_sim::notation::SELECTORS;
use raftworks_sim::settings::MAX_SERVERS;

use super::Parsed;
use super::time::is_time_unit;
use super::value::{is_digits, is_name, number};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::lexer::{Role, TokenCursor};
use crate::validate::ReferenceKind;

/// Parses one or more selectors as their union, as in `crash leader 3`. Only the first may be a
/// name.
pub(super) fn selector(line: &mut TokenCursor<'_>) -> Parsed<Selector> {
    let first = single_selector(line)?;
    if !is_at_further_selector(line) {
        return Ok(first);
    }

    let mut all = vec![first];
    while is_at_further_selector(line) {
        all.push(single_selector(line)?);
    }
    Ok(Selector::Several(all))
}

/// Returns whether the next word starts a selector other than a name.
fn is_at_further_selector(line: &TokenCursor<'_>) -> bool {
    // A number before a unit is a time, as in `slow 2 20 ms`.
    let starts_time = line.peek_word().is_some_and(is_digits)
        && line.peek_word_ahead(1).is_some_and(is_time_unit);
    if starts_time {
        return false;
    }

    let keyword = line.peek_keyword();
    SELECTORS.iter().any(|(name, _)| *name == keyword)
        || is_at_unnamed_server(line)
        || matches!(&*keyword, "server" | "with" | "without")
}

pub(super) fn single_selector(line: &mut TokenCursor<'_>) -> Parsed<Selector> {
    if line.take_word("server") {
        return Ok(Selector::Server(server(line)?));
    }
    if line.take_word("with") {
        let index = Index(number(line, SyntaxElement::EntryIndex)?);
        return Ok(Selector::With(index));
    }
    if line.take_word("without") {
        let index = Index(number(line, SyntaxElement::EntryIndex)?);
        return Ok(Selector::Without(index));
    }

    line.suggest(SELECTORS.iter().map(|&(word, _)| word));
    if let Some((_, selector)) = SELECTORS.iter().find(|(name, _)| line.is_at(name)) {
        line.skip();
        return Ok(selector.clone());
    }

    if is_at_unnamed_server(line) {
        return Ok(Selector::Server(server(line)?));
    }
    let word = line.peek_word().unwrap_or_default();
    if !is_name(word) {
        return Err(line.expected(SyntaxElement::Servers));
    }

    line.skip();
    line.record_reference(ReferenceKind::Name);
    Ok(Selector::Named(word.to_owned()))
}

/// Parses a server ID, such as `3` or `S3`. Returns `None` if no cluster can have it.
///
/// ```
/// use raftworks_scenario::parse_server;
///
/// assert_eq!(parse_server("S3"), parse_server("3"));
/// assert_eq!(parse_server("S0"), None);
/// ```
pub fn parse_server(word: &str) -> Option<ServerId> {
    let digits = word.strip_prefix(['S', 's']).unwrap_or(word);
    let id = digits
        .parse()
        .ok()
        .filter(|id| (1..=MAX_SERVERS).contains(id))?;
    Some(ServerId(id))
}

/// Parses the ID of a server that the scenario must have.
pub(super) fn server(line: &mut TokenCursor<'_>) -> Parsed<ServerId> {
    let id = any_server(line)?;
    line.record_reference(ReferenceKind::Server(id));
    Ok(id)
}

/// Parses the ID of a server that need not exist yet.
pub(super) fn any_server(line: &mut TokenCursor<'_>) -> Parsed<ServerId> {
    let word = line.peek_word().unwrap_or_default();
    let Some(id) = parse_server(word) else {
        return Err(line.expected((InputLimit::Server, MAX_SERVERS)));
    };
    if is_defined(word, line) {
        return Err(line.expected(SyntaxElement::UnambiguousServer));
    }

    line.consume_as(Role::Server);
    Ok(id)
}

pub(super) fn is_at_server(line: &TokenCursor<'_>) -> bool {
    line.peek_word().and_then(parse_server).is_some()
}

/// Returns whether the next word is a server rather than a name. `s3` can be either.
fn is_at_unnamed_server(line: &TokenCursor<'_>) -> bool {
    let word = line.peek_word().unwrap_or_default();
    let is_named = is_name(word) && (line.names.is_open || is_defined(word, line));
    is_at_server(line) && !is_named
}

/// Returns whether the scenario defines `word` as a name, in any letter case.
fn is_defined(word: &str, line: &TokenCursor<'_>) -> bool {
    let names = line.names.defined;
    names.iter().any(|name| name.eq_ignore_ascii_case(word))
}

/// Parses an optional clause consisting of `word` and a selector, such as `to 3`.
pub(super) fn optional_target(
    line: &mut TokenCursor<'_>,
    word: &'static str,
) -> Parsed<Option<Selector>> {
    if line.take_word(word) {
        return Ok(Some(single_selector(line)?));
    }
    Ok(None)
}
