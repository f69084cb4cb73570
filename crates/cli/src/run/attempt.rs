//! A player's attempt at a challenge, which alone decides the verdict on a run that contains one.
//!
//! A link or a saved file has all of the player's moves, but not how far they ran after the last
//! one: they may have rewound before sharing. So every move is replayed, and time then passes.

use raftworks_scenario::{Run, Scenario, ScenarioStep, ScenarioWorld, Schedule};
use raftworks_sim::Time;
use raftworks_view::scenarios::challenges::Outcome;
use serde::Serialize;

use crate::output::counted;

/// The most presses of "Run to next change" that may follow the last move. The author's solution
/// gets as many.
const MAX_FINAL_RUNS: usize = 20;

/// The result of an attempt. The fields are documented in `docs/json.md`.
#[derive(Serialize)]
pub(crate) struct Attempt {
    outcome: AttemptOutcome,
    moves: u32,
    par: Option<u32>,
    goals: usize,
    goals_met: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum AttemptOutcome {
    Solved,
    Unsolved,
    Lost,
    /// The player acted before the start, or in a way that the challenge does not permit.
    Void,
    /// The moves are those of the author's solution.
    Watched,
}

impl Attempt {
    /// Returns whether a run of `scenario` is an attempt. The challenge's own file is none, unless
    /// it has saved actions.
    pub(super) fn is_in(scenario: &Scenario, is_link: bool) -> bool {
        let has_saved_actions = scenario.steps.iter().any(ScenarioStep::is_saved_action);
        scenario.is_challenge() && (is_link || has_saved_actions)
    }

    /// Postpones the `end` of the unplayed `run` to its last move, or to a win that follows it.
    pub(super) fn end(run: &Run, end: Time) -> Time {
        let end = end.max(last_move(run));
        let mut ahead = run.fork();
        let mut now = end;
        ahead.seek_time(now);

        for _ in 0..MAX_FINAL_RUNS {
            if !matches!(
                Outcome::of(ahead.world()),
                Some(Outcome::Open | Outcome::Missed(_))
            ) {
                break;
            }
            now = ahead.next_change(now);
            ahead.seek_time(now);
        }

        if Outcome::of(ahead.world()) == Some(Outcome::Solved) {
            return now;
        }
        end
    }

    /// Returns the state of the attempt in `world`, or `None` if that is no challenge.
    pub(super) fn of(world: &ScenarioWorld) -> Option<Attempt> {
        let progress = world.challenge_progress()?;
        let outcome = match Outcome::of(world)? {
            Outcome::Solved => AttemptOutcome::Solved,
            Outcome::Watching | Outcome::Watched => AttemptOutcome::Watched,
            _ if progress.is_void => AttemptOutcome::Void,
            Outcome::Lost(_) => AttemptOutcome::Lost,
            Outcome::Open | Outcome::Missed(_) => AttemptOutcome::Unsolved,
        };

        let challenge = &world.scenario().challenge;
        Some(Attempt {
            outcome,
            moves: progress.moves,
            par: challenge.par,
            goals: challenge.goals.len(),
            goals_met: progress.goals_met,
        })
    }

    pub(super) fn is_solved(&self) -> bool {
        self.outcome == AttemptOutcome::Solved
    }

    /// Returns the text that follows the verdict.
    pub(super) fn summary(&self) -> String {
        let moves = counted(self.moves as usize, "move");
        let goals = format!("{} of {} met", self.goals_met, counted(self.goals, "goal"));
        match self.outcome {
            AttemptOutcome::Solved => match self.par {
                Some(par) => format!("solved in {moves}, par {par}"),
                None => format!("solved in {moves}"),
            },
            AttemptOutcome::Unsolved => format!("unsolved after {moves}, {goals}"),
            AttemptOutcome::Lost => format!("lost after {moves}, {goals}"),
            AttemptOutcome::Void => {
                format!("void after {moves}; an action was too early or not permitted")
            }
            AttemptOutcome::Watched => "watched the solution".to_owned(),
        }
    }
}

/// Returns the time of the last action in the link or in the scenario's text.
fn last_move(run: &Run) -> Time {
    let steps = run.scenario().steps.iter();
    let saved = steps.filter_map(|step| match step.when {
        Schedule::Saved { time, .. } => Some(time),
        _ => None,
    });
    let linked = run.actions().iter().map(|action| action.time);
    saved.chain(linked).max().unwrap_or_default()
}
