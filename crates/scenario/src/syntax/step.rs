//! Parses and prints steps: the lines that start with `at`, `when` or `then`.

use std::fmt::{self, Display, Formatter};
use std::sync::Arc;

use raftworks_core::Index;
use raftworks_sim::ClientId;
use raftworks_sim::notation::{DisplayMicros, Quoted, VERBS, keyword_for};

use super::Parsed;
use super::action::{action, single_action};
use super::narration::{caption, question, write_topic};
use super::picture::write_details;
use super::selector::selector;
use super::time::{action_time, is_time_unit, positive_time_us, time};
use super::value::{is_name, number, quoted_text};
use crate::expected_input::SyntaxElement;
use crate::keywords::{DIRECTIVES, REPLIES, TRIGGERS};
use crate::lexer::TokenCursor;
use crate::validate::ReferenceKind;
use crate::{Directive, RunCaption, ScenarioStep, Schedule, Trigger, TriggerKind};

pub(super) fn step(line: &mut TokenCursor<'_>) -> Parsed<ScenarioStep> {
    let (then, when, delay_us) = timing(line)?;
    let directive = if matches!(when, Schedule::Saved { .. }) {
        if !then {
            line.suggest(["caption"]);
        }
        Directive::Act(single_action(line)?)
    } else {
        directive(line)?
    };

    Ok(ScenarioStep {
        line: line.number(),
        then,
        when,
        delay_us,
        directive,
    })
}

/// Parses all that precedes a step's directive. Returns whether the step starts with `then`, its
/// schedule, and its delay in microseconds.
pub(super) fn timing(line: &mut TokenCursor<'_>) -> Parsed<(bool, Schedule, u64)> {
    let then = line.take_word("then");
    let when = schedule(line)?;
    let is_saved = matches!(when, Schedule::Saved { .. });
    let delay_us = if !is_saved && line.take_word("after") {
        time(line)?.0
    } else {
        0
    };
    Ok((then, when, delay_us))
}

/// Returns whether `line` starts like `at 2s event 812 caption`.
pub(super) fn is_saved_caption(line: &TokenCursor<'_>) -> bool {
    let event = 1 + time_length(line, 1);
    line.has_ahead(event, "event") && line.has_ahead(event + 2, "caption")
}

/// Returns the number of words in the time that starts `offset` tokens after the next one.
fn time_length(line: &TokenCursor<'_>, offset: usize) -> usize {
    let has_separate_unit = line.peek_word_ahead(offset + 1).is_some_and(is_time_unit);
    1 + usize::from(has_separate_unit)
}

/// Parses a caption of the user. It is no step, so a `then` on the next line does not wait for it.
pub(super) fn saved_caption(line: &mut TokenCursor<'_>) -> Parsed<RunCaption> {
    line.require_word("at")?;
    let time = action_time(line)?;
    line.require_word("event")?;
    let event = number(line, SyntaxElement::EventNumber)?;
    line.require_word("caption")?;
    let text = Arc::from(quoted_text(line)?);
    Ok(RunCaption { time, event, text })
}

/// Returns whether `line` starts like a saved action or caption, as in `at 2s event 812 crash 3`.
/// It need not be valid.
pub fn is_saved_action(line: &str) -> bool {
    let mut words = line.split_whitespace().peekable();
    words.next_if(|word| word.eq_ignore_ascii_case("then"));
    if !words
        .next()
        .is_some_and(|word| word.eq_ignore_ascii_case("at"))
    {
        return false;
    }

    words.next();
    words.next_if(|word| is_time_unit(word));
    words
        .next()
        .is_some_and(|word| word.eq_ignore_ascii_case("event"))
}

/// Parses an optional `at …`, `at … event …`, `at … every …` or `when …` clause.
fn schedule(line: &mut TokenCursor<'_>) -> Parsed<Schedule> {
    if line.take_word("at") {
        if line.has_ahead(time_length(line, 0), "event") {
            line.names.is_open = true;
            let time = action_time(line)?;
            line.skip();
            let event = number(line, SyntaxElement::EventNumber)?;
            return Ok(Schedule::Saved { time, event });
        }

        let from = time(line)?;
        if !line.take_word("every") {
            return Ok(Schedule::At(from));
        }
        let every_us = positive_time_us(line)?;
        line.record_reference(ReferenceKind::Every(every_us));
        return Ok(Schedule::Every { from, every_us });
    }

    if line.take_word("when") {
        return Ok(Schedule::On(trigger(line)?));
    }
    Ok(Schedule::Now)
}

/// Parses a trigger, such as `commit 3 by leader`.
pub(super) fn trigger(line: &mut TokenCursor<'_>) -> Parsed<Trigger> {
    let kind = line.require_one_of(SyntaxElement::Trigger, &TRIGGERS)?;
    trigger_arguments(kind, line)
}

/// Parses a trigger after a count, where its keyword may be plural, as in `2 elections`.
pub(super) fn counted_trigger(line: &mut TokenCursor<'_>) -> Parsed<Trigger> {
    let plural = line.peek_keyword();
    let is_plural_of = |word: &str| match word.strip_suffix('y') {
        Some(stem) => plural.strip_suffix("ies") == Some(stem),
        None => plural.strip_suffix('s') == Some(word),
    };
    let Some(&(_, kind)) = TRIGGERS.iter().find(|(word, _)| is_plural_of(word)) else {
        return trigger(line);
    };

    line.skip();
    trigger_arguments(kind, line)
}

