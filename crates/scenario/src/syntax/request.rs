//! Parses the arguments of client requests: `write`, `read`, `submit` and `cas`.

use raftworks_sim::notation::{NOTHING, READ_MODES};
use raftworks_sim::{Action, ClientId, ReadMode, Recipient};

use super::selector::optional_target;
use super::value::{key_and_value, value_text};
use super::{MAX_CLIENTS, Parsed};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::lexer::TokenCursor;

/// Parses the arguments of `write`. With both a server and a sender, it is sent only once.
pub(super) fn write(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let (key, value) = key_and_value(line)?;
    let to = optional_target(line, "to")?;

    if let Some(to) = to.clone()
        && let Some(client) = sender(line)?
    {
        return Ok(Action::WriteOnce {
            client,
            key,
            value,
            to,
        });
    }
    Ok(Action::Write { key, value, to })
}

/// Parses an optional clause such as `from client 1`.
pub(super) fn sender(line: &mut TokenCursor<'_>) -> Parsed<Option<ClientId>> {
    if !line.take_word("from") {
        return Ok(None);
    }
    line.require_word("client")?;

    let expected = (InputLimit::Client, MAX_CLIENTS as u64);
    let is_valid = |id: &u32| *id as usize <= MAX_CLIENTS;
    let id = line.require(expected, |word| word.parse().ok().filter(is_valid))?;
    Ok(Some(ClientId(id)))
}

/// Parses the arguments of `read`. With both a server and a sender, it is sent only once.
pub(super) fn read(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let key = value_text(line, InputLimit::Key)?;
    let mode = line.take_one_of(&READ_MODES).unwrap_or(ReadMode::Index);
    let to = optional_target(line, "to")?;

    if let Some(to) = to.clone()
        && let Some(client) = sender(line)?
    {
        return Ok(Action::ReadOnce {
            client,
            key,
            mode,
            to,
        });
    }
    Ok(Action::Read { key, mode, to })
}

pub(super) fn submit(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let is_write = line.require_one_of(
        SyntaxElement::WriteOrRead,
        &[("write", true), ("read", false)],
    )?;
    let key = value_text(line, InputLimit::Key)?;
    let mut value = None;
    if is_write {
        line.require_symbol("=")?;
        value = Some(value_text(line, InputLimit::Value)?);
    }

    let to = match optional_target(line, "to")? {
        Some(server) => Recipient::Server(server),
        None => optional_target(line, "near")?.map_or(Recipient::Leader, Recipient::LeaderNear),
    };
    let client = sender(line)?.unwrap_or(ClientId::USER);
    Ok(Action::Submit {
        client,
        key,
        value,
        to,
    })
}

pub(super) fn compare_and_set(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let key = value_text(line, InputLimit::Key)?;
    // Only the bare keyword means "no value". In quotes or with a capital, it is a value.
    line.suggest([NOTHING]);
    let expected = if line.peek_word() == Some(NOTHING) {
        line.skip();
        None
    } else {
        Some(value_text(line, InputLimit::ExpectedValue)?)
    };
    let value = value_text(line, InputLimit::Value)?;
    let to = optional_target(line, "to")?;

    Ok(Action::CompareAndSet {
        key,
        expected,
        value,
        to,
    })
}
