//! Parses and prints the actions of the scenario language, such as `crash leader`. This includes
//! the arguments that select a server (here `leader`) or identify a message.

use std::fmt::{self, Display, Formatter};

use raftworks_core::{Index, ServerId, Term};

use super::Parsed;
use super::attack::{attack, is_message_filter};
use super::fault::{crash, fault};
use super::option::{members, quorums, runtime_setting};
use super::value::{
    DisplayMicros, MaybeQuoted, OrOff, Percent, Quoted, delay_distribution, is_name, number,
    percentage, positive_or_off, time, value_text,
};
use crate::client::{ClientId, ReadMode};
use crate::net::link::LinkChange;
use crate::net::message::{Address, MessageId};
use crate::replay::run::RunAction;
use crate::scenario::expected_input::{InputLimit, SyntaxElement};
use crate::scenario::keywords::{
    FAULT_VERBS, LINK_CLAUSES, MESSAGE_KEYWORDS, NOTHING, READ_MODES, SELECTORS, VERBS, keyword_for,
};
use crate::scenario::lexer::{Token, TokenCursor};
use crate::scenario::validate::ReferenceKind;
use crate::world::action::{Action, FailedPrecondition, MemberChange, Selector, SkipReason};
use crate::world::settings::MAX_SERVERS;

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
            let (from, to) = one_way(line)?;
            Action::Cut { from, to }
        }
        "restore" => {
            let (from, to) = one_way(line)?;
            Action::Restore { from, to }
        }
        "set" => {
            let (from, to) = one_way(line)?;
            let change = link_change(line)?;
            Action::SetLink { from, to, change }
        }
        "partition" => Action::Partition(groups(line)?),
        "isolate" => Action::Partition(vec![vec![selector(line)?]]),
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
        "cas" => compare_and_set(line)?,
        "abandon" => Action::Abandon,
        "transfer" => Action::Transfer {
            to: single_selector(line)?,
            by: optional_target(line, "by")?,
        },
        "add" if line.take_word("server") => Action::AddServer,
        "add" | "remove" | "reconfigure" | "leave" | "quorums" => Action::Change {
            change: member_change(verb, line)?,
            by: optional_target(line, "by")?,
        },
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
        "settle" if line.take_word("all") => Action::SettleAll,
        "settle" => Action::Settle,
        "take-over" => Action::TakeOver,
        "tap" | "replay" | "redirect" | "alter" | "forge" | "steal-keys" | "rotate-keys" => {
            Action::Attack(attack(verb, line)?)
        }
        verb if FAULT_VERBS.contains(&verb) => Action::Fault(fault(verb, line)?),
        "heal" => Action::Heal,
        _ => return Err(line.expected_one_of(SyntaxElement::Action, &VERBS)),
    })
}

