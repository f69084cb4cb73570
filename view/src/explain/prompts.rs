//! Feedback on the user's answer to a question or a bet.

use raftworks_sim::ServerId;

use crate::t;

/// What is said of an answer.
pub fn verdict(right: bool) -> &'static str {
    if right {
        t!("editor-right")
    } else {
        t!("editor-wrong")
    }
}

/// What is said of a choice when the answer is known.
pub fn choice_note(mine: bool, right: bool) -> &'static str {
    match (mine, right) {
        (true, _) => t!("editor-your-answer"),
        (false, true) => t!("editor-right-answer"),
        (false, false) => "",
    }
}

/// What became of a bet on a server.
pub fn bet_outcome(bet: ServerId, winners: &[ServerId]) -> String {
    let (is_right, is_one) = (winners.contains(&bet), winners.len() == 1);
    if is_right && is_one {
        return t!("player-you-bet-right", bet);
    }
    let winners: Vec<String> = winners.iter().map(|id| format!("S{id}")).collect();
    if is_right {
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
