//! Parses and prints the lines of a challenge, such as `goal`, `lost` and `solution`.

use std::fmt::{self, Display, Formatter};

use raftworks_core::{Index, Position, Term};
use raftworks_sim::notation::{DisplayMicros, Quoted, keyword_for};

use super::action::{action, single_action};
use super::expect::{condition, is_at_key, property};
use super::step::trigger;
use super::time::positive_time_us;
use super::value::quoted_text;
use super::{Parsed, check_limit};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::{GOAL_CONDITIONS, GoalKeyword, MOVES};
use crate::lexer::TokenCursor;
use crate::validate::ReferenceKind;
use crate::{Challenge, Condition, Goal, GoalCondition, Setback, SetbackKind, SolutionStep};

const MAX_GOALS: usize = 5;
const MAX_SETBACKS: usize = 20;
const MAX_CONDITIONS: usize = 5;
const MAX_SOLUTION_STEPS: usize = 50;

/// Parses the rest of a line into `challenge`. `word` must be one of a challenge's keywords.
pub(super) fn challenge_line(
    word: &str,
    challenge: &mut Challenge,
    line: &mut TokenCursor<'_>,
) -> Parsed<()> {
    match word {
        "goal" => {
            check_limit(InputLimit::Goals, challenge.goals.len(), MAX_GOALS, line)?;
            let text = quoted_text(line)?;
            let condition = conjunction(line)?;
            challenge.goals.push(Goal { text, condition });
        }
        "lost" => setback(SetbackKind::Lost, challenge, line)?,
        "missed" => setback(SetbackKind::Missed, challenge, line)?,
        "stuck" => setback(SetbackKind::Stuck, challenge, line)?,
        "solution" => {
            let steps = &mut challenge.solution;
            check_limit(InputLimit::Steps, steps.len(), MAX_SOLUTION_STEPS, line)?;
            steps.push(solution_step(line)?);
        }
        "moves" => {
            while challenge.moves.is_empty() || !line.is_at_end() {
                let kind = line.require_one_of(SyntaxElement::Move, &MOVES)?;
                challenge.moves.push(kind);
            }
        }
        "par" => challenge.par = Some(count(line, SyntaxElement::Number)?),
        "hint" => challenge.hint = quoted_text(line)?,
        "solved" => challenge.explanation = quoted_text(line)?,
        _ => unreachable!("the caller has matched the keyword of a challenge line"),
    }
    Ok(())
}

fn solution_step(line: &mut TokenCursor<'_>) -> Parsed<SolutionStep> {
    if line.take_word("run") {
        return Ok(SolutionStep::Run);
    }

    // These moves apply to both directions, whichever arrow they have.
    if line.is_at("cut") || line.is_at("restore") {
        return Ok(SolutionStep::Move(action(line)?));
    }
    Ok(SolutionStep::Move(single_action(line)?))
}

fn setback(kind: SetbackKind, challenge: &mut Challenge, line: &mut TokenCursor<'_>) -> Parsed<()> {
    let setbacks = &mut challenge.setbacks;
    check_limit(InputLimit::Setbacks, setbacks.len(), MAX_SETBACKS, line)?;
    setbacks.push(Setback {
        kind,
        text: quoted_text(line)?,
        condition: conjunction(line)?,
    });
    Ok(())
}

/// Parses conditions that are joined by `and`, each with an optional `not`.
fn conjunction(line: &mut TokenCursor<'_>) -> Parsed<GoalCondition> {
    let mut all = Vec::new();
    loop {
        check_limit(InputLimit::Conditions, all.len(), MAX_CONDITIONS, line)?;
        all.push(negatable_condition(line)?);
        if !line.take_word("and") {
            break;
        }
    }

    Ok(match all.len() {
        1 => all.remove(0),
        _ => GoalCondition::All(all),
    })
}

fn negatable_condition(line: &mut TokenCursor<'_>) -> Parsed<GoalCondition> {
    // In `not=1`, the word is a key.
    if !is_at_key(line) && line.take_word("not") {
        return Ok(GoalCondition::Not(Box::new(goal_condition(line)?)));
    }
    goal_condition(line)
}

fn goal_condition(line: &mut TokenCursor<'_>) -> Parsed<GoalCondition> {
    let keyword = if is_at_key(line) {
        None
    } else {
        line.take_one_of(&GOAL_CONDITIONS)
    };
    let Some(keyword) = keyword else {
        return condition(line).map(GoalCondition::Holds);
    };

    Ok(match keyword {
        GoalKeyword::Leaders => GoalCondition::Leaders(server_count(line)?),
        GoalKeyword::When => GoalCondition::When(trigger(line)?),
        GoalKeyword::SplitVote => GoalCondition::SplitVote,
        GoalKeyword::NoLeader => {
            line.require_word("for")?;
            GoalCondition::NoLeaderFor(positive_time_us(line)?)
        }
        GoalKeyword::WriteAppended => GoalCondition::WriteAppended,
        GoalKeyword::WriteRemoved => GoalCondition::WriteRemoved,
        GoalKeyword::Stored => {
            let entry = entry(line)?;
            line.require_word("on")?;
            GoalCondition::Stored(entry, server_count(line)?)
        }
        GoalKeyword::Replaced => GoalCondition::Replaced(entry(line)?),
        GoalKeyword::Violates => GoalCondition::Holds(Condition::Violated {
            property: property(line)?,
            also: Vec::new(),
        }),
    })
}

/// Parses the index and the term of an entry, such as `2 term 3`.
fn entry(line: &mut TokenCursor<'_>) -> Parsed<Position> {
    let index = Index(positive(line, InputLimit::Index)?);
    line.require_word("term")?;
    let term = Term(positive(line, InputLimit::Term)?);
    Ok(Position { term, index })
}

fn positive(line: &mut TokenCursor<'_>, limit: InputLimit) -> Parsed<u64> {
    line.require((limit, 1), |word| word.parse().ok().filter(|&n| n > 0))
}

fn server_count(line: &mut TokenCursor<'_>) -> Parsed<u32> {
    let count = count(line, SyntaxElement::ServerCount)?;
    line.record_reference(ReferenceKind::ServerCount(count));
    Ok(count)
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

        for setback in &self.setbacks {
            let word = match setback.kind {
                SetbackKind::Lost => "lost",
                SetbackKind::Missed => "missed",
                SetbackKind::Stuck => "stuck",
            };
            writeln!(f, "{word} {} {}", Quoted(&setback.text), setback.condition)?;
        }

        self.solution.iter().try_for_each(|step| match step {
            SolutionStep::Move(action) => writeln!(f, "solution {action}"),
            SolutionStep::Run => writeln!(f, "solution run"),
        })
    }
}

impl Display for GoalCondition {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            GoalCondition::Holds(condition) => condition.fmt(f),
            GoalCondition::When(trigger) => write!(f, "when {trigger}"),
            GoalCondition::Not(condition) => write!(f, "not {condition}"),
            GoalCondition::All(all) => {
                let parts: Vec<String> = all.iter().map(ToString::to_string).collect();
                f.write_str(&parts.join(" and "))
            }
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
