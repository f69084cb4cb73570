//! Parses and prints steps: the lines that start with `at`, `when` or `then`.

use std::fmt::{self, Display, Formatter};
use std::sync::Arc;

use raftworks_core::Index;

use super::Parsed;
use super::action::{action, selector};
use super::fault::some_time;
use super::value::{Us, Words, is_name, number, time, words};
use crate::client::ClientId;
use crate::scenario::expected_input::Thing;
use crate::scenario::keywords::{HAPPENINGS, ORDERS, REPLIES, TOPICS, VERBS, word_for};
use crate::scenario::lexer::Line;
use crate::scenario::validate::Mentioned;
use crate::scenario::{Happening, Order, Question, Step, Topic, Trigger, When};

const MIN_CHOICES: usize = 2;
const MAX_CHOICES: usize = 5;

pub(super) fn step(line: &mut Line<'_>) -> Parsed<Step> {
    let then = line.take_word("then");
    let when = if line.take_word("at") {
        let from = time(line)?;
        if line.take_word("every") {
            let every_us = some_time(line)?;
            line.mention(Mentioned::Every(every_us));
            When::Every { from, every_us }
        } else {
            When::At(from)
        }
    } else if line.take_word("when") {
        When::On(trigger(line, false)?)
    } else {
        When::Now
    };
    let delay_us = if line.take_word("after") {
        time(line)?.0
    } else {
        0
    };
    Ok(Step {
        line: line.number(),
        then,
        when,
        delay_us,
        order: order(line)?,
    })
}

/// Parses a trigger. If `counted` is true, the event name may be plural, as in `2 elections`.
pub(super) fn trigger(line: &mut Line<'_>, counted: bool) -> Parsed<Trigger> {
    let plural = line.peek_word().unwrap_or_default();
    let is_meant = |word: &str| match word.strip_suffix('y') {
        Some(stem) => plural.strip_suffix("ies") == Some(stem),
        None => plural.strip_suffix('s') == Some(word),
    };
    let mut known = HAPPENINGS.iter().filter(|_| counted);
    let mut what = match known.find(|(word, _)| is_meant(word)) {
        Some((_, what)) => {
            line.skip();
            *what
        }
        None => line.need_one_of(Thing::Happening, &HAPPENINGS)?,
    };
    if let Happening::Commit(index) | Happening::Apply(index) = &mut what
        && line
            .peek_word()
            .is_some_and(|word| word.parse::<u64>().is_ok())
    {
        *index = Index(number(line, Thing::Index)?);
    }
    if let Happening::Reply(reply) = &mut what {
        line.want(REPLIES.map(|(word, _)| word));
        let named = REPLIES
            .iter()
            .find(|(word, _)| line.peek_word() == Some(word));
        if let Some((_, known)) = named {
            line.skip();
            *reply = Some(*known);
        }
    }
    let at = if line.take_word("by") {
        Some(selector(line)?)
    } else {
        None
    };
    let client = if what.concerns_clients() && line.take_word("for") {
        line.need_word("client")?;
        Some(client(line)?)
    } else {
        None
    };
    Ok(Trigger { what, at, client })
}

/// Parses a client ID. Client 0 is the user.
fn client(line: &mut Line<'_>) -> Parsed<ClientId> {
    let number = line.need(Thing::ClientNumber, |word| word.parse().ok())?;
    line.mention(Mentioned::Client(ClientId(number)));
    Ok(ClientId(number))
}

fn order(line: &mut Line<'_>) -> Parsed<Order> {
    match line.peek_word() {
        Some("say") => {
            line.skip();
            let text = Arc::from(words(line)?);
            let about = about(line)?;
            let bet = if line.take_word("bet") {
                Some(selector(line)?)
            } else {
                None
            };
            Ok(Order::Say { text, about, bet })
        }
        Some("ask") => {
            line.skip();
            Ok(Order::Ask(Arc::new(question(line)?)))
        }
        Some("remember") => {
            line.skip();
            Ok(Order::Remember(Arc::from(words(line)?)))
        }
        Some("invite") => {
            line.skip();
            Ok(Order::Invite(action(line)?))
        }
        Some("name") => {
            line.skip();
            let who = selector(line)?;
            line.need_word("as")?;
            let name = line.need(Thing::NewName, |word| {
                is_name(word).then(|| word.to_owned())
            })?;
            line.mention(Mentioned::NewName);
            Ok(Order::Name { who, name })
        }
        Some(verb) if VERBS.contains(&verb) => Ok(Order::Act(action(line)?)),
        _ => {
            let known = [&ORDERS[..], &VERBS[..]].concat();
            Err(line.expected_one_of(Thing::Order, &known))
        }
    }
}

