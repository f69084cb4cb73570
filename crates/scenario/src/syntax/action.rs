//! Parses the actions of the scenario language, such as `crash leader`.
//!
//! The simulator prints actions. Only a [`RunAction`], which adds a position in a run, is printed
//! here.

use std::fmt::{self, Display, Formatter};

use raftworks_core::Term;
use raftworks_sim::notation::{DROP_IN_FLIGHT, DisplayMicros, MESSAGE_KEYWORDS, VERBS};
use raftworks_sim::{Action, Address, ClientId, InFlightPolicy, MemberChange, MessageId, Selector};

use super::Parsed;
use super::attack::{attack, is_message_filter};
use super::fault::{crash, fault};
use super::link::{endpoints, link_change};
use super::option::{members, on_or_off, quorums, runtime_setting};
use super::request::{compare_and_set, read, sender, submit, write};
use super::selector::{optional_target, selector, server, single_selector};
use super::value::number;
use crate::expected_input::{Expected, SyntaxElement};
use crate::keywords::{ChangeVerb, FAULT_VERBS};
use crate::lexer::{Token, TokenCursor};
use crate::syntax_tree::RunAction;

/// Parses a verb and its arguments. For `a <-> b`, it returns only the action from `a` to `b`, and
/// [`way_back`](super::link::way_back) supplies the other.
pub(super) fn action(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let verb = &*line.peek_keyword();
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
    while !line.is_at_end() && !line.is_at(DROP_IN_FLIGHT) {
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

/// Returns whether `duplicate` is followed by `request` without a message number. That form resends
/// the user's last request.
fn is_user_request(line: &TokenCursor<'_>) -> bool {
    line.is_at("request") && (line.peek_second().is_none() || line.has_ahead(1, "to"))
}

fn change_members(verb: ChangeVerb, line: &mut TokenCursor<'_>) -> Parsed<Action> {
    Ok(Action::Change {
        change: member_change(verb, line)?,
        by: optional_target(line, "by")?,
    })
}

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
    let ordinal = line.require(SyntaxElement::MessageNumber, |word| {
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
        number(line, SyntaxElement::TermNumber)?
    } else {
        0
    };

    Ok(MessageId {
        from,
        to,
        kind,
        term: Term(term),
        number: ordinal,
    })
}

fn address(line: &mut TokenCursor<'_>) -> Parsed<Address> {
    if line.take_word("client") {
        let client = line.require(SyntaxElement::ClientNumber, |word| word.parse().ok())?;
        return Ok(Address::Client(ClientId(client)));
    }
    Ok(Address::Server(server(line)?))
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