fn trigger_arguments(mut kind: TriggerKind, line: &mut TokenCursor<'_>) -> Parsed<Trigger> {
    if let TriggerKind::Commit(index) | TriggerKind::Apply(index) = &mut kind
        && line
            .peek_word()
            .is_some_and(|word| word.parse::<u64>().is_ok())
    {
        *index = Index(number(line, SyntaxElement::Index)?);
    }
    if let TriggerKind::Reply(reply) = &mut kind {
        *reply = line.take_one_of(&REPLIES);
    }

    let at = if line.take_word("by") {
        Some(selector(line)?)
    } else {
        None
    };
    let client = if kind.concerns_clients() && line.take_word("for") {
        line.require_word("client")?;
        Some(client(line)?)
    } else {
        None
    };
    Ok(Trigger { kind, at, client })
}

/// Parses a client ID. Client 0 is the user.
fn client(line: &mut TokenCursor<'_>) -> Parsed<ClientId> {
    let number = line.require(SyntaxElement::ClientNumber, |word| word.parse().ok())?;
    line.record_reference(ReferenceKind::Client(ClientId(number)));
    Ok(ClientId(number))
}

fn directive(line: &mut TokenCursor<'_>) -> Parsed<Directive> {
    match &*line.peek_keyword() {
        "say" => {
            line.skip();
            caption(line)
        }
        "ask" => {
            line.skip();
            Ok(Directive::Ask(Arc::new(question(line)?)))
        }
        "takeaway" => {
            line.skip();
            Ok(Directive::Takeaway(Arc::from(quoted_text(line)?)))
        }
        "invite" => {
            line.skip();
            Ok(Directive::Invite(action(line)?))
        }
        "name" => {
            line.skip();
            let target = selector(line)?;
            line.require_word("as")?;
            let name = line.require(SyntaxElement::NewName, |word| {
                is_name(word).then(|| word.to_owned())
            })?;
            line.record_reference(ReferenceKind::NewName);
            Ok(Directive::Name { target, name })
        }
        verb if VERBS.contains(&verb) => Ok(Directive::Act(action(line)?)),
        _ => {
            let known = [&DIRECTIVES[..], &VERBS[..]].concat();
            Err(line.expected_one_of(SyntaxElement::Directive, &known))
        }
    }
}

impl Display for Trigger {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // The keyword table lists each kind without its argument.
        let (base, index) = match self.kind {
            TriggerKind::Commit(index) => (TriggerKind::Commit(Index(0)), index),
            TriggerKind::Apply(index) => (TriggerKind::Apply(Index(0)), index),
            TriggerKind::Reply(_) => (TriggerKind::Reply(None), Index(0)),
            other => (other, Index(0)),
        };
        f.write_str(keyword_for(&TRIGGERS, &base))?;

        if index > Index(0) {
            write!(f, " {index}")?;
        }
        if let TriggerKind::Reply(Some(reply)) = self.kind {
            write!(f, " {}", keyword_for(&REPLIES, &reply))?;
        }

        if let Some(at) = &self.at {
            write!(f, " by {at}")?;
        }
        match self.client {
            Some(client) => write!(f, " for client {}", client.0),
            None => Ok(()),
        }
    }
}

impl Display for ScenarioStep {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // A step must start with `at`, `when` or `then`, so an immediate step always needs `then`.
        if self.then || self.when == Schedule::Now {
            f.write_str("then ")?;
        }
        match &self.when {
            Schedule::At(time) => write!(f, "at {} ", DisplayMicros(time.0))?,
            Schedule::Saved { time, event } => {
                write!(f, "at {} event {event} ", DisplayMicros(time.0))?;
            }
            Schedule::Every { from, every_us } => {
                write!(
                    f,
                    "at {} every {} ",
                    DisplayMicros(from.0),
                    DisplayMicros(*every_us)
                )?;
            }
            Schedule::On(trigger) => write!(f, "when {trigger} ")?,
            Schedule::Now => {}
        }
        if self.delay_us > 0 {
            write!(f, "after {} ", DisplayMicros(self.delay_us))?;
        }

        write_directive(f, &self.directive)
    }
}

impl Display for RunCaption {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let time = DisplayMicros(self.time.0);
        let text = Quoted(&self.text);
        write!(f, "at {time} event {} caption {text}", self.event)
    }
}

fn write_directive(f: &mut Formatter<'_>, directive: &Directive) -> fmt::Result {
    match directive {
        Directive::Act(action) => action.fmt(f),
        Directive::Invite(action) => write!(f, "invite {action}"),
        Directive::Say {
            text,
            about,
            reveals,
            outlines,
            bet,
        } => {
            write!(f, "say {}", Quoted(text))?;
            write_topic(f, *about)?;
            write_details(f, " show", *reveals, "")?;
            for group in outlines {
                write!(f, " outline {group}")?;
            }
            bet.iter().try_for_each(|bet| write!(f, " {bet}"))
        }
        Directive::Ask(question) => question.fmt(f),
        Directive::Takeaway(text) => write!(f, "takeaway {}", Quoted(text)),
        Directive::Name { target, name } => write!(f, "name {target} as {name}"),
    }
}
