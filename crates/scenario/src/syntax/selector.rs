//! Parses server IDs, and the selectors that pick servers, such as `leader` or `with 3`.

use raftworks_core::{Index, ServerId};
use raftworks_sim::Selector;
use raftworks_sim::notation::SELECTORS;
use raftworks_sim::settings::MAX_SERVERS;

use super::Parsed;
use super::value::{is_name, number};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::lexer::TokenCursor;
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
    line.peek_word().is_some_and(|word| {
        SELECTORS.iter().any(|(name, _)| *name == word)
            || parse_server_id(word).is_some()
            || matches!(word, "server" | "with" | "without")
    })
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
    let selector = line.require(SyntaxElement::Servers, parse_selector)?;
    match selector {
        Selector::Server(id) => line.record_reference(ReferenceKind::Server(id)),
        Selector::Named(_) => line.record_reference(ReferenceKind::Name),
        _ => {}
    }
    Ok(selector)
}

fn parse_selector(word: &str) -> Option<Selector> {
    if let Some((_, selector)) = SELECTORS.iter().find(|(name, _)| *name == word) {
        return Some(selector.clone());
    }
    if let Some(id) = parse_server_id(word) {
        return Some(Selector::Server(id));
    }
    is_name(word).then(|| Selector::Named(word.to_owned()))
}

fn parse_server_id(word: &str) -> Option<ServerId> {
    let id = word
        .parse()
        .ok()
        .filter(|id| (1..=MAX_SERVERS).contains(id))?;
    Some(ServerId(id))
}

pub(super) fn server(line: &mut TokenCursor<'_>) -> Parsed<ServerId> {
    let id = line.require((InputLimit::Server, MAX_SERVERS), parse_server_id)?;
    line.record_reference(ReferenceKind::Server(id));
    Ok(id)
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
