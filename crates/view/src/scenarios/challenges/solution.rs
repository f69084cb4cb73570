//! Plays the solution in a challenge's file, to show it or to check it.

use std::sync::Arc;

use raftworks_scenario::{Run, ScenarioWorld, SolutionStep};
use raftworks_sim::{Action, Time};

use super::Outcome;
use crate::t;

/// The most presses of Run that may follow the last step of a solution.
const MAX_FINAL_RUNS: usize = 20;
/// The number of events after which a solution is given up, because the page is blocked meanwhile.
const MAX_EVENTS: u64 = 20_000;

/// Returns a new run of the challenge in `run`, ready for the solution's first move.
fn start(run: &Run) -> Result<Run, String> {
    let mut run = Run::new(Arc::clone(run.scenario()), run.seed()).with_event_index();
    run.seek_challenge_start();
    check_prepared(&run)?;

    // A take-over after the start marks the moves that follow as the author's.
    run.act(run.world().now(), Action::TakeOver);

    let world = run.world();
    let progress = world.challenge_progress().ok_or(t!("challenge-no-goal"))?;
    if progress.loss.is_some() || Outcome::of(world) == Some(Outcome::Watched) {
        return Err(t!("challenge-decided").to_owned());
    }
    Ok(run)
}

/// Checks that the script, which sets up the challenge, has finished. The error names a step that
/// is still pending. `run` must have been simulated up to the challenge's start.
pub(super) fn check_prepared(run: &Run) -> Result<(), String> {
    match run.latest().upcoming_steps().first() {
        Some(next) => Err(t!(
            "challenge-unprepared",
            line = next.step.line,
            step = next.step
        )),
        None => Ok(()),
    }
}

/// Returns a new run that contains the solution's moves, with the playhead before the first.
///
/// # Errors
///
/// Returns a sentence for the author if the challenge cannot start, or the solution does not win.
pub fn demonstration(run: &Run) -> Result<Run, String> {
    let challenge = &run.scenario().challenge;
    let mut run = start(run)?;
    let mut now = run.world().now();
    let first = run.moment();

    let final_runs = std::iter::repeat_n(&SolutionStep::Run, MAX_FINAL_RUNS);
    for step in challenge.solution.iter().chain(final_runs) {
        if Outcome::of(run.world()) == Some(Outcome::Watched) {
            break;
        }
        if run.moment() > first + MAX_EVENTS {
            return Err(t!("challenge-solution-too-long", count = MAX_EVENTS));
        }

        match step {
            SolutionStep::Run => {
                now = run.next_change(now);
                run.seek_time(now);
            }
            SolutionStep::Move(action) if !challenge.permits(action) => {
                return Err(t!("challenge-solution-forbidden", action));
            }
            SolutionStep::Move(action) => make_move(&mut run, now, action.clone()),
        }
    }

    check_won(run.world())?;
    run.seek(first);
    Ok(run)
}

/// A solution names one direction of a link, but its move cuts or restores both.
fn make_move(run: &mut Run, now: Time, mut action: Action) {
    run.act(now, action.clone());
    if let Action::Cut { from, to, .. } | Action::Restore { from, to } = &mut action {
        std::mem::swap(from, to);
        run.act(now, action);
    }
}

fn check_won(world: &ScenarioWorld) -> Result<(), String> {
    let challenge = &world.scenario().challenge;
    // `start` has already rejected a scenario that is not a challenge.
    let progress = world.challenge_progress().cloned().unwrap_or_default();

    if let Some(loss) = progress.loss {
        let text = &challenge.setbacks[loss.position].text;
        return Err(t!("challenge-solution-lost", text));
    }
    if let Some(goal) = challenge.goals.get(progress.goals_met) {
        return Err(t!("challenge-solution-fails", goal = goal.text));
    }
    Ok(())
}

/// Checks the challenge in `run`, and returns the number of moves in its solution, if it has one.
///
/// # Errors
///
/// Fails like [`demonstration`], and also if the number of moves is not the par.
pub fn check_solution(run: &Run) -> Result<Option<u32>, String> {
    let challenge = &run.scenario().challenge;
    if challenge.solution.is_empty() {
        return start(run).map(|_| None);
    }

    let solved = demonstration(run)?;
    let count = solved
        .latest()
        .challenge_progress()
        .map_or(0, |progress| progress.moves);
    match challenge.par {
        Some(par) if par != count => Err(t!("challenge-solution-off-par", count, par)),
        _ => Ok(Some(count)),
    }
}
