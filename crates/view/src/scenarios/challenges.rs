//! The built-in challenges, and the view model that shows the progress in any challenge.

use raftworks_scenario::{EventFlags, Run};
use raftworks_sim::Time;

use super::{ScenarioCategory, ScenarioFile};
use crate::{describe, t};

const fn challenge(key: &'static str, file: &'static str) -> ScenarioFile {
    let category = ScenarioCategory::Challenges;
    ScenarioFile {
        key,
        category,
        file,
    }
}

/// The challenges, from easy to hard.
pub const LIST: [ScenarioFile; 6] = [
    challenge("challenge-split-vote", "1-split-vote"),
    challenge("challenge-two-leaders", "2-two-leaders"),
    challenge("challenge-lost-write", "3-lost-write"),
    challenge("challenge-stale-read", "4-stale-read"),
    challenge("challenge-figure-8", "5-figure-8"),
    challenge("challenge-fewest-cuts", "6-fewest-cuts"),
];

/// The chapter that explains each challenge.
const CHAPTERS: [usize; 6] = [2, 8, 5, 10, 7, 6];

/// Returns the position in [`LIST`] of the challenge with this key.
pub fn position(key: &str) -> Option<usize> {
    LIST.iter().position(|file| file.key == key)
}

/// Returns the number of the chapter that explains the challenge with this key.
pub fn chapter_of(key: &str) -> Option<usize> {
    Some(CHAPTERS[position(key)?])
}

/// Returns the challenge that the chapter with this number explains.
pub fn of_chapter(chapter: usize) -> Option<&'static ScenarioFile> {
    LIST.get(CHAPTERS.iter().position(|number| *number == chapter)?)
}

/// Returns the static page of a built-in challenge, relative to the playground.
pub fn page_path(key: &str) -> Option<String> {
    Some(format!("challenge/{}/", key.strip_prefix("challenge-")?))
}

/// The state of a challenge at the playhead.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ChallengeView {
    /// The task, or the result once the challenge is solved.
    pub headline: String,
    /// The text of each goal, and whether it has been met.
    pub goals: Vec<(String, bool)>,
    /// The description before the first move, then the latest change, and finally the explanation.
    pub status: String,
    /// The number of moves so far, in words.
    pub moves: String,
    /// The par, in words, or empty if there is none.
    pub par: String,
    /// The hint, which may be empty.
    pub hint: String,
    /// Whether all goals have been met.
    pub is_solved: bool,
}

/// Returns the state of the challenge in `run`, whose playhead is at `now`, or `None` if it is not one.
pub fn view(run: &Run, now: Time) -> Option<ChallengeView> {
    let (scenario, progress) = (run.scenario(), run.world().challenge_progress()?);
    let (challenge, count) = (&scenario.challenge, progress.moves);
    let is_solved = progress.goals_met == challenge.goals.len();
    let headline = match challenge.par {
        _ if !is_solved => scenario.title.clone(),
        Some(par) if count == par => t!("challenge-solved-at-par", count),
        Some(par) if count < par => t!("challenge-solved-below-par", count),
        Some(par) => t!("challenge-solved-above-par", count, par),
        None => t!("challenge-solved", count),
    };
    let status = if is_solved {
        challenge.explanation.clone()
    } else if progress.is_void {
        t!("challenge-void").to_owned()
    } else {
        match latest_change(run) {
            None => [&scenario.description, " ", t!("challenge-instructions")].concat(),
            Some(change) if run.is_settled(now) => [&change, " ", t!("challenge-settled")].concat(),
            Some(change) => change,
        }
    };
    let goals = challenge.goals.iter().enumerate();
    let goals = goals.map(|(number, goal)| (goal.text.clone(), number < progress.goals_met));
    Some(ChallengeView {
        headline,
        goals: goals.collect(),
        status,
        moves: t!("challenge-moves", count),
        par: challenge
            .par
            .map_or(String::new(), |par| t!("challenge-par", par)),
        hint: challenge.hint.clone(),
        is_solved,
    })
}

/// Describes the last event that was a move or changed a role, a log or a commit index. Returns `None`
/// before the first move.
fn latest_change(run: &Run) -> Option<String> {
    let roles = EventFlags::ELECTION | EventFlags::LEADER | EventFlags::STEP_DOWN;
    let logs = EventFlags::COMMIT | EventFlags::REMOVED;
    let notable = roles | logs | EventFlags::VOTE_REFUSED | EventFlags::ACTION | EventFlags::REPLY;
    let summaries = run.event_index()?.summaries();
    let number = (run.actions().first()?.number..run.moment()).rfind(|&number| {
        let summary = summaries.get(number as usize);
        summary.is_some_and(|summary| summary.flags.intersects(notable))
    })?;
    Some(describe::last_event_sentence(&run.world_at(number + 1)).text)
}
