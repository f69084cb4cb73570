//! Feedback text shown after the user answers a quiz question or predicts an outcome, such as which
//! server will win an election.

use raftworks_sim::ServerId;

use crate::t;

/// Returns the feedback for a correct or incorrect answer.
pub fn feedback(is_correct: bool) -> &'static str {
    if is_correct {
        t!("editor-right")
    } else {
        t!("editor-wrong")
    }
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

/// Describes the outcome of the user's bet on server `bet`, given the servers that count as
/// winners.
pub fn bet_outcome(bet: ServerId, winners: &[ServerId]) -> String {
    let (is_correct, is_unique) = (winners.contains(&bet), winners.len() == 1);
    if is_correct && is_unique {
        return t!("player-you-bet-right", bet);
    }
    let winners: Vec<String> = winners.iter().map(|id| format!("S{id}")).collect();
    if is_correct {
        return t!(
            "player-you-bet-well",
            bet,
            winners = winners.join(t!("player-or"))
        );
    }
    t!(
        "player-you-bet-wrong",
        bet,
        winners = winners.join(t!("player-or"))
    )
}
