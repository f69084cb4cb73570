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
    /// The reason why the attempt has failed or is stuck, if it has.
    pub setback: Option<String>,
    /// The state of the attempt.
    pub outcome: Outcome,
}

/// The state of an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// The user is playing.
    Open,
    /// There was a near miss at this moment.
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
            (Some((_, moment)), _) => Outcome::Lost(moment),
            (None, Some((_, moment))) => Outcome::Missed(moment),
            (None, None) => Outcome::Open,
        })
    }
}

/// Returns the state of the challenge in `run`, whose playhead is at `now`, or `None` if it is not one.
pub fn view(run: &Run, now: Time) -> Option<ChallengeView> {
    let progress = run.world().challenge_progress()?;
    let outcome = Outcome::of(run.world())?;
    let challenge = &run.scenario().challenge;

    let goals = challenge
        .goals
        .iter()
        .enumerate()
        .map(|(index, goal)| (goal.text.clone(), index < progress.goals_met))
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

/// Returns the task or, once the challenge is solved, how `count` moves compare with the par.
fn headline(scenario: &Scenario, outcome: Outcome, count: u32) -> String {
    match outcome {
        Outcome::Watched => t!("challenge-watched").to_owned(),
        Outcome::Solved => match scenario.challenge.par {
            Some(par) if count == par => t!("challenge-solved-at-par", count),
            Some(par) if count < par => t!("challenge-solved-below-par", count),
            Some(par) => t!("challenge-solved-above-par", count, par),
            None => t!("challenge-solved", count),
        },
        _ => scenario.title.clone(),
    }
}

fn status_text(run: &Run, progress: &ChallengeProgress, outcome: Outcome) -> String {
    let scenario = run.scenario();
    match outcome {
        Outcome::Solved | Outcome::Watched => scenario.challenge.explanation.clone(),
        _ if run.world().has_script() => String::new(),
        _ if progress.is_void => t!("challenge-void").to_owned(),
        Outcome::Watching if progress.moves == 0 => t!("challenge-watching").to_owned(),
        Outcome::Missed(_) | Outcome::Lost(_) if progress.moves == 0 => String::new(),
        _ => status::latest_change(run).unwrap_or_else(|| status::introduction(scenario)),
    }
}

/// Returns the reason why the attempt has failed or is stuck at `now`, if it has.
fn setback(run: &Run, progress: &ChallengeProgress, outcome: Outcome, now: Time) -> Option<String> {
    match outcome {
        Outcome::Lost(_) | Outcome::Missed(_) => {
            let (position, _) = progress.loss.or(progress.miss)?;
            Some(run.scenario().challenge.setbacks[position].text.clone())
        }
        _ if run.world().has_script() => solution::check_prepared(run).err(),
        Outcome::Open if progress.moves > 0 && !progress.is_void && run.is_settled(now) => {
            Some(status::standstill(run.world()))
        }
        _ => None,
    }
}