/// Parses an optional `about <topic>` clause.
fn about(line: &mut Line<'_>) -> Parsed<Option<Topic>> {
    if !line.take_word("about") {
        return Ok(None);
    }
    line.need_one_of(Thing::Topic, &TOPICS).map(Some)
}

/// Parses a question, its choices and the explanation of the correct one.
fn question(line: &mut Line<'_>) -> Parsed<Question> {
    let text = Arc::from(words(line)?);
    let about = about(line)?;
    let mut choices = Vec::new();
    let mut right = None;
    while choices.len() < MAX_CHOICES {
        let enough = choices.len() >= MIN_CHOICES;
        if enough && line.peek_word() == Some("because") {
            break;
        }
        let is_right = match right {
            None => line.need_one_of(Thing::RightOrWrong, &[("right", true), ("wrong", false)])?,
            Some(_) if enough => {
                line.want(["because"]);
                line.need_one_of(Thing::Because, &[("wrong", false)])?
            }
            Some(_) => line.need_one_of(Thing::WrongChoice, &[("wrong", false)])?,
        };
        if is_right {
            right = Some(choices.len());
        }
        choices.push(words(line)?);
    }
    let right = right.ok_or_else(|| line.expected(Thing::RightChoice))?;
    line.need_word("because")?;
    Ok(Question {
        text,
        about,
        choices,
        right,
        because: words(line)?,
    })
}

impl Display for Trigger {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (plain, index) = match self.what {
            Happening::Commit(index) => (Happening::Commit(Index(0)), index),
            Happening::Apply(index) => (Happening::Apply(Index(0)), index),
            Happening::Reply(_) => (Happening::Reply(None), Index(0)),
            other => (other, Index(0)),
        };
        f.write_str(word_for(&HAPPENINGS, &plain))?;
        if index > Index(0) {
            write!(f, " {index}")?;
        }
        if let Happening::Reply(Some(reply)) = self.what {
            write!(f, " {}", word_for(&REPLIES, &reply))?;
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

impl Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // A step must start with `at`, `when` or `then`, so an immediate step always needs `then`.
        if self.then || self.when == When::Now {
            f.write_str("then ")?;
        }
        match &self.when {
            When::At(time) => write!(f, "at {} ", Us(time.0))?,
            When::Every { from, every_us } => {
                write!(f, "at {} every {} ", Us(from.0), Us(*every_us))?;
            }
            When::On(trigger) => write!(f, "when {trigger} ")?,
            When::Now => {}
        }
        if self.delay_us > 0 {
            write!(f, "after {} ", Us(self.delay_us))?;
        }
        match &self.order {
            Order::Act(action) => action.fmt(f),
            Order::Invite(action) => write!(f, "invite {action}"),
            Order::Say { text, about, bet } => {
                write!(f, "say {}", Words(text))?;
                about_topic(f, *about)?;
                bet.iter().try_for_each(|who| write!(f, " bet {who}"))
            }
            Order::Ask(question) => question.fmt(f),
            Order::Remember(text) => write!(f, "remember {}", Words(text)),
            Order::Name { who, name } => write!(f, "name {who} as {name}"),
        }
    }
}

fn about_topic(f: &mut Formatter<'_>, topic: Option<Topic>) -> fmt::Result {
    let word = topic.map(|topic| word_for(&TOPICS, &topic));
    word.iter().try_for_each(|word| write!(f, " about {word}"))
}

/// Formats the question as `ask "…" wrong "…" right "…" because "…"`.
impl Display for Question {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "ask {}", Words(&self.text))?;
        about_topic(f, self.about)?;
        for (place, choice) in self.choices.iter().enumerate() {
            let word = if place == self.right {
                "right"
            } else {
                "wrong"
            };
            write!(f, " {word} {}", Words(choice))?;
        }
        write!(f, " because {}", Words(&self.because))
    }
}