fn groups(line: &mut TokenCursor<'_>) -> Parsed<Vec<Vec<Selector>>> {
    let mut groups = vec![vec![single_selector(line)?]];
    while !line.is_at_end() {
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

fn write(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let key = value_text(line, InputLimit::Key)?;
    line.require_symbol("=")?;
    let value = value_text(line, InputLimit::Value)?;
    let to = optional_target(line, "to")?;
    Ok(Action::Write { key, value, to })
}

fn read(line: &mut TokenCursor<'_>) -> Parsed<Action> {
    let key = value_text(line, InputLimit::Key)?;
    let mode = line.take_one_of(&READ_MODES).unwrap_or(ReadMode::Index);
    let to = optional_target(line, "to")?;
    Ok(Action::Read { key, mode, to })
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

pub(super) fn member_change(verb: &str, line: &mut TokenCursor<'_>) -> Parsed<MemberChange> {
    Ok(match verb {
        "add" => {
            const KINDS: [(&str, bool); 2] = [("voter", true), ("learner", false)];
            let is_voter = line.require_one_of(SyntaxElement::MemberKind, &KINDS)?;
            let target = single_selector(line)?;
            if is_voter {
                MemberChange::AddVoter(target)
            } else {
                MemberChange::AddLearner(target)
            }
        }
        "remove" => MemberChange::Remove(single_selector(line)?),
        "leave" => MemberChange::Leave,
        "quorums" => MemberChange::Quorums(quorums(line)?),
        _ => MemberChange::Replace {
            members: members(line)?,
            stay: line.take_word("stay"),
        },
    })
}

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

/// Parses `a -> b` or `a <-> b`. The flag is true for the bidirectional form.
pub(super) fn endpoints(line: &mut TokenCursor<'_>) -> Parsed<(Selector, Selector, bool)> {
    let from = selector(line)?;
    let both = line.take_symbol("<->");
    if !both && !line.take_symbol("->") {
        return Err(line.expected(SyntaxElement::Direction));
    }
    Ok((from, selector(line)?, both))
}

pub(super) fn one_way(line: &mut TokenCursor<'_>) -> Parsed<(Selector, Selector)> {
    let from = selector(line)?;
    line.require_symbol("->")?;
    Ok((from, selector(line)?))
}

pub(super) fn link_change(line: &mut TokenCursor<'_>) -> Parsed<LinkChange> {
    let mut change = LinkChange::default();
    loop {
        match line.require_one_of(SyntaxElement::LinkChange, &LINK_CLAUSES)? {
            0 => change.latency = Some(delay_distribution(line)?),
            1 => change.loss_ppm = Some(percentage(line)?),
            2 => change.duplicate_ppm = Some(percentage(line)?),
            3 => change.corrupt_ppm = Some(percentage(line)?),
            4 => change.jitter_us = Some(time(line)?.0),
            5 => change.stragglers = Some((percentage(line)?, delay_distribution(line)?)),
            6 => change.bandwidth = Some(positive_or_off(line, SyntaxElement::Bandwidth)?),
            _ => {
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
    let is_continuation = |word: &str| {
        let is_selector = SELECTORS.iter().any(|(name, _)| *name == word);
        is_selector
            || parse_server_id(word).is_some()
            || ["server", "with", "without"].contains(&word)
    };
    let mut all = vec![single_selector(line)?];
    while line.peek_word().is_some_and(is_continuation) {
        all.push(single_selector(line)?);
    }
    Ok(match all.pop() {
        Some(only) if all.is_empty() => only,
        last => {
            all.extend(last);
            Selector::Several(all)
        }
    })
}

/// Parses a single selector.
fn single_selector(line: &mut TokenCursor<'_>) -> Parsed<Selector> {
    if line.take_word("server") {
        return Ok(Selector::Server(server(line)?));
    }
    for (word, has) in [("with", true), ("without", false)] {
        if line.take_word(word) {
            let index = Index(number(line, SyntaxElement::EntryIndex)?);
            return Ok(if has {
                Selector::With(index)
            } else {
                Selector::Without(index)
            });
        }
    }
    line.suggest(SELECTORS.iter().map(|&(word, _)| word));
    let parse = |word: &str| {
        let keyword = SELECTORS.iter().find(|(name, _)| *name == word);
        if let Some((_, selector)) = keyword {
            return Some(selector.clone());
        }
        if let Some(id) = parse_server_id(word) {
            return Some(Selector::Server(id));
        }
        is_name(word).then(|| Selector::Named(word.to_owned()))
    };
    let selector = line.require(SyntaxElement::Servers, parse)?;
    match selector {
        Selector::Server(id) => line.record_reference(ReferenceKind::Server(id)),
        Selector::Named(_) => line.record_reference(ReferenceKind::Name),
        _ => {}
    }
    Ok(selector)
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

impl Display for Action {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Action::Crash(target) => write!(f, "crash {target}"),
            Action::Restart(target) => write!(f, "restart {target}"),
            Action::Pause(target) => write!(f, "pause {target}"),
            Action::Resume(target) => write!(f, "resume {target}"),
            Action::TimeOut(target) => write!(f, "timeout {target}"),
            Action::Campaign(target) => write!(f, "campaign {target}"),
            Action::Cut { from, to } => write!(f, "cut {from} -> {to}"),
            Action::Restore { from, to } => write!(f, "restore {from} -> {to}"),
            Action::SetLink { from, to, change } => write!(f, "set {from} -> {to} {change}"),
            Action::Partition(groups) => {
                f.write_str(if groups.len() == 1 {
                    "isolate"
                } else {
                    "partition"
                })?;
                for (index, group) in groups.iter().enumerate() {
                    if index > 0 {
                        f.write_str(" |")?;
                    }
                    for target in group {
                        write!(f, " {target}")?;
                    }
                }
                Ok(())
            }
            Action::Heal => f.write_str("heal"),
            Action::Settle => f.write_str("settle"),
            Action::SettleAll => f.write_str("settle all"),
            Action::TakeOver => f.write_str("take-over"),
            Action::Write { key, value, to } => {
                write!(f, "write {}={}", MaybeQuoted(key), MaybeQuoted(value))?;
                match to {
                    Some(to) => write!(f, " to {to}"),
                    None => Ok(()),
                }
            }
            Action::Read { key, mode, to } => {
                let mode = keyword_for(&READ_MODES, mode);
                write!(f, "read {} {mode}", MaybeQuoted(key))?;
                write_target(f, " to ", to.as_ref())
            }
            Action::CompareAndSet {
                key,
                expected,
                value,
                to,
            } => {
                write!(f, "cas {} ", MaybeQuoted(key))?;
                match expected.as_deref() {
                    None => f.write_str(NOTHING)?,
                    Some(NOTHING) => Quoted(NOTHING).fmt(f)?,
                    Some(expected) => MaybeQuoted(expected).fmt(f)?,
                }
                write!(f, " {}", MaybeQuoted(value))?;
                write_target(f, " to ", to.as_ref())
            }
            Action::SendAgain { to } => {
                f.write_str("duplicate request")?;
                write_target(f, " to ", to.as_ref())
            }
            Action::Abandon => f.write_str("abandon"),
            Action::Transfer { to, by } => {
                write!(f, "transfer {to}")?;
                write_target(f, " by ", by.as_ref())
            }
            Action::Change { change, by } => {
                change.fmt(f)?;
                write_target(f, " by ", by.as_ref())
            }
            Action::AddServer => f.write_str("add server"),
            Action::Snapshot(target) => write!(f, "snapshot {target}"),
            Action::Wipe(target) => write!(f, "wipe {target}"),
            Action::Readmit(target) => write!(f, "readmit {target}"),
            Action::ForceMembers { members, on } => write!(f, "force members {members} on {on}"),
            Action::Switch(setting) => write!(f, "switch {setting}"),
            Action::Drop(id) => write!(f, "drop {id}"),
            Action::Duplicate(id) => write!(f, "duplicate {id}"),
            Action::Hold(id) => write!(f, "hold {id}"),
            Action::Release(id) => write!(f, "release {id}"),
            Action::Fault(fault) => fault.fmt(f),
            Action::Attack(attack) => attack.fmt(f),
        }
    }
}

impl Action {
    /// Returns the keyword that starts this action in scenario syntax.
    pub fn verb(&self) -> &'static str {
        let text = self.to_string();
        let first = text.split(' ').next();
        let known = VERBS.iter().find(|verb| first == Some(**verb));
        known.copied().unwrap_or_default()
    }
}

/// Writes `word` and the selector, if there is one.
fn write_target(f: &mut Formatter<'_>, word: &str, target: Option<&Selector>) -> fmt::Result {
    target.map_or(Ok(()), |target| write!(f, "{word}{target}"))
}

impl Display for MemberChange {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            MemberChange::AddVoter(id) => write!(f, "add voter {id}"),
            MemberChange::AddLearner(id) => write!(f, "add learner {id}"),
            MemberChange::Remove(id) => write!(f, "remove {id}"),
            MemberChange::Leave => f.write_str("leave"),
            MemberChange::Quorums(quorums) => {
                write!(f, "quorums {} {}", quorums.election, quorums.commit)
            }
            MemberChange::Replace { members, stay } => {
                let stay = if *stay { " stay" } else { "" };
                write!(f, "reconfigure {members}{stay}")
            }
        }
    }
}

/// Formats the ID as, for example, `append 3 from 2 to 5 in term 4`.
impl Display for MessageId {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let kind = keyword_for(&MESSAGE_KEYWORDS, &self.kind);
        write!(
            f,
            "{kind} {} from {} to {}",
            self.number,
            DisplayAddress(self.from),
            DisplayAddress(self.to)
        )?;
        match (self.from, self.to) {
            (Address::Server(_), Address::Server(_)) => write!(f, " in term {}", self.term),
            _ => Ok(()),
        }
    }
}

struct DisplayAddress(Address);

impl Display for DisplayAddress {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self.0 {
            Address::Server(id) => id.fmt(f),
            Address::Client(client) => write!(f, "client {}", client.0),
        }
    }
}

