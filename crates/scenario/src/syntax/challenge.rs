//! Parses and prints the lines of a challenge: `goal`, `moves`, `par`, `hint` and `solved`.

use std::fmt::{self, Display, Formatter};

use raftworks_core::{Index, Position, Term};
use raftworks_sim::notation::{DisplayMicros, Quoted, keyword_for};

use super::expect::{condition, property};
use super::value::{number, positive_time_us, quoted_text};
use super::{Parsed, check_limit};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::{GOAL_CONDITIONS, MOVES};
use crate::lexer::{Token, TokenCursor};
use crate::{Challenge, Condition, Goal, GoalCondition};

const MAX_GOALS: usize = 5;

/// Parses the rest of a line that starts with `word`.
pub(super) fn challenge_line(
    word: &str,
    challenge: &mut Challenge,
    line: &mut TokenCursor<'_>,
) -> Parsed<()> {
    match word {
        "goal" => {
            check_limit(InputLimit::Goals, challenge.goals.len(), MAX_GOALS, line)?;
            let text = quoted_text(line)?;
            let condition = goal_condition(line)?;
            challenge.goals.push(Goal { text, condition });
        }
        "moves" => {
            while challenge.moves.is_empty() || !line.is_at_end() {
                let kind = line.require_one_of(SyntaxElement::Move, &MOVES)?;
                challenge.moves.push(kind);
            }
        }
        "par" => challenge.par = Some(count(line, SyntaxElement::Number)?),
        "hint" => challenge.hint = quoted_text(line)?,
        _ => challenge.explanation = quoted_text(line)?,
    }
    Ok(())
}

fn goal_condition(line: &mut TokenCursor<'_>) -> Parsed<GoalCondition> {
    line.suggest(GOAL_CONDITIONS);
    // A word followed by `=` is a key, even if it is spelled like a keyword.
    let is_key = matches!(line.peek_second(), Some(Token::Symbol("=")));
    let word = line.peek_word().unwrap_or_default();
    if is_key || !GOAL_CONDITIONS.contains(&word) {
        return condition(line).map(GoalCondition::Holds);
    }
    line.skip();
    Ok(match word {
        "leaders" => GoalCondition::Leaders(count(line, SyntaxElement::ServerCount)?),
        "split-vote" => GoalCondition::SplitVote,
        "no-leader" => {
            line.require_word("for")?;
            GoalCondition::NoLeaderFor(positive_time_us(line)?)
        }
        "write-appended" => GoalCondition::WriteAppended,
        "write-removed" => GoalCondition::WriteRemoved,
        "stored" => {
            let entry = entry(line)?;
            line.require_word("on")?;
            GoalCondition::Stored(entry, count(line, SyntaxElement::ServerCount)?)
        }
        "replaced" => GoalCondition::Replaced(entry(line)?),
        _ => GoalCondition::Holds(Condition::Violated {
            property: property(line)?,
            also: Vec::new(),
        }),
    })
}

/// Parses the index and the term of an entry, such as `2 term 3`.
fn entry(line: &mut TokenCursor<'_>) -> Parsed<Position> {
    let index = Index(number(line, SyntaxElement::Index)?);
    line.require_word("term")?;
    let term = Term(number(line, SyntaxElement::TermNumber)?);
    Ok(Position { term, index })
}

fn count(line: &mut TokenCursor<'_>, expected: SyntaxElement) -> Parsed<u32> {
    line.require(expected, |word| word.parse().ok())
}

impl Display for Challenge {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for goal in &self.goals {
            writeln!(f, "goal {} {}", Quoted(&goal.text), goal.condition)?;
        }
        if !self.moves.is_empty() {
            let words = self.moves.iter().map(|kind| keyword_for(&MOVES, kind));
            writeln!(f, "moves {}", words.collect::<Vec<_>>().join(" "))?;
        }
        if let Some(par) = self.par {
            writeln!(f, "par {par}")?;
        }
        for (word, text) in [("hint", &self.hint), ("solved", &self.explanation)] {
            if !text.is_empty() {
                writeln!(f, "{word} {}", Quoted(text))?;
            }
        }
        Ok(())
    }
}

impl Display for GoalCondition {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            GoalCondition::Holds(condition) => condition.fmt(f),
            GoalCondition::Leaders(count) => write!(f, "leaders {count}"),
            GoalCondition::SplitVote => f.write_str("split-vote"),
            GoalCondition::NoLeaderFor(us) => write!(f, "no-leader for {}", DisplayMicros(*us)),
            GoalCondition::WriteAppended => f.write_str("write-appended"),
            GoalCondition::WriteRemoved => f.write_str("write-removed"),
            GoalCondition::Stored(Position { term, index }, count) => {
                write!(f, "stored {index} term {term} on {count}")
            }
            GoalCondition::Replaced(Position { term, index }) => {
                write!(f, "replaced {index} term {term}")
            }
        }
    }
}
