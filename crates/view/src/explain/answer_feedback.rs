//! Feedback text shown after the user answers a quiz question or predicts an outcome, such as which
//! server will win an election.

use raftworks_scenario::{QuizQuestion, ScenarioWorld};
use raftworks_sim::ServerId;

use crate::markup::emphasis;
use crate::server_names::server_name;
use crate::t;
use crate::timeline::join_sentences;

/// Returns the feedback for a correct or incorrect answer.
pub fn feedback(is_correct: bool) -> &'static str {
    if is_correct {
        t!("editor-right")
    } else {
        t!("editor-wrong")
    }
}

/// Lists the choices of a question, a bet or an invitation for a screen reader.
pub fn spoken_choices(choices: &[String]) -> String {
    let choices: Vec<&str> = choices.iter().map(String::as_str).collect();
    t!(
        "player-choices",
        choices = emphasis::plain(&join_sentences(&choices))
    )
}

/// Names the right choice for a screen reader, and explains it. The screen marks that choice instead.
pub fn spoken_answer(question: &QuizQuestion) -> String {
    let answer = t!(
        "player-answer",
        choice = question.choices[question.correct_index]
    );
    emphasis::plain(&join_sentences(&[&answer, &question.explanation]))
}

/// Returns the note shown next to a choice once the question is answered. It marks the user's
/// choice and the correct one, and is empty for the others.
pub fn choice_note(is_chosen: bool, is_correct: bool) -> &'static str {
    match (is_chosen, is_correct) {
        (true, _) => t!("editor-your-answer"),
        (false, true) => t!("editor-right-answer"),
        (false, false) => "",
    }
}

/// Describes the outcome of the user's bet on server `bet`, and explains it unless the bet is won.
/// Returns `None` unless the current caption decides a bet.
pub fn bet_outcome(world: &ScenarioWorld, bet: Option<ServerId>) -> Option<String> {
    let caption = world.caption()?;
    let (last, others) = caption.winners.split_last()?;
    let others: Vec<String> = others.iter().copied().map(server_name).collect();
    let answer = if others.is_empty() {
        t!("player-bet-answer", server = last)
    } else {
        t!("player-bet-answers", others = others.join(", "), last)
    };

    if bet.is_some_and(|bet| caption.winners.contains(&bet)) {
        return Some(t!("player-bet-won", answer));
    }

    let mut outcome = match bet {
        Some(bet) => t!("player-bet-lost", bet, answer),
        None => answer,
    };
    if let Some(explanation) = &caption.decided_bet.as_ref()?.explanation {
        outcome.push(' ');
        outcome.push_str(&emphasis::plain(explanation));
    }
    Some(outcome)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(bet: &str, choice: u64) -> Option<String> {
        let run = crate::run_of(&format!("at 0s say \"A\" {bet}\nthen say \"B\"\n"), 1_000);
        bet_outcome(run.world(), Some(ServerId(choice)))
    }

    #[test]
    fn a_lost_bet_names_every_winner_and_is_explained() {
        let bet = "bet 4 5 because \"They are slow.\"";
        assert_eq!(
            outcome(bet, 2).unwrap(),
            "You bet on S2. The answers are S4 and S5. They are slow."
        );
        assert_eq!(
            outcome(bet, 4).unwrap(),
            "Correct. The answers are S4 and S5."
        );
        assert_eq!(
            outcome("bet 4", 2).unwrap(),
            "You bet on S2. The answer is S4."
        );
        assert_eq!(outcome("", 2), None);
    }
}
