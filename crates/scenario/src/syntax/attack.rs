//! Parses the actions in a scenario file that simulate a network attacker, such as `replay` and
//! `forge`.

use raftworks_core::Term;
use raftworks_sim::action::FORGEABLE_KINDS;
use raftworks_sim::notation::{MESSAGE_KEYWORDS, kind_keyword};
use raftworks_sim::{Attack, Forgery, MessageFilter, MessageKind};

use super::Parsed;
use super::action::member_change;
use super::link::endpoints;
use super::selector::selector;
use super::value::{key_and_value, number};
use crate::expected_input::SyntaxElement;
use crate::keywords::CHANGE_VERBS;
use crate::lexer::TokenCursor;

/// Parses the arguments of `verb`, which must name an attack.
pub(super) fn attack(verb: &str, line: &mut TokenCursor<'_>) -> Parsed<Attack> {
    Ok(match verb {
        "tap" => {
            let (from, to) = endpoints(line)?;
            Attack::Tap { from, to }
        }
        "replay" => Attack::Replay(message_filter(line)?),
        "redirect" => {
            let message = message_filter(line)?;
            line.require_word("to")?;
            let to = selector(line)?;
            Attack::Redirect { message, to }
        }
        "alter" => {
            let (message, forgery) = forged_message(line)?;
            Attack::Alter { message, forgery }
        }
        "forge" => forge(line)?,
        "hold" => Attack::Hold(message_filter(line)?),
        "release" => Attack::Release(message_filter(line)?),
        "steal-keys" => Attack::StealKeys(selector(line)?),
        "rotate-keys" => Attack::RenewKeys,
        _ => unreachable!("the caller has matched the verb of an attack"),
    })
}

fn forge(line: &mut TokenCursor<'_>) -> Parsed<Attack> {
    if let Some(verb) = line.take_one_of(&CHANGE_VERBS) {
        return Ok(Attack::ForgeChange(member_change(verb, line)?));
    }

    let (message, forgery) = forged_message(line)?;
    Ok(Attack::Forge { message, forgery })
}

/// Returns whether the next tokens are a message filter (`append from …`) rather than a message ID
/// (`append 3 from …`).
pub(super) fn is_message_filter(line: &TokenCursor<'_>) -> bool {
    line.has_ahead(1, "from")
}

/// Parses a filter for messages between servers, such as `append from 1 to 2`.
fn message_filter(line: &mut TokenCursor<'_>) -> Parsed<MessageFilter> {
    let between_servers = |kind| !matches!(kind, MessageKind::Request | MessageKind::Response);
    let kinds: Vec<_> = MESSAGE_KEYWORDS
        .into_iter()
        .filter(|&(_, kind)| between_servers(kind))
        .collect();
    let kind = line.require_one_of(SyntaxElement::MessageKind, &kinds)?;
    filter_endpoints(kind, line)
}

fn filter_endpoints(kind: MessageKind, line: &mut TokenCursor<'_>) -> Parsed<MessageFilter> {
    line.require_word("from")?;
    let from = selector(line)?;
    line.require_word("to")?;
    let to = selector(line)?;
    Ok(MessageFilter { kind, from, to })
}

/// Parses a filter for a forgeable kind of message, followed by the forged contents.
fn forged_message(line: &mut TokenCursor<'_>) -> Parsed<(MessageFilter, Forgery)> {
    let kinds = FORGEABLE_KINDS.map(|kind| (kind_keyword(kind), kind));
    let kind = line.require_one_of(SyntaxElement::ForgedKind, &kinds)?;
    let message = filter_endpoints(kind, line)?;

    let mut forgery = Forgery::default();
    if line.take_word("in") {
        line.require_word("term")?;
        forgery.term = Some(Term(number(line, SyntaxElement::TermNumber)?));
    }
    if kind == MessageKind::AppendEntries {
        if line.take_word("entry") {
            forgery.entry = Some(key_and_value(line)?);
        }
        forgery.committed = line.take_word("committed");
    }
    Ok((message, forgery))
}
