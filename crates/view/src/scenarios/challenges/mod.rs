//! The built-in challenges, and the view model that shows the progress in any challenge.

mod solution;
mod status;

use raftworks_scenario::{ChallengeProgress, Run, Scenario, ScenarioWorld};
use raftworks_sim::Time;

pub use self::solution::{check_solution, demonstration};
use super::{ScenarioCategory, ScenarioFile};
use crate::t;

const fn challenge(key: &'static str, file: &'static str) -> ScenarioFile {
    ScenarioFile {
        key,
        category: ScenarioCategory::Challenges,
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

/// The number of the chapter that explains each challenge, in the order of [`LIST`].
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

/// The state of a challenge at the playhead.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ChallengeView {
    /// The task, or the result once the challenge is solved.
    pub headline: String,
    /// The goals, in the order in which they must be met.
    pub goals: Vec<GoalView>,
    /// The description before the first move, then the latest change, and finally the explanation.
    pub status: String,
    /// The number of moves so far, in words.
    pub moves: String,
    /// The par (the number of moves to match), in words, or empty if there is none.
    pub par: String,
    /// The hint, which may be empty.
    pub hint: String,
    /// The reason why the attempt has failed or is stuck, if it has.
    pub setback: Option<String>,
    /// The state of the attempt.
    pub outcome: Outcome,
}

/// A line in the checklist of a challenge.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct GoalView {
    /// The instruction for the user.
    pub text: String,
    /// Whether the goal has been met by the playhead.
    pub is_met: bool,
}

/// The state of an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// The user is playing.
    Open,
    /// There was a near miss after this many events. The user can still win.
    Missed(u64),
    /// The goals have been out of reach since this moment.
    Lost(u64),
    /// The user has met all goals.
    Solved,
    /// The author's solution is being shown.
    Watching,
    /// The author's solution has met all goals.
    Watched,
}

impl Outcome {
    /// Returns the state of the attempt in `world`, or `None` if it is not a challenge.
    pub fn of(world: &ScenarioWorld) -> Option<Outcome> {
        let progress = world.challenge_progress()?;
        let is_complete = progress.goals_met == world.scenario().challenge.goals.len();
        Some(match (progress.loss, progress.miss) {
            _ if progress.is_demonstration && is_complete => Outcome::Watched,
            _ if progress.is_demonstration => Outcome::Watching,
            _ if is_complete => Outcome::Solved,
            (Some(loss), _) => Outcome::Lost(loss.moment),
            (None, Some(miss)) => Outcome::Missed(miss.moment),
            (None, None) => Outcome::Open,
        })
    }
}

/// Returns the state of the challenge in `run`, whose playhead is at `now`, or `None` if the
/// scenario is not a challenge.
pub fn view(run: &Run, now: Time) -> Option<ChallengeView> {
    let progress = run.world().challenge_progress()?;
    let outcome = Outcome::of(run.world())?;
    let challenge = &run.scenario().challenge;

    let goals = challenge
        .goals
        .iter()
        .enumerate()
        .map(|(index, goal)| GoalView {
            text: goal.text.clone(),
            is_met: index < progress.goals_met,
        })
        .collect();
    Some(ChallengeView {
        headline: headline(run.scenario(), outcome, progress.moves),
        goals,
        status: status_text(run, progress, outcome),
        moves: t!("challenge-moves", count = progress.moves),
        par: challenge
            .par
            .map_or(String::new(), |par| t!("challenge-par", par)),
        hint: challenge.hint.clone(),
        setback: setback(run, progress, outcome, now),
        outcome,
    })
}

fn headline(scenario: &Scenario, outcome: Outcome, count: u32) -> String {
    match outcome {
        Outcome::Watched => t!("challenge-watched").to_owned(),
        Outcome::Solved => match scenario.challenge.par {
            Some(par) if count == par => t!("challenge-solved-at-par", count),
            Some(par) if count < par => t!("challenge-solved-below-par", count),
            Some(par) => t!("challenge-solved-above-par", count, par),
            None => t!("challenge-solved", count),
        },
        Outcome::Open | Outcome::Missed(_) | Outcome::Lost(_) | Outcome::Watching => {
            scenario.title.clone()
        }
    }
}

fn status_text(run: &Run, progress: &ChallengeProgress, outcome: Outcome) -> String {
    let scenario = run.scenario();
    match outcome {
        Outcome::Solved | Outcome::Watched => scenario.challenge.explanation.clone(),
        // The script is still setting up the challenge.
        _ if run.world().has_script() => String::new(),
        // The user has acted too early, or has made a move that is not permitted.
        _ if progress.is_void => t!("challenge-void").to_owned(),
        Outcome::Watching if progress.moves == 0 => t!("challenge-watching").to_owned(),
        Outcome::Missed(_) | Outcome::Lost(_) if progress.moves == 0 => String::new(),
        _ => status::latest_change(run).unwrap_or_else(|| status::introduction(scenario)),
    }
}

fn setback(run: &Run, progress: &ChallengeProgress, outcome: Outcome, now: Time) -> Option<String> {
    match outcome {
        Outcome::Lost(_) | Outcome::Missed(_) => {
            let position = progress.loss.or(progress.miss)?.position;
            Some(run.scenario().challenge.setbacks[position].text.clone())
        }
        _ if run.world().has_script() => solution::check_prepared(run).err(),
        Outcome::Open if progress.moves > 0 && !progress.is_void && run.is_settled(now) => {
            Some(status::standstill(run.world()))
        }
        _ => None,
    }
}