impl Display for LinkChange {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut parts = Vec::new();
        parts.extend(self.latency.map(|latency| format!("latency {latency}")));
        parts.extend(self.loss_ppm.map(|ppm| format!("loss {}", Percent(ppm))));
        let duplicate = self.duplicate_ppm;
        parts.extend(duplicate.map(|ppm| format!("duplicate {}", Percent(ppm))));
        let corrupt = self.corrupt_ppm;
        parts.extend(corrupt.map(|ppm| format!("corrupt {}", Percent(ppm))));
        parts.extend(
            self.jitter_us
                .map(|us| format!("jitter {}", DisplayMicros(us))),
        );
        let stragglers = self.stragglers;
        parts.extend(stragglers.map(|(ppm, by)| format!("stragglers {} {by}", Percent(ppm))));
        parts.extend(
            self.bandwidth
                .map(|bytes| format!("bandwidth {}", OrOff(bytes))),
        );
        let capacity = self.capacity.map(u64::from);
        parts.extend(capacity.map(|max| format!("capacity {}", OrOff(max))));
        f.write_str(&parts.join(" "))
    }
}

impl Display for Selector {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Selector::Server(id) => id.fmt(f),
            Selector::Named(name) => f.write_str(name),
            Selector::With(index) => write!(f, "with {index}"),
            Selector::Without(index) => write!(f, "without {index}"),
            Selector::Several(all) => {
                let words: Vec<String> = all.iter().map(ToString::to_string).collect();
                f.write_str(&words.join(" "))
            }
            word => f.write_str(keyword_for(&SELECTORS, word)),
        }
    }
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

