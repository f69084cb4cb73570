//! Parses and prints what a scenario tells or asks the user: captions, bets and quiz questions.

use std::fmt::{self, Display, Formatter};
use std::sync::Arc;

use raftworks_sim::notation::{Quoted, keyword_for};

use super::Parsed;
use super::picture::details;
use super::selector::selector;
use super::value::quoted_text;
use crate::expected_input::SyntaxElement;
use crate::keywords::TOPICS;
use crate::lexer::TokenCursor;
use crate::{Bet, CaptionTopic, Details, Directive, QuizQuestion};

const MIN_CHOICES: usize = 2;
const MAX_CHOICES: usize = 5;
const MAX_OUTLINES: usize = 2;

/// Parses the text and the optional clauses that follow `say`.
pub(super) fn caption(line: &mut TokenCursor<'_>) -> Parsed<Directive> {
    let text = Arc::from(quoted_text(line)?);
    let about = about(line)?;
    let reveals = if line.take_word("show") {
        details(line)?
    } else {
        Details::empty()
    };

    let mut outlines = Vec::new();
    while outlines.len() < MAX_OUTLINES && line.take_word("outline") {
        outlines.push(selector(line)?);
    }

    let bet = if line.take_word("bet") {
        Some(Arc::new(bet(line)?))
    } else {
        None
    };
    Ok(Directive::Say {
        text,
        about,
        reveals,
        outlines,
        bet,
    })
}

fn bet(line: &mut TokenCursor<'_>) -> Parsed<Bet> {
    let winners = selector(line)?;
    let among = if line.take_word("among") {
        Some(selector(line)?)
    } else {
        None
    };
    let explanation = if line.take_word("because") {
        Some(quoted_text(line)?)
    } else {
        None
    };

    Ok(Bet {
        winners,
        among,
        explanation,
    })
}

/// Parses an optional `about <topic>` clause.
fn about(line: &mut TokenCursor<'_>) -> Parsed<Option<CaptionTopic>> {
    if !line.take_word("about") {
        return Ok(None);
    }
    line.require_one_of(SyntaxElement::Topic, &TOPICS).map(Some)
}

/// Parses a question, its choices and the explanation of the correct one.
pub(super) fn question(line: &mut TokenCursor<'_>) -> Parsed<QuizQuestion> {
    let text = Arc::from(quoted_text(line)?);
    let topic = about(line)?;

    let mut choices = Vec::new();
    let mut correct = None;
    while choices.len() < MAX_CHOICES {
        let has_enough = choices.len() >= MIN_CHOICES;
        if has_enough && line.is_at("because") {
            break;
        }

        // Only one choice may be right, so `right` is no longer accepted once it has appeared. An
        // error mentions `because` only where the question could end.
        let is_correct = match correct {
            None => line.require_one_of(
                SyntaxElement::RightOrWrong,
                &[("right", true), ("wrong", false)],
            )?,
            Some(_) if has_enough => {
                line.suggest(["because"]);
                line.require_one_of(SyntaxElement::Explanation, &[("wrong", false)])?
            }
            Some(_) => line.require_one_of(SyntaxElement::WrongChoice, &[("wrong", false)])?,
        };
        if is_correct {
            correct = Some(choices.len());
        }
        choices.push(quoted_text(line)?);
    }

    let correct = correct.ok_or_else(|| line.expected(SyntaxElement::RightChoice))?;
    line.require_word("because")?;
    Ok(QuizQuestion {
        text,
        topic,
        choices,
        correct_index: correct,
        explanation: quoted_text(line)?,
    })
}

pub(super) fn write_topic(f: &mut Formatter<'_>, topic: Option<CaptionTopic>) -> fmt::Result {
    match topic {
        Some(topic) => write!(f, " about {}", keyword_for(&TOPICS, &topic)),
        None => Ok(()),
    }
}

/// Formats the bet as `bet … among … because "…"`.
impl Display for Bet {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "bet {}", self.winners)?;
        if let Some(among) = &self.among {
            write!(f, " among {among}")?;
        }
        match &self.explanation {
            Some(explanation) => write!(f, " because {}", Quoted(explanation)),
            None => Ok(()),
        }
    }
}

/// Formats the question as `ask "…" wrong "…" right "…" because "…"`.
impl Display for QuizQuestion {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "ask {}", Quoted(&self.text))?;
        write_topic(f, self.topic)?;

        for (index, choice) in self.choices.iter().enumerate() {
            let word = if index == self.correct_index {
                "right"
            } else {
                "wrong"
            };
            write!(f, " {word} {}", Quoted(choice))?;
        }
        write!(f, " because {}", Quoted(&self.explanation))
    }
}
