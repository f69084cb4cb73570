//! The user's progress in the course and the challenges, in local storage. `static/learn/pages.js`
//! reads it too.
//!
//! A link can open any step and any run, so what is on screen proves nothing. A step counts if the
//! user came to it from the step before, and a move if they made it after moves of their own. For
//! example, a search that leads to a chapter's last step changes nothing.
//!
//! The user's *place* is the chapter with which they continue. It moves only to a chapter that they
//! *follow*: one that they chose from the contents, or reached with Next from such a chapter. Any
//! other way into a chapter is a lookup.

use std::cell::Cell;

use raftworks_scenario::Run;
use raftworks_view::scenarios::{self, ScenarioFile, chapter, chapter_count, chapter_file};

use crate::platform::{self, CHAPTER_KEY, finished_key};

/// Key prefix for the step up to which the user has gone through an unfinished chapter.
const STEP_PREFIX: &str = "raftworks-step-";
/// Key prefix for the user's moves in a challenge: the run's digest after each of them.
const MOVES_PREFIX: &str = "raftworks-moves-";

thread_local! {
    /// The chapter and the step that were last on screen.
    static LAST_SHOWN: Cell<(usize, usize)> = const { Cell::new((0, 0)) };
    /// The chapter that the user follows.
    static FOLLOWED: Cell<Option<usize>> = const { Cell::new(None) };
    /// Whether the browser has refused to store the last step that counted.
    static IS_STEP_LOST: Cell<bool> = const { Cell::new(false) };
}

/// Returns whether the user has finished the chapter or solved the challenge with this key.
pub(crate) fn is_finished(key: &str) -> bool {
    platform::load(&finished_key(key)).is_some()
}

/// Returns whether the user has finished every chapter.
pub(crate) fn is_course_finished() -> bool {
    next_unfinished(0).is_none()
}

/// Returns the chapter with which the user continues.
pub(crate) fn saved_chapter() -> &'static ScenarioFile {
    let saved = platform::load(CHAPTER_KEY).and_then(|key| chapter(&key));
    saved.and_then(chapter_file).unwrap_or(&scenarios::LIST[0])
}

/// Returns the step with which the user continues the chapter with this key.
pub(crate) fn saved_step(key: &str) -> usize {
    let saved = platform::load(&[STEP_PREFIX, key].concat());
    saved.and_then(|step| step.parse().ok()).unwrap_or(1)
}

/// Returns the chapter that the user follows, if any.
pub(crate) fn followed_chapter() -> Option<usize> {
    FOLLOWED.get()
}

/// Sets the chapter that the user follows. It becomes their place once one of its steps counts.
pub(crate) fn follow(chapter: Option<usize>) {
    FOLLOWED.set(chapter);
}

/// Returns the step to which the user must return from the `last` one of the chapter with this key,
/// for the chapter to count.
pub(crate) fn first_skipped_step(key: &str, last: usize) -> Option<usize> {
    if is_finished(key) || IS_STEP_LOST.get() {
        return None;
    }

    match saved_step(key) {
        // Nothing records whether the first step was on screen.
        1 => Some(1),
        // The last step counts only on the way from the one before.
        reached => Some((reached + 1).min(last.saturating_sub(1))),
    }
}

/// Lets the [first skipped](first_skipped_step) `step` of chapter `number` count when it is shown.
pub(crate) fn return_to_step(number: usize, step: usize) {
    LAST_SHOWN.set((number, step.saturating_sub(1)));
}

/// Records that `step` of chapter `number` is on screen.
pub(crate) fn record_step(number: usize, step: usize, is_last: bool) {
    let previous = LAST_SHOWN.replace((number, step));
    let Some(current) = chapter_file(number) else {
        return;
    };
    let reached = saved_step(current.key);
    if previous != (number, reached) || step.checked_sub(1) != Some(reached) {
        return;
    }

    // Reading a chapter again is looking something up, while there is another one to continue.
    let saved = saved_chapter();
    if is_finished(current.key) && !is_finished(saved.key) {
        return;
    }

    let step_key = [STEP_PREFIX, current.key].concat();
    let place = if is_last {
        platform::remove(&step_key);
        finish(current.key);
        let next = next_unfinished(number).or(chapter_file(number + 1));
        next.unwrap_or(current)
    } else {
        platform::store(&step_key, &step.to_string());
        current
    };
    IS_STEP_LOST.set(!is_finished(current.key) && saved_step(current.key) != step);

    if saved.key == current.key {
        follow(Some(number));
    }
    if followed_chapter() == Some(number) {
        platform::store(CHAPTER_KEY, place.key);
    }
}

/// Records the moves that the user has just made in the challenge `key`, from event `moment` on.
pub(crate) fn record_moves(key: &str, run: &Run, moment: u64) {
    let moves_key = [MOVES_PREFIX, key].concat();
    let mut moves = platform::load(&moves_key).unwrap_or_default();
    if !is_own_attempt(&moves, run, moment) {
        return;
    }

    for action in run.actions() {
        if (moment..run.moment()).contains(&action.number) {
            let digest = digest_after(run, action.number);
            if !moves.contains(&digest) {
                moves += &digest;
                moves.push(' ');
            }
        }
    }
    platform::store(&moves_key, &moves);
}

/// Records that `run` has solved the challenge `key`, unless someone else made its moves.
pub(crate) fn record_win(key: &str, run: &Run) {
    if has_own_moves(key, run) {
        finish(key);
    }
}

/// Returns whether the user made all moves before the playhead of `run`, in the challenge `key`.
pub(crate) fn has_own_moves(key: &str, run: &Run) -> bool {
    let moves = platform::load(&[MOVES_PREFIX, key].concat()).unwrap_or_default();
    is_own_attempt(&moves, run, run.moment())
}

/// Returns whether the user made all moves before `moment`. A digest covers every earlier event, so
/// only the last move has to be among their `moves`.
fn is_own_attempt(moves: &str, run: &Run, moment: u64) -> bool {
    let last = run.actions().iter().rfind(|action| action.number < moment);
    last.is_none_or(|action| moves.contains(&digest_after(run, action.number)))
}

fn digest_after(run: &Run, event: u64) -> String {
    run.world_at(event + 1).digest().to_string()
}

/// Marks a chapter or challenge as finished.
fn finish(key: &str) {
    platform::store(&finished_key(key), "1");
}

/// Returns the first unfinished chapter after chapter `number`. The search wraps around.
fn next_unfinished(number: usize) -> Option<&'static ScenarioFile> {
    let count = chapter_count();
    (number..number + count)
        .filter_map(|index| chapter_file(index % count + 1))
        .find(|file| !is_finished(file.key))
}
