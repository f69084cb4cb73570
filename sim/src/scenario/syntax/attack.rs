//! Parses and prints the actions of a network attacker.

use std::fmt::{self, Display, Formatter};

use raftworks_core::Term;

use super::Parsed;
use super::action::{member_change, one_way, selector};
use super::value::{Value, number, value_text};
use crate::net::message::MessageKind;
use crate::scenario::expected_input::{Limit, Thing};
use crate::scenario::keywords::{KINDS, kind_word};
use crate::scenario::lexer::{Line, Token};
use crate::security::attack::{Attack, FORGED_KINDS, Lie, Passing};
use crate::security::protection::Protection;

/// Keywords that start a membership change.
const CHANGES: [&str; 5] = ["add", "remove", "reconfigure", "leave", "quorums"];

/// Parses the arguments of the attack named by `verb`.
pub(super) fn attack(verb: &str, line: &mut Line<'_>) -> Parsed<Attack> {
    Ok(match verb {
        "tap" => {
            let (from, to) = one_way(line)?;
            Attack::Tap { from, to }
        }
        "replay" => Attack::Replay(passing(line)?),
        "redirect" => {
            let message = passing(line)?;
            line.need_word("to")?;
            let to = selector(line)?;
            Attack::Redirect { message, to }
        }
        "alter" => {
            let (message, lie) = lie(line)?;
            Attack::Alter { message, lie }
        }
        "forge" if line.peek_word().is_some_and(|word| CHANGES.contains(&word)) => {
            let verb = line.peek_word().unwrap_or_default();
            line.skip();
            Attack::ForgeChange(member_change(verb, line)?)
        }
        "forge" => {
            line.want(CHANGES);
            let (message, lie) = lie(line)?;
            Attack::Forge { message, lie }
        }
        "hold" => Attack::Hold(passing(line)?),
        "release" => Attack::Release(passing(line)?),
        "steal-keys" => Attack::StealKeys(selector(line)?),
        _ => Attack::RenewKeys,
    })
}

/// Returns whether the next tokens are a message filter (`append from …`) rather than a message ID
/// (`append 3 from …`).
pub(super) fn is_passing(line: &Line<'_>) -> bool {
    line.peek_second() == Some(&Token::Word("from"))
}

/// Parses a filter for messages between servers, such as `append from 1 to 2`.
fn passing(line: &mut Line<'_>) -> Parsed<Passing> {
    let between_servers = |kind| !matches!(kind, MessageKind::Request | MessageKind::Response);
    let kinds: Vec<_> = KINDS
        .into_iter()
        .filter(|&(_, kind)| between_servers(kind))
        .collect();
    let kind = line.need_one_of(Thing::MessageKind, &kinds)?;
    ends(kind, line)
}

fn ends(kind: MessageKind, line: &mut Line<'_>) -> Parsed<Passing> {
    line.need_word("from")?;
    let from = selector(line)?;
    line.need_word("to")?;
    let to = selector(line)?;
    Ok(Passing { kind, from, to })
}

/// Parses a filter for a forgeable kind of message, followed by the forged contents.
fn lie(line: &mut Line<'_>) -> Parsed<(Passing, Lie)> {
    let kinds = FORGED_KINDS.map(|kind| (kind_word(kind), kind));
    let kind = line.need_one_of(Thing::ForgedKind, &kinds)?;
    let message = ends(kind, line)?;
    let mut lie = Lie::default();
    if line.take_word("in") {
        line.need_word("term")?;
        lie.term = Some(Term(number(line, Thing::TermNumber)?));
    }
    if kind == MessageKind::AppendEntries {
        if line.take_word("entry") {
            let key = value_text(line, Limit::Key)?;
            line.need_sign("=")?;
            lie.entry = Some((key, value_text(line, Limit::Value)?));
        }
        lie.committed = line.take_word("committed");
    }
    Ok((message, lie))
}

impl Display for Attack {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Attack::Tap { from, to } => write!(f, "tap {from} -> {to}"),
            Attack::Replay(message) => write!(f, "replay {message}"),
            Attack::Redirect { message, to } => write!(f, "redirect {message} to {to}"),
            Attack::Alter { message, lie } => write!(f, "alter {message}{lie}"),
            Attack::Forge { message, lie } => write!(f, "forge {message}{lie}"),
            Attack::ForgeChange(change) => write!(f, "forge {change}"),
            Attack::Hold(message) => write!(f, "hold {message}"),
            Attack::Release(message) => write!(f, "release {message}"),
            Attack::StealKeys(who) => write!(f, "steal-keys {who}"),
            Attack::RenewKeys => f.write_str("renew-keys"),
        }
    }
}

impl Display for Passing {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let kind = kind_word(self.kind);
        write!(f, "{kind} from {} to {}", self.from, self.to)
    }
}

impl Display for Lie {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(term) = self.term {
            write!(f, " in term {term}")?;
        }
        if let Some((key, value)) = &self.entry {
            write!(f, " entry {}={}", Value(key), Value(value))?;
        }
        f.write_str(if self.committed { " committed" } else { "" })
    }
}

impl Display for Protection {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
