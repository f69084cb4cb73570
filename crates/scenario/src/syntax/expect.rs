//! Parses and prints the `expect` lines of a scenario file. Each line asserts something about the
//! run, such as `expect leader by 2s`.

use std::fmt::{self, Display, Formatter};

use raftworks_check::{PROPERTIES, Property};
use raftworks_core::{Index, Term, Time};
use raftworks_sim::Selector;
use raftworks_sim::notation::{DisplayMicros, MaybeQuoted, keyword_for};

use super::option::servers;
use super::selector::{selector, server};
use super::setting::terms;
use super::step::counted_trigger;
use super::time::time;
use super::value::{key_and_value, number};
use super::{Parsed, checked};
use crate::error::{ParseError, nearest};
use crate::expected_input::SyntaxElement;
use crate::keywords::{CONDITIONS, COUNTS, ConditionKeyword};
use crate::lexer::{Role, Token, TokenCursor};
use crate::validate::ReferenceKind;
use crate::{Condition, Expectation, ServerScope, TimeConstraint};

/// Parses the rest of a line after the `expect` keyword.
pub(super) fn expectation(line: &mut TokenCursor<'_>) -> Parsed<Expectation> {
    line.suggest(["always", "never", "violates"]);
    line.suggest(COUNTS.map(|(word, _)| word));

    let (condition, timing) = match &*line.peek_keyword() {
        _ if is_at_key(line) => condition_with_deadline(line)?,
        "violates" => violated(line)?,
        "always" => {
            line.skip();
            let condition = condition(line)?;
            let (from, to) = window(line)?;
            (condition, TimeConstraint::Always { from, to })
        }
        "never" => {
            line.skip();
            let condition = condition(line)?;
            let (from, to) = window(line)?;
            (condition, TimeConstraint::Never { from, to })
        }
        word if COUNTS.iter().any(|(known, _)| *known == word) => {
            let count = event_count(line)?;
            let (from, to) = window(line)?;
            (count, TimeConstraint::During { from, to })
        }
        _ => condition_with_deadline(line)?,
    };

    Ok(Expectation {
        line: line.number(),
        condition,
        timing,
    })
}

/// Returns whether the next token is followed by `=`. That makes it a key, even if it is spelled
/// like a keyword.
pub(super) fn is_at_key(line: &TokenCursor<'_>) -> bool {
    matches!(line.peek_second(), Some(Token::Symbol("=")))
}

fn condition_with_deadline(line: &mut TokenCursor<'_>) -> Parsed<(Condition, TimeConstraint)> {
    let condition = condition(line)?;
    let timing = if line.take_word("by") {
        TimeConstraint::By(deadline(line)?)
    } else if line.take_word("at") {
        TimeConstraint::At(deadline(line)?)
    } else {
        return Err(line.expected(SyntaxElement::ByOrAt));
    };
    Ok((condition, timing))
}

/// Parses an expected violation, such as `violates log-matching also state-machine-safety by 2s`.
fn violated(line: &mut TokenCursor<'_>) -> Parsed<(Condition, TimeConstraint)> {
    line.skip();
    if line.take_word("any") {
        line.require_word("by")?;
        return Ok((Condition::ViolatedAny, TimeConstraint::By(deadline(line)?)));
    }

    let property = property(line)?;
    let mut also = Vec::new();
    if line.take_word("also") {
        while also.is_empty() || !line.is_at("by") {
            also.push(self::property(line)?);
        }
    }

    line.require_word("by")?;
    let by = TimeConstraint::By(deadline(line)?);
    Ok((Condition::Violated { property, also }, by))
}

/// Parses a property given by its key, its number or its quoted name.
pub(super) fn property(line: &mut TokenCursor<'_>) -> Parsed<Property> {
    let words = PROPERTIES.map(Property::key);
    line.suggest(words);

    let found = match line.peek() {
        Some(Token::Word(name)) => (*name).to_string(),
        Some(Token::Text(name)) => name.to_string(),
        _ => String::new(),
    };
    if let Some(property) = Property::from_name(&found) {
        line.consume_as(Role::Property);
        return Ok(property);
    }
    Err(ParseError {
        suggestion: nearest(&found, &words),
        ..line.expected(SyntaxElement::Property)
    })
}

/// Parses an event count, such as `exactly 2 elections by 3`.
fn event_count(line: &mut TokenCursor<'_>) -> Parsed<Condition> {
    let bound = line.require_one_of(SyntaxElement::CountBound, &COUNTS)?;
    let times = line.require(SyntaxElement::OccurrenceCount, |word| word.parse().ok())?;
    let trigger = counted_trigger(line)?;
    Ok(Condition::EventCount {
        bound,
        times,
        trigger,
    })
}

fn deadline(line: &mut TokenCursor<'_>) -> Parsed<Time> {
    let time = time(line)?;
    line.record_reference(ReferenceKind::Deadline(time));
    Ok(time)
}