impl Display for SkipReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            SkipReason::NoMatch(target) => {
                write!(f, "\u{201c}{target}\u{201d} matches no server at this time")
            }
            SkipReason::Ambiguous(target) => write!(
                f,
                "\u{201c}{target}\u{201d} matches several servers, but this membership change \
                 takes only one"
            ),
            SkipReason::NoSuchServer(id) => write!(f, "there is no server {id}"),
            SkipReason::NoSuchMessage(id) => write!(f, "message {id} is not in flight"),
            SkipReason::NothingToDo => f.write_str("the action would change nothing"),
            SkipReason::NotPossible(reason) => reason.fmt(f),
            SkipReason::CorruptDisk(id) => write!(
                f,
                "server {id} cannot start, because a record on its disk fails its checksum"
            ),
            SkipReason::ClientBusy => f.write_str("too many requests are pending"),
            SkipReason::Refused(refusal) => refusal.fmt(f),
        }
    }
}

impl Display for FailedPrecondition {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            FailedPrecondition::Down(id) => write!(f, "server {id} is down"),
            FailedPrecondition::Paused(id) => write!(f, "server {id} is paused"),
            FailedPrecondition::IsLeader(id) => {
                write!(f, "server {id} is the leader and has no election timer")
            }
            FailedPrecondition::LeaseActive(id) => write!(
                f,
                "server {id} cannot start an election while its leader’s lease may be valid"
            ),
            FailedPrecondition::NothingApplied(id) => write!(
                f,
                "server {id} has no newly applied entries to snapshot, or no configuration yet"
            ),
            FailedPrecondition::ServerLimit(max) => {
                write!(f, "the simulator supports at most {max} servers")
            }
            FailedPrecondition::Unsupported => {
                f.write_str("the implementation does not support this")
            }
            FailedPrecondition::SelfLink(id) => write!(f, "server {id} has no link to itself"),
            FailedPrecondition::NoViableQuorum => write!(
                f,
                "the servers eligible to be leader do not form a quorum, so recovery is not \
                 guaranteed"
            ),
            FailedPrecondition::MayNotLead(id) => {
                write!(
                    f,
                    "server {id} is not eligible to be leader, so it cannot start an election"
                )
            }
            FailedPrecondition::NoBackup(id) => {
                write!(f, "there is no backup of server {id}'s disk")
            }
            FailedPrecondition::NoRequest => f.write_str("your client has no pending request"),
            FailedPrecondition::NoSuchMessage => f.write_str("there is no matching message"),
            FailedPrecondition::NotSigned => {
                f.write_str("the change is not signed by an administrator")
            }
        }
    }
}
