//! Parses the actions of the scenario language, such as `crash leader`. This includes the arguments
//! that select a server (here `leader`) or identify a message.
//!
//! The simulator prints actions. Only a [`RunAction`], which adds a position in a run, is printed
//! here.

use std::fmt::{self, Display, Formatter};

use raftworks_core::{Index, ServerId, Term};
use raftworks_sim::notation::{
    DROP_IN_FLIGHT, DisplayMicros, MESSAGE_KEYWORDS, NOTHING, READ_MODES, SELECTORS, VERBS,
};
use raftworks_sim::settings::MAX_SERVERS;
use raftworks_sim::{
    Action, Address, Attack, ClientId, Fault, InFlightPolicy, LinkChange, MemberChange, MessageId,
    ReadMode, Recipient, Selector,
};

use super::Parsed;
use super::attack::{attack, is_message_filter};
use super::fault::{crash, fault};
use super::option::{members, on_or_off, quorums, runtime_setting};
use super::value::{
    delay_distribution, is_name, key_and_value, number, percentage, positive_or_off, time,
    value_text,
};
use crate::expected_input::{Expected, InputLimit, SyntaxElement};
use crate::keywords::{ChangeVerb, FAULT_VERBS, LINK_CLAUSES, LinkProperty};
use crate::lexer::{Token, TokenCursor};
use crate::syntax_tree::RunAction;
use crate::validate::ReferenceKind;

/// Parses a verb and its arguments. For `a <-> b`, it returns only the action from `a` to `b`, and
/// [`way_back`] supplies the other.
pub(super) fn action(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let verb = line.peek_word().unwrap_or_default();
    if !VERBS.contains(&verb) {
        return Err(line.expected_one_of(SyntaxElement::Action, &VERBS));
    }

    line.skip();
    Ok(match verb {
        "crash" => crash(line)?,
        "restart" => Action::Restart(selector(line)?),
        "pause" => Action::Pause(selector(line)?),
        "resume" => Action::Resume(selector(line)?),
        "timeout" => Action::TimeOut(selector(line)?),
        "campaign" => Action::Campaign(selector(line)?),
        "cut" => {
            let (from, to) = endpoints(line)?;
            let in_flight = in_flight_policy(line);
            Action::Cut {
                from,
                to,
                in_flight,
            }
        }
        "restore" => {
            let (from, to) = endpoints(line)?;
            Action::Restore { from, to }
        }
        "set" => {
            let (from, to) = endpoints(line)?;
            let change = link_change(line)?;
            Action::SetLink { from, to, change }
        }
        "partition" => Action::Partition(groups(line)?, in_flight_policy(line)),
        "isolate" => Action::Partition(vec![vec![selector(line)?]], in_flight_policy(line)),
        "write" => write(line)?,
        "drop" => Action::Drop(message(line)?),
        "duplicate" if is_user_request(line) => {
            line.skip();
            Action::SendAgain {
                to: optional_target(line, "to")?,
            }
        }
        "duplicate" => Action::Duplicate(message(line)?),
        "hold" | "release" if is_message_filter(line) => Action::Attack(attack(verb, line)?),
        "hold" => Action::Hold(message(line)?),
        "release" => Action::Release(message(line)?),
        "read" => read(line)?,
        "submit" => submit(line)?,
        "cas" => compare_and_set(line)?,
        "abandon" => Action::Abandon(sender(line)?.unwrap_or(ClientId::USER)),
        "stop-retrying" => Action::StopRetrying,
        "load" => Action::Load(on_or_off(line)?),
        "transfer" => Action::Transfer {
            to: single_selector(line)?,
            by: optional_target(line, "by")?,
        },
        "add" => {
            if line.take_word("server") {
                Action::AddServer
            } else {
                change_members(ChangeVerb::Add, line)?
            }
        }
        "remove" => change_members(ChangeVerb::Remove, line)?,
        "reconfigure" => change_members(ChangeVerb::Reconfigure, line)?,
        "leave" => change_members(ChangeVerb::Leave, line)?,
        "quorums" => change_members(ChangeVerb::Quorums, line)?,
        "snapshot" => Action::Snapshot(selector(line)?),
        "wipe" => Action::Wipe(selector(line)?),
        "readmit" => Action::Readmit(selector(line)?),
        "force" => {
            line.require_word("members")?;
            let members = members(line)?;
            line.require_word("on")?;
            let on = single_selector(line)?;
            Action::ForceMembers { members, on }
        }
        "switch" => Action::Switch(runtime_setting(line)?),
        "settle" => {
            if line.take_word("all") {
                Action::SettleAll
            } else {
                Action::Settle
            }
        }
        "take-over" => Action::TakeOver,
        "tap" | "replay" | "redirect" | "alter" | "forge" | "steal-keys" | "rotate-keys" => {
            Action::Attack(attack(verb, line)?)
        }
        verb if FAULT_VERBS.contains(&verb) => Action::Fault(fault(verb, line)?),
        "heal" => Action::Heal,
        _ => return Err(line.expected_one_of(SyntaxElement::Action, &VERBS)),
    })
}