/// Parses a time interval, such as `from 1s to 2s`.
fn window(line: &mut TokenCursor<'_>) -> Parsed<(Time, Time)> {
    line.require_word("from")?;
    let from = time(line)?;
    line.require_word("to")?;
    let to = checked(line, SyntaxElement::LaterTime, |line| {
        Ok(Some(time(line)?).filter(|to| *to >= from))
    })?;
    line.record_reference(ReferenceKind::Deadline(to));
    Ok((from, to))
}

/// Parses a condition on the cluster's state, such as `leader 2` or `x=7 on majority`.
pub(super) fn condition(line: &mut TokenCursor<'_>) -> Parsed<Condition> {
    if is_at_key(line) {
        let (key, value) = key_and_value(line)?;
        let at = server_scope(line)?;
        return Ok(Condition::Value { key, value, at });
    }

    let keyword = line.require_one_of(SyntaxElement::Condition, &CONDITIONS)?;
    Ok(match keyword {
        ConditionKeyword::Leader => Condition::Leader(match &*line.peek_keyword() {
            // Without a selector, any server may be the leader. These words start the next clause.
            "by" | "at" | "from" | "and" | "" => Selector::All,
            _ => selector(line)?,
        }),
        ConditionKeyword::Commit => Condition::Committed {
            index: Index(number(line, SyntaxElement::Index)?),
            at: server_scope(line)?,
        },
        ConditionKeyword::Log => {
            let server = server(line)?;
            line.require_symbol(":")?;
            let terms = terms(line)?;
            Condition::Log { server, terms }
        }
        ConditionKeyword::Voters => Condition::Voters(servers(line)?),
        ConditionKeyword::Response => {
            let (key, value) = key_and_value(line)?;
            Condition::Response { key, value }
        }
        ConditionKeyword::Joint => Condition::Joint,
        ConditionKeyword::Term => Condition::Term(Term(number(line, SyntaxElement::TermNumber)?)),
        ConditionKeyword::Converged => Condition::Converged,
    })
}

/// Parses an optional `on …` clause. A plain selector requires all matching servers, and no clause
/// means any server.
fn server_scope(line: &mut TokenCursor<'_>) -> Parsed<ServerScope> {
    if !line.take_word("on") {
        return Ok(ServerScope::Any(Selector::All));
    }
    if line.take_word("majority") {
        return Ok(ServerScope::Majority);
    }
    if line.take_word("any") {
        return Ok(ServerScope::Any(selector(line)?));
    }
    if line.take_word("exactly") {
        let count = line.require(SyntaxElement::ServerCount, |word| word.parse().ok())?;
        line.require_word("of")?;
        return Ok(ServerScope::Exactly(count, selector(line)?));
    }
    Ok(ServerScope::Every(selector(line)?))
}

impl Display for Expectation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let condition = &self.condition;
        let (word, from, to) = match self.timing {
            TimeConstraint::By(time) => {
                return write!(f, "expect {condition} by {}", DisplayMicros(time.0));
            }
            TimeConstraint::At(time) => {
                return write!(f, "expect {condition} at {}", DisplayMicros(time.0));
            }
            TimeConstraint::Always { from, to } => ("always ", from, to),
            TimeConstraint::Never { from, to } => ("never ", from, to),
            TimeConstraint::During { from, to } => ("", from, to),
        };

        let from = DisplayMicros(from.0);
        let to = DisplayMicros(to.0);
        write!(f, "expect {word}{condition} from {from} to {to}")
    }
}

impl Display for Condition {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Condition::Leader(Selector::All) => f.write_str("leader"),
            Condition::Leader(target) => write!(f, "leader {target}"),
            Condition::Committed { index, at } => write!(f, "commit {index}{at}"),
            Condition::Value { key, value, at } => {
                write!(f, "{}={}{at}", MaybeQuoted(key), MaybeQuoted(value))
            }
            Condition::Log { server, terms } => {
                write!(f, "log {server}:")?;
                terms.iter().try_for_each(|term| write!(f, " {term}"))
            }
            Condition::Converged => f.write_str("converged"),
            Condition::Term(term) => write!(f, "term {term}"),
            Condition::Voters(voters) => {
                f.write_str("voters")?;
                voters.iter().try_for_each(|id| write!(f, " {id}"))
            }
            Condition::Joint => f.write_str("joint"),
            Condition::Response { key, value } => {
                write!(f, "response {}={}", MaybeQuoted(key), MaybeQuoted(value))
            }
            Condition::Violated { property, also } => {
                write!(f, "violates {}", property.key())?;
                f.write_str(if also.is_empty() { "" } else { " also" })?;
                also.iter()
                    .try_for_each(|other| write!(f, " {}", other.key()))
            }
            Condition::ViolatedAny => f.write_str("violates any"),
            Condition::EventCount {
                bound,
                times,
                trigger,
            } => {
                write!(f, "{} {times} {trigger}", keyword_for(&COUNTS, bound))
            }
        }
    }
}

impl Display for ServerScope {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            ServerScope::Any(Selector::All) => Ok(()),
            ServerScope::Any(target) => write!(f, " on any {target}"),
            ServerScope::Every(target) => write!(f, " on {target}"),
            ServerScope::Exactly(count, target) => write!(f, " on exactly {count} of {target}"),
            ServerScope::Majority => f.write_str(" on majority"),
        }
    }
}
