//! Parses and prints the actions in a scenario file that simulate a network attacker, such as
//! `replay` and `forge`.

use std::fmt::{self, Display, Formatter};

use raftworks_core::Term;

use super::Parsed;
use super::action::{member_change, one_way, selector};
use super::value::{MaybeQuoted, number, value_text};
use crate::net::message::MessageKind;
use crate::scenario::expected_input::{InputLimit, SyntaxElement};
use crate::scenario::keywords::{MESSAGE_KEYWORDS, kind_keyword};
use crate::scenario::lexer::{Token, TokenCursor};
use crate::security::attack::{Attack, FORGEABLE_KINDS, Forgery, MessageFilter};
use crate::security::protection::Protection;

/// Keywords that start a membership change.
const MEMBER_CHANGE_VERBS: [&str; 5] = ["add", "remove", "reconfigure", "leave", "quorums"];

/// Parses the arguments of the attack named by `verb`.
pub(super) fn attack(verb: &str, line: &mut TokenCursor<'_>) -> Parsed<Attack> {
    Ok(match verb {
        "tap" => {
            let (from, to) = one_way(line)?;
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
            let (message, forged) = forgery(line)?;
            Attack::Alter {
                message,
                forgery: forged,
            }
        }
        "forge"
            if line
                .peek_word()
                .is_some_and(|word| MEMBER_CHANGE_VERBS.contains(&word)) =>
        {
            let verb = line.peek_word().unwrap_or_default();
            line.skip();
            Attack::ForgeChange(member_change(verb, line)?)
        }
        "forge" => {
            line.suggest(MEMBER_CHANGE_VERBS);
            let (message, forged) = forgery(line)?;
            Attack::Forge {
                message,
                forgery: forged,
            }
        }
        "hold" => Attack::Hold(message_filter(line)?),
        "release" => Attack::Release(message_filter(line)?),
        "steal-keys" => Attack::StealKeys(selector(line)?),
        _ => Attack::RenewKeys,
    })
}

/// Returns whether the next tokens are a message filter (`append from …`) rather than a message ID
/// (`append 3 from …`).
pub(super) fn is_message_filter(line: &TokenCursor<'_>) -> bool {
    line.peek_second() == Some(&Token::Word("from"))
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
fn forgery(line: &mut TokenCursor<'_>) -> Parsed<(MessageFilter, Forgery)> {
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
            let key = value_text(line, InputLimit::Key)?;
            line.require_symbol("=")?;
            forgery.entry = Some((key, value_text(line, InputLimit::Value)?));
        }
        forgery.committed = line.take_word("committed");
    }
    Ok((message, forgery))
}

impl Display for Attack {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Attack::Tap { from, to } => write!(f, "tap {from} -> {to}"),
            Attack::Replay(message) => write!(f, "replay {message}"),
            Attack::Redirect { message, to } => write!(f, "redirect {message} to {to}"),
            Attack::Alter { message, forgery } => write!(f, "alter {message}{forgery}"),
            Attack::Forge { message, forgery } => write!(f, "forge {message}{forgery}"),
            Attack::ForgeChange(change) => write!(f, "forge {change}"),
            Attack::Hold(message) => write!(f, "hold {message}"),
            Attack::Release(message) => write!(f, "release {message}"),
            Attack::StealKeys(target) => write!(f, "steal-keys {target}"),
            Attack::RenewKeys => f.write_str("rotate-keys"),
        }
    }
}

impl Display for MessageFilter {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let kind = kind_keyword(self.kind);
        write!(f, "{kind} from {} to {}", self.from, self.to)
    }
}

impl Display for Forgery {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(term) = self.term {
            write!(f, " in term {term}")?;
        }
        if let Some((key, value)) = &self.entry {
            write!(f, " entry {}={}", MaybeQuoted(key), MaybeQuoted(value))?;
        }
        f.write_str(if self.committed { " committed" } else { "" })
    }
}

impl Display for Protection {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