fn in_flight_policy(line: &mut TokenCursor<'_>) -> InFlightPolicy {
    if line.take_word(DROP_IN_FLIGHT) {
        InFlightPolicy::Drop
    } else {
        InFlightPolicy::Deliver
    }
}

/// Parses the two or more groups of a partition, such as `1 2 | 3 4 5`.
fn groups(line: &mut TokenCursor<'_>) -> Parsed<Vec<Vec<Selector>>> {
    let mut groups = vec![vec![single_selector(line)?]];
    while !line.is_at_end() && line.peek_word() != Some(DROP_IN_FLIGHT) {
        if line.take_symbol("|") {
            groups.push(vec![single_selector(line)?]);
        } else if let Some(group) = groups.last_mut() {
            group.push(single_selector(line)?);
        }
    }

    if groups.len() < 2 {
        return Err(line.expected(SyntaxElement::AnotherGroup));
    }
    Ok(groups)
}

/// Parses the arguments of `write`. With both a server and a sender, it is sent only once.
fn write(line: &mut TokenCursor<'_>) -> Parsed<Action> {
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
fn sender(line: &mut TokenCursor<'_>) -> Parsed<Option<ClientId>> {
    if !line.take_word("from") {
        return Ok(None);
    }
    line.require_word("client")?;

    let expected = (InputLimit::Client, super::MAX_CLIENTS as u64);
    let is_valid = |id: &u32| *id as usize <= super::MAX_CLIENTS;
    let id = line.require(expected, |word| word.parse().ok().filter(is_valid))?;
    Ok(Some(ClientId(id)))
}

/// Parses the arguments of `read`. With both a server and a sender, it is sent only once.
fn read(line: &mut TokenCursor<'_>) -> Parsed<Action> {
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

fn submit(line: &mut TokenCursor<'_>) -> Parsed<Action> {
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

fn compare_and_set(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let key = value_text(line, InputLimit::Key)?;
    // Only the bare keyword means "no value". In quotes, it is an ordinary string.
    let expected = if line.take_word(NOTHING) {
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

/// Returns whether `duplicate` is followed by `request` without a message number. That form resends
/// the user's last request.
fn is_user_request(line: &TokenCursor<'_>) -> bool {
    let next = line.peek_second();
    line.peek_word() == Some("request") && matches!(next, None | Some(Token::Word("to")))
}

/// Parses an optional clause consisting of `word` and a selector, such as `to 3`.
fn optional_target(line: &mut TokenCursor<'_>, word: &'static str) -> Parsed<Option<Selector>> {
    if line.take_word(word) {
        return Ok(Some(single_selector(line)?));
    }
    Ok(None)
}

fn change_members(verb: ChangeVerb, line: &mut TokenCursor<'_>) -> Parsed<Action> {
    Ok(Action::Change {
        change: member_change(verb, line)?,
        by: optional_target(line, "by")?,
    })
}

/// Parses the arguments that follow `verb`.
pub(super) fn member_change(verb: ChangeVerb, line: &mut TokenCursor<'_>) -> Parsed<MemberChange> {
    Ok(match verb {
        ChangeVerb::Add => {
            const KINDS: [(&str, bool); 2] = [("voter", true), ("learner", false)];
            let is_voter = line.require_one_of(SyntaxElement::MemberKind, &KINDS)?;
            let target = single_selector(line)?;
            if is_voter {
                MemberChange::AddVoter(target)
            } else {
                MemberChange::AddLearner(target)
            }
        }
        ChangeVerb::Remove => MemberChange::Remove(single_selector(line)?),
        ChangeVerb::Leave => MemberChange::Leave,
        ChangeVerb::Quorums => MemberChange::Quorums(quorums(line)?),
        ChangeVerb::Reconfigure => MemberChange::Replace {
            members: members(line)?,
            stay: line.take_word("stay"),
        },
    })
}

/// Parses a message ID, such as `append 3 from 1 to 2 in term 4`.
pub(super) fn message(line: &mut TokenCursor<'_>) -> Parsed<MessageId> {
    let kind = line.require_one_of(SyntaxElement::MessageKind, &MESSAGE_KEYWORDS)?;
    let is_valid = |n: &u32| *n > 0;
    let number = line.require(SyntaxElement::MessageNumber, |word| {
        word.parse().ok().filter(is_valid)
    })?;

    line.require_word("from")?;
    let from = address(line)?;
    line.require_word("to")?;
    let to = address(line)?;

    // A message to or from a client has no term, which its ID records as 0.
    let between_servers = matches!((from, to), (Address::Server(_), Address::Server(_)));
    let term = if between_servers {
        line.require_word("in")?;
        line.require_word("term")?;
        self::number(line, SyntaxElement::TermNumber)?
    } else {
        0
    };

    Ok(MessageId {
        from,
        to,
        kind,
        term: Term(term),
        number,
    })
}

fn address(line: &mut TokenCursor<'_>) -> Parsed<Address> {
    if line.take_word("client") {
        let client = line.require(SyntaxElement::ClientNumber, |word| word.parse().ok())?;
        return Ok(Address::Client(ClientId(client)));
    }
    Ok(Address::Server(server(line)?))
}

/// Parses `a -> b` or `a <-> b`. For the latter, the line's parser adds the opposite direction.
pub(super) fn endpoints(line: &mut TokenCursor<'_>) -> Parsed<(Selector, Selector)> {
    let from = selector(line)?;
    if !line.take_symbol("->") && !line.take_symbol("<->") {
        return Err(line.expected(SyntaxElement::Direction));
    }
    Ok((from, selector(line)?))
}

/// Returns whether `line` names both directions of its links.
pub(super) fn is_two_way(line: &TokenCursor<'_>) -> bool {
    line.tokens().any(|token| *token == Token::Symbol("<->"))
}

/// Returns `action` for the opposite direction of its links, if its `line` names both.
pub(super) fn way_back(action: &Action, line: &TokenCursor<'_>) -> Option<Action> {
    if !is_two_way(line) {
        return None;
    }

    let mut back = action.clone();
    if let Action::Cut { from, to, .. }
    | Action::Restore { from, to }
    | Action::SetLink { from, to, .. }
    | Action::Fault(
        Fault::Clog { from, to } | Fault::Unclog { from, to } | Fault::Flap { from, to, .. },
    )
    | Action::Attack(Attack::Tap { from, to }) = &mut back
    {
        std::mem::swap(from, to);
    }
    (back != *action).then_some(back)
}

/// Parses exactly one action. It rejects `<->`, which stands for one action per direction.
pub(super) fn single_action(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    // A second cursor finds the arrow again, so that the error points at it.
    let mut arrow = line.clone();
    let action = action(line)?;

    while let Some(token) = arrow.peek() {
        if *token == Token::Symbol("<->") {
            return Err(arrow.expected(Expected::Word("->")));
        }
        arrow.skip();
    }
    Ok(action)
}

/// Parses the rest of the line as one or more link properties, such as `latency 5ms loss 2%`.
pub(super) fn link_change(line: &mut TokenCursor<'_>) -> Parsed<LinkChange> {
    let mut change = LinkChange::default();
    loop {
        match line.require_one_of(SyntaxElement::LinkChange, &LINK_CLAUSES)? {
            LinkProperty::Latency => change.latency = Some(delay_distribution(line)?),
            LinkProperty::Loss => change.loss_ppm = Some(percentage(line)?),
            LinkProperty::Duplicate => change.duplicate_ppm = Some(percentage(line)?),
            LinkProperty::Corrupt => change.corrupt_ppm = Some(percentage(line)?),
            LinkProperty::Jitter => change.jitter_us = Some(time(line)?.0),
            LinkProperty::Stragglers => {
                change.stragglers = Some((percentage(line)?, delay_distribution(line)?));
            }
            LinkProperty::Bandwidth => {
                change.bandwidth = Some(positive_or_off(line, SyntaxElement::Bandwidth)?);
            }
            LinkProperty::Capacity => {
                let max = positive_or_off(line, SyntaxElement::Capacity)?;
                change.capacity = Some(u32::try_from(max).unwrap_or(u32::MAX));
            }
        }

        if line.is_at_end() {
            line.suggest(LINK_CLAUSES.map(|(word, _)| word));
            return Ok(change);
        }
    }
}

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

fn single_selector(line: &mut TokenCursor<'_>) -> Parsed<Selector> {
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

/// Formats the event index, time and action, as in `812 at 1204511us crash 3`.
impl Display for RunAction {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} at {} {}",
            self.number,
            DisplayMicros(self.time.0),
            self.action
        )
    }
}
